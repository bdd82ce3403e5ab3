// SlotViews: the slots of Paxos, rebuilt from facts. For each slot it stores the proposed and accepted values with
// their ballots and acceptors, and the membership that decides the slot.
//
// Facts are announced only after the disk has synced, so every announced acceptance is durable.
#pragma once

#include <algorithm>
#include <concepts>
#include <cstdint>
#include <utility>

#include "invariants/by_index.h"
#include "invariants/node_set.h"
#include "protocols/core/facts.h"
#include "protocols/core/fingerprint.h"
#include "protocols/core/membership.h"
#include "protocols/core/pool.h"

// Only declared, because every invariant includes this header. paxos_facts.h defines them.
namespace facts {
struct ValueProposed;
struct ValueAccepted;
struct ValueRecovered;
}  // namespace facts

namespace invariants {

// A value that some node proposed or accepted ("named") in a ballot.
struct NamedValue {
  core::Epoch ballot;
  core::Fingerprint value;
  core::NodeId node{};    // the first node to name it
  std::uint64_t named{};  // how often any node has named it
  bool proposed{};
  NodeSet voters;  // the nodes that have accepted it
};

// All invariants share one instance.
class SlotViews {
 public:
  template <std::same_as<facts::ValueProposed> F>
  void Observe(core::NodeId node, const F& f) {
    Name(node, f).proposed = true;
  }
  template <std::same_as<facts::ValueAccepted> F>
  void Observe(core::NodeId node, const F& f) {
    Name(node, f).voters.Insert(node);
  }
  // The node may have crashed after the acceptance reached its disk, but before announcing it.
  template <std::same_as<facts::ValueRecovered> F>
  void Observe(core::NodeId node, const F& f) {
    if (f.ballot > core::Epoch{}) Name(node, f).voters.Insert(node);
  }
  // The first announcement of a slot's membership is trusted. configuration-agreement checks that all nodes agree on
  // it.
  void Observe(const facts::MembershipAdopted& f) {
    const core::Membership* before = DecidersOf(f.index);
    if (before != nullptr && *before == f.membership) return;
    const auto at = std::find_if(memberships_.begin(), memberships_.end(),
                                 [&f](const auto& known) { return known.first >= f.index; });
    if (at != memberships_.end() && at->first == f.index) return;
    memberships_.insert(at, {f.index, f.membership});
  }

  // The membership that decides this slot. Null if none was announced.
  const core::Membership* DecidersOf(core::Index slot) const {
    for (auto known = memberships_.rbegin(); known != memberships_.rend(); ++known) {
      if (known->first <= slot) return &known->second;
    }
    return nullptr;
  }

  // Calls `f(named)` for each value named in the slot, in the order of announcement, until `f` returns false.
  template <class F>
  void ForEachNamed(core::Index slot, F&& f) const {
    if (slot.value >= slots_.size()) return;
    const Slot& all = slots_[slot.value];
    if (all.first.named == 0 || !f(all.first)) return;
    for (const NamedValue& named : all.others) {
      if (!f(named)) return;
    }
  }
  // Null if no node named the value in this slot and ballot.
  const NamedValue* Find(core::Index slot, core::Epoch ballot, const core::Fingerprint& value) const {
    const NamedValue* found = nullptr;
    ForEachNamed(slot, [&](const NamedValue& named) {
      if (named.ballot == ballot && named.value == value) found = &named;
      return found == nullptr;
    });
    return found;
  }

 private:
  struct Slot {
    NamedValue first;
    core::List<NamedValue> others;  // usually empty
  };

  template <class F>
  NamedValue& Name(core::NodeId node, const F& f) {
    NamedValue& named = Of(slots_.Reach(f.slot.value), f.ballot, f.value);
    if (named.named++ == 0) named.node = node;
    return named;
  }
  static NamedValue& Of(Slot& slot, core::Epoch ballot, const core::Fingerprint& value) {
    if (slot.first.named == 0) {
      slot.first.ballot = ballot;
      slot.first.value = value;
      return slot.first;
    }
    return slot.first.ballot == ballot && slot.first.value == value ? slot.first : OtherOf(slot, ballot, value);
  }
  [[gnu::noinline]] static NamedValue& OtherOf(Slot& slot, core::Epoch ballot, const core::Fingerprint& value) {
    const auto is = [&](const NamedValue& named) { return named.ballot == ballot && named.value == value; };
    // Search from the end: most facts are about recent ballots.
    const auto known = std::find_if(slot.others.rbegin(), slot.others.rend(), is);
    if (known != slot.others.rend()) return *known;
    return slot.others.emplace_back(NamedValue{ballot, value, {}, 0, false, {}});
  }

  ByIndex<Slot> slots_;
  core::List<std::pair<core::Index, core::Membership>> memberships_;  // sorted by the first slot that each decides
};

}  // namespace invariants
