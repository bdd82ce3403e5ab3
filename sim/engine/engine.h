// Engine: the part of a world that needs no node's values. It handles faults, crashes and restarts, the nodes' inboxes,
// the clients and the end of the storm.
//
// A world is an engine with nodes (world.h). The engine reaches the nodes through `NodeControl`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "protocols/core/chooser.h"
#include "protocols/core/env.h"
#include "protocols/core/facts.h"
#include "protocols/core/facts/health_facts.h"
#include "protocols/core/text.h"
#include "protocols/core/types.h"
#include "sim/engine/client_group.h"
#include "sim/engine/inbox.h"
#include "sim/engine/machines.h"
#include "sim/engine/nodes.h"
#include "sim/engine/scheduler.h"
#include "sim/faults/fault.h"
#include "sim/faults/fault_effects.h"
#include "sim/faults/handovers.h"
#include "sim/faults/trigger.h"
#include "sim/liveness/health.h"
#include "sim/liveness/more_time.h"
#include "sim/liveness/promise_watch.h"
#include "sim/model/physics.h"
#include "sim/observers/callers.h"
#include "sim/observers/causes.h"
#include "sim/observers/entry.h"
#include "sim/observers/lag.h"
#include "sim/observers/packet_recorder.h"
#include "sim/observers/wait_ledger.h"
#include "sim/plan.h"
#include "sim/report.h"
#include "sim/results/digest.h"

namespace sim {

// The engine's interface to a world's nodes and its observer.
class NodeControl {
 public:
  // The names of the protocol's fact types or message types.
  virtual std::span<const std::string_view> NamesOf(Triggers::Kind kind) const = 0;

  virtual std::uint64_t Written(std::uint32_t node) const = 0;  // the total number of records
  virtual void Start(std::uint32_t node) = 0;
  // The node loses its memory, its timers, and all records but the first `survivors`.
  virtual void Crash(std::uint32_t node, std::uint64_t survivors) = 0;
  virtual void Recover(std::uint32_t node) = 0;
  virtual bool handles_damage() const = 0;
  virtual void StartDamaged(std::uint32_t node, const core::Damage& damage) = 0;
  // Appends only the first `count` of the records that the current step writes.
  virtual void Append(std::uint32_t node, std::size_t count) = 0;

  // Called before Crash for each file other than the journal. The file keeps its first `survivors` records.
  virtual void CrashFile(std::uint32_t /*node*/, std::uint32_t /*file*/, std::uint64_t /*survivors*/) {}

  // Whether nodes support graceful shutdown (docs/protocols/writing-a-protocol.md). If not, they get no Drain or Stop.
  virtual bool can_drain() const = 0;
  virtual void Drain(std::uint32_t node) = 0;
  virtual bool HasDrained(std::uint32_t node) const = 0;
  virtual void Stop(std::uint32_t node) = 0;

  // Whether this timer event may fire. If the timer was postponed, the event is scheduled again.
  virtual bool IsDue(const Event& event) = 0;
  virtual void RescheduleTimers(std::uint32_t node) = 0;
  // Discards the event's packet.
  virtual void Drop(const Event& event) = 0;

  // Delivers an operator's order. Does nothing if the protocol accepts no orders.
  virtual void Obey(std::uint32_t node, const core::Order& order) = 0;
  // Changes a protocol parameter for this node, which is down.
  virtual void Revise(std::uint32_t node, const core::Parameter& parameter) = 0;

  virtual void Tell(core::NodeId about, const facts::Engine& fact) = 0;
  virtual void Note(absl::FunctionRef<std::string()> text) = 0;

  // The state of a running node, if its protocol declares `kStateNames`.
  [[nodiscard]] virtual std::string_view StateOf(std::uint32_t /*node*/) const { return {}; }

  // Adds to the recording. `entry` is called only if there is one.
  virtual void Record(absl::FunctionRef<Entry()> entry) {
    Note([entry] { return TextOf(entry()); });
  }
  void RecordAt(Entry::Kind kind, std::uint32_t node, std::uint64_t count = 0, std::uint64_t total = 0,
                std::uint32_t file = 0);

 protected:
  ~NodeControl() = default;
};

class Engine;

// A node's view of its clocks, and of the requests that a fault makes it refuse.
class NodeClocks final : public core::Clocks, public core::Admission {
 public:
  NodeClocks(Physics& physics, std::uint32_t node) : physics_(physics), node_(node) {}
  core::LocalTime Local() const override;
  core::WallTime Wall() const override;
  core::WallInterval WallBounds() const override;
  std::optional<core::Refusal> Refuse(core::Chooser& chooser) const override;

