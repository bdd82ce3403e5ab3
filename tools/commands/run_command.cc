// run: runs one scenario under one seed or many, and compares every verdict with the scenario's expectation.
//
// To show a violation, its seed is run again with recording on. That run must have the same digest. Otherwise the run
// depends on more than its seed, and this error outranks the violation.
//
// If no run is repeated for another reason, the beginning of the first one is, which costs almost nothing. So a
// protocol that reads a real clock is detected even if it violates nothing.
#include "tools/commands/run_command.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdio>
#include <optional>

#include "absl/strings/str_join.h"
#include "protocols/core/params.h"
#include "scenarios/format/field_reader.h"
#include "scenarios/format/file.h"
#include "scenarios/format/programs/test_command.h"
#include "scenarios/format/seed_file.h"
#include "scenarios/format/stored_search.h"
#include "scenarios/format/text.h"
#include "sim/programs/plan.h"
#include "tools/commands/command.h"
#include "tools/commands/exports.h"
#include "tools/commands/outputs.h"
#include "tools/commands/printing.h"
#include "tools/findings/repeated_search.h"
#include "tools/inputs/histories/history_file.h"
#include "tools/programs/maelstrom/operations.h"
#include "tools/reports/explaining/explanation.h"
#include "tools/reports/explaining/fact_phrases.h"
#include "tools/reports/text/assertion_report.h"
#include "tools/reports/text/campaign_text.h"
#include "tools/reports/text/debug_text.h"
#include "tools/reports/text/figure_report.h"
#include "tools/reports/text/judgement_text.h"
#include "tools/reports/text/junit.h"
#include "tools/reports/text/report_json.h"
#include "tools/reports/text/report_text.h"
#include "tools/reports/text/span_report.h"
#include "tools/reports/text/story_text.h"
#include "tools/reports/text/terminal.h"
#include "tools/reports/text/wait_report.h"
#include "tools/reports/text/waterfall_text.h"
#include "tools/running/campaign.h"
#include "tools/running/casting.h"
#include "tools/running/confirmation.h"
#include "tools/running/names.h"
#include "tools/running/repeat.h"
#include "tools/running/summary.h"
#include "tools/running/verdicts/campaign_verdict.h"
#include "tools/running/verdicts/verdict.h"
#include "tools/support/build_info.h"
#include "tools/support/exit_code.h"
#include "tools/support/interrupt.h"
#include "tools/support/shell_words.h"
#include "tools/support/suggestion.h"

namespace tools {
namespace {

constexpr std::uint64_t kTailEvents = 60;
constexpr std::size_t kTailLines = 25, kBriefTailLines = 6;
constexpr std::uint64_t kBriefSeedLines = 5;

// The output options to repeat in the command that resumes a run.
std::string OutputWords(const RunCommandOptions& options) {
  std::string words;
  if (!options.save.empty()) words += " --save " + ShellQuoted(options.save);
  if (!options.recording.empty()) words += " --recording " + ShellQuoted(options.recording);
  if (!options.history.empty()) words += " --history " + ShellQuoted(options.history);
  if (!options.junit.empty()) words += " --junit " + ShellQuoted(options.junit);
  return words + ExportWords(options.exports) + MaxUndecidedWords(options.max_undecided) +
         (options.output.json ? " --format json" : "");
}

std::vector<OutputFile> OutputsOfRun(const RunCommandOptions& options) {
  return {{"--save", options.save},
          {"--recording", options.recording},
          {"--history", options.history},
          {"--junit", options.junit}};
}

// The options with which `check` judges the run's promise. Empty: the history alone does not show whether it was kept.
std::string CheckOptionsOf(const Experiment& experiment) {
  const sim::Plan& plan = experiment.scenario.plan;
  if (const sim::WorkloadPlan& load = plan.workload; !load.model.empty()) {
    return " --model " + load.model + (load.consistency.empty() ? "" : " --consistency " + load.consistency) +
           " --workload" + (load.lease != core::Duration{} ? " --lease " + core::FormatDuration(load.lease) : "");
  }
  if (const auto* workload = programs::maelstrom::WorkloadOf(plan))
    return workload->eventual() ? "" : " --model " + std::string(workload->model);
  if (!plan.programs)
    return experiment.protocol->workload.empty() ? " --consistency all" : " --model " + experiment.protocol->workload;
  using Promised = sim::programs::Consistency;
  if (plan.programs->has_test || plan.programs->consistency == Promised::kNone) return "";
  return plan.programs->consistency == Promised::kLinearizable
             ? " --consistency linearizable"
             : " --consistency sequential  # does not judge durability";
}

// An invariant is enabled as soon as its facts are declared, so a fact that is never announced leaves it inconclusive.
std::string NeverAnnounced(const sim::Report& report) {
  std::vector<std::string> facts;
  for (const auto& [fact, times] : report.announced) {
    if (times == 0) facts.push_back(fact);
  }
  if (facts.empty() || report.beyond_promise) return "";
  return "declared      and never announced in this run: " + Readable(absl::StrJoin(facts, ", ")) + "\n";
}

// The longest settle time that an undecided invariant asks for. 0: none does.
core::Duration SettleAskedFor(const sim::Report& report) {
  core::Duration longest{};
  for (const sim::Shortfall& shortfall : report.shortfalls) longest = std::max(longest, shortfall.settle_needed);
  return longest;
}

class RunSession {
 public:
  RunSession(const RunCommandOptions& options, Experiment experiment, SeedRange seeds)
      : options_(options),
        experiment_(std::move(experiment)),
        plan_(experiment_.scenario.plan),
        seeds_(seeds),
        style_(StyleOf(options.output.color)),
        progress_(options.output.progress) {}

