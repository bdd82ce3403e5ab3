// Verdict: whether a run came out as its scenario expects.
//
// `expect.violates: X` requires X to be the first violation. Any other violation is unexpected, whatever `expect.holds`
// lists. That list names the monitors that must make checks and hold; the others may be inconclusive.
//
// Without a list, all monitors are required, except those with "no occasion": the situation that they check did not
// arise, and need not in a correct run. This exception does not apply if faults were planned and none had an effect,
// since the run then did not test the scenario.
//
// Progress is not required if too few nodes have intact disks, or if the configuration cannot serve all clients
// (`Report::excused`). Progress monitors may then be inconclusive, and all others must still hold.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "sim/plan.h"
#include "sim/report.h"

namespace tools {

// Records that some clients cannot be served because of `why`; empty: all can. A violation for an unanswered client
// then proves nothing, and becomes inconclusive with that reason. Every other violation is kept.
void Excuse(const std::string& why, sim::Report& report);
// Like Excuse, when possibly no client at all can be served. A run that such a violation ended counts as cut short.
void ExcuseService(const std::string& why, sim::Report& report);

// Sets `outcome` and `as_expected` from the monitors, the violation and `cut_short`. Leaves `no_occasion` set only on
// monitors that were not required to make checks.
void Judge(const sim::Plan& plan, sim::Report& report);

// Call after Judge. A missing expected violation is a failure if its monitor made checks, and inconclusive otherwise.
int ExitCodeOf(const sim::Plan& plan, const sim::Report& report);

// Whether the run's first violation was of this monitor. False if the run could not be made.
inline bool Violates(const sim::Report& report, const std::string& monitor) {
  return report.violation && report.violation->monitor == monitor;
}
inline bool Violates(const absl::StatusOr<sim::Report>& report, const std::string& monitor) {
  return report.ok() && Violates(*report, monitor);
}

}  // namespace tools
