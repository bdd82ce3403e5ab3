// World: a cluster of hosts in simulated time.
//
// A world pops the next event, passes it to its node, commits the effects and schedules the resulting events. All
// randomness comes from one chooser and all ordering from (time, sequence). No member points to another, so `World fork
// = world;` is a snapshot that continues like the original. That line does not compile for nodes that hold an object of
// a foreign library.
//
// This file handles a protocol's own types: messages, timers, requests, replies, facts. The protocol-independent part
// is in engine.h.
//
// A message from a node to itself arrives immediately and is lost only if the node crashes. Observers receive facts
// and, optionally, a line of text per event and the time before each event (`OnTime`). They change nothing.
// An observer with `steps()` also sees the cause and the effects of each step of a node with kUsesDevices.
#pragma once

#include <any>
#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "protocols/core/check.h"
#include "protocols/core/facts.h"
#include "protocols/core/facts/range_facts.h"
#include "protocols/core/handler.h"
#include "protocols/core/host.h"
#include "protocols/core/likely.h"
#include "protocols/core/order.h"
#include "protocols/core/params.h"
#include "protocols/core/state_name.h"
#include "protocols/core/text.h"
#include "protocols/core/variants.h"
#include "sim/engine/engine.h"
#include "sim/engine/lifecycle.h"
#include "sim/engine/replay_cache.h"
#include "sim/engine/slab.h"
#include "sim/engine/timers.h"
#include "sim/engine/transport.h"
#include "sim/results/record_size.h"
#include "sim/results/usage.h"

namespace sim {

// An observer that ignores everything.
struct NoObserver {
  template <class Fact>
  void OnFact(core::NodeId, const Fact&) {}
  void OnEngineFact(core::NodeId, const facts::Engine&) {}
  template <class MakeText>
  void Note(std::uint64_t, core::Duration, MakeText&&) {}
  static constexpr bool kWantsManifests = false;
};

// Changes one parameter of a configuration. The plan has been validated: the parameter exists and the value is valid.
template <class Config>
using ReviseConfig = void (*)(Config& config, const core::Parameter& parameter);

namespace internal {
template <bool kCopyable>
struct Forks {};
template <>
struct Forks<false> {
  std::unique_ptr<char> a_world_of_foreign_nodes_cannot_be_forked;
};
}  // namespace internal

// A new disk replaces only the journal, and only that of a node which halts at damage.
template <class N>
inline constexpr bool kGetsNewDisks = core::Replaceable<N> && !core::HasFiles<N> && !core::HandlesDamage<N>;

template <core::Node N>
class World : public Engine {
 public:
  World(std::shared_ptr<const Plan> plan, typename N::Config config, Shape shape, std::uint64_t seed,
        core::Mutation mutation = {})
      : Engine(std::move(plan), shape, seed),
        config_(std::move(config)),
        mutation_(mutation),
        hosts_(shape.nodes),
        timers_(shape.nodes) {
    if constexpr (core::HasFiles<N>) GiveFiles(N::kExtraFiles);
    if constexpr (kGetsNewDisks<N>) AllowNewDisks(core::TakesOrders<N>);
    if constexpr (kHasOwnStates) {
      physics_.own_states.declared = core::kDeclaredStates<N>;
      physics_.own_states.nodes.resize(shape.nodes);
    }
  }

  // Without this call, no node's parameters change.
  void AllowRevisions(ReviseConfig<typename N::Config> revise) { revise_ = revise; }

  // Enables the meter (meter.h). Call before Start.
  void Measure(core::Duration recovery_timeout) {
    StartMeter(recovery_timeout);
    transport_.between_members.emplace();
  }
  std::optional<Effort> Measured() const {
    if (!callers_.meter) return std::nullopt;
    Effort effort = callers_.meter->Measured(physics_.now);
    const ServiceReport outages = service();
    effort.unavailable = outages.unserved;
    effort.longest_lapse = outages.longest;
    effort.messages = transport_.between_members->messages;
    effort.bytes = transport_.between_members->bytes;
    return effort;
  }

  // Counts the bytes that pass between regions. Call before Start.
  void CountBytesBetweenRegions() {
    sends_plainly_ = false;
    transport_.between_regions = 0;
  }
  [[nodiscard]] std::optional<std::uint64_t> bytes_between_regions() const { return transport_.between_regions; }
  // The size of the members' journals. None: the nodes are programs, which have files instead.
  [[nodiscard, gnu::cold]] std::optional<std::uint64_t> StoredBytes() const {
    if constexpr (MachineNode<N>) {
      return std::nullopt;
    } else {
      std::uint64_t bytes = 0;
      std::string scratch;
      for (std::uint32_t node = 0; node < physics_.members; ++node) {
        for (const auto& record : hosts_[node].journal) bytes += RecordSize(record, scratch);
      }
      return bytes;
    }
  }

  // Starts every node and schedules faults, load and the end of the storm.
  template <class Observer>
  void Start(Observer& observer) {
    Hands<Observer> hands(*this, observer);
    ScheduleStorm(hands);
    TellStated(facts::PromiseOf(config_), hands);
    for (std::uint32_t node = 0; node < hosts_.size(); ++node) StartNode(node, observer);
    for (std::uint32_t client = 0; client < clients_.size() && !awaits_storm(); ++client) Think(client);
  }

  // Runs the next event. False: no event remains before the end of the plan.
  template <class Observer>
  bool Step(Observer& observer) {
    for (Event& event = popped_; scheduler_.TryPop(event);) {
      if (event.at > end_) [[unlikely]] {
        scheduler_.PutBack(event);  // happens once, so it is cheaper than peeking before each step
        break;
      }
      transport_.messages.Prefetch(scheduler_.GuessNextSlot());
      physics_.now = core::TrueTime{core::Duration{event.at}};
      TellTime(observer);
      if (!Handle(event, observer)) continue;
      if (physics_.draining > 0) [[unlikely]] {
        Hands<Observer> hands(*this, observer);
        FinishIfDrained(event.to, hands);
      }
      if constexpr (MachineNode<N>) UpdateMachines(observer);
      Count(event);
      return true;
    }
    physics_.now = core::TrueTime{core::Duration{end_}};
    TellTime(observer);
    return false;
  }

  // After the last step: gives the run the phase that PhaseAfter returned.
  template <class Observer>
  [[gnu::cold]] void SettleLonger(const SettlePhase& next, Observer& observer) {
    Hands<Observer> hands(*this, observer);
    LengthenSettle(next, hands);
  }
  // When Step finds no event: true if the run continues with another closing phase.
  template <class Observer>
  [[gnu::cold]] bool BeginsClosing(Observer& observer) {
    Hands<Observer> hands(*this, observer);
    return CloseAgain(hands);
  }

  // Counts the event that a node's crash has interrupted. The world cannot continue.
  [[gnu::cold]] void CountInterrupted() { Count(popped_); }
  // Leaks a crashed node and its effects, whose destructors may crash too.
  [[gnu::cold]] void Abandon(std::uint32_t node) {
    ::new (static_cast<void*>(&hosts_[node].node)) N{};
    std::construct_at(&effects_);
  }

