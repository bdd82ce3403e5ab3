// Variants: a scenario with some fields changed, such as the same pipeline with a known mistake in it.
#pragma once

#include <string>
#include <utility>

#include "absl/status/status.h"
#include "scenarios/format/text.h"
#include "scenarios/scenario.pb.h"

namespace scenarios {

// Splits "SCENARIO:VARIANT". The name of an existing file is never split, even if it contains a colon.
std::pair<std::string, std::string> SplitVariant(const std::string& name);

// Applies the variant `name`, unless `name` is empty, and removes all variants from the scenario.
absl::Status ChooseVariant(const std::string& name, faultline::scenarios::Scenario& scenario, Locations& where);

}  // namespace scenarios
