// Engine: what happens in a world whatever protocol runs in it. Faults, crashes and restarts, what waits for a node,
// what clients do, the end of the storm.
//
// A world is an engine with nodes (world.h). What the engine does to them goes through `NodeControl`, so that all of
// this is compiled once, and for each protocol only what handles its own types.
#pragma once

#include <cstddef>
#include <cstdint>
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
#include "protocols/core/text.h"
#include "protocols/core/types.h"
#include "sim/agenda.h"
#include "sim/anchor.h"
#include "sim/causes.h"
#include "sim/digest.h"
#include "sim/fault.h"
#include "sim/line.h"
#include "sim/liveness.h"
#include "sim/meter.h"
#include "sim/packet_recorder.h"
#include "sim/physics.h"
#include "sim/plan.h"
#include "sim/report.h"
#include "sim/service.h"
#include "sim/workload.h"

namespace sim {

// The shape of a cluster: nodes 0 to members-1 are the cluster, the others its applications.
struct Shape {
  std::uint32_t members = 0;
  std::uint32_t nodes = 0;
};

// The nodes of a world and who observes them, whose types an engine does not know.
class NodeControl {
 public:
  // The types of fact or message of the protocol.
  virtual std::span<const std::string_view> NamesOf(Anchors::Kind kind) const = 0;

  virtual std::uint64_t Written(std::uint32_t node) const = 0;  // records in all
  virtual void Start(std::uint32_t node) = 0;
  // Its memory and its timers are gone, and all records but the first `survivors`.
  virtual void Crash(std::uint32_t node, std::uint64_t survivors) = 0;
  virtual void Recover(std::uint32_t node) = 0;
  virtual bool handles_damage() const = 0;
  virtual void StartDamaged(std::uint32_t node, const core::Damage& damage) = 0;
  // Of what the step at hand writes, only the first `count` records.
  virtual void Append(std::uint32_t node, std::size_t count) = 0;

  // Before Crash, for each file beside the journal: it keeps its first `survivors` records.
  virtual void CrashFile(std::uint32_t /*node*/, std::uint32_t /*file*/, std::uint64_t /*survivors*/) {}

  // Has a way to finish what it holds, and last words; see protocols/README.md. Who has none is not told.
  virtual bool can_drain() const = 0;
  virtual void Drain(std::uint32_t node) = 0;
  virtual bool HasDrained(std::uint32_t node) const = 0;
  virtual void Stop(std::uint32_t node) = 0;

  // Whether this event of a timer may fire; one that has been put off moves on.
  virtual bool IsDue(const Event& event) = 0;
  virtual void RescheduleTimers(std::uint32_t node) = 0;
  // Nobody gets what this event carries.
  virtual void Drop(const Event& event) = 0;

  // Of an operator. One whose protocol follows no orders hears nothing.
  virtual void Obey(std::uint32_t node, const core::Order& order) = 0;
  // From now on this node, which is down, has another value for a parameter of its protocol.
  virtual void Revise(std::uint32_t node, const core::Parameter& parameter) = 0;

  virtual void Tell(core::NodeId about, const facts::Engine& fact) = 0;
  virtual void Note(absl::FunctionRef<std::string()> text) = 0;

 protected:
  ~NodeControl() = default;
};

// The clocks of one node, as the node may read them, and the requests that it must turn away.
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

class NodeDevices final : public core::Devices {
 public:
  NodeDevices(Physics& physics, std::uint32_t node) : physics_(physics), node_(node) {}
  bool DiskIsFull() const override;
  bool LinkIsOpen(core::NodeId to) const override;

 private:
  Physics& physics_;
  std::uint32_t node_;
};

class Engine {
 public:
  // From now on, which is before the start: what clients ask in the storm.
  void KeepRequests();
  std::vector<SentRequest> SentRequests() const;

  // From now on, which is before the start: what is behind each event.
  void KeepCauses();
  std::vector<Cause> TakeCauses();
  // Likewise: what becomes of each packet, and the causes.
  void KeepPackets();
  PacketRecorder& packets() { return *packets_; }
  // Where causes are kept: the last event. Of a busy node it is the one that the node took up.
  const Event& last_event() const { return last_event_; }
  // Where it happened: at a node, a client, the victims of a fault, or everywhere.
  std::vector<std::uint32_t> PlacesOf(const Event& event) const;

  // What is chosen from now on is what this seed chooses.
  void Reseed(std::uint64_t seed);
  // To answer some choices otherwise than the seed does.
  core::Tape& chooser() { return chooser_; }

