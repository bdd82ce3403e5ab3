// run --margin: varies one quantity of a scenario, runs each value under all seeds, and reports where each invariant
// breaks. It also finds where harm begins that no invariant limits, such as lost spans.
//
// Runs continue after a violation, so that one invariant's break does not hide another's. An invariant breaks at a
// value if any seed breaks it there. It holds there if it made checks and no run was inconclusive.
//
// If a fault would outlast the storm, the storm is lengthened. Long runs are slow, so the search then doubles the value
// until an invariant breaks, and leaves out the rest of the range.
#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "scenarios/format/file.h"
#include "tools/commands/outputs.h"
#include "tools/commands/printing.h"
#include "tools/commands/run_command.h"
#include "tools/reports/comparing/margin.h"
#include "tools/reports/comparing/margin_reach.h"
#include "tools/reports/pictures/margin_plot.h"
#include "tools/reports/pictures/page.h"
#include "tools/reports/text/campaign_text.h"
#include "tools/reports/text/margin_report.h"
#include "tools/reports/text/report_text.h"
#include "tools/reports/text/terminal.h"
#include "tools/running/campaign.h"
#include "tools/running/casting.h"
#include "tools/running/verdicts/verdict.h"
#include "tools/support/exit_code.h"
#include "tools/support/interrupt.h"
#include "tools/support/shell_words.h"

namespace tools {
namespace {

absl::Status RefusedMargin(const std::string& why) { return absl::InvalidArgumentError("--margin: " + why); }

// The options with this value applied as by --set. `storm`: nothing keeps the scenario's own.
RunCommandOptions OptionsAt(RunCommandOptions options, const MarginRange& range, std::uint64_t value,
                            std::optional<core::Duration> storm = {}) {
  if (storm) options.sets.push_back("run.duration=" + core::FormatDuration(*storm));
  options.sets.push_back(range.path + "=" + range.Text(value));
  return options;
}

absl::StatusOr<Experiment> PrepareAt(const RunCommandOptions& there) {
  return PrepareOn(there.protocol, there.scenario, there.sets, there.traces);
}

// The serialised fields that affect a run, apart from its seed.
std::string Substance(const Experiment& experiment) {
  scenarios::Scenario proto = experiment.scenario.proto;
  proto.clear_summary();
  proto.clear_expect();
  proto.mutable_run()->clear_seed();
  proto.mutable_run()->clear_seeds();
  return proto.SerializeAsString();
}

// The runs of all seeds at one value.
struct ValueRuns {
  std::optional<core::Duration> storm;  // if it was lengthened
  Findings findings{};
  std::uint64_t runs = 0;
  std::uint64_t cut_short = 0;
  std::uint64_t untested = 0;  // runs without a whole window of the varied fault
  std::uint64_t events = 0;
  core::Fingerprint digests{};
  Findings onsets{};  // by figure
  Summary summary{};  // only its amounts
};

bool BreaksAnother(const ValueRuns& runs, const ValueRuns& before) {
  return std::ranges::any_of(runs.findings, [&](const auto& entry) {
    const auto earlier = before.findings.find(entry.first);
    return entry.second.violated != 0 && (earlier == before.findings.end() || earlier->second.violated == 0);
  });
}

class MarginSession {
 public:
  // `plan` has the scenario's own storm.
  MarginSession(const RunCommandOptions& options, MarginReport report, sim::Plan plan)
      : options_(options),
        plan_(std::move(plan)),
        fault_(VariedFault::At(report.range.path)),
        search_(report.range.low, report.range.high, report.range.downward),
        onsets_(search_),
        progress_(options.output.progress),
        report_(std::move(report)) {}

  int Run();

 private:
  absl::Status Search();
  [[nodiscard]] std::optional<std::uint64_t> Next() const;
  absl::Status Reach();
  absl::Status Try(std::uint64_t value);
  absl::StatusOr<ValueRuns> RunAt(std::uint64_t value, std::optional<core::Duration> storm);
  [[nodiscard]] std::optional<core::Duration> StormFor(std::uint64_t value, core::Duration delay = {}) const;
  [[nodiscard]] RunCommandOptions AsTried(std::uint64_t value) const {
    return OptionsAt(options_, report_.range, value, tried_.at(value).storm);
  }
  void NoteWhatRan();
  void ShowProgress(std::uint64_t value, std::uint64_t runs);
  void Conclude();
  const Margin* FirstBreak() const;
  absl::Status Draw() const;
  absl::StatusOr<Picture> DepictBothSides() const;
  std::string NextStep() const;
  std::string CommandFor(std::uint64_t first_seed, std::uint64_t last_seed) const;
  int ExitCode() const;

