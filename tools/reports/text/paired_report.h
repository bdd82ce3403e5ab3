// Collector programs beside their model, as text and JSON.
#pragma once

#include <string>
#include <vector>

#include "tools/reports/comparing/paired_run.h"
#include "tools/reports/text/output_options.h"

namespace tools {

// Needs at least one run. Several runs show their windows and explanations only with `verbose`.
std::string PairedRunsText(const std::vector<PairedRun>& runs, const OutputOptions& output);

// One line.
std::string PairedRunJson(const std::string& scenario, const PairedRun& run);

}  // namespace tools
