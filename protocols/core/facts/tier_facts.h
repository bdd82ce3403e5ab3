// Facts of the collectors between applications and their backend (docs/collectors/collector-model.md).
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>

#include "protocols/core/facts.h"

namespace facts {

// The final destinations of spans, one bit each: bit 0 is the backend, bit 1+t the store of tier t. A collector must
// deliver each span to all destinations downstream of it, and accounts for each destination separately.
using Destinations = std::uint16_t;
inline constexpr Destinations kBackend = 1;
inline constexpr std::size_t kMostTiers = 8;

// Announced at each start.
struct CollectorStarted {
  std::uint32_t tier{};
  Destinations destinations{};
  bool decides{};                   // it makes decisions about whole traces
  std::uint64_t memory_limit{};     // the number of spans at which it refuses exports; 0: no limit
  core::Duration check_interval{};  // how long it may take to notice the limit
  bool expects_late_spans{};        // of traces that it has declared complete
};
// Promises that every span that this collector acknowledges reaches its destinations.
struct DeliveryPromised {};

// --- custody of spans --------------------------------------------------------------

// This collector holds a copy of the span from now on.
struct SpanAccepted {
  Fingerprint content;
  Destinations destinations{};
  bool acknowledged{};  // false: it was read from disk, or its sender is told to retry
};
// The next hop has acknowledged the copy.
struct SpanForwarded {
  Fingerprint content;
  Destinations destinations{};
  NodeId to{};
};
// The copy has reached this collector's own store.
struct SpanFiled {
  Fingerprint content;
  Destinations destinations{};
  bool repeat{};  // the store treats it as a duplicate of a span that it has
};
// The first five equal those of DropReason.
enum class DiscardReason : std::uint8_t {
  kQueueFull,
  kGaveUp,
  kRejected,
  kShutdown,
  kRefused,
  kCrash,  // never announced: the engine sees it
  kSampledOut,
  kEvicted,          // undecided, to make room for a newer trace
  kEndpointRemoved,  // its queue's receiver left the list of members
  kDuplicate,        // the collector holds an equal copy
  kDiskLost,         // never announced: a store restarts without it
  kTooLarge,         // its request exceeds the size limit of the receiver or of the queue
  kDiskFull,         // a persistent queue could not write it
  kOutOfMemory,      // the process exceeded its container's limit and was killed
};
inline constexpr std::array<std::string_view, 14> kDiscardReasonNames{
    "queue_full", "gave_up",          "rejected",  "shutdown",  "refused",   "crash",     "sampled_out",
    "evicted",    "endpoint_removed", "duplicate", "disk_lost", "too_large", "disk_full", "out_of_memory"};
struct SpanDiscarded {
  Fingerprint content;
  Destinations destinations{};
  DiscardReason reason{};
};
// The contents of the collector's buffers and queues, after each step that may have changed them.
struct CollectorLevel {
  std::uint64_t owed{};       // copies, each counted once for each of its destinations
  std::uint64_t in_memory{};  // copies
  std::uint64_t undecided{};  // copies that wait for a decision about their trace
  std::int64_t queue_room{};  // requests that its fullest queue can still take
  core::LocalTime at{};
  std::uint32_t queue_used{};  // of its fullest queue, in the unit of that queue's `sizer`
  std::uint32_t queue_size{};  // of the same queue; 0: it has no queue
  std::uint64_t memory{};      // bytes
};

// --- retries -------------------------------------------------------------------------

struct ExportAttempted {
  std::uint64_t request{};  // the same for all attempts
  core::LocalTime at{};
  core::Duration least_backoff{};  // the configured minimum
  core::Duration give_up{};        // the configured retry deadline; 0: none
};
enum class ExportOutcome : std::uint8_t { kSuccess, kPartialSuccess, kPermanentError, kRetryableError, kTimeout };
struct AttemptEnded {
  std::uint64_t request{};
  core::LocalTime at{};
  ExportOutcome outcome{};
  core::Duration retry_after{};
};

// --- decisions -----------------------------------------------------------------------

struct DecisionName {
  NodeId decider{};
  std::uint64_t number{};
  bool operator==(const DecisionName&) const = default;
};
// The capacity of a sampler's decision cache, for each kind of decision. Announced at each start.
struct DecisionsCached {
  std::uint32_t sampled{};
  std::uint32_t non_sampled{};
};
// This assembler asks its peers for their parts of the trace.
struct TraceFetched {
  TraceId trace;
};
// This collector has made the decision, or adopts it from its decider.
struct TraceDecided {
  TraceId trace;
  bool keep{};
  DecisionName name;
};
enum class TraceVerdict : std::uint8_t {
  kComplete,   // one tree, and no collector has received a new span of it for a while
  kMalformed,  // no further span can make it a valid tree
  kTimedOut,   // a parent is missing, or spans kept coming
  kUnknown,    // timed out while a collector had not reported its spans
};
// The decision is final and on this collector's disk.
struct TraceFinalized {
  TraceId trace;
  TraceVerdict verdict{};
  std::uint64_t spans{};  // the number of distinct spans that the decider knew
  DecisionName name;
};

// The times of one span of a complete trace, as recorded and as corrected for clock skew. The spans of a trace are
// announced consecutively, ordered by id. A fact with id 0 ends the trace.
struct SpanAdjusted {
  std::uint64_t span{};
  std::uint64_t parent{};
  std::uint64_t recorded_start{}, recorded_end{};
  std::uint64_t start{}, end{};
};

// --- replicated stores ---------------------------------------------------------------

// Announced at each start, before the replica merges the reports on its disk again.
struct ReplicaStarted {};
// A report of a span has been merged into this replica's record of its trace.
struct ReportMerged {
  Fingerprint content;
  std::uint64_t stamp{};  // a hash of the report's stamp
  NodeId stamped_by{};
  Destinations destination{};
  std::uint64_t record{};   // a hash of all fields of the record after the merge
  std::uint64_t reports{};  // the number of reports in the record after the merge
};

// This collector has finished a graceful shutdown before its deadline, and stops now.
struct CollectorDrained {
  bool flushes{};  // false: its configuration drops some spans at every shutdown
};
// This balancer has chosen a member of the next tier by the trace's id.
struct TraceRouted {
  TraceId trace;
  std::uint64_t listed{};     // one bit for each member on its list
  std::uint64_t addresses{};  // a hash of the exporter's identity and its members' addresses
  std::uint32_t member{};
};

// These two say where a span is inside a collector. They prove nothing: the witness (tools/binding/witness/) keeps its
// own accounts of them, with the engine's clock and the scenario's settings.
struct QueueChanged {
  enum class Change : std::uint8_t {
    kOffered,    // a caller wants a place for a request
    kRejected,   // it gets none
    kQueued,     // it gets one, or the request was on disk
    kAttempted,  // a consumer sends a request, which may be merged from several
    kEnded,      // that request is delivered or given up
    kReleased,   // these spans of a queued request have ended as part of a merged one
  };
  Change change{};
  std::optional<DiscardReason> failure{};
  std::uint16_t exporter{}, queue{};  // the queues of a hand-over count as one more exporter
  std::uint64_t request{}, spans{}, bytes{};
  std::uint64_t sequence{};    // of an attempt
  core::LocalTime deadline{};  // of the caller
};

struct ProcessorChanged {
  enum class Change : std::uint8_t {
    kGrouped,      // groupbytrace holds this span
    kUngrouped,    // it releases this trace
    kUndecided,    // this span waits for a decision
    kFollowed,     // this span follows an earlier one
    kHandedOver,   // this undecided trace goes to a peer
    kBatched,      // the batch processor takes this many spans
    kCut,          // it releases this many
    kHeadSampled,  // a probabilistic sampler drops this span, which is discarded next
  };
  Change change{};
  TraceId trace{};
  Fingerprint content{};
  std::uint64_t spans{};
};

using OnlyForWitness = std::variant<QueueChanged, ProcessorChanged>;

using OfTiers = std::variant<CollectorStarted, DeliveryPromised, SpanAccepted, SpanForwarded, SpanFiled, SpanDiscarded,
                             CollectorLevel, ExportAttempted, AttemptEnded, TraceDecided, TraceFinalized, SpanAdjusted,
                             ReplicaStarted, ReportMerged, DecisionsCached, TraceFetched, CollectorDrained, TraceRouted,
                             QueueChanged, ProcessorChanged>;

}  // namespace facts
