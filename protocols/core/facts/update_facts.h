// Facts of replicated stores, and of updates that spread without agreement.
#pragma once

#include <compare>
#include <cstdint>

#include "protocols/core/fingerprint.h"
#include "protocols/core/types.h"

namespace facts {

// --- a replicated store ------------------------------------------------------

// This node's copy of the store now holds this value for the key, in place of any older one. A node that rebuilds its
// copy announces it again.
struct ValueStored {
  std::uint64_t key{};
  std::uint64_t value{};
};

// --- updates that spread without agreement -----------------------------------

// Identifies an update: the node that issued it (on a new disk: core::WriterOf), and its number at that node.
struct UpdateName {
  core::NodeId node{};
  std::uint64_t number{};
  auto operator<=>(const UpdateName&) const = default;
};
// A client has requested the update from this node, which gives it its name.
struct UpdateIssued {
  UpdateName name;
  core::Fingerprint subject;
};
// This node now knows the update. It stores that update, or a later one, for the update's subject.
struct UpdateKnown {
  UpdateName name;
};
// This update wins among all that this node knows for the subject. It is the last by `at`, then `count`, then name.
struct UpdateStands {
  UpdateName name;
  core::Fingerprint subject;
  core::WallTime at{};
  std::uint32_t count{};
};
// This node has started or restarted. It announces its known and winning updates again from the beginning.
struct UpdatesRecovered {};
// For stores that keep concurrent writes as siblings: this node keeps this update, beside any concurrent updates of its
// subject. A removal is kept like a value.
struct SiblingStands {
  UpdateName name;
  core::Fingerprint subject;
  bool removal{};
};
// This node drops the sibling: a kept update supersedes it, or it is a removal that is no longer needed.
struct SiblingFalls {
  UpdateName name;
};
// Ends the list of the siblings and known updates that this node recovered at its start.
struct SiblingsRecovered {};
// This node executes the update now, in causal order.
struct UpdateDelivered {
  UpdateName name;
};
// This node has started, and has already executed the updates of node `of` up to this number.
struct DeliveryRecovered {
  core::NodeId of{};
  std::uint64_t number{};
};
// This node has received from `from` an update that it already knew.
struct UpdateRepeated {
  UpdateName name;
  core::NodeId from{};
};
// A client is told that the update is durable on `holders` nodes.
struct UpdateAcknowledged {
  UpdateName name;
  std::uint32_t holders{};
};

}  // namespace facts