  // Delivers an external request to this node now. The sender is not a client of this world, so nothing awaits the
  // reply.
  template <class Observer>
  void Inject(std::uint32_t node, core::RequestId id, const typename N::Request& request, Observer& observer) {
    CHECK(core::Number(id.client) >= clients_.size());
    if (!physics_.processes[node].attentive()) return;
    digest_.Absorb(request);
    RunNode(node, observer, [&](N& n, core::Env<N>& env) {
      FAULTLINE_HANDLER(node, core::crashes::kRequests, n.On(id, request, env));
    });
  }

  const std::vector<core::Host<N>>& hosts() const { return hosts_; }
  [[nodiscard]] const Timers<typename N::Timer>& timers(std::uint32_t node) const { return timers_[node]; }
  const typename N::Config& config() const { return config_; }
  // How often nodes announced each kind of fact.
  std::vector<std::pair<std::string, std::uint64_t>> Announced() const {
    auto counts = Named(core::kTypeNames<typename N::Fact>, announced_.data());
    if constexpr (kAnnouncesRanges)  // they count as the facts that they stand for
      counts.erase(counts.begin() + static_cast<std::ptrdiff_t>(typename N::Fact(facts::UpdatesKnown{}).index()));
    return counts;
  }
  // The protocol's own messages, timers and records. Those of collectors come after them in each variant.
  [[nodiscard]] std::vector<ProtocolPart> Parts() const {
    if constexpr (requires { typename decltype(N::substrate)::OwnTypes; }) {
      return usage_.PartsOf<typename decltype(N::substrate)::OwnTypes>();
    } else if constexpr (kHasSubstrate) {
      return usage_.PartsOf<decltype(N::substrate)>();
    } else if constexpr (MachineNode<N> || core::ProcessNode<N>) {
      return {};
    } else {
      return usage_.PartsOf<N>();
    }
  }
  // Expensive: it visits every node.
  facts::Vitals Vitals() const {
    // The queue's size would also count cancelled timers and the timeouts of answered requests, which are no backlog.
    std::size_t pending = transport_.size();
    // Facts do not count. Only the invariants need them, and one message may cause hundreds.
    for (const core::Host<N>& host : hosts_) pending += host.held_messages.size() + host.held_replies.size();
    for (const auto& timers : timers_) {
      for (const auto& slot : timers.slots) pending += slot.armed;
    }
    return VitalsWith(pending);
  }
  // The result refers to this world.
  [[nodiscard, gnu::cold]] facts::Health Health() const {
    facts::Health health = HealthOfMembers();
    if constexpr (requires { N::kHasManifest; }) {
      health.for_each_span_in_flight = [this](facts::Health::SpanVisitor visit) {
        transport_.messages.ForEach([&](const auto& packet) {
          N::Manifest(packet.message, [&](const facts::Engine& fact) {
            if (const auto* span = std::get_if<facts::SpanCarried>(&fact)) visit(span->content);
          });
        });
      };
      health.may_hide_spans = [this](core::NodeId node) {
        const Process& process = physics_.processes[core::Number(node)];
        return !process.up() || process.start_due || !hosts_[core::Number(node)].holds_nothing();
      };
    }
    return health;
  }
  template <class Observer>
  [[gnu::cold]] void TellBacklogs([[maybe_unused]] Observer& observer) const {
    if constexpr (facts::HasBacklogs<N>) {
      for (std::uint32_t node = 0; node < hosts_.size(); ++node) {
        hosts_[node].node.ForEachBacklog(
            ConfigOf(node), [&](const facts::Backlog& backlog) { observer.OnEngineFact(core::NodeId{node}, backlog); });
      }
    }
  }
  // Messages, requests and replies that are in flight or in a node's inbox.
  std::size_t carried() const { return transport_.size(); }

 private:
  static constexpr bool kHasOwnStates = !core::kDeclaredStates<N>.empty();
  static constexpr bool kDrains = requires(N n, const N& still, core::Env<N>& env) {
    n.Drain(env);
    { still.Drained() } -> std::same_as<bool>;
    n.Stop(env);
  };

  // The engine's interface to these nodes and this observer.
  template <class Observer>
  class Hands final : public NodeControl {
   public:
    Hands(World& world, Observer& observer) : world_(world), observer_(observer) {}

    std::span<const std::string_view> NamesOf(Triggers::Kind kind) const override {
      if (kind == Triggers::Kind::kFact) return core::kTypeNames<typename N::Fact>;
      return core::kTypeNames<typename N::Message>;
    }
    std::uint64_t Written(std::uint32_t node) const override { return world_.hosts_[node].written(); }
    void Start(std::uint32_t node) override { world_.StartNode(node, observer_); }
    [[gnu::cold]] void Crash(std::uint32_t node, std::uint64_t survivors) override {
      if constexpr (core::ProcessNode<N>) {
        const auto announce = [&](const typename N::Fact& fact) { world_.Announce(node, fact, observer_); };
        world_.hosts_[node].held_facts.Release(survivors, announce);
      }
      world_.replays_.Crash(node, world_.hosts_[node], survivors);
      world_.timers_[node].Clear();
      if constexpr (kHasOwnStates) world_.physics_.own_states.nodes[node] = {};
    }
    [[gnu::cold]] void CrashFile([[maybe_unused]] std::uint32_t node, [[maybe_unused]] std::uint32_t file,
                                 [[maybe_unused]] std::uint64_t survivors) override {
      if constexpr (core::HasFiles<N>) {
        Sink<Observer> sink{world_, node, observer_};
        world_.hosts_[node].CrashFile(file, survivors, sink);
      }
    }
    void Recover(std::uint32_t node) override {
      core::crashes::running.node = node;
      world_.replays_.Recover(node, world_.hosts_[node]);
      if constexpr (core::Replaceable<N>) {
        const std::vector<core::Replacement>& all = world_.physics_.replacements;
        if (!all.empty() && all[node].fence > core::Epoch{})
          FAULTLINE_HANDLER(node, core::crashes::kReplacement, world_.hosts_[node].node.OnReplaced(all[node]));
      }
    }
    bool handles_damage() const override { return core::HandlesDamage<N>; }
    void StartDamaged(std::uint32_t node, const core::Damage& damage) override {
      if constexpr (core::HandlesDamage<N>) {
        world_.RunNode(node, observer_, [&](N& n, core::Env<N>& env) {
          FAULTLINE_HANDLER(node, core::crashes::kDamage, n.OnDamage(damage, env));
          FAULTLINE_HANDLER(node, core::crashes::kStart, n.Start(env));
        });
      }
    }
    void Append(std::uint32_t node, std::size_t count) override { world_.hosts_[node].Append(world_.effects_, count); }

