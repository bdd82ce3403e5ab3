#include "protocols/collector/tiers/topology.h"

#include <algorithm>

namespace collector::tiers {
namespace {

// Allows for one attempt in flight, and for a minority of receivers that never answer.
core::Duration TimeToExport(const ExporterConfig& exporter) {
  const core::Duration attempt = exporter.queue.timeout + exporter.queue.retry.max_interval * 3 / 2;
  return exporter.resolver ? attempt + exporter.resolver->interval : attempt * (1 + exporter.receivers.count / 2);
}

}  // namespace

core::Duration TimeToDrain(const Topology& topology) {
  core::Duration sum{};
  for (const Tier& tier : topology.tiers) {
    if (tier.groupbytrace) sum += tier.groupbytrace->wait_duration;
    // A trace that is handed over waits again.
    if (tier.tail_sampling) sum += tier.tail_sampling->decision_wait * (tier.hands_over() ? 2 : 1);
    if (tier.assemble) {
      const AssembleConfig& assemble = *tier.assemble;
      sum += 2 * assemble.timeout + assemble.lease + assemble.fetch_timeout * (2 + topology.backend.count);
    }
    if (tier.replicates()) sum += 3 * tier.store->replicate->interval;
    if (tier.batch) sum += tier.batch->timeout;
    if (tier.memory_limiter) sum += tier.memory_limiter->check_interval + tier.memory_limiter->retry_after;
    core::Duration slowest{};
    for (const ExporterConfig& exporter : tier.exporters) slowest = std::max(slowest, TimeToExport(exporter));
    sum += slowest;
  }
  return sum;
}

}  // namespace collector::tiers
