// Media: how a fault damages durable records.
//
// The damage remains after the window ends. A node notices it only when it reads its disk, which it does when it
// starts. Disks that the budget protects are spared, and each such attempt is counted.
#pragma once

#include <cstddef>

#include "sim/faults/fault.h"

namespace sim {

// Damages uniformly chosen records of each victim. The parameter gives their number.
void DamageRecords(FaultScope& scope, std::size_t parameter, Flaw flaw);

}  // namespace sim
