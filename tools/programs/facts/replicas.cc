#include "tools/programs/facts/replicas.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "protocols/core/check.h"
#include "protocols/core/quorum.h"

namespace tools::programs {
namespace replicas {
namespace {

constexpr std::uint64_t kLongestFirstSnapshot = 100'000;

template <class Log>
bool Holds(const Log& log, std::uint64_t index, std::uint64_t term) {
  return index == 0 || (index <= log.size() && log[index - 1].term == term);
}

void RequireEntry(std::uint64_t index, std::uint64_t last) {
  if (index <= last) return;
  throw Contradiction{absl::StrCat("its log ends at entry ", last,
                                   "; announce `append` or `snapshot` before any other use of an entry")};
}

Contradiction UnknownLogOf(std::uint32_t node) {
  return {absl::StrCat("the log of n", node, " is unknown, since that node has never said `recovered`")};
}

void RequireNoGap(std::uint64_t index, std::uint64_t last) {
  if (index <= last + 1) return;
  throw Contradiction{absl::StrCat("its log would go from entry ", last, " to entry ", index,
                                   "; announce each entry in between, or the `snapshot` that covers them")};
}

}  // namespace
}  // namespace replicas

void Replicas::OnStart(std::uint32_t node) {
  Replica& replica = replicas_[node];
  replica.life = {.earlier_term = replica.highest_term, .earlier_vote = replica.last_vote};
  if (plan_.all.Has(FactKind::kAppend)) replica.life.recovery = Recovery{};
}

void Replicas::Take(std::uint32_t node, const Statement& statement, Emit emit) {
  Replica& replica = replicas_[node];
  if (replica.life.recovery && statement.kind == FactKind::kRecovered) return EndRecovery(replica, emit);
  if (replica.life.recovery) return NoteRecovering(*replica.life.recovery, statement);
  switch (statement.kind) {
    case FactKind::kTerm:
      return Enter(replica, *statement.term, statement.is_logged, emit);
    case FactKind::kVote:
      Reach(replica, statement, emit);
      return CastVote(replica, {*statement.term, statement.other}, statement.is_logged, emit);
    case FactKind::kLeader:
      Reach(replica, statement, emit);
      return Lead(replica, *statement.term, emit);
    case FactKind::kAppend:
      Reach(replica, statement, emit);
      return Append(replica, statement, emit);
    case FactKind::kTruncate:
      return Truncate(replica, statement.index, emit);
    case FactKind::kSnapshot:
      Reach(replica, statement, emit);
      return Restore(replica, statement.index, *statement.term, emit);
    case FactKind::kCommit:
      // A commit index may begin at 0 and grow, although a snapshot has more (Raft, Figure 2).
      if (std::exchange(replica.life.stated_commit, statement.index) <= statement.index &&
          statement.index < replica.base)
        return;
      return Commit(replica, statement.index, replica.highest_term, emit);
    case FactKind::kApply:
      return Apply(replica, statement, emit);
    case FactKind::kMatch:
      return Match(replica, statement, emit);
    default:
      CHECK(statement.kind == FactKind::kRecovered);
      throw Contradiction{"it has said `recovered` before; say it once after each start"};
  }
}

// --- recovery ---

void Replicas::NoteRecovering(Recovery& recovery, const Statement& statement) {
  if (statement.kind == FactKind::kTerm) {
    recovery.term = *statement.term;
  } else if (statement.kind == FactKind::kVote) {
    recovery.vote = {*statement.term, statement.other};
  } else if (statement.kind == FactKind::kSnapshot) {
    recovery.snapshot = statement.index;
    recovery.snapshot_term = *statement.term;
  } else if (statement.kind == FactKind::kAppend) {
    if (recovery.entries.empty() || statement.index <= recovery.before_entries) {
      recovery.before_entries = statement.index - 1;
      recovery.entries.clear();
    }
    replicas::RequireNoGap(statement.index, recovery.before_entries + recovery.entries.size());
    recovery.entries.resize(statement.index - 1 - recovery.before_entries);
    recovery.entries.push_back({*statement.term, *statement.digest, statement.is_hidden});
  } else {
    throw Contradiction{
        "it has not said `recovered` since its start; first announce the term, vote, snapshot and entries on its disk, "
        R"(and then {"fact":"recovered"})"};
  }
}

// The disk may have more than the node had announced, if it crashed between a sync and its fact.
void Replicas::EndRecovery(Replica& replica, Emit emit) {
  const Recovery disk = std::exchange(replica.life.recovery, std::nullopt).value();
  if (!disk.entries.empty()) replicas::RequireNoGap(disk.before_entries + 1, disk.snapshot);
  const bool is_whole = disk.before_entries == 0 && replicas::Holds(disk.entries, disk.snapshot, disk.snapshot_term);
  Log log = is_whole ? disk.entries : EntriesUpTo(disk.snapshot, disk.snapshot_term);
  while (log.size() < disk.before_entries + disk.entries.size())
    log.push_back(disk.entries[log.size() - disk.before_entries]);
  replica.log = std::move(log);
  replica.base = disk.snapshot;
  replica.is_known = true;
  Enter(replica, disk.term, false, emit);
  if (disk.vote) CastVote(replica, *disk.vote, true, emit);
  TellWholeLog(replica, emit);
  Restore(replica, disk.snapshot, disk.snapshot_term, emit);
}

// --- elections ---

// A server logs a term before it syncs it, so a crash may take that term back.
void Replicas::Enter(Replica& replica, std::uint64_t term, bool is_logged, Emit emit) {
  if (std::exchange(replica.life.term, term) == term) return;
  const bool may_be_lost =
      is_logged && replica.highest_term == replica.life.earlier_term && term < replica.highest_term;
  replica.highest_term = std::max(replica.highest_term, term);
  highest_term_ = std::max(highest_term_, term);
  if (!may_be_lost) emit(facts::EpochEntered{{term}});
}

void Replicas::Reach(Replica& replica, const Statement& statement, Emit emit) {
  if (statement.term > replica.life.term) Enter(replica, *statement.term, statement.is_logged, emit);
}

// `may_repeat`: a vote in a term that an earlier life has reached is no second vote. It was read from the disk, or the
// first one may never have been synced.
void Replicas::CastVote(Replica& replica, Vote vote, bool may_repeat, Emit emit) {
  if (std::exchange(replica.life.vote, vote) == vote) return;
  if (may_repeat && vote.first <= replica.life.earlier_vote) return;
  replica.last_vote = std::max(replica.last_vote.value_or(0), vote.first);
  emit(facts::VoteCast{{vote.first}, vote.second});
}

// Another thread may have announced a later term first. The node no longer leads then.
void Replicas::Lead(Replica& replica, std::uint64_t term, Emit emit) {
  has_elected_ = true;
  if (term == replica.life.term && std::exchange(replica.life.led, term) != term) emit(facts::LeaderElected{{term}});
}

// --- the log ---

void Replicas::Append(Replica& replica, const Statement& statement, Emit emit) {
  const Entry entry{*statement.term, *statement.digest, statement.is_hidden};
  const std::uint64_t index = statement.index;
  replicas::RequireNoGap(index, replica.log.size());
  if (index <= replica.base || (index <= replica.log.size() && replica.log[index - 1].Equals(entry))) return;
  Truncate(replica, index, emit);
  replica.log.push_back(entry);
  emit(facts::EntryAppended{{index}, {entry.term}, entry.digest});
}

void Replicas::Truncate(Replica& replica, std::uint64_t from, Emit emit) {
  from = std::max(from, replica.base + 1);
  if (from > replica.log.size()) return;
  replica.log.resize(from - 1);
  emit(facts::LogTruncated{{from}});
}

// A log that has the snapshot's last entry is kept, and any other is discarded (Raft, Figure 13, steps 6 and 7).
void Replicas::Restore(Replica& replica, std::uint64_t index, std::uint64_t term, Emit emit) {
  if (index == 0) return;
  const bool is_kept = replicas::Holds(replica.log, index, term);
  if (!is_kept) replica.log = EntriesUpTo(index, term);
  replica.base = index;
  if (!is_kept) TellWholeLog(replica, emit);
  // The node that committed its last entry may not have said so, and so the term of that commit is unknown.
  if (index > committed_.size()) Commit(replica, index, highest_term_, emit);
  replica.life.committed = replica.life.applied = index;
  emit(facts::SnapshotRestored{{index}, {term}, core::FingerprintOf(term)});
}

// An index and a term identify all entries up to there (Raft, Figure 3, Log Matching).
Replicas::Log Replicas::EntriesUpTo(std::uint64_t index, std::uint64_t term) const {
  const auto beginning = [index](const Log& log) {
    return Log(log.begin(), log.begin() + static_cast<std::ptrdiff_t>(index));
  };
  if (replicas::Holds(committed_, index, term)) return beginning(committed_);
  for (const Replica& replica : replicas_) {
    if (replicas::Holds(replica.log, index, term)) return beginning(replica.log);
  }
  // A cluster may begin with a snapshot that lists its members.
  if (!has_elected_ && index <= replicas::kLongestFirstSnapshot) {
    Log first(index, {term, {}, true});
    return first;
  }
  throw Contradiction{absl::StrCat("no node has announced an entry ", index, " of term ", term,
                                   ", with which its snapshot ends; give the index and term of that entry")};
}

void Replicas::TellWholeLog(const Replica& replica, Emit emit) const {
  std::uint64_t known = 0;
  while (known < std::min<std::uint64_t>(replica.base, committed_.size()) &&
         replica.log[known].Equals(committed_[known]))
    ++known;
  emit(facts::LogRecovered{{known}});
  for (; known < replica.log.size(); ++known)
    emit(facts::EntryAppended{{known + 1}, {replica.log[known].term}, replica.log[known].digest});
}

// Many libraries count the entries that they begin with as committed, before any other node has started.
void Replicas::Commit(Replica& replica, std::uint64_t index, std::uint64_t term, Emit emit) {
  replicas::RequireEntry(index, replica.log.size());
  if (!has_elected_ || std::exchange(replica.life.committed, index) == index) return;
  if (index > 0) term = std::max(term, replica.log[index - 1].term);
  if (index > committed_.size()) RequireKnownHolders(index, replica.log[index - 1].term);
  while (committed_.size() < index) {
    committed_.push_back(replica.log[committed_.size()]);
    commit_terms_.push_back(term);
  }
  // A node that keeps its commit index on disk may announce it before it has learnt that term again.
  emit(facts::Committed{{index}, {index > 0 ? std::max(term, commit_terms_[index - 1]) : term}});
}

// An entry that seems to lack its majority may be on a node that has told nothing.
void Replicas::RequireKnownHolders(std::uint64_t index, std::uint64_t term) const {
  std::uint32_t holders = 0, unknown = 0, last_unknown = 0;
  for (std::uint32_t node = plan_.first; plan_.Covers(node); ++node) {
    holders += replicas::Holds(replicas_[node].log, index, term) ? 1 : 0;
    unknown += replicas_[node].is_known ? 0 : 1;
    if (!replicas_[node].is_known) last_unknown = node;
  }
  const std::uint32_t majority = core::Majority(plan_.nodes);
  if (holders < majority && holders + unknown >= majority) throw replicas::UnknownLogOf(last_unknown);
}

void Replicas::Apply(Replica& replica, const Statement& statement, Emit emit) {
  const std::uint64_t index = statement.index;
  replicas::RequireEntry(index, replica.log.size());
  if (!has_elected_) {
    for (std::uint64_t at = index; at > 0 && !replica.log[at - 1].is_hidden; --at) replica.log[at - 1].is_hidden = true;
    return;
  }
  if (!plan_.all.Has(FactKind::kCommit) && index > replica.life.committed)
    Commit(replica, index, replica.highest_term, emit);
  for (std::uint64_t at = replica.life.applied; at + 1 < index && replica.log[at].is_hidden; ++at)
    emit(facts::EntryApplied{{at + 1}, {replica.log[at].term}, replica.log[at].digest});
  const Entry& entry = replica.log[index - 1];
  replica.life.applied = index;
  emit(facts::EntryApplied{{index}, {statement.term.value_or(entry.term)}, statement.digest.value_or(entry.digest)});
}

// Only a leader has match indices. A library may keep them after it has stepped down.
void Replicas::Match(Replica& replica, const Statement& statement, Emit emit) {
  if (!replica.life.led || replica.life.led != replica.life.term) return;
  const std::uint32_t follower = core::Number(statement.other);
  if (statement.index > 0 && !replicas_[follower].is_known) throw replicas::UnknownLogOf(follower);
  const std::uint64_t term = *replica.life.term, next = statement.next.value_or(statement.index + 1);
  const std::tuple match(term, statement.index, next);
  if (std::exchange(replica.life.matches[statement.other], match) != match)
    emit(facts::MatchAdvanced{statement.other, {statement.index}, {term}, {next}});
}

}  // namespace tools::programs
