// Quorum: majorities of a voter set. Every consensus protocol here relies on any two majorities intersecting.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <span>
#include <type_traits>
#include <utility>

#include "protocols/core/check.h"
#include "protocols/core/types.h"

namespace core {

// The smallest number of voters that is a majority of `voters`: floor(n/2) + 1.
constexpr std::uint32_t Majority(std::uint32_t voters) { return voters / 2 + 1; }

inline constexpr std::size_t kFewVoters = 7;

namespace internal {
// Swaps the two if `high` is less than `low`. g++ avoids a branch only if it sees the minimum and maximum of integers.
template <class T>
void Order(T& low, T& high) {
  if constexpr (std::is_integral_v<T>) {
    const T a = low, b = high;
    low = a < b ? a : b;
    high = a < b ? b : a;
  } else {
    if (high < low) std::swap(low, high);
  }
}
template <char kLetter>
void Order(Ordinal<kLetter>& low, Ordinal<kLetter>& high) {
  Order(low.value, high.value);
}

inline constexpr std::size_t kFive = 5;

// Neither the least nor the greatest of the first four is the median. So it is the median of the other three.
template <class T>
T MedianOfFive(T a, T b, T c, T d, T e) {
  Order(a, b);
  Order(c, d);
  Order(a, c);
  Order(b, d);
  Order(b, c);
  Order(b, e);
  Order(c, e);
  return c;
}
}  // namespace internal

// The largest value that a majority of the voters has reached, given each voter's value. Reorders `reached`.
template <class T>
T ReachedByMajority(std::span<T> reached) {
  CHECK(!reached.empty());
  if (reached.size() == internal::kFive)
    return internal::MedianOfFive(reached[0], reached[1], reached[2], reached[3], reached[4]);
  if (reached.size() <= kFewVoters) {
    // Selection sort of the upper half. It has no branch that depends on the values.
    for (std::size_t place = 0; place <= reached.size() / 2; ++place) {
      T most = reached[place];
      for (T& other : reached.subspan(place + 1)) internal::Order(other, most);
      reached[place] = most;
    }
  } else {
    const auto middle = reached.begin() + std::ssize(reached) / 2;
    std::nth_element(reached.begin(), middle, reached.end(), [](const T& a, const T& b) { return b < a; });
  }
  // From the top: floor(n/2) voters have reached at least as much, and this one makes the majority.
  return reached[reached.size() / 2];
}

}  // namespace core
