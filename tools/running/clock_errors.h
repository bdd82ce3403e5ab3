// Clock errors add up: a node has its offset, and each open window of a fault may move its wall clock further. The sum
// must leave a timestamp after 1970, and must not overflow (sim::kMostClockError).
#pragma once

#include <optional>
#include <string>

#include "sim/plan.h"

namespace tools::internal {

struct ClockErrorExcess {
  std::string field;  // such as "faults[2]", or "windows[2]" if the plan has fixed windows
  core::Duration sum{}, most{};
};
// The first fault with which the errors may exceed their limit. Faults with invalid parameters do not count.
std::optional<ClockErrorExcess> ExcessOfClockErrors(const sim::Plan& plan);

}  // namespace tools::internal
