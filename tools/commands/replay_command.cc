// replay: repeats recorded runs and compares the results.
//
//   REPRODUCED  the same verdict and the same digest
//   DIVERGED    the same verdict by another path: the code changed, but the bug may be the same
//   FIXED       violated when recorded; gone now, under its own seed and enough others (fix_check.h)
//   UNDECIDED   gone under its own seed, without enough evidence of a fix
//   CHANGED     anything else
//
// A different digest may also mean that runs are not deterministic. A second run distinguishes the two cases.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <map>
#include <optional>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "protocols/tracing/json.h"
#include "scenarios/format/file.h"
#include "scenarios/format/kind.h"
#include "scenarios/format/platform.h"
#include "scenarios/format/seed_file.h"
#include "sim/node_crash.h"
#include "sim/programs/report.h"
#include "tools/commands.h"
#include "tools/commands/break_at.h"
#include "tools/commands/command.h"
#include "tools/commands/exports.h"
#include "tools/experiments/difference.h"
#include "tools/experiments/experiment.h"
#include "tools/experiments/repeat.h"
#include "tools/explaining/explanation.h"
#include "tools/findings/fix_check.h"
#include "tools/findings/input_changes.h"
#include "tools/findings/nearby_seeds.h"
#include "tools/findings/packing.h"
#include "tools/findings/program_changes.h"
#include "tools/support/build_info.h"
#include "tools/support/exit_code.h"
#include "tools/support/interrupt.h"
#include "tools/support/suggestion.h"
#include "tools/verdicts/verdict.h"
#include "tools/views/debug_text.h"
#include "tools/views/fix_text.h"
#include "tools/views/junit.h"
#include "tools/views/report_text.h"
#include "tools/views/span_report.h"
#include "tools/views/terminal.h"

namespace tools {
namespace {

using Clock = std::chrono::steady_clock;

std::chrono::milliseconds Since(Clock::time_point began) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(Clock::now() - began);
}

enum class Outcome { kReproduced, kDiverged, kChanged, kFixed, kUndecided };
constexpr std::string_view kWords[] = {"REPRODUCED", "DIVERGED", "CHANGED", "FIXED", "UNDECIDED"};

// One seed file's replay.
struct Replayed {
  std::string file;
  scenarios::Expected expected;
  sim::Report report;
  Outcome outcome = Outcome::kChanged;
  std::string explanation;
  std::optional<std::uint64_t> elsewhere{};  // another seed, under which it is violated as recorded
  std::optional<FixCheck> fix{};
  scenarios::Platform platform{};  // of this run

