// Backend: all that the author of a tracing backend needs. docs/collectors/own-backend.md is the guide.
//
// A backend's node is a plain struct with two handlers. This one keeps its spans only in memory:
//
//   struct Node {
//     core::Map<backend::TraceId, backend::Spans> traces;
//
//     void On(const backend::Export& request, auto& env) {
//       for (const backend::Span& span : request.spans) traces[span.trace].push_back(span);
//       env.Acknowledge(request.id);
//     }
//     void On(const backend::Query& query, auto& env) { env.Answer(query.id, traces[query.trace]); }
//   };
//
// It announces no facts, since it is judged by its answers alone. adapter.h has its `env`.
#pragma once

#include <chrono>
#include <compare>
#include <cstdint>
#include <variant>

#include "protocols/core/needs.h"
#include "protocols/core/pool.h"
#include "protocols/core/probes.h"
#include "protocols/core/types.h"
#include "protocols/tracing/span.h"

namespace backend::inline shipped {

using TraceId = tracing::TraceId;
// Two spans are the same if their `content` is equal. Different spans may share an `id`.
using Span = tracing::SpanSummary;
using Spans = core::List<Span>;

// An id is a plain value: a node may keep it, or send it to another node that then answers. A retry of an export at the
// same node has the same id.
struct ExportId {
  core::NodeId node{};  // that got the export
  core::RequestId request{};
  auto operator<=>(const ExportId&) const = default;
};
struct QueryId {
  core::NodeId reader{};
  std::uint64_t number{};
  TraceId trace{};
  auto operator<=>(const QueryId&) const = default;
};

struct Export {
  ExportId id;
  Spans spans;  // of any number of traces
};
struct Query {
  QueryId id;
  TraceId trace;
};

// A backend's `Config` states it with `backend::Promise Promise() const`.
using Promise = core::AnswerPromise;

}  // namespace backend::inline shipped
