// Bounded repeats: a node stops sending an update to a member that knows it, unless a fault keeps that from the sender.
// quiescence demands that only at the end, when no new updates arrive.
//
// Each receiver watches one repeated update at a time, so a fact costs no search. If a sender keeps repeating some
// updates, most repetitions are of those, and the receiver soon watches one of them.
#include <chrono>
#include <cstdint>
#include <utility>

#include "invariants/by_node.h"
#include "invariants/dissemination/updates.h"
#include "invariants/invariant.h"
#include "invariants/liveness/linked.h"
#include "protocols/core/facts/promise_facts.h"

namespace invariants::bounded_repeats {
namespace {

struct BoundedRepeats {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no update arrived twice";
  static constexpr std::uint32_t kOften = 4;

  struct Watch {
    facts::UpdateRepeated repeated;
    core::TrueTime first{}, last{};
    std::uint32_t times{};
  };
  facts::SpreadPromised promise;
  ByNode<Watch> watches;  // by receiver
  core::NodeId suspect{};
  core::TrueTime alarm = kNever;

  Ruling On(core::NodeId /*nobody*/, const facts::SpreadPromised& f) {
    promise = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdateRepeated& f, core::TrueTime now) {
    Watch& watch = watches[node];
    if (watch.times == 0 || now - watch.last > promise.recovery) watch = {f, now};
    if (watch.repeated.name != f.name || watch.repeated.from != f.from) return Ruling::Noted();
    watch.last = now;
    if (++watch.times < kOften || now - watch.first <= promise.within) return Ruling::Fine();
    suspect = node;
    alarm = now;
    return Ruling::Noted();
  }

  Ruling On(core::NodeId /*nobody*/, const facts::Health& health, const LogViews& /*logs*/, core::TrueTime /*now*/) {
    alarm = kNever;
    const auto [repeated, first, last, times] = std::exchange(watches[suspect], {});
    if (times < kOften || last - first <= WithSpans(promise.within, promise.per_span, health) ||
        health.MayAffectAnyNode() || LinkedSince(health, repeated.from, suspect) > first)
      return Ruling::Noted();
    return Ruling::Broken(core::Texts(repeated.from, " has sent ", suspect, " the known update ", Name(repeated.name),
                                      " ", times, " times in ", InMilliseconds(last - first),
                                      ", although no fault affected either; the bound is ",
                                      InMilliseconds(promise.within)))
        .With({.nodes = {repeated.from, suspect}});
  }
};

void RepeatEachSecond(Story& story, std::uint32_t times) {
  story(0, facts::SpreadPromised{std::chrono::seconds(1), std::chrono::seconds(3)});
  for (std::uint32_t second = 0; second < times; ++second) {
    story.At(std::chrono::seconds(second));
    story(1, facts::UpdateRepeated{{core::NodeId{0}, 1}, core::NodeId{0}});
  }
  story(0, AllHealthy(2));
}
void Accepted(Story& story) { RepeatEachSecond(story, 4); }
void Rejected(Story& story) { RepeatEachSecond(story, 5); }
REGISTER_INVARIANT("bounded-repeats", BoundedRepeats,
                   "while no fault affects two members, neither keeps sending the other an update that it knows",
                   "Aguilera, Chen & Toueg, Heartbeat (quiescent reliable communication), with a time bound",
                   facts::SpreadPromised, facts::UpdateRepeated);

}  // namespace
}  // namespace invariants::bounded_repeats
