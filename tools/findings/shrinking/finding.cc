#include "tools/findings/shrinking/finding.h"

#include <algorithm>
#include <string>

#include "protocols/core/params.h"
#include "tools/findings/recurrence.h"
#include "tools/findings/shrinking/protocols/trials.h"
#include "tools/findings/stored_signature.h"
#include "tools/findings/trial_end.h"

namespace tools {
namespace {

// `replay` still locates a difference, and names its field only among the first changes.
void ShortenTrail(faultline::scenarios::Expected& expected) {
  constexpr int kMostLinesOfMarks = 8, kMostChanges = 100, kMostRungs = 4;
  // Rungs are evenly spaced, but for the last.
  for (auto& ladder = *expected.mutable_ladder(); ladder.size() > kMostRungs;) {
    for (int i = 0; i < ladder.size() - 1; ++i) ladder.DeleteSubrange(i, 1);
  }
  if (!expected.has_trail()) return;
  faultline::scenarios::Trail& trail = *expected.mutable_trail();
  while (trail.marks_size() > kMostLinesOfMarks) trail.mutable_marks()->RemoveLast();
  if (trail.changes_size() <= kMostChanges) return;
  // An event keeps all of its changes or none, and a trail must have those of event 0.
  const std::uint64_t first_cut = std::stoull(trail.changes(kMostChanges));
  if (first_cut == 0) return expected.clear_trail();
  while (!trail.changes().empty() && std::stoull(*trail.changes().rbegin()) >= first_cut)
    trail.mutable_changes()->RemoveLast();
  trail.set_changes_until(std::to_string(first_cut - 1));
}

}  // namespace

void AddRate(scenarios::SeedFile& recorded, const ShrinkOptions& options) {
  constexpr std::uint64_t kDivisorForRate = 4, kLeastEvents = 10'000, kMostEvents = 4'000'000;
  constexpr std::uint32_t kFewestRuns = 3;
  const RunBudget budget{std::min(options.max_events / kDivisorForRate, kMostEvents), options.jobs, options.stop};
  std::uint64_t seed = 0;
  const absl::StatusOr<Experiment> experiment = trials::PrepareFile(recorded, seed);
  if (!experiment.ok() || budget.events < kLeastEvents) return;
  // The search chose this seed together with the following ones, so distant seeds give the unbiased rate.
  constexpr std::uint64_t kDistant = 1'000'000'000;
  const Rate rate = MeasureRate(
      *experiment, seed + kDistant, RecordedFailureOf(recorded.expected()), budget,
      EarlyEndFor(recorded.expected().monitor(), core::ParseCount(recorded.expected().event()).value_or(0)));
  if (rate.runs() >= kFewestRuns) *recorded.mutable_rate() = rate;
}

absl::StatusOr<scenarios::SeedFile> FindingOf(const ShrinkOutcome& outcome, const ShrinkOptions& options,
                                              std::string_view version) {
  absl::StatusOr<scenarios::SeedFile> recorded = RecordedResult(outcome, version);
  if (!recorded.ok()) return recorded;
  ShortenTrail(*recorded->mutable_expected());
  AddRate(*recorded, options);
  return recorded;
}

}  // namespace tools
