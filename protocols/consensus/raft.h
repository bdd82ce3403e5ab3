// Raft (Ongaro & Ousterhout, "In Search of an Understandable Consensus Algorithm", extended version). Section numbers
// refer to that paper unless they are marked "thesis" (Ongaro's). Replicates any state machine.
//
// The persistent state of Figure 2 changes only in Replay, so normal operation and recovery share one code path. The
// host holds each message until the writes before it are durable (output commit). The exceptions use SendUnsynced.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>

#include "protocols/consensus/raft/messages.h"
#include "protocols/consensus/raft/progress.h"
#include "protocols/core/check.h"
#include "protocols/core/env.h"
#include "protocols/core/facts.h"
#include "protocols/core/membership.h"
#include "protocols/core/variants.h"
#include "protocols/machines/key_value.h"
#include "protocols/machines/machine.h"
#include "protocols/replication/client.h"
#include "protocols/replication/log.h"
#include "protocols/replication/reads.h"
#include "protocols/replication/replica.h"

namespace raft::inline shipped {

using replication::ReadIndex;
using replication::ReadIndexReply;
using replication::Refused;
using replication::Unconfirmed;

inline constexpr std::string_view kSummary = "Raft: a leader replicates its log to a majority (Ongaro & Ousterhout)";

// The initial role. A node returns to it when it learns of a higher term or another leader.
struct Follower {
  std::optional<NodeId> leader;    // of `term`, once a message from it has arrived
  std::optional<LocalTime> heard;  // time of the last message from a leader, of this or an earlier term
};
// Runs a pre-vote: asks whether it could win the next term, without entering that term (thesis, §9.6). It has forgotten
// its leader; otherwise it would refuse the pre-votes of other nodes.
struct PreCandidate {
  core::List<NodeId> votes;
};
struct Candidate {
  core::List<NodeId> votes;  // distinct voters: a repeated grant is one vote (§5.2)
};

template <machines::Divisible Machine>
struct NodeOf {
  using Command = typename Machine::Command;
  using Config = raft::Config;
  using Env = core::Env<NodeOf>;
  using Proposal = replication::Proposal<Machine>;
  using Snapshot = replication::Snapshot<Machine>;
  using Clients = replication::Clients<Machine>;
  using Request = replication::Request<Machine>;
  using Reply = replication::Reply<Machine>;

  struct Entry {
    Term term;
    Proposal proposal;
  };
  using Log = replication::Log<Entry>;

  // AppendEntries. Without entries it only carries the commit index.
  struct Append {
    Term term;
    Index prev;
    Term prev_term;
    core::List<Entry> entries;
    Index commit;
  };
  struct InstallSnapshot {
    Term term;
    replication::Chunk<Machine> chunk;
  };
  // Sent to ourselves. Arrives once the entries that the snapshot covers are durable here.
  struct SnapshotDue {};
  // A client request that a follower forwards to the leader.
  struct Propose {
    static constexpr bool kRelaysRequest = true;
    Proposal proposal;
  };
  using Message =
      std::variant<RequestVote, Vote, TimeoutNow, Append, AppendReply, Heartbeat, HeartbeatReply, InstallSnapshot,
                   SnapshotReply, SnapshotDue, Propose, Refused, ReadIndex, ReadIndexReply>;

  struct Voted {
    Term term;
    std::optional<NodeId> candidate;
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
    Voted voted;
    Snapshot snapshot;
    Log log;
  };
  using Record = std::variant<Voted, Appended, Truncated, Checkpoint>;

  using Fact = core::JoinVariants<
      std::variant<facts::EpochEntered, facts::VoteCast, facts::LeaderElected, facts::LeaderFollowed,
                   facts::EntryAppended, facts::LogTruncated, facts::LogRecovered, facts::MatchAdvanced,
                   facts::Committed, facts::MembershipAdopted, facts::LeadershipTransferred, facts::ReadPermitted>,
      replication::Facts<Machine>>;
  enum class Timer : std::uint8_t { kElection, kHeartbeat, kCheckQuorum, kTransfer };

  // A membership and the index of its log entry.
  struct Adopted {
    Index index;
    core::Membership membership;
  };

  struct Leader {
    Index first;                    // the first entry of this term
    std::uint64_t rounds{};         // heartbeat rounds begun so far
    core::List<Progress> progress;  // indexed by node; our own element tracks our durable log
    // The snapshot that followers are offered. It stays while any of them receives it, until one needs a later one.
    std::optional<Snapshot> outgoing;
    core::List<Unconfirmed> reads;    // ordered by round
    std::optional<NodeId> successor;  // set during a leadership transfer
    bool handed_over{};               // TimeoutNow was sent in this term, so no lease is valid
  };

  // Durable (Figure 2, "Persistent state on all servers"): changed only by Replay.
  Term term;
  std::optional<NodeId> voted_for;
  Log log;
  Snapshot snapshot;  // covers the log up to its index, which is at least the log's base
  // The memberships in the snapshot and the log. The last one is in force, committed or not (§6).
  core::List<Adopted> memberships;
  // Volatile.
  std::variant<Follower, PreCandidate, Candidate, Leader> role;
  Index commit;  // known to be committed; at most the end of the log
  replication::Replica<Machine> replica;
  replication::Reads<Machine> reads;
  std::optional<Snapshot> taken;                           // waits for SnapshotDue
  std::optional<replication::Arriving<Machine>> arriving;  // a partly received snapshot from the leader

  void OnReplaced(const core::Replacement& replacement) { replica.replacement = replacement; }

