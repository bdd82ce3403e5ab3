// Services: Maelstrom's key-value stores and its timestamp oracle ("Services", src/maelstrom/service.clj).
//
// The weak stores use their freedom on purpose, so that a node which assumes more fails. No service ever crashes.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "tools/programs/maelstrom/envelope.h"

namespace tools::programs::maelstrom {

// Returns a number in [0, bound).
using Draw = absl::FunctionRef<std::uint64_t(std::uint64_t bound)>;

// A request runs on one of the last states, but on none before its client's previous request. If it would change that
// state, it runs on the latest instead. With one state, the store is linearizable.
class SequentialStore {
 public:
  explicit SequentialStore(std::uint64_t states) : states_(states) {}
  Body Serve(const std::string& client, const Body& request, Draw draw);

 private:
  [[nodiscard]] std::uint64_t oldest() const { return latest_ < states_ ? 0 : latest_ - states_ + 1; }
  // Null: the key does not exist in that state.
  [[nodiscard]] const Json* ValueIn(std::uint64_t state, const Json& key) const;

  std::uint64_t states_;
  std::uint64_t latest_ = 0;
  std::map<Json, std::map<std::uint64_t, Json>> versions_;  // by key, then by the first state that has the value
  std::map<std::string, std::uint64_t> seen_;               // by client
};

// A request runs on one of two replicas, after one may have gossiped to the other. The higher Lamport timestamp wins.
// Gossip and `create_if_not_exists` follow Maelstrom's manual; in its source, neither has an effect on this store.
class LastWriteWinsStore {
 public:
  Body Serve(const Body& request, Draw draw);

 private:
  struct Version {
    std::uint64_t timestamp = 0;
    Json value;
  };
  struct Replica {
    std::uint64_t clock = 0;
    std::map<Json, Version> versions;
    std::set<Json> news;  // the keys written since its last gossip
  };
  static void Gossip(Replica& from, Replica& to);

  std::array<Replica, 2> replicas_;
};

class Services {
 public:
  static bool Has(std::string_view id);
  // The body of the reply. The destination must be a service.
  Body Serve(const Envelope& envelope, Draw draw);

 private:
  static constexpr std::uint64_t kSequentialStates = 32;

  Body Dispatch(const Envelope& envelope, const Body& request, Draw draw);

  SequentialStore linearizable_{1};
  SequentialStore sequential_{kSequentialStates};
  LastWriteWinsStore last_write_wins_;
  std::uint64_t timestamp_ = 0;
};

}  // namespace tools::programs::maelstrom
