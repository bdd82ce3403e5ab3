// Builds the collector topology from the `tiers` of a scenario.
#pragma once

#include <memory>

#include "protocols/collector/tiers/topology.h"
#include "scenarios/format/field_reader.h"
#include "scenarios/scenario.pb.h"
#include "sim/plan.h"

namespace scenarios {

// Returns null if there are no tiers. `plan` must already have its cluster, and receives the tiers' names. Errors go to
// `reader`.
std::shared_ptr<const collector::tiers::Topology> ReadTiers(const faultline::scenarios::Traces& traces,
                                                            FieldReader& reader, sim::Plan& plan);

}  // namespace scenarios
