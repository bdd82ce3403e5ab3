// How the graceful stops of a violated run with tiers went wrong. A tier's promises may depend on orderly stops, so a
// smaller version with a new flaw could fail even without the bug.
#pragma once

#include "sim/report.h"

namespace tools {

struct StopFlaws {
  bool cut_short = false;  // a node had not drained
  bool brief = false;      // a bug may skip work, for which the fixed code needs time
  bool overlap = false;

  [[nodiscard]] bool Exceeds(StopFlaws other) const {
    return (cut_short && !other.cut_short) || (brief && !other.brief) || (overlap && !other.overlap);
  }
};
StopFlaws StopFlawsOf(const sim::Report& report);

}  // namespace tools
