// Campaign: one experiment under many seeds, one run per thread. Results are reported in seed order, whatever the
// number of threads.
#pragma once

#include <cstdint>
#include <functional>

#include "sim/report.h"
#include "tools/running/experiment.h"
#include "tools/running/in_order.h"
#include "tools/running/seeds.h"

namespace tools {

struct CampaignOptions {
  SeedRange seeds;
  std::uint32_t jobs = 1;
  sim::RunOptions run{};  // of each run, but for `seed` and `stop`
};

// `each` gets every report, in the calling thread; `idle` is called about ten
// times a second while waiting.
CampaignOutcome RunSeeds(const Experiment& experiment, const CampaignOptions& options,
                         const std::function<void(const sim::Report&)>& each, const std::function<void()>& idle);

}  // namespace tools
