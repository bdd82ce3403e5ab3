// The words for the check of a fix.
#pragma once

#include <string>

#include "tools/findings/fix_check.h"
#include "tools/findings/repeated_search.h"

namespace tools {

// For kRecurs, the run that has the violation. Otherwise the runs that held, and their meaning.
std::string FixText(const FixCheck& check, const scenarios::LoadedSeed& seed);

// How far the repeated search got, or why there was none.
std::string SearchText(const SearchCheck& check);

// "assertions (the test Shop.Pay)"
std::string FailureText(const Failure& failure);

}  // namespace tools
