// Lease deadline: a holder relies on a lock only if it was granted, and only as long as its last renewal allows.
//
// That period is the ttl, counted from when the renewal was sent, minus the possible drift between two clocks. Together
// with lease-kept, this puts the holder's interval inside the service's, provided that no clock drifts more than the
// holder assumes.
#include "invariants/by_node.h"
#include "invariants/coordination/coordination_view.h"

namespace invariants::lease_deadline {
namespace {

struct LeaseDeadline {
  struct Holder {
    facts::SessionId session;
    bool granted{};
    core::Map<std::uint64_t, core::LocalTime> asked;  // the expiry of each attempt that is not yet in the log
    core::LocalTime until{};
  };
  ByNode<Holder> holders;

  Ruling On(core::NodeId node, const facts::LeaseRequested& f) {
    constexpr __int128 kMillion = 1'000'000;
    Holder& holder = holders[node];
    if (holder.session != f.session) holder = {f.session, false, {}, {}};
    const __int128 lasts = f.ttl.count() * (kMillion - f.max_drift) / (kMillion + f.max_drift);
    holder.asked.emplace(f.attempt, f.at + core::Duration{static_cast<std::int64_t>(lasts)});
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::SessionRenewed& f) {
    Holder& holder = holders[f.session.node];
    const auto asked = holder.asked.find(f.attempt);
    if (holder.session != f.session || asked == holder.asked.end()) return Ruling::Noted();
    holder.until = asked->second;
    holder.asked.erase(holder.asked.begin(), asked);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::LockGranted& f) {
    Holder& holder = holders[f.session.node];
    if (holder.session == f.session) holder.granted = true;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::LeaseTrusted& f) {
    const Holder& holder = holders[node];
    if (holder.session != f.session || !holder.granted) {
      const char* const why = holder.session == f.session ? " was not granted the lock" : " is not its latest session";
      return Ruling::Broken(core::Texts(node, " acts as the holder, but ", f.session, why));
    }
    if (f.until <= holder.until) return Ruling::Fine();
    return Ruling::Broken(core::Texts(node, " counts on ", f.session, " until ", f.until,
                                      " on its clock; the lease is safe only until ", holder.until));
  }
};

void Tell(Story& story, std::chrono::milliseconds until) {
  story(3, facts::LeaseRequested{StoryId(3), 1, {}, std::chrono::seconds(1), 1'000});
  story(0, facts::SessionRenewed{1, StoryId(3), 1});
  story(0, facts::LockGranted{2, 0, StoryId(3), 2});
  story(3, facts::LeaseTrusted{StoryId(3), core::LocalTime{until}});
}
void Accepted(Story& story) { Tell(story, std::chrono::milliseconds(998)); }
void Rejected(Story& story) { Tell(story, std::chrono::milliseconds(999)); }
REGISTER_INVARIANT("lease-deadline", LeaseDeadline,
                   "a holder counts its lease from when it sent the last effective renewal, minus the clock drift",
                   "Gray & Cheriton, Leases, §5; Jepsen, etcd 3.4.3, §3.2", facts::LeaseRequested,
                   facts::SessionRenewed, facts::LockGranted, facts::LeaseTrusted);

}  // namespace
}  // namespace invariants::lease_deadline
