// Commands: each takes its options and returns the exit code.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "sim/assertion_counts.h"
#include "tools/experiments/experiment.h"
#include "tools/options.h"

namespace tools {

int RunCommand(const RunCommandOptions& options);
// Like RunCommand, for an experiment that the caller has prepared.
int RunExperiment(const RunCommandOptions& options, Experiment experiment, SeedRange seeds);
// `run --margin`.
int MarginCommand(const RunCommandOptions& options);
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

// The contents of a pack may be private, so even a quiet command lists them. With JSON, that goes to standard error.
void PrintPack(const std::string& contents, const OutputOptions& output);

// For --require-assertions. Returns the exit code, and prints a note unless that is 0.
int RequireAssertions(const sim::AssertionCounts& counts);

// These print on standard error.
void PrintNote(const std::string& text);
// The input files that were skipped because they hold no traces, and the length of a recording that makes runs long.
void PrintLeftOut(const Experiment& experiment);
// The settings that do not run as typed, for a command that prints no report of a run.
void PrintNotes(const Experiment& experiment);

// Whether `path` can be written later, so that a long run does not end in an error.
absl::Status CheckWritable(const std::string& option, const std::string& path);

struct OutputFile {
  std::string option;
  std::string path;  // empty: the option is not given
};
// Like CheckWritable for each output. Also refuses one that is an input, a file that is read in an input folder, or
// another output. Every command calls it before it writes.
absl::Status CheckOutputs(const std::vector<OutputFile>& outputs, const std::vector<std::string>& inputs);

// On a terminal, this breaks long lines at words.
std::string ForScreen(const std::string& text);
// Prints ForScreen(text). JSON stays as it is.
void Print(const std::string& text);
// For the contents of a file, such as a scenario or a script.
void PrintVerbatim(const std::string& text);
// Like Print, but to standard error.
void PrintAside(const std::string& text);

}  // namespace tools