    bool can_drain() const override { return kDrains; }
    [[gnu::cold]] void Drain(std::uint32_t node) override {
      TellCause(observer_, Lifecycle::kDrain);
      if constexpr (kDrains)
        world_.RunNode(node, observer_, [node](N& n, core::Env<N>& env) {
          FAULTLINE_HANDLER(node, core::crashes::kShutdown, n.Drain(env));
        });
    }
    bool HasDrained(std::uint32_t node) const override {
      const core::Host<N>& host = world_.hosts_[node];
      bool drained = host.holds_nothing();
      if constexpr (kDrains)
        FAULTLINE_HANDLER(node, core::crashes::kShutdown, drained = drained && host.node.Drained());
      return drained;
    }
    [[gnu::cold]] void Stop(std::uint32_t node) override {
      if constexpr (requires { observer_.steps(); })
        TellCause(observer_, HasDrained(node) ? Lifecycle::kStopDrained : Lifecycle::kStopAtDeadline);
      if constexpr (kDrains)
        world_.RunNode(node, observer_, [node](N& n, core::Env<N>& env) {
          FAULTLINE_HANDLER(node, core::crashes::kShutdown, n.Stop(env));
        });
    }

    bool IsDue(const Event& event) override { return world_.IsDue(event); }
    void RescheduleTimers(std::uint32_t node) override { world_.RescheduleTimers(node); }
    [[gnu::cold]] void Drop(const Event& event) override {
      if (event.kind == kMessage) world_.transport_.messages.Free(event.slot);
      if (event.kind == kRequest) world_.transport_.requests.Free(event.slot);
    }
    [[gnu::cold]] void Obey(std::uint32_t node, const core::Order& order) override {
      if constexpr (core::TakesOrders<N>) {
        const core::RequestId id{core::kOperator, world_.events_ + 1};
        world_.RunNode(node, observer_, [&](N& n, core::Env<N>& env) {
          FAULTLINE_HANDLER(node, core::crashes::kOrders, n.On(id, order, env));
        });
      }
    }
    [[gnu::cold]] void Revise(std::uint32_t node, const core::Parameter& parameter) override {
      if (world_.revise_ == nullptr) return;
      world_.revised_.resize(world_.hosts_.size(), world_.config_);
      world_.revise_(world_.revised_[node], parameter);
    }

    void Tell(core::NodeId about, const facts::Engine& fact) override { observer_.OnEngineFact(about, fact); }
    void Note(absl::FunctionRef<std::string()> text) override {
      Record([text] { return Entry{.content = text()}; });
    }
    void Record(absl::FunctionRef<Entry()> entry) override { world_.Note(observer_, entry); }
    [[nodiscard]] std::string_view StateOf([[maybe_unused]] std::uint32_t node) const override {
      if constexpr (kHasOwnStates)
        return core::StateNameOf(world_.hosts_[node].node, world_.ConfigOf(node), core::NodeId{node});
      return {};
    }

   private:
    World& world_;
    Observer& observer_;
  };

  // Applies the outputs of one node's host to the world.
  template <class Observer>
  struct Sink {
    World& world;
    std::uint32_t node;
    Observer& observer;

    void Send(core::NodeId to, typename N::Message&& message) {
      world.Post(node, core::Number(to), std::move(message));
    }
    void Reply(core::RequestId to, typename N::Reply reply) { world.PostReply(node, to, std::move(reply)); }
    void Announce(const typename N::Fact& fact) { world.Announce(node, fact, observer); }
    void AnnounceAll(std::span<const typename N::Fact> facts) { world.AnnounceAll(node, facts, observer); }
    void Arm(const typename N::Timer& timer, core::Between after) { world.ArmTimer(node, timer, after); }
    void Cancel(const typename N::Timer& timer) { world.timers_[node].Cancel(timer); }
    void WriteFile(std::uint32_t file) { world.WriteFile(node, file); }
    void WantSync() { world.SyncJournal(node, observer); }
  };

  // `make` is called only for a recording.
  template <class Observer, class Make>
  [[gnu::always_inline]] void Note(Observer& observer, Make make) const {
    observer.Note(events_ + 1, now(), Noted{make});
  }
  template <class T>
  static EntrySource::Value ValueAt(const T& value) {
    return {&value, &core::internal::AppendAt<T>};
  }
  // A story of machines also needs the fields of their requests, replies and facts.
  template <class T>
  static EntrySource::Value DetailAt(const T& value) {
    EntrySource::Value at = ValueAt(value);
    if constexpr (MachineNode<N>) at.copy = [](const void* place) { return std::any(*static_cast<const T*>(place)); };
    return at;
  }

