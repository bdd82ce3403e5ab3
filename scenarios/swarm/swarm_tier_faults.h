// The faults that a swarm aims at its drawn tiers.
//
// Under arbitrary faults most components may lose spans, so a bug that loses one goes unnoticed. A seed therefore first
// limits its faults, and then draws tiers that promise as much as that limit allows.
#pragma once

#include <cstdint>

#include "scenarios/scenario.pb.h"
#include "scenarios/swarm/swarm_stream.h"

namespace scenarios {

enum class TierFaults : std::uint8_t {
  kNone,      // every span arrives in time
  kDelays,    // no process stops, so memory is as safe as a disk
  kRestarts,  // collectors shut down one by one, with time to flush and to hand over
  kDiskLoss,  // one replica of the last tier loses its disk, or all replicas of one region do
  kAny,
};

struct TierConditions {
  TierFaults faults{};
  bool durable{};            // every tier promises to deliver the spans that it acknowledges
  core::Duration timeout{};  // long enough for an export to the backend

  [[nodiscard]] bool may_stop() const { return faults != TierFaults::kNone && faults != TierFaults::kDelays; }
  [[nodiscard]] bool may_crash() const { return faults == TierFaults::kAny; }
};

// Respects the scenario's own faults and links.
TierConditions DrawTierConditions(Stream& draw, core::Duration timeout, const faultline::scenarios::Scenario& scenario);

// Adds faults for the scenario's tiers, and lists in `swarm.without` the kinds that the rest of the swarm must omit.
void DrawTierFaults(Stream& draw, const TierConditions& conditions, faultline::scenarios::Scenario& scenario);

}  // namespace scenarios
