// ZAB, ZooKeeper's atomic broadcast. Replicates any state machine. The sources:
// - "Zab": Junqueira, Reed & Serafini, "Zab: High-performance broadcast for primary-backup systems", DSN 2011.
// - Zab 1.0, the version in ZooKeeper: Medeiros, "ZooKeeper's atomic broadcast protocol", 2012.
// - "ZKspec": ZooKeeper's TLA+ specification, for the rules that it found missing.
//
// The election only guesses a leader, which then runs three phases. It collects a quorum's epochs and opens a higher
// one (discovery). It makes a quorum's histories equal to its own (synchronisation). Only then does it broadcast.
// Synchronisation, not counting copies, commits the history that the leader inherited.
//
// From discovery on, messages travel in FIFO sessions. A follower that loses its session returns to the election. The
// host holds each message until the writes before it are durable (output commit).
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>

#include "protocols/consensus/zab/election.h"
#include "protocols/consensus/zab/messages.h"
#include "protocols/core/check.h"
#include "protocols/core/env.h"
#include "protocols/core/facts.h"
#include "protocols/core/facts/zab_facts.h"
#include "protocols/core/membership.h"
#include "protocols/core/quorum.h"
#include "protocols/core/variants.h"
#include "protocols/machines/key_value.h"
#include "protocols/machines/machine.h"
#include "protocols/replication/client.h"
#include "protocols/replication/fifo_session.h"
#include "protocols/replication/log.h"
#include "protocols/replication/reads.h"
#include "protocols/replication/replica.h"

namespace zab::inline shipped {

using replication::Unconfirmed;

inline constexpr std::string_view kSummary = "ZAB: a primary broadcasts in order, a quorum logs (ZooKeeper)";

// A server's progress in connecting to its leader and synchronising with it.
enum class Stage : std::uint8_t {
  kApart,         // no connection
  kConnected,     // FOLLOWERINFO was sent
  kAcknowledged,  // ACKEPOCH was sent
  kSyncing,       // the leader's history is being copied to it
  kAnnounced,     // NEWLEADER was sent
  kSynced,        // NEWLEADER was acknowledged
  kServing,       // UPTODATE was sent
};
// The leader's own phase.
enum class Phase : std::uint8_t { kDiscovery, kSynchronisation, kBroadcast };

// A snapshot transfer in progress.
struct Transfer {
  Index index;
  std::uint64_t offset{};   // pieces sent
  std::uint64_t counter{};  // of the snapshot's last transaction, which the log may drop during the transfer
};
// How much of the leader's history a server has been sent.
struct Feed {
  Index initial;  // NEWLEADER is sent after the history up to here
  Index sent;
  Index acked;                 // durable on the server up to here
  Index told;                  // the commit index last sent to it
  core::List<Index> inflight;  // the last index of each PROPOSAL in flight
  std::optional<Transfer> transfer;
};

template <machines::Divisible Machine>
struct NodeOf {
  using Command = typename Machine::Command;
  using Config = zab::Config;
  using Env = core::Env<NodeOf>;
  using Proposal = replication::Proposal<Machine>;
  using Snapshot = replication::Snapshot<Machine>;
  using Clients = replication::Clients<Machine>;
  using Request = replication::Request<Machine>;
  using Reply = replication::Reply<Machine>;

  struct Entry {
    Zxid zxid;
    Proposal proposal;
  };
  // All transactions so far. A prefix may be compacted.
  struct History {
    replication::Log<Entry> log;
    std::uint64_t base_counter{};  // with the log's base_epoch, the zxid of the last compacted transaction

    Index last() const { return log.last(); }
    Zxid At(Index index) const { return index == log.base ? Zxid{log.base_epoch, base_counter} : log[index].zxid; }
    void DropUpTo(Index index, const Zxid& zxid) {
      if (index <= log.base) return;
      log.DropUpTo(index, zxid.epoch);
      base_counter = zxid.counter;
    }
    // A copy of the history as DropUpTo would leave it.
    History After(Index index, const Zxid& zxid) const {
      return index <= log.base ? *this : History{log.After(index, zxid.epoch), zxid.counter};
    }
  };

  // A chunk of a snapshot, for a server whose history ends before our log begins.
  struct Snap {
    Stamp stamp;
    std::uint64_t counter{};  // of its last transaction
    replication::Chunk<Machine> chunk;
  };
  // Transactions to log, and the commit index.
  struct Propose {
    Stamp stamp;
    Index prev;  // the index before the first entry
    core::List<Entry> entries;
    Index commit;
  };
  // Committed transactions, for an observer.
  struct Inform {
    Stamp stamp;
    Index prev;
    core::List<Entry> entries;
    Index commit;
  };
  // REQUEST: a client request that a follower or an observer forwards to the leader.
  struct Forward {
    Stamp stamp;
    Proposal proposal;
  };
  // Sent to ourselves. Arrives once the transactions that the snapshot covers are durable here.
  struct SnapshotDue {};
  // The messages that travel in sessions.
  using Content = std::variant<FollowerInfo, LeaderInfo, AckEpoch, Diff, Trunc, Snap, NewLeader, AckNewLeader, UpToDate,
                               Propose, Ack, Commit, Inform, Forward, Refused, Sync, Synced>;
  using Message = core::JoinVariants<std::variant<Notification, Closed, Ping, Pong, Logged, SnapshotDue>, Content>;
  using Session = replication::FifoSession<Content>;

  // The node's incarnation number, which keeps connection names unique across restarts.
  struct Booted {
    std::uint32_t life{};
  };
  struct Accepted {
    Epoch epoch;
  };
  struct Entered {
    Epoch epoch;
  };
  struct Appended {
    Entry entry;
  };
  struct Truncated {
    Index from;
  };
  // The whole durable state.
  struct Checkpoint {
    static constexpr bool kCheckpoint = true;
    Booted booted;
    Accepted accepted;
    Entered entered;
    Snapshot snapshot;
    History history;
  };
  using Record = std::variant<Booted, Accepted, Entered, Appended, Truncated, Checkpoint>;

  using Fact =
      core::JoinVariants<std::variant<facts::EpochEntered, facts::LeaderElected, facts::LeaderFollowed,
                                      facts::EntryAppended, facts::LogTruncated, facts::LogRecovered,
                                      facts::MatchAdvanced, facts::Committed, facts::MembershipAdopted,
                                      facts::CurrentEpochSet, facts::TransactionBroadcast, facts::TransactionDelivered>,
                         replication::Facts<Machine>>;
  enum class Timer : std::uint8_t { kNotify, kSettle, kTick };

