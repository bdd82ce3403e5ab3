// Topology: the tiers of collectors between applications and their backend, and how each is configured.
//
// Names and defaults are those of the OpenTelemetry Collector's components. docs/collectors.md marks faultline's
// additions.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocols/core/facts/tier_facts.h"
#include "protocols/core/types.h"

namespace collector::inline shipped::tiers {

inline constexpr std::uint32_t kMostMembers = 64;  // per tier, so that a set of members fits in one word
inline constexpr std::uint32_t kMostConsumers = 100;

// Nodes whose numbers are `step` apart.
struct Nodes {
  std::uint32_t first = 0;
  std::uint32_t count = 0;
  std::uint32_t step = 1;

  core::NodeId operator[](std::uint32_t member) const { return core::NodeId{first + member * step}; }
  std::uint32_t MemberOf(core::NodeId node) const { return (core::Number(node) - first) / step; }
  bool Contains(core::NodeId node) const { return MemberOf(node) < count && (*this)[MemberOf(node)] == node; }

  // The nodes of a whole tier that share `node`'s region. Nodes outside the cluster are assigned to regions round-robin
  // (sim/model/network.h).
  Nodes InRegionOf(core::NodeId node, std::uint32_t regions) const {
    return {first + (core::Number(node) + regions - first % regions) % regions, count / regions, regions};
  }
};

struct MemoryLimiterConfig {
  std::uint64_t soft_limit = 0;  // spans
  core::Duration check_interval{};
  bool permanent = false;  // refusals must not be retried
  core::Duration retry_after{};
};

struct GroupByTraceConfig {
  core::Duration wait_duration = std::chrono::seconds(1);
  std::uint32_t num_traces = 1'000'000;
};

// A trace is kept if any policy matches.
struct Policies {
  std::optional<core::Duration> latency{};  // minimum time from the trace's first start to its last end
  bool errors = false;                      // a span has the status ERROR
  std::uint32_t probability = 0;            // parts per billion, by a hash of the trace id
};

struct TailSamplingConfig {
  core::Duration decision_wait = std::chrono::seconds(30);
  std::uint32_t num_traces = 50'000;
  std::uint32_t sampled_cache_size = 0;
  std::uint32_t non_sampled_cache_size = 0;
  bool drop_pending_traces_on_shutdown = false;
  bool hand_over = false;
  Policies policies{};

  bool caches() const { return sampled_cache_size > 0 || non_sampled_cache_size > 0; }
};

struct AssembleConfig {
  core::Duration quiet = std::chrono::seconds(10);
  core::Duration timeout = std::chrono::seconds(60);
  core::Duration fetch_timeout = std::chrono::seconds(1);
  core::Duration max_clock_skew = std::chrono::seconds(1);
  core::Duration lease{};  // if not 0, an unsafe lock of this duration replaces the backend's log
  Policies policies{};
  bool adjust_clocks = false;  // of a complete trace, before the policies see it
  bool late_spans = false;     // spans may arrive after `quiet`; affects only completion-soundness
};

struct BatchConfig {
  std::uint32_t send_batch_size = 8192;
  std::uint32_t send_batch_max_size = 0;  // 0: unlimited
  core::Duration timeout = std::chrono::milliseconds(200);
};

struct RetryConfig {
  bool enabled = true;
  core::Duration initial_interval = std::chrono::seconds(5);
  core::Duration max_interval = std::chrono::seconds(30);
  core::Duration max_elapsed_time = std::chrono::seconds(300);  // 0: never give up
  bool partial_success = false;                                 // retry after a partial success, which OTLP forbids
};

struct QueueConfig {
  std::uint32_t queue_size = 1000;  // requests, those in flight included
  std::uint32_t num_consumers = 10;
  bool persistent = false;
  core::Duration timeout = std::chrono::seconds(5);  // of one attempt
  RetryConfig retry{};
};

inline constexpr core::Duration kHandOverHeartbeat = std::chrono::milliseconds(250);
inline constexpr QueueConfig kHandOverQueue{
    .timeout = 4 * kHandOverHeartbeat,
    .retry = {.initial_interval = kHandOverHeartbeat / 2, .max_interval = 2 * kHandOverHeartbeat}};

struct ResolverConfig {
  bool fixed = false;  // the list always has every member
  core::Duration interval = std::chrono::seconds(5);
  core::Duration timeout = std::chrono::seconds(1);
  bool reroute = false;  // a removed member's queued spans go to the others
};

struct ExporterConfig {
  Nodes receivers;
  facts::Destinations destinations = 0;
  QueueConfig queue{};
  std::optional<ResolverConfig> resolver{};  // set for `loadbalancing`, unset for `otlp`
  std::uint32_t regions = 1;                 // of the receivers' tier
};

struct ReplicateConfig {
  // Which replicas must have an export on disk before it is acknowledged.
  enum class Acks : std::uint8_t {
    kNode,
    kRegion,  // a majority of the region's replicas
    kRemote,  // and a replica of another region, if there is one
  };
  Acks acks = Acks::kRegion;
  core::Duration interval = std::chrono::seconds(1);
  std::uint32_t max_batch = 256;  // updates
  bool last_write_wins = false;   // a known mistake: see trace_records.h
};

struct StoreConfig {
  facts::Destinations destination = 0;
  bool by_span_id = false;  // treat spans with equal ids as duplicates, even if their content differs
  std::optional<ReplicateConfig> replicate{};
};

struct Tier {
  std::string name;
  Nodes nodes;
  std::uint32_t regions = 1;             // above 1 for a regional tier, which has equally many nodes in each
  facts::Destinations destinations = 0;  // of its exporters and its store; no two of those share one
  bool durable = false;                  // announces facts::DeliveryPromised
  bool exporters_stop_first = false;
  std::uint32_t max_span_size = 0;  // bytes; 0: unlimited
  std::optional<MemoryLimiterConfig> memory_limiter;
  std::optional<GroupByTraceConfig> groupbytrace;
  std::optional<TailSamplingConfig> tail_sampling;
  std::optional<AssembleConfig> assemble;
  std::optional<BatchConfig> batch;
  std::vector<ExporterConfig> exporters;
  std::optional<StoreConfig> store;
  QueueConfig forwarding = kHandOverQueue;  // to the owner of a shard
  std::uint32_t occupied_regions = 1;       // how many regions its nodes lie in, even if it is not regional

  bool decides() const { return groupbytrace || tail_sampling || assemble; }
  bool replicates() const { return store && store->replicate; }
  bool hands_over() const { return tail_sampling && tail_sampling->hand_over; }
};

// Applications export to the first tier, and a tier exports to later ones or to the backend.
struct Topology {
  Nodes backend;
  std::vector<Tier> tiers;

  std::uint32_t nodes() const { return tiers.back().nodes.first + tiers.back().nodes.count - backend.count; }
};

// The tiers' share of one timeout in `settle: "20 timeouts"`. The length of a saved run depends on it.
core::Duration TimeToDrain(const Topology& topology);

// The longest time that a span takes through all tiers once every fault has ended, if no other span is ahead of it.
// Assumes that links lose nothing and that answers arrive within their timeouts. A backlog adds time in proportion to
// the load, but some span then advances within each such period.
core::Duration LongestTransit(const Topology& topology);

}  // namespace collector::inline shipped::tiers
