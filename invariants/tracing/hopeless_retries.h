// HopelessRetries: a collector's settings may make it fail one request every time, with a retryable error. The request
// is larger than a whole queue, or is for a member whose exporter cannot open a shared file. Its sender rightly retries
// until it gives up. No time to settle allows for that, so work that waits behind such a request is undecided,
// and no campaign tolerates the run.
#pragma once

#include <string>

#include "invariants/invariant.h"
#include "invariants/span_ledger.h"
#include "protocols/core/facts/tier_facts.h"

namespace invariants {

struct HopelessRetries {
  SpanSet turned_away;                      // after the storm
  core::NodeId collector = facts::kNobody;  // that turned a span away again
  bool is_too_large{};

  void On(core::NodeId node, const facts::SpanDiscarded& f, const facts::TimeToSettle& settle, const LogViews& logs) {
    const bool is_hopeless = f.reason == facts::DiscardReason::kTooLarge || f.reason == facts::DiscardReason::kRefused;
    if (!is_hopeless || settle.given == core::Duration{} || turned_away.Mark(logs.ledger().span())) return;
    collector = node;
    is_too_large = f.reason == facts::DiscardReason::kTooLarge;
  }

  [[nodiscard]] Ruling Excuse(Ruling waiting, const std::string& problem) const {
    if (collector == facts::kNobody || !waiting.broken()) return waiting;
    const char* const why = is_too_large ? "is larger than its queue_size" : "its exporters can never take";
    return Ruling::Hopeless(problem + core::Texts(", perhaps because ", collector, " keeps getting a request that ",
                                                  why, "; see sending_queue in traces.tiers"));
  }
};

}  // namespace invariants
