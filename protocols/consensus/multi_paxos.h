// Multi-Paxos (Lamport, "Paxos Made Simple" [PMS] and "The Part-Time Parliament"). Also follows Chandra, Griesemer &
// Redstone, "Paxos Made Live" [PML], and Lamport, Malkhi & Zhou, "Reconfiguring a State Machine" [RSM]. Replicates any
// state machine.
//
// The log is a sequence of slots, and each slot is a separate instance of Paxos. Slots are chosen independently, so a
// log may have holes. One phase 1 covers all slots from some index on. After it, a leader needs only one round trip for
// each value or batch of values.
//
// Each node is proposer, acceptor and learner, with one disk. Promises and accepted values change only in Replay. The
// host holds each message until the writes before it are durable (output commit). The exceptions use SendUnsynced.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>

#include "protocols/consensus/multi_paxos/messages.h"
#include "protocols/consensus/multi_paxos/phase_one.h"
#include "protocols/core/check.h"
#include "protocols/core/env.h"
#include "protocols/core/facts.h"
#include "protocols/core/facts/paxos_facts.h"
#include "protocols/core/membership.h"
#include "protocols/core/pool.h"
#include "protocols/core/variants.h"
#include "protocols/machines/key_value.h"
#include "protocols/machines/machine.h"
#include "protocols/replication/client.h"
#include "protocols/replication/log.h"
#include "protocols/replication/reads.h"
#include "protocols/replication/replica.h"

namespace multi_paxos::inline shipped {

using replication::ReadIndex;
using replication::ReadIndexReply;
using replication::Refused;
using replication::Unconfirmed;

inline constexpr std::string_view kSummary = "Multi-Paxos: one phase 1, then a majority accepts each slot (Lamport)";

// The initial role.
struct Follower {
  std::optional<NodeId> leader;    // of the promised ballot, once a message from it has arrived
  std::optional<LocalTime> heard;  // time of the last message from a leader, of this or an earlier ballot
  Index before;                    // the applied index at the previous heartbeat
};
// Has timed out on its leader, and probes whether the other nodes still hear from one (like Raft's pre-vote).
struct Probing {
  static constexpr std::string_view kStoredName = "Doubting";
  Ballot highest;  // the highest promised ballot in the replies
  core::List<NodeId> agree;
};
// The leader's replication state for one node.
struct Progress {
  Index next;                  // next slot to send
  Index match;                 // each slot up to here is chosen, or the node accepted it in our ballot
  core::List<Index> inflight;  // the last slot of each Accept in flight
  Index told;                  // the chosen index last sent to the node
  Index before;                // `match` at the previous heartbeat reply
  Round round;                 // the last heartbeat round that the node confirmed
  Index applied;
  replication::Resends resends{};
};
// The last CatchUp of one node that we answered.
struct Answered {
  Index first;
  std::uint64_t offset{};
  replication::Resends resends;
};

template <machines::Divisible Machine>
struct NodeOf {
  using Command = typename Machine::Command;
  using Config = multi_paxos::Config;
  using Env = core::Env<NodeOf>;
  using Proposal = replication::Proposal<Machine>;
  using Proposals = core::List<Proposal>;
  using Snapshot = replication::Snapshot<Machine>;
  using Clients = replication::Clients<Machine>;
  using Request = replication::Request<Machine>;
  using Reply = replication::Reply<Machine>;
  using Vote = multi_paxos::Vote<Proposal>;
  using PhaseOne = multi_paxos::PhaseOne<Proposal>;
  using Adopted = multi_paxos::Adopted;
  using Log = replication::Log<std::optional<Vote>>;  // a slot may be empty while later ones are not

  // 1b. `votes` covers the slots from the request's `first` on, except those up to `chosen`.
  struct Promise {
    Ballot ballot;
    core::Map<Index, Vote> votes;
    Index chosen;
  };
  // 2a, for consecutive slots, one per value. Without values it only carries the chosen index.
  struct Accept {
    Ballot ballot;
    Index first;
    Proposals values;
    Index chosen;
  };
  // The chosen values from slot `first` on. The sender knows all values up to `chosen`.
  struct Learn {
    Index first;
    Proposals values;
    Index chosen;
  };
  struct InstallSnapshot {
    replication::Chunk<Machine> chunk;
  };
  // Sent to ourselves. Arrives once the slots that the snapshot covers are durable here.
  struct SnapshotDue {};
  // A client request that a follower forwards to the leader.
  struct Propose {
    static constexpr bool kRelaysRequest = true;
    Proposal proposal;
  };
  using Message =
      std::variant<Suspect, SuspectReply, Prepare, Promise, Nack, TakeOver, Accept, Accepted, Heartbeat, HeartbeatReply,
                   CatchUp, Learn, InstallSnapshot, SnapshotDue, Propose, Refused, ReadIndex, ReadIndexReply>;

  struct Promised {
    Ballot ballot;
  };
  struct Voted {
    Ballot ballot;
    Index first;
    Proposals values;
    Index decided;  // the chosen index at that time: it costs no extra write, and a restarted node need not ask for it
  };
  struct Learned {
    Index first;
    Proposals values;
  };
  // The whole durable state.
  struct Checkpoint {
    static constexpr bool kCheckpoint = true;
    Ballot promised;
    Index decided;
    Snapshot snapshot;
    Log log;
  };
  using Record = std::variant<Promised, Voted, Learned, Checkpoint>;

  using Fact = core::JoinVariants<
      std::variant<facts::EpochEntered, facts::VoteCast, facts::LeaderElected, facts::LeaderFollowed, facts::Committed,
                   facts::MembershipAdopted, facts::LeadershipTransferred, facts::BallotPromised, facts::VotesRecovered,
                   facts::ValueRecovered, facts::ValueProposed, facts::ValueAccepted, facts::ValueChosen,
                   facts::ReadPermitted>,
      replication::Facts<Machine>>;
  enum class Timer : std::uint8_t { kElection, kHeartbeat, kTransfer };

  struct Candidate {
    PhaseOne one;
  };
  struct Leader {
    PhaseOne one;
    Index inherited;             // slots up to here get an earlier leader's value or a no-op
    std::optional<Index> limit;  // the first slot without a quorum of promises; empty: there is none
    Index next;                  // next slot to propose; earlier proposals are in our log, accepted in our ballot
    Proposals backlog;
    std::uint64_t rounds{};           // heartbeat rounds begun so far
    LocalTime since{};                // when this node became leader
    core::List<Progress> progress;    // indexed by node; our own element tracks our durable log
    core::List<Unconfirmed> reads;    // ordered by round
    std::optional<NodeId> successor;  // set during a leadership transfer
    bool handed_over{};               // TakeOver was sent, so no lease is valid
    LocalTime learned{};              // when it last lacked no chosen value, or learnt one
  };