  void Start(Env& env) {
    if (term < replica.replacement.fence) Persist(Voted{replica.replacement.fence, std::nullopt}, env);
    if (snapshot.index == Index{}) {
      memberships.insert(memberships.begin(),
                         {Index{}, core::Membership::Of(env.config().InitialVoters(), env.config().nodes)});
    }
    commit = snapshot.index;
    env.Announce(facts::EpochEntered{term});
    AnnounceLog(env);
    if (snapshot.index > Index{}) replica.Restore(snapshot, env);
    // Before its crash this node may have granted a leader a lease, and it must not elect another leader during that
    // lease. So it assumes that it has just heard from a leader. A node that never entered a term has granted no lease.
    if (term > Term{}) std::get<Follower>(role).heard = env.now();
    ArmElection(env);
  }

  void Replay(const Voted& record) {
    term = record.term;
    voted_for = record.candidate;
  }
  void Replay(const Appended& record) {
    log.Append(record.entry);
    if (const auto* membership = record.entry.proposal.membership()) memberships.push_back({log.last(), *membership});
  }
  // §6: a truncated membership entry no longer applies, and the previous membership is in force again.
  void Replay(const Truncated& record) {
    log.CutFrom(record.from);
    while (!memberships.empty() && memberships.back().index >= record.from) memberships.pop_back();
  }
  void Replay(const Checkpoint& record) {
    Replay(record.voted);
    snapshot = record.snapshot;
    log = record.log;
    memberships.assign(1, {snapshot.index, snapshot.membership});
    for (Index index = snapshot.index + 1; index <= log.last(); ++index) {
      if (const auto* membership = log[index].proposal.membership()) memberships.push_back({index, *membership});
    }
  }

  // Reports the messages in flight to each other node.
  template <class F>
  void ForEachBacklog(const Config& config, F&& f) const {
    const auto* leader = std::get_if<Leader>(&role);
    for (std::uint32_t node = 0; leader != nullptr && node < leader->progress.size(); ++node)
      f(facts::Backlog{NodeId{node}, leader->progress[node].inflight.size(), config.max_inflight});
  }

  // Hashes the durable fields, so that a test can check that recovery restores them.
  core::Fingerprint DurableFingerprint() const {
    core::Fingerprint fingerprint;
    core::Absorb(fingerprint, term);
    core::Absorb(fingerprint, voted_for);
    core::Absorb(fingerprint, log);
    core::Absorb(fingerprint, snapshot);
    return fingerprint.Finished();
  }

  void On(Timer timer, Env& env) {
    switch (timer) {
      case Timer::kElection:
        return OnElectionTimeout(env);
      case Timer::kHeartbeat:
        return OnHeartbeatDue(env);
      case Timer::kCheckQuorum:
        return CheckQuorum(env);
      case Timer::kTransfer:
        std::get<Leader>(role).successor.reset();  // the transfer timed out: keep leading
        return;
    }
  }

  // --- elections (§5.2, §5.4.1) ---------------------------------------------------

  void On(NodeId from, const RequestVote& m, Env& env) {
    // While a leader is alive, a node that cannot reach it must not depose it (thesis, §4.2.3). Nor may we vote while
    // the leader may rely on a lease. There are two exceptions: the leader itself campaigns again, or it named this
    // successor.
    if (!m.transfer && (m.pre || RefusesWhileLed(env)) && HearsLeader(from, env)) {
      env.Send(from, Vote{term, false, m.pre});
      return;
    }
    if (m.pre) {
      // A pre-vote changes neither our term, our vote nor our timer (thesis, §9.6). A request with an older term is
      // answered too; otherwise two nodes could wait for each other forever.
      const bool could_win = m.term > term && UpToDate(m);
      env.Send(from, Vote{could_win ? m.term : term, could_win, true});
      return;
    }
    if (m.term > term) EnterTerm(m.term, env);
    // We do not check whether the candidate or this node is a member. The only possible majority may belong to a later
    // membership than the one we know (§6).
    const bool may_vote = !voted_for || *voted_for == from;
    if (m.term < term || !may_vote || !UpToDate(m)) {
      env.Send(from, Vote{term, false, false});
      return;
    }
    if (!voted_for) {
      Persist(Voted{term, from}, env);
      env.Announce(facts::VoteCast{term, from});
    }
    // Reset the election timer only when granting a vote (Figure 2, "Followers"). Otherwise a stale node with a high
    // term could keep the only viable candidate from campaigning.
    ArmElection(env);
    env.Send(from, Vote{term, true, false});
  }

  void On(NodeId from, const Vote& m, Env& env) {
    if (m.pre && m.granted) {
      auto* asking = std::get_if<PreCandidate>(&role);
      // A granted pre-vote echoes the requested term. Any other term belongs to an earlier pre-vote.
      if (asking == nullptr || m.term != term + 1) return;
      if (HasWon(asking->votes, from)) Campaign(false, env);
      return;
    }
    if (m.term > term) return EnterTerm(m.term, env);
    auto* candidate = std::get_if<Candidate>(&role);
    // A grant from an earlier candidacy of ours says nothing about this one.
    if (candidate == nullptr || m.term < term || !m.granted) return;
    if (HasWon(candidate->votes, from)) Lead(env);
  }

  // --- replication (§5.3) -----------------------------------------------------------

