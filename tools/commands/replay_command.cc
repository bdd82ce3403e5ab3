// replay: repeats recorded runs and compares the results. tools/findings/replay.h decides each outcome.
//
// A different digest may also mean that runs are not deterministic. A second run distinguishes the two cases.
#include "tools/commands/replay_command.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "scenarios/format/file.h"
#include "scenarios/format/kind.h"
#include "scenarios/format/seed_file.h"
#include "tools/commands/break_at.h"
#include "tools/commands/command.h"
#include "tools/commands/exports.h"
#include "tools/commands/outputs.h"
#include "tools/commands/printing.h"
#include "tools/findings/idle_settings.h"
#include "tools/findings/input_changes.h"
#include "tools/findings/known_failures.h"
#include "tools/findings/packing.h"
#include "tools/findings/program_changes.h"
#include "tools/findings/replay.h"
#include "tools/findings/replay_expect.h"
#include "tools/reports/explaining/explanation.h"
#include "tools/reports/text/debug_text.h"
#include "tools/reports/text/junit.h"
#include "tools/reports/text/output_options.h"
#include "tools/reports/text/replay_text.h"
#include "tools/reports/text/report_text.h"
#include "tools/reports/text/terminal.h"
#include "tools/running/difference.h"
#include "tools/running/experiment.h"
#include "tools/running/repeat.h"
#include "tools/support/exit_code.h"
#include "tools/support/interrupt.h"
#include "tools/support/shell_words.h"
#include "tools/support/suggestion.h"

namespace tools {
namespace {

struct ReplayOptions {
  std::vector<std::string> paths;
  ReplayExpect expect = ReplayExpect::kRecorded;
  bool bisect = false;
  std::string junit;
  std::string recording;
  OutputOptions output;
  ExportOptions exports{};
  std::optional<std::uint64_t> break_at{};  // an event
  bool allow_empty = false;                 // a folder may be missing or have no seed file
  std::uint64_t max_events = 200'000'000;   // for the runs that check the fix of one file
  std::uint32_t jobs = 1;
  std::string pack{};                       // to write; empty: none
  std::vector<std::string> replacements{};  // of files in a pack
  std::vector<std::string> sets{};
};

using Clock = std::chrono::steady_clock;

std::chrono::milliseconds Since(Clock::time_point began) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(Clock::now() - began);
}

using Outcome = Replayed::Outcome;

constexpr std::chrono::seconds kBetweenLinesOfProgress{10};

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

// The options that change a run, each after a space.
std::string ChangeWords(const ReplayOptions& options) {
  std::string words = SetWords(options.sets);
  for (const std::string& replacement : options.replacements) words += " --replace " + ShellQuoted(replacement);
  return words;
}

// An exit status or an output depends on the end of the run.
bool NeedsWholeRun(const ReplayOptions& options) {
  return options.expect != ReplayExpect::kRecorded || options.bisect || options.output.json || !options.sets.empty() ||
         !(options.junit + options.recording + options.pack + FirstExport(options.exports)).empty();
}

class ReplaySession {
 public:
  explicit ReplaySession(const ReplayOptions& options)
      : options_(options),
        style_(StyleOf(options.output.color)),
        progress_(options.output.progress, kBetweenLinesOfProgress) {}

  int Run(const std::vector<std::string>& files);
  ReplayResult RunInTest(const std::string& file);

 private:
  void ReplayOne(const std::string& file);
  void WritePack(const scenarios::LoadedSeed& seed);
  std::optional<Clauses> DifferenceOf(const Experiment& experiment, const scenarios::LoadedSeed& seed,
                                      const Replayed& replayed);
  [[nodiscard]] std::string SaveNewFinding(const Replayed& replayed) const;
  void Refuse(const std::string& file, const absl::Status& why);
  void Say(const Experiment& experiment, const scenarios::LoadedSeed& seed, const Replayed& replayed,
           const Clauses& difference);
  void WriteJUnit();
  void WriteRecording(const Experiment& experiment, std::uint64_t seed);
  void PrintTotals();
  int Interrupted(const std::vector<std::string>& files, std::size_t from);
  void Worsen(int code) { exit_code_ = Worse(exit_code_, code); }

