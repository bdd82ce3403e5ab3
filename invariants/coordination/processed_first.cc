// Processed first: no collector prepares to finalise a trace before all of them have processed it.
#include "invariants/coordination/coordination_view.h"
#include "invariants/node_set.h"
#include "protocols/core/fingerprint_map.h"

namespace invariants::processed_first {
namespace {

struct ProcessedFirst {
  core::FingerprintMap<NodeSet> processed;                      // by trace
  core::FingerprintMap<core::List<core::NodeId>> participants;  // by transaction

  Ruling On(core::NodeId node, const facts::TraceProcessed& f) {
    processed[core::FingerprintOf(f.trace)].Insert(node);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::TransactionBegun& f) {
    participants[core::FingerprintOf(f.id)] = f.participants;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::TransactionPrepared& f) {
    for (const facts::Change& change : f.changes) {
      const NodeSet& done = processed[core::FingerprintOf(change.key)];
      for (const core::NodeId collector : participants[core::FingerprintOf(f.id)]) {
        if (!done.Contains(collector))
          return Ruling::Broken(
              core::Texts(node, " prepares the trace ", change.key, ", which ", collector, " has not processed"));
      }
    }
    return Ruling::Fine();
  }
};

void Tell(Story& story, std::uint64_t second) {
  story(0, facts::TraceProcessed{StoryId(0), 7});
  story(1, facts::TraceProcessed{StoryId(0), second});
  story(0, facts::TransactionBegun{StoryId(0, 2), {}, {core::NodeId{0}, core::NodeId{1}}});
  story(0, facts::TransactionPrepared{StoryId(0, 2), {{7, 1}}});
}
void Accepted(Story& story) { Tell(story, 7); }
void Rejected(Story& story) { Tell(story, 8); }
REGISTER_INVARIANT("processed-first", ProcessedFirst, "a trace is prepared only after every collector has processed it",
                   "Valiant, A Bridging Model for Parallel Computation (a superstep ends with a barrier)",
                   facts::TraceProcessed, facts::TransactionBegun, facts::TransactionPrepared);

}  // namespace
}  // namespace invariants::processed_first
