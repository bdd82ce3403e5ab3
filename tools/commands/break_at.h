// replay --break-at: stops the attached debugger before an event's handler. Without one, it shows the event.
#pragma once

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "tools/experiments/experiment.h"

namespace tools {

// Writes to standard error, and returns when the debugger lets the run continue.
absl::Status BreakAt(Experiment experiment, std::uint64_t seed, std::uint64_t event, const std::string& file);

}  // namespace tools
