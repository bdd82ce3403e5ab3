#include "tools/properties/failure.h"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "protocols/core/fingerprint.h"
#include "scenarios/format/stored_search.h"
#include "tools/findings/repeated_search.h"
#include "tools/findings/shrinking/finding.h"
#include "tools/findings/shrinking/shrinker.h"
#include "tools/properties/campaign.h"
#include "tools/properties/drawn_run.h"
#include "tools/properties/saved_run.h"
#include "tools/reports/explaining/explanation.h"
#include "tools/reports/text/explain_text.h"
#include "tools/running/verdicts/verdict.h"
#include "tools/support/build_info.h"
#include "tools/support/shell_words.h"

namespace tools::property_tests {
namespace failure {
namespace {

absl::StatusOr<scenarios::SeedFile> AsFound(const Case& origin) {
  const absl::StatusOr<Experiment> drawn = ForSeed(*origin.searched, origin.seed);
  const absl::StatusOr<sim::Report> report =
      drawn.ok() ? Run(*drawn, {.seed = origin.seed, .trail = true}) : drawn.status();
  if (!report.ok()) return report.status();
  return scenarios::SeedFileOf(drawn->scenario, *report, OwnInput(*drawn), Version());
}

// A run without a violation is inconclusive, or has failed an assertion of the property's own. It stays as it is.
absl::StatusOr<scenarios::SeedFile> Smallest(const scenarios::SeedFile& run) {
  const ShrinkOptions how{.max_events = 5'000'000};  // as in `fuzz`
  absl::StatusOr<ShrinkOutcome> shrunk = Shrink(run, how, [](const ShrinkOutcome& /*so_far*/) {});
  if (!shrunk.ok()) return Recorded(run, Version());
  shrunk->last.file.set_shrunk(Steps(*shrunk));
  return FindingOf(*shrunk, how, Version());
}

// The property's seeds are scattered. Its search is kept as one of equal length that ends with the failing seed.
absl::StatusOr<scenarios::SeedFile> FindingFor(const scenarios::SeedFile& run, const std::optional<Case>& origin) {
  if (!origin || origin->failure.empty()) return Smallest(run);
  if (origin->invariant.empty()) return AsFound(*origin);
  absl::StatusOr<scenarios::SeedFile> file = Violates(ReportOfRun(run), origin->invariant) ? run : AsFound(*origin);
  if (file.ok()) file = Smallest(*file);
  if (!file.ok()) return file;
  const std::uint64_t first_seed = origin->seed - std::min(origin->earlier, origin->seed);
  return scenarios::WithSearch(*std::move(file), SearchOf(*origin->searched, first_seed, origin->seed));
}

// All properties of a program get the same random numbers, so two failures may well have one scenario and one seed.
std::string PathFor(const scenarios::SeedFile& file, const std::string& option) {
  constexpr std::size_t kDigits = 12;
  const std::string hash = core::ToHex(core::FingerprintOf(option + scenarios::PrintSeedFile(file))).substr(0, kDigits);
  std::error_code ignored;
  return (std::filesystem::current_path(ignored) / absl::StrCat(file.name(), "-", hash, ".seed")).string();
}

std::string StoryOf(const std::string& path) {
  absl::StatusOr<scenarios::LoadedSeed> file = scenarios::LoadSeedFile(path);
  if (!file.ok()) return std::string(file.status().message()) + "\n";
  const std::uint64_t seed = file->seed;
  const absl::StatusOr<Experiment> experiment = Prepare(*std::move(file));
  const absl::StatusOr<Explanation> told =
      experiment.ok() ? Explain(*experiment, seed, {.runs = 0, .any_run = true, .steps = false, .in_words = true})
                      : experiment.status();
  return told.ok() ? ExplainedStory(*told, false, {}) : std::string(told.status().message()) + "\n";
}

// If the bug has moved to another seed, the story of the file's own run would only mislead.
std::string ReplayedText(const scenarios::SeedFile& run) {
  const absl::StatusOr<sim::Report> report = ReportOfRun(run);
  const bool has_moved = report.ok() && !report->violation && !run.expected().monitor().empty();
  return absl::StrCat("\n", has_moved ? "" : StoryOf(PathOfSavedRun()), "replayed      ", PathOfSavedRun(), "\n");
}

// The test program has the user's protocols and invariants, which `faultline` may lack.
std::string CommandsFor(const std::string& path, const scenarios::SeedFile& run, const std::string& option) {
  std::error_code error;
  const std::string self = std::filesystem::read_symlink("/proc/self/exe", error).string();
  std::string text =
      absl::StrCat("replay        ", kReplayVariable, "=", ShellQuoted(path), " ",
                   error ? "YOUR-TEST" : ShellQuoted(self), option.empty() ? "" : " " + ShellQuoted(option), "\n");
  if (EntryFor(run).origin == Origin::kShipped) text += "look          faultline view " + ShellQuoted(path) + "\n";
  return text;
}

}  // namespace
}  // namespace failure

std::string ReportFailure(const scenarios::SeedFile& run, const std::string& option) {
  AbandonCampaign();
  if (IsSavedRun(run)) return failure::ReplayedText(run);
  const std::optional<Case> origin = CaseOf(run);
  if (origin && origin->failure.empty() && HasFailedCase()) return "this run holds, and another one has failed";
  // A seed file cannot demand a violation, and cannot repeat a run that is not deterministic.
  if (origin && origin->needs_its_scenario) return "\ntry           " + origin->command + "\n";
  const absl::StatusOr<scenarios::SeedFile> finding = failure::FindingFor(run, origin);
  if (!finding.ok()) return std::string(finding.status().message());
  const std::string path = failure::PathFor(*finding, option);
  if (const absl::Status saved = scenarios::SaveSeedFile(path, *finding); !saved.ok())
    return absl::StrCat(saved.message(), "\n", scenarios::PrintSeedFile(*finding));
  const bool is_violated = !finding->expected().monitor().empty();
  return absl::StrCat(is_violated ? "the smallest run that fails like this one:\n" : "\n", failure::StoryOf(path),
                      CauseText(*finding, {}), "wrote         ", ShellQuoted(path), "\n",
                      failure::CommandsFor(path, *finding, option));
}

}  // namespace tools::property_tests
