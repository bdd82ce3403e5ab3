#include "tools/binding/backstops.h"

#include <algorithm>
#include <cstdint>
#include <string_view>

#include "invariants/invariant.h"
#include "protocols/core/facts/coordination_facts.h"
#include "protocols/core/facts/read_facts.h"
#include "protocols/core/params.h"
#include "sim/fault.h"
#include "sim/liveness/calm.h"

namespace tools {
namespace {

// How much this parameter of a fault may change the rate of a monotonic clock, in parts per billion.
std::uint64_t DriftByParameter(const sim::FaultParameter& parameter, const std::vector<core::Parameter>& given) {
  const auto set = std::ranges::find(given, parameter.name, &core::Parameter::key);
  std::string_view value = set == given.end() ? parameter.fallback : set->value;
  if (parameter.steady != sim::kMostDrift) return value == parameter.steady ? 0 : sim::Ratio::kBillion;
  if (const std::size_t dots = value.find(".."); dots != std::string_view::npos) value.remove_prefix(dots + 2);
  return core::ParsePartsPerBillion(value).value_or(sim::Ratio::kBillion);
}

// Faults of different kinds may affect the same clock.
std::uint64_t DriftOfPlan(const sim::Plan& plan) {
  std::uint64_t sum = plan.clock.max_drift_ppb;
  for (const sim::FaultKind* kind : sim::FaultKinds()) {
    for (const sim::FaultParameter& parameter : kind->parameters) {
      if (parameter.steady.empty()) continue;
      std::uint64_t most = 0;
      const auto look_at = [&](const auto& fault) {
        if (fault.kind == kind->name) most = std::max(most, DriftByParameter(parameter, fault.params));
      };
      std::ranges::for_each(plan.faults, look_at);
      if (plan.windows) std::ranges::for_each(*plan.windows, look_at);
      sum += most;
    }
  }
  return sum;
}

// An operator may shorten the timeout on which a lease relies.
bool KeepsLeaseAssumptions(const sim::Plan& plan) {
  constexpr std::uint64_t kBillionthsPerMillionth = 1000;
  return plan.needs.drift && DriftOfPlan(plan) <= *plan.needs.drift * kBillionthsPerMillionth &&
         sim::Revisions(plan).empty();
}

}  // namespace

void SilenceUnpromised(const sim::Plan& plan, std::vector<invariants::FactTag>& silent) {
  const bool keeps_data = plan.disk.sync && plan.disk.budget != sim::DiskBudget::kUnrestricted;
  if (!keeps_data) silent.push_back(invariants::TagOf<facts::CounterAccessed>());
  if (!keeps_data || !KeepsLeaseAssumptions(plan)) silent.push_back(invariants::TagOf<facts::LeasesHold>());
  if (!keeps_data || !sim::CanBeCalm(plan)) silent.push_back(invariants::TagOf<facts::Calm>());
}

void DropIdleBackstops(const sim::Plan& plan, sim::Report& report) {
  std::erase_if(report.monitors, [&](const sim::MonitorReport& monitor) {
    const std::string& name = monitor.name;
    if (monitor.outcome == sim::Outcome::kHolds || !invariants::HasTraits(name, invariants::kBackstop)) return false;
    const bool is_named = name == plan.violates || name == plan.until || std::ranges::count(plan.holds, name) > 0;
    const bool is_reported = report.violation && report.violation->monitor == name;
    return !is_named && !is_reported;
  });
}

}  // namespace tools
