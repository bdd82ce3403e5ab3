#include "sim/liveness/voters.h"

#include <algorithm>

namespace sim {

void Voters::Adopt(std::uint32_t node, const facts::MembershipAdopted& adopted) {
  nodes_[node].last = adopted;
  auto at = std::ranges::lower_bound(adopted_, adopted.index, {}, &facts::MembershipAdopted::index);
  for (; at != adopted_.end() && at->index == adopted.index; ++at) {
    if (at->membership == adopted.membership) return;
  }
  adopted_.insert(at, adopted);
}

bool Voters::All(absl::FunctionRef<bool(core::NodeId)> witnesses,
                 absl::FunctionRef<bool(const core::Membership&)> holds) const {
  if (adopted_.empty()) return false;
  facts::MembershipAdopted known = adopted_.front();
  for (std::uint32_t node = 0; node < nodes_.size(); ++node) {
    if (nodes_[node].in_effect.index > known.index && witnesses(core::NodeId{node})) known = nodes_[node].in_effect;
  }
  const auto later = std::ranges::upper_bound(adopted_, known.index, {}, &facts::MembershipAdopted::index);
  return holds(known.membership) &&
         std::all_of(later, adopted_.end(), [&](const facts::MembershipAdopted& one) { return holds(one.membership); });
}

}  // namespace sim
