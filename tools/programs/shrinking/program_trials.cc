#include "tools/programs/shrinking/program_trials.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "sim/programs/plan.h"
#include "sim/programs/report.h"
#include "tools/findings/recurrence.h"
#include "tools/inputs/histories/history_recorder.h"

namespace tools {
namespace {

absl::Status RunTrial(const scenarios::SeedFile& file, const TrialLimits& limits, ProgramTrial& trial) {
  absl::StatusOr<scenarios::LoadedSeed> loaded = scenarios::Resolve(file, {}, file.name());
  if (!loaded.ok()) return loaded.status();
  // A run only reads its flag.
  sim::RunOptions request{.seed = loaded->seed, .stop = const_cast<std::atomic<bool>*>(limits.stop), .trail = true};
  absl::StatusOr<Experiment> experiment = Prepare(*std::move(loaded));
  if (!experiment.ok()) return experiment.status();
  trial.experiment = *std::move(experiment);
  sim::Plan& plan = trial.experiment.scenario.plan;
  const auto programs = std::make_shared<sim::programs::ProgramsPlan>(*plan.programs);
  programs->max_calls = std::min(programs->max_calls, limits.calls);
  plan.programs = programs;

  RecordedHistory recorded;
  if (file.scenario().workload().has_client() || !plan.workload.model.empty()) request.history = &recorded;
  request.record = limits.names_stalls;
  request.confirms = limits.confirms;
  request.ends_early_from = limits.ends_early_from;
  absl::StatusOr<sim::Report> report = Run(trial.experiment, request);
  if (!report.ok()) return report.status();
  trial.report = *std::move(report);
  if (trial.report.violation) trial.script = scripts::ScriptOf(file, plan, trial.report, recorded.history);
  return absl::OkStatus();
}

}  // namespace

ProgramTrial TryPrograms(const scenarios::SeedFile& file, const TrialLimits& limits) {
  ProgramTrial trial;
  trial.status = RunTrial(file, limits, trial);
  if (!trial.status.ok()) return trial;
  trial.charge = CostOf(trial.report);
  for (const sim::programs::NodeReport& node : trial.report.programs->nodes) trial.calls += node.calls;
  *trial.report.programs = {.inputs = std::move(trial.report.programs->inputs),
                            .storm_began = trial.report.programs->storm_began,
                            .stalls = std::move(trial.report.programs->stalls),
                            .tests = {.suspects = std::move(trial.report.programs->tests.suspects)}};
  trial.report.recording = {};
  return trial;
}

}  // namespace tools
