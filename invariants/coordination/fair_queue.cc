// Fair queue: a lock goes to the session that has waited longest. A repeated request does not queue a session twice.
#include "invariants/coordination/coordination_view.h"

namespace invariants::fair_queue {
namespace {

struct FairQueue {
  Revisions revisions;
  core::Map<std::uint32_t, core::List<facts::SessionId>> queues;  // including the holder

  Ruling On(core::NodeId, const facts::LockQueued& f) {
    if (!revisions.IsNew(f.revision)) return Ruling::Noted();
    core::List<facts::SessionId>& queue = queues[f.lock];
    if (std::ranges::count(queue, f.session) > 0) return Ruling::Broken(core::Texts(f.session, " is queued twice"));
    queue.push_back(f.session);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::LockGranted& f) {
    if (!revisions.IsNew(f.revision)) return Ruling::Noted();
    const core::List<facts::SessionId>& queue = queues[f.lock];
    if (!queue.empty() && queue.front() == f.session) return Ruling::Fine();
    return Ruling::Broken(core::Texts(f.session, " is granted the lock, but its queue is ", queue));
  }
  Ruling On(core::NodeId, const facts::SessionEnded& f) {
    if (!revisions.IsNew(f.revision)) return Ruling::Noted();
    for (auto& [lock, queue] : queues)
      core::EraseIf(queue, [&](const facts::SessionId& id) { return id == f.session; });
    return Ruling::Noted();
  }
};

void Tell(Story& story, std::uint32_t winner) {
  story(0, facts::LockQueued{1, 0, StoryId(3)});
  story(0, facts::LockQueued{2, 0, StoryId(4)});
  story(0, facts::LockGranted{3, 0, StoryId(winner), 3});
}
void Accepted(Story& story) { Tell(story, 3); }
void Rejected(Story& story) { Tell(story, 4); }
REGISTER_INVARIANT("fair-queue", FairQueue,
                   "a lock goes to the live session that requested it first, and no session is queued twice",
                   "Hunt et al., ZooKeeper, §2.4 (locks without herd effect)", facts::LockQueued, facts::LockGranted,
                   facts::SessionEnded);

}  // namespace
}  // namespace invariants::fair_queue
