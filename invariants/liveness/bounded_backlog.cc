// Bounded backlog: a node keeps no more for one peer than its configuration allows.
//
// Without a limit, one slow or dead follower fills its leader's memory. A simulated run is too short to run out of
// memory, so only the count shows the bug. The engine samples the counts together with its vitals.
#include <string_view>

#include "invariants/invariant.h"
#include "protocols/core/text.h"

namespace invariants::bounded_backlog {
namespace {

struct BoundedBacklog {
  static constexpr std::string_view kNoOccasion = "no node had a backlog when it was sampled";

  static Ruling On(core::NodeId node, const facts::Backlog& f) {
    if (f.items <= f.limit) return Ruling::Fine();
    return Ruling::Broken(core::Texts(node, " keeps ", f.items, " items for ", f.peer, "; its limit is ", f.limit));
  }
};

void Accepted(Story& story) { story(0, facts::Backlog{.peer = core::NodeId{1}, .items = 4, .limit = 4}); }
void Rejected(Story& story) { story(0, facts::Backlog{.peer = core::NodeId{1}, .items = 5, .limit = 4}); }
REGISTER_INVARIANT("bounded-backlog", BoundedBacklog, "a node keeps no more for one peer than its configuration allows",
                   "etcd raft, flow control (MaxInflightMsgs)", facts::Backlog);

}  // namespace
}  // namespace invariants::bounded_backlog
