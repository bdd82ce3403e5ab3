// FinalReader: after the storm, it has the clients read every written key through every healed server.
//
// The clients share this work, and send their probes only when it is done, so no probe overwrites the evidence. A read
// that fails is tried again. So is a stale one, unless the servers promise linearizability.
//
// In some systems only the leader serves. So if exactly one server serves, a refusal or a redirection is enough from
// the others. Silence is not.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "invariants/programs/write_ledger.h"
#include "tools/programs/evidence.h"
#include "tools/programs/workload.h"

namespace tools::programs {

class FinalReader {
 public:
  FinalReader(const sim::Plan& plan, const EvidenceLog& evidence)
      : plan_(plan), evidence_(evidence), readers_(plan.workload.clients) {}

  void On(core::NodeId /*client*/, const facts::Invoked& f) { ledger_.On(f); }
  void On(core::NodeId /*client*/, const facts::Returned& f) { ledger_.On(f); }
  void On(core::NodeId /*node*/, const facts::DiskBetrayed& /*f*/) { betrayed_ = true; }
  void On(core::NodeId /*nobody*/, const facts::TimeToSettle& f) { aftermath_ = f.needed - plan_.settle_needed; }
  void On(core::NodeId node, const facts::InCore& f);

  // Turns a probe into a final read, if one is left.
  void Complete(Request& request, const sim::RequestDraw& draw);
  // These three follow a final read to its client program and back.
  void OnAsked(core::TrueTime now);
  void OnHeard(core::NodeId node);
  void OnResult(Host& client, const Request& request, core::TrueTime asked, const Reply& reply);

  [[nodiscard]] bool HasMissed() const { return gave_up_ && finished_ < servers_.size() && !OnlyOneServes(); }
  void TellMissed(TellFact tell) const;

 private:
  struct Server {
    core::NodeId node{};
    std::vector<std::uint64_t> unread{};  // keys; the first is next
    std::optional<core::TrueTime> stale_since{};
    std::string trouble{};      // with the last read that did not count
    bool has_answered = false;  // it has sent a client something during a final read
  };
  // A client.
  struct Reader {
    std::optional<std::size_t> server{};  // of its last read
    bool succeeded = true;
  };

  [[nodiscard]] std::vector<std::uint64_t> KeysToRead() const;
  Server& NextServer(std::uint32_t client);
  bool MayCatchUp(Server& server, core::TrueTime asked) const;
  [[nodiscard]] bool IsStrict() const;
  [[nodiscard]] bool OnlyOneServes() const;

  const sim::Plan& plan_;
  const EvidenceLog& evidence_;
  invariants::WriteLedger ledger_;
  std::vector<Server> servers_;  // the healed ones
  std::vector<Reader> readers_;
  std::size_t finished_ = 0;  // servers without unread keys
  core::TrueTime first_finished_{};
  core::Duration aftermath_{};  // by which faults may outlast the storm
  core::Duration spent_{};      // since the storm
  bool betrayed_ = false;
  bool gave_up_ = false;
};

}  // namespace tools::programs