  bool violated_as_recorded() const {
    return elsewhere || (report.violation && report.violation->monitor == expected.monitor);
  }
};

std::string VerdictWith(sim::Outcome outcome, const std::string& monitor) {
  const std::string verdict(scenarios::OutcomeName(outcome));
  return monitor.empty() ? verdict : verdict + " " + monitor;
}

std::string MonitorOf(const sim::Report& report) { return report.violation ? report.violation->monitor : ""; }

void Compare(Replayed& replayed) {
  const scenarios::Expected& expected = replayed.expected;
  const sim::Report& report = replayed.report;
  const std::string then = VerdictWith(expected.verdict, expected.monitor);
  const std::string now = VerdictWith(report.outcome, MonitorOf(report));
  if (then == now && core::ToHex(report.digest) == expected.digest) {
    replayed.outcome = Outcome::kReproduced;
    replayed.explanation = then + " as recorded, digest equal";
  } else if (expected.verdict == sim::Outcome::kInconclusive && report.outcome == sim::Outcome::kHolds &&
             core::ToHex(report.digest) == expected.digest) {
    // The same run, recorded by a version that counted invariants without occasion as inconclusive.
    replayed.outcome = Outcome::kReproduced;
    replayed.explanation = now + ", digest equal; inconclusive when recorded";
  } else if (then == now) {
    replayed.outcome = Outcome::kDiverged;
    replayed.explanation = then + " as recorded";
  } else {
    replayed.outcome = Outcome::kChanged;
    replayed.explanation = now + " now, " + then + " when recorded";
    if (const std::string doubt = DoubtAbout(report); !doubt.empty()) replayed.explanation += "; " + doubt;
  }
}

void FoundElsewhere(const FixCheck::Sighting& found, const std::string& where, Replayed& replayed) {
  replayed.elsewhere = found.seed;
  replayed.outcome = Outcome::kDiverged;
  const std::string& recorded = replayed.expected.monitor;
  replayed.explanation = "not fixed: violated " + found.monitor +
                         (found.monitor == recorded ? " as recorded" : ", a wrong read like the recorded " + recorded) +
                         ", by another path: " + where;
}

void Conclude(const FixCheck& check, const scenarios::LoadedSeed& seed, bool has_sets, Replayed& replayed) {
  replayed.fix = check;
  if (check.result == FixCheck::Result::kRecurs)
    return FoundElsewhere(*check.violation, FixText(check, seed), replayed);
  const bool is_unchanged = !has_sets && ProgramsAreUnchanged(seed.platform, replayed.platform);
  const bool is_fixed = check.result == FixCheck::Result::kFixed && !is_unchanged;
  replayed.outcome = is_fixed ? Outcome::kFixed : Outcome::kUndecided;
  replayed.explanation = std::string(is_fixed ? "holds" : "inconclusive") + " now, violated " +
                         replayed.expected.monitor + " when recorded; " +
                         (is_unchanged ? "no other seed of " + Grouped(check.seeds) +
                                             " shows it, but the programs are unchanged, so nothing has fixed it"
                                       : FixText(check, seed));
}

// Releases up to commit 92c520c9 found a lost or missing span only at the end of a run. A violation that they recorded
// is reproduced if the run reaches it when it is judged in their way.
void TryWithoutAlarms(Experiment& experiment, Replayed& replayed) {
  const sim::Report& report = replayed.report;
  const scenarios::Expected& expected = replayed.expected;
  if (!report.spans || !report.violation || report.violation->event >= expected.event) return;
  experiment.scenario.plan.has_alarms = false;
  absl::StatusOr<sim::Report> again = Run(experiment, {.seed = report.seed, .stop = &StopRequested()});
  if (!again.ok() || !Violates(*again, expected.monitor) || core::ToHex(again->digest) != expected.digest) {
    experiment.scenario.plan.has_alarms = true;
    return;
  }
  const sim::Violation sooner = *report.violation;
  replayed.report = *std::move(again);
  Compare(replayed);
  replayed.explanation += "; `run` now reports " + sooner.monitor + " at event " + Grouped(sooner.event);
}

// Commit e9ab0c9 wrote its version without the commit.
std::string CorrectionsSince(const scenarios::LoadedSeed& seed, const Replayed& replayed) {
  const bool released = seed.version == "0.1.0" || seed.version == "0.1.0+2879d015";
  if (released && replayed.report.spans && core::ToHex(replayed.report.digest) != replayed.expected.digest) {
    return "; a listed correction of applications and collectors changed the runs with traces that were recorded up to "
           "commit 2879d015: see \"Digests\" in CHANGELOG.md";
  }
  if (seed.version == Version()) return "";
  return "; faultline " + seed.version + " recorded it, and CHANGELOG.md lists later corrections";
}

bool IsUnsupported(const sim::Report& report) { return !sim::programs::ReportOf(report).unsupported.empty(); }

std::string RemarksOnPrograms(const scenarios::LoadedSeed& seed, const Replayed& replayed) {
  const sim::Report& report = replayed.report;
  if (!report.programs) return "";
  // Compare gives the reason only for another verdict.
  std::string text =
      IsUnsupported(report) && report.outcome == replayed.expected.verdict ? "; " + report.cut_short : "";
  if (seed.scenario.origin.pack && replayed.outcome == Outcome::kReproduced &&
      ProgramsAreUnchanged(seed.platform, replayed.platform))
    return text;
  const std::string difference = scenarios::PlatformDifference(seed.platform, replayed.platform);
  if (!difference.empty()) return text + "; the platform differs: " + difference;
  if (replayed.outcome == Outcome::kReproduced) return text;
  if (!seed.platform.configuration().empty() && seed.platform.configuration() != replayed.platform.configuration())
    return text + (seed.scenario.origin.pack || scenarios::HasRoots(seed.scenario.proto)
                       ? "; the commands, variables or copied files of the programs have changed"
                       : "; the seed file's programs or workload were edited");
  if (!seed.platform.inputs().empty()) return text;
  return text + "; programs, libraries and processor are as recorded, but other files that they read may differ";
}

std::string UnusedReplacements(const scenarios::LoadedSeed& seed, const sim::Report& report) {
  std::string text;
  if (!seed.scenario.origin.pack) return text;
  for (const std::string& path : seed.scenario.origin.pack->replaced) {
    if (std::ranges::none_of(report.programs->inputs, [&](const auto& input) { return input.first.second == path; }))
      text += "; --replace: this run never looked for " + path;
  }
  return text;
}

// The exit code of this one replay.
int CodeOf(sim::Plan plan, const Replayed& replayed, ReplayExpect expect) {
  if (IsUnsupported(replayed.report) && !replayed.report.violation) return kInconclusive;
  if (replayed.outcome == Outcome::kUndecided) return kInconclusive;
  if (replayed.outcome == Outcome::kFixed) return expect == ReplayExpect::kHolds ? kAsExpected : kUnexpected;
  if (expect == ReplayExpect::kRecorded) return replayed.outcome == Outcome::kReproduced ? kAsExpected : kUnexpected;
  if (expect == ReplayExpect::kViolated && replayed.violated_as_recorded()) return kAsExpected;
  if (replayed.elsewhere) return kUnexpected;
  if (expect == ReplayExpect::kViolated)
    return replayed.report.outcome == sim::Outcome::kInconclusive ? kInconclusive : kUnexpected;
  plan.violates.clear();  // the option replaces this expectation
  return VerdictOf(plan, replayed.report).exit_code;
}

// The exit code for `git bisect run`: 0 the old behaviour, 1 the new one, 125 skip this commit. With --expect violated
// the old behaviour is the violation, so that bisection finds the fix.
int BisectCode(const Replayed& replayed, ReplayExpect expect) {
  const bool repair = expect == ReplayExpect::kViolated;
  if (replayed.violated_as_recorded()) return repair ? kAsExpected : kUnexpected;
  const bool holds =
      replayed.fix ? replayed.outcome == Outcome::kFixed : replayed.report.outcome == sim::Outcome::kHolds;
  if (!holds) return kCannotTell;
  return repair ? kUnexpected : kAsExpected;
}

// The commands that find the commit with the fix.
std::string SinceWhen(const sim::Plan& plan, const std::string& file, const std::vector<std::string>& replacements) {
  std::string arguments = ShellQuoted(file);
  for (const std::string& replacement : replacements) arguments += " --replace " + ShellQuoted(replacement);
  const std::string build = plan.programs ? "YOUR-BUILD-COMMAND" : "cmake --build build";
  return "since when    git bisect start --term-old violated --term-new fixed HEAD COMMIT-THAT-VIOLATES\n"
         "              git bisect run sh -c " +
         ShellQuoted(build + " || exit 125; " + Suggest("replay") + " " + arguments + " --bisect --expect violated") +
         "\n";
}

std::string JsonLine(const Replayed& replayed) {
  tracing::JsonWriter out;
  const auto text = [&out](std::string_view key, std::string_view value) {
    out.Key(key);
    out.String(scenarios::Printable(value));
  };
  out.BeginObject();
  text("file", replayed.file);
  text("outcome", kWords[static_cast<std::size_t>(replayed.outcome)]);
  text("verdict", scenarios::OutcomeName(replayed.report.outcome));
  text("monitor", MonitorOf(replayed.report));
  text("digest", core::ToHex(replayed.report.digest));
  text("recorded_verdict", scenarios::OutcomeName(replayed.expected.verdict));
  text("recorded_monitor", replayed.expected.monitor);
  text("recorded_digest", replayed.expected.digest);
  text("explanation", replayed.explanation);
  if (replayed.fix) {
    text("runs", std::to_string(replayed.fix->held));
    text("runs_needed", std::to_string(replayed.fix->needed));
  }
  if (replayed.report.programs) {
    out.Key("programs");
    out.BeginArray();
    for (const std::string& path : ProgramPaths(replayed.platform)) out.String(path);
    out.EndArray();
  }
  out.EndObject();
  return out.Take() + "\n";
}

std::string ProgramsLine(const Replayed& replayed) {
  constexpr std::size_t kMostNamed = 6;
  std::vector<std::string> paths = ProgramPaths(replayed.platform);
  if (const std::size_t all = paths.size(); all > kMostNamed) {
    paths.resize(kMostNamed);
    paths.push_back("and " + Grouped(all - kMostNamed) + " more");
  }
  return paths.empty() ? "" : "    programs  " + absl::StrJoin(paths, ", ") + "\n";
}

// The result, and then each clause of its evidence on a line of its own.
std::string OutcomeText(const Replayed& replayed) {
  std::vector<std::string> clauses = absl::StrSplit(scenarios::Printable(replayed.explanation), "; ");
  if (replayed.outcome == Outcome::kFixed) {
    const FixCheck& check = *replayed.fix;
    const std::string but =
        check.violated > 0 ? ", but another invariant is violated in " + Count(check.violated, "run") : "";
    clauses.insert(clauses.begin(), "this run and " + Grouped(check.held) + " others hold" + but);
  }
  return absl::StrJoin(clauses, "\n    ") + "\n";
}

bool IsSeedFileOrPack(const std::string& path) {
  return scenarios::HasEnding(path, ".seed") || scenarios::HasEnding(path, scenarios::kPackEnding);
}

// A pack repeats the seed file of its name. Git has other files with that ending.
bool IsReplayedInFolder(const std::filesystem::path& path) {
  std::error_code ignored;
  if (!scenarios::HasEnding(path.string(), scenarios::kPackEnding)) return scenarios::HasEnding(path.string(), ".seed");
  return scenarios::KindOfFile(path) == scenarios::FileKind::kSeedFile &&
         !std::filesystem::exists(std::filesystem::path(path).replace_extension(".seed"), ignored);
}

// Expands each folder to its seed files and packs, sorted by path. The extension is matched in any case.
absl::StatusOr<std::vector<std::string>> SeedFiles(const std::vector<std::string>& paths, bool allow_empty) {
  namespace fs = std::filesystem;
  std::vector<std::string> files;
  for (const std::string& path : paths) {
    std::error_code error;
    const fs::file_type type = fs::status(path, error).type();
    if (allow_empty && type == fs::file_type::not_found && !IsSeedFileOrPack(path)) continue;
    if (type != fs::file_type::directory) {
      files.push_back(path);
      continue;
    }
    std::vector<std::string> found;
    for (fs::recursive_directory_iterator entry(path, error), end; !error && entry != end; entry.increment(error)) {
      std::error_code ignored;
      if (IsReplayedInFolder(entry->path()) && entry->is_regular_file(ignored)) found.push_back(entry->path().string());
    }
    if (error) return absl::InvalidArgumentError(scenarios::Printable(path) + ": cannot list: " + error.message());
    std::sort(found.begin(), found.end());
    files.insert(files.end(), found.begin(), found.end());
  }
  return files;
}

class ReplaySession {
 public:
  explicit ReplaySession(const ReplayOptions& options)
      : options_(options), style_(StyleOf(options.output.color)), progress_(options.output.progress) {}

