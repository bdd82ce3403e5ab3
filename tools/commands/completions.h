// The words that a shell offers for an argument, besides the names of files.
#pragma once

#include <string>
#include <vector>

namespace tools {

// Those of the shipped scenarios.
std::vector<std::string> NamesOfScenarios();

// `argument` is "--protocol", or "SCENARIO" for a positional one. A word that ends in "=" awaits its value.
std::vector<std::string> CompletionsOf(const std::string& command, const std::string& argument);

}  // namespace tools
