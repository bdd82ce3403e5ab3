// Lease kept: the service ends a session only at its node's request, or a full ttl after its last renewal. It never
// revives a session.
//
// The ttl is measured on the clock of the leader that proposes the expiry, from when that leader applied the renewal.
// The invariant therefore holds under any clock fault. It catches a new leader that allows less than a full lease.
#include "invariants/by_node.h"
#include "invariants/coordination/coordination_view.h"

namespace invariants::lease_kept {
namespace {

struct LeaseKept {
  struct Renewal {
    facts::SessionId session;
    std::uint64_t attempt{};
    core::LocalTime due{};
  };
  struct Latest {
    facts::SessionId ended;
    std::uint64_t attempt{};
  };
  Revisions revisions;
  ByNode<ByNode<Renewal>> applied;  // by replica, then by the session's node
  ByNode<Latest> in_log;            // by the session's node
  ByNode<facts::SessionId> wanted;  // the earliest session that each node has not abandoned

  Ruling On(core::NodeId node, const facts::LeaseRequested& f) {
    facts::SessionId next = f.session;
    next.number += f.closes;
    wanted[node] = next;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId replica, const facts::SessionRenewed& f) {
    Renewal& known = applied[replica][f.session.node];
    if (known.session != f.session || known.attempt != f.attempt) known = {f.session, f.attempt, f.at + f.ttl};
    if (!revisions.IsNew(f.revision)) return Ruling::Noted();
    Latest& latest = in_log[f.session.node];
    latest.attempt = f.attempt;
    if (f.session > latest.ended) return Ruling::Fine();
    return Ruling::Broken(core::Texts(f.session, " is renewed after ", latest.ended, " has ended"));
  }
  Ruling On(core::NodeId leader, const facts::ExpiryProposed& f) {
    const Renewal& known = applied[leader][f.session.node];
    const bool is_last = known.session == f.session && known.attempt == f.attempt;
    if (is_last && f.at >= known.due) return Ruling::Fine();
    const std::string why = is_last
                                ? core::Texts("its lease runs until ", known.due)
                                : core::Texts("its renewal ", f.attempt, " is not the last that this node has applied");
    return Ruling::Broken(core::Texts(leader, " lets ", f.session, " expire at ", f.at, " on its clock, but ", why));
  }
  Ruling On(core::NodeId, const facts::SessionEnded& f) {
    if (!revisions.IsNew(f.revision)) return Ruling::Noted();
    Latest& latest = in_log[f.session.node];
    latest.ended = f.session;
    if (f.expired ? *f.expired == latest.attempt : f.session < wanted[f.session.node]) return Ruling::Fine();
    if (!f.expired) return Ruling::Broken(core::Texts(f.session, " is closed, though its node has not asked for that"));
    return Ruling::Broken(core::Texts(f.session, " expires after its renewal ", *f.expired, ", though renewal ",
                                      latest.attempt, " is in the log"));
  }
  Ruling On(core::NodeId replica, const facts::Crashed&) {
    applied[replica] = {};
    return Ruling::Noted();
  }
};

void Tell(Story& story, std::chrono::seconds expiry) {
  story(0, facts::SessionRenewed{1, StoryId(3), 1, std::chrono::seconds(5), core::LocalTime{std::chrono::seconds(10)}});
  story(0, facts::ExpiryProposed{StoryId(3), 1, core::LocalTime{expiry}});
}
void Accepted(Story& story) { Tell(story, std::chrono::seconds(15)); }
void Rejected(Story& story) { Tell(story, std::chrono::seconds(14)); }
REGISTER_INVARIANT("lease-kept", LeaseKept, "no leader shortens a lease, and a session that has ended is never renewed",
                   "Burrows, The Chubby lock service, §2.8 and §2.9", facts::LeaseRequested, facts::SessionRenewed,
                   facts::ExpiryProposed, facts::SessionEnded, facts::Crashed);

}  // namespace
}  // namespace invariants::lease_kept
