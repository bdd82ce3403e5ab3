// Settle: chooses the nodes that are healed when the storm is over.
//
// A core that contains a majority is healed permanently. The nodes outside it are cut off, and stay down or paused if
// they already are. Progress therefore cannot depend on them.
#pragma once

#include <cstdint>
#include <vector>

#include "protocols/core/chooser.h"
#include "sim/model/physics.h"
#include "sim/plan.h"

namespace sim {

// Freezes the nodes outside the core and returns those inside, in order. Empty: too few nodes can trust their disks.
std::vector<std::uint32_t> ChooseCore(Core core, Physics& physics, core::Chooser& chooser);
// Like ChooseCore with a quorum, but nodes that are down are the first to stay outside. One of them always does.
std::vector<std::uint32_t> ChooseCoreOfSurvivors(Physics& physics, core::Chooser& chooser);

}  // namespace sim
