// Causal delivery: a node executes an update only after every update that the writer had executed before issuing it.
// Each writer's updates are executed in order, exactly once.
//
// The causal order comes from the deliveries that the writer announced, not from the protocol's own clocks.
#include <variant>

#include "invariants/by_node.h"
#include "invariants/dissemination/updates.h"
#include "invariants/invariant.h"
#include "protocols/core/pool.h"

namespace invariants::causal_delivery {
namespace {

struct CausalDelivery {
  static constexpr Traits kTraits = kInCausalOrder | kOfWrites;
  using OptionalFacts = std::variant<facts::DiskReplaced>;
  using Counts = core::Map<core::NodeId, std::uint64_t>;  // the number of updates from each writer
  ByNode<Counts> executed;
  core::Map<facts::UpdateName, Counts> causes;

  Ruling On(core::NodeId node, const facts::DiskReplaced& /*f*/) {
    executed[node] = {};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::DeliveryRecovered& f) {
    executed[node][f.of] = f.number;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdateIssued& f) {
    causes.try_emplace(f.name, executed[node]);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdateDelivered& f) {
    Counts& counts = executed[node];
    std::uint64_t& last = counts[f.name.node];
    if (f.name.number != last + 1) {
      const std::string place = last == 0 ? " as the first update of its writer"
                                          : " after " + Name({f.name.node, last}) + " of the same writer";
      return Ruling::Broken(core::Text(node) + " executes " + Name(f.name) + place);
    }
    last = f.name.number;
    const auto known = causes.find(f.name);
    if (known == causes.end()) return Ruling::Noted();  // its writer lost power before announcing it
    for (const auto& [writer, number] : known->second) {
      if (writer == f.name.node || counts[writer] >= number) continue;
      return Ruling::Broken(core::Text(node) + " executes " + Name(f.name) + " before its cause " +
                            Name({writer, number}));
    }
    return Ruling::Fine();
  }
};

constexpr facts::UpdateName kCause{core::NodeId{0}, 1}, kEffect{core::NodeId{1}, 1};
void Accepted(Story& story) {
  story(0, facts::UpdateIssued{kCause, {}});
  story(0, facts::UpdateDelivered{kCause});
  story(1, facts::UpdateDelivered{kCause});
  story(1, facts::UpdateIssued{kEffect, {}});
  story(1, facts::UpdateDelivered{kEffect});
  story(2, facts::UpdateDelivered{kCause});
  story(2, facts::UpdateDelivered{kEffect});
}
void Rejected(Story& story) {
  story(0, facts::UpdateIssued{kCause, {}});
  story(0, facts::UpdateDelivered{kCause});
  story(1, facts::UpdateDelivered{kCause});
  story(1, facts::UpdateIssued{kEffect, {}});
  story(2, facts::UpdateDelivered{kEffect});
}
REGISTER_INVARIANT(
    "causal-delivery", CausalDelivery,
    "a node executes an update only after its causal past, and each writer's updates in order",
    "Birman, Schiper & Stephenson, Lightweight causal and atomic group multicast, §5; Lamport's happened-before",
    facts::UpdateIssued, facts::UpdateDelivered, facts::DeliveryRecovered);

}  // namespace
}  // namespace invariants::causal_delivery
