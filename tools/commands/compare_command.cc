// compare: runs several protocols under one fault schedule (the "tape") and prints the results side by side.
//
// For each seed, the first protocol's run draws the fault windows and their victims. The other protocols get exactly
// these windows, as from a seed file, so "leader" means the same node at the same time for all. Otherwise each protocol
// would face different faults, aimed at its own leaders.
//
// A swarm gives each seed one cluster, network, load and set of faults, shared by all protocols. Each protocol draws
// only its own parameters, to suit that network. Parameters given in --protocols override the drawn ones.
//
// Runs continue after a violation of an invariant. The violation is reported, and the whole history is checked.
#include "tools/commands/compare_command.h"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "protocols/core/support/nearest.h"
#include "scenarios/format/file.h"
#include "scenarios/format/set.h"
#include "scenarios/format/text.h"
#include "tools/binding/registries.h"
#include "tools/commands/command.h"
#include "tools/commands/compare_programs.h"
#include "tools/commands/outputs.h"
#include "tools/commands/printing.h"
#include "tools/inputs/histories/history_file.h"
#include "tools/reports/comparing/comparison.h"
#include "tools/reports/comparing/fair_timers.h"
#include "tools/reports/comparing/settled_history.h"
#include "tools/reports/pictures/page.h"
#include "tools/reports/pictures/service_chart.h"
#include "tools/reports/text/comparison_report.h"
#include "tools/reports/text/report_text.h"
#include "tools/reports/text/terminal.h"
#include "tools/running/in_order.h"
#include "tools/running/timeouts.h"
#include "tools/support/exit_code.h"
#include "tools/support/shell_words.h"

