// Member serves: each healthy member serves the clients that ask it. A client that fails moves on to the next node, so
// every other rule of progress holds while one member never serves.
//
// Reads and writes count apart. A failure counts only if another member has served such a request since the previous
// one, so an election blames nobody. After a fault has begun or ended, the member first gets the time to catch up. A
// snapshot shows that it still does, and member-catches-up bounds that.
#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <variant>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "invariants/liveness/linked.h"
#include "protocols/core/facts/export_facts.h"
#include "protocols/core/facts/promise_facts.h"

namespace invariants::member_serves {
namespace {

struct MemberServes {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no request was served";
  static constexpr std::uint32_t kFailures = 8;
  using OptionalFacts = core::JoinVariants<facts::OfCallers, std::variant<facts::SnapshotRestored>>;

  struct Request {
    core::NodeId target{};
    bool writes{};
    core::TrueTime sent{};
  };
  struct Streak {
    core::TrueTime first_sent{}, first{}, last{};
    std::uint64_t served_before{};       // by all members, at the last failure
    core::List<core::NodeId> clients{};  // one for each failure
  };
  ByNode<Request> requests;               // by client
  ByNode<std::array<Streak, 2>> streaks;  // by member: of reads, of writes
  std::array<std::uint64_t, 2> served{};
  core::Duration recovery{};
  std::uint32_t unlucky{};  // so many failures, and as many recovery timeouts, may be due to lost packets
  Request suspect;
  core::TrueTime alarm = core::TrueTime::max();

  Ruling On(core::NodeId /*nobody*/, const facts::EveryMemberServes& f) {
    recovery = f.recovery;
    unlucky = f.attempts - 1;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId client, const facts::Invoked& f) {
    requests[client] = {f.target, f.function == facts::Operation::kWrite, f.at};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId member, const facts::SnapshotRestored& /*f*/) {
    streaks[member] = {};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId client, const facts::Returned& /*f*/) {
    Streak& streak = StreakOf(requests[client]);
    streak.clients.clear();
    streak.served_before = ++ServedLike(requests[client]);
    return Ruling::Fine();
  }
  Ruling On(core::NodeId client, const facts::Abandoned& f) {
    const Request& request = requests[client];
    Streak& streak = StreakOf(request);
    if (streak.served_before == ServedLike(request)) return Ruling::Noted();
    if (streak.clients.empty()) {
      streak.first_sent = request.sent;
      streak.first = f.at;
    }
    streak.last = f.at;
    streak.served_before = ServedLike(request);
    streak.clients.push_back(client);
    if (streak.clients.size() < kFailures + unlucky || streak.last - streak.first < (kRecoveries + unlucky) * recovery)
      return Ruling::Noted();
    suspect = request;
    alarm = f.at;
    return Ruling::Noted();
  }

  Ruling On(core::NodeId /*nobody*/, const facts::Health& health, const LogViews& logs, core::TrueTime /*now*/) {
    alarm = core::TrueTime::max();
    const Streak streak = std::exchange(StreakOf(suspect), {});
    const auto is_linked = [&](core::NodeId client) {
      return LinkedSince(health, client, suspect.target) <= streak.first_sent;
    };
    const bool is_healthy = std::ranges::count(health.healthy, suspect.target) > 0 &&
                            (health.is_calm || std::ranges::all_of(streak.clients, is_linked));
    const bool has_caught_up =
        health.since == core::TrueTime{} ||
        (health.spread_within > core::Duration{} && streak.first >= health.since + health.spread_within);
    if (streak.clients.size() < kFailures || !is_healthy || !has_caught_up || !logs.IsMember(suspect.target))
      return Ruling::Noted();
    return Ruling::Broken(suspect.target, " failed at least ", streak.clients.size(),
                          suspect.writes ? " writes" : " reads", " in a row over ", streak.last - streak.first,
                          " while it was healthy, and other members served them")
        .With({.nodes = {suspect.target}});
  }

 private:
  static constexpr std::uint32_t kRecoveries = 3;  // a member may need some timeouts to join at the start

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
                   "no healthy member keeps failing the requests that other members serve",
                   "Huang et al., Gray Failure (differential observability)", facts::EveryMemberServes);

}  // namespace
}  // namespace invariants::member_serves
