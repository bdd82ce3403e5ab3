// Meter: measures a cluster's completed work, and the time that it takes to heal after the storm.
//
// It is for comparing protocols under one fault schedule. It only observes: it affects neither the run's decisions nor
// the digest.
//
// An entry counts once, when the first node knows that it is committed; a node that catches up adds nothing. Without
// consensus, updates take the place of entries and count when they are written. A client waits from its first request
// until it is served, however often it is refused or tries again. An application waits from its first attempt at an
// export until the export is answered or abandoned.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "protocols/core/facts.h"
#include "protocols/core/membership.h"
#include "protocols/core/types.h"
#include "sim/observers/caller_update.h"
#include "sim/report.h"

namespace sim {

class Meter {
 public:
  Meter(core::Duration recovery_timeout, std::uint32_t members, std::uint32_t nodes, std::uint32_t clients);

  // --- facts from nodes -------------------------------------------------------

  template <class F>
  void Learn(std::uint32_t, const F&, core::TrueTime) {}
  template <FactOfCaller F>
  void Learn(std::uint32_t caller, const F& f, core::TrueTime now) {
    using Step = CallerUpdate::Step;
    const CallerUpdate update = CallerUpdateOf(f);
    if (update.step == Step::kServed) Served(caller, now);
    // The answer to an empty export concerns no item, so holding nothing ends the wait too.
    if (update.step == Step::kRefused || update.step == Step::kAbandoned || update.holds == 0U) BecomeIdle(caller, now);
  }

  // Logs have no gaps, so the highest index that any node knows to be committed is the number of entries.
  void Learn(std::uint32_t, const facts::Committed& f, core::TrueTime) { committed_ = std::max(committed_, f.index); }
  void Learn(std::uint32_t node, const facts::MembershipAdopted& f, core::TrueTime) {
    if (node < memberships_.size()) memberships_[node] = f;
  }
  void Learn(std::uint32_t node, const facts::EntryApplied& f, core::TrueTime now) { Applied(node, f.index, now); }
  void Learn(std::uint32_t node, const facts::SnapshotRestored& f, core::TrueTime now) { Applied(node, f.index, now); }
  void Learn(std::uint32_t node, const facts::RequestAcknowledged& f, core::TrueTime now) {
    if (!storm_ended_ || healed_ || !IsAskedSince(f.request)) return;
    healed_ = now;
    // A retried request took effect earlier, but the evidence for that is the entry that the node has just applied.
    all_need_ = std::max(f.index, applied_[node]);
    LookAtCore(now);
  }
  // Without consensus, updates take the place of entries.
  void Learn(std::uint32_t, const facts::UpdateIssued& f, core::TrueTime) {
    ++updates_;
    if (storm_ended_ && !healed_) since_.try_emplace(f.name, members_);
  }
  void Learn(std::uint32_t, const facts::UpdateAcknowledged& f, core::TrueTime now);
  void Learn(std::uint32_t node, const facts::UpdateKnown& f, core::TrueTime now);

  // --- calls from the engine ----------------------------------------------------

  // An endpoint sends a request. A client passes the request's sequence number, an application any number.
  void Asked(std::uint32_t endpoint, std::uint64_t sequence, core::TrueTime /*now*/) {
    waits_[endpoint] = 1;
    if (storm_ended_ && !asks_[endpoint]) asks_[endpoint] = sequence;
  }
  void Served(std::uint32_t endpoint, core::TrueTime now) { BecomeIdle(endpoint, now); }
  void BecomeIdle(std::uint32_t endpoint, core::TrueTime /*now*/) { waits_[endpoint] = 0; }
  void Crashed(std::uint32_t node, core::TrueTime now) {
    BecomeIdle(node, now);
    if (node < applied_.size()) applied_[node] = {};
    for (auto& [name, knows] : since_) {
      if (node < members_) knows[node] = false;
    }
  }
  void EndStorm(const std::vector<std::uint32_t>& core, core::TrueTime now) {
    storm_ended_ = now;
    core_ = core;
  }

  // Fills all fields except those of outages, and those that the transport counts.
  Effort Measured(core::TrueTime now) const;

 private:
  bool IsAskedSince(core::RequestId request) const {
    const std::uint32_t number = core::Number(request.client);
    const std::uint32_t endpoint = clients_ > 0 ? nodes_ + number : number;
    return endpoint < asks_.size() && asks_[endpoint] && request.sequence >= *asks_[endpoint];
  }

  void Applied(std::uint32_t node, core::Index index, core::TrueTime now) {
    if (node >= applied_.size()) return;
    applied_[node] = index;
    LookAtCore(now);
  }
  void LookAtCore(core::TrueTime now);
  void LookWhoKnows(core::TrueTime now);
  // The last committed membership that nodes have announced; null: they announced none.
  const core::Membership* LastMembership() const;

  core::Duration recovery_timeout_;
  std::uint32_t nodes_;
  std::uint32_t clients_;
  core::Index committed_{};
  std::vector<std::uint8_t> waits_;  // by endpoint, nodes first
  std::optional<core::TrueTime> storm_ended_;
  std::vector<std::optional<std::uint64_t>> asks_;                    // the first request since then, by endpoint
  std::vector<core::Index> applied_;                                  // by member, in its current incarnation
  std::vector<std::optional<facts::MembershipAdopted>> memberships_;  // by member, the last
  std::vector<std::uint32_t> core_;
  core::Index all_need_{};
  std::uint32_t members_;
  std::uint64_t updates_ = 0;
  std::map<facts::UpdateName, std::vector<bool>> since_;  // written since the storm's end; which members know it
  std::optional<facts::UpdateName> all_need_update_;
  std::optional<core::TrueTime> healed_;
  std::optional<core::TrueTime> healed_everywhere_;
};

}  // namespace sim
