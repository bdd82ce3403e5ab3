// Roles: the leader, the last voter, the log lengths and so on, derived from the nodes' own announcements.
//
// Faults use them to choose targets (the leader, the node that just voted, the coordinator in doubt). The coverage
// table uses them to classify victims. The operator reads them too, but no node can see them. Facts leave a
// node when its writes are durable, so a role lags behind the node's own view by one sync.
#pragma once

#include <algorithm>
#include <array>
#include <concepts>
#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>
#include <vector>

#include "protocols/core/facts.h"
#include "protocols/core/membership.h"
#include "protocols/core/types.h"
#include "protocols/core/variants.h"
#include "sim/faults/holdings.h"
#include "sim/liveness/voters.h"

namespace facts {
struct ValueAccepted;  // paxos_facts.h
}  // namespace facts

namespace sim {

enum class Role : std::uint8_t { kLeader, kCandidate, kFollower, kDown };
inline constexpr std::array<std::string_view, 4> kRoleNames{"leader", "candidate", "follower", "down"};

// A node's current activity. The first that applies counts.
enum class Phase : std::uint8_t {
  kRecovering,  // restarted, and has not yet learned of a commit
  kWriting,     // records wait for the disk
  kElecting,    // the cluster has no leader
  kSteady,
};
inline constexpr std::array<std::string_view, 4> kPhaseNames{"recovering", "writing", "electing", "steady"};

struct Roles {
  explicit Roles(std::uint32_t nodes = 0)
      : log_length(nodes),
        candidate(nodes),
        in_doubt(nodes),
        recovering(nodes),
        epoch(nodes),
        membership(nodes),
        voters(nodes),
        accepted(nodes),
        missing(nodes) {}

  std::optional<std::uint32_t> leader;  // the last node elected, until it steps down or crashes
  std::optional<std::uint32_t> voter;   // the last node that voted for another node
  std::vector<std::uint64_t> log_length;
  std::vector<std::uint8_t> candidate;   // voted for itself in its epoch
  std::vector<std::uint8_t> in_doubt;    // bound by a promise whose outcome it does not know
  std::vector<std::uint8_t> recovering;  // see Phase
  std::vector<core::Epoch> epoch;
  std::vector<core::Membership> membership;  // each node's current membership, if its protocol has one
  Voters voters;
  std::vector<core::Index> accepted;    // the highest slot in which the node has accepted a value
  std::vector<core::Index> missing;     // a node with a new disk has yet to commit up to here; 0: nothing is missing
  core::Index applied;                  // the last entry that any node has applied
  core::Epoch applied_epoch;            // of that entry
  std::vector<std::uint32_t> roleless;  // members that take no part in elections, and so are no followers
  Holdings holdings;

  // Takes a single fact. A variant of facts would match this overload and be silently ignored.
  template <class F>
  void Learn(std::uint32_t, const F&) {
    static_assert(!core::VariantLike<F>);
  }
  void Learn(std::uint32_t node, const facts::EntryAppended& f) { log_length[node] = f.index.value; }
  void Learn(std::uint32_t node, const facts::Committed& f) {
    recovering[node] = 0;
    if (f.index >= missing[node]) missing[node] = {};
    // Paxos announces no log. Its memberships take effect when their first slot is next.
    voters.Reach(node, log_length[node] == 0 ? f.index + 1 : f.index);
  }
  void Learn(std::uint32_t /*node*/, const facts::EntryApplied& f) {
    if (f.index <= applied) return;
    applied = f.index;
    applied_epoch = f.epoch;
  }
  template <std::same_as<facts::ValueAccepted> F>
  void Learn(std::uint32_t node, const F& f) {
    accepted[node] = std::max(accepted[node], f.slot);
  }
  void Learn(std::uint32_t node, const facts::LogTruncated& f) { log_length[node] = f.from.value - 1; }
  void Learn(std::uint32_t node, const facts::LogRecovered&) { log_length[node] = 0; }
  void Learn(std::uint32_t node, const facts::EpochEntered& f) {
    if (leader == node && f.epoch > epoch[node]) leader.reset();
    epoch[node] = f.epoch;
    candidate[node] = 0;
  }
  void Learn(std::uint32_t node, const facts::VoteCast& f) {
    candidate[node] = core::Number(f.candidate) == node;
    if (!candidate[node]) voter = node;
  }
  void Learn(std::uint32_t node, const facts::LeaderElected&) {
    leader = node;
    candidate[node] = 0;
  }
  void Learn(std::uint32_t node, const facts::InDoubt& f) { in_doubt[node] = f.entered; }
  void Learn(std::uint32_t node, const facts::MembershipAdopted& f) {
    membership[node] = f.membership;
    voters.Adopt(node, f);
  }
  void Learn(std::uint32_t node, const facts::UpdateKnown& f) {
    if (holdings.tracks()) [[unlikely]]
      holdings.Known(node, f.name);
  }
  void Learn(std::uint32_t /*node*/, const facts::UpdateAcknowledged& f) {
    if (holdings.tracks()) [[unlikely]]
      holdings.Acknowledged(f.name);
  }
  void Crashed(std::uint32_t node) {
    if (leader == node) leader.reset();
    if (voter == node) voter.reset();
    candidate[node] = in_doubt[node] = 0;
    recovering[node] = 1;
    voters.Crashed(node);
  }
};

}  // namespace sim
