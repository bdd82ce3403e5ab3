// Failed property: turns the counterexample of a property test (rapidcheck.h) into a seed file and a story.
#pragma once

#include <optional>
#include <string>

#include "scenarios/format/seed_file.h"

namespace tools::internal {

// Shrinks the run as `faultline shrink` does, and writes its seed file into the current folder. Returns the story, and
// the commands that repeat it. `option` makes the test program run only this property.
std::string ReportFailedProperty(const scenarios::SeedFile& run, const std::string& option = "");

// The seed file that the variable FAULTLINE_REPLAY names, if it is of this scenario and protocol. Throws
// std::invalid_argument if it cannot be read.
std::optional<scenarios::SeedFile> RunToReplay(const std::string& protocol, const std::string& scenario);

}  // namespace tools::internal
