// Final reads: the evidence against an eventually consistent object, whose other reads may be arbitrarily stale.
//
// A wrong final read is a violation only if every node was healed, and had a quiet time to converge. Maelstrom waits
// for 10 s (src/maelstrom/core.clj). Otherwise the invariant is undecided.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/maelstrom_facts.h"

namespace invariants {

struct FinalReads {
  static constexpr core::Duration kQuietTime = std::chrono::seconds(10);

  struct Member {
    bool healed = false;
    core::RequestId request{};  // its last final read
    core::TrueTime called{};
    std::optional<std::vector<std::int64_t>> values{};
  };
  std::map<core::NodeId, Member> members;
  std::map<core::RequestId, std::int64_t> open_adds;  // their outcome is unknown
  core::TrueTime quiet_since{};
  facts::TimeToSettle settle;

  Ruling Serves(core::NodeId node);
  Ruling On(core::NodeId node, const facts::InCore& f, core::TrueTime now);
  Ruling On(core::NodeId node, const facts::TimeToSettle& f, core::TrueTime now);
  Ruling On(core::NodeId node, const facts::OperationCalled& f, core::TrueTime now);
  // Returns the operation's value if it is an add.
  std::optional<std::int64_t> End(const facts::OperationEnded& f, core::TrueTime now);

  // One ruling for each member. `problem` completes "the final read of n1 ", or is empty if the values are right.
  std::vector<Ruling> Judge(absl::FunctionRef<std::string(const std::vector<std::int64_t>&)> problem) const;

 private:
  Ruling JudgeWrong(const Member& reader, const std::string& problem) const;
};

// For the examples of the invariants: n0 acknowledges that it has added 7, and its final read returns `values`.
void TellOfFinalRead(Story& story, const std::vector<std::int64_t>& values);

}  // namespace invariants
