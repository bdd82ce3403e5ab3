#include "protocols/collector/tiers/topology.h"

#include <algorithm>

namespace collector::inline shipped::tiers {
namespace {

// Allows for one attempt in flight, and for a minority of receivers that never answer.
core::Duration TimeToExport(const ExporterConfig& exporter) {
  const core::Duration attempt = exporter.queue.timeout + exporter.queue.retry.LongestWait();
  return exporter.resolver ? attempt + exporter.resolver->interval : attempt * (1 + exporter.receivers.count / 2);
}

// Heartbeats find the owner. A span may then go to a stand-in and back, and is grouped again at each.
core::Duration TimeToReachOwner(const Tier& tier) {
  const core::Duration grouping = tier.groupbytrace ? tier.groupbytrace->wait_duration : core::Duration{};
  const core::Duration hop = TimeToExport({.receivers = {}, .queue = tier.forwarding}) + tier.forwarding.timeout;
  return 4 * kHandOverHeartbeat + 2 * (hop + grouping);
}

// Each assembler needs the lease in turn, even to learn of a decision.
core::Duration TimeToPassLease(const AssembleConfig& config, std::uint32_t assemblers) {
  if (config.lease.count() == 0) return {};
  return assemblers * (config.lease + config.fetch_timeout + std::min(config.quiet, config.timeout));
}

// The waits that TimeToExport leaves out, and the successful attempt.
core::Duration TimeOfLastAttempt(const ExporterConfig& exporter) {
  const auto batching = [](const QueueConfig& queue) {
    return queue.batch ? queue.batch->flush_timeout : core::Duration{};
  };
  const core::Duration inner = exporter.queue.timeout + batching(exporter.queue);
  return exporter.outer ? inner + exporter.outer->retry.LongestWait() + batching(*exporter.outer) : inner;
}

// A back-off is 1 s plus 0.6 times the sum of the earlier ones. Jitter may shorten those and lengthen this one.
core::Duration TimeToReconnect(core::Duration outage) {
  return std::min(kFirstReconnect + outage * 3 / 4, kLongestReconnect) * 6 / 5;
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
    for (const ExporterConfig& exporter : tier.exporters)
      slowest = exporter.standby ? slowest + TimeToExport(exporter) : std::max(slowest, TimeToExport(exporter));
    sum += slowest;
  }
  return sum;
}

core::Duration LongestTransit(const Topology& topology) {
  core::Duration sum = TimeToDrain(topology) + topology.longest_silence + TimeToReconnect(topology.longest_outage);
  for (const Tier& tier : topology.tiers) {
    if (tier.tail_sampling) sum += 2 * kSamplerTick * (tier.hands_over() ? 2 : 1);
    if (tier.hands_over()) sum += TimeToReachOwner(tier);
    if (tier.assemble) sum += TimeToPassLease(*tier.assemble, tier.nodes.count);
    core::Duration last_attempt{};
    for (const ExporterConfig& exporter : tier.exporters)
      last_attempt = std::max(last_attempt, TimeOfLastAttempt(exporter));
    sum += last_attempt;
  }
  return sum;
}

}  // namespace collector::inline shipped::tiers
