// Notes on a region that a partition has cut off as a whole. Two defaults hide the cost of such an outage. The region's
// applications and clients pass through the partition, and applications export to the nodes of every region.
#pragma once

#include <vector>

#include "sim/faults/fault.h"
#include "sim/report.h"

namespace sim {

// Adds the notes that this window of one of the plan's faults gives reason for, unless `notes` has them.
void NoteCutRegion(const Plan& plan, const ActiveFault& active, const Physics& physics, std::vector<Note>& notes);

}  // namespace sim
