// Physics: the protocol-independent state of a world.
//
// Network, disks, clocks and processes are plain values, so that a world can be copied. Faults act on them through the
// few operations below. An operation that needs the nodes themselves (a crash, a restart) leaves an order, which the
// world carries out.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocols/core/chooser.h"
#include "protocols/core/env.h"
#include "protocols/core/likely.h"
#include "protocols/core/order.h"
#include "protocols/core/pool.h"
#include "protocols/core/types.h"
#include "sim/faults/own_states.h"
#include "sim/faults/roles.h"
#include "sim/model/clock.h"
#include "sim/model/disk.h"
#include "sim/model/fault_points.h"
#include "sim/model/network.h"
#include "sim/plan.h"

namespace sim {

struct Process {
  std::uint32_t crashes = 0;    // reasons to be down; 0: up
  std::uint32_t pauses = 0;     // reasons to be paused
  std::uint32_t hangs = 0;      // of those, the ones that end in a kill
  std::uint32_t drains = 0;     // reasons to go down once it has finished its work; it is still up
  core::Between work{};         // processing time per event; 0: none
  std::uint32_t slowed_by = 0;  // the kind of the last fault that slowed it
  std::uint32_t tasks = 0;      // events from its inbox that it has begun to process
  bool busy = false;            // processing one of them; other events wait
  bool told = false;            // it has been notified of the shutdown
  bool frozen = false;          // outside the core: it is never healed
  bool start_due = false;       // restarted during a pause: it starts when it resumes
  bool reading = false;         // restarted and still reading its disk
  bool halted = false;          // until its disk is replaced: that disk lost durable records
  bool new_disk = false;        // its next start finds an empty disk

  bool up() const { return crashes == 0 && !reading && !halted; }
  bool slow() const { return work.max.count() > 0; }
  // Handles events immediately.
  bool attentive() const {
    return core::Usually((crashes | pauses | drains) == 0) && core::Usually(!(busy | reading | halted)) &&
           core::Usually(!slow());
  }
  // Up, and neither hanging nor shutting down.
  bool stands() const { return up() && (hangs | drains) == 0; }
};

// During a fault's window, a node refuses some of the requests that it receives.
struct Rejection {
  std::uint32_t kind = 0;     // of the fault
  std::uint32_t fault = 0;    // the numbers of the fault and the window name the draws
  std::uint32_t ordinal = 0;  // of the window
  std::uint32_t asked = 0;    // requests so far
  Ratio chance{};
  core::Refusal answer{};
};

struct Order {
  enum class Kind : std::uint8_t { kCrash, kRestart, kResume, kTell, kFinish, kClockChanged, kObey, kRevise };
  Kind kind{};
  std::uint32_t node = 0;
  Keeps keeps{};
  core::Order from_operator{};  // kObey
  std::uint32_t window = 0;     // kRevise: the index in Engine::windows() of the window that names the parameter
};

// A file syncs independently, but shares the faults of its node's disk.
struct FileDisk {
  Disk disk;
  std::uint64_t written = 0;  // records
};

// A fault that only the machine can carry out. It counts the effect under `kind`.
struct MachineOrder {
  enum class What : std::uint8_t { kOperation, kRevision, kFlip, kTruncation, kRemoval };
  What what{};
  std::uint32_t kind = 0;
  std::string text{};  // the operation's name, KEY=VALUE, or the pattern of files
  core::Duration lasts{};
};

// The faults of a whole machine (sim/engine/machines.h). It clears `outage`, `wiped` and `orders` when it has acted
// on them.
struct MachineFaults {
  bool powered = true;
  std::optional<Keeps> outage{};
  bool wiped = false;
  std::uint32_t suspensions = 0;  // pauses that stop the kernel too
  std::vector<MachineOrder> orders{};
};

struct Physics {
  Physics() = default;
  Physics(const Plan& plan, std::uint32_t members, std::uint32_t nodes, std::uint32_t clients);

  // Operations for faults. Each returns whether it changed anything.
  bool Crash(std::uint32_t node, Keeps keeps);
  // Like Crash, but leaves no order: the world calls it and then crashes the node itself.
  bool Stop(std::uint32_t node);
  bool Restart(std::uint32_t node);
  bool Pause(std::uint32_t node);
  bool Resume(std::uint32_t node);
  // Damages one of the node's durable records, unless its disk is protected or the node has halted.
  bool Damage(std::uint32_t node, std::uint64_t record, Flaw flaw);
  // A pause that the caller ends with a crash.
  bool Hang(std::uint32_t node);
  void Unhang(std::uint32_t node);
  // Begins a graceful shutdown. The node goes down when it has drained or when Finish is called. Each Drain needs both
  // a Finish and a Restart, which brings the node back.
  bool Drain(std::uint32_t node);
  bool Finish(std::uint32_t node);
  // Adds `by` to the processing time of each event. Windows may overlap, so times add up.
  void Slow(std::uint32_t node, const core::Between& by, std::uint32_t fault);
  void Quicken(std::uint32_t node, const core::Between& by);
  // Until that fault's window ends, the node's admission checks (Refuse) may fail.
  void Reject(std::uint32_t node, const Rejection& rejection) { rejections[node].push_back(rejection); }
  void Accept(std::uint32_t node, std::uint32_t fault, std::uint32_t ordinal);
  // Whether the current request is refused. A refusal counts as an effect.
  std::optional<core::Refusal> Refuse(std::uint32_t node, core::Chooser& chooser);
  // Permanently cuts all links of the node and excludes it from healing.
  void Freeze(std::uint32_t node);
  void StepClock(std::uint32_t node, core::Duration by);
  // Sets the rate that the window owning `change` adds to both clocks of the node (drift) or to its wall clock (slew).
  // Windows may overlap, so changes add up.
  void SetDrift(std::uint32_t node, PaceChange& change, std::int64_t ppb);
  void SetSlew(std::uint32_t node, PaceChange& change, std::int64_t ppb);
  // Undo the change: the previous rate returns, and the wall clock loses the time that it gained.
  void EndDrift(std::uint32_t node, PaceChange change);
  void EndSlew(std::uint32_t node, PaceChange change);

