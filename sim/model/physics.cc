#include "sim/model/physics.h"

#include <algorithm>
#include <chrono>
#include <numeric>
#include <utility>

#include "protocols/core/check.h"
#include "protocols/core/quorum.h"
#include "sim/faults/fault.h"
#include "sim/liveness/service_rule.h"

namespace sim {
namespace {

// Uniform in [-limit, limit].
std::int64_t Symmetric(std::int64_t limit, std::uint32_t node, std::uint64_t occurrence, core::Chooser& chooser) {
  const auto bound = 2 * static_cast<std::uint64_t>(limit) + 1;
  return static_cast<std::int64_t>(chooser.Choose({core::Purpose::kClock, node, 0, occurrence}, bound)) - limit;
}

bool AnyNode(core::NodeId /*node*/) { return true; }

}  // namespace

Physics::Physics(const Plan& plan, std::uint32_t members, std::uint32_t nodes, std::uint32_t clients)
    : disk_plan(plan.disk),
      uncertainty(plan.clock.uncertainty),
      members(members),
      quorum(members - (std::min(plan.electorate == 0 ? members : plan.electorate, members) + 1) / 2 + 1),
      network(plan, members, nodes, clients),
      disks(nodes),
      clocks(nodes),
      processes(nodes),
      rejections(nodes),
      may_damage(nodes),
      roles(nodes),
      effects(FaultKinds().size() + 1),
      struck(FaultKinds().size() * kRoleNames.size() * kPhaseNames.size()),
      spared(FaultKinds().size()),
      keep_quorum(plan.keep_quorum),
      tiers(plan.tiers),
      clients_choose_voters(plan.workload.mix.changes != Ratio{}),
      owes_service(plan.owes_service) {
  if (plan.programs) machines.resize(nodes);
  unreplicated = std::min(plan.unreplicated, members);
  quorum = std::max(quorum, unreplicated);
  for (const RegionPlan& region : plan.regions) zones.push_back(region.name);
  for (Disk& disk : disks) disk.write_back = plan.disk.write_back > core::Duration{};
  for (const TierPlan& tier : tiers) {
    if (tier.disk_faults) std::fill_n(may_damage.begin() + tier.first, tier.nodes, 1);
    for (std::uint32_t node = tier.first; tier.write_back && node < tier.first + tier.nodes; ++node)
      disks[node].write_back = true;
  }
}

void DrawDiskBudget(DiskBudget budget, Physics& physics, core::Chooser& chooser) {
  const bool unrestricted = budget == DiskBudget::kUnrestricted;
  std::vector<std::uint32_t> rest(physics.members - (unrestricted ? 0 : physics.unreplicated));
  std::iota(rest.begin(), rest.end(), 0);
  const std::size_t intact = unrestricted ? 0 : physics.quorum - physics.unreplicated;
  for (std::uint64_t draw = 0; rest.size() > intact; ++draw) {
    const core::ChoiceName name{core::Purpose::kDisk, 0, static_cast<std::uint32_t>(DiskDraw::kBudget), draw};
    const auto at = rest.begin() + static_cast<std::ptrdiff_t>(chooser.Choose(name, rest.size()));
    physics.may_damage[*at] = 1;
    rest.erase(at);
  }
}

void DrawClocks(const ClockPlan& plan, Physics& physics, core::Chooser& chooser) {
  for (std::uint32_t node = 0; node < physics.clocks.size(); ++node) {
    const std::uint32_t first = physics.first_application();
    const std::uint32_t name = node < first ? node : kFirstApplicationName + node - first;
    physics.clocks[node].SetDrift(physics.now, Symmetric(plan.max_drift_ppb, name, 0, chooser));
    physics.clocks[node].Step(core::Duration{Symmetric(plan.max_offset.count(), name, 1, chooser)});
  }
}

Role Physics::RoleOf(std::uint32_t node) const {
  if (!processes[node].up()) return Role::kDown;
  if (roles.leader == node) return Role::kLeader;
  return roles.candidate[node] != 0 ? Role::kCandidate : Role::kFollower;
}

Phase Physics::PhaseOf(std::uint32_t node) const {
  if (roles.recovering[node] != 0) return Phase::kRecovering;
  if (Syncs(node)) return Phase::kWriting;
  return roles.leader ? Phase::kSteady : Phase::kElecting;
}

void Physics::CountVictim(std::uint32_t kind, std::uint32_t node) {
  if (own_states.nodes.empty()) {
    ++struck[StruckAt(kind, RoleOf(node), PhaseOf(node))];
    return;
  }
  const OwnStates::OfNode& own = own_states.nodes[node];
  ++own_states.struck[{kind, own.state, Syncs(node) ? OwnStates::kWriting : own.last_fact}];
}

bool Physics::Syncs(std::uint32_t node) const {
  for (std::size_t file = 0; file < files_per_node; ++file) {
    if (files[std::size_t{node} * files_per_node + file].disk.syncing()) return true;
  }
  return disks[node].syncing();
}

bool Physics::Sound(std::uint32_t node) const {
  const Process& process = processes[node];
  // A node that hangs or is shutting down will restart soon, and then read its disk.
  const bool need_not_read = process.stands() && !process.start_due;
  return !process.halted && (need_not_read || process.new_disk || !disks[node].damaged());
}

bool Physics::HasSoundQuorum() const {
  if (owes_service) return ServiceIsOwed(*this, [this](std::uint32_t node) { return Intact(node); });
  std::uint32_t sound = 0;
  for (std::uint32_t node = 0; node < members; ++node) {
    if (node >= members - unreplicated && !Sound(node)) return false;
    sound += Intact(node) ? 1 : 0;
  }
  if (sound >= quorum) return true;
  // The voters decide alone only if the service is a replicated log and nothing else.
  if (clients_choose_voters || unreplicated > 0 || roles.applied == core::Index{}) return false;
  const auto intact = [this](core::NodeId node) { return core::Number(node) < members && Intact(core::Number(node)); };
  return roles.voters.All(intact, [&](const core::Membership& membership) { return membership.HasMajority(intact); });
}

bool Physics::IsRetired(std::uint32_t node) const {
  if (replacements.empty() || members_rejoin || clients_choose_voters || node >= members) return false;
  return roles.voters.All(AnyNode, [node](const core::Membership& one) { return !one.Contains(core::NodeId{node}); });
}

bool Physics::ReplaceDisk(std::uint32_t node) {
  if (members_rejoin) {
    core::Epoch& new_disks = replacements[node].fence;
    if (new_disks.value == core::kMostNewDisks) return false;
    new_disks = new_disks + 1;
    roles.holdings.Replaced(node);
  } else {
    if (std::max(core::Index{roles.log_length[node]}, roles.accepted[node]) > roles.applied) return false;
    if (!roles.voters.All(AnyNode, [node](const core::Membership& one) { return !one.Votes(core::NodeId{node}); }))
      return false;
    replacements[node] = {std::ranges::max(roles.epoch) + 1, roles.applied, roles.applied_epoch};
    roles.missing[node] = roles.applied;
  }
  Process& process = processes[node];
  process.new_disk = true;
  if (std::exchange(process.halted, false) && process.crashes == 0) orders.push_back({Order::Kind::kRestart, node, {}});
  return true;
}

bool Physics::Damage(std::uint32_t node, std::uint64_t record, Flaw flaw) {
  if (processes[node].halted) return false;
  if (!MayDamage(node)) {
    disks[node].Spare();
    return false;
  }
  return disks[node].Damage(record, flaw);
}

void Physics::CutPower(std::uint32_t node, Keeps keeps) {
  if (!processes[node].frozen && std::exchange(machines[node].powered, false)) machines[node].outage = keeps;
}

bool Physics::OnlyKernelRuns(std::uint32_t node) const {
  const Process& process = processes[node];
  return machines[node].powered && machines[node].suspensions == 0 && (!process.up() || process.pauses > 0);
}

bool Physics::Crash(std::uint32_t node, Keeps keeps) {
  if (!machines.empty() && keeps != Keeps::kAll) CutPower(node, keeps);
  if (!Stop(node)) return false;
  orders.push_back({Order::Kind::kCrash, node, keeps});
  return true;
}

bool Physics::Stop(std::uint32_t node) {
  Process& process = processes[node];
  if (process.frozen) return false;
  // A draining node will not finish: its reasons to drain become reasons to stay down.
  if (process.drains > 0) --draining;
  const bool ran = process.crashes == 0 && !process.halted;
  process.crashes += 1 + std::exchange(process.drains, 0);
  return ran;
}

bool Physics::Restart(std::uint32_t node) {
  Process& process = processes[node];
  if (process.frozen) return false;
  CHECK(process.crashes > 0);
  if (--process.crashes > 0 || process.halted) return false;
  orders.push_back({Order::Kind::kRestart, node, {}});
  return true;
}

bool Physics::Pause(std::uint32_t node) {
  Process& process = processes[node];
  return !process.frozen && process.pauses++ == 0 && process.up();
}

bool Physics::Resume(std::uint32_t node) {
  Process& process = processes[node];
  if (process.frozen) return false;
  CHECK(process.pauses > 0);
  if (--process.pauses > 0) return false;
  orders.push_back({Order::Kind::kResume, node, {}});
  return true;
}

bool Physics::Hang(std::uint32_t node) {
  Process& process = processes[node];
  if (process.frozen) return false;
  Pause(node);
  return process.hangs++ == 0 && process.up();  // even if it is paused: the end of the pause does not wake it
}

void Physics::Unhang(std::uint32_t node) {
  Process& process = processes[node];
  if (process.frozen) return;
  --process.hangs;
  Resume(node);
}

bool Physics::Drain(std::uint32_t node) {
  Process& process = processes[node];
  if (process.frozen) return false;
  if (!process.up()) {  // nothing to finish
    Crash(node, Keeps::kAll);
    return false;
  }
  if (process.drains++ > 0) return false;
  ++draining;
  process.told = false;
  orders.push_back({Order::Kind::kTell, node, {}});
  return true;
}

bool Physics::Finish(std::uint32_t node) {
  Process& process = processes[node];
  if (process.frozen || process.drains == 0) return false;
  --draining;
  process.crashes = std::exchange(process.drains, 0);
  orders.push_back({Order::Kind::kFinish, node, Keeps::kAll});
  return true;
}

void Physics::Slow(std::uint32_t node, const core::Between& by, std::uint32_t fault) {
  Process& process = processes[node];
  process.work = {process.work.min + by.min, process.work.max + by.max};
  process.slowed_by = fault;
}

void Physics::Quicken(std::uint32_t node, const core::Between& by) {
  Process& process = processes[node];
  if (process.frozen) return;
  process.work = {process.work.min - by.min, process.work.max - by.max};
}

void Physics::Accept(std::uint32_t node, std::uint32_t fault, std::uint32_t ordinal) {
  std::erase_if(rejections[node], [&](const Rejection& one) { return one.fault == fault && one.ordinal == ordinal; });
}

// Windows may overlap: the first one that refuses the request supplies the answer.
std::optional<core::Refusal> Physics::Refuse(std::uint32_t node, core::Chooser& chooser) {
  for (Rejection& one : rejections[node]) {
    const std::uint64_t occurrence = (std::uint64_t{one.ordinal} << 32) + one.asked++;
    const core::ChoiceName name{core::Purpose::kRefusal, one.fault, node, occurrence};
    if (!one.chance.Happens([&](std::uint64_t bound) { return chooser.Choose(name, bound); })) continue;
    ++effects[one.kind];
    return one.answer;
  }
  return std::nullopt;
}

void Physics::Freeze(std::uint32_t node) {
  Process& process = processes[node];
  process.frozen = true;
  draining -= std::exchange(process.drains, 0) > 0;
  const auto no_kind = static_cast<std::uint32_t>(effects.size() - 1);
  for (std::uint32_t other = 0; other < network.endpoints(); ++other) {
    if (other == node) continue;
    network.Cut(node, other, no_kind);
    network.Cut(other, node, no_kind);
  }
}

bool Physics::MayFall(std::uint32_t node) const {
  if (!keep_quorum || node >= members || !processes[node].stands()) return true;
  if (owes_service)
    return ServiceIsOwed(*this, [&](std::uint32_t other) { return other != node && processes[other].stands(); });
  if (node >= members - unreplicated) return false;
  const auto standing =
      std::count_if(processes.begin(), processes.begin() + members, [](const Process& p) { return p.stands(); });
  return static_cast<std::uint32_t>(standing) > quorum;
}

bool Physics::Spares(std::uint32_t node, std::uint32_t kind) {
  if (MayFall(node)) return false;
  ++spared[kind];
  return true;
}

void Physics::StepClock(std::uint32_t node, core::Duration by) { clocks[node].Step(by); }

void Physics::SetDrift(std::uint32_t node, PaceChange& change, std::int64_t ppb) {
  clocks[node].AddDrift(now, ppb - change.parts_per_billion);
  change.Set(now, ppb);
  orders.push_back({Order::Kind::kClockChanged, node, {}});
}

void Physics::SetSlew(std::uint32_t node, PaceChange& change, std::int64_t ppb) {
  clocks[node].AddSlew(now, ppb - change.parts_per_billion);
  change.Set(now, ppb);
}

void Physics::EndDrift(std::uint32_t node, PaceChange change) {
  SetDrift(node, change, 0);
  clocks[node].TakeBack(now, change);
}

void Physics::EndSlew(std::uint32_t node, PaceChange change) {
  SetSlew(node, change, 0);
  clocks[node].TakeBack(now, change);
}

void Physics::StopLocal(std::uint32_t node) {
  clocks[node].StopLocal(now);
  orders.push_back({Order::Kind::kClockChanged, node, {}});
}

void Physics::StartLocal(std::uint32_t node) {
  clocks[node].StartLocal(now);
  orders.push_back({Order::Kind::kClockChanged, node, {}});
}

core::WallInterval Physics::WallBounds(std::uint32_t node) {
  const Clock& clock = clocks[node];
  const core::WallTime reading = clock.Wall(now);
  const core::WallTime truth{now.time_since_epoch()};
  const core::Duration half = std::max(uncertainty, std::chrono::abs(reading - truth));
  if (clock.bound_error == core::Duration{}) return {reading - half, reading + half};
  ++effects[lying_bounds];
  const core::WallTime wrong = truth + clock.bound_error;
  if (clock.bound_error > core::Duration{}) return {wrong, wrong + 2 * half};
  return {wrong - 2 * half, wrong};
}

}  // namespace sim
