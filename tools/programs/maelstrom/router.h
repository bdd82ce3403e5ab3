// Router: takes each line of a Maelstrom node or service to its destination, and matches replies to operations.
//
// All nodes share it, because a node may forward a client's request, and any other node may answer. The services run
// on the node after the members. Each member has a client of its own, numbered after the engine's clients. That client
// sends the greetings, the final read and one more add. The invariants never see that add.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "tools/programs/behaviour.h"
#include "tools/programs/evidence.h"
#include "tools/programs/maelstrom/operations.h"
#include "tools/programs/workload.h"

namespace tools::programs::maelstrom {

class Router {
 public:
  Router(const WorkloadKind& workload, Setup& setup)
      : workload_(workload),
        setup_(setup),
        evidence_(setup.evidence),
        members_(setup.plan.nodes),
        clients_(setup.plan.workload.clients),
        sessions_(clients_ + members_) {}

  // Announces the operation. False: the network has duplicated its request, which a node must see only once.
  bool Begin(const Call& call, Host& host);
  // False also if its client has begun a later one, since a client has one call at a time.
  bool Begin(core::RequestId id, const core::ClientCall& call, Host& host);
  // Throws Malformed.
  void Route(std::string_view line, const Envelope& envelope, Host& host);
  std::uint64_t NextMessageId() { return messages_++; }

  [[nodiscard]] const WorkloadKind& workload() const { return workload_; }
  [[nodiscard]] std::uint32_t members() const { return members_; }
  // Between members and services, until Maelstrom would have ended the test.
  [[nodiscard]] std::uint64_t messages_of_servers() const { return messages_of_servers_; }
  [[nodiscard]] core::ClientId ClientOf(std::uint32_t member) const { return core::ClientId{clients_ + member}; }
  [[nodiscard]] bool WasServed(core::ClientId client) const { return sessions_[core::Number(client)].served; }
  [[nodiscard]] bool HasAdded(core::ClientId client) const { return sessions_[core::Number(client)].has_added; }
  // Whether every member has served its final read.
  [[nodiscard]] bool HaveAllRead() const;
  // The value that a client last wrote or read; 0 if there is none.
  [[nodiscard]] std::int64_t LastSeen(std::uint64_t key) const;

 private:
  struct Session {
    std::set<std::uint64_t> begun;
    std::optional<Call> open;                   // only the latest operation can still end
    std::optional<facts::CallBegan> open_call;  // likewise, with `workload.model`
    core::NodeId asked{};
    bool served = false;
    bool has_added = false;  // in the roll call
  };

  [[nodiscard]] std::optional<std::uint32_t> ClientNamed(std::string_view id) const;
  [[nodiscard]] bool IsRollCall(const Call& call) const;
  void End(Session& session, const Body& reply, Host& host);
  void EndCall(Session& session, const Body& reply, Host& host);
  void Post(std::uint32_t to, std::string_view line, Host& host);
  void NoteSuccess(const Call& call, const facts::OperationEnded& ended, const Body& reply, Host& host);

  const WorkloadKind& workload_;
  Setup& setup_;
  EvidenceLog& evidence_;
  std::uint32_t members_;
  std::uint32_t clients_;
  std::vector<Session> sessions_;
  std::map<std::uint64_t, std::int64_t> last_seen_;
  std::uint64_t messages_ = 0;
  std::uint64_t messages_of_servers_ = 0;
};

}  // namespace tools::programs::maelstrom
