// The final decision about a trace, and its way through a span store's log.
//
// Decisions travel as an export without spans, in a field that OTLP does not have. So every protocol that replicates
// exports orders them too, and is compiled for one kind of command only.
#pragma once

#include <cstdint>

#include "protocols/core/fingerprint_map.h"
#include "protocols/core/list.h"
#include "protocols/core/tier_facts.h"
#include "protocols/tracing/span.h"

namespace tracing {

struct Decision {
  TraceId trace;
  bool keep{};
  facts::TraceVerdict verdict{};
  std::uint64_t spans{};  // different ones that the decider knew
  facts::DecisionName name;
};

Batch EncodeDecisions(const core::List<Decision>& decisions);
// Empty for any other export.
core::List<Decision> DecodeDecisions(const Batch& batch);
bool HasDecisions(const Batch& batch);

// The first proposal for a trace is its decision. Returns the decisions for the traces of `proposals`.
Batch KeepFirstDecisions(const Batch& proposals, core::FingerprintMap<Decision>& decided);

}  // namespace tracing
