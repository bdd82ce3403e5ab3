// Backstops: invariants about a cause whose symptom another invariant may report.
//
// A scenario or a seed file that expects the symptom must keep its verdict. So the run continues after a backstop is
// violated, and any other violation replaces that one. A backstop is ordinary in a run that expects its violation.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

#include "invariants/invariant.h"

namespace invariants {

inline constexpr std::array<std::string_view, 6> kBackstops{"complete-drain", "exclusive-lease", "leader-under-load",
                                                            "no-lost-update", "served-share",    "trace-affinity"};

// A user's invariant is never a backstop, even under one of these names.
inline bool IsBackstop(const Invariant& invariant) {
  return invariant.shipped && std::ranges::find(kBackstops, invariant.name) != kBackstops.end();
}

}  // namespace invariants
