// Health: the engine's view of the cluster between two events. An invariant gets it when its alarm is due
// (invariants/invariant.h).
#pragma once

#include <cstdint>
#include <functional>

#include "absl/functional/function_ref.h"
#include "protocols/core/fingerprint.h"
#include "protocols/core/list.h"
#include "protocols/core/types.h"

namespace facts {

struct Health {
  // Members that are up, linked to one another and enough to serve, while all other members are silent. Empty: none.
  core::List<core::NodeId> healthy;
  core::TrueTime since{};  // no fault has begun, acted or ended since then
  // How long an update may take to reach all healthy members. 0: the settings give no bound.
  core::Duration spread_within{};
  bool is_calm = false;          // no fault is open, and no other member will return
  bool has_sound_quorum = true;  // false: injected faults have destroyed more disks than the protocol tolerates

  using SpanVisitor = absl::FunctionRef<void(const core::Fingerprint& content)>;
  // Visits the spans in all packets that are in flight.
  std::function<void(SpanVisitor)> for_each_span_in_flight = [](SpanVisitor /*visit*/) {};
  // Whether the node may have spans that it has not announced: it is down, or its outputs wait for a sync.
  std::function<bool(core::NodeId)> may_hide_spans = [](core::NodeId /*node*/) { return false; };
  std::uint32_t members = 0;
  // The nodes and clients that are up, and that no fault affects except by cutting links. In ascending order.
  std::function<core::List<core::NodeId>()> undisturbed = [] { return core::List<core::NodeId>(); };
  // Whether a fault has cut the link in this direction.
  std::function<bool(core::NodeId, core::NodeId)> is_cut = [](core::NodeId /*from*/, core::NodeId /*to*/) {
    return false;
  };

  // Since when no fault has affected this node or client, except by cutting links. `TrueTime::max()`: one does now.
  std::function<core::TrueTime(core::NodeId)> undisturbed_since = [](core::NodeId /*node*/) {
    return core::TrueTime{};
  };
  // When the link was last cut or restored in this direction.
  std::function<core::TrueTime(core::NodeId, core::NodeId)> link_since =
      [](core::NodeId /*from*/, core::NodeId /*to*/) { return core::TrueTime{}; };
  std::uint64_t messages = 0, requests = 0;  // that nodes and clients have sent so far; with collectors, only members
  std::uint64_t spans = 0;                   // that applications have emitted so far
  // When a link between the two last lost a packet by chance, or later. kNobody stands for any endpoint.
  std::function<core::TrueTime(core::NodeId, core::NodeId)> lost_at = [](core::NodeId /*a*/, core::NodeId /*b*/) {
    return core::TrueTime::min();
  };

  // Whether the faults may affect any node in a way that `undisturbed_since` does not show. The causes are late copies
  // of packets, a queue that a fault has left, a fault without a victim, and the damage outside the healed core.
  [[nodiscard]] bool MayAffectAnyNode() const { return undisturbed().empty(); }
};

}  // namespace facts
