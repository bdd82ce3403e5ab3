// How commands print results, notes and errors.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "sim/results/assertion_counts.h"
#include "tools/reports/text/output_options.h"
#include "tools/running/experiment.h"

namespace tools {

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

// On a terminal, this breaks long lines at words.
std::string ForScreen(const std::string& text);
// Prints ForScreen(text). JSON stays as it is.
void Print(const std::string& text);
// For the contents of a file, such as a scenario or a script.
void PrintVerbatim(const std::string& text);
// Like Print, but to standard error.
void PrintAside(const std::string& text);

}  // namespace tools
