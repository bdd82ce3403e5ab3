// The story of one trace of real programs, from the calls and exports that crossed the network.
#pragma once

#include <optional>
#include <vector>

#include "sim/programs/wire_log.h"
#include "tools/explaining/question.h"
#include "tools/explaining/story.h"

namespace tools::story {

// That of the run's violation. Nothing: the violation is not about traces.
std::optional<sim::programs::TraceSubject> SubjectOfViolation(const sim::Report& report);
// Nothing: no call or export of the run has that span or trace.
std::optional<sim::programs::TraceSubject> SubjectOfQuestion(const sim::Report& report, const Question& question);

// Like Tell, with the subject's calls, exports and waterfall. `report` must have a timeline.
Story TellTrace(const sim::Report& report, const sim::programs::TraceSubject& subject);

// Likewise for programs that store traces. `notes` follow a span; see NoteSpans.
Story TellStoredSpan(const sim::Report& report, Story notes);

// For both: ReadLines, with these further lines in the order of their events.
Story ReadLines(const sim::Report& report, std::vector<Line> notes);

}  // namespace tools::story
