// Rate search: makes a small seed file fail under many seeds, and then removes the needless parts.
//
// Any change of the code redraws a run's luck. A file that fails under one seed in a thousand then looks fixed. So this
// search climbs: it tries a random edit (likely_edits.h) under fresh seeds, and keeps it if the share of violated runs
// rises. It does the same with slower links, since a file that needs its exact timing is just as fragile.
//
// Most edits do not help, so a test ends as soon as it falls behind, as in Wald's sequential test ("Sequential tests of
// statistical hypotheses", 1945). To reach 10 %, an edit needs one violation within 10 runs, two within 20, and so on.
#pragma once

#include <functional>
#include <vector>

#include "tools/findings/shrinking/protocols/trials.h"

namespace tools::trials {

// Replaces `outcome.last`, and charges the runner until its total is `limit`.
void SearchForLikelier(Runner& runner, std::uint64_t limit, const std::vector<core::Parameter>& least,
                       ShrinkOutcome& outcome, const std::function<void(const ShrinkOutcome&)>& progress);

}  // namespace tools::trials