  struct Following {
    NodeId leader{};
    Stage stage = Stage::kConnected;
    Session session;
    Epoch epoch;             // the leader's, once LeaderInfo has arrived
    std::uint32_t silent{};  // ticks since the last message from the leader
    std::optional<replication::Arriving<Machine>> arriving;
  };
  // The leader's state for one server. The leader's own element tracks its durable history.
  struct Learner {
    Stage stage = Stage::kApart;
    Session session;
    Epoch accepted;   // its accepted epoch when it connected
    bool promised{};  // it promised our epoch to us and to no other leader; survives a reconnection
    Outline outline;
    Feed feed;
    std::uint32_t silent{};  // ticks since the last message from it
    std::uint64_t round{};   // the last ping that it has answered
    std::uint64_t resent{};  // the last ping before the latest chance to resend
  };
  struct Leading {
    replication::EndName reign;  // a unique name for this leadership
    Phase phase = Phase::kDiscovery;
    Epoch epoch;             // 0: not chosen yet
    std::uint32_t age{};     // ticks without a quorum
    std::uint64_t rounds{};  // ping rounds begun so far
    core::List<Learner> learners;
    core::List<Unconfirmed> reads;  // ordered by round
  };

  // Durable: changed only by Replay.
  std::uint32_t life{};
  Epoch accepted_epoch;  // the last NEWEPOCH that it has acknowledged
  Epoch current_epoch;   // the last NEWLEADER; at most accepted_epoch
  History history;
  Snapshot snapshot;  // covers the history up to its index, which is at least the log's base
  // Volatile.
  std::uint32_t names{};  // the number of names issued in this incarnation
  Ballot ballot;
  std::variant<Looking, Following, Leading> role;
  Index commit;  // known to be committed; at most the end of the history
  replication::Replica<Machine> replica;
  replication::Reads<Machine> reads;
  std::optional<Snapshot> taken;  // waits for SnapshotDue

  void Start(Env& env) {
    Persist(Booted{life + 1}, env);
    commit = snapshot.index;
    env.Announce(facts::EpochEntered{accepted_epoch});
    env.Announce(facts::CurrentEpochSet{current_epoch, std::nullopt});
    env.Announce(facts::MembershipAdopted{Index{}, MembershipOf(env)});
    AnnounceHistory(env);
    if (snapshot.index > Index{}) replica.Restore(snapshot, env);
    Look(env);
  }

  void Replay(const Booted& record) { life = record.life; }
  void Replay(const Accepted& record) { accepted_epoch = record.epoch; }
  void Replay(const Entered& record) { current_epoch = record.epoch; }
  void Replay(const Appended& record) { history.log.Append(record.entry); }
  void Replay(const Truncated& record) { history.log.CutFrom(record.from); }
  void Replay(const Checkpoint& record) {
    Replay(record.booted);
    Replay(record.accepted);
    Replay(record.entered);
    snapshot = record.snapshot;
    history = record.history;
  }

  // Reports the messages in flight to each other node.
  template <class F>
  void ForEachBacklog(const Config& config, F&& f) const {
    const auto* leader = std::get_if<Leading>(&role);
    for (std::uint32_t node = 0; leader != nullptr && node < leader->learners.size(); ++node)
      f(facts::Backlog{NodeId{node}, leader->learners[node].feed.inflight.size(), config.max_inflight});
  }

  // Hashes the durable fields, so that a test can check that recovery restores them.
  core::Fingerprint DurableFingerprint() const {
    core::Fingerprint fingerprint;
    core::Absorb(fingerprint, life);
    core::Absorb(fingerprint, accepted_epoch);
    core::Absorb(fingerprint, current_epoch);
    core::Absorb(fingerprint, history);
    core::Absorb(fingerprint, snapshot);
    return fingerprint.Finished();
  }

  void On(Timer timer, Env& env) {
    switch (timer) {
      case Timer::kNotify:
        if (ballot.silent.GivesIn(env.config().init_limit)) return Look(env);
        env.Arm(Timer::kNotify, OneTick(env));
        return NotifyAll(env);  // repeats lost notifications, and reaches servers that have restarted
      case Timer::kSettle:
        return Decide(env);
      case Timer::kTick:
        env.Arm(Timer::kTick, OneTick(env));
        return std::holds_alternative<Leading>(role) ? LeaderTicks(env) : FollowerTicks(env);
    }
  }

  // --- phase 0: election (FastLeaderElection) ----------------------------------------------

  void On(NodeId from, const Notification& m, Env& env) {
    auto* looking = std::get_if<Looking>(&role);
    if (looking == nullptr) {
      if (m.state == State::kLooking) env.Send(from, OurNotification());
      return;
    }
    // Observers send and receive notifications, but they neither vote nor get votes.
    if (!IsVoter(from, env) || !IsVoter(m.vote.leader, env)) return;
    if (m.state != State::kLooking) {
      const NodeId leader = m.vote.leader;
      looking->Record(Outcome{from, m.state, leader});
      if (looking->IsEstablished(leader, env.self(), env.config().Voters())) return Join(leader, m.round, env);
      if (m.round != ballot.round) return;
    } else if (m.round < ballot.round) {
      env.Send(from, OurNotification());  // its vote does not count until it enters our round
      return;
    } else if (m.round > ballot.round) {
      ballot.round = m.round;
      looking->BeginRound();
      Support(OwnVote(env) < m.vote && !ballot.silent.Ignores(m.vote) ? m.vote : OwnVote(env), env);
    } else if (ballot.vote < m.vote && !ballot.silent.Ignores(m.vote)) {
      Support(m.vote, env);
    }
    looking->Record(ReceivedVote{from, m.vote});
    // A different vote can end a quorum for ours, but cannot complete one.
    if (looking->settling || m.vote == ballot.vote) Consider(env);
  }

  // --- sessions -----------------------------------------------------------------------------

  // Delivers each session message to `Take` once and in order.
  template <class M>
  requires core::AlternativeOf<M, Content>
  void On(NodeId from, const M& m, Env& env) {
    // Two servers may give the same name to their connections to each other. Only the direction tells these apart.
    using ToLeader = std::variant<FollowerInfo, AckEpoch, AckNewLeader, Ack, Forward, Sync>;
    if (core::AlternativeOf<M, ToLeader> != std::holds_alternative<Leading>(role))
      return Reject(from, m.stamp.connection, env);
    if constexpr (std::is_same_v<M, FollowerInfo>) Admit(from, m.stamp.connection);
    Session* session = SessionWith(from, m.stamp.connection);
    if (session == nullptr) return Reject(from, m.stamp.connection, env);
    session->Acknowledge(m.stamp.ack);
    if (!session->Takes(m)) return;
    const Connection connection = session->connection;
    Take(from, m, env);
    TakeEarly(from, connection, env);
  }

