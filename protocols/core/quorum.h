// Quorum: majorities of a voter set. Every consensus protocol here relies on any two majorities intersecting.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>

#include "protocols/core/check.h"

namespace core {

// The smallest number of voters that is a majority of `voters`: floor(n/2) + 1.
constexpr std::uint32_t Majority(std::uint32_t voters) { return voters / 2 + 1; }

inline constexpr std::size_t kFewVoters = 7;

// The largest value that a majority of the voters has reached, given each voter's value. Reorders `reached`.
template <class T>
T ReachedByMajority(std::span<T> reached) {
  CHECK(!reached.empty());
  if (reached.size() <= kFewVoters) {
    // Selection sort of the upper half. It has no branch that depends on the values.
    for (std::size_t place = 0; place <= reached.size() / 2; ++place) {
      T most = reached[place];
      for (T& other : reached.subspan(place + 1)) {
        const T value = other;
        other = value < most ? value : most;
        most = value < most ? most : value;
      }
      reached[place] = most;
    }
  } else {
    std::sort(reached.begin(), reached.end(), [](const T& a, const T& b) { return b < a; });
  }
  // From the top: floor(n/2) voters have reached at least as much, and this one makes the majority.
  return reached[reached.size() / 2];
}

}  // namespace core