  // Durable: changed only by Replay.
  Ballot promised;
  Log log;            // accepted values; those up to `decided` are chosen
  Snapshot snapshot;  // covers the slots up to its index, which is at least the log's base
  Index decided;      // the chosen index recorded on disk; at least the snapshot's index
  // Volatile.
  core::List<Adopted> memberships;  // the one that decides the next slot to be chosen, then later ones (PMS §3)
  std::variant<Follower, Probing, Candidate, Leader> role;
  replication::Replica<Machine> replica;  // applies a chosen slot as soon as no hole precedes it
  replication::Reads<Machine> reads;
  std::optional<Snapshot> taken;                           // waits for SnapshotDue
  std::optional<replication::Arriving<Machine>> arriving;  // a partly received snapshot, in reply to CatchUp
  LocalTime last_chunk{};                                  // when it last grew
  core::Map<NodeId, Answered> answered{};                  // by the node that sent a CatchUp

  void OnReplaced(const core::Replacement& replacement) { replica.replacement = replacement; }

  void Start(Env& env) {
    if (const core::Epoch fence = replica.replacement.fence; EpochOf(promised, env) < fence)
      Persist(Promised{{fence.value / env.config().nodes + 1, env.self()}}, env);
    if (snapshot.index == Index{}) {
      Adopt({Index{}, core::Membership::Of(env.config().InitialVoters(), env.config().nodes)}, env);
    } else {
      Adopt({snapshot.index + 1, snapshot.membership}, env);
    }
    AnnouncePromise(env);
    env.Announce(facts::VotesRecovered{log.base});
    for (Index slot = log.base + 1; slot <= log.last(); ++slot) {
      if (!log[slot]) continue;
      env.Announce(facts::ValueRecovered{EpochOf(log[slot]->ballot, env), slot, FingerprintOf(log[slot]->value)});
    }
    if (snapshot.index > Index{}) replica.Restore(snapshot, env);
    Execute(decided, env);
    // Before its crash this node may have granted a leader a lease, and it must not promise to another node during that
    // lease (PML §5.2). So it assumes that it has just heard from a leader. A node that never promised has granted no
    // lease.
    if (promised > Ballot{}) std::get<Follower>(role).heard = env.now();
    ArmElection(env);
  }

  void Replay(const Promised& record) { promised = record.ballot; }
  void Replay(const Voted& record) {
    promised = std::max(promised, record.ballot);  // accepting implies a promise (PMS §2.2, P1a)
    decided = std::max(decided, record.decided);
    Fill(record.first, record.values, record.ballot);
  }
  void Replay(const Learned& record) {
    Fill(record.first, record.values, Ballot{});
    decided = std::max(decided, record.first + record.values.size() - 1);
  }
  void Replay(const Checkpoint& record) {
    promised = record.promised;
    decided = record.decided;
    snapshot = record.snapshot;
    log = record.log;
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
    core::Absorb(fingerprint, promised);
    core::Absorb(fingerprint, log);
    core::Absorb(fingerprint, snapshot);
    core::Absorb(fingerprint, decided);
    return fingerprint.Finished();
  }

  void On(Timer timer, Env& env) {
    switch (timer) {
      case Timer::kElection:
        ArmElection(env);  // re-randomised, so two candidates that tie now are unlikely to tie again (PMS §2.4)
        return Doubt(env);
      case Timer::kHeartbeat:
        return OnHeartbeatDue(env);
      case Timer::kTransfer:
        std::get<Leader>(role).successor.reset();  // the transfer timed out: keep leading
        return;
    }
  }

  // --- leader probe (PMS §2.4) ----------------------------------------------------

  void On(NodeId from, const Suspect& m, Env& env) {
    env.Send(from, SuspectReply{m.promised, !HearsLeader(from, env), promised, replica.applied});
  }

  void On(NodeId from, const SuspectReply& m, Env& env) {
    // A candidate will need the chosen values, and this is how a removed node learns of its removal.
    if (m.chosen > replica.applied) AskWhatWasChosen(from, env);
    auto* probing = std::get_if<Probing>(&role);
    if (probing == nullptr || m.asked != promised) return;
    probing->highest = std::max(probing->highest, m.promised);
    if (!m.agrees) return;
    Include(from, probing->agree);
    CampaignIfAllAgree(env);
  }

  // --- phase 1: for all slots from some index on (PMS §2.2, §3) --------------------------

  void On(NodeId from, const Prepare& m, Env& env) {
    if (LacksVotesFrom(m.first)) return;
    // Promise nothing to another node while a leader may rely on its lease (PML §5.2), unless that leader appointed the
    // candidate. An appointment by an earlier leader may arrive late and does not count.
    const bool wanted = m.appointed && *m.appointed >= promised;
    const bool refused = m.ballot > promised && !wanted && RefusesWhileLed(env) && HearsLeader(from, env);
    if (refused || m.ballot < promised) return env.Send(from, Nack{m.ballot, promised});
    // A repeated request is answered again: the first answer may be lost.
    if (m.ballot > promised) Enter(m.ballot, env);
    if (from != env.self()) GiveWay(env);
    Promise promise{m.ballot, {}, replica.applied};
    for (Index slot = std::max(m.first, replica.applied + 1); slot <= log.last(); ++slot) {
      if (log[slot]) promise.votes.emplace(slot, *log[slot]);
    }
    env.Send(from, std::move(promise));
  }

  void On(NodeId from, const Promise& m, Env& env) {
    PhaseOne* one = OurPhaseOne();
    // A promise echoes its ballot. Any other ballot belongs to an earlier candidacy of ours.
    if (one == nullptr || m.ballot != promised) return;
    if (!one->AddPromise(from, m.chosen, m.votes)) return;
    if (one->ahead == from && !one->IsCaughtUp(replica.applied)) AskWhatWasChosen(from, env);
    GoOn(env);
  }

  void On(NodeId, const Nack& m, Env& env) {
    if (m.promised <= promised) return;  // stale, or the sender refused because it hears from a leader
    // We no longer propose, so ignore the Nack. A follower that adopted its ballot would have promised that ballot. It
    // could then not refuse that ballot's Prepare while its leader relies on a lease.
    if (OurPhaseOne() == nullptr) return;
    const bool led = std::holds_alternative<Leader>(role);
    // Our next ballot will be above this one, however far behind we were. A mere candidate backs off until its timer
    // expires, so that two candidates do not outbid each other forever (PMS §2.4).
    Enter(m.promised, env);
    if (led) Doubt(env);
  }

  void On(NodeId, const TakeOver& m, Env& env) {
    if (m.ballot < promised || std::holds_alternative<Candidate>(role) || std::holds_alternative<Leader>(role)) return;
    Campaign(m.ballot, m.ballot, env);
  }

