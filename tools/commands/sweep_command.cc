// sweep: runs one scenario under several configurations and the same seeds, and tabulates the counts.
#include <algorithm>
#include <cstdio>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "protocols/core/params.h"
#include "tools/binding/tallies/tier_tally.h"
#include "tools/commands/command.h"
#include "tools/commands/printing.h"
#include "tools/inputs/collector_config/import.h"
#include "tools/reports/comparing/margin.h"
#include "tools/reports/comparing/margin_reach.h"
#include "tools/reports/text/campaign_text.h"
#include "tools/reports/text/report_text.h"
#include "tools/reports/text/tier_report.h"
#include "tools/running/campaign.h"
#include "tools/running/verdicts/verdict.h"
#include "tools/support/exit_code.h"
#include "tools/support/interrupt.h"
#include "tools/support/shell_words.h"

namespace tools {
namespace {

struct SweepOptions {
  std::string scenario;
  std::string vary;                // PATH=A,B,C or PATH=LO..HI; empty: the scenario's variants
  std::optional<SeedRange> seeds;  // none: the scenario's own
  std::uint32_t jobs = 1;
  std::vector<std::string> sets;
  std::string traces;
  OutputOptions output;
};

struct SweepPoint {
  std::string name;
  Experiment experiment;
  std::optional<core::Duration> storm{};  // if it was lengthened
};

// A list is used as given. A short range of counts gives every count; any other range gives its ends and round values
// between them.
absl::StatusOr<std::vector<std::string>> SweptValues(const std::string& vary) {
  constexpr std::uint64_t kFewCounts = 12;
  const std::size_t equals = vary.find('=');
  if (equals == std::string::npos)
    return absl::InvalidArgumentError("want PATH=A,B,C or PATH=LO..HI, as in gateway.nodes=2..8");
  std::vector<std::string> values = absl::StrSplit(vary.substr(equals + 1), ',');
  if (values.size() > 1 || values.front().find("..") == std::string::npos) return values;
  const absl::StatusOr<MarginRange> range = ParseMarginRange(vary);
  if (!range.ok()) return range.status();
  values.clear();
  if (range->unit.empty() && range->high - range->low < kFewCounts) {
    for (std::uint64_t step = 0; step <= range->high - range->low; ++step)
      values.push_back(range->Text(range->low + step));
  } else {
    for (const std::uint64_t value : CoarseGrid(range->low, range->high)) values.push_back(range->Text(value));
  }
  return values;
}

// All configurations are prepared before the first run, so that an invalid value is reported immediately.
class SweepPoints {
 public:
  explicit SweepPoints(const SweepOptions& options) : options_(options) {}

  absl::StatusOr<std::vector<SweepPoint>> Make() {
    options_.vary.empty() ? AddVariants() : AddValues();
    if (!status_.ok()) return status_;
    return std::move(points_);
  }

 private:
  void AddVariants() {
    Add("as written", options_.scenario, options_.sets);
    if (!status_.ok() || !points_.front().experiment.scenario.origin.variant.empty()) return;
    for (const std::string& variant : std::vector(points_.front().experiment.scenario.variants)) {
      Add(variant, absl::StrCat(options_.scenario, ":", variant), options_.sets);
    }
  }

  void AddValues() {
    const auto values = SweptValues(options_.vary);
    if (!values.ok()) {
      return status_.Update(
          absl::InvalidArgumentError("--vary: " + scenarios::Printable(std::string(values.status().message()))));
    }
    for (const std::string& value : *values) {
      std::vector<std::string> sets = options_.sets;
      sets.push_back(options_.vary.substr(0, options_.vary.find('=') + 1) + value);
      const std::optional<core::Duration> storm = StormFor(value);
      if (storm) sets.push_back("run.duration=" + core::FormatDuration(*storm));
      Add(value.empty() ? "default" : value, options_.scenario, sets);
      if (status_.ok()) points_.back().storm = storm;
    }
  }

