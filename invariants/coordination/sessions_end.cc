// Sessions end: after the storm every session ends, so a dead node holds no lock and counts in no barrier.
#include "invariants/coordination/coordination_view.h"

namespace invariants::sessions_end {
namespace {

struct SessionsEnd {
  static constexpr Traits kTraits = kOfHealedCore;
  Revisions revisions;
  Unfinished open;

  Ruling On(core::NodeId, const facts::SessionRenewed& f, core::TrueTime now) {
    if (revisions.IsNew(f.revision)) open.Open(f.session.node, f.session, now);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::SessionEnded& f) {
    return revisions.IsNew(f.revision) ? open.End(f.session.node, f.session) : Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::TimeToSettle& f) {
    open.settle = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::InCore&, core::TrueTime now) {
    open.storm_end = now;
    return Ruling::Noted();
  }
  std::vector<Ruling> AtEnd() const { return open.AtEnd("the session"); }
};

void Rejected(Story& story) {
  story(0, facts::SessionRenewed{1, StoryId(3), 1});
  story(0, facts::InCore{});
  story.AtEnd();
}
void Accepted(Story& story) {
  story(0, facts::SessionRenewed{1, StoryId(3), 1});
  story(0, facts::InCore{});
  story(0, facts::SessionEnded{2, StoryId(3), 1});
  story.AtEnd();
}
REGISTER_INVARIANT("sessions-end", SessionsEnd, "after the fault phase, every session is closed or expires",
                   "Burrows, The Chubby lock service, §2.8, with a time bound", facts::SessionRenewed,
                   facts::SessionEnded, facts::TimeToSettle, facts::InCore);

}  // namespace
}  // namespace invariants::sessions_end
