// Runs seeds on several threads for as long as their results ask for more.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "tools/findings/recurrence.h"
#include "tools/support/workers.h"

namespace tools {

// Calls `run` with each seed after `seed`, on any thread. `wants_more` gets the results in order on this thread, until
// it returns false or the budget's flag stops the work.
template <class Run, class WantsMore>
void RunFollowingSeeds(std::uint64_t seed, const RunBudget& budget, Run run, WantsMore wants_more) {
  Workers workers(budget.jobs);
  for (std::vector<decltype(run(seed))> results(budget.jobs);; seed += results.size()) {
    workers.Do(results.size(), [&](std::size_t i) { results[i] = run(seed + 1 + i); });
    for (auto& result : results) {
      if ((budget.stop != nullptr && *budget.stop) || !wants_more(std::move(result))) return;
    }
  }
}

// A run whose only results of interest are its verdict and its counts. It only reads the flag.
inline sim::RunOptions PlainRequest(std::uint64_t seed, const RunBudget& budget,
                                    std::optional<std::uint64_t> ends_early_from = std::nullopt) {
  return {.seed = seed,
          .stop = const_cast<std::atomic<bool>*>(budget.stop),
          .ends_early_from = ends_early_from,
          .confirms = false,
          .seeks_causes = false};
}

}  // namespace tools
