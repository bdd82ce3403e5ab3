// Commands: each takes its options and answers with the exit code.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "tools/experiments/experiment.h"
#include "tools/options.h"

namespace tools {

int RunCommand(const RunOptions& options);
// The same for an experiment made by hand.
int RunExperiment(const RunOptions& options, Experiment experiment, SeedRange seeds);
// `run --margin`.
int MarginCommand(const RunOptions& options);
int ReplayCommand(const ReplayOptions& options);
int ShrinkCommand(const ShrinkCommandOptions& options);
int FuzzCommand(const FuzzOptions& options);
int ExplainCommand(const ExplainOptions& options);
int ViewCommand(const ViewOptions& options);
int MergeCommand(const MergeOptions& options);
int CheckCommand(const CheckOptions& options);
int CompareCommand(const CompareOptions& options);
int TracesCommand(const TracesOptions& options);
int SweepCommand(const SweepOptions& options);
int ListCommand(const ListOptions& options);
int DoctorCommand(const DoctorOptions& options);

// On standard error, a line each; answers with the exit code it means.
int PrintErrors(const absl::Status& status);

// The same of what kept a picture from being made, which may be an interruption or two digests.
int PrintPictureError(const absl::Status& status);

// On standard error: the files beside its traces that hold none.
void PrintLeftOut(const Experiment& experiment);

// Whether `path` can be written later, so that a long run does not end in an error.
absl::Status CheckWritable(const std::string& option, const std::string& path);

void Print(const std::string& text);

}  // namespace tools
