// World: a cluster of hosts in simulated time.
//
// A world pops the next event, passes it to its node, commits the effects and schedules the resulting events. All
// randomness comes from one chooser and all ordering from (time, sequence). No member points to another, so `World fork
// = world;` is a snapshot that continues like the original. Only nodes that hold an object of a foreign library cannot
// be copied.
//
// The world carries messages, timers, requests, replies and facts, whose types it does not know
// (protocols/core/erased/README.md). The part that needs no such values is in engine.h.
//
// A message from a node to itself arrives immediately and is lost only if the node crashes.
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

#include "protocols/core/erased/fact_handler.h"
#include "protocols/core/erased/node_type.h"
#include "protocols/core/host.h"
#include "protocols/core/likely.h"
#include "sim/engine/engine.h"
#include "sim/engine/nodes.h"
#include "sim/engine/replay_cache.h"
#include "sim/engine/timers.h"
#include "sim/engine/transport.h"
#include "sim/observers/observer.h"
#include "sim/observers/recorder.h"
#include "sim/results/usage.h"

namespace sim {

class World : public Engine, private NodeControl {
 public:
  World(std::shared_ptr<const Plan> plan, Nodes nodes, std::uint64_t seed, core::Mutation mutation = {});
  World(const World&);
  World(World&&) noexcept;
  ~World();

  // Call these three before Start. The first enables the meter (meter.h).
  void Measure(core::Duration recovery_timeout);
  void CountBytesBetweenRegions();
  void RecordInto(Recorder& recorder) { recorder_ = &recorder; }

  // Starts every node and schedules faults, load and the end of the storm.
  void Start(Observer& observer);
  // Runs the next event. False: no event remains before the end of the plan.
  bool Step(Observer& observer);
  // Like Step, but goes on until the limit is reached, the run is cut short, or HasNewLapse would be true.
  struct Limit {
    std::uint64_t event;
    const core::TrueTime& time;  // the observer may change it
    std::uint64_t& reached;      // gets the number of each event
  };
  bool StepTo(const Limit& limit, Observer& observer);
  // After the last step: gives the run the phase that PhaseAfter returned.
  void SettleLonger(const SettlePhase& next, Observer& observer);
  // When Step finds no event: true if the run continues with another closing phase.
  bool BeginsClosing(Observer& observer);
  // Delivers an external request to this node now. The sender is not a client of this world, so nothing awaits the
  // reply.
  void Inject(std::uint32_t node, core::RequestId id, const core::Any& request, Observer& observer);

  // A handler of this node has crashed, and the world cannot continue. Unless the node `is_intact`, it is leaked with
  // its effects, since their destructors may crash too.
  void EndWithCrash(std::uint32_t node, bool is_intact);
  // Counts the event that the crash has interrupted.
  void CountInterrupted() { Count(popped_); }
  // That node is half changed, so observers must not read it.
  std::optional<std::uint32_t> crashed() const { return crashed_; }

  const core::NodeType& type() const { return *nodes_.type; }
  bool has_machines() const { return nodes_.machines != nullptr; }
  const std::vector<core::Host>& hosts() const { return hosts_; }
  const Timers& timers(std::uint32_t node) const { return timers_[node]; }
  std::string_view StateName(std::uint32_t node) const;
  // Messages, requests and replies that are in flight or in a node's inbox.
  std::size_t carried() const { return transport_.size(); }

  std::optional<Effort> Measured() const;
  std::optional<std::uint64_t> bytes_between_regions() const { return transport_.between_regions; }
  // The size of the members' journals. None: the nodes are programs, which have files instead.
  std::optional<std::uint64_t> StoredBytes() const;
  // How often nodes announced each kind of fact.
  std::vector<std::pair<std::string, std::uint64_t>> Announced() const;
  // The protocol's own messages, timers and records.
  std::vector<ProtocolPart> Parts() const;
  // Tells facts::Vitals, and each facts::Backlog. Expensive: it visits every node.
  void TellVitals(Observer& observer) const;
  // The result refers to this world.
  facts::Health Health() const;

