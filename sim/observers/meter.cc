#include "sim/observers/meter.h"

#include <algorithm>

namespace sim {

Meter::Meter(core::Duration recovery_timeout, std::uint32_t members, std::uint32_t nodes, std::uint32_t clients)
    : recovery_timeout_(recovery_timeout),
      nodes_(nodes),
      clients_(clients),
      waits_(nodes + clients),
      asks_(waits_.size()),
      applied_(members),
      memberships_(members),
      members_(members) {}

void Meter::Learn(std::uint32_t, const facts::UpdateAcknowledged& f, core::TrueTime now) {
  if (healed_ || since_.count(f.name) == 0) return;
  healed_ = now;
  all_need_update_ = f.name;
  LookWhoKnows(now);
}

void Meter::Learn(std::uint32_t node, const facts::UpdateKnown& f, core::TrueTime now) {
  const auto update = since_.find(f.name);
  if (update == since_.end() || node >= members_) return;
  update->second[node] = true;
  LookWhoKnows(now);
}

Effort Meter::Measured(core::TrueTime now) const {
  Effort effort;
  effort.commits = committed_.value + updates_;
  effort.patience = recovery_timeout_;
  effort.storm = storm_ended_.value_or(now).time_since_epoch();
  effort.waiting = static_cast<std::uint32_t>(std::ranges::count(waits_, 1));
  if (healed_) effort.healed_after = *healed_ - *storm_ended_;
  if (healed_everywhere_) effort.healed_everywhere_after = *healed_everywhere_ - *storm_ended_;
  return effort;
}

void Meter::LookAtCore(core::TrueTime now) {
  if (!healed_ || healed_everywhere_) return;
  const core::Membership* membership = LastMembership();
  for (const std::uint32_t node : core_) {
    const bool removed = membership != nullptr && !membership->Contains(core::NodeId{node});
    if (!removed && applied_[node] < all_need_) return;
  }
  healed_everywhere_ = now;
}

void Meter::LookWhoKnows(core::TrueTime now) {
  if (!all_need_update_ || healed_everywhere_) return;
  const std::vector<bool>& knows = since_.at(*all_need_update_);
  if (std::all_of(core_.begin(), core_.end(), [&](std::uint32_t node) { return knows[node]; })) {
    healed_everywhere_ = now;
  }
}

const core::Membership* Meter::LastMembership() const {
  const facts::MembershipAdopted* last = nullptr;
  for (const std::optional<facts::MembershipAdopted>& adopted : memberships_) {
    if (!adopted || adopted->index > committed_) continue;
    if (last == nullptr || adopted->index > last->index) last = &*adopted;
  }
  return last == nullptr ? nullptr : &last->membership;
}

}  // namespace sim
