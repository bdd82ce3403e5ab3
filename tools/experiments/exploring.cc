#include "tools/experiments/exploring.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "invariants/traits.h"
#include "scenarios/swarm/swarm_open_tiers.h"
#include "sim/fault.h"

namespace tools {
namespace {

constexpr std::uint64_t kOneTypedSeedIn = 10;

// Whether the fault may stop an application, or make the backend reject its spans for good.
bool MayDropSpans(const sim::FaultPlan& fault) {
  const int kind = sim::FindFaultKind(fault.kind);
  if (kind < 0) return false;
  const sim::FaultTraits& traits = sim::FaultKinds()[static_cast<std::size_t>(kind)]->traits;
  const auto has_applications = [](const std::string& target) {
    return target.starts_with("application") || target.starts_with("zone:");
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

// Only an exporter that sends straight to the backend, and never gives up, outlasts every outage.
bool CanDeliverAll(const scenarios::LoadedScenario& drawn) {
  if (!drawn.traces || drawn.traces->topology) return false;
  const scenarios::ExporterPlan& exporter = drawn.traces->exporter;
  const bool is_patient = exporter.give_up == core::Duration{} && exporter.deadline == core::Duration{};
  return is_patient && QueueHoldsAll(*drawn.traces, drawn.plan.storm) &&
         std::ranges::none_of(drawn.plan.faults, MayDropSpans);
}

void LeaveOut(std::string_view invariant, scenarios::LoadedScenario& drawn) {
  if (std::ranges::count(drawn.plan.without, invariant) > 0) return;
  drawn.plan.without.emplace_back(invariant);
  drawn.proto.mutable_expect()->add_without(std::string(invariant));
}

// Without a limit, their audit excuses each span that a fault destroys, and no other. But a limit above 0 may allow for
// programs that sample on purpose.
void LiftLimitOfPrograms(scenarios::LoadedScenario& drawn) {
  constexpr std::uint32_t kAll = 1'000'000'000;
  std::optional<sim::Ratio>& limit = drawn.plan.max_dropped;
  if (!limit) return;
  limit = limit->parts_per_billion == 0 ? std::nullopt : std::optional(sim::Ratio{kAll});
  drawn.proto.mutable_expect()->set_max_dropped(limit ? "100%" : "");
}

}  // namespace

// A scenario that expects a violation shows one known cause. Drawn faults could only hide that cause, or find its other
// symptoms.
bool RunsAsTyped(const scenarios::LoadedScenario& explored, std::uint64_t seed) {
  return !explored.plan.violates.empty() || seed % kOneTypedSeedIn == 1;
}

std::optional<scenarios::LoadedScenario> AsTyped(const scenarios::LoadedScenario& explored) {
  scenarios::Scenario typed = explored.proto;
  typed.mutable_swarm()->clear_explore();
  if (!explored.has_own_swarm && !typed.swarm().tiers()) typed.clear_swarm();
  absl::StatusOr<scenarios::LoadedScenario> resolved = scenarios::Resolve(std::move(typed), {}, explored.origin);
  if (!resolved.ok()) return std::nullopt;
  sim::Plan& plan = resolved->plan;
  for (const auto& gap : resolved->proto.expect().sooner()) {
    if (!plan.violates.empty()) plan.known_gaps.push_back({gap.monitor(), gap.reason()});
  }
  return *std::move(resolved);
}

void LeaveOutUnreachable(const scenarios::LoadedScenario& explored, scenarios::LoadedScenario& drawn) {
  if (drawn.plan.programs) return LiftLimitOfPrograms(drawn);
  if (drawn.plan.max_dropped && !CanDeliverAll(drawn)) {
    for (const std::string_view name : invariants::NamesWithAny(invariants::kOfLosses)) LeaveOut(name, drawn);
  }
  if (std::ranges::none_of(explored.proto.traces().tiers(), scenarios::SamplesByContent)) return;
  for (const std::string_view name : invariants::NamesWithAny(invariants::kOfLastingDecisions)) {
    if (std::ranges::count(drawn.plan.holds, name) == 0) LeaveOut(name, drawn);
  }
}

}  // namespace tools
