// Failure of a property: turns the counterexample of a property test (rapidcheck.h) into a seed file and a story.
#pragma once

#include <string>

#include "scenarios/format/seed_file.h"

namespace tools::property_tests {

// Shrinks the run as `faultline shrink` does, and writes its seed file into the current folder. Returns the story, and
// the commands that repeat it. `option` makes the test program run only this property.
std::string ReportFailure(const scenarios::SeedFile& run, const std::string& option);

}  // namespace tools::property_tests
