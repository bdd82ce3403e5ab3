// Anti-entropy (Demers et al., "Epidemic algorithms for replicated database maintenance", 1987, §1.3): two replicas
// exchange their contexts, and each sends the updates that the other lacks (push and pull). This repairs any update
// that a protocol's faster path has missed.
//
// AntiEntropy is a replica with its journal. A node owns one, and passes its messages and records to it.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <variant>

#include "protocols/convergence/partial_context.h"
#include "protocols/convergence/peer_shuffle.h"
#include "protocols/convergence/repair_budget.h"
#include "protocols/convergence/replica.h"
#include "protocols/convergence/state_transfer.h"
#include "protocols/core/types.h"
#include "protocols/machines/machine.h"

namespace convergence::inline shipped {

// --- messages ------------------------------------------------------------------------------------

// Asks whether both contexts are equal.
struct Probe {
  core::List<RangeDigest> digests;  // of ranges of one size
};
// The sender's context.
struct Syn {
  PartialContext known;
};
// Answers Syn: the updates that the receiver lacks, and the sender's context.
template <machines::Convergent M>
struct Ack {
  core::List<Update<M>> updates;
  bool all{};  // the receiver lacks no further updates
  PartialContext known;
};
// Answers Ack: the updates that the receiver lacks in turn.
template <machines::Convergent M>
struct Ack2 {
  core::List<Update<M>> updates;
  bool all{};
  PartialContext known;
};

// --- records ----------------------------------------------------------------------------------------

// An update from a client of this node.
template <machines::Convergent M>
struct Written {
  Write<M> write;
};
// An update from another node.
template <machines::Convergent M>
struct Learned {
  Update<M> update;
};
struct Known {
  CausalContext context;
};
template <machines::Convergent M>
struct Checkpoint {
  static constexpr bool kCheckpoint = true;
  Durable<M> durable;
};
template <machines::Convergent M>
using Records = std::variant<Written<M>, Learned<M>, Known, Checkpoint<M>>;

// --- the two together ---------------------------------------------------------------------------------

template <class Config, class F>
void ForEachAntiEntropyParameter(F&& f) {
  f("digest_above", &Config::digest_above,
    "a causal context with more entries than this is compared by digests before it is sent");
}
template <class Config, class Draw>
void RandomizeAntiEntropy(Config& config, Draw&& draw) {
  config.digest_above = draw(2) == 0 ? 64 : 1 + static_cast<std::uint32_t>(draw(4));
}

// A context lists every dot after a gap. After a long outage it can be far larger than a batch of updates.
inline bool IsLarge(const CausalContext& context) {
  constexpr std::size_t kManyExceptions = 256;
  return context.exceptions.size() > kManyExceptions;
}

// The budgets for one peer.
struct PeerBudgets {
  RepairBudget updates;
  RepeatBudget contexts;
  RepeatBudget final_contexts;  // in answers that let the peer close its gaps
  std::uint64_t repairs{};      // its answers with new updates; each entitles it to our context again
};

template <machines::Convergent M>
struct AntiEntropy {
  Replica<M> replica;  // `replica.durable` is durable, and changed only by Replay
  // Volatile.
  PeerShuffle turn;
  std::uint32_t records{};  // since the last checkpoint
  std::uint64_t ticks{};    // while our context was large: the clock of the budgets
  core::Map<core::NodeId, PeerBudgets> budgets{};
  TransferBackoff transfers{};

  const CausalContext& context() const { return replica.store().context; }

  void Replay(const Written<M>& record) { replica.durable.Take(record.write); }
  void Replay(const Learned<M>& record) { replica.durable.store.Take(record.update); }
  void Replay(const Known& record) { replica.durable.store.TakeContext(record.context); }
  void Replay(const Checkpoint<M>& record) { replica.durable = record.durable; }

  // Executes and journals a client's new write.
  template <class Env>
  Write<M> Execute(core::RequestId id, const typename Replica<M>::Request& request, Env& env) {
    Write<M> write = replica.Execute(id, request, env);
    Persist(Written<M>{write}, env);
    return write;
  }
  // Returns whether the update was new.
  template <class Env>
  bool Learn(core::NodeId from, const Update<M>& update, Env& env) {
    if (context().Contains(update.dot)) {
      Replica<M>::AnnounceRepeated(update.dot, from, env);
      return false;
    }
    replica.Learn(update, env);
    Persist(Learned<M>{update}, env);
    return true;
  }