  template <class Observer>
  void Announce(std::uint32_t node, const typename N::Fact& fact, Observer& observer) {
    AnnounceAll(node, {&fact, 1}, observer);
  }
  // Not inlined, so that facts announced immediately and facts announced after a sync share one copy of the code.
  template <class Observer>
  [[gnu::noinline]] void AnnounceAll(std::uint32_t node, std::span<const typename N::Fact> facts, Observer& observer) {
    const bool notable = triggers_.ConcernAny(Triggers::Kind::kFact, now()) || MayRecord(observer);
    for (std::size_t at = 0; at < facts.size();) {
      if (const std::size_t taken = AnnounceStored(node, facts.subspan(at), observer); taken > 0) {
        at += taken;
        continue;
      }
      if constexpr (kAnnouncesRanges) {
        if (core::Rarely(std::holds_alternative<facts::UpdatesKnown>(facts[at]))) {
          AnnounceRange(node, facts[at++], notable, observer);
          continue;
        }
      }
      if (notable) [[unlikely]]
        MatchAndNote(node, facts[at], observer);
      Distribute(node, facts[at++], observer);
    }
  }
  static constexpr bool kAnnouncesRanges = core::AlternativeOf<facts::UpdatesKnown, typename N::Fact>;
  // Only the observer gets the range. All others get the facts that it stands for, if they need them.
  template <class Observer>
  [[gnu::cold]] void AnnounceRange(std::uint32_t node, const typename N::Fact& fact, bool notable, Observer& observer) {
    const auto& range = std::get<facts::UpdatesKnown>(fact);
    announced_[typename N::Fact(facts::UpdateKnown{}).index()] += range.count;
    const bool is_each_needed = notable || physics_.roles.holdings.tracks() || callers_.meter;
    for (std::uint32_t place = 0; is_each_needed && place < range.count; ++place) {
      const facts::UpdateKnown known{range[place]};
      if (notable) MatchAndNote(node, known, observer);
      physics_.roles.Learn(node, known);
      callers_.Learn(node, known, physics_.now);
    }
    observer.OnFact(core::NodeId{node}, fact);
  }
  template <class Observer>
  static constexpr bool kTakesSpans = requires {
    requires Observer::kTakesSpans;
  };
  // Announces the SpanStored facts at the front together, if only the observer needs them. Returns their number.
  template <class Observer>
  [[gnu::always_inline]] std::size_t AnnounceStored([[maybe_unused]] std::uint32_t node,
                                                    [[maybe_unused]] std::span<const typename N::Fact> announced,
                                                    [[maybe_unused]] Observer& observer) {
    if constexpr (kTakesSpans<Observer> && !kHasOwnStates && core::AlternativeOf<facts::SpanStored, typename N::Fact>) {
      if (!std::holds_alternative<facts::SpanStored>(announced.front()) || MayRecord(observer)) return 0;
      const std::size_t type = announced.front().index();
      if (triggers_.Concern(Triggers::Kind::kFact, type, now())) return 0;
      const std::size_t taken = observer.OnStored(core::NodeId{node}, announced);
      announced_[type] += taken;
      return taken;
    }
    return 0;
  }
  template <class Observer>
  static bool MayRecord([[maybe_unused]] const Observer& observer) {
    if constexpr (requires { observer.records(); }) return observer.records();
    return true;
  }
  template <class Observer>
  [[gnu::always_inline]] void MatchAndNote(std::uint32_t node, const typename N::Fact& fact, Observer& observer) {
    if (triggers_.Concern(Triggers::Kind::kFact, fact.index(), now()))
      Match({Triggers::Kind::kFact, static_cast<std::uint32_t>(fact.index()), node, node});
    Note(observer, [node, &fact] {
      return EntrySource{.kind = Entry::Kind::kFact,
                         .node = node,
                         .value = DetailAt(fact),
                         .type = core::kTypeNames<typename N::Fact>[fact.index()],
                         .tag = core::internal::kTagsOf<typename N::Fact>[fact.index()],
                         .fact = core::internal::HeldBy(fact)};
    });
  }
  template <class Observer>
  [[gnu::always_inline]] void Distribute(std::uint32_t node, const typename N::Fact& fact, Observer& observer) {
    constexpr bool kVisitsOnce = requires { requires Observer::kTakesAlternatives; };
    core::VisitInline(
        [&](const auto& f) __attribute__((always_inline)) {
          const std::size_t type = fact.index();  // a constant here
          ++announced_[type];
          physics_.roles.Learn(node, f);
          callers_.Learn(node, f, physics_.now);
          waits_.Learn(node, f, physics_);
          lag_.Learn(node, f, physics_.now);
          if constexpr (kVisitsOnce) observer.OnAlternative(core::NodeId{node}, type, f);
        },
        fact);
    if constexpr (kHasOwnStates)
      physics_.own_states.nodes[node].last_fact = core::kTypeNames<typename N::Fact>[fact.index()];
    if constexpr (!kVisitsOnce) observer.OnFact(core::NodeId{node}, fact);
  }

  // The facts of nodes carry no timestamp, so an observer with `OnTime` is given the time separately.
  template <class Observer>
  void TellTime(Observer& observer) {
    if constexpr (requires { observer.OnTime(core::TrueTime{}); }) observer.OnTime(physics_.now);
  }

  template <class Observer, class... Cause>
  [[gnu::always_inline]] static void TellCause([[maybe_unused]] Observer& observer,
                                               [[maybe_unused]] const Cause&... cause) {
    if constexpr (requires { observer.steps(); }) observer.steps().OnCause(cause...);
  }

  // A busy node handles the next event in its inbox instead. Dispatch has only this caller, so it is inlined into Step.
  template <class Observer>
  [[gnu::always_inline]] bool Handle(const Event& popped, Observer& observer) {
    const Event* event = &popped;
    if (popped.kind == kWorked) [[unlikely]] {
      if (!TakeFromLine(popped)) return false;
      event = &last_event();
      serving_ = true;
    }
    const bool happened = Dispatch(*event, observer);
    if (serving_) [[unlikely]] {
      serving_ = false;
      Hands<Observer> hands(*this, observer);
      TakeUpNext(popped.to, hands);
    }
    return happened;
  }

  template <class Observer>
  [[gnu::always_inline]] bool Dispatch(const Event& event, Observer& observer) {
    if (event.kind == kMessage) [[likely]]
      return Deliver(event, observer);
    if (event.kind == kTimer) return Expire(event, observer);
    if (event.kind == kSync) return Synced(event, observer);
    switch (static_cast<EventKind>(event.kind)) {
      case kRequest:
        return Ask(event, observer);
      case kReply:
        return Answer(event, observer);
      case kClientWake:
        return Wake(event, observer);
      default: {
        Hands<Observer> hands(*this, observer);
        return Happen(event, hands);
      }
    }
  }

  // --- nodes -------------------------------------------------------------------

  // All nodes share one configuration until a parameter is changed for one of them.
  const typename N::Config& ConfigOf(std::uint32_t node) const {
    if (revised_.empty()) [[likely]]
      return config_;
    return revised_[node];
  }

  // Runs `step(node, env)` and commits its effects.
  template <class Observer, class StepNode>
  void RunNode(std::uint32_t node, Observer& observer, StepNode&& step) {
    RunNodeInline(node, observer, step);
  }
  template <class Observer, class StepNode>
  [[gnu::always_inline]] void RunNodeInline(std::uint32_t node, Observer& observer, StepNode&& step) {
    core::Host<N>& host = hosts_[node];
    const NodeClocks clocks(physics_, node);
    const NodeProbes probes(*this, node);
    core::NodeContext node_context{core::NodeId{node}, &clocks, &chooser_, &host.draws, &clocks, nullptr, &probes};
    core::Env<N> env(node_context, ConfigOf(node), effects_);
    if constexpr (MachineNode<N>) {
      Hands<Observer> hands(*this, observer);
      MachineStep machine{*this, physics_, digest_, hands, cut_short_};
      machine.windows = &windows();
      host.node.Step(machine, env, [&] { step(host.node, env); });
      CommitStep(node, observer);
      EndMachineStep(node, machine);
    } else if constexpr (core::ProcessNode<N>) {
      const NodeDevices devices(physics_, node);
      node_context.devices = &devices;
      step(host.node, env);
      node_context.devices = nullptr;
      CommitProcessStep(node, observer);
    } else if constexpr (requires { requires N::kUsesDevices; }) {
      const NodeDevices devices(physics_, node);
      const NotedAdmission admission(clocks);
      node_context.devices = &devices;
      node_context.admission = &admission;
      step(host.node, env);
      if constexpr (requires { observer.steps(); })
        observer.steps().OnStep(node_context, effects_, admission.refusal(), devices.killed_for().has_value());
      node_context.devices = nullptr;
      node_context.admission = nullptr;
      if (!effects_.empty()) CommitStep(node, observer);
      if (devices.killed_for()) KillAfterStep(node, *devices.killed_for(), observer);
    } else {
      step(host.node, env);
      if (!effects_.empty()) CommitStep(node, observer);
    }
  }

