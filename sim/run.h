// Run: one world with its passive observers: monitors, recording, limits.
//
// A run stops at the first violation, at the end of the plan, when the event budget is used up, or on request. It
// returns a Report.
//
// With `keep_going`, a violation does not end the run: each monitor checks to the end and keeps its first violation.
// Later violations mean less, because one broken guarantee breaks those that depend on it. They still show which
// invariants failed in that run. The reported violation is the first that is not a known gap, or else the first.
//
// With `Plan::settles_until_done`, a run that would end with work pending gets more time (more_time.h). Copies of the
// monitors show whether it would, so a run that needs no more time is the same as with a fixed `settle`.
//
// With `Plan::until`, the run continues until that monitor is violated. Other violations count only if it never is.
#pragma once

#include <atomic>
#include <concepts>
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

#include "protocols/core/check.h"
#include "protocols/core/likely.h"
#include "protocols/core/state_name.h"
#include "protocols/core/text.h"
#include "sim/engine/world.h"
#include "sim/observers/node_outputs.h"
#include "sim/observers/span_search.h"
#include "sim/observers/trail.h"
#include "sim/plan.h"
#include "sim/report.h"
#include "sim/run_options.h"

namespace sim {

namespace internal {
// The recording of a run.
struct Recorder {
  const RunOptions& options;
  std::vector<std::string> lines{};
  std::vector<Entry> entries{};  // those that the timeline has not taken yet

  void Add(std::uint64_t event, core::Duration now, Entry entry);
  void Add(std::uint64_t event, core::Duration now, const EntrySource& source);
};
}  // namespace internal

// Passes facts to a panel of monitors and, if requested, records a line for each event. `Panel` has OnFact and
// OnEngineFact, like a world's observer, and OnTime if it needs the time.
template <class Panel>
class Watcher {
 public:
  static constexpr bool kWantsManifests = true;

  Watcher(Panel& panel, const RunOptions& options) : panel_(panel), options_(options) {}

  template <class Fact>
  void OnFact(core::NodeId node, const Fact& fact) {
    panel_.OnFact(node, fact);
  }
  // A world visits each fact anyway, and then passes the alternative that it found. A panel asks for that by naming
  // itself as `Visited`, so a derived panel that replaces OnFact still receives every fact there.
  static constexpr bool kTakesAlternatives = requires { requires std::same_as<typename Panel::Visited, Panel>; };
  template <class F>
  void OnAlternative(core::NodeId node, std::size_t index, const F& f) {
    panel_.OnAlternative(node, index, f);
  }
  void OnEngineFact(core::NodeId node, const facts::Engine& fact) { panel_.OnEngineFact(node, fact); }
  // Such a panel may also take spans by shortcuts. OnStored takes the SpanStored facts at the front of `announced`, and
  // returns their number, or 0 if it wants them one by one.
  static constexpr bool kTakesSpans = kTakesAlternatives && requires { &Panel::OnCarried; };
  void OnCarried(core::NodeId node, std::span<const facts::SpanCarried> spans) requires kTakesSpans {
    panel_.OnCarried(node, spans);
  }
  template <class Fact>
  std::size_t OnStored(core::NodeId node, std::span<const Fact> announced) {
    return panel_.OnStored(node, announced);
  }
  void OnTime(core::TrueTime now) requires requires(Panel& panel) { panel.OnTime(now); }
  { panel_.OnTime(now); }

  // The source of the requests to nodes that take core::ClientCall.
  auto& calls() requires requires(Panel& panel) { panel.calls(); }
  { return panel_.calls(); }
  // See world.h.
  auto& steps() requires requires(Panel& panel) { panel.witness_of_steps(); }
  { return panel_.witness_of_steps(); }
  // A line about event number `event`, which happens at `now`.
  template <class MakeText>
  void Note(std::uint64_t event, core::Duration now, MakeText&& make) {
    if (core::Rarely(options_.record) && event >= options_.record_from_event)
      AddLine(event, now, std::forward<MakeText>(make));
  }

  // False: Note does nothing.
  bool records() const { return options_.record; }

  std::vector<std::string>& lines() { return recorder_.lines; }
  internal::Recorder& recorder() { return recorder_; }

 private:
  // Kept out of line, so that the usual run without a recording pays nothing for formatting. It takes `make` by
  // value, so that its captures need not be in memory.
  template <class MakeText>
  [[gnu::cold, gnu::noinline]] void AddLine(std::uint64_t event, core::Duration now, MakeText make) {
    if constexpr (requires { make.entry(); }) {
      recorder_.Add(event, now, make.make());
    } else {
      recorder_.Add(event, now, Entry{.content = make()});
    }
  }

