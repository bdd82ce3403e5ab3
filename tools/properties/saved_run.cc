#include "tools/properties/saved_run.h"

#include <cstdlib>
#include <mutex>
#include <stdexcept>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "scenarios/format/printable.h"
#include "tools/commands/replay_command.h"
#include "tools/support/exit_code.h"

namespace tools::property_tests {
namespace saved_run {
namespace {

struct Saved {
  std::mutex mutex;
  std::string taken;  // the file's bytes
  std::optional<std::string> verdict;
};

// It is never destroyed, since a handler of exit(3) reads it.
Saved& Current() {
  static auto* const saved = new Saved;
  return *saved;
}

std::string SearchedProtocol(const scenarios::SeedFile& file) {
  return std::string(scenarios::ProtocolOf(file.has_search() ? file.search().scenario() : file.scenario()));
}

// The shrinker may replace a protocol by the plain backend, and then only the file's search names the original.
bool IsOf(const Target& target, const scenarios::SeedFile& file) {
  std::vector<std::string> sets = target.overrides;
  sets.push_back("cluster.protocol=" + target.protocol);
  const absl::StatusOr<scenarios::LoadedScenario> own = scenarios::LoadScenario(target.scenario, sets);
  if (!own.ok() || own->plan.name != file.name()) return false;
  const std::string searched = SearchedProtocol(file);
  return searched == own->plan.protocol || (!file.has_search() && searched == scenarios::kPlainBackend);
}

}  // namespace
}  // namespace saved_run

std::string PathOfSavedRun() {
  const char* const path = std::getenv(kReplayVariable);  // NOLINT(concurrency-mt-unsafe): nothing here sets one
  return path == nullptr ? "" : path;
}

std::optional<scenarios::SeedFile> TakeSavedRun(const Target& target) {
  const std::string path = PathOfSavedRun();
  if (path.empty()) return std::nullopt;
  absl::StatusOr<scenarios::SeedFile> file = scenarios::ReadSeedFile(path);
  if (!file.ok()) throw std::invalid_argument(absl::StrCat(kReplayVariable, ": ", file.status().message()));
  if (!saved_run::IsOf(target, *file)) return std::nullopt;
  const std::scoped_lock lock(saved_run::Current().mutex);
  saved_run::Current().taken = file->SerializeAsString();
  return *std::move(file);
}

bool IsSavedRun(const scenarios::SeedFile& run) {
  const std::scoped_lock lock(saved_run::Current().mutex);
  return !saved_run::Current().taken.empty() && saved_run::Current().taken == run.SerializeAsString();
}

std::string JudgeSavedRun() {
  saved_run::Saved& saved = saved_run::Current();
  const std::scoped_lock lock(saved.mutex);
  if (saved.verdict) return *saved.verdict;
  const ReplayResult result = ReplayInTest(PathOfSavedRun());
  const char* const kind = result.exit_code == kUnexpected     ? ""
                           : result.exit_code == kInconclusive ? "inconclusive: "
                                                               : "could not run: ";
  return saved.verdict.emplace(result.exit_code == kAsExpected ? "" : kind + result.explanation);
}

std::string WhyNotTaken() {
  const std::string path = PathOfSavedRun();
  const std::scoped_lock lock(saved_run::Current().mutex);
  if (path.empty() || !saved_run::Current().taken.empty()) return "";
  return absl::StrCat(kReplayVariable, ": no property took ", scenarios::Printable(path),
                      ", so it was not replayed\n  select a property that has the scenario and the protocol of this "
                      "seed file, or unset the variable");
}

}  // namespace tools::property_tests
