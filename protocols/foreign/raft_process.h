// RaftProcess: the base class for the wrapper of any Raft library. It provides the disk, a key-value store for the
// library to replicate, and the facts for the Raft and client invariants.
//
// Terms and votes go to the journal and block. The log and snapshots go to one file, in order, and do not block. Facts
// wait for that file, so invariants see a commit only after the entries that were written before it.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "protocols/core/facts.h"
#include "protocols/core/wire.h"
#include "protocols/foreign/node.h"
#include "protocols/foreign/raft_config.h"
#include "protocols/foreign/raft_disk.h"
#include "protocols/machines/key_value.h"
#include "protocols/machines/sessions.h"
#include "protocols/replication/client.h"

namespace foreign {

enum class Role : std::uint8_t { kStopped, kFollower, kCandidate, kLeader };

// The library's own view of its state.
struct RaftState {
  Term term;
  Role role{};
  std::optional<NodeId> leader;
  Index last;    // the last entry of its log in memory
  Index stored;  // the last entry on its disk
  Index commit;
  Index applied;
  Servers servers;
};

// Value forms of the messages of Figures 2 and 13, which a library holds through pointers.
struct AppendEntries {
  Term term;
  Index previous;
  Term previous_term;
  Index commit;
  core::List<Entry> entries;
};
struct InstallSnapshot {
  Term term;
  Snapshot snapshot;
};

// A wrapper's types derive from these, and add `Wrapper`, `Config`, `Message` and `Timer`.
struct RaftTypes {
  using Record = std::variant<TermSet, VoteSet, EntriesAppended, EntriesCut, SnapshotPut>;
  using Fact =
      std::variant<facts::EpochEntered, facts::VoteCast, facts::LeaderElected, facts::LeaderFollowed,
                   facts::LogRecovered, facts::EntryAppended, facts::LogTruncated, facts::MatchAdvanced,
                   facts::Committed, facts::EntryApplied, facts::SnapshotTaken, facts::SnapshotRestored,
                   facts::CommandExecuted, facts::RequestAcknowledged, facts::ValueStored, facts::MembershipAdopted>;
  using Request = replication::Request<machines::KeyValue>;
  using Reply = replication::Reply<machines::KeyValue>;
  using Clients = replication::Clients<machines::KeyValue>;
  using State = RaftState;
  static constexpr std::uint32_t kExtraFiles = 1;
};

template <class P>
class RaftProcess : public Process<P> {
 public:
  using Request = RaftTypes::Request;
  using Reply = RaftTypes::Reply;

  // --- the disk ------------------------------------------------------------------

  // The durable part of the log, and the term and vote as last set.
  const RaftDisk& disk() const { return disk_; }
  template <class R, class Announce>
  void Replay(const R& record, Announce&& announce) {
    disk_.Replay(record, announce);
  }
  // Bootstraps the disk, as an operator would before the run: the first entry makes every node a voter.
  void Install() {
    const std::uint32_t nodes = this->config().nodes;
    disk_.term = {1};
    disk_.entries = {{{1}, Servers{.voters = core::Membership::Of(nodes, nodes).old_voters}}};
  }
  // In `Start`, before the library reads the disk.
  void AnnounceRecovered() {
    Announce(facts::EpochEntered{disk_.term});
    disk_.AnnounceLog([this](const auto& fact) { this->Announce(fact); });
  }
  // False: the disk is full, and nothing was written.
  bool SetTerm(Term term) {
    if (!WriteJournal(TermSet{term})) return false;
    Announce(facts::EpochEntered{term});
    return true;
  }
  bool SetVote(NodeId candidate) {
    if (!WriteJournal(VoteSet{candidate})) return false;
    this->env().Announce(facts::VoteCast{disk_.term, candidate});
    return true;
  }
  // A failed write of a configuration stops the process. A leader uses a new configuration for commits immediately, but
  // invariants learn of it only from a disk.
  void WriteLog(EntriesAppended&& record, typename Process<P>::Done done) {
    const auto configures = [](const Entry& entry) { return std::holds_alternative<Servers>(entry.content); };
    const auto on_failure =
        std::ranges::any_of(record.entries, configures) ? core::OnFailure::kStop : core::OnFailure::kTell;
    this->WriteFile(kLogFile, std::move(record), std::move(done), on_failure);
  }
  template <class R>
  void WriteLog(R&& record, typename Process<P>::Done done = nullptr) {
    this->WriteFile(kLogFile, std::forward<R>(record), std::move(done));
  }
  // Whether any write has failed in this incarnation.
  bool disk_failed() const { return journal_failed_ || this->file_failed(); }