 private:
  Physics& physics_;
  std::uint32_t node_;
};

class NodeProbes final : public core::Probes {
 public:
  NodeProbes(Engine& engine, std::uint32_t node) : engine_(engine), node_(node) {}
  void Sometimes(const core::Probe& probe, bool holds) const override;
  [[nodiscard]] bool Takes(const core::Probe& point) const override;
  [[nodiscard]] bool HasLog() const override;
  void Log(std::string line) const override;

 private:
  Engine& engine_;
  std::uint32_t node_;
};

// Remembers the refusal that a fault demanded in one step.
class NotedAdmission final : public core::Admission {
 public:
  explicit NotedAdmission(const NodeClocks& faults) : faults_(faults) {}
  std::optional<core::Refusal> Refuse(core::Chooser& chooser) const override {
    return refusal_ = faults_.Refuse(chooser);
  }
  [[nodiscard]] const std::optional<core::Refusal>& refusal() const { return refusal_; }

 private:
  const NodeClocks& faults_;
  mutable std::optional<core::Refusal> refusal_;
};

class NodeDevices final : public core::Devices {
 public:
  NodeDevices(Physics& physics, std::uint32_t node) : physics_(physics), node_(node) {}
  bool DiskIsFull() const override;
  bool LinkIsOpen(core::NodeId to) const override;
  [[nodiscard]] core::Peer PeerAt(core::NodeId node) const override;
  void Kill(core::Duration down) const override { killed_for_ = down; }
  [[nodiscard]] const std::optional<core::Duration>& killed_for() const { return killed_for_; }

 private:
  mutable std::optional<core::Duration> killed_for_;
  Physics& physics_;
  std::uint32_t node_;
};

class Engine {
 public:
  // Records the clients' requests during the storm. Call before the run starts.
  void KeepRequests();
  std::vector<SentRequest> SentRequests() const;

  // Records the causes of each event. Call before the run starts.
  void KeepCauses();
  std::vector<Cause> TakeCauses();
  // Like KeepCauses, and also records the fate of each packet.
  void KeepPackets();
  PacketRecorder& packets() { return *packets_; }
  // The last event, if causes are recorded. For a busy node, this is the event that it took from its inbox.
  const Event& last_event() const { return last_event_; }
  // Where the event happened: at a node, a client, the victims of a fault, or everywhere.
  std::vector<std::uint32_t> PlacesOf(const Event& event) const;

  // `record` gets the nodes' lines of log, and the fault points that they take.
  void KeepLog(std::function<void(Entry)> record) { record_log_ = std::move(record); }
  [[nodiscard]] const SometimesCounts& sometimes() const { return sometimes_; }

  // Re-randomises the run: all later choices come from this seed.
  void Reseed(std::uint64_t seed);
  // For overriding some of the seed's choices.
  core::Tape& chooser() { return chooser_; }