  // Delivers the buffered messages that arrived out of order. Not a template, so all message types share one copy.
  void TakeEarly(NodeId from, Connection connection, Env& env) {
    while (Session* session = SessionWith(from, connection)) {
      if (!session->TakeNext([&](const auto& early) { Take(from, early, env); })) break;
    }
    if (std::holds_alternative<Leading>(role)) Continue(from, env);
  }

  void On(NodeId from, const Closed& m, Env& env) {
    if (SessionWith(from, m.connection) == nullptr) return;
    if (auto* leading = std::get_if<Leading>(&role)) {
      Forget(leading->learners[core::Number(from)]);
    } else {
      Look(env);
    }
  }

  void On(NodeId from, const Ping& m, Env& env) {
    auto* following = std::get_if<Following>(&role);
    Session* session = SessionWith(from, m.connection);
    if (following == nullptr || session == nullptr) return Reject(from, m.connection, env);
    session->Acknowledge(m.ack);
    // Reports which messages have arrived, not which are durable, so it need not wait for the disk.
    env.SendUnsynced(from, Pong{session->connection, session->received, m.round});
  }

  void On(NodeId from, const Pong& m, Env& env) {
    auto* leading = std::get_if<Leading>(&role);
    Session* session = SessionWith(from, m.connection);
    if (leading == nullptr || session == nullptr) return Reject(from, m.connection, env);
    session->Acknowledge(m.ack);
    Learner& learner = leading->learners[core::Number(from)];
    learner.round = std::max(learner.round, m.round);
    ConfirmReads(*leading, env);
    Continue(from, env);
  }

  // --- phase 1: discovery (Zab, Figure "Phase 1") ------------------------------------------------

  void Take(NodeId from, const FollowerInfo& m, Env& env) {
    auto* leading = std::get_if<Leading>(&role);
    if (leading == nullptr) return;
    Learner& learner = leading->learners[core::Number(from)];
    learner.stage = Stage::kConnected;
    learner.accepted = m.accepted_epoch;
    if (leading->epoch == Epoch{}) return ChooseEpoch(*leading, env);
    // This server accepted a higher epoch that was never established, so it would never follow us. ZooKeeper leaves
    // such a server out. We accept that epoch too and return to the election, so that the next epoch is above it.
    if (m.accepted_epoch > leading->epoch) {
      Accept(m.accepted_epoch, env);
      return Look(env);
    }
    env.Send(from, learner.session.Stamped(LeaderInfo{{}, leading->epoch}));
  }

  void Take(NodeId from, const LeaderInfo& m, Env& env) {
    auto* following = std::get_if<Following>(&role);
    if (following == nullptr) return;
    if (m.epoch < accepted_epoch) return Look(env);  // Zab, step f.1.1: only a higher epoch
    // If we accepted this epoch before, we may have promised it to another leader. Following this leader is safe, since
    // it still needs a quorum of promises. But we must not promise twice (Learner.registerWithLeader answers -1).
    const bool promises = m.epoch > accepted_epoch;
    if (promises) Accept(m.epoch, env);  // durable before ACKEPOCH leaves (ZOOKEEPER-1291)
    following->epoch = m.epoch;
    following->stage = Stage::kAcknowledged;
    env.Send(from, following->session.Stamped(
                       AckEpoch{{}, promises, current_epoch, history.At(history.last()), OutlineOf(history)}));
  }

  void Take(NodeId from, const AckEpoch& m, Env& env) {
    auto* leading = std::get_if<Leading>(&role);
    if (leading == nullptr) return;
    Learner& learner = leading->learners[core::Number(from)];
    learner.stage = Stage::kAcknowledged;
    learner.outline = m.outline;
    if (leading->phase != Phase::kDiscovery) return StartSyncing(from, *leading, env);
    if (!IsVoter(from, env)) return;
    // Our history will replace all others, so no server of the quorum may have a more recent one: it could hold
    // committed transactions (Zab, step l.1.2; Leader.waitForEpochAck). The election does not guarantee this.
    if (std::pair(current_epoch, history.At(history.last())) < std::pair(m.current_epoch, m.last)) return Look(env);
    learner.promised = learner.promised || m.promised;
    OpenEpoch(*leading, env);
  }

  // --- phase 2: synchronisation (Zab, Figure "Phase 2"; LearnerHandler.syncFollower) ----------------

  void Take(NodeId, const Diff& m, Env& env) {
    if (!Agrees(m.index, m.zxid) || history.last() != m.index) return Look(env);
    std::get<Following>(role).stage = Stage::kSyncing;
  }

  void Take(NodeId, const Trunc& m, Env& env) {
    // Every leader's history holds all committed transactions. Never truncate them for a leader that lacks them.
    if (!Agrees(m.index, m.zxid) || m.index < commit) return Look(env);
    std::get<Following>(role).stage = Stage::kSyncing;
    env.Sometimes(m.index < history.last(), "a ZAB follower truncates its history"_name);
    if (m.index >= history.last()) return;
    Persist(Truncated{m.index + 1}, env);
    env.Announce(facts::LogTruncated{m.index + 1});
  }

  void Take(NodeId from, const Snap& m, Env& env) {
    auto* following = std::get_if<Following>(&role);
    if (following == nullptr) return;
    if (m.chunk.index <= commit) return Look(env);  // a leader with all committed transactions never sends this
    if (following->stage < Stage::kSyncing) following->stage = Stage::kSyncing;
    auto& arriving = following->arriving;
    if (!arriving) arriving.emplace();
    arriving->Take(following->epoch, m.chunk);
    // The leader sends the next chunk when this one is acknowledged.
    env.SendUnsynced(from, Pong{following->session.connection, following->session.received, 0});
    if (arriving->whole) Install(m.counter, *following, env);
  }

  void Take(NodeId from, const NewLeader& m, Env& env) {
    auto* following = std::get_if<Following>(&role);
    if (following == nullptr || following->stage != Stage::kSyncing) return;
    // The history is in the journal before this record. Otherwise a crash could leave an old history labelled with the
    // new epoch, and that history would win elections (ZOOKEEPER-4643, 3911).
    Enter(m.epoch, from, env);
    following->stage = Stage::kSynced;
    env.Send(from, following->session.Stamped(AckNewLeader{{}, history.last()}));
  }

  void Take(NodeId from, const AckNewLeader& m, Env& env) {
    auto* leading = std::get_if<Leading>(&role);
    if (leading == nullptr) return;
    Learner& learner = leading->learners[core::Number(from)];
    if (learner.stage != Stage::kAnnounced) return;
    learner.stage = Stage::kSynced;
    replica.transfers.Finish(from);
    CountOn(from, m.index, env);
    leading->phase == Phase::kBroadcast ? CommitByQuorum(*leading, env) : Establish(*leading, env);
  }

