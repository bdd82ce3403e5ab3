// The search that found a seed file's violation, as the file keeps it.
//
// It is a second scenario: the one that was typed, before a swarm drew from it and before the shrinker cut it down.
// Whatever changes the file's own scenario from outside, such as --set, must change this one too.
#pragma once

#include <cstdint>
#include <vector>

#include "absl/status/statusor.h"
#include "scenarios/format/seed_file.h"

namespace scenarios {

// Recorded traces of more than 1 MiB are left out. The search then runs on those of the seed file.
Search StoredSearch(const LoadedScenario& searched, const std::vector<InputExport>& input, std::uint64_t first_seed,
                    std::uint64_t runs);

// The file with that search, unless it records no violation or the search has no scenario.
SeedFile WithSearch(SeedFile file, Search search);

// For a file that has just been parsed: notes whether only its own scenario was edited since WithSearch.
void NoteEditOfScenario(SeedFile& file);

// The search's scenario, with the folder and the pack of the seed file. Its faults are drawn anew under each seed.
absl::StatusOr<LoadedSeed> ResolveSearch(const LoadedSeed& seed);

}  // namespace scenarios
