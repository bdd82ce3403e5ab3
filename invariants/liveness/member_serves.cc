// Member serves: each healthy member serves the clients that ask it. A client that fails moves on to the next node, so
// every other rule of progress holds while one member never serves.
//
// Reads and writes count apart. A failure counts only if another member has served such a request since the previous
// one, so an election blames nobody. After a fault, the member first gets the time to catch up.
#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/witness_facts.h"

namespace invariants::member_serves {
namespace {

struct MemberServes {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no request was served";
  static constexpr std::uint32_t kFailures = 8;

  struct Request {
    core::NodeId target{};
    bool writes{};
  };
  struct Streak {
    core::TrueTime first{}, last{};
    std::uint32_t failures{};
    std::uint64_t served_before{};  // by all members, at the last failure
  };
  ByNode<Request> requests;               // by client
  ByNode<std::array<Streak, 2>> streaks;  // by member: of reads, of writes
  std::array<std::uint64_t, 2> served{};
  core::Duration recovery{};
  Request suspect;
  core::TrueTime alarm = core::TrueTime::max();

  Ruling On(core::NodeId /*nobody*/, const facts::EveryMemberServes& f) {
    recovery = f.recovery;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId client, const facts::Invoked& f) {
    requests[client] = {f.target, f.function == facts::Operation::kWrite};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId client, const facts::Returned& /*f*/) {
    StreakOf(requests[client]) = {.served_before = ++ServedLike(requests[client])};
    return Ruling::Fine();
  }
  Ruling On(core::NodeId client, const facts::Abandoned& f) {
    const Request& request = requests[client];
    Streak& streak = StreakOf(request);
    if (streak.served_before == ServedLike(request)) return Ruling::Noted();
    streak = {streak.failures == 0 ? f.at : streak.first, f.at, streak.failures + 1, ServedLike(request)};
    if (streak.failures < kFailures || streak.last - streak.first < kRecoveries * recovery) return Ruling::Noted();
    suspect = request;
    alarm = f.at;
    return Ruling::Noted();
  }

  Ruling On(core::NodeId /*nobody*/, const facts::Health& health, const LogViews& logs, core::TrueTime /*now*/) {
    alarm = core::TrueTime::max();
    const Streak streak = std::exchange(StreakOf(suspect), {});
    const bool is_healthy = health.is_calm && std::ranges::count(health.healthy, suspect.target) > 0;
    const bool has_caught_up =
        health.since == core::TrueTime{} ||
        (health.spread_within > core::Duration{} && streak.first >= health.since + health.spread_within);
    if (streak.failures < kFailures || !is_healthy || !has_caught_up || !logs.IsMember(suspect.target))
      return Ruling::Noted();
    return Ruling::Broken(suspect.target, " failed at least ", streak.failures, suspect.writes ? " writes" : " reads",
                          " in a row over ", streak.last - streak.first,
                          " without any fault, while other members served them")
        .With({.nodes = {suspect.target}});
  }

 private:
  static constexpr int kRecoveries = 3;  // a member may need some timeouts to join at the start

  Streak& StreakOf(const Request& request) { return streaks[request.target][request.writes ? 1 : 0]; }
  std::uint64_t& ServedLike(const Request& request) { return served[request.writes ? 1 : 0]; }
};

void FailAtSecondNode(Story& story, std::uint32_t times) {
  for (std::uint32_t i = 0; i < times; ++i) {
    story(2, facts::Invoked{.request = {}, .target = core::NodeId{0}});
    story(2, facts::Returned{});
    story(2, facts::Invoked{.request = {}, .target = core::NodeId{1}});
    story(2, facts::Abandoned{.request = {}, .at = core::TrueTime{std::chrono::seconds(i)}});
  }
  story(0, facts::Health{.healthy = {core::NodeId{0}, core::NodeId{1}}, .is_calm = true});
}
void Accepted(Story& story) { FailAtSecondNode(story, MemberServes::kFailures - 1); }
void Rejected(Story& story) { FailAtSecondNode(story, MemberServes::kFailures); }

REGISTER_INVARIANT("member-serves", MemberServes,
                   "without faults, no member keeps failing the requests that other members serve",
                   "Huang et al., Gray Failure (differential observability)", facts::EveryMemberServes, facts::Invoked,
                   facts::Returned, facts::Abandoned);

}  // namespace
}  // namespace invariants::member_serves
