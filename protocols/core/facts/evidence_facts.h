// The witness's evidence about early decisions and repeated work. Like the facts of witness_facts.h, no node announces
// them. They rest on the exports that the network delivered, and not on a node's own account.
#pragma once

#include <cstdint>
#include <variant>

#include "protocols/core/facts/span_facts.h"

namespace facts {

// An assembler has decided about a trace. This is one of the waits that its settings demand before that.
struct DecisionTimed {
  enum class Wait : std::uint8_t {
    kQuiet,        // since a span reached `holder`
    kTimeout,      // since the decider's first span
    kMissingSpan,  // the same, while a parent or a span's end had reached no assembler
    kSilentPeer,   // since the decider asked its peers
  };
  Wait wait{};
  TraceId trace;
  core::NodeId holder{};
  core::Duration waited{}, least{};  // in true time, plus any gain of the holder's clock
};

// This collector has sent an export. Of its spans, this one is closest to its bound. The counts are of the whole tier.
struct SpanSent {
  core::Fingerprint content;
  std::uint64_t received{};
  std::uint64_t sent{};  // without the attempts that failed or timed out
  std::uint64_t most{};
};

// The cluster executes each arrival of an export at most this often. It is supplied like those of promise_facts.h.
struct ExecutionsBounded {
  std::uint64_t per_arrival{};
};

// An export has reached this node of the cluster, and was not refused.
struct ExportArrived {
  core::Fingerprint entry;    // its EntryApplied::command in a replicated log
  core::Fingerprint subject;  // its UpdateIssued::subject in a protocol without a log
};

using OfEvidence = std::variant<DecisionTimed, SpanSent, ExportArrived>;

}  // namespace facts
