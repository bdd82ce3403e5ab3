// Service rule: the engine's questions about quorums, for a protocol that declares which healthy members owe service.
// Each function requires `physics.owes_service`, and takes and returns members in ascending order.
//
// The rule concerns only progress. The disk budget ignores it, so a member that every request needs may still lose its
// disk. Safety is then checked, and progress is excused.
#pragma once

#include <cstdint>
#include <vector>

#include "absl/functional/function_ref.h"
#include "protocols/core/list.h"
#include "sim/model/physics.h"

namespace sim {

// Whether the members that satisfy `is_healthy` owe service.
bool ServiceIsOwed(const Physics& physics, absl::FunctionRef<bool(std::uint32_t)> is_healthy);

// Some of `undisturbed` that owe service, and are linked to one another and to the clients below `endpoints`. Empty:
// none were found. The search is greedy, since finding every such clique is NP-hard.
core::List<std::uint32_t> LinkedServers(const Physics& physics, core::List<std::uint32_t> undisturbed,
                                        std::uint32_t endpoints);

// Freezes some random members that the rest of `core` can serve without, and returns that rest.
std::vector<std::uint32_t> FreezeDispensable(Physics& physics, std::vector<std::uint32_t> core,
                                             absl::FunctionRef<std::uint64_t(std::uint64_t)> draw);

}  // namespace sim
