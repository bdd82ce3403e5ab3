// Tally: the votes of one round of ZAB's election, one for each voter, in the order of the voters' first votes.
//
// In an election, every node hears several votes from every other, and asks after each whether its own has a quorum.
// Searching and counting the list each time would make the election cubic in the number of nodes. So the tally is
// indexed by voter, and keeps count of the best vote, which is the one that its node normally supports. In a large
// cluster the votes are rarely in the cache, so recording one reads only two bits about its voter.
//
// It prints and fingerprints like a list of the votes.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <iterator>
#include <string_view>
#include <utility>

#include "protocols/consensus/zab/messages.h"
#include "protocols/core/list.h"
#include "protocols/core/types.h"

namespace zab::inline shipped {

struct ReceivedVote {
  static constexpr std::string_view kStoredName = "Opinion";
  NodeId voter{};
  Vote vote;
};

class Tally {
 public:
  struct Iterator {
    using iterator_category = std::forward_iterator_tag;
    using difference_type = std::ptrdiff_t;
    using value_type = ReceivedVote;
    using reference = const ReceivedVote&;
    using pointer = const ReceivedVote*;

    const Tally* tally = nullptr;
    std::size_t place = 0;

    reference operator*() const { return (*tally)[place]; }
    pointer operator->() const { return &**this; }
    Iterator& operator++() { return *this = {tally, place + 1}; }
    Iterator operator++(int) { return std::exchange(*this, {tally, place + 1}); }
    bool operator==(const Iterator&) const = default;
  };

  Tally() = default;
  Tally(std::initializer_list<ReceivedVote> votes) {
    for (const ReceivedVote& received : votes) Put(received);
  }

  std::size_t size() const { return order_.size(); }
  bool empty() const { return order_.empty(); }
  Iterator begin() const { return {this, 0}; }
  Iterator end() const { return {this, size()}; }
  const ReceivedVote& operator[](std::size_t place) const { return votes_[core::Number(order_[place])]; }

  // Replaces the voter's previous vote.
  void Put(const ReceivedVote& received) {
    const std::size_t voter = core::Number(received.voter);
    if (voter >= votes_.size()) Resize(voter + 1);
    if (best_ < received.vote) BeginCounting(received.vote);
    const bool is_best = received.vote == best_;
    if (is_for_best_[voter]) {
      if (is_best) return;  // a looking node repeats its vote at every tick
      --for_best_;
    }
    if (is_best) ++for_best_;
    is_for_best_[voter] = is_best;
    if (!has_voted_[voter]) order_.push_back(received.voter);
    has_voted_[voter] = true;
    votes_[voter] = received;
  }

  // How many of the first `voters` nodes have cast exactly this vote.
  std::uint32_t Count(const Vote& vote, std::uint32_t voters) const {
    if (vote == best_ && votes_.size() <= voters) return for_best_;
    return static_cast<std::uint32_t>(std::count_if(begin(), end(), [&](const ReceivedVote& received) {
      return core::Number(received.voter) < voters && received.vote == vote;
    }));
  }

  void clear() {
    order_.clear();
    has_voted_.assign(votes_.size(), false);
    BeginCounting({});
  }

 private:
  void Resize(std::size_t voters) {
    votes_.resize(voters);
    has_voted_.resize(voters);
    is_for_best_.resize(voters);
  }
  // No voter has cast `best` yet.
  void BeginCounting(const Vote& best) {
    best_ = best;
    for_best_ = 0;
    is_for_best_.assign(votes_.size(), false);
  }

  core::List<NodeId> order_;  // those that have voted
  // By voter.
  core::List<ReceivedVote> votes_;
  core::List<bool> has_voted_;
  core::List<bool> is_for_best_;

  Vote best_;  // the highest that was cast, even if its voters have replaced it
  std::uint32_t for_best_ = 0;
};

}  // namespace zab::inline shipped