  void On(NodeId from, const Append& m, Env& env) {
    if (!Follows(from, m.term, env)) {
      // The sender led an older term. Without a reply it would never learn of the newer one.
      if (m.term < term) env.Send(from, AppendReply{term, false, m.prev, Index{}, Term{}});
      return;
    }
    // Committed entries are equal on all nodes, and we may have compacted their terms.
    if (m.prev < commit) {
      env.Send(from, AppendReply{term, true, m.prev, commit, Term{}});
      return;
    }
    if (m.prev > log.last() || TermAt(m.prev) != m.prev_term) {
      const Index hint = LastWithTermAtMost(m.prev_term, std::min(m.prev, log.last()), commit);
      env.Send(from, AppendReply{term, false, m.prev, hint, TermAt(hint)});
      return;
    }
    if (!Accept(m, env)) return;
    // Commit no further than the entries that this message verified. Beyond them our log may still differ from the
    // leader's (§5.3, Figure 2 "AppendEntries", 5).
    const Index verified = m.prev + m.entries.size();
    env.Send(from, AppendReply{term, true, m.prev, verified, Term{}});
    AdvanceCommit(std::min(m.commit, verified), env);
  }

  void On(NodeId from, const AppendReply& m, Env& env) {
    Progress* progress = ProgressOf(from, m.term, env);
    if (progress == nullptr) return;
    if (m.success) return OnMatch(from, m.index, *progress, env);
    if (progress->IsStaleRejection(m.prev)) return;
    // Skip a whole term at a time: our last entry that can agree with the hint (end of §5.3).
    const Index agree = LastWithTermAtMost(m.hint_term, std::min(m.index, m.prev - 1), log.base);
    progress->ProbeAt(agree);
    Replicate(from, *progress, env);
  }

  void On(NodeId from, const Heartbeat& m, Env& env) {
    const bool follows = Follows(from, m.term, env);
    // Confirm a round only to our own leader: round numbers are comparable only within a term.
    if (follows || m.term < term) env.Send(from, HeartbeatReply{term, follows ? m.round : Round{}});
    if (follows) AdvanceCommit(std::min(m.commit, log.last()), env);
  }

  void On(NodeId from, const HeartbeatReply& m, Env& env) {
    Progress* progress = ProgressOf(from, m.term, env);
    if (progress == nullptr) return;
    if (progress->ConfirmRound(m.round)) ConfirmReads(env);
    // The follower lacks entries and made no progress for a whole heartbeat interval: assume that a message was lost.
    if (!progress->DetectStuck(log.last())) return;
    if (!progress->resends.Admit(ItemsToResend(*progress, env), m.round.sent, env.now())) return;
    if (progress->pace == Pace::kSnapshot) return SendSnapshot(from, *progress, env);
    progress->ProbeAgain();
    Replicate(from, *progress, env);
  }

  // --- snapshots (§7) ---------------------------------------------------------------

  void On(NodeId from, const InstallSnapshot& m, Env& env) {
    const auto answer = [&](std::uint64_t offset, bool done) {
      env.Send(from, SnapshotReply{term, m.chunk.index, offset, done});
    };
    if (!Follows(from, m.term, env)) {
      if (m.term < term) answer(0, false);
      return;
    }
    if (m.chunk.index <= commit) return answer(0, true);  // stale: we have everything in the snapshot
    if (!arriving) arriving.emplace();
    arriving->Take(term, m.chunk);
    if (arriving->whole) {
      Install(env);
      answer(0, true);
    } else {
      answer(arriving->offset(), false);
    }
  }

  void On(NodeId from, const SnapshotReply& m, Env& env) {
    Progress* progress = ProgressOf(from, m.term, env);
    if (progress == nullptr) return;
    if (m.done) {
      replica.transfers.Finish(from);
      return OnMatch(from, m.index, *progress, env);
    }
    if (!progress->IsReceiving(m.index)) return;
    const std::uint64_t total = replica.transfers.PiecesFor(from, *std::get<Leader>(role).outgoing);
    if (progress->AcknowledgePieces(m.offset, total)) SendSnapshot(from, *progress, env);
  }

  void On(NodeId, const SnapshotDue&, Env& env) {
    if (!taken || taken->index <= snapshot.index) return;
    // Keep some entries for followers that are only slightly behind.
    const std::uint64_t keep = env.config().snapshot_keep;
    const Index index = taken->index;
    const Index gone = std::max(log.base, index.value > keep ? index - keep : Index{});
    Checkpoint record{{term, voted_for}, std::move(*taken), log.After(gone, TermAt(gone))};
    taken.reset();
    env.Announce(facts::SnapshotTaken{index, record.snapshot.epoch, core::FingerprintOf(record.snapshot)});
    Persist(std::move(record), env);
  }

  // --- leadership transfer (thesis, §3.10) ---------------------------------------------

  void On(NodeId, const TimeoutNow& m, Env& env) {
    if (m.term > term) EnterTerm(m.term, env);
    if (m.term < term || !std::holds_alternative<Follower>(role) || !membership().Votes(env.self())) return;
    Campaign(true, env);
  }

  // --- requests (§8) --------------------------------------------------------------------

  void On(RequestId id, const core::Order& order, Env& env) {
    const auto request = replication::RequestFor<Machine>(order, membership(), env.config().Electorate());
    if (request) Obey(id, *request, env);
  }

