// fuzz: searches generated runs for violations, and shrinks and stores each new one.
//
// The findings go to standard output and depend only on the run numbers. Speed and remaining time go to standard error
// and stats.json.
#include "tools/commands/fuzz_command.h"

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <set>

#include "absl/strings/str_cat.h"
#include "protocols/core/params.h"
#include "scenarios/format/file.h"
#include "scenarios/format/printable.h"
#include "scenarios/format/programs/platform.h"
#include "scenarios/format/programs/programs.h"
#include "scenarios/format/programs/test_command.h"
#include "tools/commands/command.h"
#include "tools/commands/outputs.h"
#include "tools/commands/perturbation.h"
#include "tools/commands/printing.h"
#include "tools/commands/run_command.h"
#include "tools/findings/packing.h"
#include "tools/fuzzing/fuzz.h"
#include "tools/fuzzing/fuzz_report.h"
#include "tools/fuzzing/latest_campaigns.h"
#include "tools/fuzzing/read_files.h"
#include "tools/fuzzing/untried.h"
#include "tools/reports/pictures/page.h"
#include "tools/reports/text/assertion_report.h"
#include "tools/reports/text/explain_text.h"
#include "tools/reports/text/junit.h"
#include "tools/reports/text/report_text.h"
#include "tools/reports/text/span_report.h"
#include "tools/reports/text/terminal.h"
#include "tools/running/casting.h"
#include "tools/running/verdicts/campaign_verdict.h"
#include "tools/running/verdicts/verdict.h"
#include "tools/support/build_info.h"
#include "tools/support/exit_code.h"
#include "tools/support/interrupt.h"
#include "tools/support/shell_words.h"
#include "tools/support/suggestion.h"

