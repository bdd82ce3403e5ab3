// Calm: a part of the storm in which nothing excuses an election or a failed request. The invariants of sustained harm
// check only these parts.
#pragma once

#include <cstdint>
#include <optional>

#include "protocols/core/facts.h"
#include "sim/model/physics.h"
#include "sim/plan.h"

namespace sim {

// Whether callers load a timely cluster, and give it no orders.
bool CanBeCalm(const Plan& plan);
// The assumption for lack of which the share of served requests says nothing, even in a calm period; null: none.
const Assumption* BrokenForServedShare(const Plan& plan);

// Whether a fault has had effects whose duration depends on the load.
bool MayHaveQueuesLeft(const Physics& physics);

// Call it when no fault is open. The effects of earlier faults may last until `aftermath`. Empty: they may last longer.
std::optional<facts::Calm> CalmAfter(core::TrueTime aftermath, const Plan& plan, const Physics& physics);

// For a calm that has lasted since the start of the run.
facts::CalmEnded EndOfFirstCalm(std::uint64_t requests, const Plan& plan, const Physics& physics);

}  // namespace sim
