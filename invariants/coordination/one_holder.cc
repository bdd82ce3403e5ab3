// One holder: in the order of the service's log, a lock is granted only while it is free, and with a higher token.
#include "invariants/coordination/coordination_view.h"

namespace invariants::one_holder {
namespace {

struct OneHolder {
  struct Lock {
    std::optional<facts::SessionId> holder;
    std::uint64_t token{};
  };
  Revisions revisions;
  core::Map<std::uint32_t, Lock> locks;

  Ruling On(core::NodeId, const facts::LockGranted& f) {
    if (!revisions.IsNew(f.revision)) return Ruling::Noted();
    Lock& lock = locks[f.lock];
    if (lock.holder)
      return Ruling::Broken(core::Texts(f.session, " is granted the lock that ", *lock.holder, " holds"));
    if (f.token <= lock.token)
      return Ruling::Broken(core::Texts(f.session, " gets the token ", f.token, " after the token ", lock.token));
    lock = {f.session, f.token};
    return Ruling::Fine();
  }
  Ruling On(core::NodeId, const facts::SessionEnded& f) {
    if (!revisions.IsNew(f.revision)) return Ruling::Noted();
    for (auto& [name, lock] : locks) {
      if (lock.holder == f.session) lock.holder.reset();
    }
    return Ruling::Noted();
  }
};

void Accepted(Story& story) {
  story(0, facts::LockGranted{1, 0, StoryId(3), 1});
  story(0, facts::SessionEnded{2, StoryId(3), {}});
  story(0, facts::LockGranted{3, 0, StoryId(4), 3});
  story(1, facts::LockGranted{1, 0, StoryId(3), 1});
}
void Rejected(Story& story) {
  story(0, facts::LockGranted{1, 0, StoryId(3), 1});
  story(0, facts::LockGranted{2, 0, StoryId(4), 2});
}
REGISTER_INVARIANT("one-holder", OneHolder,
                   "the service grants a lock only while it is free, each time with a higher token",
                   "Burrows, The Chubby lock service, §2.4", facts::LockGranted, facts::SessionEnded);

}  // namespace
}  // namespace invariants::one_holder
