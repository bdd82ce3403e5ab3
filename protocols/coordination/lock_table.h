// Lock table: a queue of sessions for each lock, whose head holds it (Hunt et al., "ZooKeeper", §2.4).
#pragma once

#include <cstdint>

#include "protocols/coordination/session_table.h"

namespace coordination::inline shipped {

struct LockTable {
  core::Map<std::uint32_t, core::List<SessionId>> queues;

  template <class Announce>
  void Enqueue(std::uint32_t lock, const SessionId& id, SessionTable& sessions, Announce&& announce) {
    core::List<SessionId>& queue = queues[lock];
    queue.push_back(id);
    announce(facts::LockQueued{++sessions.revision, lock, id});
    if (queue.size() == 1) Grant(lock, id, sessions, announce);
  }

  // The session has ended.
  template <class Announce>
  void Remove(const SessionId& id, SessionTable& sessions, Announce&& announce) {
    for (auto& [lock, queue] : queues) {
      const bool held = !queue.empty() && queue.front() == id;
      core::EraseIf(queue, [&](const SessionId& queued) { return queued == id; });
      if (held && !queue.empty()) Grant(lock, queue.front(), sessions, announce);
    }
  }

 private:
  // Chubby, §2.4: the token must grow with every grant. The revision does so, even across leader changes.
  template <class Announce>
  static void Grant(std::uint32_t lock, const SessionId& id, SessionTable& sessions, Announce&& announce) {
    Session& session = sessions.Change(id);
    session.granted = true;
    session.number = sessions.revision;
    announce(facts::LockGranted{sessions.revision, lock, id, session.number});
  }
};

}  // namespace coordination::inline shipped
