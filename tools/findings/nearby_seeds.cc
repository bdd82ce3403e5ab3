#include "tools/findings/nearby_seeds.h"

#include "tools/findings/recurrence.h"

namespace tools {

bool AreFewNearbySeeds(const Experiment& experiment, std::uint64_t runs, std::uint64_t cost) {
  constexpr std::uint64_t kFewestRuns = 4, kMostRuns = 1'000;
  return runs < kFewestRuns || (runs < kMostRuns && cost < experiment.protocol->efforts.nearby_events);
}

std::optional<std::uint64_t> NearbyViolatingSeed(const Experiment& experiment, std::uint64_t seed,
                                                 const std::string& monitor, std::atomic<bool>* stop) {
  return NearbyFailingSeed(experiment, seed, {monitor}, stop);
}

std::optional<std::uint64_t> NearbyFailingSeed(const Experiment& experiment, std::uint64_t seed,
                                               const Failure& recorded, const std::atomic<bool>* stop,
                                               const std::function<void(std::uint64_t)>& progress) {
  std::uint64_t events = 0;
  for (std::uint64_t i = 1; AreFewNearbySeeds(experiment, i - 1, events) && !(stop != nullptr && *stop); ++i) {
    if (progress) progress(i - 1);
    const absl::StatusOr<sim::Report> report =
        Run(experiment, {.seed = seed + i, .stop = const_cast<std::atomic<bool>*>(stop), .seeks_causes = false});
    if (!report.ok()) return std::nullopt;
    if (IsRecorded(recorded, FailureOf(*report))) return seed + i;
    events += CostOf(*report);
  }
  return std::nullopt;
}

}  // namespace tools