  const ReplayOptions& options_;
  const Style style_;
  Progress progress_;
  RepeatedSearches searches_;
  std::map<Outcome, std::uint64_t> totals_;
  std::vector<TestCase> cases_;
  Clock::time_point began_ = Clock::now(), file_began_ = began_;
  std::string since_when_;  // the lines for the first FIXED file
  std::string debug_;       // the line for the first violation
  std::uint64_t unreadable_ = 0, unexpected_ = 0;
  bool recorded_ = false, ended_at_break_ = false;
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
  if (!ended_at_break_) PrintTotals();
  WriteJUnit();
  if (!options_.bisect) return exit_code_;
  const bool told = exit_code_ == kAsExpected || exit_code_ == kUnexpected || exit_code_ == kInconclusive;
  return told ? bisect_code_ : kCannotTell;
}

ReplayResult ReplaySession::RunInTest(const std::string& file) {
  ReplayOne(file);
  if (cases_.empty()) return {kInterrupted, "interrupted"};
  return {exit_code_, cases_.back().details + cases_.back().error};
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
    const absl::StatusOr<AfterBreak> after = BreakAt(*experiment, *seed, *options_.break_at);
    if (!after.ok()) return Refuse(file, after.status());
    ended_at_break_ = *after == AfterBreak::kMayEnd && !NeedsWholeRun(options_);
    if (ended_at_break_) return;
  }
  absl::StatusOr<sim::Report> report =
      tools::Run(*experiment, {.seed = seed->seed, .stop = &StopRequested(), .capture = exports.capture()});
  progress_.Clear();
  if (const absl::Status written = exports.Finish(); !written.ok()) Worsen(PrintErrors(written));
  if (StopRequested()) return;
  if (!report.ok()) return Refuse(file, report.status());
  Replayed replayed = CompareWithRecording(*seed, *experiment, *std::move(report), &StopRequested());
  if (!replayed.IsViolatedAsRecorded() && !replayed.recorded.invariant.empty()) AddFailuresOfCorpus(file, seed->rate);
  bool has_first_verdict = false;
  const auto show = [&](const ReplayProgress& so_far) {
    if (IsTimeForFirstVerdict(*seed, so_far) && !std::exchange(has_first_verdict, true) && options_.output.progress) {
      progress_.Clear();
      std::fputs(FirstVerdictText(*seed, so_far).c_str(), stderr);
    }
    progress_.Show("  " + seed->file + "  " + ProgressText(so_far));
  };
  const absl::Status tried = TryOtherSeeds(
      *experiment, *seed, {{options_.max_events, options_.jobs, &StopRequested()}, !options_.sets.empty(), show},
      searches_, replayed);
  progress_.Clear();
  if (StopRequested()) return;
  if (!tried.ok()) return Refuse(file, tried);
  std::optional<Clauses> difference = DifferenceOf(*experiment, *seed, replayed);
  if (!difference) return;
  if (replayed.report.violation)
    std::ranges::move(IdleSettings(file, options_.sets, replayed.report, &StopRequested()),
                      std::back_inserter(*difference));
  WriteRecording(*experiment, seed->seed);
  Say(*experiment, *seed, replayed, *difference);
  if (!options_.pack.empty()) WritePack(*seed);
}

void ReplaySession::WritePack(const scenarios::LoadedSeed& seed) {
  const absl::StatusOr<scenarios::Pack> pack = PackRun(seed, options_.pack);
  if (!pack.ok()) return Worsen(PrintErrors(pack.status()));
  PrintPack(PackText(*pack), options_.output);
}

// Runs the seed again with a trail, to find where it diverges from the recorded run. Nothing: the two new runs differ.
std::optional<Clauses> ReplaySession::DifferenceOf(const Experiment& experiment, const scenarios::LoadedSeed& seed,
                                                   const Replayed& replayed) {
  if (replayed.outcome == Outcome::kReproduced) return Clauses{};
  const std::string release = RemarkOnRelease(seed, replayed);
  if (core::ToHex(replayed.report.digest) == seed.expected.digest) return Clauses{"digest equal", release};
  const absl::StatusOr<sim::Report> again = tools::Run(experiment, {.seed = replayed.report.seed, .trail = true});
  if (again.ok() && again->digest == replayed.report.digest) {
    const std::string input = InputBehindDifference(seed, replayed.platform, *again);
    return Clauses{FirstDifference(seed.expected, scenarios::ExpectedOf(*again)), input, release};
  }
  const std::string why = again.ok()
                              ? WhyTwoDigests(experiment, seed.file, replayed.report, *again)
                              : "not deterministic: " + seed.file +
                                    " ran once, but could not run again: " + std::string(again.status().message());
  std::fprintf(stderr, "error: %s\n", why.c_str());
  cases_.push_back({"replay", seed.file, "", "", "", why, Since(file_began_)});
  Worsen(kNotDeterministic);
  return std::nullopt;
}

