// Confirmation: a violation by programs counts only if its run repeats.
//
// A program runs on the real processor, which has sources of randomness that no tracer can intercept. Every run passes
// through here, so no command can report a violation that it could not replay. A campaign makes its own repetitions.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "sim/report.h"
#include "tools/binding/catalog.h"

namespace tools {

// Runs a job of programs, and repeats it under ptrace after a violation. IsNotDeterministic recognises the error for a
// difference.
absl::StatusOr<sim::Report> RunConfirmed(const decltype(Protocol::run)& run, Job job);

absl::Status NotDeterministicError(const std::string& why);
bool IsNotDeterministic(const absl::Status& status);

// The end of the error for two runs of programs that differ: their first different output, and the likely causes.
std::string WhyProgramsDiffer(const sim::Report& first, const sim::Report& second);

}  // namespace tools