  // --- phase 2 -----------------------------------------------------------------------------

  void On(NodeId from, const Accept& m, Env& env) {
    if (!Follows(from, m.ballot, env)) return;
    // The sender is a deposed leader and does not know it yet: send it the chosen values.
    if (Contradicts(m)) return On(from, CatchUp{m.chosen + 1, {}, 0}, env);
    if (!m.values.empty()) {
      Persist(Voted{m.ballot, m.first, m.values, replica.applied}, env);
      // A slot that our snapshot covers is chosen, and this must be its value. Accepting it needs no log entry.
      Index last = m.first - 1;
      for (const Proposal& value : m.values) AnnounceVote(++last, value, env);
      // Also acknowledge later slots whose Accept overtook this one.
      while (HasAccepted(last + 1, m.ballot)) ++last;
      env.Send(from, Accepted{m.ballot, m.first, last});
    }
    LearnUpTo(m.chosen, m.ballot, env);
  }

  // Counts for exactly these slots and this ballot (PMS §2.2).
  void On(NodeId from, const Accepted& m, Env& env) {
    Progress* progress = ProgressOf(from, m.ballot);
    if (progress == nullptr || m.last >= std::get<Leader>(role).next) return;
    // An earlier slot is still missing. We will resend it, and the reply will acknowledge these slots again.
    if (m.first > std::max(progress->match, replica.applied) + 1) return;
    if (m.last <= progress->match) return;
    progress->match = m.last;
    progress->next = std::max(progress->next, m.last + 1);
    progress->inflight.erase(progress->inflight.begin(), std::ranges::upper_bound(progress->inflight, m.last));
    if (m.last > replica.applied && ChooseByMajority(env)) return GoOn(env);
    if (from == env.self()) return;
    Replicate(from, *progress, env);
    if (std::get<Leader>(role).successor == from) HandOver(env);
  }

  void On(NodeId from, const Heartbeat& m, Env& env) {
    if (!Follows(from, m.ballot, env)) return;
    LearnUpTo(m.chosen, m.ballot, env);
    env.Send(from, HeartbeatReply{m.ballot, m.round, replica.applied});
    // We lack chosen values and made no progress for a whole heartbeat interval. They will come only if we ask.
    auto& follower = std::get<Follower>(role);
    const bool stuck = follower.before == replica.applied && m.chosen > replica.applied;
    follower.before = replica.applied;
    if (stuck) AskWhatWasChosen(from, env);
  }

  void On(NodeId from, const HeartbeatReply& m, Env& env) {
    Progress* progress = ProgressOf(from, m.ballot);
    if (progress == nullptr) return;
    progress->applied = std::max(progress->applied, m.applied);
    if (m.round.number > progress->round.number) {
      progress->round = m.round;
      ConfirmReads(env);
    }
    const Index match = std::max(progress->match, replica.applied);
    const bool stuck = match == progress->before && match + 1 < std::get<Leader>(role).next;
    progress->before = match;
    const std::uint64_t items = std::get<Leader>(role).next.value - match.value - 1;
    if (stuck && progress->resends.Admit(std::min(items, Pipeline(env)), m.round.sent, env.now())) {
      progress->next = match + 1;
      progress->inflight.clear();
      Replicate(from, *progress, env);
    }
    RetireIfOthersCan(env);
  }

  // --- catch-up: learning chosen values without their 2a --------------------------------------

  void On(NodeId from, const CatchUp& m, Env& env) {
    if (m.first > replica.applied) return;
    if (m.snapshot == Index{}) replica.transfers.Finish(from);
    if (m.first <= log.base) {
      auto chunk =
          replica.transfers.NextChunk({from, m.first, m.snapshot, m.offset}, snapshot, env.config().snapshot_chunk);
      if (AdmitAnswer(from, m, chunk.pieces.size(), env)) env.Send(from, InstallSnapshot{std::move(chunk)});
      return;
    }
    // As many slots as a full pipeline of Accepts. With fewer, a node would catch up slower than new slots are chosen.
    const std::uint64_t most = std::min(Pipeline(env), replica.applied.value - m.first.value + 1);
    if (!AdmitAnswer(from, m, most, env)) return;
    Learn learn{m.first, {}, replica.applied};
    for (Index slot = m.first; learn.values.size() < most; ++slot) {
      learn.values.push_back(log[slot]->value);
    }
    env.Send(from, std::move(learn));
  }

  void On(NodeId from, const Learn& m, Env& env) {
    const Index next = replica.applied + 1;
    const Index last = m.first + m.values.size() - 1;
    if (m.values.empty() || m.first > next || last < next) return;  // nothing new: another reply arrived first
    const auto fresh = m.values.begin() + static_cast<std::ptrdiff_t>(next.value - m.first.value);
    const bool deposed = std::holds_alternative<Leader>(role) && DiffersFromOurs(next, {fresh, m.values.end()});
    Persist(Learned{next, {fresh, m.values.end()}}, env);
    Execute(last, env);
    if (deposed) return StepDown(env);
    if (auto* leader = std::get_if<Leader>(&role)) leader->learned = env.now();
    if (m.chosen > replica.applied) AskWhatWasChosen(from, env);
    GoOn(env);
  }

  void On(NodeId from, const InstallSnapshot& m, Env& env) {
    if (m.chunk.index <= replica.applied) return;  // stale: we have everything in the snapshot
    if (IsStuckInTransferOf(m.chunk.index, env)) AskWhatWasChosen(from, env);
    const core::Epoch sender{core::Number(from)};
    // All nodes' snapshots at one slot are equal. So any sender may continue a transfer, and none restarts it.
    if (arriving && m.chunk.index == arriving->snapshot.index) {
      if (m.chunk.offset != arriving->offset()) return;
      arriving->sender = sender;
    }
    if (arriving && arriving->sender != sender && m.chunk.index < arriving->snapshot.index) {
      // Senders must not keep restarting each other's transfers. Switch to an older snapshot only if the
      // current transfer has stalled.
      if (env.now() - last_chunk < env.config().election_timeout.min) return;
    }
    if (!arriving) arriving.emplace();
    const bool goes_on = arriving->sender == sender && arriving->snapshot.index == m.chunk.index;
    // A duplicate chunk, or one from the middle of another sender's snapshot.
    if (m.chunk.offset != (goes_on ? arriving->offset() : 0)) return;
    arriving->Take(sender, m.chunk);
    last_chunk = env.now();
    if (arriving->whole) Install(env);
    AskWhatWasChosen(from, env);
    GoOn(env);
  }

