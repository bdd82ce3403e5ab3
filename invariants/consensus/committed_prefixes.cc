// Committed prefixes: of any two nodes' committed logs, one is a prefix of the other.
//
// Each is compared with the longest committed log, which LogViews stores. A longer log must contain all of it, and a
// shorter one must be a prefix of it.
#include <algorithm>

#include "invariants/invariant.h"
#include "protocols/core/text.h"

namespace invariants::committed_prefixes {
namespace {

struct CommittedPrefixes {
  static constexpr Traits kTraits = kInCausalOrder;
  core::Index longest;  // the length of the committed log before the current fact

  Ruling On(core::NodeId node, const facts::Committed& f, const LogViews& logs) {
    const core::Index shared = std::min(f.index, longest);
    longest = core::Index{logs.committed().size()};
    const LogView& log = logs[node];
    if (shared.value == 0 || shared.value > log.size()) return Ruling::Noted();  // see committed-is-durable
    if (log.ChainAt(shared) == logs.committed().ChainAt(shared)) return Ruling::Fine();
    return Ruling::Broken(core::Text(node) + " has committed up to " + core::Text(f.index) +
                          ", but a different log was committed up to " + core::Text(shared) + " before");
  }
  // LogViews stores the logs. Listing this fact excludes Paxos, whose slots may have holes.
  Ruling On(core::NodeId, const facts::LogRecovered&) { return Ruling::Noted(); }
};

facts::EntryAppended Entry(std::uint64_t index, std::uint64_t command) { return {{index}, {1}, {command, command}}; }

void Accepted(Story& story) {
  for (std::uint32_t node : {1u, 2u}) story(node, Entry(1, 10));
  story(1, facts::Committed{{1}, {1}});
  story(2, Entry(2, 20));
  story(2, facts::Committed{{2}, {1}});
}
void Rejected(Story& story) {
  story(1, Entry(1, 10));
  story(1, facts::Committed{{1}, {1}});
  story(2, Entry(1, 11));
  story(2, Entry(2, 20));
  story(2, facts::Committed{{2}, {1}});
}
REGISTER_INVARIANT("committed-prefixes", CommittedPrefixes,
                   "of any two nodes' committed logs, one is a prefix of the other", "etcd, etcdraft.tla, LogInv",
                   facts::Committed, facts::LogRecovered);

}  // namespace
}  // namespace invariants::committed_prefixes