  core::Duration now() const { return physics_.now.time_since_epoch(); }
  std::uint64_t events() const { return events_; }
  // The nodes, from the first to before the second, that the last event may have changed.
  std::pair<std::uint32_t, std::uint32_t> touched() const;
  bool settling() const { return settling_; }
  // The storm is over and there is no core: too few nodes can trust their disks. Nobody is owed progress.
  bool coreless() const { return settling_ && core_.empty(); }
  const std::vector<std::uint32_t>& core() const { return core_; }
  const Digest& digest() const { return digest_; }
  const Physics& physics() const { return physics_; }
  const std::vector<ActiveFault>& windows() const { return windows_; }
  const RequestCounts& requests() const { return requests_; }
  ServiceReport service() const;
  std::size_t pending() const { return agenda_.pending(); }
  std::size_t waiting(std::uint32_t node) const { return lines_[node].size(); }

 protected:
  Engine(std::shared_ptr<const Plan> plan, Shape shape, std::uint64_t seed);
  Engine(const Engine&);
  Engine(Engine&&) noexcept;
  Engine& operator=(const Engine&);
  Engine& operator=(Engine&&) noexcept;
  ~Engine();

  std::uint32_t node_count() const { return static_cast<std::uint32_t>(lines_.size()); }

  // --- time and order (engine.cc) ---------------------------------------------------

  // What the protocol promises, and what the plan demands and gives, for who judges.
  void TellStated(facts::Promise promise, NodeControl& control) const;
  // Draws the windows of faults, and schedules them and the acts of the run.
  void ScheduleStorm(const NodeControl& control);
  // Answers the event's number.
  std::uint64_t Push(core::TrueTime at, EventKind kind, std::uint32_t slot, std::uint32_t to);
  void Absorb(const Event& event, std::uint32_t about) {
    digest_.state.Mix(static_cast<std::uint64_t>(event.at));
    digest_.state.Mix((static_cast<std::uint64_t>(event.kind) << 56) ^ (static_cast<std::uint64_t>(event.to) << 32) ^
                      about);
  }
  // What begins with a moment that some fault waits for begins.
  void Heed(const Anchors::Happening& happening);
  // An event that is nobody's own: a fault, an act of the run, a start. False: nothing happened.
  bool Happen(const Event& event, NodeControl& control);
  // Which of what travels this is, as causes.h counts them.
  static std::size_t TravelOf(std::uint32_t kind) { return kind == kMessage ? 0 : kind == kRequest ? 1 : 2; }
  // These are called only where causes are kept. `append` writes the text of `content`.
  void RecordCause(const Event& event);
  [[gnu::cold]] void RecordSend(std::uint32_t from, std::uint32_t to, core::internal::Append append,
                                const void* content);
  [[gnu::cold]] void RecordCopy(EventKind kind, std::uint32_t slot, core::TrueTime arrival);
  [[gnu::cold]] void RecordDelivery(const Event& event);
  // This one may always be called.
  void RecordDrop(const Event& event, Timeline::Fate fate);
  void StartMeter(core::Duration patience);
  static std::vector<std::pair<std::string, std::uint64_t>> Named(std::span<const std::string_view> names,
                                                                  const std::uint64_t* counts);
  // `held`: outputs that wait for disks. Not cheap: it looks at every node.
  facts::Vitals VitalsWith(std::size_t held) const;
  // Packets that never arrived, and crashes: each may have taken a request or its answer.
  std::uint64_t Losses() const;

  // --- nodes (engine_nodes.cc) --------------------------------------------------------

  // Whether this node can take an event now; if not, what becomes of the event.
  enum class Readiness : std::uint8_t { kReady, kWaits, kDead };
  Readiness CheckReady(const Event& event, NodeControl& control) {
    if (physics_.processes[event.to].attentive() || serving_) [[likely]]
      return Readiness::kReady;
    return PutInLine(event, control);
  }
  // What a node takes up when this time of work is over. It is `serving_` while it happens; then TakeUpNext.
  std::optional<Event> TakeFromLine(const Event& worked);
  // The first in line that is still of use. It is handled when its time of work is over.
  void TakeUpNext(std::uint32_t node, NodeControl& control);

  // Of a step that writes `records`, all are appended. False: that was the node's end.
  bool AppendAll(std::uint32_t node, std::size_t records, NodeControl& control);
  void BeginSync(std::uint32_t node, NodeControl& control);
  // True: what the disk acknowledges has been synced. `happened`: whether anything has.
  bool EndSync(const Event& event, NodeControl& control, bool* happened);
  // Who is told to stop and has nothing left to do goes.
  void FinishIfDrained(std::uint32_t node, NodeControl& control);

  // Throws core::BrokenContract.
  [[noreturn]] void NoSuchReceiver(std::uint32_t from, std::uint32_t to) const;

  // --- files beside the journal (engine_files.cc) -------------------------------------

