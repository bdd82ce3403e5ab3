// Looks for a seed file's violation under nearby seeds.
//
// A code change shifts the random draws, while the faults and requests of a seed file stay the same. So a file that no
// longer violates under its own seed is tried with the following seeds. Only fix_check.h shows that it is fixed.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "tools/findings/failure.h"
#include "tools/running/experiment.h"

namespace tools {

// Whether so many runs, which have cost so much (CostOf), are still cheap enough for one more.
bool AreFewNearbySeeds(const Experiment& experiment, std::uint64_t runs, std::uint64_t cost);

// The first seed after `seed` that violates the invariant, among those that are cheap to try.
std::optional<std::uint64_t> NearbyViolatingSeed(const Experiment& experiment, std::uint64_t seed,
                                                 const std::string& monitor, std::atomic<bool>* stop);

// Likewise for the recorded failure (IsRecorded). `progress` gets the number of runs so far.
std::optional<std::uint64_t> NearbyFailingSeed(const Experiment& experiment, std::uint64_t seed,
                                               const Failure& recorded, const std::atomic<bool>* stop,
                                               const std::function<void(std::uint64_t)>& progress = {});

}  // namespace tools
