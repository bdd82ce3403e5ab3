// Counts and times as reports print them.
#pragma once

#include <cstdint>
#include <string>

#include "protocols/core/types.h"

namespace tools {

// "61 234"
std::string Grouped(std::uint64_t number);
// "1 event", "61 234 events"
std::string Count(std::uint64_t number, const std::string& one);

// "1 200/s", "18/min" or "3/h": in the first unit that has at least ten. `count` must be above 0.
std::string RateText(std::uint64_t count, double seconds);

// "4.120 s": milliseconds at least, microseconds at most.
std::string Seconds(core::Duration time);
// "4.120 s": to the nearest millisecond, unless that is zero.
std::string Rounded(core::Duration time);

}  // namespace tools
