// Random small candidates for the shrinker, built from the parts of a large storm.
//
// Removing parts one by one (tools/findings/shrinking/reduce.h) ends in a local minimum that depends on the order of
// the attempts. Many small storms trigger the same bug, and most of them do not resemble that minimum: RandomCandidate
// samples those. A small storm may also shrink further if several things change together. There are too many
// combinations to enumerate, so MutatedCandidate samples them.
#pragma once

#include <cstdint>
#include <vector>

#include "scenarios/scenario.pb.h"
#include "tools/findings/shrinking/dice.h"

namespace scenarios {

// Returns the random candidate that `number` selects. Only a run can show whether it violates the invariant. It has:
// * at most `most_nodes` nodes;
// * at most three each of the file's faults, requests and recorded exports, at new times and on new nodes;
// * sometimes, up to three requests of new clients in place of a generated load;
// * all, some or none of the settings, and often simpler tiers;
// * the shortest safe settle time.
faultline::scenarios::SeedFile RandomCandidate(const faultline::scenarios::SeedFile& file, std::uint32_t most_nodes,
                                               std::uint64_t number);

// Returns the mutation of `file` that `number` selects: up to four changes, and often a new seed. A change removes
// parts, nodes, tiers or load, makes all times earlier, or moves one time. The result may be an invalid seed file.
faultline::scenarios::SeedFile MutatedCandidate(const faultline::scenarios::SeedFile& file, std::uint64_t number);

// Candidates with the default links, disks and timeouts. Those are usually faster by an unknown factor, so each
// candidate speeds the storm up by another one.
std::vector<faultline::scenarios::SeedFile> WithDefaultTiming(const faultline::scenarios::SeedFile& file);

// Removes 1, 2, 4, … consecutive parts of a random kind.
SeedFile WithoutSomeParts(const SeedFile& file, Dice& dice);

}  // namespace scenarios