  // Gives an empty step to each machine whose power, process, clocks or connections the event has changed.
  template <class Observer>
  void UpdateMachines(Observer& observer) {
    for (std::uint32_t node = 0; node < hosts_.size(); ++node) {
      if (config_.IsOutOfDate(node, physics_)) RunNode(node, observer, [](N&, core::Env<N>&) {});
    }
  }
  // Whether a kernel takes this message or timer, which its process could not.
  template <class Content>
  [[gnu::always_inline]] bool KernelTakes([[maybe_unused]] std::uint32_t node,
                                          [[maybe_unused]] const Content& content) const {
    if constexpr (MachineNode<N>) return N::IsForKernel(content) && physics_.OnlyKernelRuns(node);
    return false;
  }

  template <class Observer>
  [[gnu::cold]] void KillAfterStep(std::uint32_t node, core::Duration down, Observer& observer) {
    Hands<Observer> hands(*this, observer);
    KillNode(node, down, hands);
  }

  template <class Observer>
  void CommitProcessStep(std::uint32_t node, Observer& observer) {
    Hands<Observer> hands(*this, observer);
    if (!effects_.process.exits) {
      CommitStep(node, observer);
      return SyncFiles(node, hands);
    }
    if (effects_.process.last_fact) Announce(node, *effects_.process.last_fact, observer);
    effects_.Clear();
    ExitNode(node, hands);
  }

  // If the node goes down while it appends the step's records, none of the step's outputs becomes visible.
  template <class Observer>
  [[gnu::noinline]] void CommitStep(std::uint32_t node, Observer& observer) {
    if (!effects_.written.empty() && core::Rarely(physics_.disks[node].watches_appends())) {
      Hands<Observer> hands(*this, observer);
      if (!AppendAll(node, effects_.written.size(), hands)) return effects_.Clear();
    }
    for (const auto& record : effects_.written) usage_.Note(ProtocolPart::Kind::kRecord, record);
    Sink<Observer> sink{*this, node, observer};
    bool waits = plan_->disk.sync;
    if constexpr (requires { requires N::kUsesDevices; }) waits = waits && !physics_.disks[node].write_back;
    hosts_[node].Commit(effects_, sink, mutation_, waits);
  }

  template <class Observer>
  [[gnu::noinline]] void StartNode(std::uint32_t node, Observer& observer) {
    TellCause(observer, Lifecycle::kStart);
    RunNode(node, observer,
            [node](N& n, core::Env<N>& env) { FAULTLINE_HANDLER(node, core::crashes::kStart, n.Start(env)); });
  }

  template <class Observer>
  void SyncJournal(std::uint32_t node, Observer& observer) {
    const Disk& disk = physics_.disks[node];
    if (disk.syncing()) return;
    const std::uint64_t written = hosts_[node].written();
    if (written == disk.acknowledged()) return;
    Hands<Observer> hands(*this, observer);
    BeginSync(node, written, hands);
  }

  template <class Observer>
  [[gnu::noinline]] bool Synced(const Event& event, Observer& observer) {
    if constexpr (core::HasFiles<N>) {
      if (const std::optional<std::uint32_t> file = FileOf(event)) return FileSynced(event, *file, observer);
    }
    const std::uint32_t node = event.to;
    if (EndSyncPlainly(event)) [[likely]] {
      Note(observer, [this, node] {
        return EntrySource{.kind = Entry::Kind::kSynced, .node = node, .count = physics_.disks[node].acknowledged()};
      });
    } else {
      Hands<Observer> hands(*this, observer);
      if (bool happened = false; !EndSync(event, hands, &happened)) return happened;
    }
    Disk& disk = physics_.disks[node];
    core::Host<N>& host = hosts_[node];
    Sink<Observer> sink{*this, node, observer};
    host.Synced(disk.acknowledged(), sink);
    // Use the durable count, not the acknowledged one. Otherwise a lying sync would lose older records too.
    if constexpr (core::kHasCheckpoints<typename N::Record>) {
      if (const std::uint64_t first = host.DropObsolete(disk.durable()); first != disk.first()) disk.Drop(first);
    }
    if (host.written() != disk.acknowledged()) SyncJournal(node, observer);
    if constexpr (core::HasFiles<N>) {
      Hands<Observer> hands(*this, observer);
      SyncFiles(node, hands);
    }
    return true;
  }

  template <class Observer>
  bool FileSynced(const Event& event, std::uint32_t file, Observer& observer) {
    Hands<Observer> hands(*this, observer);
    const FileSync end = EndFileSync(event, file, hands);
    if (end == FileSync::kStale || end == FileSync::kPowerFailed) return end == FileSync::kPowerFailed;
    core::Host<N>& host = hosts_[event.to];
    Sink<Observer> sink{*this, event.to, observer};
    FileDisk& medium = FileAt(event.to, file);
    core::File<N>& contents = host.files.all[file];
    std::optional<std::uint64_t> records = medium.disk.acknowledged() - contents.stored.size();
    if (end == FileSync::kDone) {
      contents.Store(medium.disk.acknowledged(), host.node, [&](const typename N::Fact& fact) { sink.Announce(fact); });
    } else if (records = host.FailFile(file, sink); records) {
      medium.disk.DiscardUnsynced();
      medium.written = medium.disk.acknowledged();
    } else {
      ExitNode(event.to, hands);
      return true;
    }
    RunNode(event.to, observer, [&](N& n, core::Env<N>& env) {
      const std::uint64_t count = *records;
      FAULTLINE_HANDLER(event.to, core::crashes::kWrites, n.OnWritten(file, count, end == FileSync::kDone, env));
    });
    return true;
  }

  // --- messages ----------------------------------------------------------------

  static constexpr bool kExports = requires(const typename N::Message& message) { N::RelaysExport(message); };

  void Post(std::uint32_t from, std::uint32_t to, typename N::Message&& message) {
    if (core::Rarely(from == to)) return PostToSelf(to, std::move(message));
    if (to >= node_count()) [[unlikely]]
      NoSuchReceiver(from, to);
    if constexpr (kExports) {
      if (core::Rarely(N::RelaysExport(message)) && plan_->exporter.tcp)
        return PostOnAnyLink(from, to, std::move(message));
      if (core::Rarely(N::MayBeOfExchange(message))) return PostOfExchange(from, to, std::move(message));
    }
    PostOnLink(from, to, std::move(message));
  }

  [[gnu::always_inline]] void PostOnLink(std::uint32_t from, std::uint32_t to, typename N::Message&& message) {
    const Network::Flight flight = SendPlainly(from, to, kMessage, transport_.messages.next(), to);
    if (flight.outcome == Network::Flight::Outcome::kArrives) [[likely]] {
      transport_.messages.Emplace(from, flight.number, std::move(message));
    } else if (flight.outcome == Network::Flight::Outcome::kUndecided) {
      PostOnAnyLink(from, to, std::move(message));
    }
  }

