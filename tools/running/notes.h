// Notes: the settings of a scenario that will not run as they were typed. sim/faults/fault_notes.h adds those that only
// a run can show.
#pragma once

#include <optional>
#include <vector>

#include "sim/report.h"
#include "tools/running/experiment.h"

namespace tools {

// Names each 0 that means a default, each value that is clamped, and each setting without effect.
std::vector<sim::Note> NotesOn(const Experiment& experiment);

// Says so if the recorded traces make the storm much longer than `run.duration`. Commands print it before they run.
std::optional<sim::Note> LongRecording(const Experiment& experiment);

}  // namespace tools
