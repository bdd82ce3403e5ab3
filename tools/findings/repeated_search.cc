#include "tools/findings/repeated_search.h"

#include <algorithm>
#include <utility>

#include "invariants/traits.h"
#include "protocols/core/check.h"
#include "scenarios/format/programs/programs.h"
#include "scenarios/format/stored_search.h"
#include "sim/programs/report.h"
#include "sim/results/promise_counts.h"
#include "tools/findings/seed_batches.h"
#include "tools/findings/stored_signature.h"
#include "tools/findings/trial_end.h"
#include "tools/support/build_info.h"

namespace tools {
namespace repeated_search {
namespace {

constexpr std::uint64_t kTimesAsLong = 20, kFewestRuns = 200;

std::string FirstLineOf(const absl::Status& status) {
  const std::string message(status.message());
  return message.substr(0, message.find('\n'));
}

// Two searches with the same text may still name other programs, by paths from their folders.
std::string KeyOf(const scenarios::LoadedSeed& search) {
  const scenarios::Origin& origin = search.scenario.origin;
  core::Fingerprint key = core::FingerprintOf(search.scenario.proto.SerializeAsString());
  for (const scenarios::InputExport& one : search.input) {
    core::Absorb(key, one.at);
    core::Absorb(key, one.request);
  }
  return core::ToHex(key.Finished()) + (origin.pack ? origin.pack->path : origin.folder);
}

// A violation by programs must repeat before it is reported.
absl::StatusOr<scenarios::SeedFile> FindingAt(const Experiment& searched, std::uint64_t first_seed,
                                              std::uint64_t seed) {
  const absl::StatusOr<Experiment> drawn = ForSeed(searched, seed);
  const absl::StatusOr<sim::Report> report = drawn.ok() ? Run(*drawn, {.seed = seed, .trail = true}) : drawn.status();
  if (!report.ok()) return report.status();
  scenarios::SeedFile file = scenarios::SeedFileOf(drawn->scenario, *report, OwnInput(*drawn), Version());
  return scenarios::WithSearch(std::move(file), SearchOf(searched, first_seed, seed));
}

}  // namespace
}  // namespace repeated_search

scenarios::Search SearchOf(const Experiment& searched, std::uint64_t first_seed, std::uint64_t seed) {
  return scenarios::StoredSearch(searched.scenario, OwnInput(searched), first_seed, seed - first_seed + 1);
}

std::uint64_t RunsToRepeat(std::uint64_t runs_of_search) {
  using repeated_search::kTimesAsLong;
  return std::max(kTimesAsLong * std::min(runs_of_search, UINT64_MAX / kTimesAsLong), repeated_search::kFewestRuns);
}

RepeatedSearches::Trial RepeatedSearches::TrialOf(const absl::StatusOr<sim::Report>& report) {
  if (!report.ok()) return {.cost = kEventsToBegin, .error = repeated_search::FirstLineOf(report.status())};
  Trial trial{CostOf(*report), FailureOf(*report),
              report->violation ? "" : sim::programs::ReportOf(*report).unsupported,
              report->outcome == sim::Outcome::kHolds && report->promises && report->promises->acknowledged > 0};
  if (!trial.failure || trial.failure->is_known_gap) return trial;
  trial.ended_at_failure = report->events == report->violation->event;
  for (const sim::MonitorReport& one : report->monitors) {
    if (one.outcome == sim::Outcome::kViolated && one.name != trial.failure->invariant &&
        invariants::HasTraits(one.name, invariants::kInCausalOrder))
      trial.also_violated.push_back(one.name);
  }
  return trial;
}

std::uint64_t RepeatedSearches::runs_made() const {
  std::uint64_t runs = 0;
  for (const auto& [key, trials] : trials_) runs += trials.size();
  return runs;
}

absl::StatusOr<SearchCheck> RepeatedSearches::Check(const scenarios::LoadedSeed& seed, const RunBudget& budget,
                                                    const std::function<void(const SearchCheck&)>& progress) {
  using Result = SearchCheck::Result;
  if (!seed.search) return SearchCheck{};
  if (seed.search->lacks_an_edit) return SearchCheck{.result = Result::kEdited};
  const absl::StatusOr<scenarios::LoadedSeed> search = scenarios::ResolveSearch(seed);
  const absl::StatusOr<Experiment> searched = search.ok() ? Prepare(*search) : search.status();
  if (!searched.ok())
    return SearchCheck{.result = Result::kUnusable, .error = repeated_search::FirstLineOf(searched.status())};

  const Failure recorded = RecordedFailureOf(seed.expected);
  const std::uint64_t first = seed.search->first_seed, found_at = first + seed.search->runs - 1;
  std::map<Name, Trial>& known = trials_[repeated_search::KeyOf(*search)];
  // The seed that found the failure is the likeliest to find it again, so it trades places with the first one.
  // That run is made even if nothing is left of the budget.
  const auto run = [&](std::uint64_t place) {
    const std::uint64_t own = place == first ? found_at : place == found_at ? first : place;
    const std::optional<std::uint64_t> end =
        own == found_at || IsWhole(own) ? std::nullopt : EarlyEndFor(recorded.invariant, 0);
    const Name name{own, end && scenarios::HasPrograms(search->scenario.proto)};
    const auto shared = known.find(name);
    return std::pair(name,
                     shared != known.end() ? shared->second : TrialOf(Run(*searched, PlainRequest(own, budget, end))));
  };
  SearchCheck check{.result = Result::kOutOfBudget, .needed = RunsToRepeat(seed.search->runs)};
  std::uint64_t spent = 0;
  RunFollowingSeeds(first - 1, budget, run, [&](const std::pair<Name, Trial>& made) {
    const auto& [name, trial] = *known.insert(made).first;
    // A half-hearted fix may let another rule fail first. In other runs, a later violation may only follow from another
    // bug.
    const bool is_hidden = (trial.ended_at_failure || name.first == found_at) &&
                           std::ranges::count(trial.also_violated, recorded.invariant) > 0;
    const bool is_back = is_hidden || IsFoundAgain(recorded, trial.failure);
    const bool is_other = !is_back && trial.failure && !trial.failure->is_known_gap;
    ++check.runs;
    spent += trial.cost;
    if (is_back || (is_other && check.others == 0))
      std::tie(check.seed, check.failure) = std::tie(name.first, trial.failure);
    if (is_hidden) check.failure = recorded;
    check.kept_promises += trial.keeps_promise ? 1 : 0;
    check.others += is_other ? 1 : 0;
    if (!trial.error.empty() && ++check.errors == 1) check.error = trial.error;
    if (check.runs == check.needed) check.result = Result::kClean;
    if (is_back) check.result = Result::kFoundAgain;
    progress(check);
    return check.result == Result::kOutOfBudget && spent < budget.events;
  });
  CHECK(check.others + check.errors <= check.runs && check.runs <= check.needed);
  if (check.result != Result::kFoundAgain) return check;
  absl::StatusOr<scenarios::SeedFile> finding = repeated_search::FindingAt(*searched, first, check.seed);
  if (!finding.ok()) return finding.status();
  check.finding = *std::move(finding);
  return check;
}

}  // namespace tools
