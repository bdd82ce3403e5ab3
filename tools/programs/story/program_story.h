// The stories of whole programs: of a run, of one trace that crossed the network, and of one stored span. Each needs a
// report with a timeline.
#pragma once

#include <optional>
#include <vector>

#include "tools/reports/explaining/question.h"
#include "tools/reports/explaining/story.h"

namespace tools::story {

// These three are the overrides of tools/binding/seam.h.
Story Tell(const sim::Report& report, const consistency::History& history,
           const std::optional<consistency::Counterexample>& seen);
std::optional<Story> TellAskedTrace(const sim::Report& report, const Question& question);
Story TellStoredSpan(const sim::Report& report, Story notes);

// Their steps. ReadLines puts the notes among the lines, in the order of their events.
Story ReadLines(const sim::Report& report, std::vector<Line> notes);
void TraceLosses(Story& story);
void Rank(Story& story);

}  // namespace tools::story