  void On(RequestId id, const Request& request, Env& env) {
    if (request.ordered()) return Obey(id, request, env);
    if (replica.IsRead(request.command)) {
      if (auto answer = AnswerHere(request, env)) return env.Reply(id, std::move(*answer));
      if (env.config().reads == Reads::kIndex || env.config().reads == Reads::kLease) {
        return StartReading(id, request.command, env);
      }
    }
    Proposal proposal = replication::ProposalFor<Machine>(id, request, env.config().sessions.value_or(0));
    if (TakesProposals()) {
      replica.Wait(id);
      AppendAndSend({term, std::move(proposal)}, env);
    } else if (const std::optional<NodeId> leader = LeaderHeard()) {
      replica.Wait(id);
      env.Send(*leader, Propose{std::move(proposal)});
    } else {
      env.Reply(id, Reply{});
    }
  }

  void On(NodeId from, const Propose& m, Env& env) {
    if (TakesProposals()) {
      AppendAndSend({term, m.proposal}, env);
    } else {
      env.Send(from, Refused{m.proposal.request});
    }
  }

  void On(NodeId, const Refused& m, Env& env) {
    if (reads.Drop(m.request) || replica.StopWaiting(m.request)) env.Reply(m.request, Reply{});
  }

  // --- reads without the log (thesis, §6.4) -----------------------------------------------

  void On(NodeId from, const ReadIndex& m, Env& env) {
    if (std::holds_alternative<Leader>(role)) {
      ConfirmRead(m.request, from, env);
    } else {
      env.Send(from, Refused{m.request});
    }
  }
  void On(NodeId, const ReadIndexReply& m, Env& env) {
    reads.Permit(m.request, m.index);
    reads.Answer(replica, env);
  }

  // --- commands in messages ----------------------------------------------------------------------

  // Calls `f` for each command that the message carries.
  template <class M, class F>
  static void ForEachCommand(const M& message, F&& f) {
    if constexpr (std::is_same_v<M, Append>) {
      for (const Entry& entry : message.entries) replication::ForEachCommand(entry.proposal, f);
    } else if constexpr (std::is_same_v<M, Propose>) {
      replication::ForEachCommand(message.proposal, f);
    } else if constexpr (std::is_same_v<M, InstallSnapshot>) {
      replication::ForEachCommand(message.chunk, f);
    }
  }

 private:
  const core::Membership& membership() const { return memberships.back().membership; }
  Term TermAt(Index index) const { return index == log.base ? log.base_epoch : log[index].term; }

  // The last entry at or before `from` whose term is at most `limit`; no further back than `floor`.
  Index LastWithTermAtMost(Term limit, Index from, Index floor) const {
    while (from > floor && TermAt(from) > limit) from = from - 1;
    return from;
  }

  // §5.4.1: the later last term wins; in the same term the longer log wins.
  bool UpToDate(const RequestVote& m) const {
    // A node with a new disk votes as if it still had the committed entries of the old one.
    const core::Replacement& lost = replica.replacement;
    if (std::pair(m.last_term, m.last_index) < std::pair(lost.epoch, lost.index)) return false;
    const Term mine = TermAt(log.last());
    return m.last_term > mine || (m.last_term == mine && m.last_index >= log.last());
  }

  template <class R>
  void Persist(R&& record, Env& env) {
    Replay(record);
    env.Write(std::forward<R>(record));
  }

  // --- elections ---------------------------------------------------------------------------

  void ArmElection(Env& env) { env.Arm(Timer::kElection, env.config().election_timeout); }

  static bool RefusesWhileLed(const Env& env) {
    return env.config().check_quorum == Switch::kOn || env.config().reads == Reads::kLease;
  }
  // A leader other than `candidate` has been heard within the shortest election timeout.
  bool HearsLeader(NodeId candidate, const Env& env) const {
    if (std::holds_alternative<Leader>(role)) return true;
    const auto* follower = std::get_if<Follower>(&role);
    if (follower == nullptr || !follower->heard || follower->leader == candidate) return false;
    return env.now() - *follower->heard < env.config().election_timeout.min;
  }

  void OnElectionTimeout(Env& env) {
    ArmElection(env);  // re-randomised, so two candidates that tie now are unlikely to tie again
    if (!MayBeNeeded(env)) return;
    if (env.config().pre_vote == Switch::kOff) return Campaign(false, env);
    role = PreCandidate{{env.self()}};
    AskForVotes({term + 1, log.last(), TermAt(log.last()), true, false}, env);
    if (HasWon(std::get<PreCandidate>(role).votes, env.self())) Campaign(false, env);
  }

  // Whether this node may campaign. A voter may. So may a removed voter, until it knows that its removal is committed.
  // It does not count its own vote, but it may be the only node that can win (thesis, §4.2.2):
  // 1. The voters change from n0, n1, n2 to n0, n3, n4. The joint membership reaches all nodes and is committed.
  // 2. n1 leads and appends the new membership. n2 has received it when n0 crashes permanently.
  // 3. n3 and n4 lack it, so they need two of n0, n1 and n2. n1 and n2 refuse, because their logs are longer.
  // 4. n1 needs two of n0, n3 and n4, and gets them.
  bool MayBeNeeded(const Env& env) const {
    if (log.last() < replica.replacement.index) return false;  // it would refuse its own candidacy
    if (membership().Votes(env.self())) return true;
    const std::size_t known = memberships.size();
    return memberships.back().index > commit && memberships[known - 2].membership.Votes(env.self());
  }

  void Campaign(bool transfer, Env& env) {
    EnterTerm(term + 1, env);
    Persist(Voted{term, env.self()}, env);
    env.Announce(facts::VoteCast{term, env.self()});
    ArmElection(env);
    role = Candidate{{env.self()}};
    AskForVotes({term, log.last(), TermAt(log.last()), false, transfer}, env);
    // We are the only voter. Our vote counts only once it is durable, like any other. A leader's messages do not wait
    // for the disk, so after a crash we could otherwise lead the same term again, with different entries.
    if (HasWon(std::get<Candidate>(role).votes, env.self())) env.Send(env.self(), Vote{term, true});
  }

