// Commands: each takes its options and returns the exit code.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "tools/experiments/experiment.h"
#include "tools/options.h"

namespace tools {

int RunCommand(const RunOptions& options);
// Like RunCommand, for an experiment that the caller has prepared.
int RunExperiment(const RunOptions& options, Experiment experiment, SeedRange seeds);
// `run --margin`.
int MarginCommand(const RunOptions& options);
int ReplayCommand(const ReplayOptions& options);
int ShrinkCommand(const ShrinkCommandOptions& options);
int FuzzCommand(const FuzzOptions& options);
int ExplainCommand(const ExplainOptions& options);
int MergeCommand(const MergeOptions& options);
int CheckCommand(const CheckOptions& options);
int CompareCommand(const CompareOptions& options);
int ListCommand(const ListOptions& options);
int DoctorCommand(const DoctorOptions& options);

// Prints the errors on standard error, one per line. Returns the matching exit code.
int PrintErrors(const absl::Status& status);

// Like PrintErrors, for a picture that could not be made. The cause may also be an interruption or non-determinism.
int PrintPictureError(const absl::Status& status);

// Lists on standard error the input files that were skipped because they hold no traces.
void PrintLeftOut(const Experiment& experiment);

// Whether `path` can be written later, so that a long run does not end in an error.
absl::Status CheckWritable(const std::string& option, const std::string& path);

void Print(const std::string& text);

}  // namespace tools
