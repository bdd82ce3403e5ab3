// Clock resynchronised: the healed core knows the time again. During the closing phase, each of its nodes receives
// answers from a majority of all servers and claims a time. It has not withdrawn the claim at the end. clock-precision
// checks the width of each claim.
//
// During the storm, a node that reaches a majority of the servers must hear from a majority in time.
#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "invariants/liveness/linked.h"
#include "invariants/node_set.h"
#include "invariants/settle_time.h"
#include "protocols/core/facts/clock_facts.h"
#include "protocols/core/facts/promise_facts.h"
#include "protocols/core/quorum.h"
#include "protocols/core/text.h"

namespace invariants::clock_resynchronised {
namespace {

struct ClockResynchronised {
  static constexpr Traits kTraits = kOfHealedCore;
  using OptionalFacts = std::variant<facts::RecoveryPromised>;
  struct Lately {  // since the closing phase began
    NodeSet servers;
    std::uint32_t heard{};  // the size of `servers`
    bool knows{};
  };
  core::List<core::NodeId> core;
  ByNode<std::uint32_t> servers;
  ByNode<Lately> lately;
  facts::TimeToSettle settle;
  facts::RecoveryPromised promise;
  ByNode<ByNode<core::TrueTime>> last_heard;  // by node, then by server
  core::TrueTime alarm = kNever;

  Ruling On(core::NodeId /*nobody*/, const facts::RecoveryPromised& f) {
    promise = f;
    alarm = core::TrueTime{f.within};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*nobody*/, const facts::Health& health, const LogViews& /*logs*/, core::TrueTime now) {
    alarm = core.empty() ? now + promise.recovery : kNever;
    const core::TrueTime from = now - promise.within;
    for (std::uint32_t number = 0; number < health.members && core.empty(); ++number) {
      const core::NodeId node{number};
      std::uint32_t reached = 0, heard = 0;
      for (std::uint32_t server = 0; server < servers[node]; ++server) {
        reached += LinkedSince(health, node, core::NodeId{server}) < from ? 1 : 0;
        heard += last_heard[node][core::NodeId{server}] >= from ? 1 : 0;
      }
      if (reached < core::Majority(servers[node]) || heard >= core::Majority(servers[node])) continue;
      return Ruling::Broken(node, " has heard only ", heard, " of ", servers[node], " servers in ",
                            InMilliseconds(promise.within), ", although it reached ", reached, " all the time");
    }
    return Ruling::Noted();
  }

  Ruling On(core::NodeId, const facts::TimeToSettle& f) {
    settle = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::ClockStarted& f) {
    servers[node] = f.servers;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::TimeHeard& f, core::TrueTime now) {
    last_heard[node][f.server] = now;
    lately[node].heard += lately[node].servers.Insert(f.server);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::TimeClaimed&) {
    lately[node].knows = true;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::ClockUnsynchronised&) {
    lately[node].knows = false;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::InCore&) {
    core.push_back(node);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::Closing&) {
    lately = {};
    return Ruling::Noted();
  }
  std::vector<Ruling> AtEnd() {
    std::vector<Ruling> rulings;
    for (const core::NodeId node : core) rulings.push_back(Judge(node));
    return rulings;
  }

 private:
  Ruling Judge(core::NodeId node) {
    const Lately& last = lately[node];
    if (last.heard < core::Majority(servers[node]))
      return JudgeUnconverged(settle, core::Text(node) + ", which is up, has lately heard only " +
                                          std::to_string(last.heard) + " of " + std::to_string(servers[node]) +
                                          " servers");
    if (last.knows) return Ruling::Fine();
    return JudgeUnconverged(settle, core::Text(node) + ", which is up, ends without a recent claim to know the time");
  }
};

// One of three servers is down; n1 has answers from the other two.
void TellEnd(Story& story, bool takes_it_back) {
  story(1, facts::ClockStarted{3, 1'000, 500});
  story(1, facts::InCore{});
  story(1, facts::Closing{});
  for (const std::uint32_t server : {0u, 2u}) story(1, facts::TimeHeard{core::NodeId{server}, 1, {}});
  story(1, facts::TimeClaimed{});
  if (takes_it_back) story(1, facts::ClockUnsynchronised{});
  story.AtEnd();
}
void Accepted(Story& story) { TellEnd(story, false); }
void Rejected(Story& story) { TellEnd(story, true); }
REGISTER_INVARIANT("clock-resynchronised", ClockResynchronised,
                   "a node that reaches a majority of the servers hears from them, and is synchronised at the end",
                   "RFC 5905, §11.2.1 and §13, with a time bound", facts::ClockStarted, facts::TimeHeard,
                   facts::TimeClaimed, facts::ClockUnsynchronised, facts::InCore, facts::Closing, facts::TimeToSettle);

}  // namespace
}  // namespace invariants::clock_resynchronised
