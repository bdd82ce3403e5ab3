// Topology: the tiers of collectors between applications and their backend, and how each is configured.
//
// Names and defaults are those of the OpenTelemetry Collector's components. docs/reference/fields.md marks faultline's
// additions.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocols/core/facts/tier_facts.h"
#include "protocols/core/types.h"

namespace collector::inline shipped::tiers {

inline constexpr std::uint32_t kMostMembers = 64;  // per tier, so that a set of members fits in one word
inline constexpr std::uint32_t kMostConsumers = 1000;
inline constexpr core::Duration kSamplerTick = std::chrono::seconds(1);
inline constexpr core::Duration kFirstReconnect = std::chrono::seconds(1);
inline constexpr core::Duration kLongestReconnect = std::chrono::seconds(120);
inline constexpr core::Duration kNoTimeout = std::chrono::minutes(15);  // then Linux ends a silent connection: tcp(7)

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

// The heap that a collector needs for the spans in its memory. docs/development/collector.md has the method.
struct MemoryConfig {
  std::uint32_t span_bytes = 180;
  bool measured = true;               // false: a span costs only `span_bytes`
  std::uint64_t container_limit = 0;  // bytes; 0: none

  std::uint64_t HeapOf(std::uint64_t spans, std::uint64_t encoded_bytes, std::uint64_t pending_traces) const {
    return spans * span_bytes + (measured ? encoded_bytes * 3 / 2 + pending_traces * 700 : 0);
  }
};

struct MemoryLimiterConfig {
  std::uint64_t soft_limit = 0;  // in units of MemoryConfig::span_bytes
  core::Duration check_interval{};
  bool permanent = false;  // refusals must not be retried
  core::Duration retry_after{};
};

struct HeadSamplerConfig {
  enum class Place : std::uint8_t { kFirst, kBeforeBatch, kLast };  // among the processors after the memory limiter
  std::uint32_t share = 0;                                          // of the traces that it keeps, in parts per billion
  std::uint32_t hash_seed = 0;
  Place place = Place::kFirst;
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

// One entry of the Collector's `policies`. `always_sample` is an empty `and`, and `not` is an inverted one.
struct Policy {
  enum class Type : std::uint8_t {
    kAnd,
    kDrop,
    kComposite,
    kProbabilistic,
    kAssumed,  // a condition that is not evaluated, and holds for a given share of the traces
    kLatency,
    kSpanCount,
    kRateLimiting,
    kBytesLimiting,
    kStatusCode,
    kTraceFlags,
    kTraceState,
    kStringAttribute,
    kNumericAttribute,
    kBooleanAttribute,
  };
  Type type{};
  std::uint32_t number = 0;  // unique within the sampler
  bool invert = false;
  std::int64_t min = INT64_MIN;  // of milliseconds, of spans, or of an attribute
  std::int64_t max = INT64_MAX;
  std::string key{};  // or the hash salt
  std::vector<std::string> values{};
  std::uint32_t status_codes = 0;  // a bit for each of OTLP's numbers
  std::uint32_t share = 0;         // parts per billion
  std::uint64_t condition = 0;     // equal assumed conditions hold for the same traces
  std::uint64_t rate = 0;          // per second
  std::uint64_t burst = 0;
  std::uint64_t allocation = 0;  // spans per second, as a part of a composite
  std::vector<Policy> parts{};

  bool Contains(std::int64_t value) const { return min <= value && value <= max; }
};

struct TailSamplingConfig {
  core::Duration decision_wait = std::chrono::seconds(30);
  std::uint32_t num_traces = 50'000;
  std::uint32_t sampled_cache_size = 0;
  std::uint32_t non_sampled_cache_size = 0;
  bool drop_pending_traces_on_shutdown = false;
  bool hand_over = false;
  Policies policies{};
  std::vector<Policy> policy_list{};  // the `drop` policies first
  bool sample_on_first_match = false;
  bool block_on_overflow = false;
  bool span_ingest = false;
  core::Duration wait_after_root{};       // 0: a root does not shorten the wait
  std::uint64_t maximum_trace_bytes = 0;  // 0: unlimited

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
  std::uint32_t multiplier = 1500;                              // thousandths
  std::uint32_t randomization_factor = 500;                     // thousandths

