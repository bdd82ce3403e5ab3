// Search: divides the shrinker's budget among its passes.
//
// No order of the passes suits all bugs. A frequent bug appears in a small random storm at once, whereas a rare one
// survives only careful removals. So the passes take short turns. Each has a debt: the events that it has spent, less a
// rebate for its reductions. The pass with the least debt goes next, and tries harder after a turn without success.
// Early choices decide the local minimum, so a search that is stuck starts over.
#pragma once

#include <functional>
#include <vector>

#include "tools/findings/shrinking/shrinker.h"

namespace tools::trials {

// Improves `outcome.last`. `least` is the protocol's LeastConfiguration.
void SearchForSmaller(const ShrinkOptions& options, std::vector<core::Parameter> least, ShrinkOutcome& outcome,
                      const std::function<void(const ShrinkOutcome&)>& progress);

}  // namespace tools::trials
