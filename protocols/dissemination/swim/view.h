// Views and claims: one member's belief about another, as it is stored and as it is sent (SWIM, §4.2).
//
// Beliefs are ordered by incarnation, and then by status: alive, suspect, dead, left. The higher one wins, in any
// arrival order. So members that have received the same claims agree, and old gossip cannot revive a member. Only the
// member itself raises its incarnation, which refutes all earlier claims about it.
//
// In the paper, Confirm overrides every incarnation, since dead members never return. Here they return with a higher
// incarnation, so a death applies only to its own incarnation.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "protocols/core/facts.h"
#include "protocols/core/facts/member_facts.h"
#include "protocols/core/pool.h"
#include "protocols/core/types.h"

namespace swim::inline shipped {

using core::Incarnation;
using core::NodeId;
using Status = facts::MemberStatus;

struct Claim {
  NodeId member{};
  Incarnation incarnation;
  Status status{};
  core::List<NodeId> accusers;  // kSuspect: members known to suspect it from their own probes
};

// The effect of View::Take.
enum class News : std::uint8_t {
  kNone,       // the claim is outdated or already known
  kConfirmed,  // it adds an accuser
  kChanged,
};

struct View {
  Incarnation incarnation;
  Status status{};
  core::List<NodeId> accusers;    // kSuspect; sorted
  core::LocalTime suspect_since;  // kSuspect: on this node's clock

  bool operator==(const View& other) const {
    return incarnation == other.incarnation && status == other.status && accusers == other.accusers;
  }
  bool MayBeUp() const { return status <= Status::kSuspect; }
  // The initial belief of all members, which need not be sent.
  bool IsInitial() const { return incarnation == Incarnation{} && status == Status::kAlive; }

  // Whether the claim overrides this view.
  bool IsBefore(const Claim& claim) const {
    return std::pair(incarnation, status) < std::pair(claim.incarnation, claim.status);
  }

  // Keeps the `most` accusers with the lowest numbers, so the result does not depend on arrival order.
  News Take(const Claim& claim, std::size_t most) {
    const bool changed = IsBefore(claim);
    if (changed) {
      incarnation = claim.incarnation;
      status = claim.status;
      accusers.clear();
    } else if (incarnation != claim.incarnation || status != claim.status) {
      return News::kNone;
    }
    if (status != Status::kSuspect) return changed ? News::kChanged : News::kNone;
    const std::size_t before = accusers.size();
    for (const NodeId accuser : claim.accusers) AddAccuser(accuser, most);
    if (changed) return News::kChanged;
    return accusers.size() > before ? News::kConfirmed : News::kNone;
  }

 private:
  void AddAccuser(NodeId accuser, std::size_t most) {
    const auto at = std::lower_bound(accusers.begin(), accusers.end(), accuser);
    if (at != accusers.end() && *at == accuser) return;
    accusers.insert(at, accuser);
    if (accusers.size() > most) accusers.pop_back();
  }
};

}  // namespace swim::inline shipped