  core::Duration now() const { return physics_.now.time_since_epoch(); }
  std::uint64_t events() const { return events_; }
  // The half-open range of nodes that the last event may have changed.
  std::pair<std::uint32_t, std::uint32_t> touched() const;
  bool settling() const { return settling_; }
  // The storm is over and there is no core, because too few nodes can trust their disks. Progress is not required.
  bool coreless() const { return settling_ && core_.empty(); }
  const std::vector<std::uint32_t>& core() const { return core_; }
  const Digest& digest() const { return digest_; }
  const Physics& physics() const { return physics_; }
  const std::vector<ActiveFault>& windows() const { return windows_; }
  const RequestCounts& requests() const { return clients_.counts(); }
  ServiceReport service() const;
  // Also fills ServiceLevels::services.
  ServiceReport MeasureService(ServiceLevels& levels) const;
  // Call before the run starts.
  void ObserveWaits(ServiceObserver* attempts, ExportObserver* exports) { waits_.Observe(attempts, exports); }
  [[nodiscard]] std::vector<TypedFaultReport> typed_faults() const { return fault_effects_.Typed(physics_.effects); }
  std::optional<LagReport> behind() const;
  std::size_t pending() const { return scheduler_.pending(); }
  std::size_t waiting(std::uint32_t node) const { return inboxes_[node].size(); }
  // Whether the run may get more time at the end of this phase.
  [[nodiscard]] bool MaySettleLonger() const;
  // At that end. None: the run gets no more time.
  [[nodiscard]] std::optional<SettlePhase> PhaseAfter(PendingWork pending) const;
  // The links lost packets until a stall made them stop.
  [[nodiscard]] bool has_stopped_losing() const { return phase_.is_lossless && IsAnyLinkLossy(); }
  // Those of Plan::provisional whose assumption the run has broken so far.
  [[nodiscard]] std::vector<Exclusion> Lapsed() const;
  // Whether that list may have grown since the last call.
  bool HasNewLapse() {
    return physics_.network.TakeNewLongWait() || (core::Rarely(has_new_lapse_) && std::exchange(has_new_lapse_, false));
  }
  // The same answer, which the next call of HasNewLapse will still give.
  [[nodiscard]] bool MayHaveNewLapse() const { return physics_.network.has_new_long_wait() || has_new_lapse_; }
  [[nodiscard]] const PromiseWatch& promise() const { return promise_; }
  // The assumption of SpreadWithin that the run has broken so far, if any.
  [[nodiscard]] const Assumption* BrokenForSpread() const;
  // Why a machine has ended the run; empty: none has.
  const std::string& cut_short() const { return cut_short_; }
  // Matches a program's action (programs/moment.h) against the triggers. True: a fault begins at this instant.
  bool MatchAction(const Triggers::Occurrence& action, std::string_view text);

  // Load and faults wait until the programs are ready.
  [[nodiscard]] bool awaits_storm() const { return awaits_storm_; }
  // They begin now. `plan` is the engine's own, whose times then count from the start of the run.
  void BeginStorm(Plan& plan, NodeControl& control);

 protected:
  Engine(std::shared_ptr<const Plan> plan, Shape shape, std::uint64_t seed);
  Engine(const Engine&);
  Engine(Engine&&) noexcept;
  Engine& operator=(const Engine&);
  Engine& operator=(Engine&&) noexcept;
  ~Engine();

  std::uint32_t node_count() const { return physics_.network.nodes(); }

  // --- time and order (engine.cc) ---------------------------------------------------

  // Tells the monitors the protocol's promises and the plan's demands and allowances.
  void TellStated(facts::Promise promise, NodeControl& control) const;
  // Draws and schedules the fault windows, and schedules the end of the storm and the closing event.
  void ScheduleStorm(const NodeControl& control);
  // Returns the event's sequence number.
  std::uint64_t Push(core::TrueTime at, EventKind kind, std::uint32_t slot, std::uint32_t to);
  // Sends a packet and schedules its arrival, if the link is plain (Network::SendPlainly) and nothing records packets.
  // The caller then stores the content at `slot`.
  Network::Flight SendPlainly(std::uint32_t from, std::uint32_t to, EventKind kind, std::uint32_t slot,
                              std::uint32_t about);
  // Whether a packet at the end of its link arrives. A held packet is scheduled again.
  enum class Passage : std::uint8_t { kArrives, kKilled, kHeld };
  Passage CheckPassage(const Event& event, std::uint32_t from, std::uint32_t to, std::uint32_t number);
  // The length of a timer, with its slack.
  core::Duration DrawTimer(std::uint32_t node, core::Between after);
  [[gnu::always_inline]] void Absorb(const Event& event, std::uint32_t about) {
    digest_.state.Mix(static_cast<std::uint64_t>(event.at));
    digest_.state.Mix((static_cast<std::uint64_t>(event.kind) << 56) ^ (static_cast<std::uint64_t>(event.to) << 32) ^
                      about);
  }
  // Counts the event that has just happened.
  [[gnu::always_inline]] void Count(const Event& event) {
    if (++events_ >= next_notable_) [[unlikely]]
      NoteEvent(event);
    last_kind_ = static_cast<EventKind>(event.kind);
    last_to_ = event.to;
  }
  // Matches a fact or message against the triggers, and schedules the fault windows that waited for it.
  void Match(const Triggers::Occurrence& occurrence);
  // Handles a protocol-independent event, such as a fault, the end of the storm or a restart. False: nothing happened.
  bool Happen(const Event& event, NodeControl& control);
  // The packet kind (message, request or reply) as causes.h numbers it.
  static std::size_t TravelOf(std::uint32_t kind) { return kind == kMessage ? 0 : kind == kRequest ? 1 : 2; }
  // Call these only if causes are recorded. `append` writes the text of `content`.
  void RecordCause(const Event& event);
  [[gnu::cold]] void RecordSend(std::uint32_t from, std::uint32_t to, core::internal::Append append,
                                const core::Any& content);
  [[gnu::cold]] void RecordCopy(EventKind kind, std::uint32_t slot, core::TrueTime arrival);
  [[gnu::cold]] void RecordDelivery(const Event& event);
  // This one may always be called.
  void RecordDrop(const Event& event, Timeline::Fate fate);
  void StartMeter(core::Duration recovery_timeout);
  static std::vector<std::pair<std::string, std::uint64_t>> Named(std::span<const std::string_view> names,
                                                                  const std::uint64_t* counts);
  // `pending`: packets, running timers, and outputs that wait for a sync. Expensive: it visits every node.
  facts::Vitals VitalsWith(std::size_t pending) const;
  // Without the parts that need the nodes or their packets (engine_health.cc).
  [[nodiscard]] facts::Health HealthOfMembers() const;
  // A link has lost a packet by chance, or holds it behind a lost one.
  [[gnu::cold]] void NoteLoss(std::uint32_t from, std::uint32_t to);
  // Call it whenever the network has decided on a packet.
  void NoteMishap(std::uint32_t from, std::uint32_t to) {
    if (core::Rarely(physics_.network.has_mishap())) TellMishap(from, to);
  }
  // The receiver is down or busy, so the packet is lost or waits.
  void NoteUnready(std::uint32_t from, std::uint32_t to);
  // Moves the end of the run to the start of a new closing phase.
  void LengthenSettle(const SettlePhase& next, NodeControl& control);
  // At that start: begins the closing phase and moves the end again. False: the run has reached its real end.
  bool CloseAgain(NodeControl& control);
  // Counts lost packets and crashes. Each of them may have lost a request or its answer.
  std::uint64_t Losses() const;

