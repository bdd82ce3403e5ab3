// Comparison report: the results of several protocols under one fault schedule, side by side, as text and as JSON.
#pragma once

#include <string>
#include <vector>

#include "tools/reports/comparing/comparison.h"
#include "tools/reports/text/terminal.h"

namespace tools {

// A table with a column per protocol. Then a line per protocol on availability and partition tolerance.
// `verbose`: the table folds no row.
std::string ComparisonText(const Comparison& comparison, const Style& style, bool verbose = false);

// One counterexample: the protocol, the description, the operations, their diagram, and the commands to reproduce it.
std::string ExhibitText(const Exhibit& exhibit, const Style& style);

// One object, with the exhibits.
std::string ComparisonJson(const Comparison& comparison, const std::vector<Exhibit>& exhibits);

// "all", "reads", "writes", "nothing", "untested".
std::string_view ServedName(Served served);
// "yes", "no" or "unknown": whether every seed ended with replicas that agree, and no acknowledged write was lost.
std::string_view ConvergedName(const ProtocolResult& standing);

}  // namespace tools
