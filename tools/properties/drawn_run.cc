#include "tools/properties/drawn_run.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "tools/findings/shrinking/reduce.h"
#include "tools/findings/shrinking/shrinker.h"
#include "tools/properties/campaign.h"
#include "tools/properties/saved_run.h"
#include "tools/running/experiment.h"
#include "tools/running/verdicts/verdict.h"
#include "tools/support/build_info.h"

namespace tools {
namespace {

using property_tests::OrThrow;
using scenarios::SeedFile;

}  // namespace

SeedFile DrawRun(const std::string& protocol, std::uint64_t seed, const std::string& scenario,
                 const std::vector<std::string>& overrides) {
  std::vector<std::string> sets = {"cluster.protocol=" + protocol};
  sets.insert(sets.end(), overrides.begin(), overrides.end());
  const Experiment experiment =
      OrThrow(ForSeed(OrThrow(Prepare(OrThrow(scenarios::LoadScenario(scenario, sets)), "")), seed));
  const sim::Report report = OrThrow(Run(experiment, {.seed = seed, .trail = true}));
  return PartsOf(experiment, report, Version());
}

std::string ViolatedBy(const SeedFile& run) {
  if (property_tests::IsSavedRun(run)) return property_tests::JudgeSavedRun();
  if (std::optional<std::string> judged = property_tests::JudgeCase(run)) return *std::move(judged);
  const absl::StatusOr<sim::Report> report = ReportOfRun(run);
  if (!report.ok()) return "could not run: " + std::string(report.status().message());
  if (report->as_expected) return "";
  if (report->violation) return report->violation->monitor + ": " + report->violation->explanation;
  const std::string unfinished = Unfinished(*report);
  return unfinished.empty() ? "" : "inconclusive: " + unfinished;
}

absl::StatusOr<sim::Report> ReportOfRun(const SeedFile& run) {
  absl::StatusOr<scenarios::LoadedSeed> loaded = scenarios::Resolve(run, {}, run.name());
  if (!loaded.ok()) return loaded.status();
  const std::uint64_t seed = loaded->seed;
  const absl::StatusOr<Experiment> experiment = Prepare(*std::move(loaded));
  return experiment.ok() ? Run(*experiment, {.seed = seed}) : experiment.status();
}

std::string Describe(const SeedFile& run) {
  const absl::StatusOr<SeedFile> recorded = Recorded(run, Version());
  if (!recorded.ok()) return std::string(recorded.status().message());
  SeedFile brief = *recorded;
  brief.mutable_expected()->clear_trail();  // a hundred times as long as the rest
  return scenarios::PrintSeedFile(brief);
}

std::vector<SeedFile> SmallerRuns(const SeedFile& run) {
  constexpr std::size_t kPieces = 8;
  std::vector<SeedFile> smaller;
  for (const scenarios::Part part : scenarios::kParts) {
    const std::size_t count = scenarios::CountParts(run, part);
    for (std::size_t pieces = 1; pieces <= std::min(kPieces, count); pieces *= 2) {
      const std::size_t size = (count + pieces - 1) / pieces;
      for (std::size_t begin = 0; begin < count; begin += size)
        smaller.push_back(scenarios::WithoutParts(run, part, begin, begin + size));
    }
  }
  std::ranges::move(scenarios::WithFewerNodes(run), std::back_inserter(smaller));
  return smaller;
}

}  // namespace tools
