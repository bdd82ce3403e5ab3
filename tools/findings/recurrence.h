// Recurrence: how often a seed file's violation shows under other seeds, and how many clean runs rule it out.
//
// A bug that shows in the share p of all runs is missed by n independent runs with the chance (1 - p)^n. An unrelated
// change of the code can lower p, so a fix is confirmed for half the measured share. For example, 20 of 100 seeds give
// p = 10 %, and 0.9^44 is the first power below 1 %.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>

#include "tools/findings/failure.h"
#include "tools/running/experiment.h"

namespace tools {

using faultline::scenarios::Rate;

// Shares are counted in millionths.
inline constexpr std::uint64_t kAllRuns = 1'000'000;
// Of a seed file without a rate.
inline constexpr std::uint64_t kAssumedShare = kAllRuns / 10;

// If none of n seeds was violated, the share is unknown, and counts as 1 in 4n.
std::uint64_t ShareOf(const Rate& rate);
// The fewest runs in which a bug of this share shows with a confidence of 99 %.
std::uint64_t RunsToRuleOut(std::uint64_t share);
// The inverse: the least share that so many clean runs rule out.
std::uint64_t ShareRuledOutBy(std::uint64_t runs);

// The budgets of `shrink` and `replay` are in events. This adds the cost of starting, and of the calls of programs.
inline constexpr std::uint64_t kEventsToBegin = 350;
std::uint64_t CostOf(const sim::Report& report);

struct RunBudget {
  std::uint64_t events = 0;  // as CostOf counts them; the last run may exceed them
  std::uint32_t jobs = 1;    // the result does not depend on them
  const std::atomic<bool>* stop = nullptr;
};

// Whether the file had this other failure already when its rate was measured.
bool IsAmongOthers(const Rate& rate, const Failure& failure);

// Runs the 100 seeds after `seed`, or up to 1,000 for a rare violation.
Rate MeasureRate(const Experiment& experiment, std::uint64_t seed, const Failure& recorded, const RunBudget& budget,
                 std::optional<std::uint64_t> ends_early_from = std::nullopt);

}  // namespace tools