 private:
  class Sink;
  using Handler = absl::FunctionRef<void(core::AnyNode& node, const core::NodeStep& step)>;
  using Learner = core::FactHandler<World&, std::uint32_t>;
  static constexpr std::uint32_t kUnlisted = ~std::uint32_t{};

  // --- NodeControl (world_nodes.cc) ---------------------------------------------------

  std::span<const std::string_view> NamesOf(Triggers::Kind kind) const override;
  std::uint64_t Written(std::uint32_t node) const override { return hosts_[node].written(); }
  void Start(std::uint32_t node) override;
  void Crash(std::uint32_t node, std::uint64_t survivors) override;
  void CrashFile(std::uint32_t node, std::uint32_t file, std::uint64_t survivors) override;
  void Recover(std::uint32_t node) override;
  bool handles_damage() const override { return type().handles_damage; }
  void StartDamaged(std::uint32_t node, const core::Damage& damage) override;
  void Append(std::uint32_t node, std::size_t count) override { hosts_[node].Append(effects_, count); }
  bool can_drain() const override { return type().drains; }
  void Drain(std::uint32_t node) override;
  bool HasDrained(std::uint32_t node) const override;
  void Stop(std::uint32_t node) override;
  bool IsDue(const Event& event) override;
  void RescheduleTimers(std::uint32_t node) override;
  void Drop(const Event& event) override;
  void Obey(std::uint32_t node, const core::Order& order) override;
  void Revise(std::uint32_t node, const core::Parameter& parameter) override;
  void Tell(core::NodeId about, const facts::Engine& fact) override { observer_->OnEngineFact(about, fact); }
  void Note(absl::FunctionRef<std::string()> text) override;
  void Record(absl::FunctionRef<Entry()> entry) override;
  std::string_view StateOf(std::uint32_t node) const override;

  // `make` returns an Entry or its source, and is called only for a recording.
  template <class Make>
  [[gnu::always_inline]] void AddLine(Make make) {
    if (core::Rarely(recorder_ != nullptr) && recorder_->Wants(events_ + 1)) recorder_->Add(events_ + 1, now(), make());
  }
  // A story of machines also needs the fields of their requests, replies and facts.
  EntrySource::Value DetailOf(const core::Any& value, core::internal::Append text) const {
    return {&value, text, has_machines()};
  }
  // All nodes share one configuration until a parameter is changed for one of them.
  const void* ConfigOf(std::uint32_t node) const {
    return (core::Usually(revised_.empty()) ? nodes_.config : revised_[node]).value();
  }

  // --- steps, syncs and timers (world.cc) ---------------------------------------------

  bool Handle(const Event& popped);
  bool Dispatch(const Event& event);
  // These two run a handler and commit its effects.
  void RunNode(std::uint32_t node, const StepCause& cause, Handler handler);
  template <class Call>
  void RunNodeInline(std::uint32_t node, const StepCause& cause, Call call);
  void RunMachine(std::uint32_t node, const core::NodeStep& step, Handler handler);
  void UpdateMachines();
  bool KernelTakes(std::uint32_t node, const core::Any& content) const;
  void CommitStep(std::uint32_t node);
  void CommitProcessStep(std::uint32_t node);
  void SyncJournal(std::uint32_t node);
  bool Synced(const Event& event);
  bool FileSynced(const Event& event, std::uint32_t file);
  void ChangeTimer(std::uint32_t node, const core::Effects::TimerChange& change);
  void PushTimer(std::uint32_t node, std::uint32_t slot);
  bool Expire(const Event& event);

  // --- packets (world.cc) -------------------------------------------------------------

