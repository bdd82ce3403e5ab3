// Minority serves: a healthy member answers the clients that reach it, on either side of a partition. `majority-serves`
// judges only the majority's side, and `member-serves` only the time without faults.
//
// One request may be unlucky, and one slow sync delays all concurrent requests. So it takes several failures at the
// member, one after the other, while no fault begins or ends. Reads and writes count apart.
#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <utility>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "invariants/liveness/linked.h"
#include "protocols/core/facts/export_facts.h"
#include "protocols/core/facts/promise_facts.h"

namespace invariants::minority_serves {
namespace {

struct MinorityServes {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no request was served";
  static constexpr std::uint32_t kFailures = 3;
  using OptionalFacts = facts::OfCallers;

  struct Request {
    core::NodeId target{};
    bool writes{};
    core::TrueTime sent{};
  };
  struct Streak {
    core::TrueTime first_sent{}, last_failed{};
    core::List<core::NodeId> clients{};  // one for each failure
  };
  ByNode<Request> requests;               // by client
  ByNode<std::array<Streak, 2>> streaks;  // by member: of reads, of writes
  Request suspect;
  core::TrueTime alarm = core::TrueTime::max();

  static Ruling On(core::NodeId /*nobody*/, const facts::MinorityServes& /*f*/) { return Ruling::Noted(); }
  Ruling On(core::NodeId client, const facts::Invoked& f) {
    requests[client] = {f.target, f.function == facts::Operation::kWrite, f.at};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId client, const facts::Returned& /*f*/) {
    StreakOf(requests[client]).clients.clear();
    return Ruling::Fine();
  }
  Ruling On(core::NodeId client, const facts::Abandoned& f) {
    const Request& request = requests[client];
    Streak& streak = StreakOf(request);
    if (request.sent < streak.last_failed) return Ruling::Noted();
    if (streak.clients.empty()) streak.first_sent = request.sent;
    streak.last_failed = f.at;
    streak.clients.push_back(client);
    if (streak.clients.size() < kFailures) return Ruling::Noted();
    suspect = request;
    alarm = f.at;
    return Ruling::Noted();
  }

  Ruling On(core::NodeId /*nobody*/, const facts::Health& health, const LogViews& /*logs*/, core::TrueTime /*now*/) {
    alarm = core::TrueTime::max();
    const Streak streak = std::exchange(StreakOf(suspect), {});
    if (streak.clients.size() < kFailures || streak.first_sent <= health.since) return Ruling::Noted();
    const core::NodeId member = suspect.target;
    const core::List<core::NodeId> undisturbed = health.undisturbed();
    const auto is_owed = [&](core::NodeId client) {
      return std::ranges::binary_search(undisturbed, client) && !health.is_cut(client, member) &&
             !health.is_cut(member, client) && health.lost_at(client, member) < streak.first_sent;
    };
    if (!std::ranges::binary_search(undisturbed, member) || !std::ranges::all_of(streak.clients, is_owed))
      return Ruling::Noted();
    return Ruling::Broken(member, " failed ", kFailures, suspect.writes ? " writes" : " reads", " in a row over ",
                          streak.last_failed - streak.first_sent,
                          ", although it was healthy, its clients reached it, and it needs no other member")
        .With({.nodes = {member}});
  }

 private:
  Streak& StreakOf(const Request& request) { return streaks[request.target][request.writes ? 1 : 0]; }
};

// The client, endpoint 2, is served by n0 and then fails at n1. One link to n1 is cut.
void FailAtSecondNode(Story& story, core::NodeId cut_from_second) {
  constexpr core::NodeId kSecond{1};
  story(2, facts::Invoked{.request = {}, .target = core::NodeId{0}});
  story(2, facts::Returned{});
  for (std::uint32_t i = 1; i <= MinorityServes::kFailures; ++i) {
    story(2, facts::Invoked{.request = {}, .target = kSecond, .at = core::TrueTime{std::chrono::seconds(i)}});
    story(2, facts::Abandoned{.request = {}, .at = core::TrueTime{std::chrono::seconds(i + 1)}});
  }
  facts::Health health;
  health.undisturbed = [] { return core::List<core::NodeId>{core::NodeId{0}, core::NodeId{1}, core::NodeId{2}}; };
  health.is_cut = [=](core::NodeId from, core::NodeId to) { return from == cut_from_second && to == kSecond; };
  story(0, health);
}
void Accepted(Story& story) { FailAtSecondNode(story, core::NodeId{2}); }
void Rejected(Story& story) { FailAtSecondNode(story, core::NodeId{0}); }

REGISTER_INVARIANT("minority-serves", MinorityServes,
                   "a healthy member answers the clients that reach it, on either side of a partition",
                   "Gilbert & Lynch, Brewer's Conjecture (availability)", facts::MinorityServes);

}  // namespace
}  // namespace invariants::minority_serves
