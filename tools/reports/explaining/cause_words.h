// The words for an entry in the name of a cause (CauseOf).
#pragma once

#include <string>

#include "sim/observers/entry.h"

namespace tools {

// "hears from RequestVote", without nodes and numbers. Corpora keep their causes in folders that are named after these
// words, so they stay as they are when a recording is reworded.
std::string CauseWordsOf(const sim::Entry& entry);

}  // namespace tools
