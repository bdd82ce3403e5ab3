// The exporters of a swarm's drawn tiers. Queues are small wherever the tier's promise allows it, so that they fill.
#pragma once

#include <cstdint>

#include "scenarios/swarm/swarm_tier_faults.h"

namespace scenarios {

// Upper bounds for one request. A request that can never fit into a queue would be retried forever.
struct RequestBound {
  static constexpr std::uint32_t kUnknown = 1'000'000;
  std::uint32_t spans = kUnknown;
  std::uint32_t span_bytes = kUnknown;
  bool is_part = false;  // of a request that is retried until all its parts fit into their queues at once
};

// Adds an exporter to a tier whose processors are drawn. `receiver` is null for the backend. Returns the bound of the
// requests that the exporter sends.
RequestBound DrawTierExporter(Stream& draw, const TierConditions& conditions, RequestBound offered,
                              faultline::scenarios::Tier& tier, faultline::scenarios::Tier* receiver);

// May give the tier's only exporter a standby, and a reason to need it: a small queue, or no retries.
void DrawFailover(Stream& draw, faultline::scenarios::Tier& tier);

// Gives more time to the senders of a tier that lets them wait. Otherwise each export could time out just before its
// answer, and the retries would keep the tier overloaded forever.
void ExtendTierTimeouts(core::Duration timeout, faultline::scenarios::Traces& traces);

// Whether other exports go on while one waits for a node of the backend that never answers.
bool CanBypassSilentBackend(const faultline::scenarios::Traces& traces);

}  // namespace scenarios
