// Report text: a run as aligned text, one item per line. Nothing in it depends on the clock or the machine.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/plan.h"
#include "sim/report.h"
#include "tools/reports/text/terminal.h"
#include "tools/running/summary.h"
#include "tools/support/number_text.h"

namespace tools {

// Everything about one run but its violation.
std::string RunText(const sim::Plan& plan, const sim::Report& report, const Style& style, bool windows);

// The same for one screen: only the invariants that decide the verdict, and totals.
std::string BriefRunText(const sim::Plan& plan, const sim::Report& report, const Style& style);
std::string BriefSeedLine(const sim::Report& report, const Style& style);
std::string BriefSummaryText(const sim::Plan& plan, const Summary& summary, const Style& style);

// "faults[0].lasts: …"
std::string NoteText(const sim::Note& note);

// On one line, and cut where it is too long to read.
std::string Readable(const std::string& text);

// The violation: invariant, event, time, node, explanation, and the last lines of the recording.
std::string ViolationText(const sim::Plan& plan, const sim::Report& report, const std::vector<std::string>& tail,
                          const Style& style);

// One run in one line.
std::string SeedLine(const sim::Plan& plan, const sim::Report& report, const Style& style);

std::string SummaryText(const sim::Plan& plan, const Summary& summary, const Style& style);

}  // namespace tools