  void AskForVotes(const RequestVote& request, Env& env) {
    membership().ForEachVoter([&](NodeId node) {
      if (node != env.self()) env.Send(node, request);
    });
  }

  // Adds a vote and checks for a majority of distinct voters. A joint membership needs both majorities (§6).
  bool HasWon(core::List<NodeId>& votes, NodeId voter) const {
    const auto has = [&votes](NodeId node) { return std::find(votes.begin(), votes.end(), node) != votes.end(); };
    if (!has(voter)) votes.push_back(voter);
    return membership().HasMajorityAmong(votes);
  }

  // A higher term ends any role, and only a higher term frees our vote (§5.1).
  void EnterTerm(Term higher, Env& env) {
    CHECK(higher > term);
    Persist(Voted{higher, std::nullopt}, env);
    env.Announce(facts::EpochEntered{term});
    StepDown(env);
  }

  // Becomes a follower with no known leader. Keeps the vote and the time of the last message from a leader.
  void StepDown(Env& env) {
    if (std::holds_alternative<Leader>(role)) {
      env.Cancel(Timer::kHeartbeat);
      env.Cancel(Timer::kCheckQuorum);
      env.Cancel(Timer::kTransfer);
      ArmElection(env);
      replica.transfers.DropCopies();
    }
    const auto* follower = std::get_if<Follower>(&role);
    role = Follower{std::nullopt, follower == nullptr ? std::nullopt : follower->heard};
    // Pending requests have an unknown outcome: they may be lost with the old leader, or take effect later.
    replica.GiveUpWaiting(env);
    reads.GiveUp(env);
  }

  // Returns whether `from` is the leader of our term, and follows it if so.
  bool Follows(NodeId from, Term its_term, Env& env) {
    if (its_term < term) return false;
    if (its_term > term) EnterTerm(its_term, env);
    // A second leader in our own term: election safety is already violated. Following it would hide the violation.
    if (std::holds_alternative<Leader>(role)) return false;
    const auto* follower = std::get_if<Follower>(&role);
    if (follower == nullptr || follower->leader != from) env.Announce(facts::LeaderFollowed{term, from});
    role = Follower{from, env.now()};  // a candidate steps down but keeps its vote (§5.2)
    ArmElection(env);
    return true;
  }

  void Lead(Env& env) {
    // Progress from an earlier leadership is void: followers may have truncated their logs since (Figure 2, "Leaders").
    Leader leader{log.last() + 1, 0, core::List<Progress>(env.config().nodes), {}, {}, {}, {}};
    for (Progress& progress : leader.progress) progress.next = log.last() + 1;
    role = std::move(leader);
    env.Announce(facts::LeaderElected{term});
    env.Announce(facts::LeaderFollowed{term, env.self()});
    env.Cancel(Timer::kElection);
    ArmLeader(Timer::kHeartbeat, env.config().heartbeat, env);
    if (env.config().check_quorum == Switch::kOn) {
      ArmLeader(Timer::kCheckQuorum, env.config().election_timeout.min, env);
    }
    // §8: committing an entry of our own term commits those we inherited.
    AppendAndSend({term, {}}, env);
  }
  static void ArmLeader(Timer timer, core::Duration after, Env& env) { env.Arm(timer, {after, after}); }

  // A leader that does not hear from a majority may have been deposed, so it steps down (thesis, §6.2). It keeps its
  // term and its vote.
  void CheckQuorum(Env& env) {
    Leader& leader = std::get<Leader>(role);
    const bool heard = membership().HasMajority(
        [&](NodeId node) { return node == env.self() || leader.progress[core::Number(node)].active; });
    if (!heard) return StepDown(env);
    for (Progress& progress : leader.progress) progress.active = false;
    ArmLeader(Timer::kCheckQuorum, env.config().election_timeout.min, env);
  }

  // --- replication, by the leader ---------------------------------------------------------

  template <class F>
  void ForEachFollower(Leader& leader, const Env& env, F&& f) {
    membership().ForEachMember([&](NodeId node) {
      if (node != env.self()) f(node, leader.progress[core::Number(node)]);
    });
  }

  // The progress of a reply's sender. Null unless we lead and the reply belongs to our term.
  Progress* ProgressOf(NodeId from, Term its_term, Env& env) {
    if (its_term > term) EnterTerm(its_term, env);
    auto* leader = std::get_if<Leader>(&role);
    if (leader == nullptr || its_term < term) return nullptr;
    Progress& progress = leader->progress[core::Number(from)];
    progress.active = true;
    return &progress;
  }

  void AppendAndSend(Entry entry, Env& env) {
    Persist(Appended{std::move(entry)}, env);
    AnnounceAppended(log.last(), env);
    // To ourselves, so that our own copy counts only once it is durable.
    env.Send(env.self(), AppendReply{term, true, Index{}, log.last(), Term{}});
    ForEachFollower(std::get<Leader>(role), env,
                    [&](NodeId node, Progress& progress) { Replicate(node, progress, env); });
  }

  void OnHeartbeatDue(Env& env) {
    ArmLeader(Timer::kHeartbeat, env.config().heartbeat, env);
    if (env.FaultPoint("leader steps down"_name)) return StepDown(env);
    BeginRound(env);
  }

