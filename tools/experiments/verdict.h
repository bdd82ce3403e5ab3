// Verdict: whether a run came out as its scenario expects.
//
// `expect.violates: X` wants X to be the first violation. Any other violation
// is unexpected, whatever `expect.holds` lists: the list says which monitors
// must have judged something and hold; the others may be inconclusive. Without
// a list that is all of them, but for those that had no occasion: what they judge
// did not happen, and need not in a correct run. If faults were to strike and none had
// an effect, the run was not the experiment, and that excuse does not count.
//
// Where too few nodes can trust their disks, or the configuration cannot serve all clients (`Report::excused`),
// nobody is owed progress: monitors of progress may then be inconclusive, and every other one must still hold.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "sim/plan.h"
#include "sim/report.h"

namespace tools {

// Some clients cannot be served because of `why`. If the violation is that one got no answer, it has shown nothing, and
// says why. Every other violation stands. Empty: all can be served.
void Excuse(const std::string& why, sim::Report& report);
// Likewise where no client at all may be served. A run that this has ended is cut short.
void ExcuseService(const std::string& why, sim::Report& report);

// Sets `outcome` and `as_expected` from the monitors, the violation and `cut_short`, and of the monitors
// `no_occasion`, which is left to those that need not have judged.
void Judge(const sim::Plan& plan, sim::Report& report);

// Of a judged report. A planted bug that its monitor looked for and did not
// find is a failure; one that nobody looked for is inconclusive.
int ExitCodeOf(const sim::Plan& plan, const sim::Report& report);

// Whether this monitor was the first that a run violated; and whether there was a run at all.
inline bool Violates(const sim::Report& report, const std::string& monitor) {
  return report.violation && report.violation->monitor == monitor;
}
inline bool Violates(const absl::StatusOr<sim::Report>& report, const std::string& monitor) {
  return report.ok() && Violates(*report, monitor);
}

}  // namespace tools
