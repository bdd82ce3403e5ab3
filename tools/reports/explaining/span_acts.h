// SpanAct: one thing that a node does with one span. Like acts share a line of the story.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/observers/timeline.h"
#include "tools/reports/explaining/story.h"

namespace tools::story {

// Its line reads "drops", then the spans, then ": the queue is full".
struct SpanAct {
  Line line;  // its text is the verb
  std::string rest{};
  std::uint64_t span = 0;  // the id; 0: the line is whole already
  bool is_never_folded = false;
};

// The acts must be in order. The spans that a node treats alike in one event share a line. So do a node's many repeats
// between two crashes, and its many receivers. With `is_alone`, the story has only one span, which needs no
// name.
std::vector<Line> LinesOfActs(std::vector<SpanAct> acts, const sim::Timeline& timeline, bool is_alone);

}  // namespace tools::story
