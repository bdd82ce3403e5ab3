// Barrier view: which parties each generation has counted, in the order of the service's log.
#pragma once

#include <cstdint>

#include "invariants/coordination_view.h"
#include "protocols/core/fingerprint_map.h"

namespace invariants {

struct BarrierView {
  Revisions revisions;
  core::Map<facts::SessionId, std::uint64_t> waiting;  // live parties of generations that are not released
  core::FingerprintMap<std::uint64_t> released;        // by session: its generation

  void Count(const facts::PartyCounted& f) {
    if (revisions.IsNew(f.revision)) waiting[f.session] = f.generation;
  }
  void End(const facts::SessionEnded& f) {
    if (revisions.IsNew(f.revision)) waiting.erase(f.session);
  }
  // The parties that it releases. It must be new.
  core::List<facts::SessionId> Release(const facts::BarrierReleased& f) {
    core::List<facts::SessionId> parties;
    for (const auto& [session, generation] : waiting) {
      if (generation == f.generation) parties.push_back(session);
    }
    for (const facts::SessionId& session : parties) {
      released[core::FingerprintOf(session)] = f.generation;
      waiting.erase(session);
    }
    return parties;
  }
  // Null: the party was not released.
  const std::uint64_t* GenerationOf(const facts::SessionId& session) const {
    return released.Find(core::FingerprintOf(session));
  }
};

}  // namespace invariants
