#include "tools/commands/chosen_run.h"

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "scenarios/format/file.h"
#include "scenarios/format/kind.h"
#include "scenarios/format/programs/roots/pack.h"
#include "scenarios/format/seed_file.h"
#include "tools/commands/printing.h"
#include "tools/running/casting.h"

namespace tools {
namespace {

constexpr std::size_t kDigitsOfSpanId = 16;

absl::Status CheckId(const std::string& typed, std::size_t digits) {
  if (typed.size() == digits && std::ranges::all_of(typed, absl::ascii_isxdigit)) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat("want ", digits, " hexadecimal digits, got \"", typed, "\""));
}

std::uint64_t IdFrom(std::string_view digits) {
  constexpr int kBase = 16;
  std::uint64_t id = 0;
  std::from_chars(digits.data(), digits.data() + kDigitsOfSpanId, id, kBase);
  return id;
}

absl::StatusOr<ChosenRun> LoadChosenSeedFile(const std::string& input, const RunChoice& choice) {
  if (choice.seed || !choice.traces.empty() || !choice.protocol.empty())
    return absl::InvalidArgumentError("--seed, --protocol and --traces are for a scenario: a seed file has its own");
  absl::StatusOr<scenarios::LoadedSeed> file = scenarios::LoadChangedSeedFile(input, choice.sets);
  if (!file.ok()) return file.status();
  const std::uint64_t seed = file->seed;
  const std::string monitor = file->expected.monitor;
  absl::StatusOr<Experiment> experiment = Prepare(*std::move(file));
  if (!experiment.ok()) return experiment.status();
  return ChosenRun{*std::move(experiment), seed, true, monitor};
}

}  // namespace

void AddRunChoice(Command& command, RunChoice& choice) {
  command.Group("With a scenario");
  command.AddSeed("run this seed, decimal or 0x... (default: the scenario's)",
                  [&choice](std::uint64_t seed) { choice.seed = seed; });
  command.Add("--protocol NAME", choice.protocol, "run it on this protocol");
  command.AddSets(choice.sets);
  command.AddExplore(choice.sets, [] { return true; });
  command.Add("--traces PATH", choice.traces, "use these recorded traces instead: a file or a folder");
  command.Group("Questions");
  command.AddParsed("--span ID", "follow this span, by its OTLP id", [&choice](const std::string& typed) {
    absl::Status valid = CheckId(typed, kDigitsOfSpanId);
    if (valid.ok()) choice.question.span = IdFrom(typed);
    return valid;
  });
  command.AddParsed(
      "--trace ID", "follow the spans of this trace, by its OTLP id", [&choice](const std::string& typed) {
        absl::Status valid = CheckId(typed, 2 * kDigitsOfSpanId);
        if (valid.ok())
          choice.question.trace = {IdFrom(typed), IdFrom(std::string_view(typed).substr(kDigitsOfSpanId))};
        return valid;
      });
}

std::string FileOfRun(const std::string& input) {
  const std::filesystem::path smallest = std::filesystem::path(input) / "smallest.seed";
  std::error_code ignored;
  return std::filesystem::is_regular_file(smallest, ignored) ? smallest.string() : input;
}

absl::StatusOr<ChosenRun> LoadChosenRun(const std::string& input, const RunChoice& choice) {
  if (scenarios::HasEnding(input, ".seed") || scenarios::HasEnding(input, scenarios::kPackEnding) ||
      scenarios::KindOfFile(input) == scenarios::FileKind::kSeedFile)
    return LoadChosenSeedFile(input, choice);
  absl::StatusOr<Experiment> experiment = PrepareOn(choice.protocol, input, choice.sets, choice.traces);
  if (!experiment.ok()) return experiment.status();
  PrintLeftOut(*experiment);
  PrintNotes(*experiment);
  const std::uint64_t seed = choice.seed.value_or(experiment->scenario.seed);
  return ChosenRun{*std::move(experiment), seed};
}

}  // namespace tools
