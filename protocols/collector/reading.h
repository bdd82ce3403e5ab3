// Reading: the settings of a run's readers, and the index by which a store of spans answers their queries.
#pragma once

#include <cstdint>
#include <optional>

#include "protocols/core/facts/query_facts.h"
#include "protocols/core/fingerprint_map.h"
#include "protocols/core/list.h"
#include "protocols/machines/span_store.h"
#include "protocols/tracing/span.h"

namespace collector::inline shipped {

// The spans of each trace that have reached any node. It only spares a node the search through its store, so all nodes
// share it.
class TraceIndex {
 public:
  void Add(const tracing::Batch& batch);
  // Those that `store` has. Null stands for a store that has them all.
  [[nodiscard]] core::List<tracing::SpanSummary> SpansOf(tracing::TraceId trace,
                                                         const machines::SpanStore* store) const;

 private:
  core::FingerprintMap<core::List<tracing::SpanSummary>> traces_;
  core::FingerprintMap<core::None> known_;
};

// A trace that a reader follows.
struct Followed {
  core::LocalTime due{};
  core::LocalTime since{};
  tracing::TraceId trace;
  std::uint32_t node{};  // that is asked next
};

// Chooses the queries of the audit (tools/binding/audit.h). One reader sends them.
class Auditor {
 public:
  struct Query {
    tracing::TraceId trace;
    core::NodeId node{};  // counted among those that take queries
  };
  // Appends the queries that are due, and returns the time until the next call.
  virtual core::Duration TakeDue(core::List<Query>& due) = 0;

 protected:
  ~Auditor() = default;
};

// Each run has its own.
struct Reading {
  facts::ReaderStarted rules;
  core::Duration whole_within{};         // as in core::AnswerPromise
  std::uint32_t followed_per_billion{};  // of the traces
  // A seed file from before 0.6.0 has no audit, and its readers take turns in place of that draw.
  struct Turns {
    std::uint32_t readers = 1;        // the applications with root spans
    core::Duration between_traces{};  // that any of them follows
    core::Duration end{};             // when the last span is emitted
  };
  std::optional<Turns> turns{};
  core::Duration first_pause{};
  core::Duration settle{};
  TraceIndex index{};
  core::List<core::List<Followed>> taken{};     // by node: all its traces, as at their first queries
  core::FingerprintMap<core::None> is_taken{};  // a trace may have several root spans
  Auditor* auditor = nullptr;
  std::optional<core::NodeId> auditing{};  // the first reader that starts
};

// For facts::SpanReturned. It is never 0.
std::uint64_t TimesOf(const tracing::SpanSummary& span);

}  // namespace collector::inline shipped