  // --- nodes (engine_nodes.cc) --------------------------------------------------------

  // Whether the node can handle an event now. If not, the event waits in the inbox or is dropped.
  enum class Readiness : std::uint8_t { kReady, kWaits, kDead };
  Readiness CheckReady(const Event& event, NodeControl& control) {
    return IsReady(event.to) ? Readiness::kReady : PutInLine(event, control);
  }
  // The usual case of CheckReady.
  [[gnu::always_inline]] bool IsReady(std::uint32_t node) const {
    return physics_.processes[node].attentive() || serving_;
  }
  // The event that a node handles when this processing delay ends. Set `serving_` while handling it, then call
  // TakeUpNext.
  std::optional<Event> TakeFromLine(const Event& worked);
  // Starts the processing delay of the first event in the inbox that is not obsolete.
  void TakeUpNext(std::uint32_t node, NodeControl& control);

  // Accounts for the `records` appends of a step. False: the node went down during them.
  bool AppendAll(std::uint32_t node, std::size_t records, NodeControl& control);
  void BeginSync(std::uint32_t node, std::uint64_t written, NodeControl& control);
  // True: the records that the disk acknowledges have been synced. `*happened`: whether the event had any effect.
  bool EndSync(const Event& event, NodeControl& control, bool* happened);
  // The usual case of EndSync: the node is ready and no fault affects its disk. False: nothing was done.
  bool EndSyncPlainly(const Event& event) {
    Disk& disk = physics_.disks[event.to];
    if (event.slot != disk.boot() || !IsReady(event.to) || !disk.EndSyncPlainly()) [[unlikely]]
      return false;
    Absorb(event, 0);
    return true;
  }
  // Stops a node that was told to shut down and has no work left.
  void FinishIfDrained(std::uint32_t node, NodeControl& control);

  // Throws core::BrokenContract.
  [[noreturn]] void NoSuchReceiver(std::uint32_t from, std::uint32_t to) const;

  // --- files beside the journal (engine_files.cc) -------------------------------------

  void GiveFiles(std::uint32_t per_node);
  void AllowNewDisks(bool takes_orders);
  // The file that this sync event concerns; nullopt: the journal.
  static std::optional<std::uint32_t> FileOf(const Event& sync);
  void WriteFile(std::uint32_t node, std::uint32_t file);
  // Begins a sync of each file that needs one.
  void SyncFiles(std::uint32_t node, NodeControl& control);
  // kStale: nothing happened. kPowerFailed: the node went down before it learned of the sync.
  enum class FileSync : std::uint8_t { kStale, kDone, kFailed, kPowerFailed };
  FileSync EndFileSync(const Event& event, std::uint32_t file, NodeControl& control);
  FileDisk& FileAt(std::uint32_t node, std::uint32_t file);
  // The process ends by itself, and a supervisor starts it again.
  void ExitNode(std::uint32_t node, NodeControl& control);
  void KillNode(std::uint32_t node, core::Duration down, NodeControl& control);

