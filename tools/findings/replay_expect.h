// The outcome of a replay that gives exit status 0.
#pragma once

namespace tools {

enum class ReplayExpect { kRecorded, kHolds, kViolated };  // NOLINT(performance-enum-size): a released type

}  // namespace tools