namespace tools {
namespace {

// ---- the protocols -----------------------------------------------------------------------------

struct Contestant {
  std::string name;  // in the syntax of --protocols
  Experiment experiment;
  std::vector<std::string> overrides;     // "reads=leader": override the swarm's draws
  std::vector<core::Parameter> timers{};  // see fair_timers.h
};

absl::Status RefusedProtocols(const std::string& why) { return absl::InvalidArgumentError("--protocols: " + why); }

std::vector<std::string> KnownProtocols() {
  std::vector<std::string> names;
  for (const auto& [name, protocol] : Catalog()) names.push_back(name);
  return names;
}

// One name for each value of the parameter that the protocol offers for comparison.
std::vector<std::string> WithEachValue(const Protocol& protocol, const sim::Plan& plan) {
  const auto parameter = std::ranges::find(protocol.parameters, protocol.compared, &Parameter::name);
  if (parameter == protocol.parameters.end() || parameter->words.empty()) return {protocol.name};
  std::vector<std::string> names = parameter->words;
  if (!protocol.workload.empty()) {  // the scenario's own value comes first
    const auto given = std::ranges::find(plan.config, protocol.compared, &core::Parameter::key);
    const std::string& own = given == plan.config.end() ? parameter->fallback : given->value;
    std::erase(names, own);
    names.insert(names.begin(), own);
  }
  for (std::string& name : names) name.insert(0, protocol.name + ":" + protocol.compared + "=");
  return names;
}

// The default for --protocols: the scenario's own protocol, whose run draws the fault schedule, and those with the same
// kind of guarantee.
std::vector<std::string> Comparable(const scenarios::LoadedScenario& scenario) {
  const bool swarm = scenario.proto.has_swarm();
  const auto own = Catalog().find(scenario.plan.protocol);
  if (own == Catalog().end()) return {scenario.plan.protocol};  // rejected later, with the closest name
  if (!own->second.workload.empty()) {
    std::vector<std::string> names = WithEachValue(own->second, scenario.plan);
    for (const auto& [name, protocol] : Catalog()) {
      const bool plays = protocol.collect || !scenario.traces;
      if (name != own->first && plays && protocol.workload == own->second.workload) names.push_back(name);
    }
    return names;
  }
  sim::Plan plan = scenario.plan;
  plan.config.clear();
  const auto replicates = [&](const Protocol& protocol) { return protocol.histories && protocol.histories(plan); };
  const bool clients = !swarm && !scenario.traces;
  std::vector<std::string> names = clients ? WithEachValue(own->second, scenario.plan) : std::vector{own->first};
  for (const auto& [name, protocol] : Catalog()) {
    const bool plays = protocol.collect || clients;
    const bool same = replicates(own->second) && replicates(protocol) && own->second.commits == protocol.commits;
    if (name != own->first && plays && same) names.push_back(name);
  }
  return names;
}

// "raft:reads=leader"
struct Named {
  std::string protocol;
  std::vector<std::string> settings;  // "reads=leader"
};

absl::StatusOr<Named> ParseNamed(const std::string& text) {
  const std::vector<std::string> parts = absl::StrSplit(text, ':');
  Named named{parts.front(), {parts.begin() + 1, parts.end()}};
  const std::vector<std::string> known = KnownProtocols();
  if (std::find(known.begin(), known.end(), named.protocol) == known.end()) {
    return RefusedProtocols("no protocol \"" + scenarios::Printable(named.protocol) + "\"" +
                            core::DidYouMean(named.protocol, known) + "\n  see `" + ProgramName() + " list protocols`");
  }
  const std::vector<std::string> parameters = Names(Catalog().find(named.protocol)->second.parameters);
  for (const std::string& setting : named.settings) {
    const std::string key = setting.substr(0, setting.find('='));
    if (key == setting) return RefusedProtocols("want NAME:key=value, got \"" + scenarios::Printable(text) + "\"");
    if (std::find(parameters.begin(), parameters.end(), key) == parameters.end()) {
      return RefusedProtocols(named.protocol + " has no parameter \"" + scenarios::Printable(key) + "\"" +
                              core::DidYouMean(key, parameters) + "\n  see `" + ProgramName() +
                              " list protocols --verbose`");
    }
  }
  return named;
}

absl::StatusOr<scenarios::LoadedScenario> WithSettings(const scenarios::LoadedScenario& scenario,
                                                       const std::vector<std::string>& settings) {
  faultline::scenarios::Scenario proto = scenario.proto;
  scenarios::Locations where = scenario.where;
  for (const std::string& setting : settings) {
    const absl::Status set = scenarios::Set("cluster.config." + setting, proto, where);
    if (!set.ok()) return set;
  }
  return scenarios::Resolve(std::move(proto), std::move(where), scenario.origin);
}

// The scenario for this protocol. Parameters of the scenario's own protocol, including those from --set, are dropped
// for any other protocol.
absl::StatusOr<scenarios::LoadedScenario> PlayedBy(const std::string& protocol,
                                                   const scenarios::LoadedScenario& scenario) {
  faultline::scenarios::Scenario proto = scenario.proto;
  if (protocol != scenario.plan.protocol) proto.mutable_cluster()->clear_config();
  proto.mutable_cluster()->set_protocol(protocol);
  return scenarios::Resolve(std::move(proto), scenario.where, scenario.origin);
}

absl::StatusOr<Experiment> WithAddedTimers(const Experiment& typed, const std::vector<core::Parameter>& timers) {
  if (timers.empty()) return typed;
  std::vector<std::string> settings;
  settings.reserve(timers.size());
  for (const core::Parameter& timer : timers) settings.push_back(timer.key + "=" + timer.value);
  absl::StatusOr<scenarios::LoadedScenario> set = WithSettings(typed.scenario, settings);
  return set.ok() ? Prepare(*std::move(set), "") : set.status();
}

// The seeds are fixed, so that a run does not depend on --seeds.
bool PassesTimerTrial(absl::StatusOr<Experiment> trial) {
  constexpr std::uint64_t kTrialSeeds = 3;
  if (!trial.ok()) return false;
  DropLimitsOnService(trial->scenario.plan);
  for (std::uint64_t seed = 1; seed <= kTrialSeeds; ++seed) {
    const absl::StatusOr<sim::Report> report = Run(*trial, {.seed = seed});
    if (!report.ok() || report->outcome != sim::Outcome::kHolds) return false;
  }
  return true;
}

absl::StatusOr<Contestant> WithFairTimers(const sim::Plan& own, const std::string& name, const Experiment& typed) {
  const auto works = [&](const std::vector<core::Parameter>& added) {
    return PassesTimerTrial(WithAddedTimers(typed, added));
  };
  const std::vector<core::Parameter> timers = FairTimers(own, *typed.protocol, typed.scenario.plan, works);
  absl::StatusOr<Experiment> fair = WithAddedTimers(typed, timers);
  if (!fair.ok()) return fair.status();
  if (const auto excuse = ExcuseForTimers(own, *typed.protocol, typed.scenario.plan, timers, name))
    fair->scenario.plan.caveats.push_back(*excuse);
  return Contestant{name, *std::move(fair), {}, timers};
}

absl::StatusOr<Contestant> Admit(const scenarios::LoadedScenario& own, const std::string& name) {
  const absl::StatusOr<Named> named = ParseNamed(name);
  if (!named.ok()) return named.status();
  absl::StatusOr<scenarios::LoadedScenario> scenario = PlayedBy(named->protocol, own);
  if (!scenario.ok()) return scenario.status();
  absl::StatusOr<scenarios::LoadedScenario> set = WithSettings(*scenario, named->settings);
  if (!set.ok()) return set.status();
  const Protocol& protocol = Catalog().find(named->protocol)->second;
  const absl::Status config = protocol.check ? protocol.check(set->plan) : absl::OkStatus();
  if (!config.ok() && !named->settings.empty()) {
    return RefusedProtocols(scenarios::Printable(name) + ": " + scenarios::Printable(std::string(config.message())));
  }
  const bool swarm = own.proto.has_swarm();
  absl::StatusOr<Experiment> experiment = Prepare(*std::move(swarm ? scenario : set), "");
  if (!experiment.ok()) return experiment.status();
  if (swarm) return Contestant{name, *std::move(experiment), named->settings};
  return WithFairTimers(own.plan, name, *experiment);
}

absl::StatusOr<std::vector<Contestant>> AdmitAll(const CompareOptions& options, const scenarios::LoadedScenario& own) {
  if (!options.histories.empty() && own.traces) {
    return absl::InvalidArgumentError("--histories: " + own.plan.name + " has no clients that record a history");
  }
  if (options.protocols.empty() && own.plan.protocol == scenarios::kPlainBackend)
    return RefusedProtocols(
        "the scenario has a plain backend; name protocols to replace it, or compare settings with `sweep`");
  std::vector<Contestant> contestants;
  for (const std::string& name : options.protocols.empty() ? Comparable(own) : options.protocols) {
    for (const Contestant& other : contestants) {
      if (other.name == name) return RefusedProtocols("\"" + scenarios::Printable(name) + "\" is named twice");
    }
    absl::StatusOr<Contestant> contestant = Admit(own, name);
    if (!contestant.ok()) return contestant.status();
    contestants.push_back(*std::move(contestant));
  }
  return contestants;
}

// ---- a seed --------------------------------------------------------------------------------------

absl::StatusOr<Experiment> ExperimentOf(const Contestant& contestant, std::uint64_t seed) {
  absl::StatusOr<Experiment> drawn = ForComparedSeed(contestant.experiment, seed);
  if (!drawn.ok() || contestant.overrides.empty()) return drawn;
  absl::StatusOr<scenarios::LoadedScenario> set = WithSettings(drawn->scenario, contestant.overrides);
  if (!set.ok()) return set.status();
  return Prepare(*std::move(set), "");
}

// Twenty times the needs of the shipped scenarios' histories. A check that needs more is inconclusive.
consistency::Options Limits() {
  consistency::Options limits;
  limits.max_steps = 20'000'000;
  limits.max_bytes = std::uint64_t{1} << 30;
  return limits;
}

consistency::Judgement JudgeBy(const consistency::History& history, const consistency::Model& model,
                               consistency::Consistency consistency) {
  consistency::Judgement judgement;
  const absl::Status valid = consistency::Validate(history, model, consistency);
  if (valid.ok()) {
    judgement = consistency::Check(history, model, consistency, Limits());
  } else {
    judgement.reason = std::string(valid.message());
  }
  if (judgement.judged == 0 && judgement.verdict == consistency::Verdict::kHolds) {
    judgement.verdict = consistency::Verdict::kInconclusive;
    judgement.reason = "no operation was checked";
  }
  return judgement;
}

std::vector<consistency::Judgement> JudgeByAll(const consistency::History& history) {
  std::vector<consistency::Judgement> judgements;
  for (const consistency::ConsistencyName& name : consistency::Consistencies())
    judgements.push_back(JudgeBy(history, *consistency::FindModel("register"), name.consistency));
  return judgements;
}

// "raft-reads-leader-seed-3.jsonl"
std::string FileOf(const std::string& protocol, std::uint64_t seed) {
  std::string name = protocol;
  for (char& c : name) {
    const bool plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
    if (!plain) c = '-';
  }
  return name + "-seed-" + std::to_string(seed) + ".jsonl";
}

class CompareSession {
 public:
  CompareSession(const CompareOptions& options, std::vector<Contestant> contestants)
      : options_(options), contestants_(std::move(contestants)), progress_(options.output.progress) {
    const scenarios::LoadedScenario& first = contestants_.front().experiment.scenario;
    comparison_.scenario = first.plan.name;
    comparison_.violates = first.plan.violates;
    comparison_.holds = first.plan.holds;
    comparison_.seeds = options.seeds.value_or(SampleFrom(first.seed));
    for (const Contestant& contestant : contestants_) {
      comparison_.standings.emplace_back();
      comparison_.standings.back().protocol = contestant.name;
      comparison_.standings.back().timers = contestant.timers;
      comparison_.standings.back().workload = consistency::FindModel(contestant.experiment.protocol->workload);
    }
  }