  // --- clients (engine_clients.cc) ----------------------------------------------------

  std::uint32_t ClientEndpoint(std::uint32_t client) const { return node_count() + client; }
  core::NodeId EndpointOf(core::ClientId client) const { return core::NodeId{ClientEndpoint(core::Number(client))}; }
  void Think(std::uint32_t client);
  // The request that a waking client sends to node `to`, if it has one.
  struct Asking {
    core::RequestId id;
    std::uint32_t to;
  };
  std::optional<Asking> BeginRequest(const Event& wake, NodeControl& control);
  RequestDraw DrawOf(std::uint32_t client) { return clients_.DrawOf(client, chooser_); }
  // Follows BeginRequest, if the request reads or writes.
  void NoteKind(core::ClientId client, bool only_reads);
  void EndRequest(core::RequestId id, std::uint32_t replica, bool served, NodeControl& control);

  // --- machines (engine_machines.cc) --------------------------------------------------

  void EndMachineStep(std::uint32_t node, const MachineStep& step);
  // Passes a request or a reply between a client and its own machine. No fault affects a packet with this number.
  static constexpr std::uint32_t kOnNoLink = 0xFFFFFFFF;
  void HandOver(EventKind kind, std::uint32_t slot, std::uint32_t to);
  // Before EndRequest: the request has certainly had no effect.
  void TellFailed(core::RequestId id, NodeControl& control);

  std::shared_ptr<const Plan> plan_;
  std::int64_t end_ = (plan_->storm + plan_->settle).count();
  core::Tape chooser_;
  Physics physics_;
  Scheduler scheduler_;
  Callers callers_;
  WaitLedger waits_;
  Lag lag_;
  std::uint64_t events_ = 0;
  EventKind last_kind_ = kSettle;
  std::uint32_t last_to_ = 0;
  std::vector<Inbox> inboxes_;  // inboxes: events that wait for a paused or busy node
  bool serving_ = false;        // the current event comes from an inbox, so it has already arrived
  // That of the current packet; unset: it is one of the protocol's own.
  std::optional<core::Exchange> carried_;
  ClientGroup clients_;
  std::optional<CauseRecorder> causes_;  // only if requested
  Triggers triggers_;                    // the triggers that fault windows wait for
  Digest digest_;
  bool sends_plainly_ = physics_.network.has_plain_link();  // false too if an observer needs every packet

 private:
  friend class NodeProbes;

  // Records the event's causes, changes priorities and extends the digest's ladder, as far as each is due.
  void NoteEvent(const Event& event);
  [[gnu::noinline]] core::Duration AddSlack(std::uint32_t node, core::Duration length);

  void Await(std::uint32_t window, const NodeControl& control);
  void ScheduleWindows(const NodeControl& control);
  // The window's trigger has occurred at this node. True: the window begins at this instant.
  bool Fire(std::uint32_t place, std::uint32_t node);
  void ReadOwnStates(const NodeControl& control);
  bool Begin(const Event& event, NodeControl& control);
  bool Tick(const Event& event, NodeControl& control);
  void FollowLeader(std::uint32_t window, const NodeControl& control);
  bool Move(const Event& event, NodeControl& control);
  bool End(const Event& event, NodeControl& control);
  void Close(std::uint32_t window, NodeControl& control);
  // Carries out the orders that the fault has just left, then closes its window or schedules its next tick.
  void GoOn(std::uint32_t window, NodeControl& control);
  bool Settle(const Event& event, NodeControl& control);
  // The cluster is disturbed until the matching CalmDown: a window is open, or a process has yet to restart.
  void Disturb();
  void CalmDown();
  void TellIfCalm(NodeControl& control) const;
  void EndCalm(NodeControl& control);
  void LookWhoCanServe();
  void TellMishap(std::uint32_t from, std::uint32_t to);
  // Call it whenever a fault may have paused or resumed a node.
  void TellPauses(NodeControl& control);
  // Undoes the fault, and notes how long its effects may last.
  void EndWindow(ActiveFault& active);
  std::uint64_t MostPending() const;
  [[nodiscard]] bool IsAnyLinkLossy() const;
  // For one of Plan::provisional.
  [[nodiscard]] bool HasBroken(const Assumption& assumption) const;
  void CarryOutOrders(NodeControl& control);

