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
  core::Duration timeout{};  // a later answer counts as a failure
  core::Duration horizon{};  // as in core::AnswerPromise
  std::uint32_t members{};   // of the backend: the first nodes
  // Lost packets alone do not fail this many queries for a trace in a row.
  std::uint32_t failures_of_proof = 2;
  bool has_patience = true;  // without a fault, no query outlasts its timeout on the way
  // Only an audit of all traces can show that the store is complete, since it is hidden.
  bool needs_audit{};
  core::Duration repairs_within{};  // lost packets may delay a repair for this long
};
// It follows ReaderStarted, unless the backend promises whole answers only in the end.
struct WholeAnswersPromised {
  core::Duration within{};
};

struct TraceQueried {
  TraceId trace;
  std::uint64_t query{};  // unique for its reader
  core::NodeId node{};
  bool is_audit{};  // the queries of one instant for a trace are a round, which goes to several nodes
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

// Never announced, and only selects invariants: it falls silent once a hidden store is beyond its promise.
struct StoreKeepsSpans {};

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
