// Committed in epoch: when a primary commits an entry, a majority holds it and has synchronised with that primary.
//
// Elections compare current epochs before logs. So a copy on a server with an older current epoch does not keep a
// server without the entry from winning. The check reports at the end of the run, so that an entry that was really lost
// is reported as such.
#include <algorithm>
#include <optional>
#include <vector>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/zab_facts.h"
#include "protocols/core/text.h"

namespace invariants::committed_in_epoch {
namespace {

struct CommittedInEpoch {
  static constexpr Traits kTraits = kInCausalOrder;
  struct Premature {
    core::NodeId node{};
    facts::Committed commit;
    core::Duration at{};
  };

  ByNode<core::Epoch> current;
  core::Index committed;               // the highest so far
  std::optional<Premature> premature;  // the first

  Ruling On(core::NodeId node, const facts::CurrentEpochSet& f) {
    current[node] = std::max(current[node], f.epoch);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::Committed& f, const LogViews& logs, core::TrueTime now) {
    if (f.index <= committed || f.index.value > logs.committed().size()) return Ruling::Noted();
    committed = f.index;
    // A primary's facts may wait for its disk. Then a follower announces the commit first, perhaps in a later epoch.
    const core::Epoch epoch = logs.committed().links[f.index.value - 1].epoch;
    const std::uint64_t chain = logs.committed().ChainAt(f.index);
    const bool is_safe =
        logs.HasMajority([&](core::NodeId one) { return current[one] >= epoch && logs[one].Holds(f.index, chain); });
    if (!is_safe && !premature) premature = Premature{node, {f.index, epoch}, now.time_since_epoch()};
    return Ruling::Fine();
  }

  [[nodiscard]] std::vector<Ruling> AtEnd() const {
    std::vector<Ruling> rulings;
    if (!premature) return rulings;
    rulings.push_back(
        Ruling::Broken(core::Texts(premature->node, " committed ", premature->commit.index,
                                   " before a majority held it and had synchronised in ", premature->commit.epoch))
            .With({.nodes = {premature->node}, .cause_at = premature->at}));
    return rulings;
  }
};

void TellCommit(Story& story, std::uint64_t epoch_of_follower) {
  story(2, facts::LogRecovered{});
  story(0, facts::CurrentEpochSet{{2}, core::NodeId{0}});
  story(1, facts::CurrentEpochSet{{epoch_of_follower}, core::NodeId{0}});
  for (const std::uint32_t node : {0U, 1U}) story(node, facts::EntryAppended{{1}, {2}, {}});
  story(0, facts::Committed{{1}, {2}});
  story.AtEnd();
}
void Accepted(Story& story) { TellCommit(story, 2); }
void Rejected(Story& story) { TellCommit(story, 1); }
REGISTER_INVARIANT("committed-in-epoch", CommittedInEpoch,
                   "an entry is committed only when a majority holds it and has synchronised in its epoch or later",
                   "Zab (Junqueira, Reed & Serafini), steps l.2.2 and l.3.2", facts::CurrentEpochSet, facts::Committed);

}  // namespace
}  // namespace invariants::committed_in_epoch
