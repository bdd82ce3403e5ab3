// Moments: the calls and returns of one key of a history, in time order, as input for the online checkers. Also the
// oracle's verdicts on its prefixes.
#pragma once

#include <cstdint>
#include <vector>

#include "invariants/consistency/history.h"

namespace consistency {

struct Moment {
  std::int64_t at;
  bool is_return;
  std::uint32_t operation;
};
inline constexpr std::size_t kNoMoment = static_cast<std::size_t>(-1);

// The moments of one key. An operation with an unknown outcome has a call and no return.
std::vector<Moment> Moments(const History& history, std::uint32_t key);

// The length of the first prefix that is not linearizable, or kNoMoment. Operations that are pending at the end of a
// prefix have an unknown outcome.
std::size_t FirstBroken(const History& history, const std::vector<Moment>& moments);

}  // namespace consistency
