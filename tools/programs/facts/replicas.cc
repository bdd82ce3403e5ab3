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

Misuse UnknownLogOf(std::uint32_t node) {
  return {absl::StrCat("the log of n", node, " is unknown, since that node has never said `recovered`")};
}

void RequireNoGap(std::uint64_t index, std::uint64_t last) {
  if (index <= last + 1) return;
  throw Contradiction{absl::StrCat("its log would go from entry ", last, " to entry ", index,
                                   " without a snapshot of those in between"),
                      "a gap in a log"};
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
  if (statement.kind == FactKind::kAppend) NoteDigest(statement);
  if (replica.life.recovery && statement.kind == FactKind::kRecovered) return EndRecovery(replica, emit);
  if (replica.life.recovery) return NoteRecovering(*replica.life.recovery, statement);
  switch (statement.kind) {
    case FactKind::kTerm:
      if (!statement.is_logged) replica.saved.term = {*statement.term};
      return Enter(replica, *statement.term, statement.is_logged, emit);
    case FactKind::kVote:
      if (!statement.is_logged) replica.saved = {replica.saved.term, {*statement.term}, statement.other};
      Reach(replica, statement, emit);
      return CastVote(replica, {*statement.term, statement.other}, statement.is_logged, emit);
    case FactKind::kLeader:
      Reach(replica, statement, emit);
      if (!replica.life.term) throw Misuse{"it has no term, and the node has announced none since its start"};
      return Lead(replica, statement.term.value_or(*replica.life.term), emit);
    case FactKind::kAppend:
      Reach(replica, statement, emit);
      Append(replica, statement, emit);
      return CommitIfSaved(replica, emit);
    case FactKind::kTruncate:
      return Truncate(replica, statement.index, emit);
    case FactKind::kSnapshot:
      Reach(replica, statement, emit);
      Restore(replica, statement.index, *statement.term, emit);
      return CommitIfSaved(replica, emit);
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
      throw Misuse{"it has said `recovered` before; say it once after each start"};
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
    // Old entries may remain below a snapshot, with a gap after them.
    const bool follows_gap = statement.index > recovery.before_entries + recovery.entries.size() + 1 &&
                             statement.index <= recovery.snapshot + 1;
    if (recovery.entries.empty() || statement.index <= recovery.before_entries || follows_gap) {
      recovery.before_entries = statement.index - 1;
      recovery.entries.clear();
    }
    replicas::RequireNoGap(statement.index, recovery.before_entries + recovery.entries.size());
    recovery.entries.resize(statement.index - 1 - recovery.before_entries);
    recovery.entries.push_back({*statement.term, *statement.digest, statement.is_hidden});
  } else {
    throw Misuse{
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
  if (!trusts_own_entries_) emit(facts::LogComplete{});
  facts::SavedPromises found{{plan_.written.Has(FactKind::kTerm) ? disk.term : 0}, {}};
  if (disk.vote && plan_.written.Has(FactKind::kVote)) found = {found.term, {disk.vote->first}, disk.vote->second};
  emit(facts::PromisesRecovered{std::exchange(replica.saved, found), found});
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
  const std::uint64_t index = statement.index;
  const Entry entry{*statement.term, *statement.digest, statement.is_hidden || index <= replica.life.hidden_until};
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
  if (replica.life.unsaved <= index) replica.life.unsaved = 0;
  if (replica.life.unsaved == 0) replica.life.committed = index;
  replica.life.applied = index;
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
  throw Contradiction{
      absl::StrCat("no node has announced an entry ", index, " of term ", term, ", with which that snapshot ends"),
      "a snapshot of unknown entries"};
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

void Replicas::NoteDigest(const Statement& statement) {
  if (!first_digest_) first_digest_ = statement.digest;
  digests_differ_ = digests_differ_ || statement.digest != first_digest_;
  if (statement.is_hidden) return;
  first_shown_ = std::min(first_shown_, statement.index);
  last_shown_ = std::max(last_shown_, statement.index);
}

// --- commits ---

std::uint32_t Replicas::CountHolders(std::uint64_t index, std::uint64_t term) const {
  return static_cast<std::uint32_t>(
      std::ranges::count_if(replicas_, [&](const Replica& one) { return replicas::Holds(one.log, index, term); }));
}

// A majority of disks is enough for a commit, and it need not include the node's own (Ongaro's thesis, §10.2.1). So its
// disk may lack the entry, or still have the one that it replaces. The fields of `apply` tell if it has used that one.
const Replicas::Replica& Replicas::HolderOf(Replica& replica, std::uint64_t index, const Statement* applied) const {
  if (index <= replica.base || plan_.saves_before_commit) return replica;
  const auto is_meant = [&](const Replica& one) {
    if (index > one.log.size()) return false;
    const Entry& entry = one.log[index - 1];
    return index <= committed_.size() ? entry.Equals(committed_[index - 1])
                                      : CountHolders(index, entry.term) >= core::Majority(plan_.nodes);
  };
  const bool has_own = index <= replica.log.size();
  if (has_own) {
    const Entry& own = replica.log[index - 1];
    const bool names_own = applied != nullptr && (applied->term || applied->digest) &&
                           applied->term.value_or(own.term) == own.term &&
                           applied->digest.value_or(own.digest) == own.digest;
    if (trusts_own_entries_ || names_own || is_meant(replica)) return replica;
  }
  if (const auto holder = std::ranges::find_if(replicas_, is_meant); holder != replicas_.end()) return *holder;
  if (has_own) return replica;
  // The invariants will reject this commit.
  return *std::ranges::max_element(replicas_, {}, [index](const Replica& one) {
    return index <= one.log.size() ? std::pair(one.log[index - 1].term + 1, index)
                                   : std::pair<std::uint64_t, std::uint64_t>(0, one.log.size());
  });
}

void Replicas::RequireEntry(const Replica& holder, std::uint64_t index) const {
  if (index <= holder.log.size()) return;
  if (!plan_.saves_before_commit) RequireKnownHolders(index, 0);
  throw Contradiction{absl::StrCat(plan_.saves_before_commit ? "its log" : "the longest log of any node",
                                   " ends at entry ", holder.log.size()),
                      "an entry beyond the log"};
}

// An entry that seems to lack its majority may be on a node that has told nothing.
void Replicas::RequireKnownHolders(std::uint64_t index, std::uint64_t term) const {
  std::uint32_t unknown = 0, last_unknown = 0;
  for (std::uint32_t node = plan_.first; plan_.Covers(node); ++node) {
    unknown += replicas_[node].is_known ? 0 : 1;
    if (!replicas_[node].is_known) last_unknown = node;
  }
  const std::uint32_t holders = CountHolders(index, term), majority = core::Majority(plan_.nodes);
  if (holders < majority && holders + unknown >= majority) throw replicas::UnknownLogOf(last_unknown);
}

// Many libraries count the entries that they begin with as committed, before any other node has started.
void Replicas::Commit(Replica& replica, std::uint64_t index, std::uint64_t term, Emit emit, const Statement* applied) {
  if (!has_elected_) {
    if (plan_.saves_before_commit) RequireEntry(replica, index);
    replica.life.unsaved = index > replica.log.size() ? index : 0;
    return;
  }
  if (std::exchange(replica.life.committed, index) == index) return;
  // committed-is-durable rejects this, as it does for any protocol.
  if (plan_.saves_before_commit && index > replica.log.size()) emit(facts::Committed{{index}, {term}});
  const Replica& holder = HolderOf(replica, index, applied);
  RequireEntry(holder, index);
  if (index > 0) term = std::max(term, holder.log[index - 1].term);
  if (index > committed_.size()) RequireKnownHolders(index, holder.log[index - 1].term);
  while (committed_.size() < index) {
    committed_.push_back(holder.log[committed_.size()]);
    commit_terms_.push_back(term);
  }
  // A node that keeps its commit index on disk may announce it before it has learnt that term again.
  if (index > 0) term = std::max(term, commit_terms_[index - 1]);
  replica.life.unsaved = &holder == &replica ? 0 : index;
  if (&holder == &replica) return emit(facts::Committed{{index}, {term}});
  emit(facts::CommittedUnsaved{{index}, {term}, core::NodeId{static_cast<std::uint32_t>(&holder - replicas_.data())}});
}

void Replicas::CommitIfSaved(Replica& replica, Emit emit) {
  const std::uint64_t index = replica.life.unsaved;
  if (index == 0 || index > replica.log.size()) return;
  const bool is_told = index == replica.life.committed && index <= committed_.size();  // or it came before any election
  if (is_told && !replica.log[index - 1].Equals(committed_[index - 1])) return;
  replica.life.unsaved = 0;
  if (is_told) emit(facts::Committed{{index}, {std::max(replica.highest_term, commit_terms_[index - 1])}});
}

void Replicas::Apply(Replica& replica, const Statement& statement, Emit emit) {
  const std::uint64_t index = statement.index;
  if (!has_elected_) {
    Commit(replica, std::max(index, replica.life.unsaved), replica.highest_term, emit);
    replica.life.hidden_until = index;
    for (std::uint64_t at = std::min<std::uint64_t>(index, replica.log.size());
         at > 0 && !replica.log[at - 1].is_hidden; --at)
      replica.log[at - 1].is_hidden = true;
    return;
  }
  if (!plan_.all.Has(FactKind::kCommit) && index > replica.life.committed)
    Commit(replica, index, replica.highest_term, emit, &statement);
  const Replica& holder = HolderOf(replica, index, &statement);
  RequireEntry(holder, index);
  const Log& log = holder.log;
  for (std::uint64_t at = replica.life.applied; at + 1 < index && log[at].is_hidden; ++at)
    emit(facts::EntryApplied{{at + 1}, {log[at].term}, log[at].digest});
  const Entry& entry = log[index - 1];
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
