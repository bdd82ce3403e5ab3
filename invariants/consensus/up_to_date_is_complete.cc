// Up to date is complete: a log that could win a vote against the committed log contains all committed entries.
//
// Voters compare logs by the epoch of the last entry, then by length (Raft, §5.4.1). An entry committed in epoch E must
// be in every log that ends in a later epoch, or that ends in E and is long enough. Leader completeness follows from
// this. Here it is checked for all logs, not only those of leaders.
//
// etcdraft.tla instead compares with the last entry of a node that knows of the commit. A correct Raft violates that
// version, since such a node may hold no entry of the committing epoch:
// 1. n1, term 2: x reaches n1 only. n5 wins term 3, appends y at the same index, crashes.
// 2. n1 wins term 4, copies x and its own z to n1 to n3, and so commits both.
// 3. n4 gets x in one message and z in the next. After the first, it knows that x is committed, and its own log ends in
//    term 2. The log of n5 ends in term 3, but lacks x.
//
// So this invariant uses the epoch in which a node learns of the commit, which is the epoch of the leader that reports
// it.
#include "invariants/invariant.h"
#include "protocols/core/pool.h"
#include "protocols/core/text.h"

namespace invariants::up_to_date_is_complete {
namespace {

struct Mark {
  core::Epoch epoch;  // in which the entry was committed
  core::Index index;
  std::uint64_t chain{};
};

struct UpToDateIsComplete {
  static constexpr Traits kTraits = kInCausalOrder;
  core::List<Mark> marks;  // both epochs and indices increase

  // Listing this fact excludes protocols without such votes, where a new leader may fetch the entries that it lacks.
  Ruling On(core::NodeId, const facts::VoteCast&) { return Ruling::Noted(); }
  Ruling On(core::NodeId node, const facts::EntryAppended&, const LogViews& logs) { return Judge(node, logs); }
  Ruling On(core::NodeId node, const facts::Committed& f, const LogViews& logs) {
    if (f.index.value > logs[node].size()) return Ruling::Noted();  // see committed-is-durable
    if (!Remember({f.epoch, f.index, logs[node].ChainAt(f.index)})) return Ruling::Noted();
    std::uint32_t judged = 0;
    for (std::uint32_t other = 0; other < logs.members(); ++other) {
      Ruling ruling = Judge(core::NodeId{other}, logs);
      if (ruling.broken()) return ruling;
      judged += ruling.judged();
    }
    return judged > 0 ? Ruling::Fine(judged) : Ruling::Noted();
  }

 private:
  // Returns false if an existing mark already implies this one.
  bool Remember(const Mark& mark) {
    auto at = marks.end();
    while (at != marks.begin() && (at - 1)->epoch > mark.epoch) --at;
    if (at != marks.begin() && (at - 1)->index >= mark.index) return false;
    // Replace the marks that it implies: the one of its own epoch, and those of later epochs without a higher index.
    auto first = at != marks.begin() && (at - 1)->epoch == mark.epoch ? at - 1 : at;
    while (at != marks.end() && at->index <= mark.index) ++at;
    if (first == at) {
      marks.insert(at, mark);
    } else {
      *first = mark;
      marks.erase(first + 1, at);
    }
    return true;
  }
  // Checks the highest commit that the log is up to date with. Earlier commits are a prefix of that one.
  Ruling Judge(core::NodeId node, const LogViews& logs) const {
    const LogView& log = logs[node];
    if (log.links.empty()) return Ruling::Noted();
    const core::Epoch last = log.links.back().epoch;
    for (auto mark = marks.rbegin(); mark != marks.rend(); ++mark) {
      if (last < mark->epoch || (last == mark->epoch && log.size() < mark->index.value)) continue;
      if (log.Holds(mark->index, mark->chain)) return Ruling::Fine();
      return Ruling::Broken("the log of ", node, " ends at ", core::Index{log.size()}, " with an entry of ", last,
                            ", and lacks the entries committed in ", mark->epoch, " up to ", mark->index);
    }
    return Ruling::Noted();
  }
};

facts::EntryAppended Entry(std::uint64_t index, std::uint64_t epoch, std::uint64_t command) {
  return {{index}, {epoch}, {command, command}};
}

void Accepted(Story& story) {
  story(1, Entry(1, 1, 10));
  story(1, facts::Committed{{1}, {2}});
  story(2, Entry(1, 1, 10));
  story(2, Entry(2, 2, 20));
  story(3, Entry(1, 1, 11));
}
void Rejected(Story& story) {
  story(1, Entry(1, 1, 10));
  story(1, facts::Committed{{1}, {1}});
  story(2, Entry(1, 2, 20));
}
REGISTER_INVARIANT("up-to-date-is-complete", UpToDateIsComplete,
                   "a log that is at least as up to date as a committed entry contains that entry",
                   "Raft, §5.4.1; etcd, etcdraft.tla, MoreUpToDateCorrectInv", facts::VoteCast, facts::EntryAppended,
                   facts::Committed);

}  // namespace
}  // namespace invariants::up_to_date_is_complete
