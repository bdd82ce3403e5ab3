// run --margin: varies one quantity of a scenario, runs each value under all seeds, and reports where each invariant
// breaks.
//
// Runs continue after a violation, so that one invariant's break does not hide another's. An invariant breaks at a
// value if any seed breaks it there. Otherwise it holds there if it made checks in at least one complete run.
#include <optional>
#include <string>
#include <utility>

#include "scenarios/file.h"
#include "tools/commands.h"
#include "tools/exit_code.h"
#include "tools/experiments/campaign.h"
#include "tools/experiments/margin.h"
#include "tools/interrupt.h"
#include "tools/pictures/margin_plot.h"
#include "tools/pictures/page.h"
#include "tools/views/margin_report.h"
#include "tools/views/report_text.h"
#include "tools/views/terminal.h"

namespace tools {
namespace {

absl::Status RefusedMargin(const std::string& why) { return absl::InvalidArgumentError("--margin: " + why); }

// The experiment with this value applied as by --set.
absl::StatusOr<Experiment> PrepareAt(const RunOptions& options, const MarginRange& range, std::uint64_t value) {
  std::vector<std::string> sets = options.sets;
  sets.push_back(range.path + "=" + range.Text(value));
  absl::StatusOr<scenarios::LoadedScenario> scenario = Load(options.scenario, sets, options.traces);
  if (!scenario.ok()) return scenario.status();
  return Prepare(*std::move(scenario), options.traces);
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

// Adds the results of one run, which may have several violations.
void Add(const sim::Report& report, Findings& findings) {
  for (const sim::MonitorReport& monitor : report.monitors) {
    Finding& finding = findings[monitor.name];
    if (finding.kind == Finding::Kind::kBroken) continue;
    if (monitor.outcome == sim::Outcome::kViolated) {
      finding = {Finding::Kind::kBroken, report.seed, monitor.explanation};
    } else if (monitor.outcome == sim::Outcome::kHolds && report.cut_short.empty()) {
      finding.kind = Finding::Kind::kHolds;
    }
  }
}

class MarginSession {
 public:
  MarginSession(const RunOptions& options, const MarginRange& range, const Experiment& lowest)
      : options_(options), search_(range.low, range.high, range.downward), progress_(options.output.progress) {
    const std::uint64_t own = lowest.scenario.seed;
    report_.scenario = lowest.scenario.plan.name;
    report_.range = range;
    report_.seeds = options.seeds.value_or(SeedRange{own, own});
  }

  int Run();

 private:
  absl::Status Try(std::uint64_t value);
  void ShowProgress(std::uint64_t value, std::uint64_t runs);
  void Conclude();
  const Margin* FirstBreak() const;
  absl::Status Draw() const;
  absl::StatusOr<Picture> DepictBothSides() const;
  std::string NextStep() const;
  std::string CommandFor(std::uint64_t first_seed, std::uint64_t last_seed) const;
  int ExitCode() const;

  const RunOptions& options_;
  MarginSearch search_;
  Progress progress_;
  MarginReport report_;
};

int MarginSession::Run() {
  CatchInterrupts();
  while (const std::optional<std::uint64_t> value = search_.Next()) {
    const absl::Status tried = Try(*value);
    if (StopRequested()) break;
    if (tried.ok()) continue;
    progress_.Clear();
    return PrintErrors(tried);
  }
  progress_.Clear();
  if (search_.tried() != 0) Conclude();
  if (!report_.finished) return ExitCode();
  if (const absl::Status drawn = Draw(); !drawn.ok()) return PrintPictureError(drawn);
  return ExitCode();
}

absl::Status MarginSession::Try(std::uint64_t value) {
  const absl::StatusOr<Experiment> experiment = PrepareAt(options_, report_.range, value);
  if (!experiment.ok()) return experiment.status();
  Findings findings;
  std::uint64_t runs = 0;
  std::uint64_t cut_short = 0;
  const auto hear = [&](const sim::Report& report) {
    Add(report, findings);
    cut_short += !report.cut_short.empty();
    ShowProgress(value, ++runs);
  };
  const CampaignOutcome outcome =
      RunSeeds(*experiment, {.seeds = report_.seeds, .jobs = options_.jobs, .keep_going = true}, hear,
               [&] { ShowProgress(value, runs); });
  if (outcome.stopped || !outcome.status.ok()) return outcome.status;
  search_.Tell(value, std::move(findings));
  report_.runs += runs;
  report_.cut_short += cut_short;
  return absl::OkStatus();
}

void MarginSession::ShowProgress(std::uint64_t value, std::uint64_t runs) {
  const std::uint64_t more = report_.seeds.last - report_.seeds.first;
  progress_.Show("  margin of " + report_.range.path + "  value " + Grouped(search_.tried() + 1) + ", " +
                 report_.range.Text(value) + "  " + Grouped(runs) + " of " +
                 (more == UINT64_MAX ? "2^64" : Grouped(more + 1)) + " runs");
}

void MarginSession::Conclude() {
  report_.finished = !search_.Next().has_value();
  report_.values = search_.tried();
  report_.margins = search_.Margins();
  if (const Margin* first = FirstBreak()) {
    RunOptions there = options_;
    there.sets.push_back(report_.range.path + "=" + report_.range.Text(*first->breaks_at));
    report_.replay = CommandLine(there, SeedWords(first->broken.seed));
  }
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
    absl::StatusOr<Experiment> experiment = PrepareAt(options_, range, value);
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

}  // namespace

int MarginCommand(const RunOptions& options) {
  absl::StatusOr<MarginRange> range = ParseMarginRange(options.margin);
  if (!range.ok()) return PrintErrors(RefusedMargin(scenarios::Printable(std::string(range.status().message()))));
  range->downward = options.downward;
  absl::Status writable = CheckWritable("--view", options.view);
  writable.Update(CheckWritable("--plot", options.plot));
  if (!writable.ok()) return PrintErrors(writable);
  const absl::StatusOr<Experiment> lowest = PrepareAt(options, *range, range->low);
  if (!lowest.ok()) return PrintErrors(lowest.status());
  PrintLeftOut(*lowest);
  const absl::StatusOr<Experiment> highest = PrepareAt(options, *range, range->high);
  if (!highest.ok()) return PrintErrors(highest.status());
  if (Substance(*lowest) == Substance(*highest))
    return PrintErrors(RefusedMargin("no run depends on " + scenarios::Printable(range->path)));
  return MarginSession(options, *range, *lowest).Run();
}

}  // namespace tools
