// Exactly once: a request is executed at only one log index, and each client's requests are executed in order.
//
// A client numbers its requests and finishes or abandons one before it sends the next. One record per client is
// therefore enough: a later entry must have a higher number. All nodes execute the same log, so the first node to reach
// an index is checked against the whole history. Each later node is checked against its own history since its state
// machine was last restored.
#include <algorithm>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/likely.h"
#include "protocols/core/pool.h"
#include "protocols/core/text.h"

namespace invariants::exactly_once {
namespace {

struct ExactlyOnce {
  static constexpr Traits kTraits = kInCausalOrder;
  struct Execution {
    std::uint64_t sequence{};
    core::Index index;
  };
  using Latest = core::List<Execution>;  // by client

  core::Index front;       // the highest entry whose command was executed
  Latest at_front;         // across all nodes
  ByNode<Latest> by_node;  // since the node's state machine was last reset or restored

  Ruling On(core::NodeId node, const facts::CommandExecuted& f) {
    Execution& own = Of(by_node[node], f.request.client);
    if (f.request.sequence <= own.sequence) return Again(node, f, own);
    own = {f.request.sequence, f.index};
    Execution& latest = Of(at_front, f.request.client);
    const bool repeats = f.request.sequence == latest.sequence && f.index != latest.index;
    const bool late = f.request.sequence < latest.sequence && f.index > front;
    if (repeats || late) return Again(node, f, latest);
    front = std::max(front, f.index);
    if (f.request.sequence > latest.sequence) latest = own;
    return Ruling::Fine();
  }
  Ruling On(core::NodeId node, const facts::SnapshotRestored&) { return Forget(node); }
  Ruling On(core::NodeId node, const facts::Crashed&) { return Forget(node); }

 private:
  static Execution& Of(Latest& latest, core::ClientId client) {
    if (core::Rarely(core::Number(client) >= latest.size())) GrowTo(latest, client);
    return latest[core::Number(client)];
  }
  [[gnu::noinline]] static void GrowTo(Latest& latest, core::ClientId client) {
    latest.resize(core::Number(client) + 1);
  }
  Ruling Forget(core::NodeId node) {
    by_node[node].clear();
    return Ruling::Noted();
  }
  [[gnu::always_inline]] static Ruling Again(core::NodeId node, const facts::CommandExecuted& f,
                                             const Execution& before) {
    return Ruling::Broken(node, " executed ", f.request, " at ", f.index, " after ",
                          core::RequestId{f.request.client, before.sequence}, " at ", before.index);
  }
};

constexpr core::RequestId kFirst{core::ClientId{1}, 1}, kSecond{core::ClientId{1}, 2};

void Accepted(Story& story) {
  for (std::uint32_t node : {1u, 2u}) {
    story(node, facts::CommandExecuted{kFirst, {3}});
    story(node, facts::CommandExecuted{kSecond, {5}});
  }
}
void Rejected(Story& story) {
  story(1, facts::CommandExecuted{kFirst, {3}});
  story(2, facts::CommandExecuted{kFirst, {5}});
}
REGISTER_INVARIANT("exactly-once", ExactlyOnce,
                   "a request is executed at only one log index, and each client's requests are executed in order",
                   "Raft, §8; Ongaro's thesis, §6.3", facts::CommandExecuted, facts::SnapshotRestored, facts::Crashed);

}  // namespace
}  // namespace invariants::exactly_once
