#include "tools/running/exploring.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "invariants/traits.h"
#include "scenarios/swarm/swarm_open_tiers.h"
#include "sim/faults/fault.h"

namespace tools {
namespace {

constexpr std::uint64_t kOneTypedSeedIn = 10;

// Whether the fault may stop an application, or make the backend reject its spans for good.
bool MayDropSpans(const sim::FaultPlan& fault) {
  const int kind = sim::FindFaultKind(fault.kind);
  if (kind < 0) return false;
  const sim::FaultTraits& traits = sim::FaultKinds()[static_cast<std::size_t>(kind)]->traits;
  const auto has_applications = [](const std::string& target) {
    return target == "application" || target == "trigger" || target.starts_with("zone:");
  };
  const bool stops = traits.stop != sim::FaultTraits::Stop::kNone;
  return traits.needs_traces || (stops && std::ranges::any_of(fault.targets, has_applications));
}

// Whether an exporter's queue has room for all spans of the storm, so that an outage of any length drops none.
bool QueueHoldsAll(const scenarios::TracesPlan& traces, core::Duration storm) {
  const scenarios::GeneratedPlan& load = traces.generated;
  if (!traces.source.empty() || load.spans_per_second > 0 || load.every.min <= core::Duration{}) return false;
  std::uint64_t calls = 0;  // of the largest trace
  for (std::uint64_t level = 0, width = 1; level <= load.depth; ++level, width *= load.fan_out) calls += width;
  const auto traces_of_each = static_cast<std::uint64_t>(storm / load.every.min) + 1;
  return traces_of_each * calls <= traces.exporter.max_queue;
}

// Only an exporter that sends straight to the backend, and has many attempts left after the storm, outlasts every
// outage.
bool CanDeliverAll(const scenarios::LoadedScenario& drawn) {
  constexpr int kManyAttempts = 50;
  if (!drawn.traces || drawn.traces->topology) return false;
  const scenarios::ExporterPlan& exporter = drawn.traces->exporter;
  const core::Duration enough = drawn.plan.storm + kManyAttempts * (exporter.timeout + exporter.max_backoff);
  const auto allows = [enough](core::Duration limit) { return limit == core::Duration{} || limit >= enough; };
  const bool is_patient =
      allows(exporter.give_up) && allows(exporter.deadline) && !exporter.one_endpoint && !exporter.regional;
  return is_patient && QueueHoldsAll(*drawn.traces, drawn.plan.storm) &&
         std::ranges::none_of(drawn.plan.faults, MayDropSpans);
}

// Edits a copy of a drawn scenario.
class Limits {
 public:
  explicit Limits(const scenarios::LoadedScenario& drawn) : drawn_(drawn), edited_(drawn.proto) {}

  void LiftOnLosses() {
    const std::optional<sim::Ratio>& limit = drawn_.plan.max_dropped;
    if (!limit || (!drawn_.plan.programs && CanDeliverAll(drawn_))) return;
    Note("expect.max_dropped");
    if (!drawn_.plan.programs) return LeaveOut(invariants::kOfLosses);
    // Without a limit, the audit of programs excuses each span that a fault destroys, and no other. But a limit above 0
    // may allow for programs that sample on purpose.
    expect().set_max_dropped(limit->parts_per_billion == 0 ? "" : "100%");
  }

  // These limits were chosen for the typed faults and timers.
  void LiftOnService() {
    const auto& typed = drawn_.proto.expect();
    if (!typed.availability().empty()) Note("expect.availability");
    if (!typed.max_spread().empty()) Note("expect.max_spread");
    if (!typed.max_median_spread().empty()) Note("expect.max_median_spread");
    if (typed.max_messages_per_operation() > 0) Note("expect.max_messages_per_operation");
    if (!drawn_.proto.run().serve_within().empty()) Note("run.serve_within");
    if (!typed.max_duplicated().empty()) Note("expect.max_duplicated");
    if (!typed.max_partial_traces().empty()) Note("expect.max_partial_traces");
    if (!typed.max_delay().empty()) Note("expect.max_delay");
    if (!typed.downstream_availability().empty()) Note("expect.downstream_availability");
    expect().clear_max_delay();
    expect().clear_delay_until();
    expect().clear_delay_share();
    expect().clear_downstream_availability();
    expect().clear_max_duplicated();
    expect().clear_max_partial_traces();
    expect().clear_availability();
    expect().clear_max_spread();
    expect().clear_max_median_spread();
    expect().clear_max_messages_per_operation();
    if (edited_.has_run()) edited_.mutable_run()->clear_serve_within();
  }

