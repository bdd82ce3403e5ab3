// Fisher's exact test, one-sided: could chance alone give one sample so many more hits than another?
//
// For example, 3 against 0 hits in 200 runs each has a chance of 12 %, and 5 against 0 has one of 3 %.
#pragma once

#include <algorithm>
#include <cstdint>

#include "protocols/core/check.h"

namespace tools {

struct Hits {
  std::uint32_t hits = 0, runs = 0;
};

// The chance that `higher` gets at least its hits, if all hits fall on the runs of both samples at random. The samples
// must be small enough that the number of ways fits a double: 1,000 runs in all are.
inline double ChanceOfSoManyHits(Hits higher, Hits lower) {
  CHECK(higher.hits <= higher.runs && lower.hits <= lower.runs);
  const auto ways = [](std::uint32_t runs, std::uint32_t hits) {
    double product = 1;
    for (std::uint32_t i = 1; i <= hits; ++i) product = product * (runs - hits + i) / i;
    return product;
  };
  const std::uint32_t all = higher.hits + lower.hits;
  double extreme = 0;
  for (std::uint32_t own = higher.hits; own <= std::min(all, higher.runs); ++own)
    extreme += ways(higher.runs, own) * ways(lower.runs, all - own);
  return extreme / ways(higher.runs + lower.runs, all);
}

inline bool IsSignificantlyHigher(Hits higher, Hits lower) {
  constexpr double kLevel = 0.05;
  return ChanceOfSoManyHits(higher, lower) <= kLevel;
}

}  // namespace tools
