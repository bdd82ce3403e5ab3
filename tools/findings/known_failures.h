// Known failures: the other bugs that the corpus of a seed file has.
//
// After the fix of one bug, its run may go on to another. That must not keep the fix from being checked.
#pragma once

#include <string>

#include "tools/findings/recurrence.h"

namespace tools {

// If the file lies in CORPUS/violations/CAUSE, adds the failures of the other causes to `rate.others`.
void AddFailuresOfCorpus(const std::string& file, Rate& rate);

}  // namespace tools
