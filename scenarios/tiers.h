// From the `tiers` of a scenario to their topology.
#pragma once

#include <memory>

#include "protocols/collector/tiers/topology.h"
#include "scenarios/field_reader.h"
#include "scenarios/scenario.pb.h"
#include "sim/plan.h"

namespace scenarios {

// Null: there are none. `plan` has its cluster already, and gets the tiers' names. Mistakes go to `reader`.
std::shared_ptr<const collector::tiers::Topology> ReadTiers(const faultline::scenarios::Traces& traces,
                                                            FieldReader& reader, sim::Plan& plan);

}  // namespace scenarios
