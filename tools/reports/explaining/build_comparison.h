// BuildComparison: where a run parts from that of an earlier build, and how that leads to its violation.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/reports/explaining/explanation.h"
#include "tools/reports/explaining/parting.h"

namespace tools {

struct BuildComparison {
  std::string baseline;                 // the program or file
  std::string result_then, result_now;  // as in StepRecording; the first is empty for a plain recording
  Parting parting;
  // The deliveries by which the suspect's influence reached the violation, and then the violating step. Empty: there is
  // no suspect, or it influenced only the other facts that the invariant compared.
  std::vector<RecordedStep> chain{};
  bool has_violation = false;
  bool is_plain = false;
  bool is_cut = false;
  bool has_other_scenario = false;
};

// `told` explains the run of this build. InvalidArgument: the baseline is of another seed.
absl::StatusOr<BuildComparison> CompareBuilds(const Experiment& experiment, const Explanation& told,
                                              const std::string& name, const StepRecording& baseline);

}  // namespace tools