  void LiftOnDecisions() {
    for (const std::string_view name : invariants::NamesWithAny(invariants::kOfLastingDecisions)) {
      if (std::ranges::count(drawn_.plan.holds, name) > 0) continue;
      expect().add_without(std::string(name));
      notes_.push_back({"traces.tiers", std::string(name) + " is checked only in the seeds that run as typed, since a "
                                                            "sampler forgets its decisions in a crash"});
    }
  }

  [[nodiscard]] const scenarios::Scenario& edited() const { return edited_; }
  [[nodiscard]] const std::vector<sim::Note>& notes() const { return notes_; }

 private:
  faultline::scenarios::Expect& expect() { return *edited_.mutable_expect(); }
  void LeaveOut(invariants::Traits traits) {
    for (const std::string_view name : invariants::NamesWithAny(traits)) expect().add_without(std::string(name));
  }
  void Note(const char* field) {
    notes_.push_back({field, "not checked where drawn faults put it out of reach; one seed in ten runs as typed"});
  }

  const scenarios::LoadedScenario& drawn_;
  scenarios::Scenario edited_;
  std::vector<sim::Note> notes_;
};

}  // namespace

// A scenario that expects a violation shows one known cause. Drawn faults could only hide that cause, or find its other
// symptoms.
bool RunsAsTyped(const scenarios::LoadedScenario& explored, std::uint64_t seed) {
  return !explored.plan.violates.empty() || seed % kOneTypedSeedIn == 1;
}

std::uint64_t TypedSeedNear(std::uint64_t seed) { return seed - seed % kOneTypedSeedIn + 1; }

std::optional<sim::Note> NoteIfUndrawn(const scenarios::LoadedScenario& explored,
                                       const scenarios::LoadedScenario& drawn) {
  if (drawn.proto.faults_size() != explored.proto.faults_size()) return std::nullopt;
  scenarios::Scenario typed = explored.proto, made = drawn.proto;
  typed.clear_swarm();
  typed.mutable_cluster()->clear_nodes();
  made.mutable_cluster()->clear_nodes();
  if (typed.SerializeAsString() != made.SerializeAsString()) return std::nullopt;
  return sim::Note{"swarm.explore",
                   "drew nothing, since the spans leave a link no room for further faults; this seed runs as typed"};
}

std::optional<scenarios::LoadedScenario> AsTyped(const scenarios::LoadedScenario& explored) {
  scenarios::Scenario typed = explored.proto;
  typed.mutable_swarm()->clear_explore();
  if (!explored.has_own_swarm && !typed.swarm().tiers()) typed.clear_swarm();
  if (explored.is_pooled_to_explore) typed.mutable_expect()->clear_pooled();
  absl::StatusOr<scenarios::LoadedScenario> resolved = scenarios::Resolve(std::move(typed), {}, explored.origin);
  if (!resolved.ok()) return std::nullopt;
  sim::Plan& plan = resolved->plan;
  for (const auto& gap : resolved->proto.expect().sooner()) {
    if (!plan.violates.empty()) plan.known_gaps.push_back({gap.monitor(), gap.reason()});
  }
  return *std::move(resolved);
}

std::vector<sim::Note> LeaveOutUnreachable(const scenarios::LoadedScenario& explored,
                                           scenarios::LoadedScenario& drawn) {
  Limits limits(drawn);
  limits.LiftOnLosses();
  limits.LiftOnService();
  if (std::ranges::any_of(explored.proto.traces().tiers(), scenarios::SamplesByContent)) limits.LiftOnDecisions();
  if (limits.notes().empty()) return {};
  absl::StatusOr<scenarios::LoadedScenario> lifted = scenarios::Resolve(limits.edited(), {}, drawn.origin);
  if (!lifted.ok()) return {};  // its list `without` is full
  drawn = *std::move(lifted);
  return limits.notes();
}

}  // namespace tools
