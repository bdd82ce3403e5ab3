// ClientGroup: the clients of a run (workload.h). It decides when each wakes, whether it sends and to which node, and
// counts the requests. It schedules nothing and informs nobody: the engine acts on its answers.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "protocols/core/chooser.h"
#include "protocols/core/types.h"
#include "sim/engine/workload.h"
#include "sim/plan.h"
#include "sim/report.h"

namespace sim {

class ClientGroup {
 public:
  // The plan must outlive the group and its copies.
  ClientGroup(const Plan& plan, std::uint32_t members)
      : plan_(&plan), members_(members), clients_(plan.workload.clients) {}

  std::size_t size() const { return clients_.size(); }
  Client& operator[](std::uint32_t client) { return clients_[client]; }
  const RequestCounts& counts() const { return counts_; }

  // Records the requests of the storm from now on.
  void KeepRequests() { sent_.emplace(); }
  std::vector<SentRequest> sent() const { return sent_.value_or(std::vector<SentRequest>{}); }

  struct Wake {
    core::TrueTime at;
    std::uint32_t replayed = 0;  // the request's position in WorkloadPlan::sent, from 1; 0: it is generated
  };
  // Nothing: the client has replayed all of its requests.
  std::optional<Wake> NextWake(std::uint32_t client, core::TrueTime now, core::Chooser& chooser);

  struct Request {
    core::RequestId id;
    std::uint32_t to;
    bool first_probe;
  };
  // The request that a waking client sends, if it has one. `losses`: the lost packets and crashes so far.
  std::optional<Request> Send(std::uint32_t client, Wake wake, std::uint64_t losses, core::Chooser& chooser);
  RequestDraw DrawOf(std::uint32_t client, core::Chooser& chooser);

  // True: the client's probe has been served for the first time.
  bool Answer(std::uint32_t client, std::uint32_t replica, bool served);
  // `sequence` is the low half of the request's. False: the client no longer waits for that request.
  bool TimeOut(std::uint32_t client, std::uint32_t sequence);

  // A fault begins or ends.
  void NoteFaultChange() { ++fault_changes_; }
  // From now on each client sends until a probe is served. Without a core, none sends.
  void EndStorm(bool has_core) { phase_ = has_core ? Phase::kProbing : Phase::kOver; }

  // Whether a client waits although nothing was lost since it asked.
  bool AnyIgnored(std::uint64_t losses) const;
  // Only during the storm: the clients of a permanently failed node must eventually switch to another.
  bool sticky() const { return plan_->workload.sticky && in_storm(); }

 private:
  enum class Phase : std::uint8_t { kStorm, kProbing, kOver };

  bool in_storm() const { return phase_ == Phase::kStorm; }

  const Plan* plan_;
  std::uint32_t members_;
  Phase phase_ = Phase::kStorm;
  std::uint32_t fault_changes_ = 0;
  std::vector<Client> clients_;
  RequestCounts counts_;
  std::optional<std::vector<SentRequest>> sent_;  // only if requested
};

}  // namespace sim
