// The words for the check of a fix.
#pragma once

#include <string>

#include "tools/findings/fix_check.h"

namespace tools {

// For kRecurs, the run that has the violation. Otherwise the runs that held, and their meaning.
std::string FixText(const FixCheck& check, const scenarios::LoadedSeed& seed);

}  // namespace tools
