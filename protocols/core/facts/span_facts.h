// Facts of spans. `content` is the fingerprint of resource, scope and span together. Two spans are the same if and only
// if their `content` is equal.
#pragma once

#include <compare>
#include <cstdint>
#include <string>

#include "protocols/core/fingerprint.h"
#include "protocols/core/types.h"

namespace facts {

struct TraceId {
  std::uint64_t high{};
  std::uint64_t low{};
  auto operator<=>(const TraceId&) const = default;
  void AppendTo(std::string& text) const { text += core::ToHex({high, low}); }
};
struct SpanEmitted {
  core::Fingerprint content;
  TraceId trace;
  std::uint64_t span;
  std::uint64_t parent;            // 0: none
  std::uint64_t recorded_start{};  // of a valid span of a recorded trace, in nanoseconds since 1970; otherwise 0
};
enum class DropReason : std::uint8_t {
  kQueueFull,
  kGaveUp,
  kRejected,  // a partial success: this span is invalid
  kShutdown,
  kRefused,  // the whole export was refused, and must not be sent again
};
struct SpanDropped {
  core::Fingerprint content;
  DropReason reason;
};
// How many spans the application believes it holds, queued or in an unanswered export. Announced after every change.
struct ExporterLevel {
  std::uint64_t held;
  bool waits{};              // for the answer to an export
  bool pauses{};             // with `waits`: it backs off, so no attempt is on its way
  bool retried{};            // it has just made another attempt, which a refused connection may already have ended
  core::NodeId receiver{};   // with `waits`: of its last attempt
  std::uint64_t sequence{};  // likewise
};
// The application has received the acknowledgement of this span.
struct SpanConfirmed {
  core::Fingerprint content;
};
// This node's copy of the store is empty, and will be rebuilt.
struct StoreEmptied {};
// A collector acknowledges this span, and so guarantees that it is safe.
struct SpanAcknowledged {
  core::Fingerprint content;
};
struct SpanStored {
  core::Fingerprint content;
  TraceId trace;
  std::uint64_t span;
  std::uint64_t parent;
};
// The true cause of an operation, whatever the headers of its call say.
struct CallOrigin {
  std::uint64_t request{};  // identifies the request that entered the system
  std::uint64_t caller{};   // the id of the calling span; 0: none, or unknown
};
// An application starts a span whose parent is in another application.
struct ChildStarted {
  TraceId trace;
  std::uint64_t span;
  std::uint64_t parent;
  CallOrigin origin{};     // with a caller, this is the only child of the call that has just arrived
  core::WallTime start{};  // the span's timestamp
};

}  // namespace facts