namespace tools {
namespace {

using Clock = std::chrono::steady_clock;

// Those of the slowest target.
const DefaultBudgets& DefaultBudgetsOf(const FuzzPlan& plan) {
  static const DefaultBudgets usual;
  for (const FuzzTarget& target : plan.targets) {
    if (!target.experiment.protocol->efforts.spare_runs) return target.experiment.protocol->efforts;
  }
  return usual;
}

bool HasDefaultShrinking(const FuzzOptions& options) {
  return options.default_shrink_events && options.shrink_events == FuzzOptions{}.shrink_events;
}

// An empty `protocol` means the scenario's own.
absl::StatusOr<FuzzTarget> MakeTarget(const std::string& scenario, const std::string& protocol,
                                      const std::vector<std::string>& sets) {
  absl::StatusOr<Experiment> experiment = PrepareOn(protocol, scenario, sets, "");
  if (!experiment.ok()) return experiment.status();
  const scenarios::LoadedScenario& loaded = experiment->scenario;
  const std::string variant(experiment->protocol->ways.fuzzed_variant);
  if (!variant.empty() && loaded.origin.built_in && loaded.origin.variant.empty())
    return MakeTarget(scenario + ":" + variant, protocol, sets);
  if (!variant.empty() && loaded.plan.faults.empty() && !loaded.proto.has_swarm())
    experiment->notes.push_back({"faults", "there are none; add `swarm {}` to let each seed draw them"});
  const std::string name = experiment->protocol->name;
  return FuzzTarget{scenarios::IsTestCommand(scenario) ? loaded.origin.name : scenario, name, *std::move(experiment),
                    scenario, protocol};
}

// Adds each shipped scenario on each of the protocols that can run it.
absl::Status AddAll(const std::vector<std::string>& protocols, const FuzzOptions& options, FuzzPlan& plan) {
  for (const std::string& scenario : scenarios::ShippedScenarios()) {
    const absl::StatusOr<scenarios::LoadedScenario> own = scenarios::LoadScenario(scenario, {});
    if (!own.ok()) return own.status();
    for (const std::string& protocol : protocols) {
      const Protocol* const known = FindProtocol(protocol);
      const std::string why_not = known == nullptr ? "" : WhyNotPlayedBy(*known, *own);
      if (!why_not.empty()) {
        if (options.output.verbose)
          std::fprintf(stderr, "left out  %s %s: %s\n", scenario.c_str(), protocol.c_str(), why_not.c_str());
        continue;
      }
      absl::StatusOr<FuzzTarget> target = MakeTarget(scenario, protocol, options.sets);
      if (!target.ok()) return target.status();
      // `fuzz all` looks for unexpected violations, so those listed in `expect.sooner` count as known gaps.
      sim::Plan& played = target->experiment.scenario.plan;
      if (!played.violates.empty()) {
        for (const auto& gap : own->proto.expect().sooner()) played.known_gaps.push_back({gap.monitor(), gap.reason()});
      }
      // The faults were chosen for the scenario's own protocol. Another one may have no disk, or read no clock.
      if (protocol != own->plan.protocol) played.needs_effect = false;
      plan.targets.push_back(*std::move(target));
    }
  }
  return absl::OkStatus();
}

// A backend has no clients, and states its own promises, so the settings may not be meant for it.
bool SuitsSwarm(const Protocol& protocol, const std::vector<std::string>& sets) {
  if (!HidesStore(protocol)) return true;
  const absl::StatusOr<scenarios::LoadedScenario> swarm = scenarios::LoadScenario("swarm", sets);
  return !swarm.ok() || WhyNotPlayedBy(protocol, *swarm).empty();
}

// Every given scenario on every given protocol. Without protocols, each scenario on its own protocol. Without either,
// the swarm on all protocols.
absl::StatusOr<FuzzPlan> MakePlan(const FuzzOptions& options) {
  FuzzPlan plan;
  plan.first_seed = options.first_seed;
  plan.shard = options.shard;
  plan.shards = options.shards;
  plan.repeat_permille = options.repeat_permille;
  plan.shrink_events = options.shrink_events;
  plan.more_if_large = HasDefaultShrinking(options);
  std::vector<std::string> scenarios = options.scenarios, protocols = options.protocols;
  const bool all = scenarios == std::vector<std::string>{"all"};
  if (protocols.empty() && !scenarios.empty() && !all) protocols.push_back("");
  if (protocols.empty()) {
    for (const auto& [name, protocol] : Catalog()) {
      if (!protocol.known_bad && (all || SuitsSwarm(protocol, options.sets))) protocols.push_back(name);
    }
  }
  if (all) {
    const absl::Status added = AddAll(protocols, options, plan);
    if (!added.ok()) return added;
    return plan;
  }
  if (scenarios.empty()) scenarios.push_back("swarm");
  for (const std::string& scenario : scenarios) {
    for (const std::string& protocol : protocols) {
      absl::StatusOr<FuzzTarget> target = MakeTarget(scenario, protocol, options.sets);
      if (!target.ok()) return target.status();
      plan.targets.push_back(*std::move(target));
    }
  }
  // The default campaign also includes the tier swarm. It runs on Raft, which a project's own program may lack.
  if (options.scenarios.empty() && options.protocols.empty() && options.sets.empty() && Catalog().contains("raft")) {
    absl::StatusOr<FuzzTarget> tiers = MakeTarget("tier_swarm", "raft", {});
    if (!tiers.ok()) return tiers.status();
    plan.targets.push_back(*std::move(tiers));
  }
  return plan;
}

// Returns an empty page on failure, so that the cause is still stored.
std::string PageOfCause(const scenarios::SeedFile& smallest, std::uint32_t jobs) {
  constexpr std::uint64_t kOddsUpToEvents = 300;  // low, since the campaign waits for the odds
  const absl::StatusOr<scenarios::LoadedSeed> loaded = scenarios::Resolve(smallest, {}, smallest.name());
  const absl::StatusOr<Experiment> experiment = loaded.ok() ? Prepare(*loaded) : loaded.status();
  const PictureOptions how{.odds_up_to_events = kOddsUpToEvents,
                           .twin = EntryFor(smallest).efforts.spare_runs,
                           .jobs = jobs,
                           .stop = &StopRequested()};
  const absl::StatusOr<Picture> picture =
      experiment.ok() ? Depict(*experiment, loaded->seed, how) : experiment.status();
  if (picture.ok()) return PageOf(*picture);
  if (!StopRequested())
    std::fprintf(stderr, "note: no view.html: %s\n", std::string(picture.status().message()).c_str());
  return "";
}

// Keeps only the kinds of faults that no target has.
std::optional<Untried> UntriedByAll(const FuzzPlan& plan) {
  std::optional<Untried> all;
  for (const FuzzTarget& target : plan.targets) {
    const std::optional<Untried> own = UntriedBy(target.experiment);
    if (!own) return std::nullopt;
    if (!all) all = own;
    std::erase_if(all->faults, [&](const std::string& kind) { return std::ranges::count(own->faults, kind) == 0; });
  }
  return all;
}

// It also covers the files that the scenarios' commands name. Empty: it is unknown.
std::string FingerprintOfBuild(const FuzzPlan& plan) {
  std::set<std::string> files;
  for (const FuzzTarget& target : plan.targets) {
    for (const std::string& path : scenarios::InputsOfPrograms(target.experiment.scenario)) {
      if (std::error_code ignored; std::filesystem::is_regular_file(path, ignored)) files.insert(path);
    }
  }
  std::string hashes = OwnFingerprint();
  if (hashes.empty() || files.empty()) return hashes;
  for (const std::string& path : files) hashes += scenarios::HashOfFile(path);
  return core::ToHex(core::FingerprintOf(hashes));
}

// As MakePlan chooses them, but without loading any.
std::vector<std::string> TypedScenarios(const FuzzOptions& options) {
  if (options.scenarios.empty()) return {"swarm"};
  return options.scenarios == std::vector<std::string>{"all"} ? scenarios::ShippedScenarios() : options.scenarios;
}

std::optional<std::string> WordsOfTarget(const CampaignCounters::Target& typed) {
  absl::StatusOr<FuzzTarget> target = MakeTarget(typed.scenario, typed.protocol, typed.sets);
  if (!target.ok()) return std::nullopt;
  return Nothing({.targets = {*std::move(target)}}, "", "").targets.front();
}

class FuzzSession {
 public:
  FuzzSession(const FuzzOptions& options, FuzzPlan plan, Corpus corpus)
      : options_(options),
        plan_(std::move(plan)),
        corpus_(std::move(corpus)),
        style_(StyleOf(options.output.color)),
        progress_(options.output.progress) {}

