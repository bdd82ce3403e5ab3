// The final decision about a trace, and its encoding in a span store's log.
//
// Decisions are sent as an export without spans, in a field that OTLP does not define. So every protocol that
// replicates exports also orders decisions, and needs to be compiled for only one command type.
#pragma once

#include <cstdint>

#include "protocols/core/facts/tier_facts.h"
#include "protocols/core/fingerprint_map.h"
#include "protocols/core/list.h"
#include "protocols/tracing/span.h"

namespace tracing::inline shipped {

struct Decision {
  TraceId trace;
  bool keep{};
  facts::TraceVerdict verdict{};
  std::uint64_t spans{};  // number of distinct spans that the decider knew
  facts::DecisionName name;
};

Batch EncodeDecisions(const core::List<Decision>& decisions);
// Returns an empty list for an export without decisions.
core::List<Decision> DecodeDecisions(const Batch& batch);
bool HasDecisions(const Batch& batch);

// The first proposal for a trace is its decision. Returns the decisions for the traces of `proposals`.
Batch KeepFirstDecisions(const Batch& proposals, core::FingerprintMap<Decision>& decided);

}  // namespace tracing::inline shipped
