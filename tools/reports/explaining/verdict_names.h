// The things that a verdict's sentence names, and the lines of a story that show them.
//
// "n0 permitted the read c4#36 at entry 176, although entry 178 was committed" names a node, a request and two entries.
// A reader can check that sentence only if the story has a line about each.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tools/reports/explaining/ranking.h"
#include "tools/reports/explaining/story.h"

namespace tools::story {

struct Named {
  std::vector<std::string> spellings;  // "entry 178", "slot 178", "i178"
  std::optional<Lane> lane{};          // of a node
};

// That of the lines about the request "c4#36".
Topic TopicOfRequest(const std::string& request);

std::vector<Named> NamedByVerdict(const Story& story);
// In its sentence, or in the effects that are printed below it.
bool Shows(const Line& line, const Named& named);

// The few lines that show each of those things best, the most telling first. Facts that the invariant has heard come
// before other facts, and those before steps. A line that shows a thing only by its effects gets `tells_effects`.
Places LinesOfNamed(Story& story);

// The things that the chosen lines lack. Empty for a story that proves its verdict.
std::vector<std::string> UntoldNames(const Story& story);

}  // namespace tools::story
