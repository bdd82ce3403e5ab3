// LeaderView: the leader of the highest epoch, and when it last showed that it still leads.
//
// A leader may step down without any fact. But it applies new entries only while a majority follows it.
#pragma once

#include <optional>

#include "protocols/core/facts.h"
#include "protocols/core/types.h"

namespace invariants {

struct LeaderView {
  std::optional<core::NodeId> node;
  core::Epoch epoch;
  core::TrueTime elected{}, active{};

  void On(core::NodeId by, const facts::LeaderElected& f, core::TrueTime now) {
    if (f.epoch >= epoch) *this = {by, f.epoch, now, now};
  }
  void On(core::NodeId /*by*/, const facts::EpochEntered& f) {
    if (f.epoch > epoch) *this = {std::nullopt, f.epoch};
  }
  void On(core::NodeId by, const facts::EntryApplied& /*f*/, core::TrueTime now) {
    if (node == by) active = now;
  }
  void On(core::NodeId by, const facts::Crashed& /*f*/) {
    if (node == by) node.reset();
  }
};

}  // namespace invariants
