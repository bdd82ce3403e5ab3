// Sequential consistency (Lamport, "How to Make a Multiprocessor Computer That Correctly Executes
// Multiprocess Programs", 1979): one order of all operations that keeps the order of each process.
//
// Deciding it is NP-complete even if reads-from is known (Gibbons & Korach, 1997), so most of the code avoids
// searching. It first saturates the order that the reads imply, which refutes most violations. The search then respects
// that order, does each read as soon as it is legal, and never overwrites a value with pending reads.
#pragma once

#include "invariants/consistency/history.h"
#include "invariants/consistency/judgement.h"

namespace consistency {

Judgement CheckSequential(const History& history, const Options& options);

}  // namespace consistency