  void GiveFiles(std::uint32_t per_node);
  // The file that this event of a sync is about; none: the journal.
  static std::optional<std::uint32_t> FileOf(const Event& sync);
  void WriteFile(std::uint32_t node, std::uint32_t file);
  // Begins a sync of each file that needs one.
  void SyncFiles(std::uint32_t node, NodeControl& control);
  // kStale: nothing has happened. kPowerFailed: the node is down, and has not heard of it.
  enum class FileSync : std::uint8_t { kStale, kDone, kFailed, kPowerFailed };
  FileSync EndFileSync(const Event& event, std::uint32_t file, NodeControl& control);
  FileDisk& FileAt(std::uint32_t node, std::uint32_t file);
  // The process ends by itself, and a supervisor starts it again.
  void ExitNode(std::uint32_t node, NodeControl& control);

  // --- clients (engine_clients.cc) ----------------------------------------------------

  std::uint32_t ClientEndpoint(std::uint32_t client) const { return node_count() + client; }
  core::NodeId EndpointOf(core::ClientId client) const { return core::NodeId{ClientEndpoint(core::Number(client))}; }
  void Think(std::uint32_t client);
  // A client asks something of node `to`, if it wants anything.
  struct Asking {
    core::RequestId id;
    std::uint32_t to;
  };
  std::optional<Asking> BeginRequest(const Event& wake, NodeControl& control);
  RequestDraw DrawOf(std::uint32_t client);
  void EndRequest(core::RequestId id, std::uint32_t replica, bool served, NodeControl& control);

  std::shared_ptr<const Plan> plan_;
  core::Tape chooser_;
  Physics physics_;
  Agenda agenda_;
  Liveness liveness_;
  Service service_;
  std::optional<Meter> meter_;  // if somebody asks
  std::uint64_t events_ = 0;
  EventKind last_kind_ = kSettle;
  std::uint32_t last_to_ = 0;
  std::vector<Line> lines_;  // events that wait for a node that stands still or is busy
  bool serving_ = false;     // the event at hand comes from a line: it has arrived before
  std::vector<Client> clients_;
  std::optional<CauseRecorder> causes_;  // if somebody asks
  Anchors anchors_;                      // what windows wait for that have one
  Digest digest_;

 private:
  void Await(std::uint32_t window, const NodeControl& control);
  bool Begin(const Event& event, NodeControl& control);
  bool Tick(const Event& event, NodeControl& control);
  void FollowLeader(std::uint32_t window, const NodeControl& control);
  bool Move(const Event& event, NodeControl& control);
  bool End(const Event& event, NodeControl& control);
  void Close(std::uint32_t window, NodeControl& control);
  // What its kind has just done is carried out; it ends, or waits for its next tick.
  void GoOn(std::uint32_t window, NodeControl& control);
  bool Settle(const Event& event, NodeControl& control);
  // Something is wrong until CalmDown: a window is open, or a process has yet to start again.
  void Disturb();
  void CalmDown();
  // Those that are up and the victims of no open fault.
  std::vector<std::uint32_t> UndisturbedMembers() const;
  // A majority of `whole` that is linked, with one another and with the clients below `endpoints`; empty: none was
  // found.
  std::vector<std::uint32_t> LinkedMajority(std::vector<std::uint32_t> whole, std::uint32_t endpoints) const;
  void LookWhoCanServe();
  bool IsVictim(std::uint32_t node) const;
  core::Duration ServeWithin() const;
  core::Duration LongestAnswer() const;
  void CarryOutOrders(NodeControl& control);

  Readiness PutInLine(const Event& event, NodeControl& control);
  core::Duration DrawWork(std::uint32_t node);
  void DropLine(std::uint32_t node, NodeControl& control);
  void CrashNode(std::uint32_t node, Keeps keeps, NodeControl& control);
  void CrashFiles(std::uint32_t node, Keeps keeps, NodeControl& control);
  DiskAccess AccessFile(std::uint32_t node, std::uint32_t file);
  void TakeDown(std::uint32_t node, std::uint64_t survivors, NodeControl& control);
  void StopNode(std::uint32_t node, Keeps keeps, NodeControl& control);
  bool PowerFails(std::uint32_t node);
  void FailPower(std::uint32_t node, NodeControl& control);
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

  void AwaitReplayed(std::uint32_t client);
  void Content(std::uint32_t client);
  bool TimeOut(const Event& event, NodeControl& control);
  void TellAbandoned(core::RequestId id, facts::AbandonReason reason, NodeControl& control);
  // Those of a node that is down for good must turn to another one some time.
  bool ClientsStay() const { return plan_->workload.sticky && !settling_; }

  bool settling_ = false;
  std::vector<std::uint32_t> core_;  // once the storm is over
  std::vector<ActiveFault> windows_;
  std::vector<std::uint32_t> open_;  // places in windows_
  std::uint32_t disturbances_ = 0;
  std::uint64_t crashes_ = 0;
  RequestCounts requests_;
  std::optional<std::vector<SentRequest>> sent_;  // if somebody asks
  std::optional<PacketRecorder> packets_;         // likewise
  Event last_event_{};
};

}  // namespace sim
