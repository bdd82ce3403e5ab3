// BarrierView: the parties that each generation of a barrier has counted, in the order of the service's log.
#pragma once

#include <cstdint>

#include "invariants/coordination/coordination_view.h"
#include "protocols/core/fingerprint_map.h"

namespace invariants {

struct BarrierView {
  Revisions revisions;
  core::Map<facts::SessionId, std::uint64_t> waiting;  // live parties of unreleased generations
  core::FingerprintMap<std::uint64_t> released;        // the generation that released each session

  void Count(const facts::PartyCounted& f) {
    if (revisions.IsNew(f.revision)) waiting[f.session] = f.generation;
  }
  void End(const facts::SessionEnded& f) {
    if (revisions.IsNew(f.revision)) waiting.erase(f.session);
  }
  // Returns the released parties. The caller must have checked that the revision is new.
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
  // Null if the party was not released.
  const std::uint64_t* GenerationOf(const facts::SessionId& session) const {
    return released.Find(core::FingerprintOf(session));
  }
};

}  // namespace invariants
