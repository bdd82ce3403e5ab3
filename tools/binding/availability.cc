#include "tools/binding/availability.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <tuple>

#include "invariants/invariant.h"
#include "invariants/traits.h"
#include "protocols/core/check.h"
#include "protocols/core/facts/workload_facts.h"
#include "sim/run.h"

namespace tools {
namespace {

// As on a panel (invariants/panel.cc), a later violation is reported only if it has a higher rank.
auto RankOfViolation(const sim::Plan& plan, const std::string& monitor) {
  const bool is_backstop = monitor != plan.violates && invariants::HasTraits(monitor, invariants::kBackstop);
  const bool is_gap = std::ranges::count(plan.known_gaps, monitor, &sim::KnownGap::monitor) > 0;
  return std::tuple(monitor == plan.until, !is_backstop, !is_gap);
}

void TellSuccesses(const sim::Plan& plan, const sim::RequestCounts& requests, invariants::Monitor& monitor) {
  for (const sim::Caveat& caveat : plan.caveats) {
    if (caveat.kind == sim::Caveat::Kind::kExcuse && std::ranges::count(caveat.monitors, kAvailability) > 0)
      monitor.excuse = caveat.text;
  }
  const std::uint64_t ended = requests.answered + requests.refused + requests.timed_out;
  invariants::Story tell(monitor);
  tell(core::Number(facts::kNobody),
       facts::SuccessesCounted{requests.answered, ended, plan.availability->parts_per_billion});
}

}  // namespace

bool TakesRequests(const sim::Report& report) {
  return report.requests && std::ranges::any_of(report.monitors, [](const sim::MonitorReport& monitor) {
           return invariants::HasTraits(monitor.name, invariants::kOfHealedCore | invariants::kOfService);
         });
}

absl::Status AvailabilityJudge::Finish(const sim::Plan& plan, sim::Report& report) const {
  CHECK(plan.availability.has_value());
  if (!TakesRequests(report))
    return absl::InvalidArgumentError("expect.availability: " + plan.protocol + " takes no requests from clients");
  const std::string name(kAvailability);
  const std::unique_ptr<invariants::Monitor> monitor = invariants::Find(name)->make();
  if (is_closing_ && report.cut_short.empty()) TellSuccesses(plan, *report.requests, *monitor);
  // If the scenario names the invariant, the run has listed it as not applicable.
  std::erase_if(report.monitors, [&](const sim::MonitorReport& listed) { return listed.name == name; });
  sim::internal::ReportMonitor(name, monitor->judged, monitor->violation, monitor->undecided, "", {}, report);
  std::ranges::sort(report.monitors, {}, &sim::MonitorReport::name);
  const bool is_reported =
      !report.violation || RankOfViolation(plan, name) > RankOfViolation(plan, report.violation->monitor);
  if (!monitor->violation.empty() && is_reported)
    report.violation = sim::Violation{name, report.events, report.simulated, {}, monitor->violation, {}, monitor->kind};
  return absl::OkStatus();
}

}  // namespace tools