  void On(NodeId, const SnapshotDue&, Env& env) {
    if (!taken || taken->index <= snapshot.index) return;
    // Keep some slots for followers that are only slightly behind.
    const std::uint64_t keep = env.config().snapshot_keep;
    const Index index = taken->index;
    const Index gone = index.value > keep ? index - keep : Index{};
    Checkpoint record{promised, std::max(decided, index), std::move(*taken), log.After(gone, {})};
    taken.reset();
    env.Announce(facts::SnapshotTaken{index, {}, core::FingerprintOf(record.snapshot)});
    Persist(std::move(record), env);
  }

  // --- requests ----------------------------------------------------------------------------

  void On(RequestId id, const core::Order& order, Env& env) {
    const auto request = replication::RequestFor<Machine>(order, membership(), env.config().Electorate());
    if (request) Obey(id, *request, env);
  }

  void On(RequestId id, const Request& request, Env& env) {
    if (request.ordered()) return Obey(id, request, env);
    if (env.config().reads != Reads::kStrong && replica.IsRead(request.command))
      return StartReading(id, request.command, env);
    Proposal proposal = replication::ProposalFor<Machine>(id, request, env.config().sessions.value_or(0));
    if (TakesProposals()) {
      replica.Wait(id);
      Queue(std::move(proposal), env);
    } else if (const std::optional<NodeId> leader = LeaderHeard()) {
      replica.Wait(id);
      env.Send(*leader, Propose{std::move(proposal)});
    } else {
      env.Reply(id, Reply{});
    }
  }

  void On(NodeId from, const Propose& m, Env& env) {
    if (TakesProposals()) {
      Queue(m.proposal, env);
    } else {
      env.Send(from, Refused{m.proposal.request});
    }
  }

  void On(NodeId, const Refused& m, Env& env) {
    if (reads.Drop(m.request) || replica.StopWaiting(m.request)) env.Reply(m.request, Reply{});
  }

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
    if constexpr (std::is_same_v<M, Accept> || std::is_same_v<M, Learn>) {
      for (const Proposal& value : message.values) replication::ForEachCommand(value, f);
    } else if constexpr (std::is_same_v<M, Promise>) {
      for (const auto& [slot, vote] : message.votes) replication::ForEachCommand(vote.value, f);
    } else if constexpr (std::is_same_v<M, Propose>) {
      replication::ForEachCommand(message.proposal, f);
    } else if constexpr (std::is_same_v<M, InstallSnapshot>) {
      replication::ForEachCommand(message.chunk, f);
    }
  }

 private:
  // Maps ballots to numbers in the same order, because the shared facts identify a leadership by one number.
  static core::Epoch EpochOf(Ballot ballot, const Env& env) {
    return {ballot.round * env.config().nodes + core::Number(ballot.node)};
  }

  template <class R>
  void Persist(R&& record, Env& env) {
    Replay(record);
    env.Write(std::forward<R>(record));
  }

  void Fill(Index first, const Proposals& values, Ballot ballot) {
    Index slot = first;
    for (const Proposal& value : values) {
      // A compacted slot is already chosen, with this value.
      if (slot > log.base) {
        log.ExtendTo(slot);
        Vote& vote = log[slot] ? *log[slot] : log[slot].emplace();
        vote.ballot = ballot;
        vote.value = value;
      }
      ++slot;
    }
  }

  // Whether the message proposes a different value for a slot whose chosen value we know. Paxos would let us accept it,
  // since we have promised no higher ballot. But the log holds one value per slot, and other nodes learn the chosen
  // value from it (PMS §2.3). Accepting would allow this:
  // 1. n0 leads ballot 2 and gets x chosen in slot 1. n4 has not promised ballot 2. It learns x and executes it.
  // 2. n2, leader of ballot 1, was paused. It proposes y for slot 1 to n4, which is still in ballot 1.
  // 3. n4 overwrites x with y. n2 asks n4 for the chosen value, and executes y.
  // Compacted values cannot be compared. They count as different unless the leader also knows that the slot is chosen.
  bool Contradicts(const Accept& m) const {
    const Index last = std::min(replica.applied, m.first + m.values.size() - 1);
    for (Index slot = std::max(m.first, m.chosen + 1); slot <= last; ++slot) {
      const Proposal& value = m.values[slot.value - m.first.value];
      if (!log.Holds(slot) || Differ(log[slot]->value, value)) return true;
    }
    return false;
  }
  // Whether a value chosen from `first` on differs from the one that we proposed as leader. If so, a higher ballot
  // chose it, and we must step down. Otherwise we would send a second value for that slot in our ballot.
  bool DiffersFromOurs(Index first, const Proposals& chosen) const {
    Index slot = first;
    for (const Proposal& value : chosen) {
      if (HasAccepted(slot, promised) && Differ(log[slot]->value, value)) return true;
      ++slot;
    }
    return false;
  }

  static bool Differ(const Proposal& a, const Proposal& b) { return FingerprintOf(a) != FingerprintOf(b); }

  bool HasAccepted(Index slot, Ballot ballot) const {
    return log.Holds(slot) && log[slot] && log[slot]->ballot == ballot;
  }

  // Whether a promise from this slot on might omit a vote that was lost with our old disk (PML §5.1). Those slots are
  // chosen, so any value that we have accepted there since is the right one.
  [[nodiscard]] bool LacksVotesFrom(Index first) const {
    for (Index slot = std::max(first, replica.applied + 1); slot <= replica.replacement.index; ++slot) {
      if (!log.Holds(slot) || !log[slot]) return true;
    }
    return false;
  }

  static void Include(NodeId node, core::List<NodeId>& nodes) {
    if (!Has(nodes, node)) nodes.push_back(node);
  }
  static bool Has(const core::List<NodeId>& nodes, NodeId node) {
    return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
  }

  // --- memberships -------------------------------------------------------------------------

  // The membership that decides the next slot to be chosen.
  const core::Membership& membership() const { return memberships.front().membership; }

  static std::uint64_t Batch(const Env& env) { return std::max(env.config().max_batch, 1u); }
  static std::uint64_t Pipeline(const Env& env) { return Batch(env) * std::max(env.config().max_inflight, 1U); }
  static std::uint64_t Window(const Env& env) { return std::max(env.config().alpha, 1u); }

  void Adopt(Adopted adopted, Env& env) {
    memberships.push_back(std::move(adopted));
    env.Announce(facts::MembershipAdopted{memberships.back().from, memberships.back().membership});
  }

  // Calls `f(node)` for every other node in the current membership or in a known future one.
  template <class F>
  void ForEachOther(const Env& env, F&& f) {
    if (memberships.size() == 1) {
      return membership().ForEachMember([&](NodeId node) {
        if (node != env.self()) f(node);
      });
    }
    for (NodeId node{}; core::Number(node) < env.config().nodes; node = NodeId{core::Number(node) + 1}) {
      const bool member = std::any_of(memberships.begin(), memberships.end(),
                                      [node](const Adopted& adopted) { return adopted.membership.Contains(node); });
      if (member && node != env.self()) f(node);
    }
  }

