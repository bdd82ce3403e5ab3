// A store of spans: the state machine that collectors replicate.
//
// A command is one export. Exporters resend unanswered exports, so duplicates are normal (OTLP specification,
// "Duplicate Data"). A span is stored once, and two spans are the same only if resource, scope and every field are
// equal. The span id alone would merge the client's and the server's half of a shared Zipkin span.
//
// An export may carry proposed decisions about traces instead of spans. The first decision for each trace wins, so
// replicas agree on it only under a consensus protocol.
#pragma once

#include <cstdint>

#include "protocols/core/facts.h"
#include "protocols/core/fingerprint_map.h"
#include "protocols/machines/machine.h"
#include "protocols/tracing/decision.h"
#include "protocols/tracing/span.h"

namespace machines::inline shipped {

struct SpanStore {
  using Command = tracing::Batch;
  // The accepted export, for the reply to its sender.
  struct Result {
    tracing::Batch batch;
    std::uint64_t fresh{};  // spans not stored before
  };
  using Fact = std::variant<facts::SpanStored, facts::StoreEmptied>;
  // Deduplicates by content. Sessions would lose spans: a restarted application numbers its exports from 1 again.
  static constexpr bool kIdempotent = true;

  // The location of a span: its export, and its position in that export.
  struct Place {
    std::uint32_t batch{};
    std::uint32_t span{};
  };
  core::List<tracing::Batch> batches;  // those that brought something new
  core::FingerprintMap<Place> spans;
  core::FingerprintMap<tracing::Decision> decisions{};  // by trace

  template <class Announce>
  [[gnu::flatten]] Result Apply(const Command& command, Announce&& announce) {
    if (tracing::HasDecisions(command)) {
      batches.push_back(command);
      return {tracing::KeepFirstDecisions(command, decisions), 0};
    }
    for (const tracing::SpanSummary& span : command.spans()) spans.Prefetch(span.content);
    Result result{command, 0};
    const auto batch = static_cast<std::uint32_t>(batches.size());
    std::uint32_t position = 0;
    for (const tracing::SpanSummary& span : command.spans()) {
      const Place place{batch, position++};
      if (!span.valid || !spans.TryEmplace(span.content, place).second) continue;
      ++result.fresh;
      announce(facts::SpanStored{span.content, {span.trace.high, span.trace.low}, span.id.value, span.parent.value});
    }
    if (result.fresh > 0) batches.push_back(command);
    return result;
  }

  // Every export is its own subject: none replaces another.
  static core::Fingerprint Subject(const Command& command) { return command.fingerprint(); }

  // An export that brought something new.
  using Part = tracing::Batch;
  template <class F>
  void ForEachPart(F&& f) const {
    for (const tracing::Batch& batch : batches) f(batch);
  }
  template <class Announce>
  void Clear(Announce&& announce) {
    *this = {};
    announce(facts::StoreEmptied{});
  }
  template <class Announce>
  void Add(const Part& part, Announce&& announce) {
    Apply(part, announce);
  }
};

static_assert(Divisible<SpanStore> && Convergent<SpanStore>);

}  // namespace machines::inline shipped
