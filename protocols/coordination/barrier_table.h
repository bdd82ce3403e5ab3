// Barrier table: ZooKeeper's double barrier (Hunt et al., "ZooKeeper", §2.4), with generations.
//
// A generation gathers parties, is released once, and ends when its last party has left. A party that arrives
// meanwhile waits outside for the next generation. A party whose session ends before the release no longer counts.
#pragma once

#include <cstdint>

#include "protocols/coordination/session_table.h"

namespace coordination::inline shipped {

using BarrierName = facts::UniqueId;

struct BarrierTable {
  struct Barrier {
    std::uint32_t parties{};
    std::uint64_t generation{};  // 0: none is open
    bool released{};
    core::List<SessionId> inside;
    core::List<SessionId> outside;
  };
  core::Map<BarrierName, Barrier> barriers;
  std::uint64_t generations{};  // of all barriers

  template <class Announce>
  void Arrive(const BarrierName& name, std::uint32_t parties, const SessionId& id, SessionTable& sessions,
              Announce&& announce) {
    Barrier& barrier = barriers.try_emplace(name, Barrier{parties, 0, false, {}, {}}).first->second;
    barrier.outside.push_back(id);
    Admit(barrier, sessions, announce);
  }

  // The session has ended.
  template <class Announce>
  void Remove(const SessionId& id, SessionTable& sessions, Announce&& announce) {
    const auto is_it = [&](const SessionId& party) { return party == id; };
    for (auto at = barriers.begin(); at != barriers.end(); ++at) {
      Barrier& barrier = at->second;
      if (core::EraseIf(barrier.inside, is_it) + core::EraseIf(barrier.outside, is_it) == 0) continue;
      if (!barrier.inside.empty()) return;
      barrier.generation = 0;
      barrier.released = false;
      if (!barrier.outside.empty()) return Admit(barrier, sessions, announce);
      barriers.erase(at);
      return;
    }
  }

 private:
  template <class Announce>
  void Admit(Barrier& barrier, SessionTable& sessions, Announce&& announce) {
    if (barrier.generation == 0) barrier.generation = ++generations;
    while (!barrier.released && !barrier.outside.empty()) {
      const SessionId id = barrier.outside.front();
      barrier.outside.erase(barrier.outside.begin());
      barrier.inside.push_back(id);
      sessions.Change(id).number = barrier.generation;
      announce(facts::PartyCounted{sessions.revision, barrier.generation, id});
      if (barrier.inside.size() >= barrier.parties) Release(barrier, sessions, announce);
    }
  }

  // The release is stored in each party's session row, so a party learns of it even after others have left.
  template <class Announce>
  static void Release(Barrier& barrier, SessionTable& sessions, Announce&& announce) {
    barrier.released = true;
    announce(facts::BarrierReleased{++sessions.revision, barrier.generation});
    for (const SessionId& id : barrier.inside) sessions.Change(id).granted = true;
  }
};

}  // namespace coordination::inline shipped
