// Verdict: the one function that decides whether a run came out as its scenario expects. Commands only print it.
//
// A run holds if nothing is violated, and it meets each demand that its plan makes of every run (demands.h).
//
// * `expect.violates: X` requires X to be the first violation. Any other violation is unexpected, unless
//   `expect.known_gaps` names it.
// * Progress is not required if injected faults left too few intact disks (`Report::excused`).
//
// campaign_verdict.h judges many runs.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/plan.h"
#include "sim/report.h"

namespace tools {

struct RunVerdict {
  sim::Outcome outcome = sim::Outcome::kInconclusive;
  int exit_code = 0;
  std::string known_gap{};                   // why the violation is tolerated
  std::vector<sim::Shortfall> shortfalls{};  // why the outcome is inconclusive
  std::vector<sim::Demand> demands{};        // with the run's evidence
};

// A pure function of the plan's expectations and the run's observations.
RunVerdict VerdictOf(const sim::Plan& plan, const sim::Report& report);

// Whether the run would be inconclusive because of work that more time to settle may finish.
bool IsPending(const sim::Plan& plan, sim::Report report);

// Records the verdict in the report. It changes no invariant's result.
void Judge(const sim::Plan& plan, sim::Report& report);
int ExitCodeOf(const sim::Plan& plan, const sim::Report& report);

// These read a report that has been judged.
// The shortfall of this invariant; null: it has none.
const sim::Shortfall* ShortfallOf(const sim::Report& report, const std::string& monitor);
// The invariant had nothing to check, and the run did not require a check.
bool IsWaived(const sim::Report& report, const sim::MonitorReport& monitor);
// The first work or check that the run had to finish and did not, as "progress: …". Empty: there is none.
std::string Unfinished(const sim::Report& report);
// That, or else the first shortfall. Empty if the run is as expected, or not inconclusive.
std::string DoubtAbout(const sim::Report& report);

// Whether the run's first violation was of this monitor. False if the run could not be made.
inline bool Violates(const sim::Report& report, const std::string& monitor) {
  return report.violation && report.violation->monitor == monitor;
}
inline bool Violates(const absl::StatusOr<sim::Report>& report, const std::string& monitor) {
  return report.ok() && Violates(*report, monitor);
}

// The run is inconclusive only because its faults tested nothing. That fails many runs only if none is tested.
bool IsUntested(const sim::Report& report);
bool IsTested(const sim::Report& report);
// The run needed an effect of some fault, and had none.
bool LacksEffect(const sim::Report& report);

}  // namespace tools