  void BeginRound(Env& env) {
    Leader& leader = std::get<Leader>(role);
    const Round round{++leader.rounds, env.now()};
    ForEachFollower(leader, env, [&](NodeId node, Progress& progress) {
      // A heartbeat depends on no pending write. Its commit index is capped at `match`, because the follower's log may
      // differ beyond that.
      env.SendUnsynced(node, Heartbeat{term, round, std::min(progress.match, commit)});
    });
  }

  // Sends the entries that this follower lacks, as far as its pace allows.
  void Replicate(NodeId to, Progress& progress, Env& env) {
    CHECK(progress.next > progress.match);
    switch (progress.pace) {
      case Pace::kProbe:
        if (!progress.waiting) SendAppend(to, progress, env);
        return;
      case Pace::kReplicate:
        while (progress.CanPipeline(log.last(), env.config().max_inflight)) {
          SendAppend(to, progress, env);
          if (progress.pace != Pace::kReplicate) return;  // the entries that it needs are compacted
        }
        // The follower has every entry, and no other message will bring it the new commit index soon.
        if (progress.NeedsCommitIndex(commit)) SendAppend(to, progress, env);
        return;
      case Pace::kSnapshot:
        return;  // SnapshotReply drives the transfer
    }
  }

  // Entries may be sent before our own copy is durable, because that copy counts toward commit only after our sync
  // (thesis, §10.2.1). Term and vote are already durable, or we would not have been elected.
  void SendAppend(NodeId to, Progress& progress, Env& env) {
    const Index prev = progress.next - 1;
    // We need the term of `prev`. Of the compacted entries, only the last one's term is kept.
    if (prev < log.base) return SendSnapshot(to, progress, env);
    const std::uint64_t count = std::min<std::uint64_t>(log.last().value - prev.value, env.config().max_batch);
    const auto first = log.entries.begin() + static_cast<std::ptrdiff_t>(prev.value - log.base.value);
    env.SendUnsynced(to, Append{term, prev, TermAt(prev), {first, first + static_cast<std::ptrdiff_t>(count)}, commit});
    progress.RecordSent(count, commit);
    if (count == env.config().max_batch) progress.resends.sent = env.now();
  }

  [[nodiscard]] std::uint64_t ItemsToResend(const Progress& progress, const Env& env) const {
    const std::optional<Snapshot>& outgoing = std::get<Leader>(role).outgoing;
    if (progress.pace == Pace::kSnapshot && outgoing)
      return std::min<std::uint64_t>(outgoing->pieces.size(), env.config().snapshot_chunk);
    const Index prev = progress.pace == Pace::kProbe ? progress.next - 1 : progress.match;
    return std::min<std::uint64_t>(log.last().value - prev.value, env.config().max_batch);
  }

  void OnMatch(NodeId from, Index match, Progress& progress, Env& env) {
    // The follower has more of our log than we do: we led this term before, and our disk lost the entries. Trusting
    // this match would make us send entries that do not exist.
    if (match > log.last()) return;
    const bool news = progress.AdvanceMatch(match);
    if (news && from != env.self()) env.Announce(facts::MatchAdvanced{from, match, term, progress.next});
    progress.ResumeReplicating(match);
    // A match at or below the commit index cannot commit anything new.
    if (news && match > commit) CommitByMajority(env);
    if (from == env.self() || !std::holds_alternative<Leader>(role)) return;
    Replicate(from, progress, env);
    if (std::get<Leader>(role).successor == from) HandOver(env);
  }

  void CommitByMajority(Env& env) {
    const Leader& leader = std::get<Leader>(role);
    // Only voters count, so a removed leader does not count itself. A joint membership needs both majorities (§6).
    const Index reached = membership().template ReachedByMajority<Index>(
        [&](NodeId node) { return leader.progress[core::Number(node)].match; });
    // §5.4.2: an entry of an older term commits only under one of ours (Figure 8):
    // 1. n1, term 2: x reaches n1 and n2; n1 crashes.
    // 2. n5 wins term 3 without x, appends y to itself, crashes.
    // 3. n1 wins term 4 and copies x to a majority; counting replicas would commit x.
    // 4. n1 crashes; n5 wins term 5, since y's term is newer, and overwrites x.
    if (reached < leader.first || reached <= commit) return;
    AdvanceCommit(reached, env);
    GoOnAfterCommit(env);
  }

  void GoOnAfterCommit(Env& env) {
    Leader& leader = std::get<Leader>(role);
    if (memberships.back().index <= commit) {
      // The joint membership is committed: append the new one, even if another leader began the change (§6).
      if (membership().joint()) return AppendAndSend({term, {{}, {}, membership().Settled()}}, env);
      // The new membership is committed and we are not a voter in it: step down (§6).
      if (!membership().Votes(env.self())) return StepDown(env);
    }
    ForEachFollower(leader, env, [&](NodeId node, Progress& progress) { Replicate(node, progress, env); });
  }

  // --- replication, by a follower -------------------------------------------------------------

  // Appends the new entries. Returns false if the leader contradicts an entry that we know is committed. Leader
  // completeness is then violated, and we must not acknowledge the message.
  bool Accept(const Append& m, Env& env) {
    Index index = m.prev;
    for (const Entry& entry : m.entries) {
      ++index;
      if (index <= log.last()) {
        // Truncate only at a real conflict. A late, shorter message must not remove entries that we acknowledged for a
        // newer message.
        if (TermAt(index) == entry.term) continue;
        if (index <= commit) return false;
        CutFrom(index, env);
      }
      Persist(Appended{entry}, env);
      AnnounceAppended(index, env);
    }
    return true;
  }

