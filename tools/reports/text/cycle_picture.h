// Cycle picture: the transactions of an anomaly, each with an arrow to the one that it must precede.
#pragma once

#include <string>

#include "invariants/consistency/judgement.h"

namespace tools {

//   +-> T1
//   |    | rw on key a
//   |    v
//   |   T2
//   |    | rw on key b
//   +----+
std::string CycleText(const consistency::History& history, const consistency::Counterexample& counterexample);

// Any counterexample as SVG: its cycle if it has one, its other operations, and its sentences.
std::string CounterexampleSvg(const consistency::History& history, const consistency::Counterexample& counterexample);

}  // namespace tools
