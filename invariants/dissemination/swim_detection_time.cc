// Detection time: a member's view follows the truth within the time that its settings allow, whatever faults hit other
// members. swim-completeness demands that only at the end. For an observer that no fault affects:
// * A silent member is suspected within two rounds of probes, since the observer may just have passed it in the first.
// * A suspicion ends within its longest timeout.
// * A member that it reaches is seen alive again once the two have exchanged their views.
//
// A member is silent if it is down, or if no probe gets through to it and back, even with a helper.
#include <algorithm>
#include <chrono>
#include <cstdint>

#include "invariants/by_node.h"
#include "invariants/dissemination/member_view.h"
#include "invariants/invariant.h"
#include "invariants/liveness/linked.h"
#include "protocols/core/facts/member_facts.h"
#include "protocols/core/facts/promise_facts.h"

namespace invariants::swim_detection_time {
namespace {

using enum facts::MemberStatus;

// Since when no path of one or two links has led from one member to the other.
core::TrueTime UnreachableSince(const facts::Health& health, core::NodeId from, core::NodeId to) {
  const auto cut_since = [&](core::NodeId a, core::NodeId b) {
    return health.is_cut(a, b) ? health.link_since(a, b) : kNever;
  };
  core::TrueTime since = cut_since(from, to);
  for (std::uint32_t number = 0; number < health.members && since != kNever; ++number) {
    const core::NodeId helper{number};
    if (helper != from && helper != to)
      since = std::max(since, std::min(cut_since(from, helper), cut_since(helper, to)));
  }
  return since;
}

struct SwimDetectionTime {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no undisturbed member had a wrong view";

  struct Belief {
    MemberPlace place;
    core::TrueTime since{};
    core::TrueTime counted_from = kNever;  // the first look at which the member was silent, and believed alive
    std::uint64_t probes{};                // of the observer, at that look
  };
  struct Observer {
    ByNode<Belief> beliefs;
    std::uint64_t probes{};  // that have ended with an answer or an accusation
    core::TrueTime down_since = kNever;
  };
  facts::DetectionPromised promise;
  ByNode<Observer> observers;
  std::uint32_t looks{};
  core::TrueTime alarm = kNever;

  Ruling On(core::NodeId /*nobody*/, const facts::DetectionPromised& f) {
    promise = f;
    alarm = core::TrueTime{f.suspicion / kLooksPerSuspicion};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::ViewRecovered& /*f*/) {
    observers[node] = {};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::Crashed& /*f*/, core::TrueTime now) {
    observers[node].down_since = now;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::MemberAnswered& /*f*/) { return CountProbe(node); }
  Ruling On(core::NodeId node, const facts::MemberAccused& /*f*/) { return CountProbe(node); }
  Ruling On(core::NodeId node, const facts::MemberSeen& f, core::TrueTime now) {
    observers[node].beliefs[f.member] = {PlaceOf(f), now};
    return Ruling::Noted();
  }

  Ruling On(core::NodeId /*nobody*/, const facts::Health& health, const LogViews& /*logs*/, core::TrueTime now) {
    alarm = now + promise.suspicion / kLooksPerSuspicion;
    observers.values.resize(std::max<std::size_t>(observers.values.size(), health.members));
    std::uint32_t judged = 0;
    const std::uint32_t step = (health.members - 1) / kMostObservers + 1;
    for (std::uint32_t node = looks++ % step; node < health.members; node += step) {
      if (health.undisturbed_since(core::NodeId{node}) > now) continue;
      for (std::uint32_t member = 0; member < health.members; ++member) {
        if (member == node) continue;
        Ruling ruling = Judge(core::NodeId{node}, core::NodeId{member}, health, now);
        if (ruling.broken()) return ruling;
        judged += ruling.judged();
      }
    }
    return Ruling::Fine(judged);
  }

 private:
  static constexpr int kLooksPerSuspicion = 2;
  static constexpr std::uint32_t kMostObservers = 64;  // in one look, which takes cubic time in a partition

  Ruling CountProbe(core::NodeId node) {
    ++observers[node].probes;
    return Ruling::Noted();
  }

  Ruling Judge(core::NodeId node, core::NodeId member, const facts::Health& health, core::TrueTime now) {
    Belief& belief = observers[node].beliefs[member];
    const core::TrueTime since = std::max(belief.since, health.undisturbed_since(node));
    if (belief.place.second == kAlive) return JudgeAlive(node, member, belief, since, health, now);
    if (belief.place.second == kSuspect && now - since > promise.suspicion) {
      return Ruling::Broken(node, " has suspected ", member, " for ", InMilliseconds(now - since),
                            " without any fault of its own; the bound is ", InMilliseconds(promise.suspicion));
    }
    const core::TrueTime linked = std::max(since, LinkedSince(health, node, member));
    if (linked > now) return Ruling::Noted();
    if (now - linked <= promise.exchange) return Ruling::Fine();
    return Ruling::Broken(core::Texts(node, " still believes that ", member, " is ", Name(belief.place),
                                      ", although it has reached that member for ", InMilliseconds(now - linked),
                                      "; the bound is ", InMilliseconds(promise.exchange)))
        .With({.nodes = {node, member}});
  }

  // The time of a probe depends on the observer's health, so its probes are counted too.
  Ruling JudgeAlive(core::NodeId node, core::NodeId member, Belief& belief, core::TrueTime since,
                    const facts::Health& health, core::TrueTime now) {
    const core::TrueTime silent =
        std::max(since, std::min({observers[member].down_since, UnreachableSince(health, node, member),
                                  UnreachableSince(health, member, node)}));
    if (silent > now) return Ruling::Noted();
    if (belief.counted_from == kNever || belief.counted_from < silent) {
      belief.counted_from = now;
      belief.probes = observers[node].probes;
    }
    const std::uint64_t probes = observers[node].probes - belief.probes;
    const std::uint32_t allowed = 2 * health.members;
    if (probes <= allowed && now - silent <= promise.probe * allowed) return Ruling::Fine();
    return Ruling::Broken(node, " still believes that ", member, " is alive, although that member has been silent for ",
                          InMilliseconds(now - silent), ", and ", node, " has made at least ", probes,
                          " probes; the bounds are ", InMilliseconds(promise.probe * allowed), " and ", allowed);
  }
};

// A probe takes at most a second.
void MissCrashFor(Story& story, int seconds) {
  using std::chrono_literals::operator""s;
  story(0, facts::DetectionPromised{1s, 2s, 3s});
  story(1, facts::Crashed{});
  story.At(std::chrono::seconds(seconds));
  story(0, AllHealthy(2));
}
void Accepted(Story& story) { MissCrashFor(story, 4); }
void Rejected(Story& story) { MissCrashFor(story, 5); }
REGISTER_INVARIANT("swim-detection-time", SwimDetectionTime,
                   "an undisturbed member sees a silent member as dead, and a reachable one as alive, in time",
                   "Das, Gupta & Motivala, SWIM, §4.3 (time-bounded completeness) and §4.2", facts::DetectionPromised,
                   facts::ViewRecovered, facts::Crashed, facts::MemberAnswered, facts::MemberAccused,
                   facts::MemberSeen);

}  // namespace
}  // namespace invariants::swim_detection_time