  // Tells a writer that we have its update. A large context for each waiting client could fill a thin link, and the
  // late answers would bring more retries. So a marked context then names only that update.
  template <class Env>
  void Confirm(core::NodeId writer, const Dot& dot, Env& env) const {
    if (!IsLarge(context())) return env.Send(writer, Ack<M>{{}, false, PartialContext::Of(context(), {})});
    env.Send(writer, Ack<M>{{}, false, PartialContext::Of({Marked(), {dot}}, {})});
  }

  // Call it in each period of the node's timer that has no Tell.
  void Tick() {
    ticks += IsLarge(context()) ? 1 : 0;
    transfers.OnTimer();
  }
  // Starts an exchange with the next peer. If the context is large, digests are compared first.
  template <class Env>
  void Tell(Env& env) {
    if (env.config().nodes < 2) return;
    Tick();
    const core::NodeId next = turn.Next(env);
    if (context().all.counts.size() + context().exceptions.size() > env.config().digest_above) {
      Probe probe;
      ForEachRoot(context(), env.config().nodes,
                  [&](const Range& root) { probe.digests.push_back(DigestOf(context(), root)); });
      env.Send(next, std::move(probe));
    } else {
      TellAll(next, env);
    }
  }
  // Narrows down the ranges whose digests differ, one level per message, down to single nodes.
  template <class Env>
  void On(core::NodeId from, const Probe& m, Env& env) {
    core::List<Range> differ;
    for (const RangeDigest& theirs : m.digests) {
      if (DigestOf(context(), theirs.range).digest != theirs.digest) differ.push_back(theirs.range);
    }
    if (differ.empty()) return KnowTheSame(from, m, env);  // equal from the start, or converged meanwhile
    if (differ.size() > kMostRanges) return TellAll(from, env);
    if (differ.front().level == 0) return TellOf(std::move(differ), from, env);
    Probe probe;
    for (const Range& range : differ) {
      range.ForEachBranch([&](const Range& branch) { probe.digests.push_back(DigestOf(context(), branch)); });
    }
    env.Send(from, std::move(probe));
  }
  template <class Env>
  void On(core::NodeId from, const Syn& m, Env& env) {
    if (IsMarked(m.known.told.all)) return SendStore(from, env);
    const std::optional<CausalContext> theirs = m.known.CompletedBy(context());
    if (!theirs) return TellAll(from, env);  // one of the contexts has changed since the probe
    Hear(from, *theirs, env);
    // Equal contexts end the exchange.
    if (context() == *theirs) return;
    Repair<Ack<M>>(from, *theirs, m.known.ranges, env);
  }
  template <class Env>
  void On(core::NodeId from, const Ack<M>& m, Env& env) {
    if (IsMarked(m.known.told.all)) return replica.Hear(from, {{}, m.known.told.exceptions}, env);
    const std::optional<CausalContext> theirs = m.known.CompletedBy(context());
    Take(from, m.updates, m.all ? theirs : std::nullopt, env);
    if (!theirs) return;
    Hear(from, *theirs, env);
    if (theirs->Covers(context())) return;
    Repair<Ack2<M>>(from, *theirs, m.known.ranges, env);
  }
  template <class Env>
  void On(core::NodeId from, const Ack2<M>& m, Env& env) {
    if (IsMarked(m.known.told.all)) return TakeStore(m, env);
    Take(from, m.updates, m.all ? m.known.CompletedBy(context()) : std::nullopt, env);
  }

 private:
  static constexpr std::size_t kMostRanges = 64;  // beyond this, sending the whole context is as cheap

  // Equal contexts prove that the peer has our tombstones. Client writes are confirmed separately (see AskToKeep), but
  // tombstones have no such path.
  template <class Env>
  void KnowTheSame(core::NodeId with, const Probe& m, Env& env) {
    if constexpr (KeepsSiblings<M>) {
      bool all = true;
      ForEachRoot(context(), env.config().nodes,
                  [&](const Range& root) { all &= std::ranges::count(m.digests, root, &RangeDigest::range) > 0; });
      if (all) replica.Hear(with, context(), env);
    }
  }

  // A peer's budget remembers the progress of our old disk, and gives little until we have passed it.
  template <class Env>
  void Hear(core::NodeId from, const CausalContext& theirs, Env& env) {
    replica.Hear(from, theirs, env);
    if (replica.new_disks == 0) return;
    std::uint64_t behind = 0;
    for (const auto& [writer, updates] : theirs.all.counts)
      behind += updates - std::min(updates, context().all[writer]);
    if (behind > RepairBudget::kBurst / 2) AskForStore(from, env);
  }
  template <class Env>
  void AskForStore(core::NodeId whom, Env& env) {
    if (transfers.MayAsk()) env.Send(whom, Syn{PartialContext::Of({Marked(), {}}, {})});
  }
  template <class Env>
  void SendStore(core::NodeId to, Env& env) {
    Ack2<M> whole{{}, true, PartialContext::Of({Marked(context().all), context().exceptions}, {})};
    for (const auto& [dot, update] : replica.store().standing) whole.updates.push_back(update);
    env.Send(to, std::move(whole));
  }
  template <class Env>
  void TakeStore(const Ack2<M>& whole, Env& env) {
    transfers.Answered();
    Store<M> theirs;
    for (const Update<M>& update : whole.updates) theirs.Take(update);
    theirs.TakeContext({Unmarked(whole.known.told.all), whole.known.told.exceptions});
    if (replica.store().Covers(theirs)) return;
    WriteCheckpoint(Checkpoint<M>{replica.JoinedWith(theirs)}, env);
    replica.Recover(env);
  }