  [[gnu::noinline]] void PostOfExchange(std::uint32_t from, std::uint32_t to, typename N::Message&& message) {
    carried_ = N::ExchangeOf(message);
    if (carried_) waits_.Sent(*carried_, from, to, physics_);
    carries_query() ? PostOnAnyLink(from, to, std::move(message)) : PostOnLink(from, to, std::move(message));
    carried_.reset();
  }
  [[nodiscard]] bool carries_query() const { return carried_ && carried_->is_query; }
  template <class Packet>
  static std::optional<core::Exchange> ExchangeOf([[maybe_unused]] const Packet& packet) {
    if constexpr (requires { packet.id; }) {
      return core::Exchange{.sequence = packet.id.sequence, .is_answer = kIsReply<Packet>};
    } else if constexpr (kExports) {
      return N::ExchangeOf(packet.message);
    } else {
      return std::nullopt;
    }
  }
  template <class Packet>
  static constexpr bool kIsReply = std::is_same_v<Packet, typename Transport<N>::ReplyPacket>;
  // The packet has reached the end of its link.
  template <class Packet>
  [[gnu::noinline]] void NoteArrival(const Packet& packet, std::uint32_t from, std::uint32_t to) {
    if (const std::optional<core::Exchange> exchange = ExchangeOf(packet))
      waits_.Arrived(*exchange, from, to, physics_);
  }

  [[gnu::noinline]] void PostOnAnyLink(std::uint32_t from, std::uint32_t to, typename N::Message&& message) {
    if (callers_.meter && !carries_query() && from >= physics_.members && to < physics_.members)
      callers_.meter->Asked(from, 0, physics_.now);
    physics_.network.NextCarries(message.index());
    if constexpr (kExports) {
      const auto timeout =
          plan_->exporter.tcp ? N::TimeoutOf(core::NodeId{from}, core::NodeId{to}, message, config_) : std::nullopt;
      if (timeout) physics_.network.NextIsAwaited(*timeout);
    }
    Send(from, to, kMessage, to, std::move(message), [this, from](std::uint32_t number, typename N::Message&& content) {
      return transport_.messages.Emplace(from, number, std::move(content));
    });
  }

  [[gnu::noinline]] void PostToSelf(std::uint32_t node, typename N::Message&& message) {
    ++physics_.network.counts().sent;
    const std::uint32_t slot = transport_.messages.Emplace(node, physics_.disks[node].boot(), std::move(message));
    if (causes_) {
      RecordSend(node, node, &core::internal::AppendAt<typename N::Message>, &transport_.messages[slot].message);
      RecordCopy(kMessage, slot, physics_.now);
    }
    scheduler_.PushLast(physics_.now, kMessage, slot, node);
  }

  // `pack(number, content)` stores each copy that will arrive and returns its slot. `about` is the node or client that
  // the event concerns.
  template <class Content, class Pack>
  void Send(std::uint32_t from, std::uint32_t to, EventKind kind, std::uint32_t about, Content&& content, Pack&& pack) {
    if (causes_) RecordSend(from, to, &core::internal::AppendAt<Content>, &content);
    const bool is_unlucky =
        transport_.Send(from, to, std::move(content), physics_, chooser_,
                        [this, kind, about, pack](core::Duration delay, std::uint32_t number, Content&& copy) {
                          const std::uint32_t slot = pack(number, std::move(copy));
                          if (causes_) RecordCopy(kind, slot, physics_.now + delay);
                          Push(scheduler_.Align(physics_.now + delay), kind, slot, about);
                        });
    if (is_unlucky) NoteLoss(from, to);
    NoteMishap(from, to);
  }

  // Like Send, but faster on a plain link. `pack` stores the content in `slab`.
  template <class Carried, class Content, class Pack>
  void SendTo(const Slab<Carried>& slab, std::uint32_t from, std::uint32_t to, EventKind kind, std::uint32_t about,
              Content&& content, Pack&& pack) {
    const Network::Flight flight = SendPlainly(from, to, kind, slab.next(), about);
    if (flight.outcome == Network::Flight::Outcome::kArrives) {
      pack(flight.number, std::forward<Content>(content));
    } else if (flight.outcome == Network::Flight::Outcome::kUndecided) {
      Send(from, to, kind, about, std::forward<Content>(content), pack);
    }
  }

  // Whether this event's packet gets through its link now. If not, the packet is dropped or scheduled again.
  template <class Packets>
  [[gnu::always_inline]] bool ComesThrough(const Event& event, std::uint32_t from, std::uint32_t to, Packets& slab) {
    return (from != to && !physics_.network.watches_arrivals()) || PassesChecks(event, from, to, slab);
  }
  template <class Packets>
  [[gnu::noinline]] bool PassesChecks(const Event& event, std::uint32_t from, std::uint32_t to, Packets& slab) {
    carried_ = ExchangeOf(slab[event.slot]);
    const Passage passage = CheckPassage(event, from, to, slab[event.slot].number);
    NoteMishap(from, to);
    carried_.reset();
    if (passage == Passage::kKilled) {
      RecordDrop(event, from == to ? Timeline::Fate::kDead : Timeline::Fate::kKilled);
      slab.Free(event.slot);
    }
    return passage == Passage::kArrives;
  }

  // Whether the receiver handles the packet now. If not, the packet waits in the inbox or is dropped.
  template <class Packets, class Observer>
  [[gnu::always_inline]] bool IsTaken(const Event& event, std::uint32_t from, Packets& slab, Observer& observer) {
    return IsReady(event.to) || IsTakenByBusy(event, from, slab, observer);
  }
  template <class Packets, class Observer>
  [[gnu::noinline]] bool IsTakenByBusy(const Event& event, std::uint32_t from, Packets& slab, Observer& observer) {
    Hands<Observer> hands(*this, observer);
    const Readiness readiness = CheckReady(event, hands);
    if (readiness != Readiness::kReady) NoteUnready(from, event.to);
    if (readiness == Readiness::kDead) {
      ++physics_.network.counts().dead;
      RecordDrop(event, Timeline::Fate::kDead);
      slab.Free(event.slot);
    }
    return readiness == Readiness::kReady;
  }

  template <class Observer>
  void TellManifest(core::NodeId to, const typename N::Message& message, Observer& observer) {
    N::Manifest(message, [&]<class F>(const F& fact) {
      if constexpr (kTakesSpans<Observer> && std::is_same_v<F, facts::SpanCarried>) {
        manifest_.push_back(fact);
      } else {
        observer.OnEngineFact(to, fact);
      }
    });
    if constexpr (kTakesSpans<Observer>) {
      if (manifest_.empty()) return;
      observer.OnCarried(to, manifest_);
      manifest_.clear();
    }
  }

