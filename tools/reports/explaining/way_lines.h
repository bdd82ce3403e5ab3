// The lines of a span's way through a backend in C++: its messages, records and fields (lost_span.h).
#pragma once

#include "sim/report.h"
#include "tools/reports/explaining/lost_span.h"
#include "tools/reports/explaining/story.h"

namespace tools::story {

// Adds them to the lines that NoteSpans has made. The report's timeline must have marked the span's packets.
void AddWay(const SpanWay& way, const sim::Report& report, Story& notes);

}  // namespace tools::story
