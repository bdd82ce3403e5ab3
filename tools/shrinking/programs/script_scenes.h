// Scenes: short new scripts that lead straight to the situation in which a long one failed.
//
// Early faults and requests often only bring about an election, or let a node fall behind. None can be removed, since
// the last fault would miss its moment. A scene replaces them all with one kill, and aims the last fault anew.
#pragma once

#include <cstdint>
#include <vector>

#include "absl/functional/function_ref.h"
#include "tools/shrinking/programs/script.h"

namespace tools::scripts {

// For a node that was stopped before it had served again, and then failed to start. It misses some writes, and crashes
// at the same step of catching up. Empty for other scripts.
std::vector<Script> CatchUpScenes(const Script& script);

// Runs a script.
using Rehearse = absl::FunctionRef<std::vector<Election>(const Script&)>;

// For a wrong read after a fault that deposed a leader just after its election. Two rehearsals show who wins when under
// this seed. Requests hardly change that, so the scenes place them around those elections. Empty for other scripts, and
// if the rehearsals do not resemble the original.
std::vector<Script> FailoverScenes(const Script& script, std::uint64_t seed, Rehearse rehearse);

}  // namespace tools::scripts