  int Run(const std::vector<std::string>& files);

 private:
  void ReplayOne(const std::string& file);
  absl::Status TryOtherSeeds(const Experiment& experiment, const scenarios::LoadedSeed& seed, Replayed& replayed);
  void WritePack(const scenarios::LoadedSeed& seed);
  bool Explain(const Experiment& experiment, const scenarios::LoadedSeed& seed, Replayed& replayed);
  void Refuse(const std::string& file, const absl::Status& why);
  void Say(const Experiment& experiment, const Replayed& replayed);
  void WriteJUnit();
  void WriteRecording(const Experiment& experiment, std::uint64_t seed);
  void PrintTotals();
  int Interrupted(const std::vector<std::string>& files, std::size_t from);
  void Worsen(int code) { exit_code_ = Worse(exit_code_, code); }

  const ReplayOptions& options_;
  const Style style_;
  Progress progress_;
  std::map<Outcome, std::uint64_t> totals_;
  std::vector<TestCase> cases_;
  Clock::time_point began_ = Clock::now(), file_began_ = began_;
  std::string since_when_;  // the lines for the first FIXED file
  std::string debug_;       // the line for the first violation
  std::uint64_t unreadable_ = 0, unexpected_ = 0;
  bool recorded_ = false;
  int exit_code_ = kAsExpected;
  int bisect_code_ = kAsExpected;
};

int ReplaySession::Run(const std::vector<std::string>& files) {
  CatchInterrupts();
  for (std::size_t i = 0; i < files.size(); ++i) {
    progress_.Show("  " + std::to_string(i) + " of " + std::to_string(files.size()) + " files");
    ReplayOne(files[i]);
    if (StopRequested()) return Interrupted(files, i);
  }
  progress_.Clear();
  PrintTotals();
  WriteJUnit();
  if (!options_.bisect) return exit_code_;
  const bool told = exit_code_ == kAsExpected || exit_code_ == kUnexpected || exit_code_ == kInconclusive;
  return told ? bisect_code_ : kCannotTell;
}

void ReplaySession::WriteJUnit() {
  if (options_.junit.empty()) return;
  const absl::Status written = scenarios::WriteFile(options_.junit, JUnitText(cases_, Since(began_)));
  if (!written.ok()) Worsen(PrintErrors(written));
}

// A file that cannot be run still gets a test case: without one, the CI report would be green.
void ReplaySession::Refuse(const std::string& file, const absl::Status& why) {
  progress_.Clear();
  cases_.push_back({"replay", scenarios::Printable(file), "", "", "", std::string(why.message()), Since(file_began_)});
  Worsen(PrintErrors(why));
}

void ReplaySession::ReplayOne(const std::string& file) {
  file_began_ = Clock::now();
  absl::StatusOr<scenarios::LoadedSeed> seed = options_.replacements.empty()
                                                   ? scenarios::LoadChangedSeedFile(file, options_.sets)
                                                   : scenarios::LoadPack(file, options_.replacements);
  absl::StatusOr<Experiment> experiment = seed.ok() ? Prepare(*seed) : seed.status();
  if (!experiment.ok()) {
    ++unreadable_;
    return Refuse(file, experiment.status());
  }
  for (std::string& path : ProgramPaths(seed->platform)) experiment->inputs.push_back(std::move(path));
  Exports exports(options_.exports,
                  {{"--recording", options_.recording}, {"--junit", options_.junit}, {"--pack", options_.pack}},
                  experiment->inputs);
  if (const absl::Status prepared = exports.Prepare(experiment->scenario.plan); !prepared.ok())
    return Refuse(file, prepared);
  if (options_.break_at) {
    progress_.Clear();
    if (const absl::Status stopped = BreakAt(*experiment, seed->seed, *options_.break_at, file); !stopped.ok())
      return Refuse(file, stopped);
  }
  absl::StatusOr<sim::Report> report =
      tools::Run(*experiment, {.seed = seed->seed, .stop = &StopRequested(), .extras = {.capture = exports.capture()}});
  progress_.Clear();
  if (const absl::Status written = exports.Finish(); !written.ok()) Worsen(PrintErrors(written));
  if (StopRequested()) return;
  if (!report.ok()) return Refuse(file, report.status());
  Replayed replayed{scenarios::Printable(file), seed->expected, *std::move(report), Outcome::kChanged, ""};
  Compare(replayed);
  TryWithoutAlarms(*experiment, replayed);
  if (replayed.report.programs) replayed.platform = scenarios::PlatformOf(seed->scenario, replayed.report);
  const absl::Status tried = TryOtherSeeds(*experiment, *seed, replayed);
  if (StopRequested()) return;
  if (!tried.ok()) return Refuse(file, tried);
  const std::string verdict = replayed.explanation;
  if (replayed.outcome != Outcome::kReproduced && !Explain(*experiment, *seed, replayed)) return;
  if (replayed.outcome != Outcome::kReproduced) replayed.explanation += CorrectionsSince(*seed, replayed);
  // It is no news that a fixed run takes another course.
  if (replayed.outcome == Outcome::kFixed && !options_.output.json && !options_.output.verbose)
    replayed.explanation = verdict;
  replayed.explanation += RemarksOnPrograms(*seed, replayed) + UnusedReplacements(*seed, replayed.report);
  if (const auto& spans = replayed.report.spans; spans && spans->lost > 0)
    replayed.explanation += "; " + BriefLossText(SpanTotals::Of(*spans));
  WriteRecording(*experiment, seed->seed);
  Say(*experiment, replayed);
  if (!options_.pack.empty()) WritePack(*seed);
}

void ReplaySession::WritePack(const scenarios::LoadedSeed& seed) {
  const absl::StatusOr<scenarios::Pack> pack = PackRun(seed, options_.pack);
  if (!pack.ok()) return Worsen(PrintErrors(pack.status()));
  PrintPack(PackText(*pack), options_.output);
}

// Looks for the recorded violation under the seeds that follow the file's own.
absl::Status ReplaySession::TryOtherSeeds(const Experiment& experiment, const scenarios::LoadedSeed& seed,
                                          Replayed& replayed) {
  const sim::Report& report = replayed.report;
  const std::string& monitor = replayed.expected.monitor;
  if (monitor.empty() || replayed.violated_as_recorded()) return absl::OkStatus();
  // The very same run is only judged differently, so the nodes have not fixed anything.
  const bool is_rejudged =
      report.outcome == sim::Outcome::kInconclusive && core::ToHex(report.digest) == replayed.expected.digest;
  // In these cases, this run alone keeps the file from passing.
  if (is_rejudged || (report.violation && report.known_gap.empty()) || !report.cut_short.empty()) {
    if (const auto other = NearbyViolatingSeed(experiment, seed.seed, monitor, &StopRequested()))
      FoundElsewhere({*other, monitor}, "seed " + std::to_string(*other) + " instead of " + std::to_string(seed.seed),
                     replayed);
    return absl::OkStatus();
  }
  const absl::StatusOr<FixCheck> check =
      CheckFix(experiment, seed, {options_.max_events, options_.jobs, &StopRequested()}, [&](const FixCheck& so_far) {
        progress_.Show("  " + replayed.file + "  " + Grouped(so_far.held) + " runs hold, " + Grouped(so_far.needed) +
                       " are needed");
      });
  progress_.Clear();
  if (check.ok()) Conclude(*check, seed, !options_.sets.empty(), replayed);
  return check.status();
}

// Runs the seed again with a trail, to find where it diverges from the recorded run. False: the two new runs differ.
bool ReplaySession::Explain(const Experiment& experiment, const scenarios::LoadedSeed& seed, Replayed& replayed) {
  if (core::ToHex(replayed.report.digest) == replayed.expected.digest) {
    replayed.explanation += "; digest equal";
    return true;
  }
  const absl::StatusOr<sim::Report> again = tools::Run(experiment, {.seed = replayed.report.seed, .trail = true});
  if (again.ok() && again->digest == replayed.report.digest) {
    replayed.explanation += "; " + FirstDifference(replayed.expected, scenarios::ExpectedOf(*again));
    if (const std::string input = InputBehindDifference(seed, replayed.platform, *again); !input.empty())
      replayed.explanation += "; " + input;
    return true;
  }
  const std::string why = again.ok()
                              ? WhyTwoDigests(experiment, replayed.file, replayed.report, *again)
                              : "not deterministic: " + replayed.file +
                                    " ran once, but could not run again: " + std::string(again.status().message());
  std::fprintf(stderr, "error: %s\n", why.c_str());
  cases_.push_back({"replay", replayed.file, "", "", "", why, Since(file_began_)});
  Worsen(kNotDeterministic);
  return false;
}

void ReplaySession::Say(const Experiment& experiment, const Replayed& replayed) {
  const sim::Plan& plan = experiment.scenario.plan;
  ++totals_[replayed.outcome];
  if (replayed.outcome == Outcome::kFixed && since_when_.empty() && options_.sets.empty())
    since_when_ = SinceWhen(plan, replayed.file, options_.replacements);
  const int code = CodeOf(plan, replayed, options_.expect);
  Worsen(code);
  const int bisect = BisectCode(replayed, options_.expect);
  bisect_code_ = bisect_code_ == kUnexpected || bisect == kUnexpected ? kUnexpected : std::max(bisect_code_, bisect);

  TestCase test{"replay", replayed.file, "", "", replayed.explanation, "", Since(file_began_)};
  if (code == kUnexpected)
    test.failure = Suggest("replay") + " " + ShellQuoted(replayed.file) + SetWords(options_.sets);
  if (code == kInconclusive) test.skipped = replayed.explanation;
  cases_.push_back(std::move(test));
  unexpected_ += code == kUnexpected && options_.expect != ReplayExpect::kRecorded;

  if (options_.output.json) return Print(JsonLine(replayed));
  if (options_.output.quiet && code == kAsExpected) return;
  const std::string word(kWords[static_cast<std::size_t>(replayed.outcome)]);
  const std::string padded = word + std::string(12 - word.size(), ' ');
  Print("  " + (code == kAsExpected ? style_.Good(padded) : style_.Bad(padded)) + replayed.file + "  " +
        OutcomeText(replayed) + ProgramsLine(replayed));
  const std::optional<sim::Violation>& violation = replayed.report.violation;
  if (!violation || !FindProtocol(plan.protocol)->ways.has_handlers) return;
  if (!violation->details.signature.empty()) Print("    " + violation->explanation + "\n" + StackText(*violation));
  if (debug_.empty() && !options_.break_at)
    debug_ = DebugLines(replayed.file, EventToDebug(experiment, replayed.report), SetWords(options_.sets));
}

void ReplaySession::WriteRecording(const Experiment& experiment, std::uint64_t seed) {
  if (options_.recording.empty() || recorded_) return;
  recorded_ = true;
  const absl::StatusOr<sim::Report> again = tools::Run(experiment, {.seed = seed, .record = true});
  const absl::Status written =
      again.ok() ? scenarios::WriteFile(options_.recording, absl::StrJoin(again->recording, "\n") + "\n")
                 : again.status();
  if (!written.ok()) Worsen(PrintErrors(written));
}

void ReplaySession::PrintTotals() {
  std::uint64_t files = unreadable_;
  for (const auto& [outcome, number] : totals_) files += number;
  if (files == 0 && !cases_.empty()) return;  // each run ended with an error
  if (files == 0) {
    cases_.push_back({"replay", "seed files", "", "there is none: nothing ran", ""});
    if (!options_.allow_empty) Worsen(kInconclusive);
  }
  if (options_.output.json || options_.output.quiet) return;
  std::string line = Grouped(files) + (files == 1 ? " file: " : " files: ");
  auto add = [&line, first = true](std::uint64_t number, const char* word) mutable {
    if (number == 0) return;
    line += (std::exchange(first, false) ? "" : ", ") + Grouped(number) + " " + word;
  };
  add(totals_[Outcome::kReproduced], "reproduced");
  add(totals_[Outcome::kDiverged], "diverged");
  add(totals_[Outcome::kChanged], "changed");
  add(totals_[Outcome::kFixed], "fixed");
  add(totals_[Outcome::kUndecided], "undecided");
  add(unreadable_, "unreadable");
  if (unexpected_ > 0)
    line += "; " + Grouped(unexpected_) + " of them failed the check --expect " +
            (options_.expect == ReplayExpect::kHolds ? "holds" : "violated");
  if (files == 0) line += "nothing ran";
  Print(line + "\n" + (files == 1 ? debug_ : "") + (options_.bisect ? "" : since_when_));
}

int ReplaySession::Interrupted(const std::vector<std::string>& files, std::size_t from) {
  progress_.Clear();
  WriteJUnit();
  std::string line = "interrupted; continue with\n  " + Suggest("replay");
  for (std::size_t i = from; i < files.size(); ++i) line += " " + ShellQuoted(files[i]);
  if (options_.expect != ReplayExpect::kRecorded)
    line += options_.expect == ReplayExpect::kHolds ? " --expect holds" : " --expect violated";
  line += SetWords(options_.sets) + (options_.bisect ? " --bisect" : "");
  if (options_.max_events != ReplayOptions{}.max_events) line += " --max-events " + std::to_string(options_.max_events);
  for (const std::string& replacement : options_.replacements) line += " --replace " + ShellQuoted(replacement);
  std::fprintf(stderr, "%s\n", line.c_str());
  return InterruptCode();
}

}  // namespace