  // --- leader probe -----------------------------------------------------------------------------

  // A non-voter waits longer, but may campaign too. It must if the new voters do not yet know that they are voters.
  void ArmElection(Env& env) {
    constexpr int kNonVoterFactor = 4;
    core::Between timeout = env.config().election_timeout;
    if (!membership().Votes(env.self())) timeout = {timeout.min * kNonVoterFactor, timeout.max * kNonVoterFactor};
    env.Arm(Timer::kElection, timeout);
  }

  static bool RefusesWhileLed(const Env& env) {
    return env.config().leases == Switch::kOn || env.config().reads == Reads::kLease;
  }
  // A leader other than `candidate` has been heard within the shortest election timeout.
  bool HearsLeader(NodeId candidate, const Env& env) const {
    if (std::holds_alternative<Leader>(role)) return candidate != env.self();
    const auto* follower = std::get_if<Follower>(&role);
    if (follower == nullptr || !follower->heard || follower->leader == candidate) return false;
    return env.now() - *follower->heard < env.config().election_timeout.min;
  }

  // Backs off for another candidate until our timer expires (PMS §2.4). This also cancels a leader probe. A deposed
  // leader probes immediately, so two nodes could otherwise answer each other's candidacies with their own forever.
  void GiveWay(Env& env) {
    if (std::holds_alternative<Probing>(role)) StepDown(env);
    ArmElection(env);
  }

  void Doubt(Env& env) {
    if (std::holds_alternative<Candidate>(role)) StepDown(env);
    role = Probing{promised, {env.self()}};
    ForEachOther(env, [&](NodeId node) { env.Send(node, Suspect{promised}); });
    CampaignIfAllAgree(env);
  }

  void CampaignIfAllAgree(Env& env) {
    if (LacksVotesFrom(Index{})) return;
    const auto& probing = std::get<Probing>(role);
    if (!membership().HasMajorityAmong(probing.agree)) return;
    Campaign(probing.highest, std::nullopt, env);
  }

  // Picks a ballot above all that we know of. The ballot is durable before any message carries it, so we never reuse it
  // after a restart (PML §4).
  void Campaign(Ballot above, std::optional<Ballot> appointed, Env& env) {
    Enter({std::max(promised.round, above.round) + 1, env.self()}, env);
    role = Candidate{{replica.applied + 1, appointed, {}, {}, Index{}, env.self()}};
    ArmElection(env);
    ArmExactly(Timer::kHeartbeat, env.config().heartbeat, env);
    SendPrepares(env);
  }

  // To ourselves as well: our promise counts like any other, once it is durable.
  void SendPrepares(Env& env) {
    const PhaseOne& one = *OurPhaseOne();
    const auto prepare = [&](NodeId node) {
      if (!one.HasPromised(node)) env.Send(node, Prepare{promised, one.first, one.appointed});
    };
    prepare(env.self());
    ForEachOther(env, prepare);
  }

  PhaseOne* OurPhaseOne() {
    if (auto* candidate = std::get_if<Candidate>(&role)) return &candidate->one;
    auto* leader = std::get_if<Leader>(&role);
    return leader == nullptr ? nullptr : &leader->one;
  }

  // A higher ballot ends any role.
  void Enter(Ballot higher, Env& env) {
    CHECK(higher > promised);
    Persist(Promised{higher}, env);
    AnnouncePromise(env);
    StepDown(env);
  }

  // Becomes a follower with no known leader. Keeps the promise and the time of the last message from a leader.
  void StepDown(Env& env) {
    if (OurPhaseOne() != nullptr) {
      env.Cancel(Timer::kHeartbeat);
      if (std::holds_alternative<Leader>(role)) env.Cancel(Timer::kTransfer);
      ArmElection(env);
    }
    const auto* follower = std::get_if<Follower>(&role);
    role = Follower{std::nullopt, follower == nullptr ? std::nullopt : follower->heard, replica.applied};
    // Pending requests have an unknown outcome: they may be lost with the old leader, or take effect later.
    replica.GiveUpWaiting(env);
    reads.GiveUp(env);
  }

  // Returns whether `from` leads our promised ballot or a higher one, and follows it if so. Refuses while another
  // leader may rely on its lease, because an old membership may have elected `from`, which knows of no newer one:
  // 1. n1 leads, and gets n0, n1 and n2 chosen as the new members. The former members n3 and n4 elect n3.
  // 2. n1 serves lease reads, since n0 heard from it recently. n3's heartbeat reaches n0.
  // 3. If n0 followed n3, n0 and n2 could choose n3's proposals while n1 still served reads from the older state.
  bool Follows(NodeId from, Ballot ballot, Env& env) {
    const bool held = ballot > promised && env.config().reads == Reads::kLease && HearsLeader(from, env);
    if (held || ballot < promised) {
      env.Send(from, Nack{ballot, promised});  // refuse explicitly, with a message that cannot count as an acceptance
      return false;
    }
    if (ballot > promised) Enter(ballot, env);
    if (OurPhaseOne() != nullptr) return false;  // only we propose in our ballot
    auto* follower = std::get_if<Follower>(&role);
    if (follower == nullptr || follower->leader != from) {
      env.Announce(facts::LeaderFollowed{EpochOf(promised, env), from});
      role = Follower{from, env.now(), replica.applied};
    } else {
      follower->heard = env.now();
    }
    ArmElection(env);
    return true;
  }

  // --- phase 1 -------------------------------------------------------------------------------

  // Makes all possible progress after a change of state: becomes leader, proposes and replicates.
  void GoOn(Env& env) {
    PhaseOne* one = OurPhaseOne();
    if (one == nullptr) return;
    one->DropVotesUpTo(replica.applied);
    if (std::holds_alternative<Candidate>(role)) {
      if (one->IsComplete(memberships, replica.applied)) Lead(env);
      return;
    }
    Leader& leader = std::get<Leader>(role);
    const std::optional<Index> limit = one->Limit(memberships);
    if (limit && limit != leader.limit) SendPrepares(env);
    leader.limit = limit;
    leader.inherited = std::max(leader.inherited, one->LastVotedSlot());
    if (leader.next <= replica.applied) SkipTo(replica.applied + 1, leader);
    ProposeWhatMayBe(env);
    ForEachOther(env, [&](NodeId node) { Replicate(node, leader.progress[core::Number(node)], env); });
    ConfirmReads(env);
    if (leader.successor) HandOver(env);
  }

