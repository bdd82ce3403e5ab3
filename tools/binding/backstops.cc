#include "tools/binding/backstops.h"

#include <algorithm>
#include <string>

#include "invariants/invariant.h"
#include "sim/liveness/calm.h"
#include "sim/liveness/time_bounds.h"

namespace tools {
namespace backstops {
namespace {

// These invariants get their facts in any run, but a bound in them only under an assumption.
const sim::Assumption* BrokenForBound(const std::string& name, const sim::Plan& plan) {
  if (name == "served-share") return sim::BrokenForServedShare(plan);
  if (name != "majority-serves") return nullptr;
  const sim::Assumption* const broken = sim::BrokenForService(plan);
  return broken != nullptr ? broken : sim::FirstBroken(plan, {&sim::kFewEndpoints});
}

}  // namespace
}  // namespace backstops

void DropIdleBackstops(const sim::Plan& plan, sim::Report& report) {
  std::erase_if(report.monitors, [&](const sim::MonitorReport& monitor) {
    const std::string& name = monitor.name;
    if (monitor.outcome == sim::Outcome::kHolds) return false;
    const sim::Assumption* const broken = monitor.judged == 0 ? backstops::BrokenForBound(name, plan) : nullptr;
    if (broken == nullptr && !invariants::HasTraits(name, invariants::kBackstop)) return false;
    const bool is_named = name == plan.violates || name == plan.until || std::ranges::count(plan.holds, name) > 0;
    const bool is_reported = report.violation && report.violation->monitor == name;
    if (is_named || is_reported) return false;
    if (monitor.outcome != sim::Outcome::kViolated) report.not_judged.push_back({name, broken});
    return true;
  });
}

}  // namespace tools