  // The longer storm that the varied fault needs with this value, which may be a range of times. Nothing: it fits, or
  // loading the scenario will report a mistake.
  [[nodiscard]] std::optional<core::Duration> StormFor(const std::string& value) const {
    const std::optional<VariedFault> fault = VariedFault::At(options_.vary.substr(0, options_.vary.find('=')));
    const std::size_t dots = value.rfind("..");
    const auto time = core::ParseDuration(dots == std::string::npos ? value : value.substr(dots + 2));
    if (!fault || !time.ok() || *time >= kLongestStorm) return std::nullopt;
    const auto loaded = Load(options_.scenario, options_.sets, options_.traces);
    if (!loaded.ok() || fault->place >= loaded->plan.faults.size()) return std::nullopt;
    const sim::Plan& plan = loaded->plan;
    if (!fault->StormFor(plan, *time)) return std::nullopt;
    // A trigger may fire at any time in the scenario's own storm.
    return fault->StormFor(plan, *time, plan.faults[fault->place].when ? plan.storm : core::Duration{});
  }

  void Add(const std::string& name, const std::string& scenario, const std::vector<std::string>& sets) {
    absl::StatusOr<scenarios::LoadedScenario> loaded = Load(scenario, sets, options_.traces);
    if (!loaded.ok()) return status_.Update(loaded.status());
    absl::StatusOr<Experiment> experiment = Prepare(*std::move(loaded), options_.traces);
    if (!experiment.ok()) return status_.Update(experiment.status());
    points_.push_back({name, *std::move(experiment)});
  }

