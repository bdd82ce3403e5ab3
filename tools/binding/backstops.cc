#include "tools/binding/backstops.h"

#include <algorithm>
#include <string>

#include "invariants/invariant.h"

namespace tools {

void DropIdleBackstops(const sim::Plan& plan, sim::Report& report) {
  std::erase_if(report.monitors, [&](const sim::MonitorReport& monitor) {
    const std::string& name = monitor.name;
    if (monitor.outcome == sim::Outcome::kHolds || !invariants::HasTraits(name, invariants::kBackstop)) return false;
    const bool is_named = name == plan.violates || name == plan.until || std::ranges::count(plan.holds, name) > 0;
    const bool is_reported = report.violation && report.violation->monitor == name;
    if (is_named || is_reported) return false;
    if (monitor.outcome != sim::Outcome::kViolated) report.not_judged.push_back({name});
    return true;
  });
}

}  // namespace tools
