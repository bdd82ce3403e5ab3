// Campaign: one experiment under many seeds, one run per thread. Results are reported in seed order, whatever the
// number of threads.
#pragma once

#include <cstdint>
#include <functional>

#include "sim/report.h"
#include "tools/experiments/experiment.h"
#include "tools/experiments/in_order.h"
#include "tools/experiments/seeds.h"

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
