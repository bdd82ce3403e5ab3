// Own faults: which faults a run of programs must test, and how it reports one that tested nothing.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "sim/plan.h"
#include "sim/programs/plan.h"
#include "sim/programs/report.h"

namespace tools::programs {

// The entry of a report that says why a fault tested nothing.
inline sim::programs::Evidence UntestedBecause(std::string why) {
  return {sim::programs::Evidence::Kind::kUntested, "faults", 1, 0, std::move(why), 1};
}

// Whether the scenario states the fault at this place itself, so that the run must test it. A swarm draws the others.
// A seed file does not tell them apart. It lists no faults if it was shrunk, or if its run held with drawn ones.
inline bool IsOwnFault(const sim::Plan& plan, std::uint32_t place) {
  return plan.windows ? !plan.faults.empty() : place < plan.typed_faults;
}

}  // namespace tools::programs
