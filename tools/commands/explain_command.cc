// explain: tells the story of a violation, a span, a trace or an event, or compares two events.
#include "tools/commands/explain_command.h"

#include <cstdio>

#include "protocols/core/params.h"
#include "scenarios/format/file.h"
#include "scenarios/format/seed_file.h"
#include "tools/commands/baseline.h"
#include "tools/commands/chosen_run.h"
#include "tools/commands/command.h"
#include "tools/commands/outputs.h"
#include "tools/commands/printing.h"
#include "tools/findings/nearby_seeds.h"
#include "tools/reports/explaining/explanation.h"
#include "tools/reports/explaining/story.h"
#include "tools/reports/text/explain_text.h"
#include "tools/reports/text/parting_text.h"
#include "tools/reports/text/terminal.h"
#include "tools/support/exit_code.h"
#include "tools/support/interrupt.h"
#include "tools/support/shell_words.h"
#include "tools/support/suggestion.h"

namespace tools {
namespace {

// The few settings that shrinking leaves are part of the cause.
std::string SettingsLine(const scenarios::SeedFile& file) {
  const std::size_t count = scenarios::CountParts(file, scenarios::Part::kSetting);
  std::string text;
  for (std::size_t i = 0; i < count && (count <= story::kFewSettings || !file.shrunk().empty()); ++i)
    text +=
        (i == 0 ? "settings      " : "\n              ") + scenarios::DescribePart(file, scenarios::Part::kSetting, i);
  return (text.empty() ? "" : text + "\n") + LoadText(file);
}

constexpr std::uint64_t kOddsUpToEvents = 20'000;  // the odds take about 1,500 such runs

// The effect of each part of a small cause. For a large cause, a hint to shrink it first.
std::string Matters(const ExplainOptions& options, const Explanation& explanation) {
  const absl::StatusOr<scenarios::SeedFile> file = scenarios::ReadSeedFile(options.file);
  if (!file.ok()) return "";
  if (file->has_stalls() && !options.odds_of_programs) return kHeadingOfCause + CauseText(*file, {});
  if (options.odds == 0) return SettingsLine(*file);
  const scenarios::SeedFileSize size = scenarios::SizeOf(*file);
  constexpr std::size_t kMostParts = 12;
  const bool is_large = size.windows + size.requests > kMostParts, is_shrunk = !file->shrunk().empty();
  if (is_large && is_shrunk) return SettingsLine(*file);
  if (is_large || (!is_shrunk && !file->has_requests()))
    return "cause         `" + Suggest("shrink") + " " + ShellQuoted(options.file) +
           "` finds the faults and requests that matter\n";
  if (!EntryFor(*file).efforts.spare_runs && !options.odds_of_programs) return "";
  const Shrunk cause{*file, explanation.report.violation->event, explanation.report.violation->time};
  const ShrinkOptions how{options.jobs, UINT64_MAX, &StopRequested()};
  const std::string cause_text = CauseText(*file, Ablate(cause, explanation.report.violation->monitor, how));
  return cause_text.empty() ? "" : kHeadingOfCause + cause_text;
}

int WriteSteps(const ExplainOptions& options, const ChosenRun& run) {
  const bool is_file = options.recording != "-";
  const absl::Status free = CheckOutputs({{"--recording", is_file ? options.recording : ""}}, run.experiment.inputs);
  const absl::StatusOr<RecordedSteps> steps = free.ok() ? RecordSteps(run.experiment, run.seed) : free;
  if (!steps.ok()) return PrintErrors(steps.status());
  const std::string text = PrintSteps(steps->recording);
  if (!is_file) PrintVerbatim(text);
  const absl::Status written = is_file ? scenarios::WriteFile(options.recording, text) : absl::OkStatus();
  return written.ok() ? kAsExpected : PrintErrors(written);
}

// The engine numbers the machines of client programs like nodes.
std::vector<std::string> NamesOfMachines(const Explanation& told) {
  if (!told.story) return told.report.node_names;
  std::vector<std::string> names;
  names.reserve(told.story->nodes + told.story->client_machines);
  for (story::Lane lane = 0; lane < told.story->nodes + told.story->client_machines; ++lane)
    names.push_back(told.story->NameOf(lane));
  return names;
}

// The story comes first, so that the differences are the last thing on the screen.
int ExplainBeside(const ExplainOptions& options, const ChosenRun& run) {
  const absl::StatusOr<StepRecording> baseline = LoadBaseline(options);
  if (!baseline.ok()) return PrintErrors(baseline.status());
  const bool json = options.output.json;
  const absl::StatusOr<Explanation> told =
      Explain(run.experiment, run.seed, {.runs = 0, .any_run = true, .in_words = !json});
  const absl::StatusOr<BuildComparison> found =
      told.ok() ? CompareBuilds(run.experiment, *told, scenarios::Printable(options.baseline), *baseline)
                : told.status();
  if (!found.ok()) return PrintErrors(found.status());
  const Style style = StyleOf(options.output.color);
  if (json) {
    Print(ExplanationJson(*told, [&](FieldWriter& out) { WriteParting(*found, out); }));
  } else {
    Print((found->has_violation ? ExplainedStory(*told, false, style) : "") +
          PartingText(*found, NamesOfMachines(*told), options.output.verbose, style));
  }
  const bool is_gone = !found->has_violation && !run.recorded_violation.empty() && options.run.sets.empty();
  return is_gone ? kUnexpected : kAsExpected;
}

int ExplainCommand(const ExplainOptions& options) {
  const absl::StatusOr<ChosenRun> run = LoadChosenRun(options.file, options.run);
  if (!run.ok()) return PrintErrors(run.status());
  if (!options.recording.empty()) return WriteSteps(options, *run);
  if (!options.baseline.empty()) return ExplainBeside(options, *run);
  const Experiment& experiment = run->experiment;
  const bool lists_steps = options.steps || options.output.verbose;
  // A scenario's run is not shrunk, so its odds would take long.
  const bool has_odds = (experiment.protocol->efforts.spare_runs && run->is_seed_file) || options.odds_of_programs;
  CatchInterrupts();
  Progress progress(options.output.progress);
  const Style style = StyleOf(options.output.color);
  const auto tell = [&](const Explanation& told) {
    if (options.output.json) return;
    Print(lists_steps ? ExplanationText(told, options.output.verbose ? SIZE_MAX : kMostSteps, style)
                      : ExplainedStory(told, false, style));
    std::fflush(stdout);
  };
  ExplainHow how{.runs = has_odds ? options.odds : 0,
                 .jobs = options.jobs,
                 .stop = &StopRequested(),
                 .all = options.output.verbose,
                 .progress = [&progress](const std::string& line) { progress.Show(line); },
                 .question = options.run.question,
                 .any_run = run->recorded_violation.empty() || !options.run.sets.empty(),
                 .steps = lists_steps || options.output.json,
                 .in_words = !options.output.json,
                 .odds_up_to_events = options.odds_of_programs ? UINT64_MAX : kOddsUpToEvents,
                 .before_odds = tell,
                 .tells_slowest = true};
  absl::StatusOr<Explanation> explanation = Explain(experiment, run->seed, how);
  if (absl::IsFailedPrecondition(explanation.status()) && !run->recorded_violation.empty()) {
    if (const auto other = NearbyViolatingSeed(experiment, run->seed, run->recorded_violation, &StopRequested()))
      explanation = Explain(experiment, *other, how);
  }
  const bool is_gone = absl::IsFailedPrecondition(explanation.status());
  if (is_gone) {
    PrintNote(options.file + " violates nothing now; this is the run as it goes today");
    how.any_run = true;
    explanation = Explain(experiment, run->seed, how);
  }
  progress.Clear();
  if (!explanation.ok()) return PrintErrors(explanation.status());
  const bool stopped = StopRequested();
  if (stopped) explanation->odds.clear();  // the counts are incomplete
  const int code = stopped ? InterruptCode() : is_gone ? kUnexpected : kAsExpected;
  if (options.output.json) {
    Print(ExplanationJson(*explanation));
    return code;
  }
  Print(OddsText(*explanation));
  const std::optional<sim::Violation>& violation = explanation->report.violation;
  if (how.runs > 0 && how.question.empty() && violation && explanation->odds.empty() && !stopped)
    Print("odds          left out, since this run is long; --odds 100 shows when the violation became likely\n");
  const bool is_as_saved = run->is_seed_file && options.run.sets.empty();
  if (!stopped && is_as_saved && violation && how.question.empty()) Print(Matters(options, *explanation));
  return code;
}

absl::Status ReadEvents(const std::vector<std::string>& typed, Question& question) {
  if (typed.size() > 2) return absl::InvalidArgumentError("--event: want one event or two");
  if (!typed.empty() && question.is_about_spans())
    return absl::InvalidArgumentError("--event cannot be combined with --span or --trace");
  for (const std::string& number : typed) {
    const absl::StatusOr<std::uint64_t> event = core::ParseCount(number);
    if (!event.ok() || *event == 0)
      return absl::InvalidArgumentError("--event: want a number from 1, got \"" + scenarios::Printable(number) + "\"");
    question.events.push_back(*event);
  }
  return absl::OkStatus();
}

void DescribeExplain(Command& command) {
  ExplainOptions& options = command.Runs(&ExplainCommand);
  command
      .Add("SEEDFILE|SCENARIO", options.file,
           "a seed file, the folder of a finding, a scenario file, or a name from `faultline list scenarios`")
      .Required();
  command.Add("--steps", options.steps, "in place of the story, list the last events with the fields that they change");
  auto& odds = command.Variable<std::optional<std::uint64_t>>();
  command.AddCount("--odds", odds,
                   "re-randomised runs per sampled event, to estimate the odds (default: 100 for a seed file; "
                   "none for programs or a scenario)");
  auto& no_odds = command.Variable<bool>();
  command.Add("--no-odds", no_odds, "show only the events, without the odds");
  command.AddJobs(options.jobs);
  command.AddAllowPrograms();
  AddRunChoice(command, options.run);
  auto& events = command.Variable<std::vector<std::string>>();
  command.Add("--event N[,M]", events, "how event N came about; with M, which of the two happened before the other")
      .SplitAt(',');
  command.Group("Two builds");
  auto& baseline = command.Variable<std::optional<std::string>>();
  auto& recording = command.Variable<std::optional<std::string>>();
  command
      .Add("--baseline PROGRAM|FILE", baseline,
           "show the steps in which this run differs from that of an earlier build, or from its recording")
      .Excludes({"--steps", "--odds", "--event", "--span", "--trace"});
  command
      .Add("--recording FILE", recording,
           "only write the run's steps, for the --baseline of a later build; - is standard output")
      .Excludes({"--baseline"});
  command.AddOutput(options.output, "list the whole causal past; for programs, a span or a trace, every line");
  command.Then([&] {
    if (baseline == "" || recording == "")
      return absl::InvalidArgumentError(std::string(baseline ? "--baseline" : "--recording") +
                                        ": want a path, got \"\"");
    options.baseline = baseline.value_or("");
    options.recording = recording.value_or("");
    options.file = FileOfRun(options.file);
    options.odds = no_odds ? 0 : odds.value_or(options.odds);
    options.odds_of_programs = odds.has_value();
    return ReadEvents(events, options.run.question);
  });
  command.SetFooter(
      "The story follows the subject of the violation: a span, a key, a vote or a lock. The odds show when the\n"
      "violation became likely and inevitable. Small causes are easier to read, so shrink first.\n"
      "Of a run that holds, it tells the first lost span, or else the slowest span or request.\n"
      "Exit status: 0 explained; 1 the seed file no longer violates any invariant.\n"
      "Examples:\n"
      "  faultline shrink found.seed -o small.seed\n"
      "  faultline explain small.seed\n"
      "  faultline explain small.seed --baseline main/build/mine\n"
      "  faultline explain full_queues\n"
      "  faultline explain flagship --event 100,200");
}
REGISTER_COMMAND(60, "explain", "Tell the story of a violation, a span, a trace or an event", DescribeExplain);

}  // namespace
}  // namespace tools