int ReplayCommand(const ReplayOptions& options) {
  const absl::StatusOr<std::vector<std::string>> files = SeedFiles(options.paths, options.allow_empty);
  std::vector<std::string> inputs = files.value_or(options.paths);
  for (const std::string& file : inputs) {
    if (!options.replacements.empty() && !scenarios::HasEnding(file, scenarios::kPackEnding))
      return PrintErrors(absl::InvalidArgumentError("--replace: want a pack, got " + scenarios::Printable(file)));
  }
  if (!options.pack.empty() && !scenarios::HasEnding(options.pack, scenarios::kPackEnding))
    return PrintErrors(absl::InvalidArgumentError("--pack: want a name that ends in .pack"));
  for (const std::string& typed : options.replacements) inputs.push_back(typed.substr(typed.find('=') + 1));
  const absl::Status outputs =
      CheckOutputs({{"--recording", options.recording}, {"--junit", options.junit}, {"--pack", options.pack}}, inputs);
  if (!outputs.ok()) return PrintErrors(outputs);
  if (!files.ok()) {
    int code = PrintErrors(files.status());
    const TestCase listing{"replay", "seed files", "", "", "", std::string(files.status().message())};
    const absl::Status written =
        options.junit.empty() ? absl::OkStatus() : scenarios::WriteFile(options.junit, JUnitText({listing}, {}));
    if (!written.ok()) code = Worse(code, PrintErrors(written));
    return options.bisect ? kCannotTell : code;
  }
  if (const std::string option = options.break_at        ? "--break-at"
                                 : !options.pack.empty() ? "--pack"
                                                         : FirstExport(options.exports);
      !option.empty() && files->size() > 1)
    return PrintErrors(
        absl::InvalidArgumentError(option + ": want one seed file, got " + std::to_string(files->size())));
  return ReplaySession(options).Run(*files);
}

