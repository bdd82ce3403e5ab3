#include "tools/findings/shrinking/protocols/trials.h"

#include <algorithm>

#include "protocols/core/failed_check.h"
#include "scenarios/format/seed_file.h"
#include "sim/engine/node_crash.h"
#include "tools/findings/shrinking/reduce_tiers.h"
#include "tools/running/verdicts/verdict.h"

namespace tools::trials {
namespace {

constexpr std::size_t kMostTrialsPerJob = 16;

}  // namespace

absl::StatusOr<Experiment> PrepareFile(SeedFile file, std::uint64_t& seed) {
  const std::string name = file.name();
  absl::StatusOr<scenarios::LoadedSeed> loaded = scenarios::Resolve(std::move(file), {}, name);
  if (!loaded.ok()) return loaded.status();
  seed = loaded->seed;
  return Prepare(*std::move(loaded));
}

absl::StatusOr<sim::Report> RunFile(SeedFile file, std::uint64_t most, sim::RunOptions request) {
  absl::StatusOr<Experiment> experiment = PrepareFile(std::move(file), request.seed);
  if (!experiment.ok()) return experiment.status();
  sim::Plan& plan = experiment->scenario.plan;
  plan.max_events = std::min(plan.max_events, most);
  const core::CatchChecks catcher;  // Run turns the exception into a status
  request.seeks_causes = false;
  return Run(*experiment, request);
}

Shrunk AsItHappened(const Shrunk& version) {
  if (version.file.windows().empty()) return version;
  absl::StatusOr<sim::Report> report = RunFile(version.file, UINT64_MAX);
  if (!report.ok() || !report->violation) return version;
  report->awaited.clear();
  Shrunk happened = version;
  *happened.file.mutable_windows() = scenarios::SeedFileOf({}, *report, {}, "").windows();
  if (happened.file.windows_size() == version.file.windows_size()) return happened;
  // A run without any fault is judged more strictly.
  const absl::StatusOr<sim::Report> again = RunFile(happened.file, UINT64_MAX);
  return Violates(again, report->violation->monitor) && again->violation->event == version.events ? happened : version;
}

std::uint64_t Cost(const Shrunk& version) {
  constexpr std::uint64_t kOfAFault = 60, kOfANode = 20, kOfALine = 8;
  const scenarios::SeedFileSize size = scenarios::SizeOf(version.file);
  return version.events + kOfAFault * size.windows + kOfANode * size.nodes +
         kOfALine * (size.settings + size.requests + size.clients + scenarios::CountTierParts(version.file));
}

Runner::Runner(const ShrinkOptions& options, ShrinkOutcome& outcome)
    : Driver(options, outcome, kMostTrialsPerJob), wanted_(outcome), same_bug_(outcome, options.max_events) {}

std::optional<std::pair<std::size_t, Shrunk>> Runner::First(std::size_t count, const Make& make, std::uint64_t most,
                                                            const Accept& accept) {
  std::optional<std::pair<std::size_t, Shrunk>> found;
  TryInOrder(
      count, [&](std::size_t index) { return Try(make, index, most); },
      [&](std::size_t index, Trial trial) {
        Charge(trial.events, trial.events + kEventsToBegin);
        if (trial.violating && accept(*trial.violating)) found.emplace(index, *std::move(trial.violating));
        return found.has_value();
      });
  return found;
}

Sample Runner::SampleSeeds(const SeedFile& file, std::uint64_t first, const SeedLimit& limit, std::uint64_t most) {
  std::vector<Shrunk> violated;
  const Make seeded = [&](std::uint64_t seed) { return WithSeed(file, seed); };
  const SeedCount count = CountFailures(
      first, limit, [&](std::uint64_t seed) { return Try(seeded, seed, most); },
      [&](Trial trial) {
        Charge(trial.events, trial.events + kEventsToBegin);
        if (trial.violating) violated.push_back(*std::move(trial.violating));
        return trial.violating.has_value();
      });
  // Seeds that the budget has cut off count as passed, so that a short sample overstates no share.
  return {std::max(count.runs, limit(count.failed)), std::move(violated)};
}

// Few versions violate. So a run consumes its version, and the thread that allocated a report also frees it.
Runner::Trial Runner::Try(const Make& make, std::size_t index, std::uint64_t most) const {
  const absl::StatusOr<sim::Report> report = RunFile(make(index), most);
  if (!report.ok()) return {};
  std::uint64_t events = report->events + sim::ExtraCostOf(*report);
  if (!Violates(*report, wanted_.monitor)) return {events};
  if (wanted_.failure && !FailsSameCheck(*wanted_.failure, FailureOf(*report))) return {events};
  Shrunk version{make(index), report->violation->event, report->violation->time};
  if (!same_bug_.IsKeptBy(version.file, *report, most, events)) return {events};
  return {events, std::move(version)};
}

}  // namespace tools::trials
