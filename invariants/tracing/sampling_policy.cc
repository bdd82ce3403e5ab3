// Sampling policy: a decision about a trace is the one that the policies give, and lasts while there is room for it.
// atomic-decision is satisfied by a sampler that drops every trace.
#include "invariants/invariant.h"
#include "protocols/core/facts/witness_facts.h"

namespace invariants::sampling_policy {
namespace {

struct SamplingPolicy {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no policy decided about a trace";

  static Ruling On(core::NodeId node, const facts::DecisionSeen& f) {
    if (f.keep == f.wanted) return Ruling::Fine();
    return Ruling::Broken(node, f.keep ? " keeps" : " does not keep", " the trace ", f.trace, ", but its policies ",
                          f.wanted ? "keep" : "drop", " a trace with the ", f.spans, f.spans == 1 ? " span" : " spans",
                          " that it had");
  }

  static Ruling On(core::NodeId node, const facts::TraceReopened& f) {
    if (f.newer >= f.capacity) return Ruling::Fine();
    return Ruling::Broken(node, " forgot its decision about the trace ", f.trace, " after at most ", f.newer,
                          " newer ones, but has room for ", f.capacity);
  }
};

void Accepted(Story& story) { story(3, facts::DecisionSeen{{0, 1}, true, true, 2}); }
void Rejected(Story& story) { story(3, facts::DecisionSeen{{0, 1}, false, true, 2}); }

REGISTER_INVARIANT("sampling-policy", SamplingPolicy,
                   "each decision equals a separate evaluation of the policies, and is forgotten only for lack of room",
                   "OpenTelemetry Collector contrib, tail sampling (policies, decision_cache)", facts::DecisionSeen,
                   facts::TraceReopened);

}  // namespace
}  // namespace invariants::sampling_policy
