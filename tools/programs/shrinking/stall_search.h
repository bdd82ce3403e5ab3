// Stall search: looks for a run with few and short stalls that fails like a given one.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "tools/findings/shrinking/driver.h"
#include "tools/programs/shrinking/program_trials.h"

namespace tools::stalls {

struct Search {
  // The result lists its stalls, with their places. Nothing: the run has none, or the search was stopped.
  std::optional<ProgramTrial> Reduce(const ProgramTrial& violated, std::uint64_t budget);
  // Also tries other seeds with milder stalls. One stall moves all that follows it, so a run with many may resist
  // Reduce.
  std::optional<ProgramTrial> ReduceOrReplace(const ProgramTrial& violated, std::uint64_t budget);

  trials::Driver& driver;
  TrialLimits limits;
  std::function<bool(const ProgramTrial&)> charge_and_compare;  // true: it fails alike
  std::uint32_t drawn = 0;                                      // the most stalls of any run that it has reduced
};

// Few stalls, of which a reader can follow each.
bool IsReadable(const ProgramTrial& trial);

}  // namespace tools::stalls