  int Run();

 private:
  using Plays = std::vector<Play>;  // by contestant

  absl::StatusOr<Plays> PlayAll(std::uint64_t seed) const;
  absl::StatusOr<Play> PlayOne(const Contestant& contestant, std::uint64_t seed,
                               const std::optional<std::vector<sim::FaultWindow>>& tape) const;
  absl::Status Repeat(const Contestant& contestant, const std::vector<sim::FaultWindow>& tape, Play& play) const;
  absl::Status JudgeHistory(const Contestant& contestant, RecordedHistory recorded, Play& play) const;
  absl::Status Write(const Contestant& contestant, std::uint64_t seed, const consistency::History& history) const;
  void Hear(Plays plays);
  void ShowProgress();
  void Conclude();
  absl::Status Draw() const;
  std::vector<Exhibit> ExhibitsWithCommands() const;
  int ExitCode(const CampaignOutcome& outcome) const;

  const CompareOptions& options_;
  const std::vector<Contestant> contestants_;
  Progress progress_;
  Comparison comparison_;
};

int CompareSession::Run() {
  CatchInterrupts();
  const CampaignOutcome outcome = DoInOrder<Plays>(
      comparison_.seeds, options_.jobs, [this](std::uint64_t seed) { return PlayAll(seed); },
      [this](Plays plays) { Hear(std::move(plays)); }, [this] { ShowProgress(); });
  progress_.Clear();
  if (!outcome.status.ok()) return PrintErrors(outcome.status);
  if (comparison_.finished != 0) Conclude();
  if (options_.view.empty() || outcome.stopped) return ExitCode(outcome);
  const absl::Status drawn = Draw();
  if (absl::IsCancelled(drawn)) return PrintPictureError(drawn);
  return drawn.ok() ? ExitCode(outcome) : Worse(ExitCode(outcome), PrintPictureError(drawn));
}

absl::StatusOr<CompareSession::Plays> CompareSession::PlayAll(std::uint64_t seed) const {
  Plays plays;
  std::optional<std::vector<sim::FaultWindow>> tape;
  for (const Contestant& contestant : contestants_) {
    absl::StatusOr<Play> play = PlayOne(contestant, seed, tape);
    if (!play.ok()) return play.status();
    if (!tape) tape = play->report.windows;
    if (seed == comparison_.seeds.first) {
      const absl::Status repeated = Repeat(contestant, *tape, *play);
      if (!repeated.ok()) return repeated;
    }
    plays.push_back(*std::move(play));
  }
  return plays;
}

absl::StatusOr<Play> CompareSession::PlayOne(const Contestant& contestant, std::uint64_t seed,
                                             const std::optional<std::vector<sim::FaultWindow>>& tape) const {
  absl::StatusOr<Experiment> experiment = ExperimentOf(contestant, seed);
  if (!experiment.ok()) return experiment.status();
  if (tape) experiment->scenario.plan.windows = tape;
  experiment->scenario.where.where[kComparedAs] = contestant.name;
  const bool has_history = HasHistory(*experiment);
  const bool of_registers = has_history && experiment->protocol->workload.empty();
  RecordedHistory recorded;
  absl::StatusOr<sim::Report> report = tools::Run(*experiment, {.seed = seed,
                                                                .stop = &StopRequested(),
                                                                .keep_going = true,
                                                                .measure = true,
                                                                .has_measures = true,
                                                                .history = has_history ? &recorded : nullptr});
  if (!report.ok()) return report.status();
  if (StopRequested() && !report->cut_short.empty()) return absl::CancelledError();
  if (of_registers) {
    absl::StatusOr<RecordedHistory> settled =
        SettledHistory(*experiment, *report, std::move(recorded), &StopRequested());
    if (!settled.ok()) return settled.status();
    recorded = *std::move(settled);
  }
  Play play;
  play.measures = Measure(experiment->scenario.plan, *report, of_registers ? &recorded : nullptr);
  play.report = *std::move(report);
  if (!has_history) return play;
  const absl::Status judged = JudgeHistory(contestant, std::move(recorded), play);
  if (!judged.ok()) return judged;
  return play;
}

absl::Status CompareSession::JudgeHistory(const Contestant& contestant, RecordedHistory recorded, Play& play) const {
  if (const consistency::Model* model = consistency::FindModel(contestant.experiment.protocol->workload)) {
    play.guarantee = JudgeBy(recorded.history, *model, consistency::GuaranteeOf(*model)->consistency);
  } else {
    play.judgements = JudgeByAll(recorded.history);
  }
  absl::Status written = Write(contestant, play.report.seed, recorded.history);
  const auto refutes = [](const consistency::Judgement& judgement) { return judgement.counterexample.has_value(); };
  const bool violated = play.guarantee ? refutes(*play.guarantee) : std::ranges::any_of(play.judgements, refutes);
  if (violated) play.history = std::make_shared<consistency::History>(std::move(recorded.history));
  return written;
}

// Repeats the run to compare digests. The first protocol also gets the fault schedule, which verifies that it is the
// one it drew. Measuring is off, which verifies that it does not affect the run.
absl::Status CompareSession::Repeat(const Contestant& contestant, const std::vector<sim::FaultWindow>& tape,
                                    Play& play) const {
  absl::StatusOr<Experiment> experiment = ExperimentOf(contestant, play.report.seed);
  if (!experiment.ok()) return experiment.status();
  experiment->scenario.plan.windows = tape;
  const absl::StatusOr<sim::Report> report = tools::Run(
      *experiment, {.seed = play.report.seed, .stop = &StopRequested(), .keep_going = true, .seeks_causes = false});
  if (!report.ok()) return report.status();
  if (StopRequested() && !report->cut_short.empty()) return absl::CancelledError();
  play.repeated = report->digest;
  return absl::OkStatus();
}

absl::Status CompareSession::Write(const Contestant& contestant, std::uint64_t seed,
                                   const consistency::History& history) const {
  if (options_.histories.empty()) return absl::OkStatus();
  const std::filesystem::path path = std::filesystem::path(options_.histories) / FileOf(contestant.name, seed);
  return scenarios::WriteFile(path.string(), PrintHistory(history));
}

void CompareSession::Hear(Plays plays) {
  for (std::size_t i = 0; i < plays.size(); ++i) comparison_.standings[i].Add(std::move(plays[i]));
  ++comparison_.finished;
  ShowProgress();
}

void CompareSession::ShowProgress() {
  const std::uint64_t more = comparison_.seeds.last - comparison_.seeds.first;
  progress_.Show("  " + comparison_.scenario + "  " + Grouped(contestants_.size()) + " protocols  " +
                 Grouped(comparison_.finished) + " of " + (more == UINT64_MAX ? "2^64" : Grouped(more + 1)) + " seeds");
}

void CompareSession::Conclude() {
  const std::vector<Exhibit> exhibits = ExhibitsWithCommands();
  if (options_.output.json) return Print(ComparisonJson(comparison_, exhibits) + "\n");
  const Style style = StyleOf(options_.output.color);
  Print(ComparisonText(comparison_, style, options_.output.verbose));
  if (options_.output.quiet) return;
  for (const Exhibit& exhibit : exhibits) Print(ExhibitText(exhibit, style));
}

// Writes the page or the SVG of the first seed's runs, as they were checked: to their ends and under one fault
// schedule.
absl::Status CompareSession::Draw() const {
  const std::uint64_t seed = comparison_.seeds.first;
  std::vector<NamedExperiment> runs;
  std::optional<std::vector<sim::FaultWindow>> tape;
  for (const Contestant& contestant : contestants_) {
    absl::StatusOr<Experiment> experiment = ExperimentOf(contestant, seed);
    if (!experiment.ok()) return experiment.status();
    experiment->scenario.plan.keep_going = true;
    if (!tape) {
      const absl::StatusOr<sim::Report> first = tools::Run(*experiment, {.seed = seed, .stop = &StopRequested()});
      if (!first.ok()) return first.status();
      tape = first->windows;
    }
    experiment->scenario.plan.windows = tape;
    runs.push_back({contestant.name, *std::move(experiment)});
  }
  const bool is_svg = absl::EndsWithIgnoreCase(options_.view, ".svg");
  PictureOptions how{.odds = 0, .stop = &StopRequested()};
  if (is_svg) how.timelines = PictureOptions::Timelines::kNone;
  absl::StatusOr<Picture> picture = DepictSideBySide(runs, seed, how);
  if (!picture.ok()) return picture.status();
  picture->opens_at_service = true;
  return scenarios::WriteFile(options_.view,
                              is_svg ? ServiceSvg(ChartOfService(*picture), SvgUse::kAlone) : PageOf(*picture));
}

// Each command includes the first protocol, since its run draws the fault schedule.
std::vector<Exhibit> CompareSession::ExhibitsWithCommands() const {
  std::vector<Exhibit> exhibits = Exhibits(comparison_);
  const std::string folder = options_.histories.empty() ? "histories" : options_.histories;
  for (Exhibit& exhibit : exhibits) {
    std::vector<std::string> protocols{contestants_.front().name};
    if (exhibit.standing->protocol != protocols.front()) protocols.push_back(exhibit.standing->protocol);
    const std::filesystem::path file =
        std::filesystem::path(folder) / FileOf(exhibit.standing->protocol, exhibit.example->seed);
    exhibit.keep = CommandLine(options_, protocols, SeedWords(exhibit.example->seed)) + " --histories " +
                   ShellQuoted(folder) + " --quiet";
    const consistency::Model* workload = exhibit.standing->workload;
    exhibit.judge =
        ProgramName() + " check " + ShellQuoted(file.string()) +
        (workload != nullptr ? " --model " + std::string(workload->name)
                             : " --consistency " + std::string(consistency::Describe(exhibit.refuted.front()).name));
  }
  return exhibits;
}

int CompareSession::ExitCode(const CampaignOutcome& outcome) const {
  const int code = ExitCodeOf(comparison_);
  for (const ProtocolResult& standing : comparison_.standings) {
    for (const std::uint64_t seed : standing.not_deterministic) {
      std::fprintf(stderr,
                   "error: not deterministic: %s gave two digests for seed %llu\n  a handler reads something from "
                   "outside the run, and every other result is in doubt; `run` names the first event that differs\n",
                   standing.protocol.c_str(), static_cast<unsigned long long>(seed));
    }
  }
  if (!outcome.stopped) return code;
  std::fprintf(
      stderr, "interrupted after %llu seeds; start again with\n  %s\n",
      static_cast<unsigned long long>(comparison_.finished),
      CommandLine(options_, options_.protocols, SeedWords(comparison_.seeds.first, comparison_.seeds.last)).c_str());
  return code == kNotDeterministic ? code : InterruptCode();
}

absl::Status MakeFolder(const std::string& path) {
  std::error_code error;
  if (path.empty()) return absl::OkStatus();
  std::filesystem::create_directories(path, error);
  if (std::filesystem::is_directory(path, error)) return absl::OkStatus();
  return absl::InvalidArgumentError("--histories " + scenarios::Printable(path) +
                                    ": want a folder, or a path where one can be created");
}

}  // namespace

int CompareCommand(const CompareOptions& options) {
  absl::StatusOr<scenarios::LoadedScenario> own = Load(options.scenario, options.sets);
  if (!own.ok()) return PrintErrors(own.status());
  if (own->plan.programs) return CompareWithModel(options, *std::move(own));
  absl::StatusOr<std::vector<Contestant>> contestants = AdmitAll(options, *own);
  if (!contestants.ok()) return PrintErrors(contestants.status());
  if (!contestants->empty()) {
    const Experiment& first = contestants->front().experiment;
    if (const absl::Status outputs = CheckOutputs({{"--view", options.view}}, first.inputs); !outputs.ok())
      return PrintErrors(outputs);
    PrintLeftOut(first);
    PrintNotes(first);
  }
  if (const absl::Status folder = MakeFolder(options.histories); !folder.ok()) return PrintErrors(folder);
  return CompareSession(options, *std::move(contestants)).Run();
}

namespace {

void DescribeCompare(Command& command) {
  CompareOptions& options = command.Runs(&CompareCommand);
  command.Add("SCENARIO", options.scenario, "a file, or a name from `" + ProgramName() + " list scenarios`").Required();
  command
      .Add("--protocols,--protocol A,B,...", options.protocols,
           "each is NAME or NAME:key=value[:key=value...] (default: the scenario's protocol in each "
           "read mode, and those with the same kind of guarantee)")
      .SplitAt(',');
  command.AddSeeds(options.seeds, "run the seeds A..B, both included (default: 20 seeds, from the scenario's own)");
  command.AddJobs(options.jobs);
  command.AddSets(options.sets);
  command.Add("--histories FOLDER", options.histories, "write the history of each run to this folder");
  command.Add("--view FILE", options.view,
              "draw each protocol's service over time for the first seed: a page, or a picture if FILE ends in .svg");
  command.AddAllowPrograms();
  command.AddOutput(options.output, "print every row; for real collectors beside the model, the details of every run");
  command.SetFooter(
      "For each seed, the first protocol's run draws the faults. The others get the same windows and victims,\n"
      "so \"leader\" is the same node for all. Every history is checked against every consistency in\n"
      "`" +
      ProgramName() +
      " list consistencies`. If there are collectors, their spans are counted.\n"
      "A swarm draws each seed's cluster once; every protocol draws its own parameters to suit it.\n"
      "The table has the figures that differ, and fits the terminal or $COLUMNS. docs/reference/figures.md defines "
      "them.\n"
      "They are measured as in `run`, and in the same way for every protocol.\n"
      "Recovery is the time from the end of the fault phase until a new request is committed, and until each healed\n"
      "node has applied it.\n"
      "A commit is one entry, counted once per cluster. Messages and bytes are those between its nodes.\n"
      "A scenario of Collector programs runs beside the model that `import` makes of their --config files, by\n"
      "default for one seed. Both get the same spans and fault windows, but draw their own delays and back-offs.\n"
      "Refused spans were given up by their application. Lost spans were acknowledged and not delivered.\n"
      "Exit status: 0 everything was checked, even if a consistency is violated; 1 an invariant is violated;\n"
      "2 a result is inconclusive; 4 a repeated run gave another digest.\n"
      "Examples:\n"
      "  faultline compare flagship --protocols raft,raft:heartbeat=20ms:election_timeout=100ms..200ms --seeds 1..20\n"
      "  faultline compare consistency --protocols raft,raft:reads=follower --seed 3 --histories found");
}
REGISTER_COMMAND(90, "compare", "Compare the guarantees and costs of several protocols under the same faults",
                 DescribeCompare);

}  // namespace

std::string CommandLine(const CompareOptions& options, const std::vector<std::string>& protocols,
                        const std::string& seeds) {
  std::string line = ProgramName() + " compare " + ShellQuoted(options.scenario);
  for (const std::string& set : options.sets) line += " --set " + ShellQuoted(set);
  std::string names;
  for (const std::string& protocol : protocols) names += (names.empty() ? "" : ",") + protocol;
  if (!names.empty()) line += " --protocols " + ShellQuoted(names);
  return line + " " + seeds;
}

}  // namespace tools