  void CutFrom(Index index, Env& env) {
    const std::size_t known = memberships.size();
    Persist(Truncated{index}, env);
    env.Announce(facts::LogTruncated{index});
    if (memberships.size() < known) Announce(memberships.back(), env);
    env.Sometimes(memberships.size() < known, "a Raft follower discards a change of the members"_name);
  }

  // --- commit and execution ---------------------------------------------------------------------

  void AdvanceCommit(Index to, Env& env) {
    if (to <= commit) return;
    commit = to;
    env.Announce(facts::Committed{commit, term});
    const bool waits = taken.has_value();
    while (replica.applied < commit) {
      const Entry& entry = log[replica.applied + 1];
      replica.Apply(entry.proposal, entry.term, env);
      // All nodes take snapshots at the same indices, so that the snapshots can be compared.
      if (replica.applied.value % env.config().snapshot_every == 0 && !taken) {
        taken = replica.Take(entry.term, MembershipAt(replica.applied));
      }
    }
    if (taken && !waits) env.Send(env.self(), SnapshotDue{});
    reads.Answer(replica, env);
  }

  const core::Membership& MembershipAt(Index index) const {
    std::size_t last = memberships.size() - 1;
    while (memberships[last].index > index) --last;
    return memberships[last].membership;
  }

  // --- snapshots ----------------------------------------------------------------------------------

  void SendSnapshot(NodeId to, Progress& progress, Env& env) {
    Leader& leader = std::get<Leader>(role);
    if (progress.pace != Pace::kSnapshot) {
      bool sending = false;
      ForEachFollower(leader, env, [&](NodeId, const Progress& other) { sending |= other.pace == Pace::kSnapshot; });
      // Share the snapshot being sent, unless this follower is already past it: a partitioned follower may never
      // finish.
      if (!sending || leader.outgoing->index <= progress.match) leader.outgoing = snapshot;
      replica.transfers.Begin(to);
    }
    const Index receiving = progress.pace == Pace::kSnapshot ? progress.snapshot : Index{};
    auto chunk = replica.transfers.NextChunk({to, progress.match + 1, receiving, progress.offset}, *leader.outgoing,
                                             env.config().snapshot_chunk);
    progress.BeginSnapshot(chunk.index);
    progress.resends.sent = env.now();
    env.Send(to, InstallSnapshot{term, std::move(chunk)});
  }

  // Entries after the snapshot are kept only if our log holds the snapshot's last entry (Figure 13, 6). Otherwise the
  // whole log is discarded, on disk and in memory.
  void Install(Env& env) {
    Snapshot whole = std::move(arriving->snapshot);
    arriving.reset();
    taken.reset();
    Log rest = log;
    const bool agrees = log.Holds(whole.index) && TermAt(whole.index) == whole.epoch;
    env.Sometimes(agrees, "a Raft follower installs a snapshot that its log holds"_name);
    if (!agrees) rest.entries.clear();
    rest.DropUpTo(whole.index, whole.epoch);
    Persist(Checkpoint{{term, voted_for}, std::move(whole), std::move(rest)}, env);
    AnnounceLog(env);
    replica.GiveUpWaiting(env);  // the snapshot does not show whether it includes the pending requests
    replica.Restore(snapshot, env);
    commit = snapshot.index;
    env.Announce(facts::Committed{commit, term});
    reads.Answer(replica, env);
  }

  // --- operator orders: membership change (§6), leadership transfer (thesis, §3.10) -----------------

  void Obey(RequestId id, const Request& request, Env& env) {
    auto* leader = std::get_if<Leader>(&role);
    if (leader == nullptr || leader->successor) return env.Reply(id, Reply{});
    if (request.transfer) return Transfer(id, *request.transfer, *leader, env);
    // Allow one change at a time, and none before an entry of our term is committed. Otherwise an earlier leader's
    // change, unknown to us, could be committed as well as ours (Ongaro, "bug in single-server membership changes",
    // raft-dev, 2015).
    const bool settled = memberships.back().index <= commit && !membership().joint() && commit >= leader->first;
    if (!settled || !IsSensible(*request.change, env)) return env.Reply(id, Reply{});
    core::Membership next = membership().Towards(*request.change);
    if (next == membership()) return env.Reply(id, Reply{typename Machine::Result{}, commit, {}});
    replica.Wait(id);
    AppendAndSend({term, {id, {}, std::move(next)}}, env);
  }

  static bool IsSensible(const core::MembershipChange& change, const Env& env) {
    const auto exists = [&](NodeId node) { return core::Number(node) < env.config().nodes; };
    return core::Membership::IsPossible(change) && std::all_of(change.voters.begin(), change.voters.end(), exists) &&
           std::all_of(change.learners.begin(), change.learners.end(), exists);
  }

  void Transfer(RequestId id, NodeId to, Leader& leader, Env& env) {
    if (to == env.self() || !membership().Votes(to)) return env.Reply(id, Reply{});
    leader.successor = to;
    env.Arm(Timer::kTransfer, env.config().election_timeout);
    env.Reply(id, Reply{typename Machine::Result{}, commit, {}});
    HandOver(env);
  }

  // Sends TimeoutNow once the successor has our whole log. The message may arrive at any later time in this term, so no
  // lease is valid from now on, whether or not the successor wins.
  void HandOver(Env& env) {
    Leader& leader = std::get<Leader>(role);
    if (!leader.successor || leader.progress[core::Number(*leader.successor)].match < log.last()) return;
    env.Send(*leader.successor, TimeoutNow{term});
    env.Announce(facts::LeadershipTransferred{term, *leader.successor});
    leader.handed_over = true;
  }

