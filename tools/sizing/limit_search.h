// Limit search: the longest outage, or the highest rate, that loses no span.
//
// It is a margin search for each seed, without the grid, because a run may simulate a million spans. The first seed
// finds a bracket from the size of a loss, and the other seeds start at its result.
#pragma once

#include <cstdint>
#include <vector>

#include "tools/sizing/trials.h"

namespace tools::sizing {

struct LimitRange {
  std::uint64_t least = 1, first = 1, most = 1;  // `first` is tried first
  std::uint64_t required = 0;                    // also tried on every seed, unless a smaller amount fails; 0: none
};

struct Limit {
  std::uint64_t holds = 0;               // every seed ran this amount without loss; 0: none found
  std::uint64_t fails = 0;               // the smallest amount with a loss or a doubt; 0: none found
  std::vector<std::uint64_t> by_seed{};  // the largest amount that held below the seed's first failure
};

Limit FindLimit(Trials& trials, Question question, const Settings& settings, const LimitRange& range);

}  // namespace tools::sizing
