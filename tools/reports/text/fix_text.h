// The words for the check of a fix.
#pragma once

#include <string>
#include <vector>

#include "tools/findings/fix_check.h"
#include "tools/findings/repeated_search.h"

namespace tools {

// The parts of an explanation. Each gets a line of text, and JSON joins them with semicolons.
using Clauses = std::vector<std::string>;

// For kRecurs, the run that has the violation. Otherwise the runs that held, and their meaning.
Clauses FixText(const FixCheck& check, const scenarios::LoadedSeed& seed);

// How far the repeated search got, or why there was none.
Clauses SearchText(const SearchCheck& check);

// "assertions (the test Shop.Pay)"
std::string FailureText(const Failure& failure);

}  // namespace tools
