// The effects of a step inside an application or a collector. Its fields would say little, since a collector prints
// only a summary of itself.
#pragma once

#include <vector>

#include "tools/binding/witness/step.h"
#include "tools/reports/explaining/story.h"

namespace tools::story {

// Adds a line with Detail::kStep whose topic stands for the kinds of its effects: "queues 2 spans, holds 5 spans, sets
// its timer to 0.200 s".
void NoteCollectorStep(const witness::Step& step, core::TrueTime now, std::vector<Line>& notes);

}  // namespace tools::story