  int Run();

 private:
  absl::Status Resume();
  absl::Status BeginCounters();
  absl::Status BeginResults();
  absl::Status EndResults();
  bool TimeIsUp() const;
  bool Goes() const;
  std::uint64_t Until() const;
  std::string NewOfLate();
  void ShowProgress(std::uint64_t made);
  void Announce(const FuzzTarget& target, const sim::Report& report, const std::string& file);
  void Confirming(const FuzzTarget& target, std::uint64_t seed);
  bool Discover(const Discovery& discovery);
  void Leave(const FuzzTarget& target, const sim::Report& report);
  void Hear(const FuzzTarget& target, const sim::Report& report);
  void Remark(const FuzzTarget& target, const sim::Report& report);
  void Annotate(const Discovery& discovery);
  absl::Status WriteStats();
  [[nodiscard]] int PackFindings() const;
  [[nodiscard]] std::string CommandOfRun(std::uint64_t run, std::uint64_t seed) const;
  int Conclude(int code);
  std::vector<TestCase> TestCases() const;
  absl::Status WriteJUnit(const std::string& error) const;
  std::string Again() const { return CommandLine(options_); }

  const FuzzOptions& options_;
  const FuzzPlan plan_;
  const Corpus corpus_;
  const Style style_;
  Progress progress_;
  FuzzResults results_;
  ReadFiles read_files_;
  CounterFile counters_;
  absl::Status kept_files_;
  std::map<std::string, RepeatRates> rates_;
  std::uint64_t runs_before_ = 0;
  std::uint64_t found_ = 0;                 // violations, without the one that is being shrunk
  std::optional<std::uint64_t> shrinking_;  // the events of that one, so far
  std::set<std::string> causes_;            // found by this process
  std::set<std::string> remarked_;          // the subjects of the notes printed so far
  std::size_t annotations_ = 0;
  Clock::time_point began_ = Clock::now(), minute_began_ = began_, wrote_stats_{};
  std::size_t cells_then_ = 0;  // when the minute began
  std::string of_late_;
};

// Only an interrupted campaign resumes, and only with the same code. Other results prove nothing about the code of now.
absl::Status FuzzSession::Resume() {
  absl::StatusOr<FuzzResults> before = corpus_.ReadResults(plan_.Name());
  const absl::StatusOr<std::string> inputs = corpus_.ReadInputs(plan_.Name());
  if (!before.ok() || !inputs.ok()) return before.ok() ? inputs.status() : before.status();
  const std::string program = FingerprintOfBuild(plan_), runs = Count(before->runs, "run");
  const bool was_interrupted = before->runs > 0 && !before->shares.empty() && before->shares.front().unfinished;
  const ReadFiles files = ReadFiles::Parse(*inputs);
  std::string changed = was_interrupted ? files.FirstChanged() : "";
  if (changed.empty() && (program.empty() || before->program != program)) changed = "the program";
  const bool resumes = was_interrupted && changed.empty();
  results_ = resumes ? *std::move(before) : Nothing(plan_, Version(), program);
  if (resumes) read_files_ = files;
  results_.max_undecided = {options_.max_undecided.value_or(kUsualMaxUndecided)};
  runs_before_ = results_.runs;
  cells_then_ = results_.cells.size();
  found_ = results_.unexpected;
  if (resumes) {
    std::fprintf(stderr, "resuming after %s of the interrupted campaign\n", runs.c_str());
  } else if (was_interrupted && !options_.output.quiet) {
    std::fprintf(stderr, "starting over: %s has changed since the interrupted campaign made %s\n",
                 scenarios::Printable(changed).c_str(), runs.c_str());
  }
  return resumes ? absl::OkStatus() : corpus_.WriteInputs(plan_.Name(), "");
}

// A killed process may have counted runs that are not in its results, and may have damaged the end of the file.
absl::Status FuzzSession::BeginCounters() {
  CampaignCounters counters;
  if (results_.runs > 0) ReadCounters(corpus_.CountersPath(plan_.Name()), counters).IgnoreError();
  counters.runs.erase(counters.runs.lower_bound(results_.shares.front().First()), counters.runs.end());
  counters.targets.clear();
  for (const FuzzTarget& target : plan_.targets)
    counters.targets.push_back({target.name(), target.typed_scenario, target.typed_protocol, options_.sets});
  return corpus_.WriteCounters(plan_.Name(), std::move(counters), counters_);
}

// The outdated results go last, so that a kill leaves a mixture, which `merge` refuses.
absl::Status FuzzSession::BeginResults() {
  results_.shares.front().unfinished = true;
  if (absl::Status saved = corpus_.WriteResults(plan_.Name(), results_); !saved.ok()) return saved;
  const Workplace here{WordsOfTarget, ReadFiles::HasChanged};
  return ReplaceOutdated(corpus_, plan_.Name(), results_, {}, &here);
}

absl::Status FuzzSession::EndResults() {
  ShardProgress& share = results_.shares.front();
  share.unfinished = StopRequested();
  results_.stopped_at_violation =
      !share.unfinished && !TimeIsUp() && !(options_.runs && share.First() >= *options_.runs);
  std::vector<std::string> folders;
  for (const FuzzTarget& target : plan_.targets) {
    const scenarios::LoadedScenario& scenario = target.experiment.scenario;
    if (scenario.plan.programs && !scenario.origin.built_in) folders.push_back(scenario.origin.folder);
  }
  results_.sources = read_files_.SourcesBelow(std::move(folders));
  if (absl::Status saved = corpus_.WriteResults(plan_.Name(), results_); !saved.ok()) return saved;
  return share.unfinished ? absl::OkStatus() : corpus_.WriteInputs(plan_.Name(), "");
}

void FuzzSession::Hear(const FuzzTarget& target, const sim::Report& report) {
  kept_files_.Update(counters_.Append(plan_.RunOf(target, report.seed), report));
  found_ += report.violation && !report.as_expected;
  if (read_files_.Add(report)) kept_files_.Update(corpus_.WriteInputs(plan_.Name(), read_files_.Text()));
  Remark(target, report);
}

bool FuzzSession::TimeIsUp() const { return options_.for_ && Clock::now() - began_ >= *options_.for_; }

bool FuzzSession::Goes() const {
  if (StopRequested() || TimeIsUp()) return false;
  if (options_.runs && results_.shares.front().First() >= *options_.runs) return false;
  return options_.max_causes == 0 || causes_.size() < options_.max_causes;
}

// All jobs wait for the last run of a piece. So a piece of slow runs grows until that wait is a small part of it.
std::uint64_t FuzzSession::Until() const {
  constexpr std::chrono::duration<double> kTimeOfAPiece = std::chrono::seconds(30);
  const ShardProgress& share = results_.shares.front();
  const std::optional<std::uint64_t> per_job = DefaultBudgetsOf(plan_).runs_per_job;
  const double pieces = std::max(1.0, (Clock::now() - began_) / kTimeOfAPiece);
  const auto at_this_pace = static_cast<std::uint64_t>(static_cast<double>(results_.runs - runs_before_) / pieces);
  const std::uint64_t most = kRunsOfAPiece * options_.jobs;  // their reports wait in memory
  const std::uint64_t runs = per_job ? std::max(*per_job * options_.jobs, std::min(at_this_pace, most)) : kRunsOfAPiece;
  const std::uint64_t piece = share.Upcoming(runs - 1) + 1;
  return options_.runs ? std::min(piece, *options_.runs) : piece;
}

// ", 12 in the last minute": the newly covered cells, which show whether continuing is worthwhile.
std::string FuzzSession::NewOfLate() {
  if (const auto now = Clock::now(); now - minute_began_ >= std::chrono::minutes(1)) {
    minute_began_ = now;
    of_late_ = ", " + Grouped(results_.cells.size() - cells_then_) + " in the last minute";
    cells_then_ = results_.cells.size();
  }
  return of_late_;
}

// `made`: runs that are not in the results yet.
void FuzzSession::ShowProgress(std::uint64_t made) {
  const double seconds = std::chrono::duration<double>(Clock::now() - began_).count();
  const std::uint64_t runs = results_.runs + made - runs_before_;
  std::string line = "  " + Grouped(results_.runs + made) + " runs";
  if (seconds > 1 && runs > 0) line += "  " + RateText(runs, seconds);
  if (options_.output.verbose) line += "  " + Grouped(results_.cells.size()) + " cells" + NewOfLate();
  line += "  " + Count(found_ + (shrinking_ ? 1 : 0), "violation");
  if (shrinking_) {
    line += "  shrinking: " + Count(*shrinking_, "event");
  } else if (options_.for_) {
    const double left = std::chrono::duration<double>(*options_.for_).count() - seconds;
    line += "  " + std::to_string(static_cast<int>(std::max(left, 0.0))) + " s left";
  } else if (options_.runs) {
    line += " of " + Grouped(*options_.runs) + " runs";
  }
  progress_.Show(line);
}

void FuzzSession::Announce(const FuzzTarget& target, const sim::Report& report, const std::string& file) {
  shrinking_ = report.violation->event;
  if (options_.output.quiet) return;
  progress_.Clear();
  const std::string line = absl::StrCat("found     ", report.violation->monitor, "  ", target.name(), ", seed ",
                                        report.seed, "; shrinking ", ShellQuoted(file));
  std::fprintf(stderr, "%s\n", scenarios::Printable(line).c_str());
}

void FuzzSession::Confirming(const FuzzTarget& target, std::uint64_t seed) {
  if (options_.output.quiet || !remarked_.insert(target.name() + " confirming").second) return;
  progress_.Clear();
  PrintNote(
      absl::StrCat(target.name(), ", seed ", seed, ": has a violation; running it again to confirm that it repeats"));
}

// Returns whether the campaign should continue.
bool FuzzSession::Discover(const Discovery& discovery) {
  shrinking_.reset();
  progress_.Clear();
  causes_.insert(discovery.finding.cause);
  const bool more = options_.max_causes == 0 || causes_.size() < options_.max_causes;
  if (options_.output.json || !discovery.is_written) return more;
  Print(DiscoveryText(plan_.TargetOf(discovery.finding.run), discovery, corpus_.CauseFolder(discovery.finding.cause),
                      style_) +
        "\n");
  Annotate(discovery);
  return more;
}

void FuzzSession::Leave(const FuzzTarget& target, const sim::Report& report) {
  progress_.Clear();
  std::fprintf(stderr, "interrupted while it shrank a violation of %s: %s, seed %llu\n",
               report.violation->monitor.c_str(), target.name().c_str(), static_cast<unsigned long long>(report.seed));
}

// Prints the first note on each field of a scenario, and why a target's first inconclusive run was so.
void FuzzSession::Remark(const FuzzTarget& target, const sim::Report& report) {
  const auto remark = [&](const std::string& subject, const std::string& text) {
    if (options_.output.quiet || !remarked_.insert(subject).second) return;
    progress_.Clear();
    PrintNote(absl::StrCat(target.name(), ", seed ", report.seed, ": ", text));
  };
  if (options_.scenarios != std::vector<std::string>{"all"}) {
    for (const sim::Note& note : report.notes) {
      // A swarm often draws too short a fault phase for a typed fault. The campaign's verdict counts its effects.
      if (note.is_on_fault && report.configuration && !options_.output.verbose) continue;
      remark(target.scenario + " " + note.field, NoteText(note));
    }
  }
  if (!report.as_expected && !report.shortfalls.empty())
    remark(target.name() + (IsUntested(report) ? " untested" : ""), "inconclusive: " + DoubtAbout(report));
}

// GitHub shows at most ten annotations per step.
void FuzzSession::Annotate(const Discovery& discovery) {
  constexpr std::size_t kMostAnnotations = 10;
  if (std::getenv("GITHUB_ACTIONS") == nullptr || ++annotations_ > kMostAnnotations) return;
  PrintVerbatim("::error title=" + discovery.finding.monitor + "::" +
                Escaped(discovery.report.violation->explanation + "\n" + Suggest("replay") + " " +
                        corpus_.CauseFolder(discovery.finding.cause) + "/smallest.seed") +
                "\n");
}

absl::Status FuzzSession::WriteStats() {
  constexpr auto kOften = std::chrono::seconds(5);
  if (Clock::now() - wrote_stats_ < kOften && Goes()) return absl::OkStatus();
  wrote_stats_ = Clock::now();
  const double seconds = std::chrono::duration<double>(Clock::now() - began_).count();
  return corpus_.WriteStats(StatsJson(results_, results_.runs - runs_before_, seconds));
}

// Returns the exit code. A resumed campaign also packs its earlier findings.
int FuzzSession::PackFindings() const {
  int code = kAsExpected;
  std::set<std::string> folders;
  for (const auto& [run, finding] : results_.findings) {
    if (plan_.TargetOf(run).experiment.scenario.plan.programs && corpus_.Has(finding.cause))
      folders.insert(corpus_.CauseFolder(finding.cause) + "/");
  }
  for (const std::string& folder : folders) {
    if (std::error_code ignored; StopRequested() || std::filesystem::exists(folder + kPackOfCause, ignored)) continue;
    const absl::StatusOr<scenarios::LoadedSeed> seed = scenarios::LoadSeedFile(folder + "smallest.seed");
    const absl::StatusOr<scenarios::Pack> pack = seed.ok() ? PackRun(*seed, folder + kPackOfCause) : seed.status();
    if (pack.ok()) PrintPack(PackText(*pack), options_.output);
    if (!pack.ok()) code = PrintErrors(pack.status());
  }
  return code;
}

int FuzzSession::Run() {
  CatchInterrupts();
  if (const absl::Status resumed = Resume(); !resumed.ok()) return PrintErrors(resumed);
  if (const absl::Status begun = BeginCounters(); !begun.ok()) return PrintErrors(begun);
  if (const absl::Status begun = BeginResults(); !begun.ok()) return PrintErrors(begun);
  const FuzzCallbacks callbacks{
      [this] { return TimeIsUp(); },
      [this](std::uint64_t made) { ShowProgress(made); },
      [this](const Discovery& found) { return Discover(found); },
      [this](const FuzzTarget& target, const sim::Report& report) { Leave(target, report); },
      [this](const scenarios::SeedFile& smallest) { return PageOfCause(smallest, options_.jobs); },
      std::bind_front(&FuzzSession::Hear, this),
      std::bind_front(&FuzzSession::Announce, this),
      [this](const ShrinkOutcome& so_far) { shrinking_ = so_far.last.events; },
      options_.runs ? nullptr : &rates_,  // with a number of runs, the results must not depend on timing or shards
      std::bind_front(&FuzzSession::Confirming, this)};
  while (Goes()) {
    const absl::Status done = FuzzPiece(plan_, Until(), options_.jobs, corpus_, Version(), results_, callbacks);
    if (!done.ok()) progress_.Clear();
    if (absl::IsDataLoss(done)) {
      std::fprintf(stderr, "error: %s\n", std::string(done.message()).c_str());
      const absl::Status written = WriteJUnit(std::string(done.message()));
      if (!written.ok()) PrintErrors(written);
      return kNotDeterministic;
    }
    if (!done.ok() || !kept_files_.ok()) return PrintErrors(done.ok() ? kept_files_ : done);
    if (const absl::Status written = WriteStats(); !written.ok()) return PrintErrors(written);
  }
  progress_.Clear();
  if (const absl::Status ended = EndResults(); !ended.ok()) return PrintErrors(ended);
  int at_least = kAsExpected;
  if (options_.packs) at_least = Worse(at_least, PackFindings());
  if (options_.requires_assertions) at_least = Worse(at_least, RequireAssertions(results_.assertions));
  const int code = Conclude(Worse(CodeOf(results_), at_least));
  if (!options_.gives_verdict && (code == kUnexpected || code == kInconclusive)) return kAsExpected;
  return code == kUnexpected && !options_.violations_fail ? Worse(CodeWithoutViolations(results_), at_least) : code;
}

std::string FuzzSession::CommandOfRun(std::uint64_t run, std::uint64_t seed) const {
  const FuzzTarget& target = plan_.TargetOf(run);
  RunCommandOptions one;
  one.scenario = target.typed_scenario;
  one.protocol = target.typed_protocol;
  one.sets = options_.sets;
  return CommandLine(one, SeedWords(seed));
}

int FuzzSession::Conclude(int code) {
  const std::optional<Untried> untried = UntriedByAll(plan_);
  if (options_.output.json) {
    Print(FuzzJson(
        results_, [](FieldWriter&) {}, untried));
  } else if (!options_.output.quiet || code != kAsExpected) {
    const auto repeat = [this](const std::string& /*target*/, std::uint64_t run, std::uint64_t seed) {
      return CommandOfRun(run, seed);
    };
    Print(FuzzText(results_, style_, options_.output.verbose, repeat));
    if (untried && results_.findings.empty()) Print(UntriedText(*untried, options_.output.verbose));
  }
  const auto has_no_run = [this](const FuzzTarget& target) { return !results_.demands.contains(target.name()); };
  const auto first = std::ranges::find_if(plan_.targets, has_no_run);
  if (first != plan_.targets.end() && code == kAsExpected && plan_.shards == 1 && !options_.scenarios.empty()) {
    PrintNote(
        absl::StrCat(Count(static_cast<std::uint64_t>(std::ranges::count_if(plan_.targets, has_no_run)), "target"),
                     " got no run, first ", first->name(), "; give more runs or time"));
  }
  if (const absl::Status written = WriteJUnit(""); !written.ok()) return PrintErrors(written);
  if (StopRequested()) {
    std::fprintf(stderr, "interrupted after %s runs; continue with\n  %s\n", Grouped(results_.runs).c_str(),
                 Again().c_str());
    return InterruptCode();
  }
  if (!options_.output.json && !options_.output.quiet && !results_.findings.empty())
    Print("replay        " + Suggest("replay") + " " + ShellQuoted(options_.corpus + "/violations") + "\n");
  return code;
}

// `error`: the error that ended the campaign; empty: none.
absl::Status FuzzSession::WriteJUnit(const std::string& error) const {
  if (options_.junit.empty()) return absl::OkStatus();
  std::vector<TestCase> cases = TestCases();
  if (!error.empty()) cases.push_back({"fuzz", "determinism", "", "", "", error});
  const auto took = std::chrono::duration_cast<std::chrono::milliseconds>(Clock::now() - began_);
  return scenarios::WriteFile(options_.junit, JUnitText(cases, took));
}

std::vector<TestCase> FuzzSession::TestCases() const {
  std::vector<TestCase> cases;
  for (const auto& [monitor, total] : results_.monitors) {
    TestCase test{"fuzz", monitor, "", "", ""};
    if (total.judged == 0) test.skipped = "it made no check";
    std::set<std::string> causes;
    for (const auto& [run, finding] : results_.findings) {
      if (finding.monitor != monitor || !causes.insert(finding.cause).second) continue;
      constexpr std::size_t kMostTold = 64 << 10;
      const std::string folder = corpus_.CauseFolder(finding.cause);
      const std::string replay = Suggest("replay") + " " + ShellQuoted(folder + "/smallest.seed");
      if (test.failure.empty()) test.failure = replay;
      if (causes.size() > 1) test.details += "\n" + replay + "\n";
      test.details += finding.target + ", seed " + std::to_string(finding.seed) + ": " + finding.steps + "\n" +
                      scenarios::ReadBeginning(folder + "/explain.txt", kMostTold);
    }
    if (monitor == kOfCompleteness) AddSpanTotals(results_.spans, nullptr, test);
    cases.push_back(std::move(test));
  }
  AddAssertionCases(results_.assertions, options_.requires_assertions, cases);
  AddUnsupported("fuzz", results_.unsupported, cases);
  if (results_.missed > 0)
    cases.push_back({"fuzz", "expected violation", "missed in " + std::to_string(results_.missed) + " runs", "", ""});
  const CampaignVerdict verdict = JudgeCampaign(results_.demands, results_.max_undecided);
  if (!verdict.doubts.empty()) {
    const CampaignDoubt& first = verdict.doubts.front();
    const std::string why =
        first.target + ": " + DoubtText(first, results_.demands.at(first.target), results_.max_undecided);
    const std::string all = DoubtsText(results_.demands, results_.max_undecided, true, {});
    cases.push_back(verdict.lacks_violation ? TestCase{"fuzz", "verdict", why, "", all}
                                            : TestCase{"fuzz", "verdict", "", "inconclusive: " + why, all});
  } else if (verdict.code_without_failures == kInconclusive) {
    cases.push_back({"fuzz", "verdict", "", "inconclusive: no run was made", ""});
  }
  return cases;
}

int FuzzCommand(const FuzzOptions& given) {
  if (const absl::Status marked = AwaitNewResults(given.corpus, TypedScenarios(given)); !marked.ok())
    return PrintErrors(marked);
  absl::StatusOr<FuzzPlan> plan = MakePlan(given);
  if (!plan.ok()) return PrintErrors(plan.status());
  const std::string* last = nullptr;
  std::vector<std::string> inputs{given.corpus};
  for (const FuzzTarget& target : plan->targets) {  // the targets of one scenario are adjacent
    if (last == nullptr || *last != target.scenario) PrintLeftOut(target.experiment);
    last = &target.scenario;
    inputs.insert(inputs.end(), target.experiment.inputs.begin(), target.experiment.inputs.end());
  }
  if (const absl::Status outputs = CheckOutputs({{"--junit", given.junit}}, inputs); !outputs.ok())
    return PrintErrors(outputs);
  FuzzOptions options = given;
  if (const auto runs = DefaultBudgetsOf(*plan).fuzz_runs; runs && options.default_runs)
    options.runs = std::max(*runs, options.shards);
  if (options.seeds_each) options.runs = *options.seeds_each * plan->targets.size();
  absl::StatusOr<Corpus> corpus = Corpus::Open(options.corpus);
  if (!corpus.ok()) return PrintErrors(corpus.status());
  return FuzzSession(options, *std::move(plan), *std::move(corpus)).Run();
}

constexpr std::uint32_t kPermille = 1'000'000;  // in parts per billion

absl::Status ReadFuzzSeeds(FuzzOptions& options, const std::string& typed) {
  constexpr std::uint64_t kMostSeeds = 1'000'000'000'000;
  const absl::StatusOr<SeedRange> seeds = ParseSeedRange(typed);
  if (!seeds.ok()) return seeds.status();
  if (seeds->last - seeds->first >= kMostSeeds) return absl::InvalidArgumentError("want at most 10^12 seeds");
  options.first_seed = seeds->first;
  options.seeds_each = seeds->last - seeds->first + 1;
  return absl::OkStatus();
}

absl::Status ReadTimeLimit(FuzzOptions& options, const std::string& typed) {
  const absl::StatusOr<core::Duration> limit = core::ParseDuration(typed);
  if (limit.ok()) options.for_ = *limit;
  return limit.status();
}

absl::Status ReadShard(FuzzOptions& options, const std::string& typed) {
  constexpr std::uint64_t kMostShards = 1'000'000;
  const std::size_t slash = typed.find('/');
  const auto index = core::ParseCount(typed.substr(0, slash));
  const auto of = core::ParseCount(slash == std::string::npos ? "" : typed.substr(slash + 1));
  if (!index.ok() || !of.ok() || *of == 0 || *of > kMostShards || *index >= *of) {
    return absl::InvalidArgumentError("want I/N with I from 0 to N-1, got \"" + typed + "\"");
  }
  options.shard = *index;
  options.shards = *of;
  return absl::OkStatus();
}

absl::Status ReadRecheck(FuzzOptions& options, const std::string& typed) {
  const absl::StatusOr<std::uint32_t> share = core::ParsePartsPerBillion(typed);
  if (!share.ok()) return share.status();
  if (*share % kPermille != 0)
    return absl::InvalidArgumentError("want whole tenths of a percent, got \"" + typed + "\"");
  options.repeat_permille = *share / kPermille;
  return absl::OkStatus();
}

void DescribeFuzz(Command& command) {
  FuzzOptions& options = command.Runs(&FuzzCommand);
  command.Add("SCENARIO", options.scenarios,
              "files, or names from `faultline list scenarios` (default: swarm); all: every shipped scenario "
              "without programs, on every correct protocol that can run it");
  command.TakesTest([&options](const std::string& name) { return std::exchange(options.scenarios, {name}).empty(); });
  command.Add("--protocol NAME", options.protocols, "run them on this protocol; may be given several times");
  command.AddSets(options.sets);
  command.AddExplore(options.sets, [&options] { return !options.scenarios.empty(); });
  command.AddAllowPrograms();
  command.Group("Runs");
  command.AddCount("--runs", options.runs, "total number of runs (default: 1000; with programs: 200)");
  command
      .AddParsed("--seeds A..B", "run the seeds A..B, both included, of each scenario on each protocol",
                 std::bind_front(ReadFuzzSeeds, std::ref(options)))
      .Excludes({"--runs"});
  command
      .AddParsed("--for DURATION", "time limit, such as 90s, 10m or 2h; violations found by then are still shrunk",
                 std::bind_front(ReadTimeLimit, std::ref(options)))
      .Excludes({"--runs", "--seeds"});
  command
      .AddSeed("the first seed, decimal or 0x... (default: 1)",
               [&options](std::uint64_t seed) { options.first_seed = seed; })
      .Excludes({"--seeds"});
  command.AddJobs(options.jobs);
  command.AddParsed("--shard I/N", "run shard I of N, counted from 0", std::bind_front(ReadShard, std::ref(options)));
  command.AddParsed("--recheck SHARE", "share of the runs to repeat as a determinism check (default: 5%)",
                    std::bind_front(ReadRecheck, std::ref(options)));
  command.AddMaxUndecided(options.max_undecided);
  command.Group("Violations");
  command.Add("--corpus FOLDER", options.corpus, "the folder to write to (default: found)");
  command.AddCount("--max-violations", options.max_causes,
                   "stop after this many violations with distinct causes (default: 1)");
  auto& keep_going = command.Variable<bool>();
  command.Add("--keep-going", keep_going, "do not stop at violations").Excludes({"--max-violations"});
  auto& violations_exit = command.Variable<std::string>();
  command.Add("--violations-exit", violations_exit, "the exit status after violations (default: 1)").OneOf({"0", "1"});
  auto& no_verdict = command.Variable<bool>();
  command.Add("--no-verdict", no_verdict, "exit with 0 in place of 1 and 2; for a shard, which `merge` will judge")
      .Excludes({"--violations-exit"});
  auto& shrink_events = command.Variable<std::optional<std::uint64_t>>();
  command.AddCount(
      "--shrink-events", shrink_events,
      "event budget for shrinking each violation (default: 5000000; up to five times that for a large or rare run)");
  auto& no_shrink = command.Variable<bool>();
  command.Add("--no-shrink", no_shrink, "save violations as found, without shrinking, ablation or pictures")
      .Excludes({"--shrink-events"});
  command.Add("--pack", options.packs,
              "also pack each finding of programs with all that they read, for another machine");
  command.Add("--require-assertions", options.requires_assertions,
              "exit with 2 unless some run has satisfied each assertion of the programs");
  command.Add("--junit FILE", options.junit, "write the verdicts as JUnit XML");
  command.AddOutput(options.output, "also print the coverage and its gaps, and the scenarios that `all` leaves out");
  command.Then([&] {
    constexpr std::uint64_t kDefaultRuns = 1000;
    if (keep_going) options.max_causes = 0;
    options.default_shrink_events = !shrink_events;
    options.shrink_events = no_shrink ? 0 : shrink_events.value_or(options.shrink_events);
    options.violations_fail = violations_exit != "0";
    options.gives_verdict = !no_verdict;
    options.default_runs = !options.runs && !options.for_ && !options.seeds_each;
    if (options.default_runs) options.runs = kDefaultRuns;
    return absl::OkStatus();
  });
  command.SetFooter(
      "Each violation is shrunk and saved in a folder named after the invariant and its cause.\n"
      "A run depends only on its number. So an interrupted campaign resumes if it is restarted with the same\n"
      "arguments and corpus, unless its code has changed. Any other starts over. Shards joined by `faultline merge`\n"
      "equal the unsharded campaign if none of them stopped at a violation: use --keep-going.\n"
      "Exit status: 0 nothing found, 1 violations, 2 too many undecided runs, or something that no run has shown,\n"
      "3 could not run, 4 a repeated run gave another digest.\n"
      "Examples:\n"
      "  faultline fuzz --for 10m\n"
      "  faultline fuzz --keep-going -- ./queue_test\n"
      "  faultline fuzz collectors.txtpb --explore\n"
      "  faultline fuzz all --seeds 1..1000 --keep-going\n"
      "  faultline fuzz --protocol raft --runs 100000 --shard 3/16 --corpus shard-3 --keep-going");
}
REGISTER_COMMAND(40, "fuzz", "Search many generated runs for violations, then shrink and save them", DescribeFuzz);

}  // namespace

std::string CommandLine(const FuzzOptions& options) {
  std::string line = Suggest("fuzz");
  std::string test;
  for (const std::string& scenario : options.scenarios) {
    scenarios::IsTestCommand(scenario) ? test = " " + scenario : line += " " + ShellQuoted(scenario);
  }
  for (const std::string& protocol : options.protocols) line += " --protocol " + ShellQuoted(protocol);
  line += SetWords(options.sets) + MaxUndecidedWords(options.max_undecided);
  if (options.runs) line += " --runs " + std::to_string(*options.runs);
  if (options.for_) line += " --for " + core::FormatDuration(*options.for_);
  if (options.first_seed != 1) line += " " + SeedWords(options.first_seed);
  if (options.shards != 1) line += " --shard " + std::to_string(options.shard) + "/" + std::to_string(options.shards);
  line += " --corpus " + ShellQuoted(options.corpus);
  if (options.max_causes != 1)
    line += options.max_causes == 0 ? " --keep-going" : " --max-violations " + std::to_string(options.max_causes);
  if (options.requires_assertions) line += " --require-assertions";
  if (options.packs) line += " --pack";
  if (!options.violations_fail) line += " --violations-exit 0";
  if (!options.gives_verdict) line += " --no-verdict";
  // These options must be repeated too: other values would make it a different campaign.
  const FuzzOptions usual;
  if (options.repeat_permille != usual.repeat_permille)
    line += " --recheck " + core::FormatPartsPerBillion(options.repeat_permille * kPermille);
  if (options.shrink_events == 0) return line + " --no-shrink" + test;
  if (!HasDefaultShrinking(options)) line += " --shrink-events " + std::to_string(options.shrink_events);
  return line + test;
}

}  // namespace tools