  Panel& panel_;
  const RunOptions& options_;
  internal::Recorder recorder_{options_};
};

namespace internal {

std::vector<FaultReport> ReportFaults(const std::vector<ActiveFault>& windows, const Physics& physics);
std::vector<FaultWindow> ReportWindows(const std::vector<ActiveFault>& windows, core::Duration now);
void ReportMonitor(const std::string& name, std::uint64_t judged, const std::string& violation,
                   const std::string& undecided, std::string_view no_occasion, core::Duration settle_needed,
                   Report& report);

// A scenario that waits for a violation must get it before an alarm ends the run. Returns the only invariant that keeps
// its alarm, which may be none (""). Unset: all do.
std::optional<std::string> OnlyAlarmOf(const Plan& plan);

// The monitor whose violation counts.
struct Broken {
  const std::string* name = nullptr;  // null: there is none
  const std::string* violation = nullptr;
  core::NodeId node{};
  std::uint32_t kind = 0;
  const core::Details* details = nullptr;
};

// A world and its panel with their types erased, so that the run loop (Drive) is compiled once.
class Watched {
 public:
  virtual Engine& engine() = 0;
  virtual const StructType& node_type() const = 0;
  virtual const void* node(std::uint32_t number) const = 0;
  virtual std::string_view StateName(std::uint32_t number) const = 0;
  [[nodiscard]] virtual NodeOutputs Outputs(std::uint32_t number, std::uint64_t first_record) const = 0;
  virtual void Start() = 0;
  // Runs at least one step: up to event number `last`, or until `broken()` changes. False: the plan has ended.
  virtual bool StepTo(std::uint64_t last) = 0;
  virtual void CountInterrupted() = 0;
  virtual void Abandon(std::uint32_t node) = 0;

  virtual Broken broken() const = 0;
  virtual bool GoesOn() const = 0;
  virtual void JudgeVitals() = 0;
  virtual void JudgeEnd() = 0;
  // Like JudgeEnd and ReportMonitors, but changes no monitor.
  virtual void PreviewEnd(std::uint32_t nodes, Report& report) = 0;
  virtual void SettleLonger(const SettlePhase& next) = 0;
  virtual bool BeginsClosing() = 0;

  virtual std::vector<std::pair<std::string, std::uint64_t>> Announced() const = 0;
  [[nodiscard]] virtual std::vector<ProtocolPart> Parts() const = 0;
  [[nodiscard]] virtual const core::ProbeList& probes() const = 0;
  // These two find nothing unless the nodes can search for a span (span_search.h).
  [[nodiscard]] virtual SpanPlaces Seek(std::uint32_t node, const core::Fingerprint& span, std::uint64_t first_record,
                                        bool in_fields) const = 0;
  [[nodiscard]] virtual std::string_view TypeWith(const void* message, const core::Fingerprint& span) const = 0;
  virtual std::optional<Effort> Measured() const = 0;
  [[nodiscard]] virtual std::optional<std::uint64_t> StoredBytes() const = 0;
  [[nodiscard]] virtual std::optional<std::uint64_t> BytesBetweenRegions() const = 0;
  virtual Recorder& recorder() = 0;
  virtual void ReportMonitors(std::uint32_t nodes, Report& report) = 0;
  virtual std::string WhyAbsent(const std::string& monitor) const = 0;
  [[nodiscard]] virtual std::span<const Silenced> silenced() const = 0;

  std::optional<std::uint32_t> crashed;  // this node is half changed, so observers must not read it

 protected:
  ~Watched() = default;
};

Report Drive(Watched& watched, const Plan& plan, Shape shape, const RunOptions& options);

template <class N, class Panel>
class WatchedWorld final : public Watched {
 public:
  WatchedWorld(const std::shared_ptr<const Plan>& plan, const typename N::Config& config, Shape shape, Panel& panel,
               const RunOptions& options, ReviseConfig<typename N::Config> revise)
      : world_(plan, config, shape, options.seed, options.mutation), panel_(panel), watcher_(panel, options) {
    world_.AllowRevisions(revise);
    if (options.measure) world_.Measure(plan->patience);
    if (options.has_measures && plan->regions.size() > 1) world_.CountBytesBetweenRegions();
  }

  Engine& engine() override { return world_; }
  const StructType& node_type() const override { return TypeOf<N>::kValue; }
  const void* node(std::uint32_t number) const override { return &world_.hosts()[number].node; }
  std::string_view StateName(std::uint32_t number) const override {
    return core::StateNameOf(world_.hosts()[number].node, world_.config(), core::NodeId{number});
  }
  [[nodiscard]] NodeOutputs Outputs(std::uint32_t number, std::uint64_t first_record) const override {
    if constexpr (MachineNode<N>) {
      return {};
    } else {
      return OutputsOf(world_.hosts()[number], world_.timers(number), first_record);
    }
  }
  void Start() override { world_.Start(watcher_); }
  bool StepTo(std::uint64_t last) override {
    core::CheckContext& context = core::ThisThreadsCheckContext();
    const auto* const before = panel_.broken();
    do {
      if (!world_.Step(watcher_)) return false;
      context.event = world_.events();
      if (world_.HasNewLapse()) WithdrawLapsed();
      if (core::Rarely(panel_.IsAlarmDue())) TellHealth();
      if constexpr (MachineNode<N>) {
        if (!world_.cut_short().empty()) break;
      }
    } while (world_.events() < last && panel_.broken() == before);
    return true;
  }
  void CountInterrupted() override { world_.CountInterrupted(); }
  void Abandon(std::uint32_t node) override { world_.Abandon(node); }

