// Variants: a scenario with some fields changed, such as the same pipeline with a known mistake in it.
#pragma once

#include <string>
#include <utility>

#include "absl/status/status.h"
#include "scenarios/scenario.pb.h"
#include "scenarios/text.h"

namespace scenarios {

// "SCENARIO:VARIANT" in its two parts. The name of a file that exists has no variant, whatever it contains.
std::pair<std::string, std::string> SplitVariant(const std::string& name);

// Makes the scenario its variant of this name, if one is given, and takes all variants out.
absl::Status ChooseVariant(const std::string& name, faultline::scenarios::Scenario& scenario, Locations& where);

}  // namespace scenarios
