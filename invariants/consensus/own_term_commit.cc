// Own-term commit: a leader commits by counting copies only of an entry of its own term. Earlier entries commit with
// it.
//
// An entry of an earlier term may be on a majority and still be replaced (Raft, Figure 8). That loss needs two further
// elections, which a run seldom has in the right order. This invariant reports the cause.
#include <cstdint>

#include "invariants/by_node.h"
#include "invariants/invariant.h"

namespace invariants::own_term_commit {
namespace {

struct OwnTermCommit {
  static constexpr Traits kTraits = kBackstop | kInCausalOrder;
  static constexpr std::string_view kNoOccasion = "no leader was the first to announce a commit";

  ByNode<core::Epoch> led;  // the last term
  core::Index furthest;     // the highest committed entry

  Ruling On(core::NodeId node, const facts::LeaderElected& f) {
    led[node] = f.epoch;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::Committed& f, const LogViews& logs) {
    if (f.index <= furthest) return Ruling::Noted();
    furthest = f.index;
    if (led[node] != f.epoch || f.index.value > logs[node].size()) return Ruling::Noted();
    const core::Epoch of_entry = logs[node].links[f.index.value - 1].epoch;
    if (of_entry >= f.epoch) return Ruling::Fine();
    // A leader may announce less than it has counted, and the only voter has no rival.
    const auto backs = [&](core::NodeId one) {
      return one == node || (logs[one].size() > 0 && logs[one].links[logs[one].size() - 1].epoch >= f.epoch);
    };
    if (logs.HasMajority(backs)) return Ruling::Fine();
    return Ruling::Broken(node, ", the leader of ", f.epoch, ", commits ", f.index, " of ", of_entry,
                          " before a majority has an entry of its own term");
  }

  // Listing these facts excludes ZAB and Paxos, whose new leaders commit old entries in other ways.
  Ruling On(core::NodeId /*node*/, const facts::VoteCast& /*f*/) { return Ruling::Noted(); }
  Ruling On(core::NodeId /*node*/, const facts::MatchAdvanced& /*f*/) { return Ruling::Noted(); }
};

void CommitOldEntry(Story& story, bool follower_has_new_one) {
  story(2, facts::LogRecovered{});
  for (const std::uint32_t node : {0U, 1U}) story(node, facts::EntryAppended{{1}, {1}, {}});
  story(0, facts::LeaderElected{{3}});
  story(0, facts::EntryAppended{{2}, {3}, {}});
  if (follower_has_new_one) story(1, facts::EntryAppended{{2}, {3}, {}});
  story(0, facts::Committed{{1}, {3}});
}
void Accepted(Story& story) { CommitOldEntry(story, true); }
void Rejected(Story& story) { CommitOldEntry(story, false); }
REGISTER_INVARIANT("own-term-commit", OwnTermCommit,
                   "a leader commits an entry of an earlier term only after a majority has an entry of its own term",
                   "Raft, §5.4.2 and Figure 8", facts::LeaderElected, facts::Committed, facts::VoteCast,
                   facts::MatchAdvanced);

}  // namespace
}  // namespace invariants::own_term_commit
