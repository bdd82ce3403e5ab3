#include "tools/running/campaign.h"

#include <utility>

namespace tools {

CampaignOutcome RunSeeds(const Experiment& experiment, const CampaignOptions& options,
                         const std::function<void(const sim::Report&)>& each, const std::function<void()>& idle) {
  const auto work = [&](std::uint64_t seed) -> absl::StatusOr<sim::Report> {
    sim::RunOptions one = options.run;
    one.seed = seed;
    one.stop = &StopRequested();
    auto report = Run(experiment, one);
    if (StopRequested() && report.ok() && !report->cut_short.empty()) return absl::CancelledError();
    return report;
  };
  const auto hear = [&](const sim::Report& report) { each(report); };
  return DoInOrder<sim::Report>(options.seeds, options.jobs, work, hear, idle);
}

}  // namespace tools
