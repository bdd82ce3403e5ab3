// Features that a batch of seeds holds on together.
//
// A rare bug needs several unusual settings at once, and independent draws seldom combine them. So most batches hold a
// few features on, and draw the rest as usual. The choice ignores earlier results, so a seed alone identifies its run.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <vector>

#include "protocols/core/chooser.h"
#include "scenarios/swarm/swarm_stream.h"

namespace scenarios {

enum class SwarmFeature : std::uint8_t {
  kSequences,      // short sequences of faults replace the recurring faults
  kStandingFault,  // one node is down, or has a single link, for half of the storm
  kLateCopies,     // most packets arrive again, many timeouts later
  kLowLimits,      // the protocol's sizes and counts are small
  kFiveNodes,      // the fewest with which a minority can be a group
  kChanges,        // of the membership
  kTransfers,      // of the leadership
  kCalmStart,      // sustained harm shows only without faults and orders
};

struct SwarmFeatures {
  static constexpr std::uint64_t kSeedsPerBatch = 4;

  static SwarmFeatures Of(std::uint64_t seed) {
    using enum SwarmFeature;
    // Sequences and low limits find the most, so they count twice.
    constexpr std::array kDrawn{kSequences, kSequences, kStandingFault, kLateCopies, kLowLimits,
                                kFiveNodes, kChanges,   kTransfers,     kLowLimits,  kCalmStart};
    core::Seeded chooser(seed / kSeedsPerBatch);
    Stream draw(chooser, "features");
    SwarmFeatures features;
    features.held.resize(draw.Chance(70) ? 4 : 0);
    for (SwarmFeature& feature : features.held) feature = draw.OneOf(kDrawn);
    // These would leave no calm.
    if (features.Has(kChanges) || features.Has(kTransfers) || features.Has(kLateCopies))
      std::erase(features.held, kCalmStart);
    return features;
  }

  [[nodiscard]] bool Has(SwarmFeature feature) const { return std::ranges::count(held, feature) > 0; }
  [[nodiscard]] bool NeedClients() const {
    using enum SwarmFeature;
    return Has(kChanges) || Has(kTransfers) || Has(kCalmStart);
  }

  std::vector<SwarmFeature> held;
};

}  // namespace scenarios
