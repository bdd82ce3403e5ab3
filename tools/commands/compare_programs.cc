#include "tools/commands/compare_programs.h"

#include <utility>
#include <vector>

#include "tools/commands/compare_command.h"
#include "tools/commands/printing.h"
#include "tools/reports/text/paired_report.h"
#include "tools/reports/text/terminal.h"
#include "tools/running/in_order.h"
#include "tools/support/exit_code.h"
#include "tools/support/number_text.h"

namespace tools {
namespace {

absl::StatusOr<Experiment> PrepareCollectors(const CompareOptions& options, scenarios::LoadedScenario scenario) {
  if (!scenario.traces) {
    return absl::InvalidArgumentError(scenario.plan.name +
                                      " runs programs without `traces.generated` or `traces.source`, and only "
                                      "Collectors have a model; `run` each variant");
  }
  if (!options.protocols.empty() || !options.histories.empty() || !options.view.empty())
    return absl::InvalidArgumentError("--protocols, --histories and --view do not apply to programs");
  return Prepare(std::move(scenario), "");
}

int ExitCodeOfPair(const PairedRun& run) {
  return Worse(Worse(run.programs.exit_code, run.model.exit_code),
               run.mismatches.empty() ? kAsExpected : kInconclusive);
}

}  // namespace

int CompareWithModel(const CompareOptions& options, scenarios::LoadedScenario scenario) {
  const SeedRange seeds = options.seeds.value_or(SeedRange{scenario.seed, scenario.seed});
  const absl::StatusOr<Experiment> experiment = PrepareCollectors(options, std::move(scenario));
  if (!experiment.ok()) return PrintErrors(experiment.status());
  PrintLeftOut(*experiment);
  CatchInterrupts();

  const std::string& name = experiment->scenario.plan.name;
  Progress progress(options.output.progress);
  std::vector<PairedRun> runs;
  const CampaignOutcome outcome = DoInOrder<PairedRun>(
      seeds, options.jobs, [&](std::uint64_t seed) { return RunPaired(*experiment, seed); },
      [&](PairedRun run) { runs.push_back(std::move(run)); },
      [&] { progress.Show("  " + name + "  " + Count(runs.size(), "seed") + " compared"); });
  progress.Clear();

  int code = kAsExpected;
  for (const PairedRun& run : runs) {
    code = Worse(code, ExitCodeOfPair(run));
    if (options.output.json) Print(PairedRunJson(name, run));
  }
  if (!options.output.json && !runs.empty()) Print(PairedRunsText(runs, options.output));
  if (!outcome.status.ok()) return PrintErrors(outcome.status);
  return outcome.stopped ? InterruptCode() : code;
}

}  // namespace tools
