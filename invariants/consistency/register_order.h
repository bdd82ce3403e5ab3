// FindOrder: decides serializability or snapshot isolation of register transactions, by a search for their order.
//
// Both problems are NP-complete (Biswas & Enea, "On the Complexity of Checking Transactional Consistency", 2019). The
// approach is that of Tan et al., "Cobra", OSDI 2020, and Huang et al., "Efficient Black-box Checking of Snapshot
// Isolation in Databases", VLDB 2023.
#pragma once

#include "invariants/consistency/inference.h"
#include "invariants/consistency/polygraph.h"

namespace consistency::isolation {

// `in` must have no anomaly yet. It gets one if no order exists; the search for a small one has a budget of its own.
Verdict FindOrder(Inference& in, polygraph::Budget& budget);

}  // namespace consistency::isolation