  // --- reads -------------------------------------------------------------------------------------------

  // Answers a read from local state, if the read mode allows it. Empty: the read must go to the leader or the log.
  //
  // This node has applied a prefix of the committed log, so it reads the state after entry `applied`. If the client has
  // seen a later state, the node answers "unavailable" and the client tries another node (Hunt et al., "ZooKeeper",
  // 2010, §4.4). A restarted node is treated like any other lagging node.
  //
  // Histories are therefore sequentially consistent. Order the writes by log index. Place each read directly after the
  // entry whose state it saw, keeping each client's reads in request order. Then:
  // - each read returns the last value written to its key before it;
  // - each client's order is kept. Its reads are never older than a state it has seen, including its own writes. Its
  //   writes follow every state it has seen, since those entries were applied before it sent the request.
  //
  // Histories are not linearizable. A follower may lag, a leader may be deposed without knowing it, and a new leader
  // may not know its commit index yet. Such a node misses writes that were acknowledged to other clients.
  std::optional<Reply> AnswerHere(const Request& request, const Env& env) const {
    const Reads how = env.config().reads;
    const bool may = how == Reads::kFollower || (how == Reads::kLeader && std::holds_alternative<Leader>(role));
    if (!may) return std::nullopt;
    if (replica.applied < request.seen) return Reply{};
    return replica.Read(request.command);
  }

  void StartReading(RequestId id, const Command& command, Env& env) {
    const bool leads = std::holds_alternative<Leader>(role);
    const std::optional<NodeId> leader = LeaderHeard();
    if (!leads && !leader) return env.Reply(id, Reply{});
    if (!reads.Begin(id, command)) return;
    if (leads) return ConfirmRead(id, env.self(), env);
    env.Send(*leader, ReadIndex{id});
  }

  // The read must see every entry that is committed now. Only a heartbeat round that starts after the read arrived can
  // confirm that we still lead.
  void ConfirmRead(RequestId id, NodeId asker, Env& env) {
    Leader& leader = std::get<Leader>(role);
    // At least our first entry: until it commits, our commit index may be too low (thesis, §6.4, step 1).
    const Index index = std::max(commit, leader.first);
    if (HasLease(leader, env)) return ReadAt(id, asker, index, env, facts::LeaseVoters::Of(membership()));
    BeginRound(env);
    leader.reads.push_back({id, asker, index, leader.rounds});
    ConfirmReads(env);
  }

  void ConfirmReads(Env& env) {
    Leader& leader = std::get<Leader>(role);
    if (leader.reads.empty()) return;
    const auto reached = membership().template ReachedByMajority<std::uint64_t>([&](NodeId node) {
      return node == env.self() ? leader.rounds : leader.progress[core::Number(node)].round.number;
    });
    replication::TakeConfirmed(
        leader.reads, [reached](const Unconfirmed& read) { return read.round <= reached; },
        [&](const Unconfirmed& read) { ReadAt(read.request, read.asker, read.index, env); });
  }

  // The lease starts when the latest round that a majority answered was sent. From then on, no node of that majority
  // votes for another candidate during the minimum election timeout.
  bool HasLease(const Leader& leader, const Env& env) const {
    if (env.config().reads != Reads::kLease || leader.handed_over || leader.successor) return false;
    const LocalTime since = membership().template ReachedByMajority<LocalTime>(
        [&](NodeId node) { return node == env.self() ? env.now() : leader.progress[core::Number(node)].round.sent; });
    return since > LocalTime{} && env.now() - since < env.config().Lease();
  }

  void ReadAt(RequestId id, NodeId asker, Index index, Env& env, facts::LeaseVoters lease = {}) {
    env.Announce(facts::ReadPermitted{id, index, lease});
    if (asker != env.self()) return env.Send(asker, ReadIndexReply{id, index});
    reads.Permit(id, index);
    reads.Answer(replica, env);
  }

  // --- requests --------------------------------------------------------------------------------------------

  bool TakesProposals() const {
    const auto* leader = std::get_if<Leader>(&role);
    return leader != nullptr && !leader->successor;
  }
  std::optional<NodeId> LeaderHeard() const {
    const auto* follower = std::get_if<Follower>(&role);
    return follower == nullptr ? std::nullopt : follower->leader;
  }

  // --- facts for the invariants ------------------------------------------------------------------------------

  void AnnounceLog(Env& env) {
    env.Announce(facts::LogRecovered{log.base});
    Announce(memberships.front(), env);
    for (Index index = log.base + 1; index <= log.last(); ++index) AnnounceAppended(index, env);
  }
  // Announces each membership with its entry. The snapshot's membership replaces those up to the snapshot's index.
  void AnnounceAppended(Index index, Env& env) {
    const Entry& entry = log[index];
    env.Announce(facts::EntryAppended{index, entry.term, FingerprintOf(entry.proposal)});
    const auto* membership = entry.proposal.membership();
    if (membership != nullptr && index > memberships.front().index) Announce({index, *membership}, env);
  }
  static void Announce(const Adopted& adopted, Env& env) {
    env.Announce(facts::MembershipAdopted{adopted.index, adopted.membership});
  }
};

using Node = NodeOf<machines::KeyValue>;
static_assert(core::Node<Node>);

}  // namespace raft::inline shipped
