// The words of a command line that the program prints for the user to type.
#pragma once

#include <cstdint>
#include <string>

#include "scenarios/program_name.h"

namespace tools {

using scenarios::ProgramName;

// "--seed 7", "--seeds 1..20".
std::string SeedWords(std::uint64_t seed);
std::string SeedWords(std::uint64_t first, std::uint64_t last);

// Quotes `word` for a POSIX shell, if it needs quotes.
std::string ShellQuoted(const std::string& word);

}  // namespace tools
