// Membership in log: in an election, a node uses the last membership in its own log, committed or not.
//
// A stale membership does harm only if two disjoint majorities then form. This check needs no such luck. It reports at
// the end of the run, so that a run in which they do form is reported by its consequence.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/pool.h"
#include "protocols/core/text.h"

namespace invariants::membership_in_log {
namespace {

// The membership at `index` of the logs that `chain` identifies.
struct Logged {
  core::Index index;
  std::uint64_t chain{};  // 0: it came from a snapshot or from the configuration
  core::Membership membership;
};

struct MembershipInLog {
  static constexpr Traits kTraits = kInCausalOrder;
  static constexpr std::string_view kNoOccasion = "no election was held";

  struct Stale {
    core::NodeId node{};
    core::Epoch epoch;
    Logged used;
    std::optional<Logged> later;  // empty: the log lacks the entry of `used`
  };

  core::List<Logged> entries;  // of any log, ordered by index
  ByNode<Logged> used;
  std::optional<Stale> stale;  // the first

  Ruling On(core::NodeId node, const facts::MembershipAdopted& f, const LogViews& logs) {
    const LogView& log = logs[node];
    const bool is_in_log = f.index > log.base && f.index.value <= log.size();
    const Logged adopted{f.index, is_in_log ? log.ChainAt(f.index) : 0, f.membership};
    used[node] = adopted;
    if (is_in_log && std::ranges::count(entries, adopted.chain, &Logged::chain) == 0)
      entries.insert(std::ranges::upper_bound(entries, f.index, {}, &Logged::index), adopted);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::VoteCast& f, const LogViews& logs) {
    return f.candidate == node ? Judge(node, f.epoch, logs) : Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::LeaderElected& f, const LogViews& logs) {
    return Judge(node, f.epoch, logs);
  }
  // Limits the invariant to logs that are truncated, and so have no holes.
  static Ruling On(core::NodeId /*node*/, const facts::LogTruncated& /*f*/) { return Ruling::Noted(); }

  [[nodiscard]] std::vector<Ruling> AtEnd() const {
    std::vector<Ruling> rulings;
    if (!stale) return rulings;
    const std::string why =
        stale->later ? core::Texts("its log has the members ", stale->later->membership, " at ", stale->later->index)
                     : "that entry is not in its log";
    rulings.push_back(
        Ruling::Broken(core::Texts("in the election of ", stale->epoch, ", ", stale->node, " used the members ",
                                   stale->used.membership, " of ", stale->used.index, ", but ", why)));
    return rulings;
  }

 private:
  Ruling Judge(core::NodeId node, core::Epoch epoch, const LogViews& logs) {
    if (stale) return Ruling::Noted();
    const LogView& log = logs[node];
    const Logged& own = used[node];
    const auto last = std::find_if(entries.rbegin(), entries.rend(),
                                   [&](const Logged& entry) { return log.Holds(entry.index, entry.chain); });
    // A snapshot may be ahead of the log, but it covers only committed entries.
    const bool lacks = own.chain == 0 ? own.index.value > std::max(log.size(), logs.committed().size())
                                      : own.index > log.base && !log.Holds(own.index, own.chain);
    if (lacks) {
      stale = Stale{node, epoch, own, std::nullopt};
    } else if (last != entries.rend() && last->index > own.index && last->membership != own.membership) {
      stale = Stale{node, epoch, own, *last};
    }
    return Ruling::Fine();
  }
};

// Both n0 and n1 append a change from three voters to four. Only n0 has adopted it so far.
void TellChange(Story& story) {
  for (std::uint32_t node = 0; node < 2; ++node) {
    story(node, facts::MembershipAdopted{{}, core::Membership::Of(3, 4)});
    story(node, facts::EntryAppended{{1}, {1}, {7, 7}});
  }
  story(0, facts::MembershipAdopted{{1}, core::Membership::Of(4, 4)});
}
void Accepted(Story& story) {
  TellChange(story);
  story(1, facts::MembershipAdopted{{1}, core::Membership::Of(4, 4)});
  story(1, facts::LeaderElected{{2}});
  story(0, facts::LogTruncated{{1}});
  story(0, facts::MembershipAdopted{{}, core::Membership::Of(3, 4)});
  story(0, facts::VoteCast{{3}, core::NodeId{0}});
  story.AtEnd();
}
void Rejected(Story& story) {
  TellChange(story);
  story(1, facts::VoteCast{{2}, core::NodeId{1}});
  story.AtEnd();
}
REGISTER_INVARIANT("membership-in-log", MembershipInLog,
                   "in an election, a node uses the last membership in its own log, committed or not",
                   "Raft, §6; Ongaro's thesis, §4.1", facts::MembershipAdopted, facts::VoteCast, facts::LeaderElected,
                   facts::LogTruncated);

}  // namespace
}  // namespace invariants::membership_in_log
