// Live session kept: without faults, a node renews or closes its session, so the service never has to expire it. An
// expiry is safe, but takes the lock from a working holder, or makes the next one wait for a whole lease.
#include <chrono>
#include <cstdint>
#include <optional>
#include <utility>

#include "invariants/by_node.h"
#include "invariants/coordination/coordination_view.h"

namespace invariants::live_session_kept {
namespace {

struct LiveSessionKept {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no session ended";
  static constexpr int kLeastAnswers = 8;       // in a lease; a shorter one may run out by chance
  static constexpr std::uint32_t kExcused = 1;  // the service may hold an election of its own

  facts::PromptnessPromised promise;
  Revisions revisions;
  ByNode<std::optional<facts::LeaseRequested>> latest;  // since the node started
  std::optional<facts::LeaseRequested> expired;
  std::uint32_t lost{};
  core::TrueTime alarm = kNever;

  Ruling On(core::NodeId /*nobody*/, const facts::PromptnessPromised& f) {
    promise = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::LeaseRequested& f) {
    latest[node] = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::Crashed& /*f*/) {
    latest[node].reset();
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*replica*/, const facts::SessionEnded& f, core::TrueTime now) {
    if (!revisions.IsNew(f.revision)) return Ruling::Noted();
    if (!f.expired) return Ruling::Fine();
    const std::optional<facts::LeaseRequested>& own = latest[f.session.node];
    if (!own || own->session != f.session || own->ttl < kLeastAnswers * promise.answer) return Ruling::Noted();
    expired = own;
    alarm = now;
    return Ruling::Noted();
  }

  Ruling On(core::NodeId /*nobody*/, const facts::Health& health, const LogViews& /*logs*/, core::TrueTime now) {
    alarm = kNever;
    const std::optional<facts::LeaseRequested> lease = std::exchange(expired, std::nullopt);
    const bool is_calm = health.is_calm && !health.MayAffectAnyNode();
    if (!lease || !is_calm || now - QuietSince(health) < lease->ttl + promise.recovery || ++lost <= kExcused)
      return Ruling::Noted();
    return Ruling::Broken("the session ", lease->session, " of ", lease->session.node, " has expired after ",
                          InMilliseconds(now - health.since), " without any fault; it is the second such session");
  }
};

void EndTwoSessions(Story& story, std::optional<std::uint64_t> expired) {
  using std::chrono_literals::operator""s;
  story(0, facts::PromptnessPromised{1s, std::chrono::milliseconds(10)});
  story.At(2s);
  for (const std::uint64_t number : {1, 2}) {
    story(1, facts::LeaseRequested{.session = StoryId(1, number), .ttl = 1s});
    story(0, facts::SessionEnded{number, StoryId(1, number), expired});
    story(0, AllHealthy(2));
  }
}
void Accepted(Story& story) { EndTwoSessions(story, std::nullopt); }
void Rejected(Story& story) { EndTwoSessions(story, 1); }
REGISTER_INVARIANT("live-session-kept", LiveSessionKept, "without faults, the sessions of running nodes do not expire",
                   "Burrows, The Chubby lock service, §2.8 (KeepAlives)", facts::PromptnessPromised,
                   facts::LeaseRequested, facts::SessionEnded, facts::Crashed);

}  // namespace
}  // namespace invariants::live_session_kept
