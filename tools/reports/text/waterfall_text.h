// A trace's waterfall, for a terminal or as JSON.
#pragma once

#include <string>

#include "tools/reports/explaining/waterfall.h"
#include "tools/reports/text/json_fields.h"

namespace tools {

// A row for each span, below its parent. Long traces are cut, unless `whole` is set.
std::string WaterfallText(const Waterfall& waterfall, bool whole);
// Writes the key "trace".
void WriteWaterfall(const Waterfall& waterfall, FieldWriter& out);

}  // namespace tools
