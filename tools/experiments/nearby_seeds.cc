#include "tools/experiments/nearby_seeds.h"

#include "tools/experiments/verdict.h"

namespace tools {

std::optional<std::uint64_t> NearbyViolatingSeed(const Experiment& experiment, std::uint64_t seed,
                                                 const std::string& monitor, std::atomic<bool>* stop) {
  constexpr std::uint64_t kMostEvents = 500'000;
  const std::uint64_t seeds = experiment.protocol->efforts.nearby_seeds;
  std::uint64_t events = 0;
  for (std::uint64_t i = 1; i <= seeds && events < kMostEvents && !(stop != nullptr && *stop); ++i) {
    const absl::StatusOr<sim::Report> report =
        Run(experiment, {.seed = seed + i, .stop = stop, .extras = {.seeks_causes = false}});
    if (!report.ok()) return std::nullopt;
    if (Violates(*report, monitor)) return seed + i;
    events += report->events;
  }
  return std::nullopt;
}

}  // namespace tools
