// The outcome of a replay that gives exit status 0.
#pragma once

#include <cstdint>

namespace tools {

enum class ReplayExpect : std::uint8_t { kRecorded, kHolds, kViolated };

}  // namespace tools