  void Lead(Env& env) {
    Leader leader;
    leader.one = std::move(std::get<Candidate>(role).one);
    leader.inherited = replica.applied;
    leader.since = env.now();
    leader.progress.resize(env.config().nodes);
    SkipTo(replica.applied + 1, leader);
    role = std::move(leader);
    env.Announce(facts::LeaderElected{EpochOf(promised, env)});
    env.Announce(facts::LeaderFollowed{EpochOf(promised, env), env.self()});
    env.Cancel(Timer::kElection);
    ArmExactly(Timer::kHeartbeat, env.config().heartbeat, env);
    BeginRound(env);
    GoOn(env);
  }

  // Slots before `next` are chosen: no node needs to accept them in our ballot.
  static void SkipTo(Index next, Leader& leader) {
    leader.next = next;
    for (Progress& progress : leader.progress) {
      progress.next = std::max(progress.next, next);
      progress.match = std::max(progress.match, next - 1);
    }
  }

  static void ArmExactly(Timer timer, core::Duration after, Env& env) { env.Arm(timer, {after, after}); }

  void OnHeartbeatDue(Env& env) {
    ArmExactly(Timer::kHeartbeat, env.config().heartbeat, env);
    PhaseOne& one = *OurPhaseOne();
    if (one.Limit(memberships)) SendPrepares(env);  // to the nodes that have not promised
    if (!one.IsCaughtUp(replica.applied)) AskWhatWasChosen(one.ahead, env);
    if (std::holds_alternative<Candidate>(role)) return;
    if (LacksChosenValuesForLong(env)) return StepDown(env);
    if (env.FaultPoint("leader steps down"_name)) return StepDown(env);
    // A leader that does not hear from a majority may have been deposed, so it steps down.
    const Leader& leader = std::get<Leader>(role);
    if (env.now() - std::max(leader.since, HeardByMajority(leader, env)) >= env.config().election_timeout.max) {
      return StepDown(env);
    }
    BeginRound(env);
  }

  // A follower repeats a lost request for a chunk at its leader's next heartbeat. A leader gets no heartbeats. But each
  // of its Accepts for a chosen slot brings the snapshot's first chunk, which reminds it.
  bool IsStuckInTransferOf(Index snapshot_index, const Env& env) const {
    return std::holds_alternative<Leader>(role) && arriving && arriving->snapshot.index == snapshot_index &&
           env.now() - last_chunk >= env.config().election_timeout.min;
  }

  // A promise that arrives after our election may report chosen slots that we lack, and we propose nothing until we
  // have learnt them. If its sender then fails or forgets them, only a new phase 1 can do without it (PMS §2.2).
  bool LacksChosenValuesForLong(const Env& env) {
    Leader& leader = std::get<Leader>(role);
    if (leader.one.IsCaughtUp(replica.applied)) leader.learned = env.now();
    return env.now() - std::max({leader.since, leader.learned, last_chunk}) >= env.config().election_timeout.max;
  }

  void BeginRound(Env& env) {
    Leader& leader = std::get<Leader>(role);
    const Round round{++leader.rounds, env.now()};
    // A heartbeat depends on no pending write: our promise was durable before our Prepare left.
    ForEachOther(env, [&](NodeId node) { env.SendUnsynced(node, Heartbeat{promised, round, replica.applied}); });
  }

  // --- phase 2, by the leader ----------------------------------------------------------------

  void Queue(Proposal proposal, Env& env) {
    Leader& leader = std::get<Leader>(role);
    // Queue one request per client, as Replica::Wait does: a newer request means that the client abandoned the older.
    const auto same = std::find_if(leader.backlog.begin(), leader.backlog.end(), [&](const Proposal& other) {
      return other.request.client == proposal.request.client;
    });
    if (same == leader.backlog.end()) {
      leader.backlog.push_back(std::move(proposal));
    } else if (proposal.request.sequence > same->request.sequence) {
      *same = std::move(proposal);
    }
    const Index before = leader.next;
    ProposeWhatMayBe(env);
    if (leader.next == before) return;
    ForEachOther(env, [&](NodeId node) { Replicate(node, leader.progress[core::Number(node)], env); });
  }

  void ProposeWhatMayBe(Env& env) {
    Leader& leader = std::get<Leader>(role);
    if (!leader.one.IsCaughtUp(replica.applied)) return;
    // The membership of a slot is known when the slot `alpha` before it is applied, and no earlier (PMS §3).
    const Index window = replica.applied + Window(env) + 1;
    const Index end = std::min(leader.limit.value_or(window), window);
    Voted record{promised, leader.next, {}, replica.applied};
    std::size_t queued = 0;
    for (; leader.next < end; ++leader.next) {
      if (leader.next <= leader.inherited) {
        record.values.push_back(leader.one.ValueFor(leader.next));
      } else if (queued < leader.backlog.size()) {
        record.values.push_back(std::move(leader.backlog[queued++]));
      } else if (leader.next < memberships.back().from) {
        record.values.push_back({});  // no-ops let a new membership take effect without client requests (RSM)
      } else {
        break;
      }
    }
    if (record.values.empty()) return;
    leader.backlog.erase(leader.backlog.begin(), leader.backlog.begin() + static_cast<std::ptrdiff_t>(queued));
    const Index first = record.first;
    // We accept it ourselves: no ballot above ours is promised here, or we would not lead.
    Persist(std::move(record), env);
    for (Index slot = first; slot < leader.next; ++slot) {
      env.Announce(facts::ValueProposed{EpochOf(promised, env), slot, FingerprintOf(log[slot]->value)});
      AnnounceVote(slot, log[slot]->value, env);
    }
    // To ourselves, so that our own acceptance counts only once it is durable.
    env.Send(env.self(), Accepted{promised, first, leader.next - 1});
  }

  // Sends the slots that this acceptor lacks, up to max_inflight messages.
  void Replicate(NodeId to, Progress& progress, Env& env) {
    const Leader& leader = std::get<Leader>(role);
    if (progress.next <= log.base) progress.next = replica.applied + 1;  // compacted: the node will send CatchUp
    while (progress.next < leader.next && progress.inflight.size() < env.config().max_inflight) {
      SendAccept(to, progress, env);
    }
    // The acceptor has every slot, and no other message will bring it the new chosen index soon.
    if (progress.inflight.empty() && progress.told < replica.applied) SendAccept(to, progress, env);
  }

  // Values may be sent before our own acceptance is durable, because it counts only after our sync. No different value
  // can follow in this ballot, since after a crash we propose in a higher one.
  void SendAccept(NodeId to, Progress& progress, Env& env) {
    const std::uint64_t left = std::get<Leader>(role).next.value - progress.next.value;
    const Index end = progress.next + std::min<std::uint64_t>(left, Batch(env));
    Accept accept{promised, progress.next, {}, replica.applied};
    accept.values.reserve(end.value - progress.next.value);
    for (Index slot = progress.next; slot < end; ++slot) accept.values.push_back(log[slot]->value);
    env.SendUnsynced(to, std::move(accept));
    progress.told = replica.applied;
    if (left == 0) return;
    progress.next = end;
    progress.inflight.push_back(end - 1);
  }