namespace {

void DescribeReplay(Command& command) {
  ReplayOptions& options = command.Runs(&ReplayCommand);
  command.Add("SEEDFILE", options.paths, "seed files, packs, or folders of them").Required();
  const auto read_expect = [&options](const std::string& typed) {
    if (typed == "holds") options.expect = ReplayExpect::kHolds;
    if (typed == "violated") options.expect = ReplayExpect::kViolated;
    return absl::OkStatus();
  };
  command.AddParsed("--expect", "the outcome that gives exit status 0: recorded, holds or violated", read_expect)
      .OneOf({"recorded", "holds", "violated"});
  command.AddSets(options.sets);
  command.Add("--bisect", options.bisect,
              "for `git bisect run`: 0 holds, 1 violated as recorded, 125 anything else;\n"
              "--expect violated swaps 0 and 1, to find the commit with the fix");
  command.Add("--allow-empty", options.allow_empty, "succeed if a folder is missing or has no seed files")
      .Excludes({"--bisect"});
  command.AddCount("--max-events", options.max_events,
                   "event budget of the runs that check each file's fix, counted as in `shrink` (default: 200000000)");
  command.AddJobs(options.jobs);
  const auto read_event = [&options](const std::string& typed) {
    const absl::StatusOr<std::uint64_t> event = core::ParseCount(typed);
    if (event.ok()) options.break_at = *event;
    return event.status();
  };
  command.AddParsed(
      "--break-at EVENT",
      "stop gdb or lldb just before the handler of this event; 0 is the start. Programs get core files instead",
      read_event);
  command.AddAllowPrograms();
  command.Add("--replace [PATH=]FILE", options.replacements, "run a pack with this file in the place of its own")
      .Excludes({"--set"});
  command.Group("Files to write");
  command.Add("--pack FILE", options.pack, "write the seed file with all that its programs read, for another machine")
      .Excludes({"--set"});
  command.Add("--recording FILE", options.recording, "write every event of the first file's run");
  AddExports(command, options.exports);
  command.Add("--junit FILE", options.junit, "write the outcomes as JUnit XML");
  command.AddOutput(options.output);
  command.SetFooter(
      "Examples:\n"
      "  faultline replay first.seed --set cluster.disk.write_back= --expect holds\n"
      "  faultline replay tests/seeds --expect holds --allow-empty");
}
REGISTER_COMMAND(20, "replay", "Repeat recorded runs and compare the results", DescribeReplay);

}  // namespace
}  // namespace tools