  core::Duration JitterOf(core::Duration interval) const { return interval * randomization_factor / 1000; }
  // An interval that has shrunk to nothing starts again (cenkalti/backoff, NextBackOff).
  core::Duration IntervalAfter(core::Duration interval) const {
    const core::Duration next = std::min(interval / 1000 * multiplier, max_interval);
    return next < std::chrono::milliseconds(1) ? initial_interval : next;
  }
  core::Duration ShortestWait() const {
    const core::Duration least = std::min(initial_interval, IntervalAfter(initial_interval));
    return multiplier > 0 && multiplier <= 1000 ? core::Duration{} : least - JitterOf(least);
  }
  core::Duration LongestWait() const {
    const core::Duration most = std::max(initial_interval, max_interval);
    return most + JitterOf(most);
  }
};

enum class Sizer : std::uint8_t { kRequests, kItems, kBytes };
enum class Transport : std::uint8_t { kGrpc, kHttp };

struct QueueBatchConfig {
  core::Duration flush_timeout = std::chrono::milliseconds(200);
  Sizer sizer = Sizer::kItems;
  std::uint32_t min_size = 8192;
  std::uint32_t max_size = 0;    // 0: unlimited
  bool drops_oversized = false;  // a span that alone exceeds `max_size` bytes; false: it is sent all the same
};

struct QueueConfig {
  std::uint32_t queue_size = 1000;  // in the unit of `sizer`, requests in flight included
  std::uint32_t num_consumers = 10;
  bool persistent = false;
  core::Duration timeout = std::chrono::seconds(5);  // of one attempt
  RetryConfig retry{};
  bool enabled = true;
  Sizer sizer = Sizer::kRequests;
  bool block_on_overflow = false;
  bool wait_for_result = false;
  bool fsync = true;
  std::optional<QueueBatchConfig> batch{};
  Transport transport = Transport::kGrpc;
  bool pick_first = false;
  std::uint64_t max_request_bytes = UINT64_MAX;  // the receivers' limit
  std::uint64_t max_stored_bytes = UINT64_MAX;   // of a persistent queue: with that much, its storage is full
  bool through_service = false;                  // a new connection leads to a receiver that is ready

  bool caller_waits() const { return !enabled || wait_for_result; }
};

inline constexpr core::Duration kHandOverHeartbeat = std::chrono::milliseconds(250);
inline constexpr QueueConfig kHandOverQueue{
    .timeout = 4 * kHandOverHeartbeat,
    .retry = {.initial_interval = kHandOverHeartbeat / 2, .max_interval = 2 * kHandOverHeartbeat},
    .transport = Transport::kHttp};

enum class RoutingKey : std::uint8_t {
  kTrace,
  kService,
  kShard,  // the receivers hand over, and have their own hash of the trace id
};

struct ResolverConfig {
  bool fixed = false;  // the list always has every member
  core::Duration interval = std::chrono::seconds(5);
  core::Duration timeout = std::chrono::seconds(1);
  bool reroute = false;  // a removed member's queued spans go to the others
  RoutingKey routing_key = RoutingKey::kTrace;
  std::vector<std::string> hostnames{};  // of the first members; the others get made-up addresses
  bool new_address = false;              // a member gets one at each restart
  std::uint32_t first_added = 0;         // this node and later ones are listed only from `scale_out_at` on
  core::Duration scale_out_at{};
};

struct ExporterConfig {
  Nodes receivers;
  facts::Destinations destinations = 0;
  QueueConfig queue{};
  std::optional<ResolverConfig> resolver{};  // set for `loadbalancing`, unset for `otlp`
  std::uint32_t regions = 1;                 // of the receivers' tier
  std::optional<QueueConfig> outer{};        // of a balancer, before the members' queues
  bool members_share_file = false;           // their queues are persistent, which the Collector does not support
  bool standby = false;                      // gets only the requests that the exporter before it fails (failover.h)
  bool alternates = false;                   // takes turns with the exporter before it (round_robin.h)
  core::Duration latency{};                  // added to the round trip to its receivers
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
  facts::Destinations destinations = 0;  // of its exporters and its store; only standbys and alternates share one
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
  MemoryConfig memory{};
  core::Duration release_time = std::chrono::microseconds(10);  // of one request, by the last processor
  core::Duration sender_timeout = std::chrono::seconds(10);     // an export's deadline; the default is an SDK's
  std::uint64_t max_export_bytes = UINT64_MAX;                  // of an application
  bool has_service = false;                                     // senders reach it through a Kubernetes Service
  std::vector<HeadSamplerConfig> head_samplers{};

  bool journals_only_queues() const { return !store && !assemble && !hands_over(); }
  bool decides() const { return groupbytrace || tail_sampling || assemble; }
  bool replicates() const { return store && store->replicate; }
  bool hands_over() const { return tail_sampling && tail_sampling->hand_over; }
};

// Applications export to the first tier, and a tier exports to later ones or to the backend.
struct Topology {
  Nodes backend;
  std::vector<Tier> tiers;
  core::Duration longest_outage{};   // of a receiver; it bounds gRPC's back-off
  core::Duration longest_silence{};  // of a kept connection, once its link works again

  std::uint32_t nodes() const { return tiers.back().nodes.first + tiers.back().nodes.count - backend.count; }
  // The destination whose spans a report counts: the backend, or the first store if no tier exports to the backend.
  [[nodiscard]] facts::Destinations MainDestination() const {
    const unsigned all = tiers.front().destinations;
    return static_cast<facts::Destinations>(all & -all);
  }
};

// The tiers' share of one timeout in `settle: "20 timeouts"`. The length of a saved run depends on it.
core::Duration TimeToDrain(const Topology& topology);

// The longest time that a span takes through all tiers once every fault has ended, if no other span is ahead of it.
// Assumes that links lose nothing and that answers arrive within their timeouts. A backlog adds time in proportion to
// the load, but some span then advances within each such period.
core::Duration LongestTransit(const Topology& topology);

}  // namespace collector::inline shipped::tiers
