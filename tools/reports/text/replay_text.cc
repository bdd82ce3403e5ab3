#include "tools/reports/text/replay_text.h"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <iterator>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "protocols/core/support/json.h"
#include "scenarios/format/printable.h"
#include "scenarios/format/programs/platform.h"
#include "scenarios/format/programs/programs.h"
#include "scenarios/format/programs/roots/pack.h"
#include "sim/programs/report.h"
#include "tools/findings/program_changes.h"
#include "tools/reports/text/debug_text.h"
#include "tools/reports/text/span_report.h"
#include "tools/running/verdicts/verdict.h"
#include "tools/support/build_info.h"
#include "tools/support/number_text.h"
#include "tools/support/shell_words.h"
#include "tools/support/suggestion.h"

namespace tools {
namespace replay_text {
namespace {

using Outcome = Replayed::Outcome;

std::string VerdictWith(sim::Outcome outcome, const std::string& failure) {
  return std::string(scenarios::OutcomeName(outcome)) + (failure.empty() ? "" : " " + failure);
}

// An empty clause stands for none.
Clauses Joined(std::initializer_list<Clauses> lists) {
  Clauses all;
  for (const Clauses& list : lists) std::ranges::remove_copy(list, std::back_inserter(all), "");
  return all;
}

// Of the file's own seed.
Clauses OwnRunText(const scenarios::Expected& expected, const Replayed& replayed) {
  const sim::Report& report = replayed.report;
  const std::optional<Failure> failure = FailureOf(report);
  const std::string then = VerdictWith(expected.verdict, expected.monitor);
  if (replayed.outcome == Outcome::kDiverged) return {then + " as recorded"};
  if (replayed.outcome == Outcome::kReproduced) {
    if (report.outcome != expected.verdict) return {"holds, digest equal", "inconclusive when recorded"};
    return {then + " as recorded, digest equal", replayed.sooner ? "`run` now reports " + replayed.sooner->monitor +
                                                                       " at event " + Grouped(replayed.sooner->event)
                                                                 : ""};
  }
  return {absl::StrCat(VerdictWith(report.outcome, failure ? FailureText(*failure) : ""), " now, ",
                       VerdictWith(expected.verdict, FailureText(replayed.recorded)), " when recorded"),
          DoubtAbout(report)};
}

Clauses NotFixedText(const Failure& recorded, const Failure& found, Clauses where) {
  where.front() = absl::StrCat(
      "not fixed: violated ", found.invariant,
      found.invariant == recorded.invariant ? " as recorded" : ", a wrong read like the recorded " + recorded.invariant,
      ", by another path: ", where.front());
  return where;
}

Clauses VerdictText(const scenarios::LoadedSeed& seed, const Replayed& replayed, const std::string& new_finding) {
  const Failure& recorded = replayed.recorded;
  if (replayed.nearby_seed)
    return NotFixedText(recorded, recorded, {absl::StrCat("seed ", *replayed.nearby_seed, " instead of ", seed.seed)});
  if (!replayed.fix) return OwnRunText(seed.expected, replayed);
  const FixCheck& fix = *replayed.fix;
  if (fix.result == FixCheck::Result::kRecurs)
    return NotFixedText(recorded, fix.violation->failure, FixText(fix, seed));
  if (replayed.IsFoundElsewhere()) {
    return Joined({NotFixedText(recorded, *replayed.search->failure, SearchText(*replayed.search)),
                   {new_finding.empty() ? "" : "the new finding is " + ShellQuoted(new_finding)}});
  }
  const bool holds = replayed.search && replayed.outcome == Outcome::kFixed;
  const std::string verdicts =
      absl::StrCat(holds ? "holds" : "inconclusive", " now, violated ", FailureText(recorded), " when recorded");
  if (replayed.search) return Joined({{verdicts}, FixText(fix, seed), SearchText(*replayed.search)});
  if (!replayed.has_unchanged_programs) return Joined({{verdicts}, FixText(fix, seed)});
  return {verdicts, absl::StrCat("no other seed of ", Grouped(fix.seeds),
                                 " shows it, but the programs are unchanged, so nothing has fixed it")};
}

// Compare gives the reason only for another verdict.
std::string RemarkOnSupport(const scenarios::LoadedSeed& seed, const sim::Report& report) {
  const bool is_unsupported = !sim::programs::ReportOf(report).unsupported.empty();
  return is_unsupported && report.outcome == seed.expected.verdict ? report.cut_short : "";
}

std::string RemarkOnPlatform(const scenarios::LoadedSeed& seed, const Replayed& replayed) {
  if (!replayed.report.programs) return "";
  if (seed.scenario.origin.pack && replayed.outcome == Outcome::kReproduced &&
      ProgramsAreUnchanged(seed.platform, replayed.platform))
    return "";
  const std::string difference = scenarios::PlatformDifference(seed.platform, replayed.platform);
  if (!difference.empty()) return "the platform differs: " + difference;
  if (replayed.outcome == Outcome::kReproduced) return "";
  if (!seed.platform.configuration().empty() && seed.platform.configuration() != replayed.platform.configuration())
    return seed.scenario.origin.pack || scenarios::HasRoots(seed.scenario.proto)
               ? "the commands, variables or copied files of the programs have changed"
               : "the seed file's programs or workload were edited";
  if (!seed.platform.inputs().empty()) return "";
  return "programs, libraries and processor are as recorded, but other files that they read may differ";
}

Clauses UnusedReplacements(const scenarios::LoadedSeed& seed, const sim::Report& report) {
  Clauses clauses;
  if (!seed.scenario.origin.pack) return clauses;
  for (const std::string& path : seed.scenario.origin.pack->replaced) {
    if (std::ranges::none_of(report.programs->inputs, [&](const auto& input) { return input.first.second == path; }))
      clauses.push_back("--replace: this run never looked for " + path);
  }
  return clauses;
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

}  // namespace
}  // namespace replay_text

std::string_view WordOf(Replayed::Outcome outcome) {
  constexpr std::array kWords{"REPRODUCED", "DIVERGED", "CHANGED", "FIXED", "UNDECIDED"};
  return kWords.at(static_cast<std::size_t>(outcome));
}

Clauses ExplanationOf(const scenarios::LoadedSeed& seed, const Replayed& replayed, const std::string& new_finding,
                      const Clauses& difference) {
  const sim::Report& report = replayed.report;
  return replay_text::Joined(
      {replay_text::VerdictText(seed, replayed, new_finding),
       difference,
       {replay_text::RemarkOnSupport(seed, report), replay_text::RemarkOnPlatform(seed, replayed)},
       replay_text::UnusedReplacements(seed, report),
       {BriefLossText(report)}});
}

// Commit e9ab0c9 wrote its version without the commit.
std::string RemarkOnRelease(const scenarios::LoadedSeed& seed, const Replayed& replayed) {
  const bool released = seed.version == "0.1.0" || seed.version == "0.1.0+2879d015";
  if (released && replayed.report.spans && core::ToHex(replayed.report.digest) != seed.expected.digest) {
    return "a listed correction of applications and collectors changed the runs with traces that were recorded up to "
           "commit 2879d015: see \"Digests\" in CHANGELOG.md";
  }
  if (seed.version == Version()) return "";
  return "faultline " + seed.version + " recorded it, and CHANGELOG.md lists later corrections";
}

std::string ProgressText(const ReplayProgress& so_far) {
  using Stage = ReplayProgress::Stage;
  if (so_far.stage == Stage::kNearbySeeds)
    return "its failure is gone from this run; " + Grouped(so_far.runs) + " other seeds lack it too";
  if (so_far.stage == Stage::kOtherSeeds) {
    return Grouped(so_far.runs) + " runs hold" +
           (so_far.runs < so_far.needed ? ", " + Grouped(so_far.needed) + " are needed" : "");
  }
  return "repeating its search: " + Grouped(so_far.runs) + " of " + Count(so_far.needed, "run");
}

std::string FirstVerdictText(const scenarios::LoadedSeed& seed, const ReplayProgress& so_far) {
  const std::uint64_t more = so_far.needed - std::min(so_far.needed, so_far.runs);
  return absl::StrCat("so far: ", scenarios::Printable(seed.file), " seems fixed, since ", Grouped(so_far.runs),
                      " other seeds hold; ", more > 0 ? Grouped(more) + " more and its" : "its", " search of ",
                      Count(RunsToRepeat(seed.search->runs), "run"), more > 0 ? " follow\n" : " follows\n");
}

std::string ReplayLines(const Replayed& replayed, Clauses clauses) {
  for (std::string& clause : clauses) clause = scenarios::Printable(clause);
  if (replayed.outcome == Replayed::Outcome::kFixed) {
    const SearchCheck& search = *replayed.search;
    const std::uint64_t others = replayed.fix->violated + search.others;
    clauses.insert(
        clauses.begin(),
        absl::StrCat(replayed.fix->misses_promises
                         ? Grouped(search.kept_promises) + " runs of its search keep their acknowledged changes"
                         : "this run and " + Grouped(replayed.fix->held) + " others hold",
                     search.result == SearchCheck::Result::kClean ? ", and the search no longer finds it" : "",
                     others > 0 ? ", but " + Count(others, "run") + " had another failure" : ""));
    const std::vector<std::string>& failed = replayed.recorded.tests;
    if (!failed.empty() && sim::programs::ReportOf(replayed.report).tests.tried.empty())
      clauses.insert(clauses.begin() + 1,
                     "check that " + failed.front() + " still runs, since its runner names no test that passes");
  }
  return absl::StrJoin(clauses, "\n    ") + "\n" + replay_text::ProgramsLine(replayed);
}

std::string ReplayJson(const scenarios::LoadedSeed& seed, const Replayed& replayed, const std::string& explanation,
                       const std::string& new_finding) {
  tracing::JsonWriter out;
  const auto text = [&out](std::string_view key, std::string_view value) {
    out.Key(key);
    out.String(scenarios::Printable(value));
  };
  out.BeginObject();
  text("file", seed.file);
  text("outcome", WordOf(replayed.outcome));
  text("verdict", scenarios::OutcomeName(replayed.report.outcome));
  text("monitor", replayed.report.violation ? replayed.report.violation->monitor : "");
  text("digest", core::ToHex(replayed.report.digest));
  text("recorded_verdict", scenarios::OutcomeName(seed.expected.verdict));
  text("recorded_monitor", seed.expected.monitor);
  text("recorded_digest", seed.expected.digest);
  text("explanation", explanation);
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
  if (replayed.search && replayed.search->needed > 0) {
    text("search_runs", std::to_string(replayed.search->runs));
    text("search_runs_needed", std::to_string(replayed.search->needed));
  }
  if (!new_finding.empty()) text("new_finding", new_finding);
  if (replayed.report.violation) WritePlaceOfCrash(*replayed.report.violation, out);
  out.EndObject();
  return out.Take() + "\n";
}

std::string SinceWhen(const sim::Plan& plan, const std::string& file, const std::vector<std::string>& replacements) {
  std::string arguments = ShellQuoted(file);
  for (const std::string& replacement : replacements) arguments += " --replace " + ShellQuoted(replacement);
  const std::string build = plan.programs ? "YOUR-BUILD-COMMAND" : "cmake --build build";
  return "since when    git bisect start --term-old violated --term-new fixed HEAD COMMIT-THAT-VIOLATES\n"
         "              git bisect run sh -c " +
         ShellQuoted(build + " || exit 125; " + Suggest("replay") + " " + arguments + " --bisect --expect violated") +
         "\n";
}

}  // namespace tools
