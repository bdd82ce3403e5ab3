#include "tools/commands/failed_property.h"

#include <cstdlib>
#include <filesystem>
#include <stdexcept>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "scenarios/format/text.h"
#include "tools/explaining/explanation.h"
#include "tools/shrinking/finding.h"
#include "tools/shrinking/shrinker.h"
#include "tools/support/build_info.h"
#include "tools/support/shell_words.h"
#include "tools/views/explain_text.h"

namespace tools::internal {
namespace failed_property {
namespace {

constexpr const char* kVariable = "FAULTLINE_REPLAY";

std::string PathToReplay() {
  const char* const path = std::getenv(kVariable);
  return path == nullptr ? "" : path;
}

// A run without a violation has failed an assertion of the property's own, and stays as RapidCheck left it.
absl::StatusOr<scenarios::SeedFile> Smallest(const scenarios::SeedFile& run) {
  const ShrinkOptions how{.max_events = 5'000'000};  // as in `fuzz`
  absl::StatusOr<ShrinkOutcome> shrunk = Shrink(run, how, [](const ShrinkOutcome& /*so_far*/) {});
  if (!shrunk.ok()) return Recorded(run, Version());
  shrunk->last.file.set_shrunk(Steps(*shrunk));
  return FindingOf(*shrunk, how, Version());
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

// The test program has the user's protocols and invariants, which `faultline` may lack.
std::string CommandsFor(const std::string& path, const scenarios::SeedFile& run, const std::string& option) {
  std::error_code error;
  const std::string self = std::filesystem::read_symlink("/proc/self/exe", error).string();
  std::string text =
      absl::StrCat("replay        ", kVariable, "=", ShellQuoted(path), " ", error ? "YOUR-TEST" : ShellQuoted(self),
                   option.empty() ? "" : " " + ShellQuoted(option), "\n");
  if (EntryFor(run).origin == Origin::kShipped) text += "look          faultline view " + ShellQuoted(path) + "\n";
  return text;
}

}  // namespace
}  // namespace failed_property

std::string ReportFailedProperty(const scenarios::SeedFile& run, const std::string& option) {
  std::string path = failed_property::PathToReplay();
  if (!path.empty() && run.has_expected())
    return "\n" + failed_property::StoryOf(path) + "replayed      " + path + "\n";
  const absl::StatusOr<scenarios::SeedFile> smallest = failed_property::Smallest(run);
  if (!smallest.ok()) return std::string(smallest.status().message());
  std::error_code ignored;
  path = (std::filesystem::current_path(ignored) / absl::StrCat(run.name(), "-", run.seed(), ".seed")).string();
  if (const absl::Status saved = scenarios::SaveSeedFile(path, *smallest); !saved.ok())
    return absl::StrCat(saved.message(), "\n", scenarios::PrintSeedFile(*smallest));
  return absl::StrCat("the smallest run that fails like this one:\n", failed_property::StoryOf(path),
                      CauseText(*smallest, {}), "wrote         ", ShellQuoted(path), "\n",
                      failed_property::CommandsFor(path, *smallest, option));
}

std::optional<scenarios::SeedFile> RunToReplay(const std::string& protocol, const std::string& scenario) {
  const std::string path = failed_property::PathToReplay();
  if (path.empty()) return std::nullopt;
  absl::StatusOr<scenarios::SeedFile> file = scenarios::ReadSeedFile(path);
  if (!file.ok()) throw std::invalid_argument(absl::StrCat(failed_property::kVariable, ": ", file.status().message()));
  const std::vector<std::string> sets{"cluster.protocol=" + protocol};
  const absl::StatusOr<scenarios::LoadedScenario> own = scenarios::LoadScenario(scenario, sets);
  if (!own.ok() || own->plan.name != file->name() || protocol != file->scenario().cluster().protocol())
    return std::nullopt;
  return *std::move(file);
}

}  // namespace tools::internal
