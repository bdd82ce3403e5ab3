// explain: describes the events that led to a violation, in order.
#include <cstdio>

#include "scenarios/format/seed_file.h"
#include "tools/commands.h"
#include "tools/commands/command.h"
#include "tools/experiments/nearby_seeds.h"
#include "tools/explaining/explanation.h"
#include "tools/support/exit_code.h"
#include "tools/support/interrupt.h"
#include "tools/support/suggestion.h"
#include "tools/views/explain_text.h"
#include "tools/views/terminal.h"

namespace tools {
namespace {

constexpr std::size_t kMostSteps = 40;

// The effect of each part of a small cause. For a large cause, a hint to shrink it first.
std::string Matters(const ExplainOptions& options, const Explanation& explanation) {
  const absl::StatusOr<scenarios::SeedFile> file = scenarios::ReadSeedFile(options.file);
  if (!file.ok()) return "";
  const scenarios::SeedFileSize size = scenarios::SizeOf(*file);
  constexpr std::size_t kMostParts = 12;
  if (size.windows + size.requests > kMostParts || !file->has_requests())
    return "matters       `" + Suggest("shrink") + " " + ShellQuoted(options.file) +
           "` finds the faults and requests that matter\n";
  if (!EntryFor(*file).efforts.spare_runs && !options.odds_of_programs) return "";
  const Shrunk cause{*file, explanation.report.violation->event, explanation.report.violation->time};
  const ShrinkOptions how{options.jobs, UINT64_MAX, &StopRequested()};
  const std::string cause_text = CauseText(*file, Ablate(cause, explanation.report.violation->monitor, how));
  return cause_text.empty() ? "" : "matters\n" + cause_text;
}

}  // namespace

int ExplainCommand(const ExplainOptions& options) {
  absl::StatusOr<scenarios::LoadedSeed> seed = scenarios::LoadSeedFile(options.file);
  if (!seed.ok()) return PrintErrors(seed.status());
  const std::uint64_t number = seed->seed;
  const std::string monitor = seed->expected.monitor;
  const absl::StatusOr<Experiment> experiment = Prepare(*std::move(seed));
  if (!experiment.ok()) return PrintErrors(experiment.status());
  CatchInterrupts();
  Progress progress(options.output.progress);
  ExplainHow how{experiment->protocol->efforts.spare_runs || options.odds_of_programs ? options.odds : 0, options.jobs,
                 &StopRequested(), options.output.verbose};
  how.progress = [&progress](const std::string& line) { progress.Show(line); };
  absl::StatusOr<Explanation> explanation = Explain(*experiment, number, how);
  if (absl::IsFailedPrecondition(explanation.status()) && !monitor.empty()) {
    if (const auto other = NearbyViolatingSeed(*experiment, number, monitor, &StopRequested()))
      explanation = Explain(*experiment, *other, how);
  }
  progress.Clear();
  if (!explanation.ok()) {
    const int code = PrintErrors(explanation.status());
    return absl::IsFailedPrecondition(explanation.status()) ? kUnexpected : code;
  }
  const bool stopped = StopRequested();
  if (stopped) explanation->odds.clear();  // the counts are incomplete
  const int code = stopped ? InterruptCode() : kAsExpected;
  if (options.output.json) {
    Print(ExplanationJson(*explanation));
    return code;
  }
  const std::size_t most = options.output.verbose ? SIZE_MAX : kMostSteps;
  Print(ExplanationText(*explanation, most, StyleOf(options.output.color)));
  if (options.odds > 0 && !stopped) Print(Matters(options, *explanation));
  return code;
}

namespace {

void DescribeExplain(Command& command) {
  ExplainOptions& options = command.Runs(&ExplainCommand);
  command.Add("SEEDFILE", options.file, "a seed file whose run violates an invariant").Required();
  auto& odds = command.Variable<std::optional<std::uint64_t>>();
  command.AddCount("--odds", odds,
                   "re-randomised runs per sampled event, to estimate the odds (default: 100; programs: none)");
  auto& no_odds = command.Variable<bool>();
  command.Add("--no-odds", no_odds, "show only the events, without the odds");
  command.AddJobs(options.jobs);
  command.AddAllowPrograms();
  command.AddOutput(options.output);
  command.Then([&] {
    options.odds = no_odds ? 0 : odds.value_or(options.odds);
    options.odds_of_programs = odds.has_value();
    return absl::OkStatus();
  });
  command.SetFooter(
      "Shows the causal past of the violation and the state of each node. It also shows when the violation\n"
      "became likely and inevitable (the odds), and which faults and requests matter.\n"
      "For programs it shows selected requests, log lines, file operations and faults instead.\n"
      "Small causes are easier to read, so shrink first.\n"
      "Exit status: 0 explained; 1 the file no longer violates any invariant.\n"
      "Examples:\n"
      "  faultline shrink found.seed -o small.seed\n"
      "  faultline explain small.seed");
}
REGISTER_COMMAND(60, "explain", "Describe the events that led to a violation", DescribeExplain);

}  // namespace
}  // namespace tools
