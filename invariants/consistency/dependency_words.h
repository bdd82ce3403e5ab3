// The name of a cycle of dependencies, and the sentence for each of its edges.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "invariants/consistency/inference.h"

namespace consistency::isolation {

// Of an anomaly's name: "", "-process" or "-realtime".
std::string_view SuffixOf(Order order);
Anomaly AnomalyOf(std::vector<Dependency> cycle, Grade grade);

// "T2 read key x as 1, so it saw the 1 of T1"
std::string Why(const Inference& in, const Dependency& edge);

}  // namespace consistency::isolation
