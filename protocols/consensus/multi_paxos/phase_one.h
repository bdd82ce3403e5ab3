// Phase 1 of Multi-Paxos, as the proposer sees it (Lamport, "Paxos Made Simple" [PMS]; Lamport, Malkhi & Zhou,
// "Reconfiguring a State Machine" [RSM]). The promises for one ballot determine in which slots the proposer may
// propose, and which values.
//
// Phase 1 does not end with the election. A leader may learn of a new membership later, and then needs promises from
// that membership too.
#pragma once

#include <algorithm>
#include <optional>

#include "protocols/consensus/multi_paxos/messages.h"
#include "protocols/core/membership.h"
#include "protocols/core/pool.h"

namespace multi_paxos::inline shipped {

// The value that an acceptor last accepted in a slot, which is also the one with the highest ballot (PMS §2.2). The
// zero ballot means that the node did not accept the value but learnt that it is chosen.
template <class Value>
struct Vote {
  Ballot ballot;
  Value value;
};

// A membership that decides the slots from `from` on.
struct Adopted {
  Index from;
  core::Membership membership;
};

// Phase 1 of one ballot, for all slots from `first` on. `Value{}` is the no-op.
//
// The parameter `applied` is the proposer's applied index. The parameter `memberships` starts with the membership of
// the slot after `applied`, and continues with the later ones in order.
template <class Value>
struct PhaseOne {
  using Votes = core::Map<Index, Vote<Value>>;

  Index first;
  std::optional<Ballot> appointed;  // the ballot of the leader that told us to take over
  core::List<NodeId> promises;      // distinct acceptors: a repeated promise is one promise
  Votes votes;                      // for each slot not yet chosen, the reported vote with the highest ballot
  Index target;                     // the highest chosen index that an acceptor reported
  NodeId ahead{};                   // the acceptor that reported it first

  // Records a promise with the acceptor's chosen index and votes. Ignores a repeated promise, and returns false for it.
  bool AddPromise(NodeId acceptor, Index chosen, const Votes& reported) {
    if (HasPromised(acceptor)) return false;
    promises.push_back(acceptor);
    if (chosen > target) {
      target = chosen;
      ahead = acceptor;
    }
    for (const auto& [slot, vote] : reported) {
      const auto [at, fresh] = votes.try_emplace(slot, vote);
      // P2c: only the value accepted in the highest ballot can have been chosen (PMS §2.2).
      if (!fresh && vote.ballot > at->second.ballot) at->second = vote;
    }
    return true;
  }

  bool HasPromised(NodeId acceptor) const {
    return std::find(promises.begin(), promises.end(), acceptor) != promises.end();
  }

  // --- in which slots we may propose ---------------------------------------------------------

  // The first slot for which no majority has promised our ballot. We may learn of a membership only after sending
  // Prepare. An older leader may have used it to decide slots, so its members must promise as well (RSM).
  std::optional<Index> Limit(const core::List<Adopted>& memberships) const {
    for (const Adopted& adopted : memberships) {
      if (!adopted.membership.HasMajorityAmong(promises)) return adopted.from;
    }
    return std::nullopt;
  }

  // We must learn every slot that an acceptor reports as chosen before we propose in that slot or a later one. The
  // acceptor omits such slots from its promise, so another acceptor's older vote may appear to be the highest. This can
  // happen long after our election, when a new membership promises:
  // 1. n2 proposes x in slot 5 and crashes. n4 leads and changes the membership, and the new members choose y in slot
  //    5.
  // 2. n0 leads with the old members, and n2 reports x. n0 learns of the new members and sends them Prepare too.
  // 3. They promise, and report that all slots up to 5 are chosen. Until n0 has learnt y, it would propose x.
  bool IsCaughtUp(Index applied) const { return applied >= target; }

  // Whether a candidate may lead. It needs a majority of every known membership, not only the newest (RSM) or oldest.
  bool IsComplete(const core::List<Adopted>& memberships, Index applied) const {
    return IsCaughtUp(applied) && !Limit(memberships);
  }

  // Whether the membership of the next slot has reported its state for that slot and later ones. A new one may not
  // have.
  bool CoversNextSlot(const core::List<Adopted>& memberships, Index applied) const {
    const std::optional<Index> limit = Limit(memberships);
    return IsCaughtUp(applied) && (!limit || *limit > applied + 1);
  }

  // --- which values we must propose ----------------------------------------------------------

  // The last slot with a reported vote, or 0 if there is none.
  Index LastVotedSlot() const { return votes.empty() ? Index{} : votes.rbegin()->first; }

  // Re-propose a value that may already be chosen. Fill a hole with a no-op, so later slots can execute (PMS §3).
  Value ValueFor(Index slot) const {
    const auto vote = votes.find(slot);
    return vote == votes.end() ? Value{} : vote->second.value;
  }

  // Applied slots are chosen, and need no proposal.
  void DropVotesUpTo(Index applied) { votes.erase(votes.begin(), votes.upper_bound(applied)); }
};

}  // namespace multi_paxos::inline shipped