  // --- the store -----------------------------------------------------------------

  Reply Apply(Index index, const Command& command) {
    const auto outcome = store_.sessions.Apply(command.request, {}, 0, index, command.command, store_.values,
                                               [this](const auto& fact) { this->Announce(fact); });
    if (outcome.fresh) Announce(facts::CommandExecuted{command.request, index});
    return outcome.done == nullptr ? Reply{} : Reply{outcome.done->result, outcome.done->index, {}};
  }
  void Answer(core::RequestId id, const Reply& reply) {
    if (reply.result && reply.index > Index{}) Announce(facts::RequestAcknowledged{id, reply.index});
    this->env().Reply(id, reply);
  }
  // Turns an operator's order into a request for the current membership; empty if the order cannot be followed.
  std::optional<Request> RequestFor(const core::Order& order) const {
    return replication::RequestFor<machines::KeyValue>(order, told_.servers.Members(), this->config().Electorate());
  }
  // The answer to an order that was carried out.
  static Reply Obeyed() { return {machines::KeyValue::Result{}, {}, {}}; }
  std::string SaveStore() const { return core::ToWire(store_); }
  // Restores the store from the snapshot on the disk, which the library has read or installed.
  void RestoreStore(std::string_view bytes) {
    if (!core::FromWire(bytes, store_)) Fail("restores a snapshot that is garbage");
    told_.commit = told_.applied = disk_.snapshot.index;
    Announce(facts::SnapshotRestored{disk_.snapshot.index, disk_.snapshot.term, disk_.snapshot.Contents()});
    Announce(disk_.Members());
    store_.values.ForEachPart([this](const auto& part) { this->Announce(facts::ValueStored{part.key, part.value}); });
  }

  // --- facts ---------------------------------------------------------------------

  // Announces the changes since the last call. `entry_at(index)` is an entry of the library's log in memory, or nothing
  // if the library has discarded it.
  template <class EntryAt>
  void AnnounceChanges(RaftState now, EntryAt&& entry_at) {
    // A node may treat the first entry as committed at its start, before invariants have seen the other nodes' logs.
    if (now.commit == Index{1}) now.commit = now.applied = Index{};
    if (now.leader && (now.term != told_.term || now.leader != told_.leader)) {
      elected_with_ = now.last;
      Announce(facts::LeaderFollowed{now.term, *now.leader});
    }
    // Once in a term: a leader may name no leader during a transfer, and go on leading if the transfer fails.
    if (now.term != told_.term || matches_.empty()) matches_.assign(this->config().nodes, Index{});
    // A candidate may win with entries whose write then fails. Invariants see only its disk, so wait for that write.
    if (now.role == Role::kLeader && elected_with_ && now.stored >= *elected_with_) {
      elected_with_.reset();
      Announce(facts::LeaderElected{now.term});
    }
    if (now.commit != told_.commit) Announce(facts::Committed{now.commit, now.term});
    for (Index index = told_.applied + 1; index <= now.applied; ++index) {
      const std::optional<Entry> entry = entry_at(index);
      if (!entry) {
        now.applied = Index{index.value - 1};
        break;
      }
      Announce(facts::EntryApplied{index, entry->term, core::FingerprintOf(entry->content)});
    }
    told_ = now;
  }
  // For a leader, after AnnounceChanges. Announces only increases, because a library may resend entries that a follower
  // has, and forgets the match index of a server that it removes.
  void AnnounceMatch(NodeId follower, Index match) {
    match = std::min(match, told_.stored);  // the leader's own write may yet fail
    if (follower == this->env().self() || match <= matches_[core::Number(follower)]) return;
    matches_[core::Number(follower)] = match;
    Announce(facts::MatchAdvanced{follower, match, told_.term, match + 1});
  }

 private:
  static constexpr std::uint32_t kLogFile = 0;

  struct Store {
    machines::Sessions<machines::KeyValue> sessions;
    machines::KeyValue values;
  };

  template <class F>
  void Announce(F&& fact) {
    this->env().AnnounceAfter(kLogFile, std::forward<F>(fact));
  }
  template <class R>
  bool WriteJournal(const R& record) {
    if (this->env().DiskIsFull()) {
      journal_failed_ = true;
      return false;
    }
    disk_.Replay(record, [](const auto&) {});
    this->env().Write(record);
    return true;
  }

  RaftDisk disk_;
  Store store_;
  RaftState told_;
  core::List<Index> matches_;          // indexed by follower, as announced in this term
  std::optional<Index> elected_with_;  // the end of its log when elected, until the election is announced
  bool journal_failed_ = false;
};

}  // namespace foreign
