// Log matching: if two logs hold an entry with the same index and epoch, they
// are equal up to there.
//
// The check is incremental and never walks a log. The first node to append (index, epoch) fixes the chain that every
// other log must have for that entry.
#include <algorithm>

#include "invariants/by_index.h"
#include "invariants/invariant.h"
#include "protocols/core/text.h"

namespace invariants::log_matching {
namespace {

// The chain for each epoch seen at one index.
struct Place {
  Link first;
  core::List<Link> others;  // usually empty

  std::uint64_t& ChainOf(core::Epoch epoch, std::uint64_t chain) {
    if (first.chain == 0) first = {epoch, chain};  // the place was empty; an entry may well have epoch 0
    if (first.epoch == epoch) return first.chain;
    for (Link& link : others) {
      if (link.epoch == epoch) return link.chain;
    }
    return others.emplace_back(Link{epoch, chain}).chain;
  }
};

struct LogMatching {
  static constexpr Traits kTraits = kInCausalOrder;
  ByIndex<Place> places;  // entry i is at i - 1

  Ruling On(core::NodeId node, const facts::EntryAppended& f, const LogViews& logs) {
    const LogView& log = logs[node];
    if (!log.followed) {
      return Ruling::Broken(node, " appended ", f.index, " to a log of ", log.size(), " entries");
    }
    const std::uint64_t chain = log.ChainAt(f.index);
    const std::uint64_t earlier = places.Reach(f.index.value - 1).ChainOf(f.epoch, chain);
    if (earlier == chain) return Ruling::Fine();
    // Raft §5.3 has two properties. Two leaders in one epoch break the first, and a wrong follower breaks the second.
    if (!EndsWith(earlier, f)) {
      return Ruling::Broken(node, " has the entry ", f.index, " of ", f.epoch,
                            ", but an earlier log has another command in that entry");
    }
    return Ruling::Broken(node, " has the entry ", f.index, " of ", f.epoch,
                          ", but its log before that entry differs from an earlier log with the same entry");
  }

  // Whether the log with this chain ends with this entry. The chain before it was seen at the previous index.
  [[gnu::cold, nodiscard]] bool EndsWith(std::uint64_t chain, const facts::EntryAppended& f) const {
    if (f.index.value == 1) return false;
    const Place& previous = places[f.index.value - 2];
    const auto leads_there = [&](const Link& link) { return LogView::Next(link.chain, f) == chain; };
    return leads_there(previous.first) || std::ranges::any_of(previous.others, leads_there);
  }
};

facts::EntryAppended Entry(std::uint64_t index, std::uint64_t epoch, std::uint64_t command) {
  return {{index}, {epoch}, {command, command}};
}

void Accepted(Story& story) {
  story(0, Entry(1, 0, 40));
  story(1, Entry(1, 1, 10));
  story(2, Entry(1, 1, 10));
  story(3, Entry(1, 2, 30));
  story(4, Entry(1, 0, 40));
}
void Rejected(Story& story) {
  story(1, Entry(1, 1, 10));
  story(1, Entry(2, 2, 20));
  story(2, Entry(1, 1, 11));
  story(2, Entry(2, 2, 20));
}
REGISTER_INVARIANT("log-matching", LogMatching,
                   "two logs that hold an entry with the same index and epoch are equal up to that entry",
                   "Raft, Figure 3", facts::EntryAppended);

}  // namespace
}  // namespace invariants::log_matching
