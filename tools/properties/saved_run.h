// Saved run: with the variable FAULTLINE_REPLAY, a property gets that seed file instead of random runs.
//
// One run that holds proves no fix, so the file's verdict is that of `replay --expect holds`, which tries further
// seeds and repeats the search.
#pragma once

#include <optional>
#include <string>

#include "scenarios/format/seed_file.h"
#include "tools/properties/campaign.h"

namespace tools::property_tests {

inline constexpr const char* kReplayVariable = "FAULTLINE_REPLAY";

// Empty: the variable is not set.
std::string PathOfSavedRun();

// The file, if a search of this scenario and protocol has found it. Throws std::invalid_argument if it cannot be read.
std::optional<scenarios::SeedFile> TakeSavedRun(const Target& target);
// Whether TakeSavedRun has returned this run.
bool IsSavedRun(const scenarios::SeedFile& run);

// Why `replay --expect holds` fails; empty: it passes. The first call makes the runs, and prints their evidence.
std::string JudgeSavedRun();

// The error if the variable is set, and no property has taken its file. Otherwise empty.
std::string WhyNotTaken();

}  // namespace tools::property_tests
