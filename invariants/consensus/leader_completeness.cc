// Leader completeness: an entry committed in one epoch is in the log of the leader of every later epoch.
//
// Each new leader is checked against the highest commit of each earlier epoch. A commit that is announced late is
// checked against the leaders elected since. Comparing chains compares the whole prefix.
//
// The invariant lists LogRecovered so that it applies only to logs without holes. In Paxos, phase 1 gives a new leader
// the entries that it lacks.
#include "invariants/by_epoch.h"
#include "invariants/invariant.h"
#include "protocols/core/text.h"

namespace invariants::leader_completeness {
namespace {

struct FurthestCommit {
  core::Index index;
  std::uint64_t chain{};
  core::NodeId node{};
};

struct LeaderCompleteness {
  static constexpr Traits kTraits = kInCausalOrder;
  static constexpr std::string_view kNoOccasion = "no leader was elected after something had been committed";

  ByEpoch<FurthestCommit> commits;
  ByEpoch<core::NodeId> leaders;

  Ruling On(core::NodeId node, const facts::Committed& f, const LogViews& logs) {
    const LogView& log = logs[node];
    if (f.index.value > log.size()) return Ruling::Noted();  // see committed-is-durable
    FurthestCommit& furthest = commits[f.epoch];
    if (f.index > furthest.index) furthest = {f.index, log.ChainAt(f.index), node};
    // A commit that is announced late also binds the leaders elected in the meantime.
    bool judged = false;
    for (const auto& [epoch, leader] : leaders.After(f.epoch)) {
      if (!logs[leader].Holds(f.index, log.ChainAt(f.index))) {
        return Ruling::Broken(node, " of ", f.epoch, " committed up to ", f.index, ", which ", leader, ", leader of ",
                              epoch, ", does not have");
      }
      judged = true;
    }
    return judged ? Ruling::Fine() : Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::LeaderElected& f, const LogViews& logs) {
    leaders[f.epoch] = node;
    for (const auto& [epoch, commit] : commits.entries) {
      if (epoch >= f.epoch) break;
      if (logs[node].Holds(commit.index, commit.chain)) continue;
      return Ruling::Broken(node, " was elected in ", f.epoch, " without the entries up to ", commit.index, " that ",
                            commit.node, " knew to be committed in ", epoch);
    }
    return commits.entries.empty() ? Ruling::Noted() : Ruling::Fine();
  }
  // LogViews stores the logs.
  Ruling On(core::NodeId, const facts::LogRecovered&) { return Ruling::Noted(); }
};

facts::EntryAppended Entry(std::uint64_t index, std::uint64_t command) { return {{index}, {1}, {command, command}}; }

void Accepted(Story& story) {
  for (std::uint32_t node : {1u, 2u}) story(node, Entry(1, 10));
  story(1, facts::Committed{{1}, {1}});
  story(2, facts::LeaderElected{{2}});
}
void Rejected(Story& story) {
  for (std::uint32_t node : {1u, 2u}) story(node, Entry(1, 10));
  story(1, facts::Committed{{1}, {1}});
  story(3, facts::LeaderElected{{2}});
}
REGISTER_INVARIANT("leader-completeness", LeaderCompleteness,
                   "an entry committed in one epoch is in the log of every later epoch's leader", "Raft, Figure 3",
                   facts::Committed, facts::LeaderElected, facts::LogRecovered);

}  // namespace
}  // namespace invariants::leader_completeness
