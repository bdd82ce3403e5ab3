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

// "4.120 s": milliseconds at least, microseconds at most.
std::string Seconds(core::Duration time);

}  // namespace tools
