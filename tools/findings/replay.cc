#include "tools/findings/replay.h"

#include <algorithm>
#include <utility>

#include "scenarios/format/programs/platform.h"
#include "sim/programs/report.h"
#include "tools/findings/nearby_seeds.h"
#include "tools/findings/program_changes.h"
#include "tools/findings/stored_signature.h"
#include "tools/running/verdicts/verdict.h"
#include "tools/support/exit_code.h"

namespace tools {
namespace replays {
namespace {

using Outcome = Replayed::Outcome;

bool HasDigest(const sim::Report& report, const scenarios::Expected& expected) {
  return core::ToHex(report.digest) == expected.digest;
}

Outcome OutcomeOf(const scenarios::Expected& expected, const Replayed& replayed) {
  const sim::Report& report = replayed.report;
  const bool is_same_run = HasDigest(report, expected);
  // An earlier version counted invariants that were not exercised as inconclusive.
  if (is_same_run && expected.verdict == sim::Outcome::kInconclusive && report.outcome == sim::Outcome::kHolds)
    return Outcome::kReproduced;
  if (report.outcome != expected.verdict) return Outcome::kChanged;
  if (report.violation && !IsRecorded(replayed.recorded, FailureOf(report))) return Outcome::kChanged;
  return is_same_run ? Outcome::kReproduced : Outcome::kDiverged;
}

// Earlier releases found a lost span or overdue work only at the end of a run. A violation that they recorded
// is reproduced if the run reaches it when it is judged in their way.
void TryWithoutAlarms(const scenarios::Expected& expected, Experiment& experiment, std::atomic<bool>* stop,
                      Replayed& replayed) {
  const sim::Report& report = replayed.report;
  if (!report.violation || report.violation->event >= expected.event) return;
  experiment.scenario.plan.quirks.lacks_alarms = true;
  absl::StatusOr<sim::Report> again = Run(experiment, {.seed = report.seed, .stop = stop});
  if (!Violates(again, expected.monitor) || !HasDigest(*again, expected)) {
    experiment.scenario.plan.quirks.lacks_alarms = false;
    return;
  }
  replayed.sooner = report.violation;
  replayed.report = *std::move(again);
}

// In these cases, the file's own run keeps it from passing.
bool RulesOutAFix(const sim::Report& report, const scenarios::LoadedSeed& seed) {
  // The very same run is only judged differently, so the nodes have not fixed anything.
  const bool is_rejudged = report.outcome == sim::Outcome::kInconclusive && HasDigest(report, seed.expected);
  const std::optional<Failure> failure = FailureOf(report);
  const bool is_new = failure && !failure->is_known_gap &&
                      (!IsAmongOthers(seed.rate, *failure) || RefutesFix(RecordedFailureOf(seed.expected), failure));
  return is_rejudged || is_new || !report.cut_short.empty();
}

// If the shrunk file tests nothing any more, its search must supply the evidence. Not every run of a swarm has a fault
// that tests an acknowledged change.
bool ReplacesRunsOfFile(const SearchCheck& search) {
  constexpr std::uint64_t kDivisorOfTested = 4;
  return search.result == SearchCheck::Result::kClean && search.kept_promises >= search.runs / kDivisorOfTested;
}

}  // namespace
}  // namespace replays

bool Replayed::IsFoundElsewhere() const {
  return nearby_seed || (fix && fix->result == FixCheck::Result::kRecurs) ||
         (search && search->result == SearchCheck::Result::kFoundAgain);
}

bool Replayed::IsViolatedAsRecorded() const { return IsFoundElsewhere() || IsRecorded(recorded, FailureOf(report)); }

Replayed CompareWithRecording(const scenarios::LoadedSeed& seed, Experiment& experiment, sim::Report report,
                              std::atomic<bool>* stop) {
  Replayed replayed{RecordedFailureOf(seed.expected), std::move(report)};
  replays::TryWithoutAlarms(seed.expected, experiment, stop, replayed);
  replayed.outcome = replays::OutcomeOf(seed.expected, replayed);
  if (replayed.report.programs) replayed.platform = scenarios::PlatformOf(seed.scenario, replayed.report);
  return replayed;
}

absl::Status TryOtherSeeds(const Experiment& experiment, const scenarios::LoadedSeed& seed, const OtherSeeds& how,
                           RepeatedSearches& searches, Replayed& replayed) {
  using replays::Outcome;
  using Stage = ReplayProgress::Stage;
  if (replayed.recorded.invariant.empty() || replayed.IsViolatedAsRecorded()) return absl::OkStatus();
  if (replays::RulesOutAFix(replayed.report, seed)) {
    replayed.nearby_seed =
        NearbyFailingSeed(experiment, seed.seed, replayed.recorded, how.budget.stop, [&](std::uint64_t runs) {
          how.progress({Stage::kNearbySeeds, runs});
        });
    if (replayed.nearby_seed) replayed.outcome = Outcome::kDiverged;
    return absl::OkStatus();
  }
  absl::StatusOr<FixCheck> fix = CheckFix(experiment, seed, how.budget, [&](const FixCheck& so_far) {
    how.progress({Stage::kOtherSeeds, so_far.held, so_far.needed});
  });
  if (!fix.ok()) return fix.status();
  replayed.fix = *std::move(fix);
  replayed.has_unchanged_programs = !how.is_changed && ProgramsAreUnchanged(seed.platform, replayed.platform);
  bool holds = replayed.fix->result == FixCheck::Result::kFixed && !replayed.has_unchanged_programs;
  if (holds || (replayed.fix->misses_promises && seed.search && !replayed.has_unchanged_programs)) {
    RunBudget rest = how.budget;
    rest.events -= std::min(rest.events, replayed.fix->spent);
    absl::StatusOr<SearchCheck> search = searches.Check(seed, rest, [&](const SearchCheck& so_far) {
      how.progress({Stage::kSearch, so_far.runs, so_far.needed});
    });
    if (!search.ok()) return search.status();
    replayed.search = *std::move(search);
    holds = holds || replays::ReplacesRunsOfFile(*replayed.search);
  }
  replayed.outcome = replayed.IsFoundElsewhere() ? Outcome::kDiverged : holds ? Outcome::kFixed : Outcome::kUndecided;
  return absl::OkStatus();
}

bool IsTimeForFirstVerdict(const scenarios::LoadedSeed& seed, const ReplayProgress& so_far) {
  constexpr std::uint64_t kDivisor = 6;
  return seed.search && so_far.stage == ReplayProgress::Stage::kOtherSeeds &&
         so_far.runs >= std::min(so_far.needed, so_far.needed / kDivisor + RunsToRepeat(seed.search->runs) / kDivisor);
}

int CodeOf(sim::Plan plan, const Replayed& replayed, ReplayExpect expect) {
  using replays::Outcome;
  const sim::Report& report = replayed.report;
  if (!sim::programs::ReportOf(report).unsupported.empty() && !report.violation) return kInconclusive;
  if (replayed.outcome == Outcome::kUndecided) return kInconclusive;
  if (replayed.outcome == Outcome::kFixed) return expect == ReplayExpect::kHolds ? kAsExpected : kUnexpected;
  if (expect == ReplayExpect::kRecorded) return replayed.outcome == Outcome::kReproduced ? kAsExpected : kUnexpected;
  if (expect == ReplayExpect::kViolated && replayed.IsViolatedAsRecorded()) return kAsExpected;
  if (replayed.IsFoundElsewhere()) return kUnexpected;
  if (expect == ReplayExpect::kViolated)
    return report.outcome == sim::Outcome::kInconclusive ? kInconclusive : kUnexpected;
  plan.violates.clear();  // the option replaces this expectation
  return VerdictOf(plan, report).exit_code;
}

int BisectCode(const Replayed& replayed, ReplayExpect expect) {
  const bool seeks_fix = expect == ReplayExpect::kViolated;
  if (replayed.IsViolatedAsRecorded()) return seeks_fix ? kAsExpected : kUnexpected;
  const bool holds =
      replayed.fix ? replayed.outcome == Replayed::Outcome::kFixed : replayed.report.outcome == sim::Outcome::kHolds;
  if (!holds) return kCannotTell;
  return seeks_fix ? kUnexpected : kAsExpected;
}

}  // namespace tools