  void Take(NodeId from, const UpToDate& m, Env& env) {
    auto* following = std::get_if<Following>(&role);
    if (following == nullptr || following->stage != Stage::kSynced) return;
    following->stage = Stage::kServing;
    env.Announce(facts::LeaderFollowed{current_epoch, from});
    CommitAsTold(m.commit, env);
  }

  // --- phase 3: broadcast (Zab, Figure "Phase 3") -----------------------------------------------------

  void Take(NodeId from, const Propose& m, Env& env) { Log(from, m, env); }
  void Take(NodeId from, const Inform& m, Env& env) { Log(from, m, env); }

  void Take(NodeId from, const Ack& m, Env& env) {
    auto* leading = std::get_if<Leading>(&role);
    if (leading == nullptr) return;
    CountOn(from, m.index, env);
    // An acknowledgement at or below the commit index cannot commit anything new.
    if (m.index > commit && IsVoter(from, env)) CommitByQuorum(*leading, env);
  }

  void Take(NodeId, const Commit& m, Env& env) {
    const auto* following = std::get_if<Following>(&role);
    if (following != nullptr && following->stage == Stage::kServing) CommitAsTold(m.index, env);
  }

  void On(NodeId, const Logged& m, Env& env) {
    auto* leading = std::get_if<Leading>(&role);
    if (leading == nullptr || m.reign != leading->reign) return;
    Learner& self = leading->learners[core::Number(env.self())];
    self.stage = Stage::kSynced;
    self.feed.acked = std::max(self.feed.acked, m.index);
    leading->phase == Phase::kBroadcast ? CommitByQuorum(*leading, env) : Establish(*leading, env);
  }

  void On(NodeId, const SnapshotDue&, Env& env) {
    if (!taken || taken->index <= snapshot.index) return;
    // Keep some transactions for followers that are only slightly behind.
    const std::uint64_t keep = env.config().snapshot_keep;
    const Index index = taken->index;
    const Index gone = std::max(history.log.base, index.value > keep ? index - keep : Index{});
    History rest = history.After(gone, history.At(gone));
    Checkpoint record{{life}, {accepted_epoch}, {current_epoch}, std::move(*taken), std::move(rest)};
    taken.reset();
    env.Announce(facts::SnapshotTaken{index, record.snapshot.epoch, core::FingerprintOf(record.snapshot)});
    Persist(std::move(record), env);
  }

  // --- requests ---------------------------------------------------------------------------------------

  void On(RequestId id, const Request& request, Env& env) {
    // Operator orders are refused: the voters are fixed, and a leader that resigned would probably be re-elected.
    if (request.ordered() || !Serves()) return env.Reply(id, Reply{});
    if (replica.IsRead(request.command) && env.config().reads != Reads::kStrong) {
      if (env.config().reads == Reads::kSync) return StartReading(id, request.command, env);
      return env.Reply(id, AnswerHere(request));
    }
    Proposal proposal = replication::ProposalFor<Machine>(id, request, env.config().sessions.value_or(0));
    if (auto* following = std::get_if<Following>(&role)) {
      replica.Wait(id);
      env.Send(following->leader, following->session.Stamped(Forward{{}, std::move(proposal)}));
    } else if (TakesProposals(env)) {
      replica.Wait(id);
      Broadcast(std::move(proposal), env);
    } else {
      env.Reply(id, Reply{});
    }
  }

  void Take(NodeId from, const Forward& m, Env& env) {
    auto* leading = std::get_if<Leading>(&role);
    if (leading == nullptr) return;
    if (TakesProposals(env)) return Broadcast(m.proposal, env);
    Session& session = leading->learners[core::Number(from)].session;
    env.Send(from, session.Stamped(Refused{{}, m.proposal.request}));
  }

  void Take(NodeId, const Refused& m, Env& env) {
    if (replica.StopWaiting(m.request)) env.Reply(m.request, Reply{});
  }

  void Take(NodeId from, const Sync& m, Env& env) {
    auto* leading = std::get_if<Leading>(&role);
    if (leading != nullptr && leading->phase == Phase::kBroadcast) ConfirmRead(m.request, from, *leading, env);
  }

  void Take(NodeId, const Synced& m, Env& env) { ReadAt(m.request, m.index, env); }

  // --- commands in messages ----------------------------------------------------------------------

  // Calls `f` for each command that the message carries.
  template <class M, class F>
  static void ForEachCommand(const M& message, F&& f) {
    if constexpr (std::is_same_v<M, Propose> || std::is_same_v<M, Inform>) {
      for (const Entry& entry : message.entries) replication::ForEachCommand(entry.proposal, f);
    } else if constexpr (std::is_same_v<M, Forward>) {
      replication::ForEachCommand(message.proposal, f);
    } else if constexpr (std::is_same_v<M, Snap>) {
      replication::ForEachCommand(message.chunk, f);
    }
  }

 private:
  template <class R>
  void Persist(R&& record, Env& env) {
    Replay(record);
    env.Write(std::forward<R>(record));
  }
  void Accept(Epoch epoch, Env& env) {
    Persist(Accepted{epoch}, env);
    env.Announce(facts::EpochEntered{epoch});
  }
  void Enter(Epoch epoch, NodeId leader, Env& env) {
    Persist(Entered{epoch}, env);
    env.Announce(facts::CurrentEpochSet{epoch, leader});
  }

  static core::Between OneTick(const Env& env) { return {env.config().tick, env.config().tick}; }
  static bool IsVoter(NodeId node, const Env& env) { return core::Number(node) < env.config().Voters(); }
  static core::Membership MembershipOf(const Env& env) {
    return core::Membership::Of(env.config().Voters(), env.config().nodes);
  }
  template <class Has>
  static bool IsQuorum(const Env& env, Has&& has) {
    return zab::IsQuorum(env.config().Voters(), has);
  }
  replication::EndName NewName() { return {life, ++names}; }

  // --- election -------------------------------------------------------------------------------

  Vote OwnVote(const Env& env) const {
    if (!IsVoter(env.self(), env)) return {};  // the lowest possible vote
    return {env.self(), history.At(history.last()), current_epoch};
  }
  State OurState() const {
    if (std::holds_alternative<Looking>(role)) return State::kLooking;
    return std::holds_alternative<Leading>(role) ? State::kLeading : State::kFollowing;
  }
  Notification OurNotification() const { return {ballot.round, OurState(), ballot.vote}; }

  // Starts an election. Every failure in any phase leads here (Zab, "if it loses its quorum or its leader, a process
  // goes to phase 0").
  void Look(Env& env) {
    Part(env);
    NoteEndOfRole();
    // Pending requests have an unknown outcome: they may be lost with the old leader, or take effect later.
    replica.GiveUpWaiting(env);
    reads.GiveUp(env);
    env.Cancel(Timer::kTick);
    ++ballot.round;
    role = Looking{};
    env.Arm(Timer::kNotify, OneTick(env));
    Support(OwnVote(env), env);
    Consider(env);
  }

