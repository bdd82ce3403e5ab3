// The state of a node in ZooKeeper's fast leader election (FastLeaderElection; Medeiros, "ZooKeeper's atomic broadcast
// protocol", 2012). An election ends in one of two ways: a quorum agrees with the node's vote, or a quorum already has
// a leader. The votes and their order are in messages.h.
//
// Not promised: that the winner is unique, or that its history is the most recent. Discovery checks both.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>

#include "protocols/consensus/zab/messages.h"
#include "protocols/core/list.h"
#include "protocols/core/quorum.h"

namespace zab::inline shipped {

// Whether `has(node)` holds for a majority of the voters, which are the first `voters` nodes.
template <class Has>
bool IsQuorum(std::uint32_t voters, Has&& has) {
  std::uint32_t count = 0;
  for (std::uint32_t node = 0; node < voters; ++node) count += has(NodeId{node});
  return count >= core::Majority(voters);
}

// This node's vote and its election round. Kept while it follows or leads, to answer nodes that are still looking.
struct Ballot {
  std::uint64_t round{};
  Vote vote;
};
struct ReceivedVote {
  static constexpr std::string_view kReleasedName = "Opinion";
  NodeId voter{};
  Vote vote;
};
using Opinion = ReceivedVote;  // the released name

// The notification of a voter that has finished its election.
struct Outcome {
  NodeId voter{};
  State state{};
  NodeId leader{};
};

struct Looking {
  core::List<ReceivedVote> tally;  // the votes of this round, including our own if we are a voter
  core::List<Outcome> elsewhere;   // from voters that have a leader, whatever their round
  bool settling{};                 // a quorum agrees with us; we wait for a better vote

  // Each replaces the voter's previous entry, so a voter counts once.
  void Record(const ReceivedVote& vote) { Put(tally, vote); }
  void Record(const Outcome& outcome) { Put(elsewhere, outcome); }

  // Votes count only in their own round. Outcomes remain.
  void BeginRound() { tally.clear(); }

  // Whether a quorum has cast exactly this vote: the same leader with the same history.
  bool QuorumAgrees(const Vote& vote, std::uint32_t voters) const {
    return HasQuorum(tally, voters, [&](const ReceivedVote& received) { return received.vote == vote; });
  }

  // Whether a quorum follows this leader and the leader itself says that it leads. The followers alone may not have
  // noticed that it is gone (FastLeaderElection.checkLeader).
  bool IsEstablished(NodeId leader, NodeId self, std::uint32_t voters) const {
    const Outcome* own = Find(elsewhere, leader);
    if (own == nullptr || own->state != State::kLeading || leader == self) return false;
    return HasQuorum(elsewhere, voters, [&](const Outcome& outcome) { return outcome.leader == leader; });
  }

 private:
  // A list has one entry for each voter at most, so counting the entries is enough.
  template <class T, class Agrees>
  static bool HasQuorum(const core::List<T>& list, std::uint32_t voters, Agrees agrees) {
    if (list.size() < voters / 2) return false;
    const auto count = std::ranges::count_if(
        list, [&](const T& entry) { return core::Number(entry.voter) < voters && agrees(entry); });
    return IsQuorum(voters, [count](NodeId node) { return core::Number(node) < count; });
  }
  template <class T>
  static void Put(core::List<T>& list, T entry) {
    const auto at = std::find_if(list.begin(), list.end(), [&](const T& other) { return other.voter == entry.voter; });
    if (at == list.end()) {
      list.push_back(entry);
    } else {
      *at = entry;
    }
  }
  template <class T>
  static const T* Find(const core::List<T>& list, NodeId voter) {
    const auto at = std::find_if(list.begin(), list.end(), [&](const T& entry) { return entry.voter == voter; });
    return at == list.end() ? nullptr : &*at;
  }
};

}  // namespace zab::inline shipped
