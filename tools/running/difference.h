// Difference: finds where two runs of one seed diverge, as exactly as their recorded data allows.
#pragma once

#include <string>

#include "scenarios/format/seed_file.h"

namespace tools {

// "first difference at event 204 (1.230000s): n3 term: t7, now t8". If a run has no trail, or the trails end earlier:
// "first difference between event 128 (1.000 s) and event 192 (1.500 s)".
std::string FirstDifference(const scenarios::Expected& then, const scenarios::Expected& now);

// The runs differ after this event, and perhaps earlier if their trails end before it.
std::uint64_t EventOfDifference(const scenarios::Expected& then, const scenarios::Expected& now);

}  // namespace tools