  void NoteEndOfRole() {
    ballot.silent.ticks.reset();
    const auto* following = std::get_if<Following>(&role);
    const auto* leading = std::get_if<Leading>(&role);
    if (following != nullptr && following->stage == Stage::kConnected) ballot.silent.Add(following->leader);
    const bool had_quorum = leading != nullptr && leading->epoch != Epoch{};
    if (had_quorum || (following != nullptr && following->stage > Stage::kConnected)) ballot.silent = {};
  }

  // Changes our vote. Voters that agreed with the previous vote may not agree with this one.
  void Support(const Vote& vote, Env& env) {
    auto& looking = std::get<Looking>(role);
    ballot.vote = vote;
    if (IsVoter(env.self(), env)) looking.Record(ReceivedVote{env.self(), vote});
    NotifyAll(env);
  }

  void NotifyAll(Env& env) {
    for (std::uint32_t node = 0; node < env.config().Voters(); ++node) {
      if (NodeId{node} != env.self()) env.Send(NodeId{node}, OurNotification());
    }
  }

  // A better vote may still arrive after a quorum agrees with ours, so wait before deciding (finalizeWait).
  void Consider(Env& env) {
    auto& looking = std::get<Looking>(role);
    const bool agreed = looking.QuorumAgrees(ballot.vote, env.config().Voters());
    if (agreed == looking.settling) return;
    looking.settling = agreed;
    if (agreed) {
      env.Arm(Timer::kSettle, env.config().settle);
    } else {
      env.Cancel(Timer::kSettle);
    }
  }

  void Decide(Env& env) { return ballot.vote.leader == env.self() ? Lead(env) : Follow(ballot.vote.leader, env); }

  void Join(NodeId leader, std::uint64_t round, Env& env) {
    ballot.round = round;
    ballot.vote.leader = leader;
    Follow(leader, env);
  }

  void StopLooking(Env& env) {
    env.Cancel(Timer::kNotify);
    env.Cancel(Timer::kSettle);
    env.Arm(Timer::kTick, OneTick(env));
  }

  void Follow(NodeId leader, Env& env) {
    StopLooking(env);
    Following following;
    following.leader = leader;
    following.session.connection.opener = NewName();
    env.Send(leader, following.session.Stamped(FollowerInfo{{}, accepted_epoch}));
    role = std::move(following);
  }

  void Lead(Env& env) {
    StopLooking(env);
    Leading leading;
    leading.reign = NewName();
    leading.learners.resize(env.config().nodes);
    Learner& self = leading.learners[core::Number(env.self())];
    self.stage = Stage::kConnected;
    self.accepted = accepted_epoch;
    role = std::move(leading);
    ChooseEpoch(std::get<Leading>(role), env);
  }

  // --- sessions -----------------------------------------------------------------------------------

  // Our end of the connection on which a message has just arrived, or null. Resets the peer's silence counter.
  Session* SessionWith(NodeId from, const Connection& connection) {
    if (auto* following = std::get_if<Following>(&role)) {
      if (from != following->leader || !following->session.MatchAsOpener(connection)) return nullptr;
      following->silent = 0;
      return &following->session;
    }
    auto* leading = std::get_if<Leading>(&role);
    if (leading == nullptr) return nullptr;
    Learner& learner = leading->learners[core::Number(from)];
    if (learner.stage == Stage::kApart || !learner.session.MatchesAsAcceptor(connection)) return nullptr;
    learner.silent = 0;
    return &learner.session;
  }

  // Accepts a server's new connection, which replaces its previous one.
  void Admit(NodeId from, const Connection& connection) {
    auto* leading = std::get_if<Leading>(&role);
    if (leading == nullptr) return;
    Learner& learner = leading->learners[core::Number(from)];
    if (!learner.session.IsSupersededBy(connection)) return;
    Forget(learner);
    learner.stage = Stage::kConnected;
    learner.session.connection = {connection.opener, leading->reign};
  }

  // Drops the connection but keeps the server's promise. Keeps the connection's name too, to recognise older
  // connections.
  static void Forget(Learner& learner) {
    const Connection last = learner.session.connection;
    learner = {Stage::kApart, {}, {}, learner.promised, {}, {}, 0, 0};
    learner.session.connection = last;
  }

  // Sends Closed, except to a server that is still connecting. That server retries: we may be about to become leader.
  static void Reject(NodeId from, const Connection& connection, Env& env) {
    if (connection.accepted()) env.Send(from, Closed{connection});
  }

  void Part(Env& env) {
    if (const auto* following = std::get_if<Following>(&role)) {
      Reject(following->leader, following->session.connection, env);
    } else if (const auto* leading = std::get_if<Leading>(&role)) {
      for (std::uint32_t node = 0; node < leading->learners.size(); ++node) {
        const Learner& learner = leading->learners[node];
        if (learner.stage != Stage::kApart) Reject(NodeId{node}, learner.session.connection, env);
      }
      replica.transfers.DropCopies();
    }
  }

  void FollowerTicks(Env& env) {
    auto* following = std::get_if<Following>(&role);
    if (following == nullptr) return;
    if (env.FaultPoint("follower leaves its leader"_name)) return Look(env);
    const bool serving = following->stage == Stage::kServing;
    if (++following->silent >= (serving ? env.config().sync_limit : env.config().init_limit)) return Look(env);
    following->session.ForEachDue([&](const auto& message) { env.Send(following->leader, message); });
  }

  void LeaderTicks(Env& env) {
    auto& leading = std::get<Leading>(role);
    for (std::uint32_t node = 0; node < leading.learners.size(); ++node) {
      Learner& learner = leading.learners[node];
      if (NodeId{node} == env.self() || learner.stage == Stage::kApart) continue;
      const std::uint32_t limit = learner.stage >= Stage::kSynced ? env.config().sync_limit : env.config().init_limit;
      if (++learner.silent >= limit) {
        Reject(NodeId{node}, learner.session.connection, env);
        Forget(learner);
        continue;
      }
      // Large messages count as lost only once a later ping has been answered (replication/resends.h).
      if (learner.round <= learner.resent && CarriesMuch(learner.session)) continue;
      learner.resent = leading.rounds;
      learner.session.ForEachDue([&](const auto& message) { env.Send(NodeId{node}, message); });
    }
    // A leader resigns if it loses its quorum, or gets none within init_limit (Leader.lead).
    const bool led = leading.phase == Phase::kBroadcast && IsQuorum(env, [&](NodeId node) {
                       return node == env.self() || leading.learners[core::Number(node)].stage >= Stage::kSynced;
                     });
    leading.age = led ? 0 : leading.age + 1;
    if (leading.phase == Phase::kBroadcast ? !led : leading.age >= env.config().init_limit) return Look(env);
    PingAll(leading, env);
  }

