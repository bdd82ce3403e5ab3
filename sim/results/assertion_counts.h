// The results of the assertions that programs state themselves, in one run or in many.
#pragma once

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <string>
#include <utility>

namespace sim {

struct AssertionCount {
  std::uint64_t held = 0;    // reports with a true condition
  std::uint64_t failed = 0;  // reports with a false one
  std::uint64_t runs = 0;    // in which it held at least once
};

// By kind and name. The kinds are always, always_or_unreachable, sometimes, reachable and unreachable.
using AssertionCounts = std::map<std::pair<std::string, std::string>, AssertionCount>;

inline constexpr std::size_t kMostAssertions = 10'000;

// Beyond the limit, the first names stay. So the order of additions does not matter.
inline void AddAssertionCounts(const AssertionCounts& from, AssertionCounts& to) {
  for (const auto& [assertion, count] : from) {
    AssertionCount& sum = to[assertion];
    sum = {sum.held + count.held, sum.failed + count.failed, sum.runs + count.runs};
    if (to.size() > kMostAssertions) to.erase(std::prev(to.end()));
  }
}

}  // namespace sim
