// Parameter text: which values of parameters a swarm drew, and which it never drew, alone or together.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "tools/running/parameter_coverage.h"

namespace tools {

// "41 of 42 values, never reads=lease; 903 of 904 pairs of them, never alpha=1 reads=lease". Names at most `most`
// values and `most` pairs, and counts the rest.
std::string ParameterText(const ParameterGaps& gaps, std::size_t most);

}  // namespace tools
