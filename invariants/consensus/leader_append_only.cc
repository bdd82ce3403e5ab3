// Leader append-only: a leader only appends to its log. It removes no entries while it leads.
#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/text.h"

namespace invariants::leader_append_only {
namespace {

struct LeaderAppendOnly {
  static constexpr Traits kTraits = kInCausalOrder;
  ByNode<core::Epoch> leading;  // 0: the node is not a leader

  Ruling On(core::NodeId node, const facts::LeaderElected& f) {
    leading[node] = f.epoch;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::EpochEntered&) {
    leading[node] = {};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::Crashed&) {
    leading[node] = {};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::EntryAppended&) {
    return leading[node] == core::Epoch{} ? Ruling::Noted() : Ruling::Fine();
  }
  Ruling On(core::NodeId node, const facts::LogTruncated& f) {
    if (leading[node] == core::Epoch{}) return Ruling::Noted();
    return Ruling::Broken(node, ", leader of ", leading[node], ", cut its log at ", f.from);
  }
  // Installing a snapshot replaces the existing log.
  Ruling On(core::NodeId node, const facts::LogRecovered& f) {
    if (leading[node] == core::Epoch{}) return Ruling::Noted();
    return Ruling::Broken(node, ", leader of ", leading[node], ", exchanged its log for another one from ", f.base,
                          " on");
  }
};

void Accepted(Story& story) {
  story(1, facts::LeaderElected{{2}});
  story(1, facts::EntryAppended{{1}, {2}, {}});
  story(1, facts::EpochEntered{{3}});
  story(1, facts::LogTruncated{{1}});
}
void Rejected(Story& story) {
  story(1, facts::EntryAppended{{1}, {1}, {}});
  story(1, facts::LeaderElected{{2}});
  story(1, facts::LogTruncated{{1}});
}
REGISTER_INVARIANT("leader-append-only", LeaderAppendOnly, "a leader never removes or overwrites entries of its log",
                   "Raft, Figure 3", facts::LeaderElected, facts::EpochEntered, facts::Crashed, facts::EntryAppended,
                   facts::LogTruncated, facts::LogRecovered);

}  // namespace
}  // namespace invariants::leader_append_only