  template <class Env>
  void TellAll(core::NodeId to, Env& env) {
    TellOf({}, to, env);
  }
  template <class Env>
  // NOLINTNEXTLINE(performance-unnecessary-value-param): the ranges are moved into the message
  void TellOf(core::List<Range> ranges, core::NodeId to, Env& env) {
    if (AdmitContext(to, &PeerBudgets::contexts)) env.Send(to, Syn{PartialContext::Of(context(), std::move(ranges))});
  }
  bool AdmitContext(core::NodeId to, RepeatBudget PeerBudgets::*budget) {
    constexpr std::size_t kDotsPerUpdate = 8;  // in bytes, roughly
    if (!IsLarge(context())) return true;
    PeerBudgets& peer = budgets[to];
    return (peer.*budget).Admit(peer.repairs, context().exceptions.size() / kDotsPerUpdate, ticks);
  }

  // Sends the updates that `theirs` lacks, and our context for the nodes in `ranges`. A large context arrives seldom,
  // so it gets several batches.
  template <class Answer, class Env>
  void Repair(core::NodeId to, const CausalContext& theirs, const core::List<Range>& ranges, Env& env) {
    const std::size_t batch = std::max(env.config().max_batch, 1U);
    const std::size_t most = IsLarge(theirs) ? std::max(batch, theirs.exceptions.size()) : batch;
    RepairBudget& budget = budgets[to].updates;
    Delta<M> delta =
        replica.store().Since(theirs, budget.Grant(LearnedBy(to, theirs.all) + theirs.exceptions.size(), most));
    budget.unpaid += delta.updates.size();
    const bool all = !delta.context.empty();
    if (delta.updates.size() <= batch && AdmitContext(to, all ? &PeerBudgets::final_contexts : &PeerBudgets::contexts))
      return env.Send(to, Answer{std::move(delta.updates), all, PartialContext::Of(context(), ranges)});
    // Any of these may be lost, so none lets the peer adopt our context.
    for (auto first = delta.updates.begin(); first != delta.updates.end();) {
      const auto end = first + std::min(static_cast<std::ptrdiff_t>(batch), delta.updates.end() - first);
      env.Send(to, Ack2<M>{{first, end}, false, {}});
      first = end;
    }
  }

  template <class R, class Env>
  void Persist(R record, Env& env) {
    Replay(record);
    env.Write(std::move(record));
    ++records;
    // The journal grows with every update, while a checkpoint holds only the live ones.
    if (records < std::max<std::uint64_t>(env.config().checkpoint_every, replica.store().standing.size())) return;
    WriteCheckpoint(Checkpoint<M>{replica.WithoutOldRemovals(env)}, env);
  }
  template <class Env>
  void WriteCheckpoint(Checkpoint<M> checkpoint, Env& env) {
    Replay(checkpoint);
    env.Write(std::move(checkpoint));
    records = 0;
  }

  // `known`: the context that we may adopt once `updates` are applied.
  template <class Env>
  void Take(core::NodeId from, const core::List<Update<M>>& updates, const std::optional<CausalContext>& known,
            Env& env) {
    const auto is_new = [this](const Update<M>& update) { return !context().Contains(update.dot); };
    const bool ends_answer = updates.size() < env.config().max_batch || env.config().max_batch == 1;
    if (IsLarge(context()) && ends_answer && std::ranges::any_of(updates, is_new)) ++budgets[from].repairs;
    for (const Update<M>& update : updates) Learn(from, update, env);
    if (!known || context().Covers(*known)) return;
    // A late answer leaves out the updates of our old disk. Any answer may leave out a tombstone that it had confirmed.
    if (replica.new_disks > 0) return AskForStore(from, env);
    known->ForEachBeyond(context(), [&](const Dot& dot) { Replica<M>::AnnounceKnown(dot, env); });
    Persist(Known{*known}, env);
  }
};

}  // namespace convergence::inline shipped