// Returns its path, in the current folder. A file of that name with other contents stays. Empty: none was written.
std::string ReplaySession::SaveNewFinding(const Replayed& replayed) const {
  constexpr int kMostNames = 100;
  if (!replayed.search || !replayed.search->finding || options_.bisect) return "";
  const scenarios::SeedFile& finding = *replayed.search->finding;
  const std::string text = scenarios::PrintSeedFile(finding);
  for (int number = 1; number <= kMostNames; ++number) {
    std::string path = absl::StrCat("again-", finding.seed(), number == 1 ? "" : absl::StrCat("-", number), ".seed");
    if (std::error_code ignored; std::filesystem::exists(std::filesystem::symlink_status(path, ignored))) {
      if (scenarios::ReadBeginning(path, text.size() + 1) == text) return path;
      continue;
    }
    const absl::Status saved = scenarios::SaveSeedFile(path, finding);
    if (saved.ok()) return path;
    PrintNote(std::string(saved.message()));
    break;
  }
  return "";
}

void ReplaySession::Say(const Experiment& experiment, const scenarios::LoadedSeed& seed, const Replayed& replayed,
                        const Clauses& difference) {
  const sim::Plan& plan = experiment.scenario.plan;
  const std::string new_finding = SaveNewFinding(replayed);
  // It is no news that a run takes another course once its failure is gone.
  const bool is_brief =
      (replayed.outcome == Outcome::kFixed || replayed.search) && !options_.output.json && !options_.output.verbose;
  const Clauses clauses = ExplanationOf(seed, replayed, new_finding, is_brief ? Clauses{} : difference);
  const std::string explanation = absl::StrJoin(clauses, "; ");
  ++totals_[replayed.outcome];
  if (replayed.outcome == Outcome::kFixed && since_when_.empty() && options_.sets.empty())
    since_when_ = SinceWhen(plan, seed.file, options_.replacements);
  const int code = CodeOf(plan, replayed, options_.expect);
  Worsen(code);
  const int bisect = BisectCode(replayed, options_.expect);
  bisect_code_ = bisect_code_ == kUnexpected || bisect == kUnexpected ? kUnexpected : std::max(bisect_code_, bisect);

  TestCase test{"replay", seed.file, "", "", explanation, "", Since(file_began_)};
  if (code == kUnexpected) test.failure = Suggest("replay") + " " + ShellQuoted(seed.file) + ChangeWords(options_);
  if (code == kInconclusive) test.skipped = explanation;
  cases_.push_back(std::move(test));
  unexpected_ += code == kUnexpected && options_.expect != ReplayExpect::kRecorded;

  if (options_.output.json) return Print(ReplayJson(seed, replayed, explanation, new_finding));
  if (options_.output.quiet && code == kAsExpected) return;
  const std::string word(WordOf(replayed.outcome));
  const std::string padded = word + std::string(12 - word.size(), ' ');
  Print("  " + (code == kAsExpected ? style_.Good(padded) : style_.Bad(padded)) + seed.file + "  " +
        ReplayLines(replayed, clauses));
  const std::optional<sim::Violation>& violation = replayed.report.violation;
  if (!violation) return;
  if (!FindProtocol(plan.protocol)->ways.has_handlers) {
    if (debug_.empty() && !options_.break_at) debug_ = CoreLine(seed.file, *violation, ChangeWords(options_));
    return Print(StackText(*violation));
  }
  if (!violation->details.signature.empty()) Print("    " + violation->explanation + "\n" + StackText(*violation));
  if (debug_.empty() && !options_.break_at)
    debug_ = DebugLines(seed.file, EventToDebug(experiment, replayed.report), SetWords(options_.sets));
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
  line += ChangeWords(options_) + (options_.bisect ? " --bisect" : "");
  if (options_.max_events != ReplayOptions{}.max_events) line += " --max-events " + std::to_string(options_.max_events);
  std::fprintf(stderr, "%s\n", line.c_str());
  return InterruptCode();
}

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
                   "event budget of the runs that check each file's fix and repeat its search, counted as in `shrink` "
                   "(default: 200000000)");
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

ReplayResult ReplayInTest(const std::string& file) {
  ReplayOptions options;
  options.expect = ReplayExpect::kHolds;
  options.jobs = std::max(1U, std::thread::hardware_concurrency());
  return ReplaySession(options).RunInTest(file);
}

}  // namespace tools
