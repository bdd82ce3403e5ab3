// Facts of the readers that query a backend for traces. They hold only queries and answers, so they suit any backend.
#pragma once

#include <cstdint>
#include <variant>

#include "protocols/core/facts/span_facts.h"
#include "protocols/core/fingerprint.h"
#include "protocols/core/needs.h"
#include "protocols/core/types.h"

namespace facts {

// Each reader announces this when it starts, and so before any span is emitted.
struct ReaderStarted {
  core::Duration timeout{};   // a later answer counts as a failure
  core::Duration horizon{};   // as in core::AnswerPromise
  std::uint32_t crashes{};    // likewise
  std::uint32_t members{};    // of the backend: the first nodes
  bool has_reliable_links{};  // without a fault, no query is lost or outlasts its timeout on the way
};
// It follows ReaderStarted, unless the backend promises whole answers only in the end.
struct WholeAnswersPromised {
  core::Duration within{};
};

struct TraceQueried {
  TraceId trace;
  std::uint64_t query{};  // unique for its reader
  core::NodeId node{};
};
// A span of the answer whose QueryAnswered follows.
struct SpanReturned {
  core::Fingerprint content;
  TraceId trace;
  std::uint64_t span{};
  std::uint64_t parent{};
  std::uint64_t times{};  // a checksum of its start and end
};
struct QueryAnswered {
  TraceId trace;  // that was asked for
  std::uint64_t query{};
  core::NodeId node{};
  bool has_failed{};
};

using OfReaders = std::variant<ReaderStarted, WholeAnswersPromised, TraceQueried, SpanReturned, QueryAnswered>;

// The binding of a backend announces these two, for a node that announces nothing itself (protocols/backend/).
// An export has brought the span.
struct SpanReceived {
  core::Fingerprint content;
  std::uint64_t times{};  // as in SpanReturned
};
// A record with the span is durable. No invariant relies on that, but a story tells it.
struct SpanWritten {
  core::Fingerprint content;
};

}  // namespace facts
