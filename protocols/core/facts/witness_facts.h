// Facts of a witness: the engine's observations of an application or a collector, beside its configured limits. No node
// announces them (tools/binding/witness/). Times are on the node's own clock, and texts live only during the call.
#pragma once

#include <cstdint>
#include <string_view>
#include <variant>

#include "protocols/core/facts/span_facts.h"
#include "protocols/core/facts/tier_facts.h"

namespace facts {

// --- calls and stored spans --------------------------------------------------------

// The trace context in the headers of a call. Without a valid traceparent, all fields are empty.
struct WireContext {
  TraceId trace;
  std::uint64_t parent{};
  std::uint8_t flags{};
  std::string_view state{};  // empty if it is invalid
};

// This service begins an operation, for a call or for a request that enters the system.
struct CallServed {
  std::uint64_t span{};  // of the operation; 0: it has none
  WireContext context{};
};

// That operation calls another service. A fault may yet damage the headers.
struct CallMade {
  std::uint64_t span{};
  WireContext context{};
  std::string_view own_member{};  // that the service means to put into the tracestate, such as "entry=3"
};

// A span has reached this store, or a sampler that reads it, and its bytes say this.
struct SpanDecoded {
  core::Fingerprint content;  // under which the collectors count it
  std::uint64_t span{};
  WireContext context{};  // without flags
  // The first field that differs from the application's intent; empty: none.
  std::string_view field{}, meant{}, found{};
};

// --- drops, waits and decisions ----------------------------------------------------

// A condition under which a node may give up spans, and how far it is met.
struct LossGround {
  enum class Kind : std::uint8_t {
    kQueueLevel,
    kTraceCount,
    kSize,
    kMemory,
    kRetryTime,  // nanoseconds
    // The others are met or not.
    kPlaceTimeout,
    kFailedAttempt,
    kRetryLimit,
    kPermanentError,
    kInvalidSpan,
    kShutdown,
    kFullDisk,
    kRemovedMember,
    kSetting,
    kFailedExporter,
  };
  Kind kind{};
  std::uint64_t seen{};
  std::uint64_t needed = 1;

  static LossGround If(Kind kind, bool is_met) { return {kind, is_met ? 1U : 0U}; }
};

struct DropSeen {
  DiscardReason reason{};  // as the node states it
  LossGround ground;
  std::uint64_t spans{};
  core::Fingerprint content{};  // of one of them
};

struct RefusalSeen {
  bool permanent{};
  LossGround ground;
};

enum class WaitKind : std::uint8_t {
  kOperation,
  kSchedule,
  kAnswer,
  kBackoff,
  kConsumer,
  kConnection,
  kBatch,
  kGroup,
  kDecision,
};

// A timer may fire late, so the end of a wait is compared only with its minimum.
struct WaitEnded {
  WaitKind kind{};
  core::Duration waited{}, least{};
};

// The node has ended a step, and its next timer is due this long after the wait began.
struct WaitContinues {
  WaitKind kind{};
  core::Duration until{};  // Duration::max(): no timer is set
  core::Duration most{};
};

struct AmountSeen {
  enum class Kind : std::uint8_t {
    kQueue,
    kBatch,
    kConsumers,
    kTraces,
    kSpanReports,
    kAttempts,
    kAttemptsAtOne,
    kHiddenErrors,
    kUnjournaled,
    kNeedlessFailovers,
    kMissedFailovers,
    kFollowersOfForgotten
  };
  Kind kind{};
  std::uint64_t amount{}, most{};
};

struct DecisionSeen {
  TraceId trace;
  bool keep{};
  bool wanted{};  // by the policies, for the spans that the decider had
  std::uint64_t spans{};
};

// A sampler waits for a second decision about this trace.
struct TraceReopened {
  TraceId trace;
  std::uint64_t newer{};     // at most this many traces have entered the memory or cache after it
  std::uint64_t capacity{};  // of that memory or cache
};

// A balancer treats this member as listed or not. The name service has said otherwise for the time `stale`.
struct RouteSeen {
  core::NodeId member{};
  bool listed{};
  core::Duration stale{}, interval{};
};

using OfWitness = std::variant<CallServed, CallMade, SpanDecoded, DropSeen, RefusalSeen, WaitEnded, WaitContinues,
                               AmountSeen, DecisionSeen, TraceReopened, RouteSeen>;

}  // namespace facts
