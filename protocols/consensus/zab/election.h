// The state of a node in ZooKeeper's fast leader election (FastLeaderElection; Medeiros, "ZooKeeper's atomic broadcast
// protocol", 2012). An election ends in one of two ways: a quorum agrees with the node's vote, or a quorum already has
// a leader. The votes and their order are in messages.h.
//
// Not promised: that the winner is unique, or that its history is the most recent. Discovery checks both.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "protocols/consensus/zab/messages.h"
#include "protocols/consensus/zab/tally.h"
#include "protocols/core/list.h"
#include "protocols/core/quorum.h"

namespace zab::inline shipped {

inline bool IsMajority(std::uint32_t count, std::uint32_t voters) { return count >= core::Majority(voters); }

// Whether `has(node)` holds for a majority of the voters, which are the first `voters` nodes.
template <class Has>
bool IsQuorum(std::uint32_t voters, Has&& has) {
  std::uint32_t count = 0;
  for (std::uint32_t node = 0; node < voters; ++node) count += has(NodeId{node});
  return IsMajority(count, voters);
}

// The servers that won our recent elections, and then never answered.
//
// Suppose that n3 has the best vote, and reaches only n2. The others hear that vote from n2 and elect n3, which never
// sees a quorum. Each further election would end alike, although they are a connected majority. So after a few such
// elections, a node ignores the votes for those servers. That is safe, since any vote is only a guess.
struct SilentWinners {
  static constexpr std::uint32_t kMostElections = 3;

  core::List<NodeId> servers;
  std::uint32_t elections{};           // in a row that they have won
  std::optional<std::uint32_t> ticks;  // since this election first ignored a vote

  void Add(NodeId winner) {
    if (std::ranges::count(servers, winner) == 0) servers.push_back(winner);
    ++elections;
  }
  bool Ignores(const Vote& vote) {
    if (elections < kMostElections || std::ranges::count(servers, vote.leader) == 0) return false;
    if (!ticks) ticks = 0;
    return true;
  }
  // A quorum may need an ignored server. True if this election has lasted `limit` ticks: the next one ignores nobody.
  bool GivesIn(std::uint32_t limit) {
    if (!ticks || ++*ticks < limit) return false;
    elections = kMostElections - 1;
    return true;
  }
};

// This node's vote and its election round. Kept while it follows or leads, to answer nodes that are still looking.
struct Ballot {
  std::uint64_t round{};
  Vote vote;
  SilentWinners silent{};
};

// The notification of a voter that has finished its election.
struct Outcome {
  NodeId voter{};
  State state{};
  NodeId leader{};
};

struct Looking {
  Tally tally;                    // the votes of this round, including our own if we are a voter
  core::List<Outcome> elsewhere;  // from voters that have a leader, whatever their round
  bool settling{};                // a quorum agrees with us; we wait for a better vote

  // Each replaces the voter's previous entry, so a voter counts once.
  void Record(const ReceivedVote& vote) { tally.Put(vote); }
  void Record(const Outcome& outcome) {
    const auto at = std::ranges::find(elsewhere, outcome.voter, &Outcome::voter);
    if (at == elsewhere.end()) {
      elsewhere.push_back(outcome);
    } else {
      *at = outcome;
    }
  }

  // Votes count only in their own round. Outcomes remain.
  void BeginRound() { tally.clear(); }

  // Whether a quorum has cast exactly this vote: the same leader with the same history.
  bool QuorumAgrees(const Vote& vote, std::uint32_t voters) const {
    return IsMajority(tally.Count(vote, voters), voters);
  }

  // Whether a quorum follows this leader and the leader itself says that it leads. The followers alone may not have
  // noticed that it is gone (FastLeaderElection.checkLeader).
  bool IsEstablished(NodeId leader, NodeId self, std::uint32_t voters) const {
    if (elsewhere.size() < voters / 2) return false;
    const auto own = std::ranges::find(elsewhere, leader, &Outcome::voter);
    if (own == elsewhere.end() || own->state != State::kLeading || leader == self) return false;
    const auto followers = std::ranges::count_if(elsewhere, [&](const Outcome& outcome) {
      return core::Number(outcome.voter) < voters && outcome.leader == leader;
    });
    return IsMajority(static_cast<std::uint32_t>(followers), voters);
  }
};

}  // namespace zab::inline shipped
