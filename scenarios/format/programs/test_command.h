// Test command: the scenario of `faultline fuzz -- COMMAND…`, which runs that command as a test in the current folder.
//
// Its name is the end of the command line, such as "-- ./queue_test --fast". So it can stand wherever a scenario's name
// does.
#pragma once

#include <span>
#include <string>

#include "scenarios/format/load.h"

namespace scenarios {

inline constexpr const char* kBeforeTestCommand = "-- ";
inline bool IsTestCommand(const std::string& name) { return name.starts_with(kBeforeTestCommand); }

absl::StatusOr<LoadedScenario> LoadTestCommand(const std::string& name, std::span<const std::string> sets,
                                               const CheckNames& check);

}  // namespace scenarios
