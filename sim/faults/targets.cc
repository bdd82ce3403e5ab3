#include "sim/faults/targets.h"

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "protocols/core/pool.h"
#include "protocols/core/quorum.h"
#include "protocols/core/support/nearest.h"

namespace sim {
namespace {

using Node = std::uint32_t;

// The number of "n12", or -1.
int NodeNumber(std::string_view word) {
  if (word.size() < 2 || word.size() > 6 || word[0] != 'n') return -1;
  int number = 0;
  for (const char c : word.substr(1)) {
    if (c < '0' || c > '9') return -1;
    number = 10 * number + (c - '0');
  }
  return number;
}

void Add(Node node, FaultScope& scope) {
  if (!scope.IsVictim(node)) scope.active.window.nodes.push_back(core::NodeId{node});
}

// Adds `count` distinct nodes of `rest`, in the order drawn.
void AddSome(std::uint64_t count, core::List<Node> rest, FaultScope& scope) {
  for (; count > 0 && !rest.empty(); --count) {
    const auto at = static_cast<std::ptrdiff_t>(scope.Draw(rest.size()));
    Add(rest[static_cast<std::size_t>(at)], scope);
    rest.erase(rest.begin() + at);
  }
}

core::List<Node> Members(const FaultScope& scope) {
  core::List<Node> members(scope.physics.members);
  for (Node node = 0; node < members.size(); ++node) members[node] = node;
  return members;
}

// Adds the node that has the role, or a random member if none has it.
void AddOrAny(const std::optional<Node>& node, FaultScope& scope) {
  if (node) return Add(*node, scope);
  AddSome(1, Members(scope), scope);
}

void AddLeader(FaultScope& scope) { AddOrAny(scope.physics.roles.leader, scope); }
// Without a leader there is no victim; the fault moves to the next node elected.
void AddCurrentLeader(FaultScope& scope) {
  if (scope.physics.roles.leader) Add(*scope.physics.roles.leader, scope);
}
void AddTrigger(FaultScope& scope) { AddOrAny(scope.active.trigger, scope); }
void AddVoter(FaultScope& scope) { AddOrAny(scope.physics.roles.voter, scope); }
void AddAll(FaultScope& scope) { AddSome(scope.physics.members, Members(scope), scope); }

// The members that satisfy `is`, or all if none does.
template <class Is>
core::List<Node> MembersThat(Is&& is, const FaultScope& scope) {
  core::List<Node> some;
  for (const Node node : Members(scope)) {
    if (is(node)) some.push_back(node);
  }
  return some.empty() ? Members(scope) : some;
}

bool Follows(Node node, const FaultScope& scope) {
  if (std::ranges::count(scope.physics.roles.roleless, node) > 0) return false;
  return scope.physics.processes[node].up() && scope.physics.roles.leader != node;
}
core::List<Node> Followers(const FaultScope& scope) {
  return MembersThat([&](Node node) { return Follows(node, scope); }, scope);
}
core::List<Node> Candidates(const FaultScope& scope) {
  return MembersThat([&](Node node) { return scope.physics.roles.candidate[node] != 0; }, scope);
}
core::List<Node> InDoubt(const FaultScope& scope) {
  return MembersThat([&](Node node) { return scope.physics.roles.in_doubt[node] != 0; }, scope);
}

// The most lagging followers that are no victims yet: a leader needs them last, and an election hurts them most.
core::List<Node> ShortestLogs(const FaultScope& scope) {
  const Roles& roles = scope.physics.roles;
  std::optional<std::uint64_t> least;
  for (const Node node : Members(scope)) {
    if (Follows(node, scope) && !scope.IsVictim(node))
      least = std::min(least.value_or(roles.log_length[node]), roles.log_length[node]);
  }
  return MembersThat([&](Node node) { return Follows(node, scope) && (!least || roles.log_length[node] == least); },
                     scope);
}

// All members of one region. Without regions, AddZone uses a contiguous third of the cluster.
void AddRegion(std::uint32_t region, FaultScope& scope) {
  for (const Node node : Members(scope)) {
    if (scope.physics.network.region(node) == region) Add(node, scope);
  }
}
void AddZoneOf(Node node, FaultScope& scope) {
  if (!scope.physics.zones.empty()) return AddRegion(scope.physics.network.region(node), scope);
  const std::uint32_t members = scope.physics.members;
  for (Node i = 0; i < std::max(1u, members / 3); ++i) Add((node + i) % members, scope);
}
void AddZone(FaultScope& scope) {
  const std::size_t zones = scope.physics.zones.size();
  if (zones > 0) return AddRegion(static_cast<std::uint32_t>(scope.Draw(zones)), scope);
  AddZoneOf(static_cast<Node>(scope.Draw(scope.physics.members)), scope);
}

void AddMinority(FaultScope& scope) {
  const std::uint32_t members = scope.physics.members;
  const std::uint32_t largest = std::max(1u, members - core::Majority(members));
  AddSome(1 + scope.Draw(largest), Members(scope), scope);
}
void AddMajority(FaultScope& scope) {
  const std::uint32_t members = scope.physics.members;
  const std::uint32_t least = core::Majority(members);
  AddSome(least + scope.Draw(members - least + 1), Members(scope), scope);
}

core::List<Node> Applications(const FaultScope& scope) {
  core::List<Node> applications;
  for (auto node = scope.physics.first_application(); node < scope.physics.processes.size(); ++node)
    applications.push_back(node);
  return applications;
}

constexpr std::string_view kAnyZone = "zone";

struct RoleTarget {
  Target target;
  void (*add)(FaultScope&);                               // null: it adds one node of `pool`
  core::List<Node> (*pool)(const FaultScope&) = nullptr;  // from which a repetition draws one more victim
};
constexpr std::array kRoleTargets{
    RoleTarget{{"all", "every member of the cluster"}, AddAll},
    RoleTarget{{"any", "one random member"}, nullptr, Members},
    RoleTarget{{"application", "one random application"}, nullptr, Applications},
    RoleTarget{{"backend", "every node of the backend that receives the traces; the same as all"}, AddAll},
    RoleTarget{{"candidate", "a member that has voted for itself in its current epoch"}, nullptr, Candidates},
    RoleTarget{{kCurrentLeader, "the leader; the fault moves to each new leader elected during the window"},
               AddCurrentLeader},
    RoleTarget{{"follower", "a member that is up and is not the leader"}, nullptr, Followers},
    RoleTarget{{"in_doubt", "a member bound by a promise whose outcome it does not know"}, nullptr, InDoubt},
    RoleTarget{{"leader", "the member elected last, unless it has stepped down or crashed"}, AddLeader},
    RoleTarget{{"majority", "a random majority of the members"}, AddMajority, Members},
    RoleTarget{{"minority", "a random minority of the members, at least one"}, AddMinority, Members},
    RoleTarget{{"shortest_log", "the follower with the shortest log, among those that are up"}, nullptr, ShortestLogs},
    RoleTarget{{"trigger", "the node that announced the fact of `when`, or received its message"}, AddTrigger},
    RoleTarget{{"voter", "the last member that voted for another member"}, AddVoter},
    RoleTarget{{kAnyZone, "all members of a random region; without regions, a contiguous third of the cluster"},
               AddZone},
};

constexpr std::string_view kZone = "zone:";

std::optional<std::uint32_t> RegionOf(std::string_view zone, const std::vector<std::string>& zones) {
  const auto found = std::find(zones.begin(), zones.end(), zone);
  if (found == zones.end()) return std::nullopt;
  return static_cast<std::uint32_t>(found - zones.begin());
}

constexpr std::string_view kTier = "tier:";
constexpr std::string_view kAnyOfTier = "/any";

// The collectors that the target names, or from which it draws one. Empty: none matches.
core::List<Node> TierNodes(std::string_view target, const std::vector<TierPlan>& tiers) {
  core::List<Node> nodes;
  for (const TierPlan& tier : tiers) {
    const std::string name = std::string(kTier) + tier.name;
    if (!target.starts_with(name)) continue;
    const std::string_view which = target.substr(name.size());
    for (Node member = 0; member < tier.nodes; ++member) {
      const bool in_region = !tier.regions.empty() && which == "/" + tier.regions[member];
      if (which.empty() || in_region || which == kAnyOfTier || which == absl::StrCat("/", member))
        nodes.push_back(tier.first + member);
    }
  }
  return nodes;
}

absl::Status CheckTier(std::string_view target, const std::vector<TierPlan>& tiers) {
  if (!TierNodes(target, tiers).empty()) return absl::OkStatus();
  std::string known;
  for (const TierPlan& tier : tiers) {
    absl::StrAppend(&known, known.empty() ? "want " : ", ", "tier:", tier.name, " (/any, /0 to /", tier.nodes - 1,
                    tier.regions.empty() ? "" : ", /REGION", ")");
  }
  return absl::InvalidArgumentError(
      absl::StrCat("no target \"", std::string(target), "\": ", known.empty() ? "the scenario has no tiers" : known));
}

const RoleTarget* FindRole(std::string_view name) {
  const auto* found = std::find_if(kRoleTargets.begin(), kRoleTargets.end(),
                                   [&](const RoleTarget& role) { return role.target.name == name; });
  return found == kRoleTargets.end() ? nullptr : found;
}

// The nodes among which the target draws. Empty: it draws no single nodes.
core::List<Node> PoolOf(std::string_view target, const FaultScope& scope) {
  if (target.starts_with(kTier))
    return target.ends_with(kAnyOfTier) ? TierNodes(target, scope.physics.tiers) : core::List<Node>{};
  if (const std::optional<std::string> state = StateOfTarget(target)) {
    const std::vector<OwnStates::OfNode>& nodes = scope.physics.own_states.nodes;
    return MembersThat([&](Node node) { return !nodes.empty() && nodes[node].state == *state; }, scope);
  }
  const RoleTarget* role = FindRole(target);
  return role != nullptr && role->pool != nullptr ? role->pool(scope) : core::List<Node>{};
}

// Draws again for a target that has added no victim, among the nodes that are left.
void AddAnother(std::string_view target, FaultScope& scope) {
  core::List<Node> left = target == kAnyZone ? Members(scope) : PoolOf(target, scope);
  core::EraseIf(left, [&](Node node) { return scope.IsVictim(node); });
  if (left.empty()) return;
  const Node node = left[scope.Draw(left.size())];
  target == kAnyZone ? AddZoneOf(node, scope) : Add(node, scope);
}

// The scenario's own names come first, with or without the right prefix: "gateway/2", "region:eu", "node2".
std::string NearestTarget(std::string_view target, std::uint32_t members, const std::vector<RegionPlan>& regions,
                          const std::vector<TierPlan>& tiers) {
  const auto offer = [](const std::string& meant) { return "; did you mean \"" + meant + "\"?"; };
  const std::string name(target.substr(target.find(':') + 1));
  if (const std::string tier = std::string(kTier) + name; !TierNodes(tier, tiers).empty()) return offer(tier);
  if (std::ranges::count(regions, name, &RegionPlan::name) > 0) return offer(std::string(kZone) + name);
  const std::string node = "n" + name.substr(name.find_last_not_of("0123456789") + 1);
  if (NodeNumber(node) >= 0 && NodeNumber(node) < static_cast<int>(members) &&
      (target.starts_with('n') || node == "n" + name))
    return offer(node);
  std::vector<std::string> known;
  known.reserve(tiers.size() + regions.size() + kRoleTargets.size());
  for (const TierPlan& tier : tiers) known.push_back(std::string(kTier) + tier.name);
  for (const RegionPlan& region : regions) known.push_back(std::string(kZone) + region.name);
  for (const RoleTarget& role : kRoleTargets) known.emplace_back(role.target.name);
  const std::string_view nearest = core::Nearest(target, known);
  // "non_leader" contains a role, and means another.
  return !nearest.empty() && core::EditDistance(target, nearest) <= 1 ? offer(std::string(nearest)) : "";
}

}  // namespace

std::vector<Target> Targets() {
  std::vector<Target> targets;
  for (const RoleTarget& role : kRoleTargets) targets.push_back(role.target);
  targets.push_back(
      {"state:NAME", "a member in that state, if its protocol lists states in `list protocols --verbose`"});
  targets.push_back(
      {"service:NAME", "the application of that recorded service; a generated one is service-0, service-1, …"});
  targets.push_back({"zone:NAME", "all members of the region of that name"});
  targets.push_back(
      {"tier:NAME",
       "all collectors of that tier; add /0 for its first, /any for a random one, /REGION for those in a region"});
  targets.push_back({"nN", "the member with that number, counted from n0"});
  return targets;
}

absl::Status CheckTarget(std::string_view target, std::uint32_t members, const std::vector<RegionPlan>& regions,
                         const std::vector<TierPlan>& tiers) {
  if (target.starts_with(kTier)) return CheckTier(target, tiers);
  const int node = NodeNumber(target);
  if (node >= static_cast<int>(members)) {
    return absl::InvalidArgumentError(
        absl::StrCat("no node ", std::string(target), " in this cluster: it has n0 to n", members - 1));
  }
  if (node >= 0 || FindRole(target) != nullptr || StateOfTarget(target) || ServiceOfTarget(target))
    return absl::OkStatus();
  if (target.starts_with(kZone)) {
    const std::string_view name = target.substr(kZone.size());
    if (std::any_of(regions.begin(), regions.end(), [&](const RegionPlan& r) { return r.name == name; })) {
      return absl::OkStatus();
    }
    return absl::InvalidArgumentError(absl::StrCat("no region \"", std::string(name),
                                                   "\" in this cluster, for the target ", std::string(target),
                                                   NearestTarget(target, members, regions, tiers)));
  }
  if (target.find_first_of(" ,;") != target.npos) {
    return absl::InvalidArgumentError(absl::StrCat("no target \"", std::string(target),
                                                   "\": give each by itself, as in targets: \"n2\" targets: \"n3\""));
  }
  if (const std::string nearest = NearestTarget(target, members, regions, tiers); !nearest.empty())
    return absl::InvalidArgumentError(absl::StrCat("no target \"", std::string(target), "\"", nearest));
  std::string words;
  for (const RoleTarget& role : kRoleTargets) absl::StrAppend(&words, std::string(role.target.name), ", ");
  return absl::InvalidArgumentError(absl::StrCat(
      "no target \"", std::string(target), "\": want ", words,
      "a service like service:checkout, a tier like tier:gateway, a region like zone:west or a node like n2"));
}

absl::Status CheckPlace(std::string_view place, std::uint32_t members, const std::vector<RegionPlan>& regions,
                        const std::vector<TierPlan>& tiers) {
  if (!ServiceOfTarget(place) && place.find_first_of(" ,;") != place.npos)
    return absl::InvalidArgumentError(absl::StrCat("want one target, got \"", std::string(place), "\""));
  return CheckTarget(place, members, regions, tiers);
}

core::List<core::NodeId> NodesAt(std::string_view place, const Physics& physics) {
  if (const int node = NodeNumber(place); node >= 0) return {core::NodeId{static_cast<Node>(node)}};
  core::List<core::NodeId> nodes;
  for (const Node node : TierNodes(place, physics.tiers)) nodes.push_back(core::NodeId{node});
  if (!nodes.empty()) return nodes;
  const std::optional<std::uint32_t> region = RegionOf(place.substr(kZone.size()), physics.zones);
  for (Node node = 0; node < physics.members; ++node) {
    if (physics.network.region(node) == region) nodes.push_back(core::NodeId{node});
  }
  return nodes;
}

bool FollowsLeader(const std::vector<std::string>& targets) {
  return std::find(targets.begin(), targets.end(), kCurrentLeader) != targets.end();
}

std::optional<std::string> StateOfTarget(std::string_view target) {
  if (!target.starts_with(kStatePrefix)) return std::nullopt;
  return std::string(target.substr(kStatePrefix.size()));
}

void AddVictims(std::string_view target, FaultScope& scope) {
  if (const int node = NodeNumber(target); node >= 0) return Add(static_cast<Node>(node), scope);
  if (target.starts_with(kZone)) {
    return AddRegion(*RegionOf(target.substr(kZone.size()), scope.physics.zones), scope);
  }
  if (target.starts_with(kTier) && !target.ends_with(kAnyOfTier)) {
    const core::List<Node> nodes = TierNodes(target, scope.physics.tiers);
    return AddSome(nodes.size(), nodes, scope);
  }
  if (const RoleTarget* role = FindRole(target); role != nullptr && role->add != nullptr) return role->add(scope);
  AddSome(1, PoolOf(target, scope), scope);
}

void AddVictims(std::string_view target, const std::vector<std::string>& services, FaultScope& scope) {
  const std::optional<std::string_view> service = ServiceOfTarget(target);
  if (!service) return AddVictims(target, scope);
  for (Node node = 0; node < services.size(); ++node) {
    if (services[node] == *service) Add(node, scope);
  }
}

// Each target first draws as if it were alone, and only a collision costs another draw. So a window without one has the
// victims that it had with Quirks::repeats_victims.
void ChooseVictims(const std::vector<std::string>& targets, const Plan& plan, FaultScope& scope) {
  core::List<core::NodeId>& victims = scope.active.window.nodes;
  victims.clear();
  if (targets.size() == 1) return AddVictims(targets.front(), plan.services, scope);
  std::vector<core::List<core::NodeId>> chosen;
  std::vector<bool> is_drawn;
  std::set<core::NodeId> taken;
  for (const std::string& target : targets) {
    AddVictims(target, plan.services, scope);
    chosen.push_back(std::exchange(victims, {}));
    is_drawn.push_back(target == kAnyZone || !PoolOf(target, scope).empty());
    if (!is_drawn.back()) taken.insert(chosen.back().begin(), chosen.back().end());
  }
  for (const core::List<core::NodeId>& nodes : chosen) {
    for (const core::NodeId node : nodes) Add(core::Number(node), scope);
  }
  if (plan.quirks.repeats_victims) return;
  for (std::size_t place = 0; place < targets.size(); ++place) {
    const std::size_t before = taken.size();
    if (is_drawn[place]) taken.insert(chosen[place].begin(), chosen[place].end());
    if (is_drawn[place] && taken.size() == before) AddAnother(targets[place], scope);
  }
}

core::List<core::NodeId> OthersAt(std::string_view place, const std::vector<std::string>& services, FaultScope& scope) {
  constexpr int kMostDraws = 32;  // for a role that a victim may have too
  core::List<core::NodeId>& nodes = scope.active.window.nodes;
  core::List<core::NodeId> victims = std::exchange(nodes, {});
  const auto is_victim = [&](core::NodeId node) { return std::ranges::count(victims, node) > 0; };
  for (int draws = 0; draws < kMostDraws && std::ranges::all_of(nodes, is_victim); ++draws) {
    nodes.clear();
    AddVictims(place, services, scope);
  }
  // An empty list would stand for all endpoints. A node has no link to itself.
  if (nodes.empty() && !victims.empty()) nodes.push_back(victims.front());
  return std::exchange(nodes, std::move(victims));
}

std::optional<std::string_view> ServiceOfTarget(std::string_view target) {
  constexpr std::string_view kPrefix = "service:", kGenerated = "service-";
  if (target.starts_with(kPrefix)) return target.substr(kPrefix.size());
  return target.starts_with(kGenerated) ? std::optional(target) : std::nullopt;
}

}  // namespace sim