  static bool CarriesMuch(const Session& session) {
    constexpr std::size_t kFewItems = 32;
    std::size_t items = 0;
    for (const Content& content : session.unacknowledged) {
      if (const auto* snap = std::get_if<Snap>(&content)) items += snap->chunk.pieces.size();
      if (const auto* propose = std::get_if<Propose>(&content)) items += propose->entries.size();
      if (const auto* inform = std::get_if<Inform>(&content)) items += inform->entries.size();
    }
    return items > kFewItems;
  }

  void PingAll(Leading& leading, Env& env) {
    ++leading.rounds;
    for (std::uint32_t node = 0; node < leading.learners.size(); ++node) {
      const Learner& learner = leading.learners[node];
      if (NodeId{node} == env.self() || learner.stage == Stage::kApart) continue;
      env.SendUnsynced(NodeId{node}, Ping{learner.session.connection, learner.session.received, leading.rounds});
    }
  }

  // --- discovery --------------------------------------------------------------------------------------

  // Chooses an epoch above all that a quorum has accepted. Any two quorums share a server, so it is above every epoch
  // that an earlier leader opened (Zab, step l.1.1). Exceeding only our own epoch is not enough (mutant F39a).
  void ChooseEpoch(Leading& leading, Env& env) {
    const bool quorum =
        IsQuorum(env, [&](NodeId node) { return leading.learners[core::Number(node)].stage != Stage::kApart; });
    if (!quorum) return;
    Epoch highest;
    for (const Learner& learner : leading.learners) highest = std::max(highest, learner.accepted);
    leading.epoch = highest + 1;
    Accept(leading.epoch, env);
    leading.learners[core::Number(env.self())].promised = true;
    for (std::uint32_t node = 0; node < leading.learners.size(); ++node) {
      Learner& learner = leading.learners[node];
      if (NodeId{node} == env.self() || learner.stage != Stage::kConnected) continue;
      env.Send(NodeId{node}, learner.session.Stamped(LeaderInfo{{}, leading.epoch}));
    }
    OpenEpoch(leading, env);
  }

  // Once a quorum has promised, no other leader can open this epoch, and our history is the quorum's most recent.
  void OpenEpoch(Leading& leading, Env& env) {
    if (!IsQuorum(env, [&](NodeId node) { return leading.learners[core::Number(node)].promised; })) return;
    leading.phase = Phase::kSynchronisation;
    leading.age = 0;
    Enter(leading.epoch, env.self(), env);
    env.Send(env.self(), Logged{leading.reign, history.last()});
    for (std::uint32_t node = 0; node < leading.learners.size(); ++node) {
      if (leading.learners[node].stage == Stage::kAcknowledged) StartSyncing(NodeId{node}, leading, env);
    }
  }

  static Outline OutlineOf(const History& history) {
    Outline outline{history.log.base, {}};
    for (Index index = history.log.base + 1; index <= history.last(); ++index) {
      const Epoch epoch = history.log[index].zxid.epoch;
      if (outline.runs.empty() || outline.runs.back().epoch != epoch) outline.runs.push_back({epoch, index});
      outline.runs.back().last = index;
    }
    return outline;
  }

  // --- synchronisation, by the leader ---------------------------------------------------------------------

  // The last index at which the outlined history equals ours. A result below our log's base means that the index is
  // unknown. Equal epochs at an index imply equal transactions up to that index.
  Index CommonWith(const Outline& outline) const {
    Index index = std::min(history.last(), outline.last());
    auto run = outline.runs.rbegin();
    for (; index > outline.base && index >= history.log.base; index = index - 1) {
      while (std::next(run) != outline.runs.rend() && std::next(run)->last >= index) ++run;
      if (run->epoch == history.At(index).epoch) return index;
    }
    return index;
  }

  // Starts sending our history from the point where the server's diverges. Observers get only committed transactions.
  void StartSyncing(NodeId node, Leading& leading, Env& env) {
    Learner& learner = leading.learners[core::Number(node)];
    if (!IsVoter(node, env) && leading.phase != Phase::kBroadcast) return;
    const Index common = CommonWith(learner.outline);
    learner.stage = Stage::kSyncing;
    learner.feed = {};
    replica.transfers.Begin(node);
    learner.feed.initial = FeedEnd(node, env);
    learner.feed.sent = common;
    if (common < history.log.base) {
      learner.feed.transfer = Transfer{};
    } else if (common < learner.outline.last()) {
      // (ZooKeeper must handle a zxid with counter 0, which is not a transaction. Our histories hold no such zxid.)
      env.Send(node, learner.session.Stamped(Trunc{{}, common, history.At(common)}));
    } else {
      env.Send(node, learner.session.Stamped(Diff{{}, common, history.At(common)}));
    }
    Continue(node, env);
  }

  // Once a quorum has our history on disk, it is committed and we are the epoch's primary (Zab, step l.2.2).
  // Broadcasting earlier could commit new transactions on servers that lack older ones (mutant F42a).
  void Establish(Leading& leading, Env& env) {
    if (leading.phase != Phase::kSynchronisation) return;
    if (!IsQuorum(env, [&](NodeId node) { return leading.learners[core::Number(node)].stage >= Stage::kSynced; })) {
      return;
    }
    leading.phase = Phase::kBroadcast;
    env.Announce(facts::LeaderElected{leading.epoch});
    env.Announce(facts::LeaderFollowed{leading.epoch, env.self()});
    for (std::uint32_t node = 0; node < leading.learners.size(); ++node) {
      const Learner& learner = leading.learners[node];
      if (!IsVoter(NodeId{node}, env) && learner.stage == Stage::kAcknowledged)
        StartSyncing(NodeId{node}, leading, env);
    }
    AdvanceCommit(AckedByQuorum(leading, env), env);
    ContinueWithAll(leading, env);
  }

  // --- synchronisation and broadcast, by the leader -----------------------------------------------------------

  Index FeedEnd(NodeId node, const Env& env) const { return IsVoter(node, env) ? history.last() : commit; }

