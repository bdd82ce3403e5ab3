// Edits: random changes of a seed file that need not remove anything.
//
// Removal alone gets stuck. Many requests may only serve to reach a rare operation, and many seconds to reach a rare
// coincidence. Edits make such luck likelier, or bring the parts closer together, and the rest can then be removed.
#pragma once

#include <cstdint>
#include <vector>

#include "tools/findings/shrinking/dice.h"
#include "tools/findings/shrinking/reduce.h"

namespace scenarios {

// Returns `file` with the few edits and removals that `number` selects, and with the same seed. The result may be an
// invalid seed file. For `least`, see WithLeastCounts.
SeedFile EditedCandidate(SeedFile file, const std::vector<core::Parameter>& least, std::uint64_t number);

// Keeps a short beginning of the storm, in which the cluster starts, and the last moments before `violation`.
SeedFile EndingCandidate(const SeedFile& file, core::Duration violation, std::uint64_t number);

namespace edits {

// Zero if the text is no time.
core::Duration Read(const std::string& time);
core::Duration StormOf(const SeedFile& file);
std::uint32_t DrawNode(const SeedFile& file, Dice& dice);
// A seed file lists its requests by time, and each client's numbers must increase.
void SortRequests(SeedFile& file);

}  // namespace edits
}  // namespace scenarios