  void Post(std::uint32_t from, std::uint32_t to, core::Any&& message);
  void PostOnLink(std::uint32_t from, std::uint32_t to, core::Any&& message);
  void PostOnAnyLink(std::uint32_t from, std::uint32_t to, core::Any&& message);
  void PostOfExchange(std::uint32_t from, std::uint32_t to, core::Any&& message);
  void PostToSelf(std::uint32_t node, core::Any&& message);
  bool carries_query() const { return carried_ && carried_->is_query; }
  // `put(number, content)` stores each copy that will arrive and returns its slot. `about` is the node or client that
  // the event concerns.
  void Send(const Transport::Route& route, std::uint32_t about, core::Any&& content);
  void SendInline(const Transport::Route& route, std::uint32_t about, core::Any&& content);
  // Whether this event's packet gets through its link now. If not, the packet is dropped or scheduled again.
  bool ComesThrough(const Event& event, std::uint32_t from, std::uint32_t to) {
    return (from != to && !physics_.network.watches_arrivals()) || PassesChecks(event, from, to);
  }
  bool PassesChecks(const Event& event, std::uint32_t from, std::uint32_t to);
  // Whether the receiver handles the packet now. If not, the packet waits in the inbox or is dropped.
  bool IsTaken(const Event& event, std::uint32_t from) { return IsReady(event.to) || IsTakenByBusy(event, from); }
  bool IsTakenByBusy(const Event& event, std::uint32_t from);
  bool Deliver(const Event& event);
  void TellManifest(core::NodeId to, const core::Any& message);

  // --- facts (world_facts.cc) ---------------------------------------------------------

  void FindLearners();
  void Announce(std::uint32_t node, std::span<const core::Any> announced);
  std::size_t AnnounceStored(std::uint32_t node, std::span<const core::Any> announced);
  void AnnounceRange(std::uint32_t node, const core::Any& fact, bool is_notable);
  void MatchAndRecord(std::uint32_t node, const core::Any& fact);

  // --- clients (world_clients.cc) -----------------------------------------------------

  bool Wake(const Event& event);
  void AnnounceInvoked(core::RequestId id, std::uint32_t to, const core::Any& request);
  void PostRequest(core::RequestId id, std::uint32_t to, core::Any&& request);
  bool Ask(const Event& event);
  void PostReply(std::uint32_t from, core::RequestId to, core::Any&& reply);
  bool Answer(const Event& event);
  void AnnounceReturned(core::RequestId id, std::uint32_t from, const core::Any& reply);
  void SendOfClient(const Transport::Route& route, std::uint32_t about, core::Any&& content);

  Nodes nodes_;
  Observer* observer_ = nullptr;  // of the current call
  Recorder* recorder_ = nullptr;
  core::List<core::Any> revised_;  // the configurations, by node; empty until a parameter changes
  core::Mutation mutation_;
  std::vector<core::Host> hosts_;
  std::vector<Timers> timers_;
  Transport transport_;
  core::List<Learner> learners_;         // by the place of a fact; null: the engine ignores it
  core::List<std::uint64_t> announced_;  // likewise
  std::uint32_t place_of_stored_ = kUnlisted, place_of_range_ = kUnlisted;
  Usage usage_;
  core::Effects effects_;    // empty between steps
  core::Manifest manifest_;  // likewise
  Event popped_{};           // a member, so that it survives a crash
  ReplayCache replays_;
  std::optional<std::uint32_t> crashed_;
};

// Applies the outputs of one node's host to the world.
class World::Sink final : public core::Host::Sink {
 public:
  Sink(World& world, std::uint32_t node) : world_(world), node_(node) {}

  void Send(std::span<core::Effects::Sent> messages) override;
  void Reply(std::span<core::Effects::Replied> replies) override;
  void Announce(std::span<const core::Any> facts) override { world_.Announce(node_, facts); }
  void ChangeTimers(std::span<const core::Effects::TimerChange> changes) override;
  void WantSync() override;
  void WriteFile(std::uint32_t file, const core::Any& /*record*/) override { world_.WriteFile(node_, file); }

 private:
  World& world_;
  std::uint32_t node_;
};

}  // namespace sim
