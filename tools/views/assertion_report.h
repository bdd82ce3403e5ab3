// The assertions of programs, as text and as JSON. Both are empty if there are no assertions.
#pragma once

#include <string>

#include "sim/assertion_counts.h"
#include "tools/views/json_fields.h"

namespace tools {

// A line of totals, and lines for the first assertions that failed or were never satisfied.
std::string AssertionLines(const sim::AssertionCounts& counts);

void WriteAssertions(const sim::AssertionCounts& counts, FieldWriter& out);

}  // namespace tools
