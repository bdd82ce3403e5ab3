// Execution: runs register transactions in a given order, and compares their results with the history.
//
// It shares no code with the search that found the order, so a mistake of that search cannot make a history hold.
#pragma once

#include <cstdint>
#include <vector>

#include "invariants/consistency/dependency_graph.h"
#include "invariants/consistency/history.h"

namespace consistency::isolation {

// Indices into History::operations. A transaction occurs twice: it takes its snapshot, and later it commits.
using Schedule = std::vector<std::uint32_t>;

// Whether the level allows the schedule, and each read gets its recorded result. The schedule must have all committed
// transactions, and may have those with an unknown outcome.
bool Reproduces(const History& history, const Schedule& schedule, Grade level);

}  // namespace consistency::isolation
