#include "tools/programs/shrinking/stall_search.h"

#include <algorithm>
#include <array>

#include "scenarios/format/programs/stall_list.h"
#include "sim/programs/plan.h"
#include "sim/programs/report.h"
#include "tools/programs/shrinking/fewer_stalls.h"

namespace tools::stalls {
namespace {

using sim::programs::StallList;

constexpr std::size_t kReadableStalls = 3;
constexpr core::Duration kShortStall = std::chrono::milliseconds(5);

const List& StallsOf(const ProgramTrial& trial) { return trial.report.programs->stalls; }

bool IsLong(const sim::programs::Stall& stall) { return stall.length > kShortStall; }

bool StallsForLong(const ProgramTrial& trial) { return TotalLength(StallsOf(trial)) > kShortStall; }

auto RankOf(const ProgramTrial& trial) {
  return std::tuple(!IsReadable(trial), StallsForLong(trial), StallsOf(trial).size());
}

scenarios::SeedFile RecordOf(const ProgramTrial& trial) {
  return SeedFileOf(trial.experiment.scenario, trial.report, OwnInput(trial.experiment), trial.script->frame.version());
}

// The seeds take turns with the chances, the lengths and the variables. Their periods have no common factor.
scenarios::SeedFile Milder(scenarios::SeedFile file, std::uint64_t seed) {
  constexpr std::array kChances{"3%", "10%", "30%"};
  constexpr std::uint64_t kSeedsOfOwnLengths = 4, kSeedsOfOwnVariables = 5;
  file.clear_stalls();
  faultline::scenarios::Cluster& cluster = *file.mutable_scenario()->mutable_cluster();
  faultline::scenarios::Threads& threads = *cluster.mutable_threads();
  const bool spares_locks = threads.stall_at_locks() == "0%";
  if (!spares_locks) threads.set_stall_at_locks(kChances[seed % kChances.size()]);
  if (seed % kSeedsOfOwnLengths != 0) {
    threads.set_stall_time("500us..5ms");
    if (!spares_locks) threads.clear_stall();
  }
  for (auto& variable : *cluster.mutable_programs(0)->mutable_variables()) {
    if (seed % kSeedsOfOwnVariables != 0) variable.clear_value();
  }
  return trials::WithSeed(std::move(file), seed);
}

}  // namespace

bool IsReadable(const ProgramTrial& trial) { return StallsOf(trial).size() <= kReadableStalls; }

// A quarter of the budget is kept for the lengths. Stalls that remain long together get more, to be merged.
std::optional<ProgramTrial> Search::Reduce(const ProgramTrial& violated, std::uint64_t budget) {
  constexpr std::uint64_t kParts = 4, kFewestTrialsOfLengths = 4, kFewestTrialsOfMerge = 12;
  List list = StallsOf(violated);
  if (list.size() == StallList::kMost ||
      (list.empty() && !sim::programs::IsLoneTest(violated.experiment.scenario.plan)))
    return std::nullopt;
  scenarios::SeedFile file = RecordOf(violated);
  drawn = std::max({drawn, file.stalls().drawn(), static_cast<std::uint32_t>(list.size())});
  TrialLimits own_limits = limits;
  std::optional<ProgramTrial> last;
  const auto run = [&](const List& only) -> std::optional<List> {
    *file.mutable_stalls() = scenarios::StoredStalls({violated.report.seed, only, drawn});
    ProgramTrial trial = TryPrograms(file, own_limits);
    if (!charge_and_compare(trial)) return std::nullopt;
    return StallsOf(last.emplace(std::move(trial)));
  };
  const auto are_spent = [this] { return driver.spent(); };
  driver.set_limit(driver.charged() + budget - budget / kParts);
  list = Fewer(std::move(list), {run, are_spent});
  const auto allow = [&](std::uint64_t fewest) {
    driver.set_limit(driver.charged() + std::max(budget / kParts, fewest * violated.charge));
  };
  allow(kFewestTrialsOfLengths);
  list = Shorter(std::move(list), {run, are_spent});
  if (list.size() > 1 && TotalLength(list) > kShortStall &&
      sim::programs::IsLoneTest(violated.experiment.scenario.plan)) {
    allow(kFewestTrialsOfMerge);
    List merged = Merged(list, {run, are_spent});
    allow(kFewestTrialsOfLengths);
    if (merged.size() < list.size()) list = Shorter(std::move(merged), {run, are_spent});
  }
  if (list.empty() && sim::programs::IsLoneTest(violated.experiment.scenario.plan)) {
    // Perhaps it needs no setting of the scheduler at all.
    const faultline::scenarios::Threads threads = file.scenario().cluster().threads();
    file.mutable_scenario()->mutable_cluster()->clear_threads();
    if (driver.stopped() || !run(list)) *file.mutable_scenario()->mutable_cluster()->mutable_threads() = threads;
  }
  own_limits.names_stalls = list.size() <= StallList::kMostTold;
  if (const std::optional<List> named = driver.stopped() ? std::nullopt : run(list))
    ListStalls(std::make_shared<StallList>(StallList{violated.report.seed, *named, drawn}),
               last->experiment.scenario.plan);
  return last;
}

std::optional<ProgramTrial> Search::ReduceOrReplace(const ProgramTrial& violated, std::uint64_t budget) {
  constexpr std::uint64_t kReductions = 5, kFewestTrials = 40, kMostSeeds = 1000, kMostVainReductions = 3;
  const std::uint64_t end = driver.charged() + budget;
  const std::uint64_t of_reduction = std::clamp(kFewestTrials * violated.charge, budget / kReductions, budget);
  const scenarios::SeedFile file = RecordOf(violated);
  std::optional<ProgramTrial> best = Reduce(violated, of_reduction);
  std::uint64_t vain = 0;  // reductions that have not improved a readable run
  for (std::uint64_t seed = 1; best && (!IsReadable(*best) || StallsForLong(*best)) && seed <= kMostSeeds; ++seed) {
    if (driver.charged() >= end || driver.stopped() || vain == kMostVainReductions) break;
    ProgramTrial other = TryPrograms(Milder(file, seed), limits);
    if (!charge_and_compare(other) || (IsReadable(*best) && std::ranges::any_of(StallsOf(other), IsLong))) continue;
    if (std::optional<ProgramTrial> reduced = Reduce(other, of_reduction)) other = *std::move(reduced);
    if (RankOf(other) < RankOf(*best)) {
      best = std::move(other);
    } else if (IsReadable(*best)) {
      ++vain;
    }
  }
  return best;
}

}  // namespace tools::stalls