  // The progress of a reply's sender. Null unless we lead and the reply belongs to our ballot.
  Progress* ProgressOf(NodeId from, Ballot ballot) {
    auto* leader = std::get_if<Leader>(&role);
    if (leader == nullptr || ballot != promised) return nullptr;
    return &leader->progress[core::Number(from)];
  }

  // A slot is chosen once a majority of its membership has accepted it in our ballot. Returns whether any slot was.
  bool ChooseByMajority(Env& env) {
    const Leader& leader = std::get<Leader>(role);
    const Index before = replica.applied;
    while (true) {
      const Index reached = membership().template ReachedByMajority<Index>(
          [&](NodeId node) { return leader.progress[core::Number(node)].match; });
      const Index to = memberships.size() == 1 ? reached : std::min(reached, memberships[1].from - 1);
      if (to <= replica.applied) return replica.applied > before;
      for (Index slot = replica.applied + 1; slot <= to; ++slot) {
        env.Announce(facts::ValueChosen{EpochOf(promised, env), slot, FingerprintOf(log[slot]->value)});
      }
      Execute(to, env);
    }
  }

  // --- learning ------------------------------------------------------------------------------

  // Learns only the slots that we accepted in this leader's ballot. A value from an older ballot need not be the chosen
  // one:
  // 1. n1 proposes x in slot 5 to n3 only, and crashes.
  // 2. n2 leads in a higher ballot, and n2 and n4 choose y in slot 5.
  // 3. n2 tells n3 that all slots up to 5 are chosen, but n3 holds x.
  void LearnUpTo(Index chosen, Ballot ballot, Env& env) {
    Index to = replica.applied;
    while (to < chosen && HasAccepted(to + 1, ballot)) ++to;
    Execute(to, env);
  }

  // In order, without holes.
  void Execute(Index to, Env& env) {
    if (to <= replica.applied) return;
    const bool waits = taken.has_value();
    while (replica.applied < to) {
      const Proposal& value = log[replica.applied + 1]->value;
      replica.Apply(value, {}, env);
      if (const auto* change = value.membership()) Adopt({replica.applied + Window(env), *change}, env);
      const bool settled = TakesHold(env);
      if (IsSnapshotPoint(settled, env) && !taken) taken = replica.Take({}, membership());
    }
    // Announced last, so that the invariants already know every membership change up to `to`.
    env.Announce(facts::Committed{to, EpochOf(promised, env)});
    if (taken && !waits) env.Send(env.self(), SnapshotDue{});
    reads.Answer(replica, env);
  }

  // Switches to the membership of the next slot. Returns whether it differs from that of the last applied slot.
  bool TakesHold(Env& env) {
    bool news = false;
    while (memberships.size() > 1 && memberships[1].from <= replica.applied + 1) {
      memberships.erase(memberships.begin());
      news = true;
    }
    auto* leader = std::get_if<Leader>(&role);
    if (!news || leader == nullptr) return news;
    // Refuse unconfirmed reads: confirmations from the old members say nothing about slots that the new members decide.
    for (const Unconfirmed& read : leader->reads) Refuse(read, env);
    leader->reads.clear();
    return news;
  }

  // All nodes take snapshots at the same slots, so that the snapshots can be compared. A snapshot holds one membership,
  // so none is taken while a change is pending. A snapshot that fell due meanwhile is taken when the change takes
  // effect.
  bool IsSnapshotPoint(bool settled, const Env& env) const {
    if (memberships.size() > 1) return false;
    const std::uint64_t every = std::max(env.config().snapshot_every, 1u);
    const std::uint64_t at = replica.applied.value;
    if (at % every == 0) return true;
    return settled && at / every > (at - std::min(at, Window(env))) / every;
  }

  void AskWhatWasChosen(NodeId whom, Env& env) {
    CatchUp question{replica.applied + 1, {}, 0};
    if (arriving) {
      question.snapshot = arriving->snapshot.index;
      question.offset = arriving->offset();
    }
    env.Send(whom, question);
  }

  // A node repeats its question while a large answer is still in flight. Without heartbeats to that node, only a
  // timeout suggests that the answer was lost.
  bool AdmitAnswer(NodeId to, const CatchUp& question, std::uint64_t items, const Env& env) {
    Answered& last = answered[to];
    if (question.first != last.first || question.offset != last.offset) {
      last = {question.first, question.offset, {env.now(), last.resends.early}};
      return true;
    }
    const auto* leader = std::get_if<Leader>(&role);
    const LocalTime confirmed = leader != nullptr && membership().Contains(to)
                                    ? leader->progress[core::Number(to)].round.sent
                                    : env.now() - env.config().election_timeout.max;
    return last.resends.Admit(items, confirmed, env.now());
  }

  void Install(Env& env) {
    Snapshot whole = std::move(arriving->snapshot);
    arriving.reset();
    taken.reset();
    Log rest = log;
    rest.DropUpTo(whole.index, {});  // the values that we accepted there need not be the chosen ones
    env.Sometimes(!rest.entries.empty(), "a Paxos acceptor keeps votes beyond a snapshot that it installs"_name);
    const Index index = whole.index;
    Persist(Checkpoint{promised, std::max(decided, index), std::move(whole), std::move(rest)}, env);
    replica.GiveUpWaiting(env);  // the snapshot does not show whether it includes the pending requests
    replica.Restore(snapshot, env);
    memberships.clear();
    Adopt({index + 1, snapshot.membership}, env);
    env.Announce(facts::Committed{index, EpochOf(promised, env)});
    reads.Answer(replica, env);
  }

  // --- operator orders: membership change, leadership transfer ------------------------------------

  void Obey(RequestId id, const Request& request, Env& env) {
    auto* leader = std::get_if<Leader>(&role);
    if (leader == nullptr || leader->successor) return env.Reply(id, Reply{});
    if (request.transfer) return Transfer(id, *request.transfer, *leader, env);
    if (!IsSettled(*leader) || !IsSensible(*request.change, env)) return env.Reply(id, Reply{});
    core::Membership next = membership().Towards(*request.change).Settled();
    if (next == membership()) return env.Reply(id, Reply{typename Machine::Result{}, replica.applied, {}});
    replica.Wait(id);
    Queue({id, {}, std::move(next)}, env);
  }

