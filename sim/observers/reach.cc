#include "sim/observers/reach.h"

#include <algorithm>
#include <cstddef>

#include "protocols/core/membership.h"

namespace sim {
namespace reach {
namespace {

// Clients never stop.
bool Runs(std::uint32_t endpoint, const Physics& physics) {
  return endpoint >= physics.processes.size() ||
         (physics.processes[endpoint].up() && physics.processes[endpoint].pauses == 0);
}

bool RefusesAllExports(std::uint32_t receiver, const Physics& physics) {
  const bool has_clients = physics.network.endpoints() > physics.network.nodes();
  return !has_clients && std::ranges::any_of(physics.rejections[receiver], [](const Rejection& one) {
    return one.chance.parts_per_billion == Ratio::kBillion;
  });
}

template <class Is>
bool AnyRunningSender(const Physics& physics, const HopPlan& hop, std::optional<std::uint32_t> region, Is is) {
  for (const HopPlan::Senders& senders : hop.senders) {
    for (std::uint32_t sender = senders.first; sender < senders.first + senders.nodes; ++sender) {
      if (Runs(sender, physics) && (!region || physics.network.region(sender) == *region) && is(sender)) return true;
    }
  }
  return false;
}

// A leader talks to its voters directly. Any membership that may still be in effect will do.
bool ReachesVoters(std::uint32_t leader, const Physics& physics) {
  const auto is_reached = [&](core::NodeId voter) {
    const std::uint32_t node = core::Number(voter);
    return node < physics.members && Runs(node, physics) && (node == leader || physics.network.Carries(leader, node));
  };
  const auto lacks_majority = [&](const core::Membership& membership) { return !membership.HasMajority(is_reached); };
  return !physics.roles.voters.All([](core::NodeId /*witness*/) { return true; }, lacks_majority);
}

}  // namespace
}  // namespace reach

bool Reach::CanServe(const Physics& physics, const HopPlan& hop, core::NeededNodes needed,
                     std::optional<std::uint32_t> region) {
  const Network& network = physics.network;
  unvisited_.clear();
  for (std::uint32_t receiver = hop.first; receiver < hop.first + hop.nodes; ++receiver) {
    if (reach::Runs(receiver, physics)) unvisited_.push_back(receiver);
  }
  const bool has_sender = reach::AnyRunningSender(physics, hop, region, [](std::uint32_t /*sender*/) { return true; });
  const auto is_entry = [&](std::uint32_t receiver) {
    const auto reaches = [&](std::uint32_t sender) {
      return (!hop.is_regional || network.region(sender) == network.region(receiver)) &&
             network.Carries(sender, receiver);
    };
    return !has_sender ||
           (!reach::RefusesAllExports(receiver, physics) && reach::AnyRunningSender(physics, hop, region, reaches));
  };
  for (;;) {
    const auto entry = std::ranges::find_if(unvisited_, is_entry);
    if (entry == unvisited_.end()) return false;
    if (HasQuorumAround(*entry, physics, needed)) return true;
  }
}

// A breadth-first search, which ends as soon as the component is enough.
bool Reach::HasQuorumAround(std::uint32_t entry, const Physics& physics, core::NeededNodes needed) {
  std::erase(unvisited_, entry);
  component_.assign(1, entry);
  bool has_voters = !needed.majority_of_voters;
  for (std::size_t next = 0; next < component_.size(); ++next) {
    const std::uint32_t node = component_[next];
    has_voters = has_voters || reach::ReachesVoters(node, physics);
    if (has_voters && component_.size() >= needed.nodes) return true;
    std::erase_if(unvisited_, [&](std::uint32_t other) {
      if (!physics.network.Carries(node, other)) return false;
      component_.push_back(other);
      return true;
    });
  }
  return false;
}

}  // namespace sim
