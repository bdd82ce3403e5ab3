// The nodes' inboxes (lines), disks, crashes and restarts.
#include <algorithm>
#include <string>
#include <utility>

#include "protocols/core/failed_check.h"
#include "protocols/core/handler.h"
#include "protocols/core/text.h"
#include "sim/engine/engine.h"

namespace sim {

void Engine::NoSuchReceiver(std::uint32_t from, std::uint32_t to) const {
  core::crashes::running.sender = from;
  throw core::BrokenContract(core::Texts(core::NodeId{from}, " sends a message to ", core::NodeId{to},
                                         ", and the last node is ", core::NodeId{node_count() - 1}));
}

// --- probes --------------------------------------------------------------------------

void NodeProbes::Sometimes(const core::Probe& probe, bool holds) const { engine_.sometimes_.Count(probe, holds); }

bool NodeProbes::Takes(const core::Probe& point) const {
  Physics& physics = engine_.physics_;
  if (!physics.fault_points.IsAnyOn() || !physics.fault_points.Takes(point, node_, engine_.chooser_, physics.effects))
    return false;
  if (HasLog())
    engine_.record_log_({.kind = Entry::Kind::kFaultPoint, .node = core::NodeId{node_}, .type = point.name});
  return true;
}

bool NodeProbes::HasLog() const { return engine_.record_log_ != nullptr; }

// An entry is one line.
void NodeProbes::Log(std::string line) const {
  std::ranges::replace(line, '\n', ' ');
  engine_.record_log_({.kind = Entry::Kind::kLog, .node = core::NodeId{node_}, .content = std::move(line)});
}

// --- lines ---------------------------------------------------------------------------

Engine::Readiness Engine::PutInLine(const Event& event, NodeControl& control) {
  const Process& process = physics_.processes[event.to];
  if (!process.up() || (process.frozen && process.pauses > 0)) return Readiness::kDead;
  // A node without `Drain` finishes its pending syncs and gets no other event.
  if (process.drains > 0 && !control.can_drain() && event.kind != kSync) return Readiness::kDead;
  if (process.pauses == 0 && !process.busy && !process.slow()) return Readiness::kReady;
  inboxes_[event.to].Push(event);
  ++put_in_line_;
  TakeUpNext(event.to, control);
  return Readiness::kWaits;
}

void Engine::TakeUpNext(std::uint32_t node, NodeControl& control) {
  Process& process = physics_.processes[node];
  Inbox& inbox = inboxes_[node];
  if (process.busy || process.pauses > 0) return;
  while (!inbox.empty() && inbox.front().kind == kTimer && !control.IsDue(inbox.front())) inbox.Pop();
  if (inbox.empty()) return;
  process.busy = true;
  ++process.tasks;
  Push(physics_.now + DrawWork(node), kWorked, process.tasks, node);
}

core::Duration Engine::DrawWork(std::uint32_t node) {
  const Process& process = physics_.processes[node];
  if (!process.slow()) return {};
  const core::Between& work = process.work;
  core::Duration drawn = work.min;
  if (work.min != work.max) {
    const auto spread = static_cast<std::uint64_t>((work.max - work.min).count()) + 1;
    drawn += core::Duration{chooser_.Choose({core::Purpose::kWork, node, 0, process.tasks}, spread)};
  }
  if (drawn.count() > 0) ++physics_.effects[process.slowed_by];
  return drawn;
}

std::optional<Event> Engine::TakeFromLine(const Event& worked) {
  Process& process = physics_.processes[worked.to];
  if (!process.busy || worked.slot != process.tasks) return std::nullopt;  // it crashed since
  process.busy = false;
  if (process.pauses > 0) return std::nullopt;  // the interrupted event starts again after the pause
  Event first = inboxes_[worked.to].front();
  inboxes_[worked.to].Pop();
  first.at = worked.at;
  last_event_ = first;
  return first;
}

// The inbox was in the memory of the crashing node, so its packets are lost.
void Engine::DropLine(std::uint32_t node, NodeControl& control) {
  physics_.processes[node].busy = false;
  for (const Event& event : inboxes_[node].waiting()) {
    if (event.kind != kMessage && event.kind != kRequest) continue;
    RecordDrop(event, Timeline::Fate::kDead);
    control.Drop(event);
    ++physics_.network.counts().dead;
  }
  inboxes_[node].Clear();
}

// --- disks ---------------------------------------------------------------------------

[[gnu::flatten]] void Engine::BeginSync(std::uint32_t node, std::uint64_t written, NodeControl& control) {
  core::Duration latency{};
  Disk& disk = physics_.disks[node];
  // Unlike AccessDisk, this does not count the nodes that are up. Beginning a sync stops no node.
  if (!disk.BeginSync(written, {physics_.disk_plan, node, chooser_, physics_.effects}, &latency)) return;
  if (PowerFails(node)) [[unlikely]]
    return FailPower(node, control);
  if (disk.slow > 0 || disk.stall.max.count() > 0) [[unlikely]] {
    const Culprit culprit = CulpritOfFault(disk.stall.max.count() > 0 ? disk.stall_kind : disk.slow_kind);
    waits_.troubles().Note(node, culprit, physics_.now + latency, physics_);
  }
  Push(physics_.now + latency, kSync, disk.boot(), node);
}

bool Engine::EndSync(const Event& event, NodeControl& control, bool* happened) {
  Disk& disk = physics_.disks[event.to];
  *happened = false;
  if (event.slot != disk.boot()) return false;  // the machine crashed since
  if (CheckReady(event, control) != Readiness::kReady) return false;
  *happened = true;
  Absorb(event, 0);
  const bool done = disk.EndSync(physics_.AccessDisk(event.to, chooser_));
  control.RecordAt(done ? Entry::Kind::kSynced : Entry::Kind::kSyncFails, event.to, disk.acknowledged());
  if (!done) {
    // Never retry: a second sync would succeed although records are lost.
    StopNode(event.to, Keeps::kAll, control);
    RestartAfter(event.to, disk.errors.restart);
    return false;
  }
  if (PowerFails(event.to)) {  // the sync completed, but the node has not learned of it
    FailPower(event.to, control);
    return false;
  }
  return true;
}

// Counts the appends one by one, since a fault may be waiting for a particular one.
bool Engine::AppendAll(std::uint32_t node, std::size_t records, NodeControl& control) {
  Disk& disk = physics_.disks[node];
  if (records == 0) return true;
  if (disk.full.on() && !physics_.Spares(node, disk.full.kind)) {
    ++physics_.effects[disk.full.kind];
    disk.starved = true;
    StopNode(node, Keeps::kAll, control);
    return false;
  }
  for (std::size_t written = 1; written <= records; ++written) {
    if (!PowerFails(node)) continue;
    control.Append(node, written);
    FailPower(node, control);
    return false;
  }
  return true;
}

void Engine::FailPower(std::uint32_t node, NodeControl& control) {
  const Fuse& fuse = physics_.disks[node].fuse;
  ++physics_.effects[fuse.kind];
  StopNode(node, Keeps::kRandom, control);
  RestartAfter(node, fuse.restart);
}

// --- crashes and restarts --------------------------------------------------------------

void Engine::StopNode(std::uint32_t node, Keeps keeps, NodeControl& control) {
  if (physics_.Stop(node)) CrashNode(node, keeps, control);
}

void Engine::KillNode(std::uint32_t node, core::Duration down, NodeControl& control) {
  waits_.troubles().Exits(node);
  StopNode(node, Keeps::kAll, control);
  RestartAfter(node, {down, down});
}

void Engine::RestartAfter(std::uint32_t node, core::Between delay) {
  const auto spread = static_cast<std::uint64_t>((delay.max - delay.min).count()) + 1;
  const core::ChoiceName name{core::Purpose::kDisk, node, static_cast<std::uint32_t>(DiskDraw::kRestart),
                              physics_.disks[node].boot()};
  Push(physics_.now + delay.min + core::Duration{chooser_.Choose(name, spread)}, kRestart, 0, node);
  Disturb();
}

bool Engine::RestartStopped(const Event& event, NodeControl& control) {
  CalmDown();
  if (!physics_.Restart(event.to)) return false;
  Absorb(event, 0);
  CarryOutOrders(control);
  return true;
}

void Engine::CrashNode(std::uint32_t node, Keeps keeps, NodeControl& control) {
  const std::uint64_t written = control.Written(node);
  const std::uint64_t survivors = physics_.disks[node].Crash(written, keeps, physics_.AccessDisk(node, chooser_));
  control.RecordAt(plan_->programs ? Entry::Kind::kIsDown : Entry::Kind::kCrashes, node, survivors, written);
  CrashFiles(node, keeps, control);
  TakeDown(node, survivors, false, control);
}

void Engine::TakeDown(std::uint32_t node, std::uint64_t survivors, bool has_drained, NodeControl& control) {
  control.Crash(node, survivors);
  has_new_lapse_ |= promise_.WentDown(node, has_drained, now());
  ++crashes_;
  changed_at_ = physics_.now;
  health_.disturbances().NoteEndpoint(node, true, physics_.now);
  physics_.roles.Crashed(node);
  callers_.Crashed(node, physics_.now);
  waits_.WentDown(node, physics_);
  physics_.network.CloseConnections(node);
  physics_.processes[node].start_due = physics_.processes[node].reading = false;
  DropLine(node, control);
  control.Tell(core::NodeId{node}, facts::Crashed{});
}

void Engine::AllowNewDisks(bool takes_orders) {
  physics_.replacements.resize(node_count());
  physics_.members_rejoin = !takes_orders;
  const auto adds = [](const auto& fault) { return fault.kind == "add_member"; };
  const bool has_operator =
      plan_->windows ? std::ranges::any_of(*plan_->windows, adds) : std::ranges::any_of(plan_->faults, adds);
  if (physics_.members_rejoin && has_operator) physics_.roles.holdings.Track(physics_.members);
}

// The node first reads its disk, which takes time.
void Engine::RestartNode(std::uint32_t node, NodeControl& control) {
  const Disk& disk = physics_.disks[node];
  const core::Duration latency = disk.ReadLatency(physics_.AccessDisk(node, chooser_));
  if (latency.count() == 0) return BootNode(node, control);
  physics_.processes[node].reading = true;
  Push(physics_.now + latency, kRead, disk.boot(), node);
  Disturb();
}

bool Engine::EndRead(const Event& event, NodeControl& control) {
  CalmDown();
  if (event.slot != physics_.disks[event.to].boot()) return false;  // it crashed since
  Absorb(event, 0);
  physics_.processes[event.to].reading = false;
  BootNode(event.to, control);
  waits_.Look(physics_);
  return true;
}

void Engine::BootNode(std::uint32_t node, NodeControl& control) {
  Process& process = physics_.processes[node];
  process.start_due = process.pauses > 0;
  if (process.start_due) return;
  Disk& disk = physics_.disks[node];
  if (std::exchange(process.new_disk, false)) {
    disk.Truncate(disk.first());
    control.Crash(node, disk.first());
    control.RecordAt(Entry::Kind::kGetsEmptyDisk, node);
    control.Tell(core::NodeId{node}, facts::DiskReplaced{physics_.replacements[node].index});
  }
  const Disk::Recovery recovery = disk.Recover();
  if (recovery.damaged > 0) return BootDamaged(node, recovery, control);
  Recover(node, control);
  control.Start(node);
}

void Engine::Recover(std::uint32_t node, NodeControl& control) {
  control.Recover(node);
  changed_at_ = physics_.now;
  health_.NoteDisturbances(physics_);
  // An application or a program is a process on a machine that stays up, so its clock is not reset.
  if (node < physics_.members && !plan_->programs) physics_.clocks[node].Boot(physics_.now);
  control.RecordAt(Entry::Kind::kRestarts, node);
  lag_.Runs(node, physics_.now);
  control.Tell(core::NodeId{node}, facts::Restarted{});
}

// Halt, never lie: a node may have made promises in the records that it can no longer read. It takes no further part,
// unless its protocol handles damage.
void Engine::BootDamaged(std::uint32_t node, const Disk::Recovery& recovery, NodeControl& control) {
  control.RecordAt(Entry::Kind::kCannotRead, node, recovery.intact, recovery.intact + recovery.damaged);
  const bool in_tier = node >= physics_.members;  // it continues with the readable records
  if (in_tier || control.handles_damage()) {
    physics_.disks[node].Truncate(recovery.intact);
    control.Crash(node, recovery.intact);
    Recover(node, control);
    in_tier ? control.Start(node) : control.StartDamaged(node, {recovery.intact, recovery.damaged});
    return;
  }
  physics_.processes[node].halted = true;
  DropLine(node, control);  // packets that arrived while its start was delayed
  control.RecordAt(Entry::Kind::kHalts, node);
  control.Tell(core::NodeId{node}, facts::Halted{});
}

void Engine::ResumeNode(std::uint32_t node, NodeControl& control) {
  const Process& process = physics_.processes[node];
  lag_.Runs(node, physics_.now);
  if (process.start_due && process.up()) BootNode(node, control);
  if (process.drains > 0 && !process.told) TellToFinish(node, control);
  TakeUpNext(node, control);
  control.RescheduleTimers(node);
}

// --- graceful shutdown ------------------------------------------------------------------

void Engine::TellToFinish(std::uint32_t node, NodeControl& control) {
  Process& process = physics_.processes[node];
  if (process.pauses > 0 || !process.up()) return;  // a paused node is notified when it resumes
  process.told = true;
  control.RecordAt(Entry::Kind::kGetsShutdownSignal, node);
  control.Drain(node);
  if (IsDrained(node, control)) physics_.Finish(node);
}

bool Engine::IsDrained(std::uint32_t node, const NodeControl& control) const {
  const Process& process = physics_.processes[node];
  if (process.drains == 0 || !process.told || process.pauses > 0 || !inboxes_[node].empty()) return false;
  const Disk& disk = physics_.disks[node];
  return (disk.write_back || !disk.syncing()) && control.HasDrained(node);
}

// A step changes only its own node, so only the node that has just acted can have finished.
void Engine::FinishIfDrained(std::uint32_t node, NodeControl& control) {
  if (node >= node_count() || !IsDrained(node, control)) return;
  physics_.Finish(node);
  CarryOutOrders(control);
}

// Stops the node, drained or not. Only a notified, unpaused node runs `Stop`; its outputs that wait for a sync are
// lost.
void Engine::FinishNode(std::uint32_t node, NodeControl& control) {
  const Process& process = physics_.processes[node];
  const bool knows = process.told && process.pauses == 0;
  const bool has_drained = knows && plan_->readers && control.HasDrained(node);
  if (knows) control.Stop(node);
  const std::uint64_t written = control.Written(node);
  physics_.disks[node].Crash(written, Keeps::kAll, physics_.AccessDisk(node, chooser_));
  control.RecordAt(Entry::Kind::kStops, node);
  CrashFiles(node, Keeps::kAll, control);
  TakeDown(node, written, has_drained, control);
}

}  // namespace sim