  // Stop the node's local time, and let it continue from there. Calls nest.
  void StopLocal(std::uint32_t node);
  void StartLocal(std::uint32_t node);

  // An interval that contains true time, centred on the clock's reading. The clock knows its error, so the half width
  // grows with that error. A fault may make the interval wrong.
  core::WallInterval WallBounds(std::uint32_t node);

  // For machines. The power may also fail while the process is down.
  void CutPower(std::uint32_t node, Keeps keeps);
  [[nodiscard]] bool OnlyKernelRuns(std::uint32_t node) const;

  // Whether `keep_quorum` allows this node to be taken down.
  bool MayFall(std::uint32_t node) const;
  // Whether `keep_quorum` protects the node from a fault of this kind. If so, the node is counted as spared.
  bool Spares(std::uint32_t node, std::uint32_t kind);

  Role RoleOf(std::uint32_t node) const;
  Phase PhaseOf(std::uint32_t node) const;
  // Adds a victim of this kind of fault to the coverage table.
  void CountVictim(std::uint32_t kind, std::uint32_t node);
  // Whether the budget allows this node to lose durable records (see DiskBudget). Check before causing such a loss, and
  // call Spare on its disk if it is not allowed.
  bool MayDamage(std::uint32_t node) const { return may_damage[node] != 0; }
  // Whether the node can run with its durable state intact: it has not halted, and is not about to halt at a restart.
  bool Sound(std::uint32_t node) const;
  // Sound, and not still catching up on a new disk.
  [[nodiscard]] bool Intact(std::uint32_t node) const {
    return Sound(node) && roles.missing[node] == core::Index{} && !roles.holdings.Lacks(node);
  }
  // Whether the intact nodes are a majority of the voters, or satisfy `owes_service`.
  bool HasSoundQuorum() const;
  // Whether an operator has removed the node, so that the cluster does not depend on its disk.
  [[nodiscard]] bool IsRetired(std::uint32_t node) const;
  // Gives a node that is down an empty disk. False: its vote or its old disk may still be needed.
  bool ReplaceDisk(std::uint32_t node);
  std::uint32_t first_application() const { return tiers.empty() ? members : tiers.back().first + tiers.back().nodes; }
  // A sync of its journal or of one of its files is in progress.
  bool Syncs(std::uint32_t node) const;
  DiskAccess AccessDisk(std::uint32_t node, core::Chooser& chooser) {
    return {disk_plan, node, chooser, effects, !keep_quorum || MayFall(node) ? nullptr : &spared};
  }

  // Where `struck` counts victims of this kind in this role and phase.
  static std::size_t StruckAt(std::uint32_t kind, Role role, Phase phase) {
    return (kind * kRoleNames.size() + static_cast<std::size_t>(role)) * kPhaseNames.size() +
           static_cast<std::size_t>(phase);
  }

  core::TrueTime now{};
  DiskPlan disk_plan;
  core::Duration uncertainty{};    // ClockPlan::uncertainty
  std::uint32_t lying_bounds = 0;  // the kind of the fault that last made bounds wrong
  std::uint32_t members = 0;       // of the cluster; other nodes are applications
  // Any set of this many members contains a majority of the voters, for every membership. The remaining members are
  // fewer than half of the smallest electorate.
  std::uint32_t quorum = 0;
  Network network;
  std::vector<Disk> disks;  // by node, like the next two
  std::vector<Clock> clocks;
  std::vector<Process> processes;
  std::vector<core::List<Rejection>> rejections;  // by node
  std::vector<std::uint8_t> may_damage;
  Roles roles;
  std::vector<std::uint64_t> effects;  // by kind, in the order of FaultKinds(); the last: of no kind
  std::vector<std::uint64_t> struck;   // victims by kind, role and phase; see StruckAt
  std::vector<std::uint64_t> spared;   // by kind: victims that were left alone to keep a quorum
  std::vector<Order> orders;           // for the world, in order
  std::uint32_t draining = 0;          // the number of draining nodes
  std::vector<std::string> zones;      // names of the regions
  bool keep_quorum = false;
  std::vector<TierPlan> tiers;
  std::uint32_t unreplicated = 0;               // see Plan
  std::uint32_t files_per_node = 0;             // beside the journal; see protocols/core/process.h
  std::vector<FileDisk> files;                  // by node, then by file
  bool clients_choose_voters = false;           // so any membership may come next
  std::vector<core::Replacement> replacements;  // by node; empty: the protocol is not core::Replaceable
  std::vector<MachineFaults> machines;          // by node; empty unless the nodes are programs
  ServiceRule owes_service;                     // replaces `quorum`, except in the disk budget
  OwnStates own_states;
  bool members_rejoin = false;  // with a new disk and by themselves, since the protocol has no leader that adds them
  FaultPoints fault_points;
};

// Chooses the disks that the budget does not protect. An application's disk is always protected: it has no replica.
void DrawDiskBudget(DiskBudget budget, Physics& physics, core::Chooser& chooser);
// Draws the offset and drift that each node's clock has without faults.
void DrawClocks(const ClockPlan& plan, Physics& physics, core::Chooser& chooser);

}  // namespace sim
