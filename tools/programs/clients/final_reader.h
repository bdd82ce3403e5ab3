// FinalReader: after the storm, it has the clients of registers make the final reads (final_read_rules.h).
//
// The clients share this work, and send their probes only when it is done, so no probe overwrites the evidence.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "invariants/programs/write_ledger.h"
#include "tools/binding/workloads/final_read_rules.h"
#include "tools/programs/evidence.h"
#include "tools/programs/workload.h"

namespace tools::programs {

class FinalReader {
 public:
  explicit FinalReader(Setup& setup)
      : plan_(setup.plan), evidence_(setup.evidence), promises_(setup.promises()), readers_(plan_.workload.clients) {}

  void On(core::NodeId client, const facts::Invoked& f);
  void On(core::NodeId client, const facts::Returned& f);
  void On(core::NodeId /*node*/, const facts::DiskBetrayed& /*f*/) { betrayed_ = true; }
  void On(core::NodeId /*nobody*/, const facts::TimeToSettle& f) { aftermath_ = f.needed - plan_.settle_needed; }
  void On(core::NodeId node, const facts::InCore& f);

  // Turns a probe into a final read, if one is left.
  void Complete(Request& request, const sim::RequestDraw& draw);
  // These three follow a final read to its client program and back.
  void OnAsked(core::TrueTime now);
  void OnHeard(core::NodeId node);
  void OnResult(Host& client, const Request& request, core::TrueTime asked, const Reply& reply, bool is_answer);

  [[nodiscard]] bool HasMissed() const;
  void TellMissed(TellFact tell) const;
  void CountPromises(sim::Report& report) const;

 private:
  // The reads that a server has yet to serve.
  struct Unread {
    std::vector<std::uint64_t> keys{};  // the first is next
    std::string trouble{};              // the error of the last read that did not count
  };
  // A client.
  struct Reader {
    std::optional<std::size_t> server{};  // of its last read
    bool succeeded = true;
    bool has_asked_again = false;  // since then, at a server that has finished
  };

  [[nodiscard]] std::size_t PlaceOf(core::NodeId server) const;
  [[nodiscard]] bool IsStrict() const;

  const sim::Plan& plan_;
  const EvidenceLog& evidence_;
  Promises& promises_;
  invariants::WriteLedger ledger_;
  std::map<std::uint64_t, core::TrueTime> read_back_;  // by value: when its write was acknowledged
  FinalReadRules rules_;
  std::vector<Unread> unread_;  // by server
  std::vector<Reader> readers_;
  std::uint64_t latest_key_ = 0;
  core::Duration aftermath_{};  // by which faults may outlast the storm
  core::Duration spent_{};      // since the storm
  bool betrayed_ = false;
  bool gave_up_ = false;
};

}  // namespace tools::programs