  template <class Observer>
  [[gnu::always_inline]] bool Deliver(const Event& event, Observer& observer) {
    auto& messages = transport_.messages;
    const std::uint32_t to = event.to;
    const std::uint32_t slot = event.slot;
    // Effects are only collected while the handler runs, so the packet stays where it is.
    const auto& packet = messages[slot];
    if (!ComesThrough(event, packet.from, to, messages)) return false;
    if constexpr (kExports) {
      if (core::Rarely(N::MayBeOfExchange(packet.message))) NoteArrival(packet, packet.from, to);
    }
    if (!KernelTakes(to, packet.message) && !IsTaken(event, packet.from, messages, observer)) return false;
    const core::NodeId from{packet.from};
    const std::size_t type = packet.message.index();
    ++physics_.network.counts().delivered;
    if (causes_) RecordDelivery(event);
    Note(observer, [&packet, to] {
      return EntrySource{Entry::Kind::kMessage, to, ValueAt(packet.message),
                         core::kTypeNames<typename N::Message>[packet.message.index()], packet.from};
    });
    if constexpr (requires { observer.OnMessage(from, core::NodeId{to}, packet.message); }) {
      observer.OnMessage(from, core::NodeId{to}, packet.message);
    }
    if constexpr (Observer::kWantsManifests && requires { N::kHasManifest; }) {
      TellManifest(core::NodeId{to}, packet.message, observer);
    }
    if (triggers_.Concern(Triggers::Kind::kMessage, type, now())) [[unlikely]]
      Match({Triggers::Kind::kMessage, static_cast<std::uint32_t>(type), packet.from, to});
    const bool ignored = static_cast<int>(type) == mutation_.ignore_message;
    Absorb({event.at, 0, kMessage, slot, to}, core::Number(from));
    digest_.state.Mix(type);
    usage_.Note(ProtocolPart::Kind::kMessage, packet.message);
    RunNodeInline(
        to, observer, [&](N & n, core::Env<N> & env) __attribute__((always_inline)) {
          core::VisitInline(
              [&](const auto& message) __attribute__((always_inline)) {
                digest_.Absorb(message);
                TellCause(observer, from, message);
                const std::string_view& name = core::internal::kTypeName<std::remove_cvref_t<decltype(message)>>;
                if (core::Usually(!ignored)) FAULTLINE_HANDLER(to, name, n.On(from, message, env));
                std::destroy_at(&message);  // the variant's destructor would dispatch on the type again
              },
              packet.message);
          messages.FreePlain(slot);
        });
    return true;
  }

  // --- timers ------------------------------------------------------------------

  void ArmTimer(std::uint32_t node, const typename N::Timer& timer, core::Between after) {
    Timers<typename N::Timer>& timers = timers_[node];
    const std::uint32_t slot = timers.SlotFor(timer);
    const core::Duration length = DrawTimer(node, after);
    if (timers.Arm(slot, length, physics_.clocks[node], physics_.now)) PushTimer(node, slot);
  }

  void PushTimer(std::uint32_t node, std::uint32_t slot) {
    auto& timer = timers_[node].slots[slot];
    timer.event = Push(timer.fires_at, kTimer, slot, node);
  }

  // Whether a timer's live event may fire. The event is dropped if the timer was cancelled, and moved if it was
  // postponed.
  bool IsDue(const Event& event) {
    auto& slot = timers_[event.to].slots[event.slot];
    slot.queued = slot.armed && physics_.now >= slot.due;
    if (slot.queued) return true;
    if (slot.armed && timers_[event.to].Queue(event.slot)) PushTimer(event.to, event.slot);
    return false;
  }

  // In Step, the compiler would take this for a rare path and optimise it for size.
  template <class Observer>
  [[gnu::noinline]] bool Expire(const Event& event, Observer& observer) {
    auto& slot = timers_[event.to].slots[event.slot];
    if (!slot.queued || slot.event != event.sequence) return false;
    const Process& process = physics_.processes[event.to];
    if (core::Rarely(process.pauses > 0) && !KernelTakes(event.to, slot.timer)) {
      slot.queued = false;  // Resume schedules it again
      return false;
    }
    if (!IsDue(event)) return false;
    if (!IsReady(event.to) && !KernelTakes(event.to, slot.timer)) {
      Hands<Observer> hands(*this, observer);
      if (CheckReady(event, hands) != Readiness::kReady) return false;
    }
    slot.queued = slot.armed = false;
    const typename N::Timer timer = slot.timer;
    Absorb(event, 0);
    digest_.Absorb(timer);
    NoteUsed(timer);
    TellCause(observer, timer);
    Note(observer, [&] { return EntrySource{Entry::Kind::kTimer, event.to, ValueAt(timer)}; });
    RunNode(event.to, observer,
            [&](N& n, core::Env<N>& env) { FAULTLINE_HANDLER(event.to, core::crashes::kTimers, n.On(timer, env)); });
    return true;
  }

  static constexpr bool kHasSubstrate = kExports && requires { N::substrate; };
  void NoteUsed(const typename N::Timer& timer) {
    if constexpr (kHasSubstrate) {
      if (timer.index() == 0) usage_.Note(ProtocolPart::Kind::kTimer, std::get<0>(timer));
    } else {
      usage_.Note(ProtocolPart::Kind::kTimer, timer);
    }
  }

  void RescheduleTimers(std::uint32_t node) {
    auto& timers = timers_[node];
    for (std::uint32_t slot = 0; slot < timers.slots.size(); ++slot) {
      if (timers.Schedule(slot, physics_.clocks[node], physics_.now)) PushTimer(node, slot);
    }
  }

  // --- clients -------------------------------------------------------------------

  template <class Observer>
  [[gnu::noinline]] bool Wake(const Event& event, Observer& observer) {
    Hands<Observer> hands(*this, observer);
    const std::optional<Asking> asking = BeginRequest(event, hands);
    if (!asking) return false;
    if constexpr (requires(const RequestDraw& draw) { core::ClientsOf<N>::RandomRequest(draw, 0); }) {
      auto [id, to] = *asking;
      // Unique and readable: 7000000012 is the 12th request of c7.
      const std::uint64_t unique = std::uint64_t{event.to} * 1'000'000'000 + id.sequence;
      typename N::Request request = core::ClientsOf<N>::RandomRequest(DrawOf(event.to), unique);
      if constexpr (MarksSessions<N>) core::ClientsOf<N>::CarryMark(request, clients_[event.to].mark);
      if constexpr (MachineNode<N>) {
        config_.Complete(request, to, DrawOf(event.to));
        to = core::Number(request.node);
      }
      AnnounceInvoked(id, to, request, observer);
      Note(observer, [&, id = id, to = to] {
        return EntrySource{.kind = Entry::Kind::kAsks, .node = to, .value = DetailAt(request), .request = id};
      });
      PostRequest(id, to, std::move(request));
    } else if constexpr (core::ServesCalls<N> && requires { observer.calls(); }) {
      std::uint32_t to = asking->to;
      core::ClientCall call = observer.calls().Ask(DrawOf(event.to), to);
      NoteKind(asking->id.client, call.only_reads());
      Note(observer, [&] {
        return EntrySource{.kind = Entry::Kind::kAsks, .node = to, .value = DetailAt(call), .request = asking->id};
      });
      PostRequest(asking->id, to, std::move(call));
    }
    return true;
  }

