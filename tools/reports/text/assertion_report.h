// The assertions of programs, as text, JSON and JUnit. All are empty if there are no assertions.
#pragma once

#include <string>

#include "sim/results/assertion_counts.h"
#include "tools/reports/text/json_fields.h"
#include "tools/reports/text/junit.h"

namespace tools {

// A line of totals, and lines for the first assertions that failed or were never satisfied.
std::string AssertionLines(const sim::AssertionCounts& counts);

void WriteAssertions(const sim::AssertionCounts& counts, FieldWriter& out);

// A case for each assertion. One that was never satisfied is skipped, or fails if it is required.
void AddAssertionCases(const sim::AssertionCounts& counts, bool are_required, std::vector<TestCase>& cases);
// Empty: there are assertions, and all were satisfied or have failed.
std::string UnmetAssertion(const sim::AssertionCounts& counts);

}  // namespace tools
