// The comment at the top of a violation's seed file, for its reviewer. No program reads it.
#pragma once

#include <string>

#include "scenarios/scenario.pb.h"

namespace scenarios {

// The violation, its faults and load, and its rate. Empty for a run without a violation.
std::string SummaryOf(const faultline::scenarios::SeedFile& file);

// "violated by 37 of 100 other seeds".
std::string RateText(const faultline::scenarios::Rate& rate);

}  // namespace scenarios