  // engine_handovers.cc
  void ScheduleLink();
  void ShowToHandovers(const Handovers::Moment& moment);
  void AddLink();
  // Schedules only its beginning, and returns its index.
  std::uint32_t AddWindow(FaultWindow window, std::uint32_t place);
  void ScheduleLate(EventKind kind, std::uint32_t slot);

  Readiness PutInLine(const Event& event, NodeControl& control);
  core::Duration DrawWork(std::uint32_t node);
  void DropLine(std::uint32_t node, NodeControl& control);
  void CrashNode(std::uint32_t node, Keeps keeps, NodeControl& control);
  void CrashFiles(std::uint32_t node, Keeps keeps, NodeControl& control);
  DiskAccess AccessFile(std::uint32_t node, std::uint32_t file);
  void TakeDown(std::uint32_t node, std::uint64_t survivors, bool has_drained, NodeControl& control);
  void StopNode(std::uint32_t node, Keeps keeps, NodeControl& control);
  // Whether this operation is the one that a `crash_at_storage_op` counts down to.
  bool PowerFails(std::uint32_t node) {
    Disk& disk = physics_.disks[node];
    return disk.Operation() && !physics_.Spares(node, disk.fuse.kind);
  }
  [[gnu::noinline]] void FailPower(std::uint32_t node, NodeControl& control);
  void RestartAfter(std::uint32_t node, core::Between delay);
  bool RestartStopped(const Event& event, NodeControl& control);
  void RestartNode(std::uint32_t node, NodeControl& control);
  bool EndRead(const Event& event, NodeControl& control);
  void BootNode(std::uint32_t node, NodeControl& control);
  void BootDamaged(std::uint32_t node, const Disk::Recovery& recovery, NodeControl& control);
  void Recover(std::uint32_t node, NodeControl& control);
  void ResumeNode(std::uint32_t node, NodeControl& control);
  void TellToFinish(std::uint32_t node, NodeControl& control);
  bool IsDrained(std::uint32_t node, const NodeControl& control) const;
  void FinishNode(std::uint32_t node, NodeControl& control);

  bool TimeOut(const Event& event, NodeControl& control);
  void TellAbandoned(core::RequestId id, facts::AbandonReason reason, NodeControl& control);

  // The draws that a node's timers have made.
  struct TimerDraws {
    std::uint64_t lengths = 0;
    std::uint64_t slacks = 0;
  };

  std::vector<TimerDraws> timer_draws_ = std::vector<TimerDraws>(inboxes_.size());
  std::uint64_t next_notable_ = 0;  // NoteEvent does nothing for events before this one
  bool settling_ = false;
  bool awaits_storm_ = false;
  bool has_had_fault_ = false;
  bool has_new_lapse_ = false;
  std::vector<std::uint32_t> core_;  // once the storm is over
  std::vector<ActiveFault> windows_;
  std::vector<std::uint32_t> open_;                                              // indices in windows_
  core::List<std::uint8_t> is_paused_ = core::List<std::uint8_t>(node_count());  // as the observers know it
  Handovers handovers_;
  std::optional<std::uint32_t> absence_;  // the window that a later link ends
  std::uint32_t disturbances_ = 0;
  std::uint64_t crashes_ = 0;
  std::optional<PacketRecorder> packets_;  // only if requested
  Event last_event_{};
  core::TrueTime aftermath_until_{};  // the effects of faults that have ended may last until then
  std::uint64_t put_in_line_ = 0;     // events that had to wait for a paused or slow node
  std::uint32_t first_server_ = 0;    // clients number the nodes that they ask from this one
  core::TrueTime changed_at_{};       // when a fault last began, acted or ended, or a node went down or came up
  sim::Health health_{*plan_, physics_.network.endpoints()};
  FaultEffects fault_effects_{*plan_};
  PromiseWatch promise_{*plan_};
  SometimesCounts sometimes_;
  std::function<void(Entry)> record_log_;
  facts::TimeToSettle settle_{};  // once a core has healed
  SettlePhase phase_{};           // likewise
  core::Duration watched_for_{};  // the length of the watched phases, including this one

 protected:
  std::string cut_short_;
};

}  // namespace sim