  // Sends this server everything that it can be sent now. From ACKEPOCH on it gets every proposal, including those made
  // while it synchronises (ZKspec, issue 1).
  void Continue(NodeId node, Env& env) {
    auto& leading = std::get<Leading>(role);
    Learner& learner = leading.learners[core::Number(node)];
    if (learner.stage < Stage::kSyncing) return;
    Feed& feed = learner.feed;
    if (feed.transfer) SendSnapshot(node, learner, env);
    SendHistory(node, learner, learner.stage == Stage::kSyncing ? feed.initial : FeedEnd(node, env), env);
    if (learner.stage == Stage::kSyncing && feed.sent >= feed.initial && !feed.transfer) {
      env.Send(node, learner.session.Stamped(NewLeader{{}, leading.epoch}));
      learner.stage = Stage::kAnnounced;
      SendHistory(node, learner, FeedEnd(node, env), env);
    }
    if (leading.phase != Phase::kBroadcast) return;
    const Index known = std::min(commit, feed.sent);
    if (learner.stage == Stage::kSynced) {
      // Send the current commit index, not the one at NEWLEADER: the server has missed the commits in between (ZKspec,
      // issue 3).
      env.Send(node, learner.session.Stamped(UpToDate{{}, known}));
      learner.stage = Stage::kServing;
      feed.told = known;
    } else if (learner.stage == Stage::kServing && feed.inflight.empty() && feed.told < known) {
      env.Send(node, learner.session.Stamped(Commit{{}, known}));  // no other message will carry it soon
      feed.told = known;
    }
  }

  void SendHistory(NodeId node, Learner& learner, Index end, Env& env) {
    if (learner.feed.sent < end) SendEntries(node, learner, end, env);
  }
  void SendEntries(NodeId node, Learner& learner, Index end, Env& env) {
    Feed& feed = learner.feed;
    std::uint32_t most = env.config().max_batch;
    if (learner.stage < Stage::kSynced) most = replica.transfers.Portion(node, most);
    while (feed.sent < end && !feed.transfer && feed.inflight.size() < env.config().max_inflight) {
      if (feed.sent < history.log.base) {
        feed.transfer = Transfer{};  // the entries that it needs have been compacted meanwhile
        return SendSnapshot(node, learner, env);
      }
      const std::uint64_t count = std::min<std::uint64_t>(end.value - feed.sent.value, most);
      const auto first =
          history.log.entries.begin() + static_cast<std::ptrdiff_t>(feed.sent.value - history.log.base.value);
      core::List<Entry> entries(first, first + static_cast<std::ptrdiff_t>(count));
      const Index prev = feed.sent;
      feed.sent = prev + count;
      feed.inflight.push_back(feed.sent);
      feed.told = std::min(commit, feed.sent);
      // Proposals may be sent before our own copy is durable, because it counts only after our sync (Logged). Our epoch
      // was durable before LeaderInfo left.
      if (IsVoter(node, env)) {
        env.SendUnsynced(node, learner.session.Stamped(Propose{{}, prev, std::move(entries), feed.told}));
      } else {
        env.Send(node, learner.session.Stamped(Inform{{}, prev, std::move(entries), feed.told}));
      }
    }
  }

  // Keeps up to max_inflight chunks in flight.
  void SendSnapshot(NodeId node, Learner& learner, Env& env) {
    Transfer& transfer = *learner.feed.transfer;
    while (learner.session.unacknowledged.size() < env.config().max_inflight) {
      auto chunk = replica.transfers.NextChunk({node, learner.feed.sent + 1, transfer.index, transfer.offset}, snapshot,
                                               env.config().snapshot_chunk);
      if (chunk.index != transfer.index) transfer = {chunk.index, 0, history.At(chunk.index).counter};
      transfer.offset += chunk.pieces.size();
      const bool last = chunk.last;
      env.Send(node, learner.session.Stamped(Snap{{}, transfer.counter, std::move(chunk)}));
      std::get<Leading>(role).age = 0;  // a transfer that makes progress does not count against init_limit
      if (!last) continue;
      replica.transfers.Release(node);
      learner.feed.sent = transfer.index;
      learner.feed.initial = std::max(learner.feed.initial, transfer.index);
      learner.feed.inflight.clear();
      learner.feed.transfer.reset();
      return;
    }
  }

  void Broadcast(Proposal proposal, Env& env) {
    auto& leading = std::get<Leading>(role);
    const Entry entry{{leading.epoch, NextCounter(leading)}, std::move(proposal)};
    Persist(Appended{entry}, env);
    AnnounceAppended(history.last(), env);
    env.Announce(facts::TransactionBroadcast{entry.zxid.epoch, entry.zxid.counter, history.last(),
                                             FingerprintOf(entry.proposal)});
    env.Send(env.self(), Logged{leading.reign, history.last()});
    for (std::uint32_t node = 0; node < leading.learners.size(); ++node) {
      if (NodeId{node} != env.self()) Continue(NodeId{node}, env);
    }
  }

  // The counter restarts in each epoch, so that it never overflows into the next epoch's zxids (mutant F43a).
  std::uint64_t NextCounter(const Leading& leading) const {
    const Zxid last = history.At(history.last());
    return last.epoch == leading.epoch ? last.counter + 1 : 1;
  }
  bool TakesProposals(const Env& env) const {
    const auto* leading = std::get_if<Leading>(&role);
    return leading != nullptr && leading->phase == Phase::kBroadcast &&
           NextCounter(*leading) <= env.config().CounterLimit();
  }

  // Records that the history up to `index` is durable on `from`.
  void CountOn(NodeId from, Index index, Env& env) {
    auto& leading = std::get<Leading>(role);
    Feed& feed = leading.learners[core::Number(from)].feed;
    if (index <= feed.acked || index > feed.sent) return;
    feed.acked = index;
    // Usually only the first message is acknowledged, so a binary search would be slower.
    const auto is_later = [index](Index last) { return last > index; };
    feed.inflight.erase(feed.inflight.begin(), std::ranges::find_if(feed.inflight, is_later));
    env.Announce(facts::MatchAdvanced{from, index, leading.epoch, feed.sent + 1});
  }

  // Acknowledgements are cumulative and belong to our epoch, so a quorum of them is enough to commit. A server that has
  // not entered our epoch yet does not count.
  Index AckedByQuorum(const Leading& leading, const Env& env) const {
    std::array<Index, core::kFewVoters> few;
    core::List<Index> many;
    if (env.config().Voters() > few.size()) many.resize(env.config().Voters());
    const std::span<Index> acked(many.empty() ? few.data() : many.data(), env.config().Voters());
    for (std::uint32_t node = 0; node < env.config().Voters(); ++node) {
      const Learner& learner = leading.learners[node];
      acked[node] = learner.stage >= Stage::kSynced ? learner.feed.acked : Index{};
    }
    return core::ReachedByMajority(acked);
  }

  void CommitByQuorum(Leading& leading, Env& env) {
    const Index acked = AckedByQuorum(leading, env);
    if (leading.phase != Phase::kBroadcast || acked <= commit) return;
    AdvanceCommit(acked, env);
    // The epoch has run out of zxids: force an election, which opens a new epoch (ZOOKEEPER-1277).
    if (NextCounter(leading) > env.config().CounterLimit() && commit == history.last()) return Look(env);
    ContinueWithAll(leading, env);
  }