  int Run();

 private:
  [[nodiscard]] const Overrides& ways() const { return experiment_.protocol->ways; }
  void Hear(const sim::Report& report);
  void PrintOne(const sim::Report& report);
  void PrintDrawn(const sim::Report& report);
  void Keep(const sim::Report& report);
  void ShowProgress();
  void Conclude();
  void ShowViolation();
  void ShowStory();
  std::string StoryOfProtocols() const;
  std::string WholeOutage() const;
  void PrintNextStep();
  void WriteFiles();
  void Export(std::uint64_t seed, const sim::Report* earlier);
  void WriteJUnit();
  void WriteOne(const std::string& path, const std::string& text);
  std::optional<sim::Report> Again(sim::RunOptions how);
  void Recheck();
  void Doubt(const sim::Report& first, const sim::Report& second);
  std::string Hint() const;
  std::vector<TestCase> TestCases() const;
  int Interrupted(std::uint64_t finished);

  bool text() const { return !options_.output.json; }
  bool many() const { return !seeds_.single(); }
  bool brief() const { return !options_.output.verbose; }
  // A story is cut to fit a screen. A log has room for all of it.
  bool fits_screen() const { return brief() && ScreenWidth() > 0; }
  void Worsen(int code) { exit_code_ = Worse(exit_code_, code); }

