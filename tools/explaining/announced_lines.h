// The lines of a story for the facts that programs announce. They have the words of our own protocols' facts.
#pragma once

#include "tools/explaining/story.h"
#include "tools/programs/messages.h"

namespace tools::story {

// Its text is empty if the fact is not worth a line.
Line LineOfFact(Lane lane, const programs::Fact& fact);

// The topic of the lines about this entry or term.
Topic TopicOf(core::Index index);
Topic TopicOf(core::Epoch epoch);

}  // namespace tools::story
