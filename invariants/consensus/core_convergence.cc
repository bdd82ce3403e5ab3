// Core convergence: take the entries that any node of the healed core had applied when the closing phase began. At the
// end, every node of the core has them in its log and has applied them. Later commits are exempt, since they may still
// be in flight.
//
// state-machine-safety checks that the applied entries are equal. Together the two invariants show that all states
// converge.
#include <algorithm>
#include <variant>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "invariants/settle_time.h"
#include "invariants/span_arrivals.h"
#include "protocols/core/text.h"

namespace invariants::core_convergence {
namespace {

struct CoreConvergence {
  static constexpr Traits kTraits = kOfHealedCore;
  using OptionalFacts = std::variant<facts::SpanCarried>;
  ByNode<core::Index> applied;  // by each node since it last started
  core::List<core::NodeId> core;
  core::Index owed{};              // every node of the core must reach this index; set when the closing phase begins
  ByNode<core::Index> at_closing;  // `applied` at that time
  SpanArrivals arrivals;
  facts::TimeToSettle settle;

  Ruling On(core::NodeId, const facts::TimeToSettle& f) {
    settle = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::EntryApplied& f) {
    applied[node] = f.index;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SnapshotRestored& f) {
    applied[node] = f.index;
    arrivals.Restore(node);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SpanCarried& /*f*/, const LogViews& logs) {
    arrivals.Carry(node, logs);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::Crashed&) {
    applied[node] = {};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::InCore&) {
    core.push_back(node);
    arrivals.has_healed = true;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::Closing&) {
    for (const core::NodeId node : core) owed = std::max(owed, applied[node]);
    at_closing = applied;
    arrivals.Close();
    return Ruling::Noted();
  }
  std::vector<Ruling> AtEnd(const LogViews& logs) {
    std::vector<Ruling> rulings;
    if (owed == core::Index{}) return rulings;  // no entry was applied
    for (const core::NodeId node : core) {
      if (!logs.IsMember(node)) continue;  // a removed node receives no more entries
      rulings.push_back(Judge(node, logs));
    }
    return rulings;
  }

 private:
  Ruling Judge(core::NodeId node, const LogViews& logs) {
    if (applied[node] < owed) {
      const std::string problem = core::Texts(node, " has applied up to ", applied[node], ", but a healed node was at ",
                                              owed, " long before the end");
      const std::uint64_t done =
          applied[node] > at_closing[node] ? applied[node].value - at_closing[node].value : arrivals.lately[node];
      if (done == 0) return JudgeUnconverged(settle, problem);
      return JudgeSlow(settle, problem, owed.value - applied[node].value, done);
    }
    const LogView& committed = logs.committed();
    if (owed.value > committed.size() || logs[node].Holds(owed, committed.ChainAt(owed))) return Ruling::Fine();
    return Ruling::Broken("the log of ", node, " lacks some of the entries committed up to ", owed,
                          " long before the end");
  }
};

void Accepted(Story& story) {
  story(0, facts::EntryApplied{{2}, {1}, {}});
  story(1, facts::EntryApplied{{2}, {1}, {}});
  story(2, facts::EntryApplied{{1}, {1}, {}});
  story(0, facts::InCore{});
  story(1, facts::InCore{});
  story(0, facts::Closing{});
  story(0, facts::EntryApplied{{3}, {1}, {}});
  story.AtEnd();
}
void Rejected(Story& story) {
  story(0, facts::EntryApplied{{2}, {1}, {}});
  story(1, facts::EntryApplied{{1}, {1}, {}});
  story(0, facts::InCore{});
  story(1, facts::InCore{});
  story(0, facts::Closing{});
  story.AtEnd();
}
REGISTER_INVARIANT("core-convergence", CoreConvergence,
                   "at the end, all healed nodes hold and have applied every entry that one applied well before",
                   "Raft, §5.3: the leader brings every follower up to date", facts::EntryApplied,
                   facts::SnapshotRestored, facts::Crashed, facts::InCore, facts::Closing, facts::TimeToSettle);

}  // namespace
}  // namespace invariants::core_convergence
