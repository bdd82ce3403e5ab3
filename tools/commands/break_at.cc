#include "tools/commands/break_at.h"

#include <algorithm>
#include <cstdio>

#include "absl/strings/str_cat.h"
#include "protocols/core/watchdog.h"
#include "sim/observers/breakpoint.h"
#include "tools/support/optimisation.h"
#include "tools/views/debug_text.h"

namespace tools {
namespace {

void TellDebugging(const std::string& line) { std::fprintf(stderr, "%s\n", scenarios::Printable(line).c_str()); }

absl::StatusOr<sim::Report> RunTo(const Experiment& experiment, std::uint64_t seed, sim::Breakpoint& breakpoint) {
  return Run(
      experiment,
      {.seed = seed, .record = true, .record_from_event = breakpoint.event, .extras = {.breakpoint = &breakpoint}});
}

}  // namespace

absl::Status BreakAt(Experiment experiment, std::uint64_t seed, std::uint64_t event, const std::string& file) {
  sim::Plan& plan = experiment.scenario.plan;
  if (!experiment.protocol->ways.has_handlers)
    return absl::InvalidArgumentError("--break-at: programs have no handlers; try --logs");
  plan.max_events = std::min(plan.max_events, std::max<std::uint64_t>(event, 1));
  sim::Breakpoint asked{event, core::crashes::IsDebugged()};
  if (asked.traps && FAULTLINE_IS_OPTIMISED && !internal::has_unoptimised_protocol)
    TellDebugging("note: this build is optimised; to step through handlers, use -DCMAKE_BUILD_TYPE=Debug");
  const absl::StatusOr<sim::Report> report = RunTo(experiment, seed, asked);
  if (!report.ok()) return report.status();
  if (!asked.nearest) {
    return absl::InvalidArgumentError(
        absl::StrCat("--break-at: want an event up to ", report->events, ", got ", event));
  }
  for (const std::string& line : report->recording) TellDebugging(line);
  if (*asked.nearest != event) {
    TellDebugging(
        absl::StrCat("event ", event, " runs no handler; the last one before it is at event ", *asked.nearest));
    sim::Breakpoint nearest{*asked.nearest, true};
    if (asked.traps) return RunTo(experiment, seed, nearest).status();
  }
  if (asked.traps) return absl::OkStatus();
  TellDebugging("no debugger is attached; with a Debug build, run one of");
  for (const char* debugger : {kUnderGdb, kUnderLldb}) TellDebugging("  " + DebugCommand(file, event, debugger));
  return absl::OkStatus();
}

}  // namespace tools
