// Stall list: the stalls of a shrunk run, as a seed file has them.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "scenarios/scenario.pb.h"
#include "sim/programs/stall.h"

namespace scenarios {

faultline::scenarios::Stalls StoredStalls(const sim::programs::StallList& list);
absl::StatusOr<sim::programs::StallList> ParseStalls(const faultline::scenarios::Stalls& stored);

// A line for each stall, and one that says how long a stall the violation needs. None, if the file lists no stalls.
std::vector<std::string> StallLines(const faultline::scenarios::SeedFile& file);

}  // namespace scenarios
