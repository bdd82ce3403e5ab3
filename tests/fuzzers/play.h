// Play: runs a scenario or seed file that a fuzzer generated and the reader accepted.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "tools/running/experiment.h"

namespace fuzzers {

inline constexpr std::uint64_t kMostEvents = 300;
// A run with thousands of nodes is slow, but that is not a bug.
inline constexpr std::uint32_t kMostNodes = 9;
inline constexpr std::uint32_t kMostClients = 20;

// Runs a few events. An exception in the engine becomes kInternal, which no accepted input may cause.
inline void Play(absl::StatusOr<tools::Experiment> prepared, std::uint64_t seed) {
  if (!prepared.ok()) return;
  auto experiment = tools::ForSeed(*prepared, seed);
  if (!experiment.ok()) return;
  sim::Plan& plan = experiment->scenario.plan;
  if (plan.nodes > kMostNodes || plan.workload.clients > kMostClients) return;
  plan.max_events = kMostEvents;
  const auto report = tools::Run(*experiment, {.seed = seed, .trail = true});
  if (absl::IsInternal(report.status())) std::abort();
}

}  // namespace fuzzers
