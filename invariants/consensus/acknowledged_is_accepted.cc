// Acknowledged is accepted: an acknowledged request is on the disks of a majority of the members that decide its slot,
// from the acknowledgement on. This is the counterpart of acknowledged-is-durable for logs that may have holes.
//
// Each acknowledgement is checked. The highest acknowledged slot is checked again at each election and at the end, so a
// disk that lost data is found when the loss matters.
#include <algorithm>
#include <vector>

#include "invariants/by_index.h"
#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/paxos_facts.h"
#include "protocols/core/text.h"

namespace invariants::acknowledged_is_accepted {
namespace {

// The contents of one acceptor's disk.
struct AcceptorDisk {
  static constexpr core::Fingerprint kEmpty{};

  core::Index base;                    // a snapshot covers the chosen values up to here
  ByIndex<core::Fingerprint> by_slot;  // the slots after `base`

  bool Holds(core::Index slot, const core::Fingerprint& value) const {
    return slot <= base || (slot.value < by_slot.size() && by_slot[slot.value] == value && value != kEmpty);
  }
};

struct AcknowledgedIsAccepted {
  static constexpr Traits kTraits = kInCausalOrder;
  ByNode<AcceptorDisk> disks;
  ByIndex<core::Fingerprint> applied;  // by slot
  core::Index furthest;                // the highest acknowledged slot
  ByNode<core::Index> released;        // up to here, later members have taken over from a replaced disk

  // LogViews stores the memberships.
  Ruling On(core::NodeId, const facts::MembershipAdopted&) { return Ruling::Noted(); }
  Ruling On(core::NodeId node, const facts::VotesRecovered& f) {
    disks[node] = {f.base, {}};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::DiskReplaced& f) {
    released[node] = f.index;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::ValueRecovered& f) {
    disks[node].by_slot.Reach(f.slot.value) = f.value;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::ValueAccepted& f) {
    disks[node].by_slot.Reach(f.slot.value) = f.value;
    return Ruling::Noted();
  }
  // A node's snapshot is on its disk, whether the node took it or received it.
  Ruling On(core::NodeId node, const facts::SnapshotTaken& f) {
    StandFor(disks[node], f.index);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SnapshotRestored& f) {
    StandFor(disks[node], f.index);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::EntryApplied& f) {
    applied.Reach(f.index.value) = f.command;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::RequestAcknowledged& f, const LogViews& logs) {
    furthest = std::max(furthest, f.index);
    return Judge(f.index, logs);
  }
  Ruling On(core::NodeId, const facts::LeaderElected&, const LogViews& logs) {
    return furthest.value == 0 ? Ruling::Noted() : Judge(furthest, logs);
  }
  std::vector<Ruling> AtEnd(const LogViews& logs) {
    std::vector<Ruling> rulings;
    if (furthest.value > 0) rulings.push_back(Judge(furthest, logs));
    return rulings;
  }

 private:
  static void StandFor(AcceptorDisk& disk, core::Index index) { disk.base = std::max(disk.base, index); }

  Ruling Judge(core::Index slot, const LogViews& logs) {
    const core::Membership* deciders = logs.slots().DecidersOf(slot);
    if (deciders == nullptr) return Ruling::Noted();
    const core::Fingerprint value = applied.Reach(slot.value);
    const auto holds = [&](core::NodeId node) { return disks[node].Holds(slot, value) || slot <= released[node]; };
    if (deciders->HasMajority(holds)) return Ruling::Fine();
    return Ruling::Broken("the value of slot ", slot, " was acknowledged and is not on the disks of a majority of ",
                          *deciders);
  }
};

void Tell(Story& story, std::uint32_t holders) {
  story(0, facts::MembershipAdopted{{}, core::Membership::Of(3, 3)});
  for (std::uint32_t node = 0; node < holders; ++node) story(node, facts::ValueAccepted{{3}, {1}, {7, 7}});
  story(0, facts::EntryApplied{{1}, {}, {7, 7}});
  story(0, facts::RequestAcknowledged{{core::ClientId{1}, 1}, {1}});
}
void Accepted(Story& story) { Tell(story, 2); }
void Rejected(Story& story) { Tell(story, 1); }
REGISTER_INVARIANT(
    "acknowledged-is-accepted", AcknowledgedIsAccepted,
    "an acknowledged request is and stays on the disks of a majority of the members that decide its slot",
    "Lamport, Paxos Made Simple, §2.2 and §3", facts::MembershipAdopted, facts::VotesRecovered, facts::ValueRecovered,
    facts::ValueAccepted, facts::SnapshotTaken, facts::SnapshotRestored, facts::EntryApplied,
    facts::RequestAcknowledged, facts::LeaderElected, facts::DiskReplaced);

}  // namespace
}  // namespace invariants::acknowledged_is_accepted