  const SweepOptions& options_;
  std::vector<SweepPoint> points_;
  absl::Status status_;  // the first error
};

// The notes below the table. A note that holds for only some columns names them.
std::vector<std::string> SweepNotes(const std::vector<SweepColumn>& columns) {
  std::map<sim::Note, std::vector<std::string>> columns_of;
  std::vector<std::string> notes;
  for (const auto& [name, summary, counts] : columns) {
    for (const auto& [note, runs] : summary.notes) columns_of[note].push_back(name);
    const std::uint64_t beyond = summary.levels.runs_beyond_promise;
    if (beyond > 0)
      notes.push_back(absl::StrCat("column ", name, ": more nodes crashed than the promise allows in ", beyond, " of ",
                                   Count(summary.runs, "run")));
    if (const std::uint64_t untested = SumOf(summary.demands, &TargetTotals::untested); untested > beyond)
      notes.push_back(absl::StrCat("column ", name, ": the faults had no effect, or tested no acknowledged write, in ",
                                   untested - beyond, " of ", Count(summary.runs, "run")));
    for (const std::string& unmet : UnmetDemandsText(summary.demands))
      notes.push_back(absl::StrCat("column ", name, ": ", unmet));
    if (summary.unfinished == 0) continue;
    notes.push_back(absl::StrCat("column ", name, ": ", summary.unfinished, " of ", Count(summary.runs, "run"),
                                 " inconclusive: ", summary.why_unfinished));
  }
  for (const auto& [note, names] : columns_of)
    notes.push_back((names.size() < columns.size() ? "column " + absl::StrJoin(names, ", ") + ": " : "") +
                    NoteText(note));
  return notes;
}

void PrintSweep(const SweepOptions& options, const std::string& scenario, SeedRange seeds,
                const std::vector<SweepColumn>& columns) {
  if (columns.empty()) return;
  if (options.output.json) {
    std::ranges::for_each(SweepNotes(columns), PrintNote);
    return Print(SweepJson(scenario, columns) + "\n");
  }
  const std::string varied = options.vary.empty() ? "variant" : options.vary.substr(0, options.vary.find('='));
  const std::string runs = seeds.first == seeds.last
                               ? absl::StrCat("seed ", seeds.first)
                               : absl::StrCat("seeds ", seeds.first, "..", seeds.last, " added up");
  Print(absl::StrCat(scenario, " by ", varied, ", ", runs, "\n", SweepTable(columns, options.output.verbose)));
  for (const std::string& note : SweepNotes(columns)) Print("note: " + scenarios::Printable(note) + "\n");
}

int SweepCommand(const SweepOptions& options) {
  if (IsYamlName(options.scenario)) {
    return PrintErrors(absl::InvalidArgumentError("want a scenario; `" + ProgramName() +
                                                  " size` and `import` read Collector configurations"));
  }
  const auto points = SweepPoints(options).Make();
  if (!points.ok()) return PrintErrors(points.status());
  PrintLeftOut(points->front().experiment);
  const scenarios::LoadedScenario& first = points->front().experiment.scenario;
  const SeedRange seeds =
      options.seeds.value_or(SeedRange{first.seed, std::max(first.seed, first.seed + first.seeds - 1)});
  CatchInterrupts();
  Progress progress(options.output.progress);
  std::vector<SweepColumn> columns;
  bool has_untested_column = false;
  for (const SweepPoint& point : *points) {
    SweepColumn column{point.name, {}, {}};
    const auto show = [&] { progress.Show(absl::StrCat("  ", column.name, "  ", Count(column.summary.runs, "run"))); };
    bool is_untested = false;
    const auto hear = [&](const sim::Report& report) {
      column.summary.Add(report);
      is_untested = is_untested || (IsUntested(report) && !LacksEffect(report));  // a value may turn a fault off
      if (report.tiers) AddTierCounts(*report.tiers, column.counts);
      show();
    };
    const CampaignOutcome outcome =
        RunSeeds(point.experiment, {seeds, options.jobs, {.keep_going = true, .has_measures = true}}, hear, show);
    progress.Clear();
    if (!outcome.status.ok()) return PrintErrors(outcome.status);
    if (outcome.stopped) break;
    has_untested_column |= is_untested && SumOf(column.summary.demands, &TargetTotals::tested) == 0;
    if (point.storm) {
      const std::string text =
          "run.duration was lengthened to " + core::FormatDuration(*point.storm) + ", so that the fault fits";
      column.summary.notes[{"", text}] = column.summary.runs;
    }
    columns.push_back(std::move(column));
  }
  PrintSweep(options, first.plan.name, seeds, columns);
  if (columns.size() < points->size()) {
    std::fprintf(stderr, "interrupted after %zu of %zu configurations\n", columns.size(), points->size());
    return InterruptCode();
  }
  const auto is_unfinished = [](const SweepColumn& column) { return column.summary.unfinished > 0; };
  return has_untested_column || std::ranges::any_of(columns, is_unfinished) ? kInconclusive : kAsExpected;
}

void DescribeSweep(Command& command) {
  SweepOptions& options = command.Runs(&SweepCommand);
  command.Add("SCENARIO", options.scenario, "a file, or a name from `faultline list scenarios`").Required();
  command.Add("--vary PATH=VALUES", options.vary,
              "a column for each of the values A,B,C or LO..HI (default: for each variant)");
  command.AddSeeds(options.seeds, "run the seeds A..B (default: the scenario's)");
  command.AddJobs(options.jobs);
  command.AddSets(options.sets);
  command.Add("--traces PATH", options.traces, "use these recorded traces instead: a file or a folder");
  command.AddAllowPrograms();
  command.AddOutput(options.output, "print every row, also those that do not differ");
  command.SetFooter(
      "Every column sums the runs of the same seeds. Runs continue after a violation.\n"
      "The table has the figures that differ. A run is lengthened if a varied fault would outlast it.\n"
      "Exit status: 0 all runs reached their end, even with violations; 2 some were cut short or left spans in "
      "flight.\n"
      "Examples:\n"
      "  faultline sweep gateway_restart\n"
      "  faultline sweep gateway_restart --vary gateway.nodes=2..8\n"
      "  faultline sweep consistency --vary cluster.network.loss=0%,5%,20%");
}
REGISTER_COMMAND(92, "sweep", "Tabulate the outcomes of a scenario under several values of a setting", DescribeSweep);

}  // namespace
}  // namespace tools
