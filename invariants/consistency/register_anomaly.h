// Words the proof that some register transactions have no order. An inferred order of two writes gets a numbered note:
//
//   T3 precedes T2: T3 read key a as 10, which is older than the 20 of T2 [1]
//   [1] T1 wrote key a before T2 did: …
#pragma once

#include "invariants/consistency/inference.h"
#include "invariants/consistency/polygraph_proof.h"
#include "invariants/consistency/register_polygraph.h"

namespace consistency::isolation {

// A proof without cases gives only a general sentence. Adds edges to the graph.
Anomaly AnomalyOfProof(const Inference& in, RegisterPolygraph& part, polygraph::Proof proof, Grade grade);

}  // namespace consistency::isolation
