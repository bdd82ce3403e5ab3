// The steps of an earlier build, for `explain --baseline`: from its recording, or from a run of that program.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "tools/commands/explain_command.h"
#include "tools/reports/explaining/step_recording.h"

namespace tools {

absl::StatusOr<StepRecording> LoadBaseline(const ExplainOptions& options);

}  // namespace tools