  void ContinueWithAll(const Leading& leading, Env& env) {
    for (std::uint32_t node = 0; node < leading.learners.size(); ++node) {
      if (NodeId{node} != env.self()) Continue(NodeId{node}, env);
    }
  }

  // --- synchronisation and broadcast, by a follower ---------------------------------------------------------

  bool Agrees(Index index, const Zxid& zxid) const {
    const auto* following = std::get_if<Following>(&role);
    return following != nullptr && following->stage == Stage::kAcknowledged && index >= history.log.base &&
           index <= history.last() && history.At(index) == zxid;
  }

  // Sessions have no gaps, so a correct leader's entries always continue our history. Otherwise return to the election.
  template <class M>
  void Log(NodeId from, const M& m, Env& env) {
    auto* following = std::get_if<Following>(&role);
    if (following == nullptr) return;
    if (following->stage < Stage::kSyncing || m.prev != history.last()) return Look(env);
    for (const Entry& entry : m.entries) {
      if (entry.zxid <= history.At(history.last()) || entry.zxid.epoch > following->epoch) return Look(env);
      Persist(Appended{entry}, env);
      AnnounceAppended(history.last(), env);
    }
    env.Send(from, following->session.Stamped(Ack{{}, history.last()}));
    // Not before UPTODATE: until then, the epoch in which these transactions are committed is not ours.
    if (following->stage == Stage::kServing) CommitAsTold(m.commit, env);
  }

  // The snapshot replaces the whole history, on disk and in memory in one step (ZOOKEEPER-5094).
  void Install(std::uint64_t counter, Following& following, Env& env) {
    Snapshot whole = std::move(following.arriving->snapshot);
    following.arriving.reset();
    taken.reset();
    History rest;
    rest.DropUpTo(whole.index, {whole.epoch, counter});
    Persist(Checkpoint{{life}, {accepted_epoch}, {current_epoch}, std::move(whole), std::move(rest)}, env);
    AnnounceHistory(env);
    replica.GiveUpWaiting(env);  // the snapshot does not show whether it includes the pending requests
    replica.Restore(snapshot, env);
    commit = snapshot.index;
    reads.Answer(replica, env);
  }

  // --- commit and execution ------------------------------------------------------------------------------------

  // A correct leader's commit index never exceeds our history: it is capped at the entries sent, and sessions have no
  // gaps.
  void CommitAsTold(Index to, Env& env) { to > history.last() ? Look(env) : AdvanceCommit(to, env); }

  void AdvanceCommit(Index to, Env& env) {
    CHECK(to <= history.last());
    if (to <= commit) return;
    commit = to;
    env.Announce(facts::Committed{commit, current_epoch});
    const bool waits = taken.has_value();
    while (replica.applied < commit) {
      const Index index = replica.applied + 1;
      const Entry& entry = history.log[index];
      const Epoch epoch = entry.zxid.epoch;
      const core::Fingerprint content = FingerprintOf(entry.proposal);
      env.Announce(facts::TransactionDelivered{epoch, entry.zxid.counter, index, content});
      replica.Apply(entry.proposal, epoch, content, env);
      // All nodes take snapshots at the same indices, so that the snapshots can be compared.
      if (index.value % env.config().snapshot_every == 0 && !taken) taken = replica.Take(epoch, MembershipOf(env));
    }
    if (taken && !waits) env.Send(env.self(), SnapshotDue{});
    reads.Answer(replica, env);
  }

  // --- reads ------------------------------------------------------------------------------------------------------

  // A server serves clients only while it has a leader, as in ZooKeeper.
  bool Serves() const {
    if (const auto* following = std::get_if<Following>(&role)) return following->stage == Stage::kServing;
    const auto* leading = std::get_if<Leading>(&role);
    return leading != nullptr && leading->phase == Phase::kBroadcast;
  }

  // Reads our own state, which reflects a prefix of the history and may be stale. This is sequentially consistent as
  // long as no client gets an older state than it has seen (Hunt et al., "ZooKeeper", 2010, §4.4).
  Reply AnswerHere(const Request& request) const {
    return replica.applied < request.seen ? Reply{} : replica.Read(request.command);
  }

  void StartReading(RequestId id, const Command& command, Env& env) {
    if (!reads.Begin(id, command)) return;
    if (auto* leading = std::get_if<Leading>(&role)) return ConfirmRead(id, env.self(), *leading, env);
    auto& following = std::get<Following>(role);
    env.Send(following.leader, following.session.Stamped(Sync{{}, id}));
  }

  // The read must see every transaction that is committed now, and our commit index is right only if we still lead.
  // ZooKeeper does not check that, so a deposed leader may answer its sync. Here a quorum must answer a ping sent after
  // the read arrived. Those servers had not promised a higher epoch, so no later leader had been established.
  void ConfirmRead(RequestId id, NodeId asker, Leading& leading, Env& env) {
    PingAll(leading, env);
    leading.reads.push_back({id, asker, commit, leading.rounds});
    ConfirmReads(leading, env);
  }

  void ConfirmReads(Leading& leading, Env& env) {
    if (leading.reads.empty()) return;
    core::List<std::uint64_t> answered;
    answered.reserve(env.config().Voters());
    for (std::uint32_t node = 0; node < env.config().Voters(); ++node) {
      const Learner& learner = leading.learners[node];
      const bool counts = learner.stage >= Stage::kSynced;
      answered.push_back(NodeId{node} == env.self() ? leading.rounds : counts ? learner.round : 0);
    }
    const std::uint64_t reached = core::ReachedByMajority(std::span<std::uint64_t>(answered));
    const auto tell = [&](const Unconfirmed& read) {
      Learner& asker = leading.learners[core::Number(read.asker)];
      if (read.asker == env.self()) {
        ReadAt(read.request, read.index, env);
      } else if (asker.stage == Stage::kServing) {
        env.Send(read.asker, asker.session.Stamped(Synced{{}, read.request, read.index}));
      }
    };
    replication::TakeConfirmed(
        leading.reads, [reached](const Unconfirmed& read) { return read.round <= reached; }, tell);
  }

  void ReadAt(RequestId id, Index index, Env& env) {
    reads.Permit(id, index);
    reads.Answer(replica, env);
  }

  // --- facts for the invariants ------------------------------------------------------------------------------------

  void AnnounceHistory(Env& env) {
    env.Announce(facts::LogRecovered{history.log.base});
    for (Index index = history.log.base + 1; index <= history.last(); ++index) AnnounceAppended(index, env);
  }
  void AnnounceAppended(Index index, Env& env) {
    const Entry& entry = history.log[index];
    env.Announce(facts::EntryAppended{index, entry.zxid.epoch, FingerprintOf(entry.proposal)});
  }
};

using Node = NodeOf<machines::KeyValue>;
static_assert(core::Node<Node>);

}  // namespace zab::inline shipped
