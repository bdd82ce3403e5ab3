// The choice between the two tracers, for each run (sim/programs/inside.h).
#pragma once

#include "absl/status/statusor.h"
#include "sim/report.h"
#include "tools/binding/catalog.h"

namespace tools::programs {

// Call this first in main. It does nothing unless the command line can run programs and lacks --ptrace.
void PrepareTracers(int count, char** arguments);

// Runs a job of programs with the faster tracer if it can, and otherwise under ptrace.
absl::StatusOr<sim::Report> RunWithEitherTracer(const decltype(Protocol::run)& run, const Job& job);

}  // namespace tools::programs