  void PostRequest(core::RequestId id, std::uint32_t to, typename N::Request&& request) {
    const std::uint32_t from = ClientEndpoint(core::Number(id.client));
    if constexpr (MachineNode<N>) {
      if (const std::optional<std::uint32_t> own = config_.MachineOf(id.client)) {
        if (causes_) RecordSend(from, *own, &core::internal::AppendAt<typename N::Request>, &request);
        return HandOver(kRequest, transport_.requests.Put({id, kOnNoLink, std::move(request)}), *own);
      }
    }
    carried_ = core::Exchange{.sequence = id.sequence};
    SendTo(transport_.requests, from, to, kRequest, to, std::move(request),
           [&](std::uint32_t number, typename N::Request&& content) {
             return transport_.requests.Put({id, number, std::move(content)});
           });
    carried_.reset();
  }

  template <class Observer>
  [[gnu::noinline]] bool Ask(const Event& event, Observer& observer) {
    auto& requests = transport_.requests;
    const std::uint32_t client = ClientEndpoint(core::Number(requests[event.slot].id.client));
    if (!ComesThrough(event, client, event.to, requests)) return false;
    NoteArrival(requests[event.slot], client, event.to);
    if (!IsTaken(event, client, requests, observer)) return false;
    if (causes_) RecordDelivery(event);
    const auto packet = std::move(requests[event.slot]);
    requests.Free(event.slot);
    ++physics_.network.counts().delivered;
    Absorb(event, core::Number(packet.id.client));
    digest_.Absorb(packet.request);
    Note(observer, [&] {
      return EntrySource{
          .kind = Entry::Kind::kRequest, .node = event.to, .value = ValueAt(packet.request), .request = packet.id};
    });
    if (settling()) observer.OnEngineFact(core::NodeId{event.to}, facts::LateRequest{});
    RunNode(event.to, observer, [&](N& n, core::Env<N>& env) {
      FAULTLINE_HANDLER(event.to, core::crashes::kRequests, n.On(packet.id, packet.request, env));
    });
    return true;
  }

  [[gnu::noinline]] void PostReply(std::uint32_t from, core::RequestId to, typename N::Reply&& reply) {
    const std::uint32_t client = core::Number(to.client);
    if (client >= clients_.size()) return;
    if constexpr (MachineNode<N>) {
      if (config_.MachineOf(to.client)) {
        if (causes_) RecordSend(from, ClientEndpoint(client), &core::internal::AppendAt<typename N::Reply>, &reply);
        const std::uint32_t server = core::Number(reply.node);
        return HandOver(kReply, transport_.replies.Put({to, server, kOnNoLink, std::move(reply)}), client);
      }
    }
    carried_ = core::Exchange{.sequence = to.sequence, .is_answer = true};
    waits_.Sent(*carried_, from, ClientEndpoint(client), physics_);
    SendTo(transport_.replies, from, ClientEndpoint(client), kReply, client, std::move(reply),
           [&](std::uint32_t number, typename N::Reply&& content) {
             return transport_.replies.Put({to, from, number, std::move(content)});
           });
    carried_.reset();
  }

  template <class Observer>
  [[gnu::noinline]] bool Answer(const Event& event, Observer& observer) {
    auto& replies = transport_.replies;
    if (!ComesThrough(event, replies[event.slot].from, ClientEndpoint(event.to), replies)) return false;
    if (causes_) RecordDelivery(event);
    const auto packet = std::move(replies[event.slot]);
    replies.Free(event.slot);
    ++physics_.network.counts().delivered;
    Absorb(event, packet.from);
    digest_.Absorb(packet.reply);
    Note(observer, [&] {
      return EntrySource{
          .kind = Entry::Kind::kReply, .node = packet.from, .value = DetailAt(packet.reply), .request = packet.id};
    });
    Client& client = clients_[event.to];
    if (!client.waiting || packet.id.sequence != client.sequence) return true;  // it has timed out
    NoteArrival(packet, packet.from, ClientEndpoint(event.to));
    const bool served = Served(packet.reply);
    if constexpr (MarksSessions<N>) client.mark = core::ClientsOf<N>::MarkAfter(client.mark, packet.reply);
    if (served) AnnounceReturned(packet.id, packet.from, packet.reply, observer);
    if constexpr (core::ServesCalls<N> && requires { observer.calls(); })
      observer.calls().End(packet.id, packet.reply, core::NodeId{packet.from});
    Hands<Observer> hands(*this, observer);
    if constexpr (MachineNode<N>) {
      if (packet.reply.failed()) TellFailed(packet.id, hands);
    }
    EndRequest(packet.id, packet.from, served, hands);
    return true;
  }

  static bool Served(const typename N::Reply& reply) {
    if constexpr (MachineNode<N>) {
      return reply.ok();
    } else if constexpr (core::ServesCalls<N>) {
      return reply.is_served();
    } else {
      return !core::IsRefusal<N>(reply);
    }
  }

  template <class Observer>
  void AnnounceInvoked(core::RequestId id, std::uint32_t to, const typename N::Request& request, Observer& observer) {
    if constexpr (facts::DescribesRequests<N>) {
      std::optional<facts::Invoked> invoked = core::ClientsOf<N>::Describe(request);
      clients_[core::Number(id.client)].function.reset();
      if (!invoked) return;
      NoteKind(id.client, invoked->function == facts::Operation::kRead);
      invoked->request = id;
      invoked->target = core::NodeId{to};
      invoked->at = physics_.now;
      clients_[core::Number(id.client)].function = invoked->function;
      observer.OnEngineFact(EndpointOf(id.client), *invoked);
    }
  }

  // For a write, reports only that it took effect and drops any value in the reply.
  template <class Observer>
  void AnnounceReturned(core::RequestId id, std::uint32_t from, const typename N::Reply& reply, Observer& observer) {
    if constexpr (facts::DescribesRequests<N>) {
      const std::optional<facts::Operation> function = clients_[core::Number(id.client)].function;
      if (!function) return;
      facts::Returned returned = core::ClientsOf<N>::Describe(reply);
      returned.request = id;
      if (function == facts::Operation::kWrite) returned.value.reset();
      returned.replica = core::NodeId{from};
      returned.at = physics_.now;
      observer.OnEngineFact(EndpointOf(id.client), returned);
    }
  }

  typename N::Config config_;
  ReviseConfig<typename N::Config> revise_ = nullptr;
  core::List<typename N::Config> revised_;  // by node; empty until a parameter changes
  core::Mutation mutation_;
  std::vector<core::Host<N>> hosts_;
  std::vector<Timers<typename N::Timer>> timers_;
  Transport<N> transport_;
  std::array<std::uint64_t, std::variant_size_v<typename N::Fact>> announced_{};
  Usage usage_;
  core::Effects<N> effects_;                 // empty between steps
  core::List<facts::SpanCarried> manifest_;  // likewise
  Event popped_{};                           // a member, so that it survives a crash
  ReplayCache<N> replays_;
  [[no_unique_address]] internal::Forks<std::copyable<N>> forks_;
};

}  // namespace sim
