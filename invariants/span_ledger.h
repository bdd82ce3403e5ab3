// SpanLedger: where each span is on its way through tiers of collectors, and why a copy of it was lost.
//
// A span may have several copies at a time, since a sender keeps its copy until the next hop acknowledges it. The span
// is lost for a destination when no copy is left and none has arrived.
#pragma once

#include <bit>
#include <cstdint>
#include <string>

#include "invariants/node_set.h"
#include "protocols/core/facts/tier_facts.h"
#include "protocols/core/fingerprint_map.h"
#include "protocols/core/list.h"

namespace invariants {

// Calls `f` with each destination of the set.
template <class F>
void ForEachDestination(facts::Destinations set, F f) {
  for (unsigned rest = set; rest != 0; rest &= rest - 1)
    f(static_cast<facts::Destinations>(1U << std::countr_zero(rest)));
}

std::string TraceText(const facts::TraceId& trace);

struct SpanLedger {
  struct Copy {
    core::NodeId at{};
    facts::Destinations destinations{};
    bool filed{};  // in that node's store
  };
  struct Loss {
    core::NodeId at{};
    facts::Destinations destinations{};
    facts::DiscardReason reason{};
  };
  enum class Fate : std::uint8_t { kStored, kInFlight, kSampledOut, kLost };

  struct Span {
    facts::TraceId trace;
    core::List<Copy> copies;
    core::List<Loss> losses;  // oldest first
    facts::Destinations sampled_out{};
    bool in_backend{};

    Fate FateAt(facts::Destinations destination) const;
    // A rejection counts as the last loss: a retry from any other copy would have been rejected too.
    Loss LastLoss(facts::Destinations destination) const;
    // "the span 0f3a… of the trace 41c2… was lost at n4 (crash)"
    std::string DescribeLoss(const core::Fingerprint& content, facts::Destinations destination) const;
  };

  core::FingerprintMap<Span> spans;
  core::List<std::uint64_t> owed;  // spans held by each node, counted as in facts::CollectorLevel
  facts::Destinations all{};
  NodeSet collectors;
  bool last_was_possible = true;  // the result of the last Enter that LogViews called

  std::uint64_t OwedBy(core::NodeId node) const {
    return core::Number(node) < owed.size() ? owed[core::Number(node)] : 0;
  }
  // Zero for a span that no application emitted, which violates hop-conservation.
  facts::TraceId TraceOf(const core::Fingerprint& content) const {
    const Span* span = spans.Find(content);
    return span != nullptr ? span->trace : facts::TraceId{};
  }
  void AppendTo(std::string& text) const { text += std::to_string(spans.size()) + " spans"; }

  // Each returns false if the fact is impossible: no application emitted the span, or the node has no such copy.
  bool Enter(core::NodeId node, const facts::CollectorStarted& f);
  bool Enter(core::NodeId node, const facts::SpanEmitted& f);
  bool Enter(core::NodeId node, const facts::SpanConfirmed& f);
  bool Enter(core::NodeId node, const facts::SpanDropped& f);
  bool Enter(core::NodeId node, const facts::SpanAccepted& f);
  bool Enter(core::NodeId node, const facts::SpanForwarded& f);
  bool Enter(core::NodeId node, const facts::SpanDiscarded& f);
  bool Enter(core::NodeId node, const facts::SpanFiled& f);
  bool Enter(core::NodeId node, const facts::ReportMerged& f);
  bool Enter(core::NodeId node, const facts::SpanStored& f);
  bool Enter(core::NodeId node, const facts::Crashed& f);

 private:
  std::uint64_t& Owed(core::NodeId node);
  void LoseCopiesAt(core::NodeId node);
  Span* Remove(core::NodeId node, const core::Fingerprint& content, facts::Destinations destinations);
};

}  // namespace invariants