  Broken broken() const override {
    const auto* seat = panel_.broken();
    if (seat == nullptr) return {};
    return {&seat->name, &seat->monitor->violation, panel_.broken_at(), seat->monitor->kind, &seat->monitor->details};
  }
  bool GoesOn() const override { return panel_.GoesOn(); }
  void JudgeVitals() override {
    panel_.OnEngineFact(facts::kNobody, world_.Vitals());
    world_.TellBacklogs(panel_);
  }
  void JudgeEnd() override { panel_.AtEnd(); }
  void PreviewEnd(std::uint32_t nodes, Report& report) override {
    panel_.PreviewEnd([&](const std::string& name, const auto& monitor) { AddMonitor(name, monitor, nodes, report); });
  }
  void SettleLonger(const SettlePhase& next) override { world_.SettleLonger(next, watcher_); }
  bool BeginsClosing() override { return world_.BeginsClosing(watcher_); }

  std::vector<std::pair<std::string, std::uint64_t>> Announced() const override { return world_.Announced(); }
  [[nodiscard]] std::vector<ProtocolPart> Parts() const override { return world_.Parts(); }
  [[nodiscard]] const core::ProbeList& probes() const override { return core::ProbesOf<N>(); }
  [[nodiscard]] SpanPlaces Seek(std::uint32_t node, const core::Fingerprint& span, std::uint64_t first_record,
                                bool in_fields) const override {
    return PlacesOfSpan(world_.hosts()[node], span, first_record, in_fields);
  }
  [[nodiscard]] std::string_view TypeWith(const void* message, const core::Fingerprint& span) const override {
    return TypeWithSpan<N>(*static_cast<const typename N::Message*>(message), span);
  }
  std::optional<Effort> Measured() const override { return world_.Measured(); }
  [[nodiscard]] std::optional<std::uint64_t> StoredBytes() const override { return world_.StoredBytes(); }
  [[nodiscard]] std::optional<std::uint64_t> BytesBetweenRegions() const override {
    return world_.bytes_between_regions();
  }
  Recorder& recorder() override { return watcher_.recorder(); }
  void ReportMonitors(std::uint32_t nodes, Report& report) override {
    report.monitors.reserve(panel_.seats().size());
    for (const auto& seat : panel_.seats()) AddMonitor(seat.name, *seat.monitor, nodes, report);
  }
  std::string WhyAbsent(const std::string& monitor) const override { return panel_.WhyAbsent(monitor); }
  [[nodiscard]] std::span<const Silenced> silenced() const override { return panel_.silenced(); }

 private:
  template <class Monitor>
  static void AddMonitor(const std::string& name, const Monitor& monitor, std::uint32_t nodes, Report& report) {
    ReportMonitor(name, monitor.judged, monitor.violation, monitor.undecided, monitor.NoOccasion(nodes),
                  monitor.details.settle_needed, report);
    const bool is_final = !monitor.violation.empty() && monitor.details.work == core::Details::Work::kNone;
    if (!is_final) report.monitors.back().work = monitor.work;
    report.monitors.back().is_hopeless = monitor.violation.empty() && monitor.details.is_hopeless;
  }
  [[gnu::cold, gnu::noinline]] void WithdrawLapsed() {
    for (const Exclusion& lapsed : world_.Lapsed()) panel_.Withdraw(lapsed.fact);
  }
  [[gnu::noinline]] void TellHealth() { panel_.OnHealth(world_.Health()); }

  World<N> world_;
  Panel& panel_;
  Watcher<Panel> watcher_;
};

}  // namespace internal

// Runs a plan over nodes of type N. `Panel` checks the invariants; see invariants/invariant.h. `revise` is for plans in
// which an operator changes parameters. It is always emitted, so that tests can link a binding's copy (RUN_OF_PROGRAM).
template <core::Node N, class Panel>
[[gnu::cold, gnu::noinline, gnu::used]] Report Run(const std::shared_ptr<const Plan>& plan,
                                                   const typename N::Config& config, Shape shape, Panel& panel,
                                                   const RunOptions& options,
                                                   ReviseConfig<typename N::Config> revise = nullptr) {
  core::ThisThreadsCheckContext() = {options.seed, 0};
  if (!plan->until.empty()) panel.GoOnTo(plan->until);
  panel.Expect(plan->violates);
  for (const KnownGap& gap : plan->known_gaps) panel.GoPast(gap.monitor);
  for (const Caveat& caveat : plan->caveats) {
    if (caveat.kind == Caveat::Kind::kExcuse) panel.Excuse(caveat.monitors, caveat.text);
  }
  for (const std::string_view name : plan->without) panel.Excuse({&name, 1}, "it is in expect.without");
  if (const std::optional<std::string> only = internal::OnlyAlarmOf(*plan)) panel.KeepAlarmOf(*only);
  internal::WatchedWorld<N, Panel> watched(plan, config, shape, panel, options, revise);
  return internal::Drive(watched, *plan, shape, options);
}

}  // namespace sim
