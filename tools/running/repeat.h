// Repeat: running a seed twice must give the same run. Otherwise a handler has read something from outside the run,
// such as a clock, an address or a random number. No other result can then be trusted.
#pragma once

#include <cstdint>
#include <string>

#include "sim/report.h"
#include "tools/running/experiment.h"

namespace tools {

// Repeating this many events takes about 50 ms.
inline constexpr std::uint64_t kCheapEvents = DefaultBudgets{}.repeated_events;

// Repeats at most `kCheapEvents` events of the run, and returns whether they are the same. Also true if the run could
// not be repeated.
bool BeginsTheSame(const Experiment& experiment, const sim::Report& report);

// The error message for a seed that gave two digests: the digests, the first event that differs, and the likely cause.
// Runs the seed again to find that event. `who` names the seed or its seed file.
std::string WhyTwoDigests(const Experiment& experiment, const std::string& who, const sim::Report& first,
                          const sim::Report& second);

}  // namespace tools
