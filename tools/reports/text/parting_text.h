// Parting text: where two builds differ on one seed, for a terminal or as JSON.
#pragma once

#include <string>
#include <vector>

#include "tools/reports/explaining/build_comparison.h"
#include "tools/reports/text/json_fields.h"
#include "tools/reports/text/terminal.h"

namespace tools {

// `names` are those of sim::Report::node_names.
std::string PartingText(const BuildComparison& found, const std::vector<std::string>& names, bool verbose,
                        const Style& style);
// Writes the key "baseline".
void WriteParting(const BuildComparison& found, FieldWriter& out);

}  // namespace tools
