// Story text: the chosen lines of a run, for a terminal or as JSON.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "tools/reports/explaining/story.h"
#include "tools/reports/text/json_fields.h"
#include "tools/reports/text/terminal.h"

namespace tools {

// "n0 n1: etcd"
std::string ProgramsOfStory(const story::Story& story);
// A table of at most this many lines, each with its event and time.
std::string StoryText(const story::Story& story, std::size_t most, const Style& style);
// "12 requests, 80 log lines". Empty if nothing is left out.
std::string LeftOutOfStory(const story::Story& story, std::size_t most);
// Writes the keys "story" and "left_out", and for a span or trace also "subject" and "trace".
void WriteStory(const story::Story& story, std::size_t most, FieldWriter& out);

}  // namespace tools
