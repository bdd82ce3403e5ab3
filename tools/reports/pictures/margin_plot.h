// Margin plot: a search for margins as SVG. Each invariant has a row with the values that were tried.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "tools/reports/comparing/margin.h"
#include "tools/reports/text/margin_report.h"

namespace tools {

std::string MarginPlot(const MarginReport& report, const std::vector<std::pair<std::uint64_t, Findings>>& tried);

}  // namespace tools