  // Whether no membership change is in progress. Waiting for this lets operators see the result of one change before
  // the next begins. Safety does not need it, since the log determines each slot's membership.
  bool IsSettled(const Leader& leader) const {
    if (memberships.size() > 1 || replica.applied < leader.inherited) return false;
    for (Index slot = replica.applied + 1; slot < leader.next; ++slot) {
      if (log[slot]->value.membership() != nullptr) return false;
    }
    return std::none_of(leader.backlog.begin(), leader.backlog.end(),
                        [](const Proposal& waiting) { return waiting.membership() != nullptr; });
  }

  static bool IsSensible(const core::MembershipChange& change, const Env& env) {
    const auto exists = [&](NodeId node) { return core::Number(node) < env.config().nodes; };
    return core::Membership::IsPossible(change) && std::all_of(change.voters.begin(), change.voters.end(), exists) &&
           std::all_of(change.learners.begin(), change.learners.end(), exists);
  }

  void Transfer(RequestId id, NodeId to, Leader& leader, Env& env) {
    if (to == env.self() || !membership().Votes(to)) return env.Reply(id, Reply{});
    env.Reply(id, Reply{typename Machine::Result{}, replica.applied, {}});
    Appoint(to, leader, env);
  }

  void Appoint(NodeId to, Leader& leader, Env& env) {
    leader.successor = to;
    env.Arm(Timer::kTransfer, env.config().election_timeout);
    HandOver(env);
  }

  // Sends TakeOver once the successor has accepted all our proposals, so that its phase 1 has little to recover. The
  // message may arrive at any later time, so no lease is valid from now on, whether or not the successor wins.
  void HandOver(Env& env) {
    Leader& leader = std::get<Leader>(role);
    const Progress& progress = leader.progress[core::Number(*leader.successor)];
    if (std::max(progress.match, replica.applied) + 1 < leader.next) return;
    env.Send(*leader.successor, TakeOver{promised});
    env.Announce(facts::LeadershipTransferred{EpochOf(promised, env), *leader.successor});
    leader.handed_over = true;
    if (!membership().Votes(env.self())) StepDown(env);
  }

  // Hands over if we are no longer a voter. The new voters may not know yet that they are voters, so we lead until a
  // majority of them has applied the change. See Lorch et al., "The SMART way to migrate replicated stateful services",
  // 2006, §3.
  void RetireIfOthersCan(Env& env) {
    Leader& leader = std::get<Leader>(role);
    if (membership().Votes(env.self()) || leader.successor) return;
    const auto knows = [&](NodeId node) {
      return leader.progress[core::Number(node)].applied + 1 >= memberships.front().from;
    };
    if (!membership().HasMajority(knows)) return;
    std::optional<NodeId> best;
    const auto match = [&leader](NodeId node) { return leader.progress[core::Number(node)].match; };
    membership().ForEachVoter([&](NodeId node) {
      if (knows(node) && (!best || match(node) > match(*best))) best = node;
    });
    Appoint(*best, leader, env);
  }

  // --- reads without the log ------------------------------------------------------------------------

  void StartReading(RequestId id, const Command& command, Env& env) {
    const bool leads = std::holds_alternative<Leader>(role);
    const std::optional<NodeId> leader = LeaderHeard();
    if (!leads && !leader) return env.Reply(id, Reply{});
    if (!reads.Begin(id, command)) return;
    if (leads) return ConfirmRead(id, env.self(), env);
    env.Send(*leader, ReadIndex{id});
  }

  // The read must see every slot that is chosen now. That includes the votes found in phase 1, since they may have been
  // chosen (PML §5.2). Only a heartbeat round that starts after the read arrived can confirm that no other leader has
  // chosen more.
  void ConfirmRead(RequestId id, NodeId asker, Env& env) {
    Leader& leader = std::get<Leader>(role);
    const Unconfirmed read{id, asker, std::max(replica.applied, leader.inherited), leader.rounds + 1};
    if (!leader.one.CoversNextSlot(memberships, replica.applied)) return Refuse(read, env);
    if (HasLease(leader, env)) return ReadAt(read, env, facts::LeaseVoters::Of(membership()));
    BeginRound(env);
    leader.reads.push_back(read);
    ConfirmReads(env);
  }

  // The membership of the slot after the read index confirms a read. Another leader needs its promises before it can
  // get a value chosen in that slot.
  void ConfirmReads(Env& env) {
    Leader& leader = std::get<Leader>(role);
    if (leader.reads.empty()) return;
    const auto reached = membership().template ReachedByMajority<std::uint64_t>([&](NodeId node) {
      return node == env.self() ? leader.rounds : leader.progress[core::Number(node)].round.number;
    });
    replication::TakeConfirmed(
        leader.reads, [&](const Unconfirmed& read) { return read.round <= reached && read.index <= replica.applied; },
        [&](const Unconfirmed& read) { ReadAt(read, env); });
  }

  // The send time of the latest round that a majority answered. From then on, no node of that majority promises to
  // another candidate during the minimum election timeout.
  LocalTime HeardByMajority(const Leader& leader, const Env& env) const {
    return membership().template ReachedByMajority<LocalTime>(
        [&](NodeId node) { return node == env.self() ? env.now() : leader.progress[core::Number(node)].round.sent; });
  }
  bool HasLease(const Leader& leader, const Env& env) const {
    if (env.config().reads != Reads::kLease || leader.handed_over || leader.successor) return false;
    if (replica.applied < leader.inherited) return false;
    const LocalTime since = HeardByMajority(leader, env);
    return since > LocalTime{} && env.now() - since < env.config().Lease();
  }

  void ReadAt(const Unconfirmed& confirmed, Env& env, facts::LeaseVoters lease = {}) {
    env.Announce(facts::ReadPermitted{confirmed.request, confirmed.index, lease});
    if (confirmed.asker != env.self())
      return env.Send(confirmed.asker, ReadIndexReply{confirmed.request, confirmed.index});
    reads.Permit(confirmed.request, confirmed.index);
    reads.Answer(replica, env);
  }
  void Refuse(const Unconfirmed& read, Env& env) { env.Send(read.asker, Refused{read.request}); }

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

  void AnnouncePromise(Env& env) {
    const core::Epoch epoch = EpochOf(promised, env);
    env.Announce(facts::EpochEntered{epoch});
    if (promised == Ballot{}) return;
    env.Announce(facts::VoteCast{epoch, promised.node});
    env.Announce(facts::BallotPromised{epoch});
  }
  void AnnounceVote(Index slot, const Proposal& value, Env& env) {
    env.Announce(facts::ValueAccepted{EpochOf(promised, env), slot, FingerprintOf(value)});
  }
};

using Node = NodeOf<machines::KeyValue>;
static_assert(core::Node<Node>);

}  // namespace multi_paxos::inline shipped
