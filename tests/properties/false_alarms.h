// False alarms: finds a wrong verdict on a correct protocol.
#pragma once

#include <algorithm>
#include <string>

#include "absl/strings/match.h"
#include "sim/report.h"
#include "tests/properties/typed_scenario.h"
#include "tools/running/experiment.h"

namespace properties {

inline bool NamesASetting(const std::string& text) {
  const auto blocks = {"cluster.", "workload.", "traces.", "run.", "faults[", "t0.", "t1.", "store."};
  return std::ranges::any_of(blocks, [&](const char* block) { return absl::StrContains(text, block); });
}

// A violation must come from a waiver, or name the setting that is outside the protocol's assumptions. An undecided
// invariant must name a setting too. If that is a longer `run.settle`, the same must hold with that time.
inline std::string FalseAlarmIn(TypedScenario scenario, bool follows_advice = true) {
  const absl::StatusOr<tools::Experiment> experiment = scenario.Prepare();
  if (!experiment.ok()) return "";  // the advice is beyond the longest settle time
  const absl::StatusOr<sim::Report> report = tools::Run(*experiment, {.seed = scenario.seed});
  if (!report.ok()) return "could not run: " + std::string(report.status().message());
  if (const auto& violation = report->violation) {
    const bool is_explained = scenario.Waives(violation->monitor) || NamesASetting(violation->explanation);
    return is_explained ? "" : violation->monitor + ": " + violation->explanation;
  }
  std::string advice;
  for (const sim::MonitorReport& monitor : report->monitors) {
    const std::string& text = monitor.explanation;
    if (monitor.undecided && !NamesASetting(text)) return monitor.name + " is undecided: " + text;
    if (const std::size_t at = text.find("run.settle="); at != std::string::npos)
      advice = text.substr(at, text.find(' ', at) - at);
  }
  if (advice.empty() || !follows_advice) return "";
  scenario.settings.push_back({{advice}});
  const std::string alarm = FalseAlarmIn(scenario, false);
  return alarm.empty() ? "" : alarm + " (with --set " + advice + ")";
}

}  // namespace properties
