// replay --break-at: stops the attached debugger before an event's handler. Without one, it shows the event.
// A process has only one tracer, so a debugger gets the core files of programs instead.
#pragma once

#include <cstdint>

#include "absl/status/statusor.h"
#include "scenarios/format/seed_file.h"
#include "tools/running/experiment.h"

namespace tools {

enum class AfterBreak : std::uint8_t {
  kMayEnd,    // the core files are those of the recorded run, so the rest of it would only take time
  kContinues  // a debugger may want the rest, or the user must learn how the run has changed
};

// Writes to standard error, and returns when the debugger lets the run continue.
absl::StatusOr<AfterBreak> BreakAt(Experiment experiment, const scenarios::LoadedSeed& seed, std::uint64_t event);

}  // namespace tools
