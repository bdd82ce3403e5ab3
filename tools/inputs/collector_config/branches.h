// Branches: which routes of one collector can run in one tier, as a fan-out or as the levels of a failover.
#pragma once

#include <cstddef>
#include <optional>

#include "tools/inputs/collector_config/routes.h"

namespace tools::importing {

bool SharesReceiver(const Route& one, const Route& other);

// Whether the same processors hold or refuse their spans.
bool ProcessesAlike(const Route& one, const Route& other);

// Whether each has its own instance of a batch processor, and the exporter of `one` may make that processor wait.
bool MayStallOwnBatch(const Route& one, const Route& other);

// Whether its last connector is its only `round_robin`, and nothing holds spans after that.
bool EndsInRoundRobin(const Route& route);

// The place of a route in the only failover connector that it passes.
struct FailoverLevel {
  const Component* connector;
  std::size_t level, levels;
};
// Nothing: it passes none or several, or the connector has a queue or a level of several pipelines.
std::optional<FailoverLevel> FailoverLevelOf(const Route& route);

}  // namespace tools::importing