  const RunCommandOptions& options_;
  const sim::Plan plan_;
  const std::optional<VariedFault> fault_;
  std::map<std::uint64_t, ValueRuns> tried_;
  DemandTotals totals_;  // of all values
  MarginSearch search_;
  MarginSearch onsets_;  // it only narrows the brackets that the values of `search_` give
  Progress progress_;
  MarginReport report_;
};

int MarginSession::Run() {
  CatchInterrupts();
  const absl::Status searched = Search();
  progress_.Clear();
  if (!searched.ok() && !StopRequested()) return PrintErrors(searched);
  if (search_.tried() != 0) Conclude();
  if (!report_.finished) return ExitCode();
  if (const absl::Status drawn = Draw(); !drawn.ok()) return PrintPictureError(drawn);
  return ExitCode();
}

absl::Status MarginSession::Search() {
  if (absl::Status reached = Reach(); !reached.ok()) return reached;
  while (const std::optional<std::uint64_t> value = Next()) {
    if (absl::Status tried = Try(*value); !tried.ok()) return tried;
  }
  return absl::OkStatus();
}

std::optional<std::uint64_t> MarginSession::Next() const {
  const std::optional<std::uint64_t> value = search_.Next();
  return value ? value : onsets_.Narrow(kFinenessShare);
}

// Lowers the upper end of a range that needs a longer storm.
absl::Status MarginSession::Reach() {
  constexpr std::uint64_t kMostEvents = 20'000'000;  // at one value
  MarginRange& range = report_.range;
  if (!StormFor(range.high)) return absl::OkStatus();
  std::uint64_t value = range.low;
  if (absl::Status tried = Try(value); !tried.ok()) return tried;
  std::string reason;
  while (reason.empty()) {
    const std::uint64_t next =
        std::min(std::max(2 * value, static_cast<std::uint64_t>(plan_.storm.count())), range.high);
    absl::Status tried = Try(next);
    if (absl::IsInvalidArgument(tried) && value != range.low) {
      reason = "the scenario is invalid with a longer run.duration";
      break;
    }
    if (!tried.ok() || next == range.high) return tried;
    value = next;
    if (tried_.at(value).events > kMostEvents) reason = "its runs took over " + Count(kMostEvents, "event");
    if (!range.downward && BreaksAnother(tried_.at(value), tried_.at(range.low))) reason = "an invariant had broken";
  }
  report_.notes.push_back("the search stopped at " + range.Text(value) + ", since " + reason +
                          "; larger values were not simulated");
  range.high = value;
  search_ = MarginSearch(range.low, range.high, range.downward);
  for (const auto& [at, runs] : tried_) search_.Tell(at, runs.findings);
  return absl::OkStatus();
}

absl::Status MarginSession::Try(std::uint64_t value) {
  absl::StatusOr<ValueRuns> runs = RunAt(value, StormFor(value));
  // A trigger may fire at any time in the scenario's own storm.
  if (runs.ok() && runs->untested != 0 && fault_ && fault_->moves_windows() && plan_.faults[fault_->place].when)
    runs = RunAt(value, StormFor(value, plan_.storm));
  if (!runs.ok()) return runs.status();
  search_.Tell(value, runs->findings);
  onsets_.Tell(value, runs->onsets);
  report_.runs += runs->runs;
  report_.cut_short += runs->cut_short;
  tried_.emplace(value, *std::move(runs));
  return absl::OkStatus();
}

absl::StatusOr<ValueRuns> MarginSession::RunAt(std::uint64_t value, std::optional<core::Duration> storm) {
  const absl::StatusOr<Experiment> experiment = PrepareAt(OptionsAt(options_, report_.range, value, storm));
  if (!experiment.ok()) return experiment.status();
  ValueRuns all{storm};
  const auto hear = [&](const sim::Report& report) {
    std::string doubt;
    if (!report.cut_short.empty()) {
      doubt = "cut short: " + report.cut_short;
      ++all.cut_short;
    } else if (fault_) {
      doubt = fault_->WhyUntested(experiment->scenario.plan, report);
      if (!doubt.empty()) ++all.untested;
    }
    if (doubt.empty()) doubt = DoubtAbout(report);
    AddRun(report, doubt, all.findings);
    AddOnsets(report, doubt, all.onsets);
    all.summary.AddAmounts(report);
    totals_[""].Add(report_.runs + all.runs, report);
    all.events += report.events;
    core::Absorb(all.digests, report.digest);
    ShowProgress(value, ++all.runs);
  };
  const CampaignOutcome outcome = RunSeeds(
      *experiment, {.seeds = report_.seeds, .jobs = options_.jobs, .run = {.keep_going = true, .has_measures = true}},
      hear, [&] { ShowProgress(value, all.runs); });
  if (!outcome.status.ok()) return outcome.status;
  if (outcome.stopped) return absl::CancelledError();
  return all;
}

std::optional<core::Duration> MarginSession::StormFor(std::uint64_t value, core::Duration delay) const {
  if (!fault_) return std::nullopt;
  return fault_->StormFor(plan_, core::Duration(static_cast<core::Duration::rep>(value)), delay);
}

void MarginSession::NoteWhatRan() {
  const MarginRange& range = report_.range;
  std::optional<core::Duration> longest;
  for (const auto& [value, runs] : tried_) longest = std::max(longest, runs.storm);
  if (longest) {
    report_.notes.push_back("run.duration was lengthened from " + core::FormatDuration(plan_.storm) + " to at most " +
                            core::FormatDuration(*longest) + ", so that the fault fits");
  }
  const auto last = std::prev(tried_.end());
  auto first = last;
  while (first != tried_.begin() && std::prev(first)->second.digests == last->second.digests) --first;
  if (first == last || last->second.events == 0) return;
  report_.notes.push_back("the values from " + range.Text(first->first) + " to " + range.Text(last->first) +
                          " gave identical runs, so " + range.path + " changed no event there");
}

void MarginSession::ShowProgress(std::uint64_t value, std::uint64_t runs) {
  const std::uint64_t more = report_.seeds.last - report_.seeds.first;
  progress_.Show("  margin of " + report_.range.path + "  value " + Grouped(search_.tried() + 1) + ", " +
                 report_.range.Text(value) + "  " + Grouped(runs) + " of " +
                 (more == UINT64_MAX ? "2^64" : Grouped(more + 1)) + " runs");
}

void MarginSession::Conclude() {
  report_.finished = !Next().has_value();
  report_.values = search_.tried();
  report_.margins = search_.Margins();
  report_.onsets = onsets_.Margins();
  for (const auto& [value, runs] : tried_) report_.readings[value] = ReadingsOf(runs.summary);
  NoteWhatRan();
  for (std::string& unmet : UnmetDemandsText(totals_)) report_.notes.push_back(std::move(unmet));
  if (const Margin* first = FirstBreak())
    report_.replay = CommandLine(AsTried(*first->breaks_at), SeedWords(first->broken.seed));
  if (options_.output.json) return Print(MarginJson(report_) + "\n");
  Print(MarginText(report_, StyleOf(options_.output.color), options_.output.verbose));
  if (report_.finished && !options_.output.quiet) Print(NextStep());
}

const Margin* MarginSession::FirstBreak() const {
  return options_.downward ? LargestBreak(report_.margins) : SmallestBreak(report_.margins);
}

absl::Status MarginSession::Draw() const {
  if (!options_.plot.empty()) {
    absl::Status written = scenarios::WriteFile(options_.plot, MarginPlot(report_, search_.Tried()));
    if (!written.ok()) return written;
  }
  if (options_.view.empty()) return absl::OkStatus();
  const absl::StatusOr<Picture> picture = DepictBothSides();
  return picture.ok() ? scenarios::WriteFile(options_.view, PageOf(*picture)) : picture.status();
}

// Draws the first break and, under its seed, the nearest value that holds. If nothing broke, draws the hardest value.
absl::StatusOr<Picture> MarginSession::DepictBothSides() const {
  const MarginRange& range = report_.range;
  const Margin* first = FirstBreak();
  std::vector<std::uint64_t> values{first != nullptr ? *first->breaks_at : range.end()};
  if (first != nullptr && first->holds_at) values.push_back(*first->holds_at);
  std::vector<NamedExperiment> sides;
  for (const std::uint64_t value : values) {
    absl::StatusOr<Experiment> experiment = PrepareAt(AsTried(value));
    if (!experiment.ok()) return experiment.status();
    sides.push_back({range.path + "=" + range.Text(value), *std::move(experiment)});
  }
  return DepictSideBySide(sides, first != nullptr ? first->broken.seed : report_.seeds.first,
                          {.jobs = options_.jobs, .stop = &StopRequested()});
}

std::string MarginSession::NextStep() const {
  if (!report_.replay.empty()) {
    const std::string harder = options_.downward ? "smaller" : "larger";
    return "assumed: an invariant that breaks at one value breaks at every " + harder + " one\nreplay        " +
           report_.replay + "\n";
  }
  const SeedRange& seeds = report_.seeds;
  const std::uint64_t count = seeds.single() ? 20 : std::min<std::uint64_t>(seeds.last - seeds.first, 999) + 1;
  if (seeds.last > UINT64_MAX - count) return "";
  return "try           " + CommandFor(seeds.last + 1, seeds.last + count) + "\n";
}

std::string MarginSession::CommandFor(std::uint64_t first_seed, std::uint64_t last_seed) const {
  const std::string words = "--margin " + ShellQuoted(options_.margin) + (options_.downward ? " --downward " : " ");
  return CommandLine(options_, words + SeedWords(first_seed, last_seed));
}

int MarginSession::ExitCode() const {
  if (!report_.finished) {
    std::fprintf(stderr, "interrupted after %zu values; start again with\n  %s\n", search_.tried(),
                 CommandFor(report_.seeds.first, report_.seeds.last).c_str());
    return InterruptCode();
  }
  for (const Margin& margin : report_.margins) {
    if (margin.breaks_at || margin.holds_at) return kAsExpected;
  }
  return kInconclusive;
}

// Validates both ends, and returns the experiment at the lower one. A fault's `at` may lie beyond the scenario's own
// storm, so 0s stands in for it.
absl::StatusOr<Experiment> PrepareEnds(const RunCommandOptions& options, const MarginRange& range) {
  const std::optional<VariedFault> fault = VariedFault::At(range.path);
  if (fault && fault->field == "at" && range.high <= static_cast<std::uint64_t>(kLongestStorm.count()))
    return PrepareAt(OptionsAt(options, range, 0));
  absl::StatusOr<Experiment> lowest = PrepareAt(OptionsAt(options, range, range.low));
  if (!lowest.ok()) return lowest;
  const absl::StatusOr<Experiment> highest = PrepareAt(OptionsAt(options, range, range.high));
  if (!highest.ok()) return highest.status();
  if (range.low == range.high || Substance(*lowest) != Substance(*highest)) return lowest;
  return RefusedMargin("no run depends on " + scenarios::Printable(range.path));
}

}  // namespace

int MarginCommand(const RunCommandOptions& options) {
  absl::StatusOr<MarginRange> range = ParseMarginRange(options.margin);
  if (!range.ok()) return PrintErrors(RefusedMargin(scenarios::Printable(std::string(range.status().message()))));
  range->downward = options.downward;
  MarginReport report;
  report.typed = report.range = *range;
  report.notes.push_back(SkipDefaultZero(report.range));
  const absl::StatusOr<Experiment> lowest = PrepareEnds(options, report.range);
  if (!lowest.ok()) return PrintErrors(lowest.status());
  PrintLeftOut(*lowest);
  PrintNotes(*lowest);
  report.notes.push_back(SkipClamped(*lowest, report.range));
  std::erase(report.notes, "");
  if (report.range.low >= report.range.high)
    return PrintErrors(RefusedMargin("nothing is left to search: " + scenarios::Printable(report.notes.back())));
  if (const absl::Status writable = CheckOutputs({{"--view", options.view}, {"--plot", options.plot}}, lowest->inputs);
      !writable.ok())
    return PrintErrors(writable);
  report.scenario = lowest->scenario.plan.name;
  const std::uint64_t seed = lowest->scenario.seed;
  report.seeds =
      options.seeds.value_or(lowest->protocol->efforts.spare_runs ? SampleFrom(seed) : SeedRange{seed, seed});
  const absl::StatusOr<Experiment> drawn = ForSeed(*lowest, report.seeds.first);
  if (!drawn.ok()) return PrintErrors(drawn.status());
  return MarginSession(options, std::move(report), drawn->scenario.plan).Run();
}

}  // namespace tools