  const RunCommandOptions& options_;
  const Experiment experiment_;
  const sim::Plan& plan_;
  const SeedRange seeds_;
  const Style style_;
  Progress progress_;
  std::atomic<std::int64_t> reached_ = 0;  // the simulated time of a run in progress
  Exports exports_{options_.exports, OutputsOfRun(options_), experiment_.inputs};
  Summary summary_;
  core::Duration settle_asked_for_{};
  std::optional<sim::Report> kept_;        // the run that files and explanations are about
  std::optional<sim::Report> first_;       // the first seed's run
  std::optional<sim::Report> unexpected_;  // the first unexpected run of programs
  bool repeated_ = false;                  // some run has been repeated
  int exit_code_ = kAsExpected;
  const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
};

int RunSession::Run() {
  if (const absl::Status prepared = exports_.Prepare(plan_); !prepared.ok()) return PrintErrors(prepared);
  CatchInterrupts();
  const std::vector<OutputFile> outputs = OutputsOfRun(options_);
  if (std::ranges::any_of(outputs, [](const OutputFile& output) { return !output.path.empty(); })) OutliveClosedPipe();
  const sim::RunOptions each{.has_measures = !brief() || NeedsMeasures(experiment_),
                             .hashes_draw = !many() || !text(),
                             .reached = &reached_,
                             .capture = many() ? nullptr : exports_.capture()};
  const CampaignOutcome outcome = RunSeeds(
      experiment_, {seeds_, options_.jobs, each}, [this](const sim::Report& report) { Hear(report); },
      [this] { ShowProgress(); });
  progress_.Clear();
  if (!outcome.status.ok()) {
    Worsen(PrintErrors(outcome.status));
    Export(seeds_.first + outcome.finished, nullptr);
    if (IsNotDeterministic(outcome.status)) WriteJUnit();
    return exit_code_;
  }
  Conclude();
  if (options_.output.verbose) {
    const std::chrono::duration<double> took = std::chrono::steady_clock::now() - began_;
    std::fprintf(stderr, "took %.2f s with %u threads at most\n", took.count(), options_.jobs);
  }
  return outcome.stopped ? Interrupted(outcome.finished) : exit_code_;
}

void RunSession::Hear(const sim::Report& report) {
  summary_.Add(report);
  settle_asked_for_ = std::max(settle_asked_for_, SettleAskedFor(report));
  if (!first_) first_ = report;
  if (!unexpected_ && !ways().has_handlers && !report.as_expected) unexpected_ = report;
  Keep(report);
  PrintOne(report);
  ShowProgress();
}

void RunSession::PrintOne(const sim::Report& report) {
  if (text() && report.as_expected && (options_.output.quiet || (many() && !options_.output.verbose))) return;
  if (text() && brief() && summary_.runs - summary_.as_expected > kBriefSeedLines) return;  // the summary counts it
  progress_.Clear();
  if (!text()) return Print(ReportJson(report) + "\n");
  if (many()) return Print(brief() ? BriefSeedLine(report, style_) : SeedLine(plan_, report, style_));
  Print(brief() ? BriefRunText(plan_, report, style_) : RunText(plan_, report, style_, options_.output.verbose));
  if (!brief()) Print(AllFiguresText(summary_));
  PrintDrawn(report);
}

// Prints the scenario that a swarm drew, in a form that can be saved as a scenario file.
void RunSession::PrintDrawn(const sim::Report& report) {
  if (!report.configuration || !options_.output.verbose) return;
  const absl::StatusOr<Experiment> drawn = ForSeed(experiment_, report.seed);
  if (!drawn.ok()) return Worsen(PrintErrors(drawn.status()));
  PrintVerbatim("\n# the scenario that seed " + std::to_string(report.seed) + " drew\n" +
                scenarios::PrintText(drawn->scenario.proto));
}

// Keeps the first unexpected violation, or else the first violation, or else the only run.
void RunSession::Keep(const sim::Report& report) {
  const bool violated = report.outcome == sim::Outcome::kViolated;
  const bool better = !kept_ || (violated && !report.as_expected && kept_->as_expected);
  if (better && (violated || !many())) kept_ = report;
}

void RunSession::ShowProgress() {
  if (summary_.runs == 0) {
    const auto whole = [](core::Duration time) { return Grouped(time / std::chrono::seconds(1)); };
    const core::Duration reached{reached_.load()}, end = plan_.storm + plan_.settle;
    const bool end_is_known = !experiment_.scenario.proto.has_swarm() && reached <= end;
    return progress_.Show("  " + plan_.name + "  " + whole(reached) + (end_is_known ? " of " + whole(end) : "") +
                          " s simulated");
  }
  const std::uint64_t more = seeds_.last - seeds_.first;
  std::string line = "  " + plan_.name + "  " + Grouped(summary_.runs) + " of " +
                     (more == UINT64_MAX ? "2^64" : Grouped(more + 1)) + " runs";
  if (summary_.violated != 0) line += "  " + Grouped(summary_.violated) + " violated";
  progress_.Show(line);
}

void RunSession::Conclude() {
  const sim::Ratio max_undecided{options_.max_undecided.value_or(kUsualMaxUndecided)};
  const CampaignVerdict verdict = JudgeCampaign(summary_.demands, max_undecided);
  Worsen(verdict.exit_code);
  const bool speak = text() && summary_.runs != 0 && (!options_.output.quiet || exit_code_ != kAsExpected);
  if (speak && kept_ && kept_->violation) ShowViolation();
  if (speak && many()) Print((kept_ ? "\n" : "") + (brief() ? BriefSummaryText : SummaryText)(plan_, summary_, style_));
  if (speak && many() && !brief()) Print(AllFiguresText(summary_));
  if (speak && (many() || verdict.lacks_violation)) Print(DoubtsText(summary_.demands, max_undecided, false, style_));
  WriteFiles();
  if (const auto& shown = kept_ ? kept_ : unexpected_ ? unexpected_ : first_) Export(shown->seed, &*shown);
  Recheck();
  WriteJUnit();
  if (speak && !StopRequested()) PrintNextStep();
}

// The last events of programs are mostly heartbeats, so the chosen lines of their story take that place.
void RunSession::ShowStory() {
  constexpr std::size_t kBriefLines = 10;
  constexpr std::uint64_t kMostEvents = 2'000'000;  // a story keeps them all in memory
  Print(ViolationText(plan_, *kept_, {}, style_));
  if ((brief() && many()) || kept_->events > kMostEvents) return;
  RecordedHistory recorded;
  const std::optional<sim::Report> again = Again(
      {.record = true, .timeline = story::kWithoutFields, .history = HasHistory(experiment_) ? &recorded : nullptr});
  if (!again) return;
  const story::Story story = ways().tell(*again, recorded.history, SeenByClients(kept_->violation->monitor, recorded));
  const std::size_t most = fits_screen() ? kBriefLines : story.most_explained;
  Print(StoryText(story, most, style_));
  if (story.trace && !fits_screen()) Print(WaterfallText(*story.trace, false));
  if (const std::string rest = LeftOutOfStory(story, most); !rest.empty()) Print("left out      " + rest + "\n");
  Print(ClientsView(kept_->violation->monitor, recorded));
}

std::string RunSession::StoryOfProtocols() const {
  constexpr std::ptrdiff_t kFewestLines = 4, kMostLines = 7, kScreenRows = 30;
  constexpr std::ptrdiff_t kRowsAround = 4;  // its heading, and the next steps
  const absl::StatusOr<Explanation> told = Explain(
      experiment_, kept_->seed, {.runs = 0, .steps = false, .in_words = true, .seeks_causes = false, .effects = false});
  if (!told.ok() || !told->story) return "";
  if (told->tells_wait) return ToldWaitText(told->report);
  if (!fits_screen()) return StoryText(*told->story, told->story->most_explained, style_);
  const std::string above = BriefRunText(plan_, *kept_, style_) + ViolationText(plan_, *kept_, {}, style_);
  const std::ptrdiff_t room = kScreenRows - kRowsAround - std::ranges::count(ForScreen(above), '\n');
  return StoryText(*told->story, static_cast<std::size_t>(std::clamp(room, kFewestLines, kMostLines)), style_);
}

// A story needs a recording of the whole run. A long run gets its last lines instead.
void RunSession::ShowViolation() {
  if (ways().tell != nullptr) return ShowStory();
  constexpr std::uint64_t kMostEventsOfStory = 300'000;
  const std::uint64_t violated_at = kept_->violation->event;
  RecordedHistory recorded;
  const std::optional<sim::Report> again = Again({.seeks_causes = false,
                                                  .record = true,
                                                  .record_from_event = violated_at - std::min(violated_at, kTailEvents),
                                                  .fact_words = &PhraseFact,
                                                  .history = HasHistory(experiment_) ? &recorded : nullptr});
  std::vector<std::string> tail;
  if (again) tail = again->recording;
  while (!tail.empty() && plan_.keep_going && std::stoull(tail.back()) > violated_at) tail.pop_back();
  const std::string clients = brief() && many() ? "" : ClientsView(kept_->violation->monitor, recorded);
  const std::size_t most = !brief() ? kTailLines : many() || !clients.empty() ? 0 : kBriefTailLines;
  const bool has_story = most != 0 && again && again->digest == kept_->digest && kept_->events <= kMostEventsOfStory;
  const std::string story = has_story ? StoryOfProtocols() : "";
  if (!story.empty()) tail.clear();
  if (tail.size() > most) tail.erase(tail.begin(), tail.end() - static_cast<std::ptrdiff_t>(most));
  for (std::string& line : tail) {
    constexpr std::size_t kIndent = 4;
    line = WithNodeNames(line, kept_->node_names);
    if (const std::size_t width = ScreenWidth(); brief() && width > 2 * kIndent) line = Fitted(line, width - kIndent);
  }
  Print(ViolationText(plan_, *kept_, tail, style_) + story + clients + WholeOutage());
}

// A run ends as soon as an outage is too long. This repeats it to its end, to report the outage's full length.
std::string RunSession::WholeOutage() const {
  if (!Violates(*kept_, "majority-serves")) return "";
  const auto whole = tools::Run(experiment_, {.seed = kept_->seed, .stop = &StopRequested(), .keep_going = true});
  if (!whole.ok() || !whole->service || !whole->cut_short.empty() || whole->service->longest == core::Duration{})
    return "";
  return "outage        if the run continues to its end, no client is served for " + Seconds(whole->service->longest) +
         " from " + Seconds(whole->service->longest_from) + "\n";
}

// Repeats the kept run with more recording.
std::optional<sim::Report> RunSession::Again(sim::RunOptions how) {
  how.seed = kept_->seed;
  absl::StatusOr<sim::Report> again = tools::Run(experiment_, how);
  if (!again.ok()) {
    Worsen(PrintErrors(again.status()));
    return std::nullopt;
  }
  if (again->digest != kept_->digest) Doubt(*kept_, *again);
  repeated_ = true;
  return *std::move(again);
}

void RunSession::Recheck() {
  if (repeated_ || !first_ || StopRequested() || BeginsTheSame(experiment_, *first_)) return;
  const absl::StatusOr<sim::Report> again = tools::Run(experiment_, {.seed = first_->seed});
  if (IsNotDeterministic(again.status())) return Worsen(PrintErrors(again.status()));
  Doubt(*first_, again.ok() ? *again : *first_);
}

// Reports non-determinism, at most once.
void RunSession::Doubt(const sim::Report& first, const sim::Report& second) {
  if (exit_code_ != kNotDeterministic) {
    const std::string why = WhyTwoDigests(experiment_, "seed " + std::to_string(first.seed), first, second);
    std::fprintf(stderr, "error: %s\n", why.c_str());
  }
  Worsen(kNotDeterministic);
}

void RunSession::WriteFiles() {
  const std::string& first = !options_.save.empty()        ? options_.save
                             : !options_.recording.empty() ? options_.recording
                                                           : options_.history;
  if (first.empty()) return;
  if (!kept_) {
    std::fprintf(stderr, "note: no seed was violated: nothing to write to %s\n", first.c_str());
    return;
  }
  RecordedHistory recorded;
  const std::optional<sim::Report> again = Again({.record = !options_.recording.empty(),
                                                  .trail = !options_.save.empty(),
                                                  .history = options_.history.empty() ? nullptr : &recorded});
  if (!again) return;
  if (!options_.history.empty()) WriteOne(options_.history, PrintHistory(recorded.history));
  if (!options_.save.empty()) {
    const absl::StatusOr<Experiment> drawn = ForSeed(experiment_, kept_->seed);
    const absl::Status saved =
        !drawn.ok()
            ? drawn.status()
            : scenarios::SaveSeedFile(
                  options_.save,
                  scenarios::WithSearch(scenarios::SeedFileOf(drawn->scenario, *again, OwnInput(*drawn), Version()),
                                        SearchOf(experiment_, seeds_.first, kept_->seed)));
    if (!saved.ok()) Worsen(PrintErrors(saved));
  }
  if (!options_.recording.empty()) WriteOne(options_.recording, absl::StrJoin(again->recording, "\n") + "\n");
}

// A single seed was captured as it ran. One of many runs again. Without `earlier`, its error has been printed.
void RunSession::Export(std::uint64_t seed, const sim::Report* earlier) {
  if (many() && exports_.capture() != nullptr) {
    const auto again = tools::Run(experiment_, {.seed = seed, .capture = exports_.capture()});
    if (earlier != nullptr && !again.ok()) Worsen(PrintErrors(again.status()));
    if (earlier != nullptr && again.ok() && again->digest != earlier->digest) Doubt(*earlier, *again);
    repeated_ = true;
    if (exports_.done()) PrintNote("exported seed " + std::to_string(seed) + ":" + ExportWords(options_.exports));
  }
  if (const absl::Status written = exports_.Finish(); !written.ok()) Worsen(PrintErrors(written));
}

// Called last, since non-determinism may show only when a run is repeated.
void RunSession::WriteJUnit() {
  if (options_.junit.empty()) return;
  const auto took = std::chrono::steady_clock::now() - began_;
  WriteOne(options_.junit, JUnitText(TestCases(), std::chrono::duration_cast<std::chrono::milliseconds>(took)));
}

void RunSession::WriteOne(const std::string& path, const std::string& text) {
  const absl::Status written = scenarios::WriteFile(path, text);
  if (!written.ok()) Worsen(PrintErrors(written));
}

std::vector<TestCase> RunSession::TestCases() const {
  std::vector<TestCase> cases;
  for (const auto& [name, total] : summary_.monitors) {
    TestCase test{plan_.name, name, "", "", ""};
    if (total.first_failed) {
      test.failure = CommandLine(options_, SeedWords(*total.first_failed));
      test.details = total.why_failed + (options_.save.empty() ? "" : "\nseed file " + options_.save);
    } else if (summary_.first_missed && name == plan_.violates) {
      test.failure =
          "the expected violation did not occur: " + CommandLine(options_, SeedWords(*summary_.first_missed));
    } else if (total.violated > 0 && name != plan_.violates) {
      test.skipped = "violated, as the scenario allows: " + total.explanation;
    } else if (total.never_had_occasion()) {
      test.skipped = total.why_no_occasion;
    } else if (total.inconclusive != total.no_occasion) {
      test.skipped = "inconclusive in " + std::to_string(total.inconclusive - total.no_occasion) + " runs";
    }
    if (name == kOfCompleteness) AddSpanTotals(summary_.spans, &plan_, test);
    cases.push_back(std::move(test));
  }
  if (summary_.violated == 0 || exit_code_ != kAsExpected) AddAssertionCases(summary_.assertions, false, cases);
  AddUnsupported(plan_.name, summary_.unsupported, cases);
  if (exit_code_ == kInconclusive)
    cases.push_back({plan_.name, "verdict", "", "inconclusive", summary_.why_unfinished});
  if (exit_code_ == kNotDeterministic)
    cases.push_back(
        {plan_.name, "determinism", "", "", "", "one seed gave two digests: every other result is in doubt"});
  return cases;
}

// Suggests the next command to type.
void RunSession::PrintNextStep() {
  if (kept_ && !options_.history.empty() && !CheckOptionsOf(experiment_).empty())
    Print("check         " + ProgramName() + " check " + ShellQuoted(options_.history) + CheckOptionsOf(experiment_) +
          "\n");
  if (kept_ && kept_->violation) {
    const std::string file = plan_.name + "-" + std::to_string(kept_->seed) + ".seed";
    const std::string again = options_.save.empty()
                                  ? CommandLine(options_, SeedWords(kept_->seed) + " --save " + ShellQuoted(file))
                                  : Suggest("replay") + " " + ShellQuoted(options_.save);
    const std::string& saved = options_.save.empty() ? file : options_.save;
    const std::string debug =
        ways().has_handlers ? DebugLines(saved, EventToDebug(experiment_, *kept_)) : CoreLine(saved, *kept_->violation);
    return Print("replay        " + again + "\n" + debug + Hint());
  }
  if (settle_asked_for_ > core::Duration{} && settle_asked_for_ <= scenarios::FieldReader::kLongest) {
    return Print("try           " +
                 CommandLine(options_, many() ? SeedWords(seeds_.first, seeds_.last) : SeedWords(seeds_.first)) +
                 " --set run.settle=" + core::FormatDuration(settle_asked_for_) + "\n");
  }
  if (const auto total = summary_.demands.find(""); many() && !unexpected_ && total->second.undecided > 0) {
    const std::uint64_t seed = total->second.first_undecided.begin()->second.seed;
    return Print("try           " + CommandLine(options_, SeedWords(seed)) + "\n");
  }
  if (exit_code_ == kInconclusive && !many() && summary_.unfinished == 0) Print(NeverAnnounced(*kept_) + Hint());
  if (unexpected_ && options_.exports.logs.empty())
    return Print("try           " + CommandLine(options_, SeedWords(unexpected_->seed) + " --logs logs") + "\n");
  if (exit_code_ != kAsExpected && !many() && !options_.output.verbose)
    return Print("try           " + CommandLine(options_, SeedWords(seeds_.first) + " --verbose") + "\n");
  const std::uint64_t count = many() ? std::min<std::uint64_t>(seeds_.last - seeds_.first, 999) + 1
                                     : experiment_.protocol->efforts.suggested_seeds;
  if (seeds_.last > UINT64_MAX - count) return;
  Print("try           " + CommandLine(options_, SeedWords(seeds_.last + 1, seeds_.last + count)) + "\n");
}

// Suggests a change to the scenario when the run did not show the wanted result.
std::string RunSession::Hint() const {
  const std::string& wanted = plan_.violates;
  if (kept_->violation) {
    if (wanted.empty() || !plan_.until.empty() || kept_->violation->monitor == wanted) return "";
    return "go on         " + CommandLine(options_, SeedWords(kept_->seed) + " --set run.until=" + wanted) + "\n";
  }
  const auto judged =
      std::find_if(kept_->monitors.begin(), kept_->monitors.end(),
                   [](const sim::MonitorReport& monitor) { return monitor.outcome == sim::Outcome::kHolds; });
  if (std::ranges::any_of(kept_->notes, &sim::Note::is_on_fault)) return "";  // the note has the better advice
  if (IsUntested(*kept_) || !plan_.holds.empty() || judged == kept_->monitors.end()) return "";
  return "expect        an invariant that checked nothing is inconclusive: add faults that exercise it,\n"
         "              or name the invariants that must hold, as in\n"
         "              `expect { holds: \"" +
         judged->name + "\" }`\n";
}

int RunSession::Interrupted(std::uint64_t finished) {
  std::fprintf(stderr, "interrupted after %llu runs; continue with\n  %s\n", static_cast<unsigned long long>(finished),
               CommandLine(options_, SeedWords(seeds_.first + finished, seeds_.last) + OutputWords(options_)).c_str());
  return exit_code_ == kNotDeterministic || exit_code_ == kInternalError ? exit_code_ : InterruptCode();
}

}  // namespace

int RunCommand(const RunCommandOptions& options) {
  if (!options.margin.empty()) return MarginCommand(options);
  absl::StatusOr<Experiment> experiment = PrepareOn(options.protocol, options.scenario, options.sets, options.traces);
  const absl::Status outputs =
      CheckOutputs(OutputsOfRun(options), experiment.ok() ? experiment->inputs : std::vector<std::string>{});
  if (!outputs.ok()) return PrintErrors(outputs);
  if (!experiment.ok()) return PrintErrors(experiment.status());
  const SeedRange seeds = options.seeds.value_or(SeedRange{experiment->scenario.seed, experiment->scenario.seed});
  PrintLeftOut(*experiment);
  if (!options.history.empty() && !HasHistory(*experiment)) {
    const auto* workload = programs::maelstrom::WorkloadOf(experiment->scenario.plan);
    if (workload != nullptr && workload->model.empty())
      return PrintErrors(
          absl::InvalidArgumentError("--history: `check` has no model for " + std::string(workload->name)));
    return PrintErrors(absl::InvalidArgumentError(
        "--history: " + experiment->scenario.plan.name +
        " has no clients that record a history; pick a scenario with a `workload` block, without "
        "conflicts=siblings"));
  }
  return RunExperiment(options, *std::move(experiment), seeds);
}

int RunExperiment(const RunCommandOptions& options, Experiment experiment, SeedRange seeds) {
  return RunSession(options, std::move(experiment), seeds).Run();
}

namespace {

void DescribeRun(Command& command) {
  RunCommandOptions& options = command.Runs(&RunCommand);
  command.Add("SCENARIO", options.scenario, "a file, or a name from `faultline list scenarios`");
  command.TakesTest([&options](const std::string& name) { return std::exchange(options.scenario, name).empty(); });
  command.Add("--protocol NAME", options.protocol, "run it on this protocol; without SCENARIO, run the swarm");
  command.AddSeeds(options.seeds);
  command.AddJobs(options.jobs);
  command.AddSets(options.sets);
  command.AddExplore(options.sets, [&options] { return !options.scenario.empty(); });
  command.AddMaxUndecided(options.max_undecided);
  command.Add("--traces PATH", options.traces,
              "use these traces instead: a file or folder from a collector, SDK, Tempo, Jaeger or Zipkin");
  auto& keep_going = command.Variable<bool>();
  command.Add("--keep-going", keep_going,
              "continue after a violation and report every violated invariant (--set run.keep_going=true)");
  command.AddAllowPrograms();
  command.Group("Files to write");
  command.Add("--save FILE", options.save, "write a seed file of the run, or of the first violated seed");
  command.Add("--recording FILE", options.recording, "write every event of the run, or of the first violated seed");
  command.Add("--history FILE", options.history,
              "write the client history of the run, or of the first violated seed, for `faultline check`");
  AddExports(command, options.exports);
  command.Add("--junit FILE", options.junit, "write the verdicts as JUnit XML");
  command.Group("Margins");
  command
      .Add("--margin PATH=LO..HI", options.margin,
           "find the smallest value of a duration, share or count that breaks each invariant")
      .Excludes({"--save", "--recording", "--history", "--logs", "--files", "--pcap", "--junit"});
  command.Add("--downward", options.downward, "with --margin: search from HI to LO, as for a wait or a queue size")
      .Needs("--margin");
  command
      .Add("--view FILE", options.view, "with --margin: write an HTML page of a run that breaks beside one that holds")
      .Needs("--margin");
  command.Add("--plot FILE", options.plot, "with --margin: write the values tried and their results as SVG")
      .Needs("--margin");
  command.AddOutput(options.output,
                    "also print each invariant, seed and fault window, and the scenario that a swarm drew");
  command.Then([&] {
    if (options.scenario.empty() && options.protocol.empty()) return absl::InvalidArgumentError("SCENARIO is required");
    if (options.scenario.empty()) options.scenario = "swarm";
    if (keep_going) options.sets.emplace_back("run.keep_going=true");
    return absl::OkStatus();
  });
  command.SetFooter(
      "--margin finds the value at which each invariant breaks, for example:\n"
      "  faultline run lossy_links --margin cluster.network.loss=0%..50%\n"
      "  faultline run leader_crash --margin cluster.config.heartbeat=10ms..2s\n"
      "It tries both ends and a coarse grid, then bisects each invariant's first break to within 1 % or one\n"
      "unit. It assumes that an invariant that breaks at one value breaks at every larger one, and reports any\n"
      "exception that it finds. Each value gets 20 seeds (programs: 1), unless --seed or --seeds is given.\n"
      "With --margin the exit status is 0 if any invariant was checked, even if some broke.\n"
      "Examples:\n"
      "  faultline run flagship --seed 42\n"
      "  faultline run leader_crash --seeds 1..100 --set cluster.nodes=7 --save first.seed");
}
REGISTER_COMMAND(10, "run", "Run a scenario and check every invariant on every step", DescribeRun);

}  // namespace

std::string CommandLine(const RunCommandOptions& options, const std::string& seeds) {
  const bool is_test = scenarios::IsTestCommand(options.scenario);
  std::string line = is_test ? ProgramName() + " run" : Suggest("run") + " " + ShellQuoted(options.scenario);
  if (!options.protocol.empty()) line += " --protocol " + ShellQuoted(options.protocol);
  line += SetWords(options.sets);
  if (!options.traces.empty()) line += " --traces " + ShellQuoted(options.traces);
  return line + " " + seeds + (is_test ? " " + options.scenario : "");
}

}  // namespace tools
