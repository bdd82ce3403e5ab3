// The ruling for a request that is still pending at the end of a run.
#pragma once

#include <chrono>
#include <string>

#include "invariants/invariant.h"
#include "protocols/core/params.h"

namespace invariants {

// Clients or exporters still wait at the end. That is a violation only if the settle time was long enough for their
// timeouts.
inline Ruling JudgeWaiting(const facts::TimeToSettle& settle, const std::string& who, const std::string& problem) {
  if (settle.given >= settle.needed) return Ruling::Broken(problem);
  const auto enough = std::chrono::ceil<std::chrono::seconds>(settle.needed);
  return Ruling::Undecided(problem + ", but the time to settle, " + core::FormatDuration(settle.given) +
                           ", is too short for the timeouts of the " + who +
                           ": set run.settle=" + core::FormatDuration(enough) + " or more");
}

}  // namespace invariants
