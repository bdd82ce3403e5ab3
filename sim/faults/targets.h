// Targets: how a fault's victims are chosen. A word names a role, which is resolved from the nodes' announcements when
// the window begins. "n2" names a node, and "zone:west" all members of that region. "tier:gateway" is all collectors of
// that tier, "tier:gateway/0" its first, and "tier:gateway/any" a random one.
//
// If no node has the role, a random member is chosen, because a fault that waited for a role might wait forever.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "sim/faults/fault.h"

namespace sim {

struct Target {
  std::string_view name;
  std::string_view summary;
};
// All targets that a scenario may use.
std::vector<Target> Targets();

// Checks that the target names a node of the cluster, a region or a role. The error lists the alternatives.
absl::Status CheckTarget(std::string_view target, std::uint32_t members, const std::vector<RegionPlan>& regions,
                         const std::vector<TierPlan>& tiers = {});

// The same for a place: the other end of a link.
absl::Status CheckPlace(std::string_view place, std::uint32_t members, const std::vector<RegionPlan>& regions,
                        const std::vector<TierPlan>& tiers = {});
// Only for a node, a region or a tier.
core::List<core::NodeId> NodesAt(std::string_view place, const Physics& physics);

// Whether a fault with these targets moves when another node is elected.
inline constexpr std::string_view kCurrentLeader = "current_leader";
bool FollowsLeader(const std::vector<std::string>& targets);

// The "tail" of "state:tail"; none for any other target. CheckTarget accepts every state, since it knows no protocol.
inline constexpr std::string_view kStatePrefix = "state:";
std::optional<std::string> StateOfTarget(std::string_view target);

// Resolves the target now and adds its nodes to the window's victims, without duplicates.
void AddVictims(std::string_view target, FaultScope& scope);
// The same for a target that may name one of Plan::services.
void AddVictims(std::string_view target, const std::vector<std::string>& services, FaultScope& scope);
// Replaces the window's victims. A target that draws among several nodes adds a victim while one is left, so two
// "follower" are two followers.
void ChooseVictims(const std::vector<std::string>& targets, const Plan& plan, FaultScope& scope);
// The other ends of the victims' links, never empty. A role is given to a node other than the victims, if it can be.
core::List<core::NodeId> OthersAt(std::string_view place, const std::vector<std::string>& services, FaultScope& scope);

// The "checkout" of "service:checkout"; none for any other target. CheckTarget accepts every name, since it has read no
// traces. A generated service, such as "service-1", needs no prefix.
std::optional<std::string_view> ServiceOfTarget(std::string_view target);

}  // namespace sim
