// Unit tests of one SWIM member: its messages, views and durable state, step by step. swim_storm_test.cc runs whole
// clusters.
#include "protocols/dissemination/swim.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <variant>
#include <vector>

#include "protocols/core/chooser.h"
#include "protocols/core/facts/member_facts.h"
#include "protocols/core/text.h"
#include "tests/harness/merge_laws.h"
#include "tests/harness/typed.h"

namespace swim::swim_test {
namespace {

using namespace std::chrono_literals;
using enum facts::MemberStatus;

constexpr NodeId kSelf{0}, kOne{1}, kTwo{2}, kThree{3};

// --- settings ------------------------------------------------------------------------------------------

TEST(SwimConfig, FixedPointLogarithmsMatchKnownValues) {
  for (int bit = 0; bit < 32; ++bit)
    EXPECT_EQ(Log2(std::uint32_t{1} << bit), static_cast<std::uint64_t>(bit) * swim::kOne);
  EXPECT_EQ(Log2(3), 103'872u);  // 1.58496 in 65536ths
  EXPECT_EQ(Log10(10), swim::kOne);
  EXPECT_NEAR(static_cast<int>(Log10(1'000)), static_cast<int>(3 * swim::kOne), 2);
  EXPECT_NEAR(static_cast<int>(Log10(50)), 111'344, 2);
}

RC_GTEST_PROP(SwimConfig, ALogarithmGrowsAndTurnsProductsIntoSums, ()) {
  const auto a = *rc::gen::inRange<std::uint32_t>(1, 65'536), b = *rc::gen::inRange<std::uint32_t>(1, 65'536);
  const std::uint64_t sum = Log2(a) + Log2(b);
  RC_ASSERT(Log2(a * b) >= sum && Log2(a * b) <= sum + 2);
  RC_ASSERT(Log2(a) <= Log2(a + 1));
}

TEST(SwimConfig, SuspicionTimeoutShrinksWithMoreAccusers) {
  Config config;
  config.nodes = 5;
  EXPECT_EQ(config.LeastSuspicion(), 480ms) << "four periods, in a small cluster";
  EXPECT_EQ(config.SuspicionOf(1), 2'880ms);
  EXPECT_EQ(config.SuspicionOf(2), 1'680ms) << "one of three has confirmed it: log 2 / log 4";
  EXPECT_GT(config.SuspicionOf(2), config.SuspicionOf(3));
  EXPECT_EQ(config.SuspicionOf(4), config.LeastSuspicion());
  EXPECT_EQ(config.SuspicionOf(99), config.LeastSuspicion());
  EXPECT_EQ(config.SuspicionOf(0), config.LongestSuspicion()) << "a suspicion from a table has no accusers";
  for (config.nodes = 2; config.nodes < 5; ++config.nodes)
    EXPECT_EQ(config.SuspicionOf(1), config.LeastSuspicion())
        << "too few members to confirm a suspicion: " << config.nodes;
  config.nodes = 1'000;
  EXPECT_NEAR(static_cast<int>(config.LeastSuspicion() / 1us), 1'440'000, 50);
}

TEST(SwimConfig, LargeClustersRetransmitMoreAndExchangeTablesLessOften) {
  Config config;
  const auto at = [&](std::uint32_t nodes) {
    config.nodes = nodes;
    return std::pair(config.MostTransmissions(), config.PushPullInterval().min);
  };
  EXPECT_EQ(at(5), std::pair(4u, core::Duration(400ms)));
  EXPECT_EQ(at(32), std::pair(8u, core::Duration(400ms)));
  EXPECT_EQ(at(33), std::pair(8u, core::Duration(800ms)));
  EXPECT_EQ(at(1'000), std::pair(16u, core::Duration(2'400ms)));
}

// --- views ---------------------------------------------------------------------------------------------

constexpr std::size_t kMost = 2;
struct Belief {
  View view;
  void Join(const Belief& other) {
    view.Take({kOne, other.view.incarnation, other.view.status, other.view.accusers}, kMost);
  }
  bool Covers(const Belief& other) const {
    Belief joined = *this;
    joined.Join(other);
    return joined == *this;
  }
  bool operator==(const Belief&) const = default;
};

RC_GTEST_PROP(SwimView, ObeysTheMergeLaws, ()) {
  const auto belief = [] {
    Belief made;
    const auto status = static_cast<Status>(*rc::gen::inRange(0, 4));
    const auto accusers = *rc::gen::container<std::vector<int>>(rc::gen::inRange(2, 7));
    Claim claim{kOne, {*rc::gen::inRange<std::uint64_t>(0, 3)}, status, {}};
    for (const int accuser : accusers) claim.accusers.push_back(NodeId{static_cast<std::uint32_t>(accuser)});
    made.view.Take(claim, kMost);
    return made;
  };
  harness::ExpectMergeLaws(belief(), belief(), belief());
  RC_ASSERT(!testing::Test::HasFailure());
}

// SWIM, §4.2, line by line.
TEST(SwimView, ClaimsOverrideEachOtherAsInThePaper) {
  const auto stands = [](Incarnation i, Status now, Incarnation j, Status before) {
    View view{j, before, {}, {}};
    return view.Take({kOne, i, now, {}}, kMost) == News::kChanged;
  };
  for (const std::uint64_t j : {1, 2, 3}) {
    EXPECT_EQ(stands({2}, kAlive, {j}, kAlive), 2 > j);
    EXPECT_EQ(stands({2}, kAlive, {j}, kSuspect), 2 > j);
    EXPECT_EQ(stands({2}, kSuspect, {j}, kSuspect), 2 > j);
    EXPECT_EQ(stands({2}, kSuspect, {j}, kAlive), 2 >= j);
    EXPECT_EQ(stands({2}, kDead, {j}, kAlive), 2 >= j) << "unlike in the paper, a dead member can return";
    EXPECT_EQ(stands({2}, kDead, {j}, kSuspect), 2 >= j);
    EXPECT_EQ(stands({2}, kAlive, {j}, kDead), 2 > j);
    EXPECT_EQ(stands({2}, kDead, {j}, kLeft), 2 > j) << "a member that has left need not be declared dead";
  }
}

TEST(SwimView, AnotherAccuserConfirmsASuspicion) {
  View view;
  EXPECT_EQ(view.Take({kOne, {}, kSuspect, {kTwo}}, kMost), News::kChanged);
  EXPECT_EQ(view.Take({kOne, {}, kSuspect, {kTwo}}, kMost), News::kNone) << "the same accuser again";
  EXPECT_EQ(view.Take({kOne, {}, kSuspect, {kThree}}, kMost), News::kConfirmed);
  EXPECT_EQ(view.Take({kOne, {}, kSuspect, {NodeId{4}}}, kMost), News::kNone) << "the list of accusers is full";
  EXPECT_EQ(view.Take({kOne, {1}, kSuspect, {kTwo}}, kMost), News::kChanged);
  EXPECT_EQ(view.accusers.size(), 1u) << "a new incarnation resets the accusers";
}

// --- rumours -------------------------------------------------------------------------------------------

TEST(SwimRumours, LeastSentRumourGoesFirstUpToTheTransmissionLimit) {
  Rumours rumours;
  using Members = core::List<NodeId>;
  rumours.Add(kOne);
  rumours.Add(kTwo);
  EXPECT_EQ(rumours.Take(kSelf, 1, 3), Members{kOne});
  EXPECT_EQ(rumours.Take(kSelf, 1, 3), Members{kTwo});
  EXPECT_EQ(rumours.Take(kSelf, 8, 3), (Members{kOne, kTwo}));
  rumours.Add(kThree);
  EXPECT_EQ(rumours.Take(kSelf, 1, 3), Members{kThree}) << "a new rumour goes first";
  rumours.Add(kTwo);
  EXPECT_EQ(rumours.Take(kSelf, 2, 3), (Members{kTwo, kThree})) << "a new rumour about a member resets its count";
  EXPECT_EQ(rumours.Take(kSelf, 8, 3), (Members{kTwo, kOne, kThree}));
  EXPECT_EQ(rumours.Take(kSelf, 8, 3), Members{kTwo});
  EXPECT_TRUE(rumours.empty());
  rumours.Add(kOne);
  EXPECT_TRUE(rumours.Take(kOne, 8, 3).empty()) << "a rumour is not sent to the member that it concerns";
}

// --- one member -----------------------------------------------------------------------------------------

// A single member. The test acts as its network, disk and clock.
struct Bench final : core::Clocks {
  Config config;
  Node node;
  harness::Outputs<Node> effects;  // of the last step
  std::vector<Node::Record> journal;
  std::vector<std::pair<Node::Timer, core::Between>> armed;
  core::LocalTime now{};
  core::Seeded chooser{1};
  std::uint64_t draws = 0;

  explicit Bench(std::uint32_t nodes = 5) {
    config.nodes = nodes;
    config.probe_interval = {100ms, 100ms};
    Start();
  }
  core::LocalTime Local() const override { return now; }
  core::WallTime Wall() const override { return {}; }
  core::WallInterval WallBounds() const override { return {}; }

  template <class F>
  void Step(F&& step) {
    effects = {};
    const core::NodeContext node_context{kSelf, this, &chooser, &draws};
    effects.Collect(node_context, config, step);
    for (const auto& record : effects.written) journal.push_back(record);
    for (const auto& change : effects.timers) {
      std::erase_if(armed, [&](const auto& timer) { return timer.first == change.timer; });
      if (change.after) armed.emplace_back(change.timer, *change.after);
    }
  }
  void Start() {
    Step([this](auto& env) { node.Start(env); });
  }
  void Restart() {
    node = {};
    armed.clear();
    for (const auto& record : journal) std::visit([this](const auto& r) { node.Replay(r); }, record);
    Start();
  }
  template <class M>
  void Hear(NodeId from, const M& message) {
    Step([&](auto& env) { node.On(from, message, env); });
  }
  void Hear(NodeId member, Incarnation incarnation, Status status, core::List<NodeId> accusers = {}) {
    Hear(kThree, Gossip{{{member, incarnation, status, std::move(accusers)}}});
  }
  // Advances the clock by the timer's duration, and fires the timer.
  void Expire(Alarm alarm, NodeId member = {}) {
    const auto after = After(alarm, member);
    ASSERT_TRUE(after) << core::Text(alarm) << " is not armed";
    now += after->max;
    Step([&](auto& env) {
      std::erase_if(armed, [&](const auto& timer) { return timer.first == Node::Timer{alarm, member}; });
      node.On(Node::Timer{alarm, member}, env);
    });
  }
  std::optional<core::Between> After(Alarm alarm, NodeId member = {}) const {
    for (const auto& [timer, after] : armed) {
      if (timer == Node::Timer{alarm, member}) return after;
    }
    return std::nullopt;
  }
  // The messages of type M that the last step sent.
  template <class M>
  std::vector<std::pair<NodeId, M>> Sent() const {
    std::vector<std::pair<NodeId, M>> sent;
    for (const auto& [to, message] : effects.sent) {
      if (const auto* m = std::get_if<M>(&message)) sent.emplace_back(to, *m);
    }
    return sent;
  }
  template <class F>
  std::size_t Announced() const {
    return static_cast<std::size_t>(std::count_if(effects.announced.begin(), effects.announced.end(),
                                                  [](const auto& f) { return std::holds_alternative<F>(f); }));
  }
  const View& Of(NodeId member) const { return node.views[Number(member)]; }
  Incarnation Own() const { return Of(kSelf).incarnation; }
  // Starts a probe, and returns its target and id.
  std::pair<NodeId, ProbeId> Probe() {
    Expire(Alarm::kProbe);
    const auto pings = Sent<Ping>();
    EXPECT_EQ(pings.size(), 1u);
    return {pings.at(0).first, pings.at(0).second.probe};
  }
};

TEST(Swim, AckEndsTheProbe) {
  Bench bench;
  const auto [target, probe] = bench.Probe();
  EXPECT_TRUE(bench.After(Alarm::kTimeout));
  bench.Hear(target, Ack{probe, std::nullopt, {}});
  EXPECT_EQ(bench.Announced<facts::MemberAnswered>(), 1u);
  EXPECT_FALSE(bench.After(Alarm::kTimeout));
  bench.Probe();
  EXPECT_EQ(bench.Announced<facts::MemberAccused>(), 0u);
}

TEST(Swim, ProbesIndirectlyBeforeSuspecting) {
  Bench bench;
  const auto [target, probe] = bench.Probe();
  bench.Expire(Alarm::kTimeout);
  const auto asked = bench.Sent<PingReq>();
  ASSERT_EQ(asked.size(), 3u);
  std::set<NodeId> helpers;
  for (const auto& [helper, request] : asked) {
    EXPECT_EQ(request.target, target);
    EXPECT_EQ(request.probe, probe);
    EXPECT_NE(helper, target);
    EXPECT_NE(helper, kSelf);
    helpers.insert(helper);
  }
  EXPECT_EQ(helpers.size(), 3u) << "the helpers are distinct";
  EXPECT_EQ(bench.Of(target).status, kAlive);
  bench.Probe();
  EXPECT_EQ(bench.Announced<facts::MemberAccused>(), 1u);
  EXPECT_EQ(bench.Of(target).status, kSuspect);
  EXPECT_EQ(bench.Of(target).accusers, core::List<NodeId>{kSelf});
}

TEST(Swim, IndirectAckPreventsSuspicion) {
  Bench bench;
  const auto [target, probe] = bench.Probe();
  bench.Expire(Alarm::kTimeout);
  bench.Hear(bench.Sent<PingReq>().at(0).first, Ack{probe, std::nullopt, {}});
  bench.Probe();
  EXPECT_EQ(bench.Announced<facts::MemberAccused>(), 0u);
}

TEST(Swim, IgnoresAcksOfOtherProbes) {
  Bench bench;
  const auto [target, probe] = bench.Probe();
  bench.Hear(target, Ack{{probe.incarnation, probe.number + 1}, std::nullopt, {}});
  bench.Hear(target, Ack{{probe.incarnation + 1, probe.number}, std::nullopt, {}});
  bench.Hear(target == kOne ? kTwo : kOne, Ack{probe, std::nullopt, {}});  // from a member that was not probed
  EXPECT_EQ(bench.Announced<facts::MemberAnswered>(), 0u);
  bench.Probe();
  EXPECT_EQ(bench.Announced<facts::MemberAccused>(), 1u);
}

// An ack that was in flight when the prober crashed does not show that its sender is still alive.
TEST(Swim, IgnoresAcksOfProbesFromBeforeARestart) {
  Bench bench(2);
  const auto [target, probe] = bench.Probe();
  bench.Restart();
  const auto again = bench.Probe();
  EXPECT_EQ(again.first, target);
  EXPECT_EQ(again.second.number, probe.number);
  bench.Hear(target, Ack{probe, std::nullopt, {}});
  EXPECT_EQ(bench.Announced<facts::MemberAnswered>(), 0u);
}

TEST(Swim, TargetThatRaisedItsIncarnationDuringTheProbeIsNotSuspected) {
  Bench bench;
  const auto [target, probe] = bench.Probe();
  bench.Hear(target, {1}, kAlive);
  bench.Probe();
  EXPECT_EQ(bench.Announced<facts::MemberAccused>(), 0u);
  EXPECT_EQ(bench.Of(target).status, kAlive);
}

// With more live peers, a member may come first in one round and last in the next.
TEST(Swim, OnlyLivePeerIsProbedEveryPeriod) {
  Bench bench(10);
  for (std::uint32_t member = 2; member < 10; ++member) bench.Hear(NodeId{member}, {}, kDead);
  for (int i = 0; i < 100; ++i) {
    const auto [target, probe] = bench.Probe();
    EXPECT_EQ(target, kOne);
    bench.Hear(target, Ack{probe, std::nullopt, {}});
  }
}

// An independent draw for each probe would sometimes skip a member for a long time. With one fixed order, all members
// would probe the same target at the same time (SWIM, §4.3).
TEST(Swim, EachMemberIsProbedOncePerRoundInVaryingOrder) {
  constexpr std::uint32_t kNodes = 10;
  Bench bench(kNodes);
  std::set<std::vector<NodeId>> rounds;
  for (int round = 0; round < 20; ++round) {
    std::vector<NodeId> order;
    for (std::uint32_t turn = 1; turn < kNodes; ++turn) {
      const auto [target, probe] = bench.Probe();
      bench.Hear(target, Ack{probe, std::nullopt, {}});
      order.push_back(target);
    }
    EXPECT_EQ(std::set<NodeId>(order.begin(), order.end()).size(), kNodes - 1);
    rounds.insert(order);
  }
  EXPECT_GT(rounds.size(), 15u);
}

TEST(Swim, SuspectsAreProbedAndTheDeadAreNot) {
  Bench bench;
  for (const NodeId member : {kOne, kTwo}) bench.Hear(member, {}, kDead);
  bench.Hear(NodeId{4}, {}, kLeft);
  bench.Hear(kThree, {}, kSuspect, {kTwo});
  for (int i = 0; i < 10; ++i) {
    const auto [target, probe] = bench.Probe();
    EXPECT_EQ(target, kThree);
    bench.Hear(target, Ack{probe, std::nullopt, {}});
  }
  bench.Hear(kThree, {}, kDead);
  bench.Expire(Alarm::kProbe);
  EXPECT_TRUE(bench.effects.sent.empty()) << "no member is left to probe";
  EXPECT_TRUE(bench.After(Alarm::kProbe)) << "the timer stays armed, because a member may return";
}

TEST(Swim, SuspectIsDeclaredDeadAfterTheTimeout) {
  Bench bench;
  bench.Hear(kOne, {}, kSuspect, {kTwo});
  EXPECT_EQ(bench.After(Alarm::kSuspicion, kOne)->min, bench.config.LongestSuspicion());
  bench.Expire(Alarm::kSuspicion, kOne);
  EXPECT_EQ(bench.Announced<facts::MemberDeclaredDead>(), 1u);
  EXPECT_EQ(bench.Of(kOne).status, kDead);
}

TEST(Swim, ConfirmationShortensTheTimeoutFromTheStartOfTheSuspicion) {
  Bench bench(6);
  bench.Hear(kOne, {}, kSuspect, {kTwo});
  bench.now += 100ms;
  bench.Hear(kOne, {}, kSuspect, {kThree});
  EXPECT_EQ(bench.After(Alarm::kSuspicion, kOne)->min, bench.config.SuspicionOf(2) - 100ms);
  bench.now += 100ms;
  bench.Hear(kOne, {}, kSuspect, {NodeId{4}, NodeId{5}});
  EXPECT_EQ(bench.After(Alarm::kSuspicion, kOne)->min, bench.config.LeastSuspicion() - 200ms);
  bench.Hear(kOne, {1}, kAlive);
  EXPECT_FALSE(bench.After(Alarm::kSuspicion, kOne)) << "the suspect has refuted the suspicion";
  bench.now += 5s;
  bench.Hear(kOne, {1}, kSuspect, {kTwo});
  EXPECT_EQ(bench.After(Alarm::kSuspicion, kOne)->min, bench.config.LongestSuspicion())
      << "a new suspicion gets the full timeout";
}

TEST(Swim, OwnFailedProbeConfirmsAnExistingSuspicion) {
  Bench bench(2 + 3);
  const auto [target, probe] = bench.Probe();
  bench.Hear(target, {}, kSuspect, {target == kTwo ? kOne : kTwo});
  bench.Probe();
  EXPECT_EQ(bench.Announced<facts::MemberAccused>(), 1u);
  EXPECT_EQ(bench.Of(target).accusers.size(), 2u);
  EXPECT_TRUE(bench.node.rumours.Contains(target)) << "the confirmation is gossiped";
}

TEST(Swim, MemberRefutesClaimsThatItIsSuspectDeadOrLeft) {
  for (const Status status : {kSuspect, kDead, kLeft}) {
    Bench bench;
    bench.Hear(kSelf, {}, status, {});
    EXPECT_EQ(bench.Own(), Incarnation{1});
    EXPECT_EQ(bench.effects.written.size(), 1u) << "the incarnation is durable before it is sent";
    EXPECT_EQ(bench.Announced<facts::IncarnationTaken>(), 1u);
    bench.Hear(kSelf, {}, status, {});
    EXPECT_EQ(bench.Own(), Incarnation{1}) << "this claim is already refuted";
    bench.Hear(kSelf, {7}, status, {});
    EXPECT_EQ(bench.Own(), Incarnation{8}) << "the claim names an incarnation that the disk has lost";
    bench.Expire(Alarm::kGossip);
    const auto told = bench.Sent<Gossip>();
    ASSERT_EQ(told.size(), 3u);
    EXPECT_EQ(core::Text(told[0].second.updates.at(0)), core::Text(Claim{kSelf, {8}, kAlive, {}}));
  }
}

TEST(Swim, DeadMemberReturnsOnlyWithAHigherIncarnation) {
  Bench bench;
  bench.Hear(kOne, {3}, kDead);
  EXPECT_EQ(bench.Of(kOne).status, kDead);
  bench.Hear(kOne, {3}, kAlive);
  bench.Hear(kOne, {2}, kAlive);
  bench.Hear(kOne, {3}, kSuspect, {kTwo});
  EXPECT_EQ(bench.Of(kOne).status, kDead);
  EXPECT_FALSE(bench.After(Alarm::kSuspicion, kOne));
  bench.Hear(kOne, {4}, kAlive);
  EXPECT_EQ(bench.Of(kOne).status, kAlive);
}

TEST(Swim, DeclaringAMemberDeadKeepsItsIncarnation) {
  Bench bench;
  bench.Hear(kOne, {3}, kSuspect, {kTwo});
  bench.Expire(Alarm::kSuspicion, kOne);
  EXPECT_EQ(bench.Of(kOne).incarnation, Incarnation{3});
}

TEST(Swim, FirstStartIsSilentAndEachRestartRaisesTheIncarnation) {
  Bench bench;
  EXPECT_EQ(bench.Own(), Incarnation{});
  EXPECT_TRUE(bench.node.rumours.empty());
  EXPECT_EQ(bench.effects.written.size(), 1u) << "the record lets the next start recognise a restart";
  bench.Restart();
  EXPECT_EQ(bench.Own(), Incarnation{1});
  EXPECT_TRUE(bench.node.rumours.Contains(kSelf));
  EXPECT_EQ(bench.Sent<PushPull>().size(), 1u) << "a restarted member exchanges tables immediately";
  bench.Hear(kSelf, {1}, kSuspect, {kTwo});
  EXPECT_EQ(bench.Own(), Incarnation{2});
  bench.Restart();
  EXPECT_EQ(bench.Own(), Incarnation{3}) << "a restart also exceeds the incarnation of a refutation";
}

TEST(Swim, AckTellsASuspectThatItIsSuspected) {
  Bench bench(3);
  bench.Hear(kOne, {}, kSuspect, {kTwo});
  bench.node.rumours.Clear();  // the rumour has long been spread
  const ProbeId probe{{}, 9};
  bench.Hear(kOne, Ping{probe, std::nullopt, {}});
  ASSERT_EQ(bench.Sent<Ack>().size(), 1u);
  EXPECT_EQ(core::Text(bench.Sent<Ack>()[0].second.updates), core::Text(Claims{{kOne, {}, kSuspect, {kTwo}}}));
  bench.Hear(kTwo, Ping{probe, std::nullopt, {}});
  EXPECT_TRUE(bench.Sent<Ack>()[0].second.updates.empty());
}

TEST(Swim, MessageCarriesAtMostMaxUpdates) {
  Bench bench(50);
  bench.config.max_updates = 4;
  for (std::uint32_t member = 10; member < 30; ++member) bench.Hear(NodeId{member}, {1}, kAlive);
  bench.Hear(kOne, {}, kDead);
  std::set<NodeId> told;
  for (int i = 0; i < 7; ++i) {
    bench.Hear(kOne, Ping{{}, std::nullopt, {}});
    const Claims updates = bench.Sent<Ack>().at(0).second.updates;
    EXPECT_EQ(updates.size(), 4u);
    EXPECT_EQ(updates[0].member, kOne) << "the claim about the receiver comes first";
    for (const Claim& claim : updates) told.insert(claim.member);
  }
  EXPECT_EQ(told.size(), 21u) << "every rumour is sent once before any is repeated";
}

// --- probing for others -----------------------------------------------------------------------------------

TEST(Swim, PingReqProbesTheTargetAndRelaysItsAck) {
  Bench bench;
  const ProbeId probe{{2}, 9};
  bench.Hear(kOne, PingReq{probe, kTwo, {}});
  ASSERT_EQ(bench.Sent<Ping>().size(), 1u);
  EXPECT_EQ(bench.Sent<Ping>()[0].first, kTwo);
  EXPECT_EQ(bench.Sent<Ping>()[0].second.origin, kOne);
  EXPECT_LT(bench.After(Alarm::kNack, kOne)->max, bench.config.probe_timeout);
  bench.Hear(kTwo, Ack{probe, kOne, {}});
  ASSERT_EQ(bench.Sent<Ack>().size(), 1u);
  EXPECT_EQ(bench.Sent<Ack>()[0].first, kOne);
  EXPECT_EQ(bench.Sent<Ack>()[0].second.origin, std::nullopt) << "the ack needs no further relay";
  EXPECT_FALSE(bench.After(Alarm::kNack, kOne));
}

TEST(Swim, AckOfAnIndirectProbeNamesItsOrigin) {
  Bench bench;
  bench.Hear(kOne, Ping{{{2}, 9}, kTwo, {}});
  ASSERT_EQ(bench.Sent<Ack>().size(), 1u);
  EXPECT_EQ(bench.Sent<Ack>()[0].first, kOne);
  EXPECT_EQ(bench.Sent<Ack>()[0].second.origin, kTwo);
}

TEST(Swim, UnansweredIndirectProbeSendsANack) {
  Bench bench;
  const ProbeId probe{{2}, 9};
  bench.Hear(kOne, PingReq{probe, kTwo, {}});
  bench.Expire(Alarm::kNack, kOne);
  ASSERT_EQ(bench.Sent<Nack>().size(), 1u);
  EXPECT_EQ(bench.Sent<Nack>()[0].first, kOne);
  EXPECT_EQ(bench.Sent<Nack>()[0].second.probe, probe);
  bench.Hear(kTwo, Ack{probe, kOne, {}});
  EXPECT_EQ(bench.Sent<Ack>().size(), 1u) << "a late ack is still relayed";
}

// --- local health (Lifeguard, LHA-Probe) --------------------------------------------------------------------

TEST(Swim, MissedAcksSlowProbingUntilAcksResume) {
  Bench bench(2);  // no third member for indirect probes
  bench.config.max_health = 2;
  for (const int pace : {1, 2, 3, 3}) {
    bench.Hear(kOne, {static_cast<std::uint64_t>(bench.node.probes) + 1}, kAlive);
    if (bench.node.probe) bench.Expire(Alarm::kTimeout);
    bench.Probe();
    EXPECT_EQ(bench.After(Alarm::kProbe)->min, 100ms * pace);
    EXPECT_EQ(bench.After(Alarm::kTimeout)->min, 40ms * pace);
  }
  for (const int pace : {3, 2, 1, 1}) {
    bench.Hear(kOne, Ack{bench.node.probe->id, std::nullopt, {}});
    bench.Probe();
    EXPECT_EQ(bench.After(Alarm::kProbe)->min, 100ms * std::max(1, pace - 1));
  }
}

TEST(Swim, OnlyMissingNacksWorsenLocalHealth) {
  Bench bench;
  const auto miss = [&](std::size_t nacks) {
    const std::uint32_t before = bench.node.health;
    const ProbeId probe = bench.Probe().second;
    bench.Expire(Alarm::kTimeout);
    const auto asked = bench.Sent<PingReq>();
    for (std::size_t i = 0; i < nacks; ++i) {
      bench.Hear(asked[i].first, Nack{probe, {}});
      bench.Hear(asked[i].first, Nack{probe, {}});  // a duplicate
    }
    bench.Expire(Alarm::kProbe);
    bench.node.probe.reset();
    return bench.node.health - before;
  };
  EXPECT_EQ(miss(3), 0u) << "all helpers sent a nack, so the target is at fault";
  EXPECT_EQ(miss(1), 2u);
  EXPECT_EQ(miss(0), 3u);
}

TEST(Swim, BeingSuspectedWorsensLocalHealth) {
  Bench bench;
  bench.Hear(kSelf, {}, kSuspect, {kTwo});
  EXPECT_EQ(bench.node.health, 1u);
  bench.config.max_health.reset();
  bench.Hear(kSelf, {1}, kSuspect, {kTwo});
  EXPECT_EQ(bench.node.health, 0u) << "local health is disabled";
}

// --- tables ----------------------------------------------------------------------------------------------

TEST(Swim, TablesAreExchangedWithTheDeadToo) {
  Bench bench(4);
  for (const NodeId member : {kOne, kTwo, kThree}) bench.Hear(member, {}, kDead);
  std::set<NodeId> asked;
  for (int i = 0; i < 3; ++i) {
    bench.Expire(Alarm::kPushPull);
    ASSERT_EQ(bench.Sent<PushPull>().size(), 1u);
    asked.insert(bench.Sent<PushPull>()[0].first);
    EXPECT_EQ(bench.Sent<PushPull>()[0].second.table.size(), 3u);
  }
  EXPECT_EQ(asked.size(), 3u);
}

TEST(Swim, DeadMembersInAReceivedTableBecomeSuspects) {
  Bench bench;
  bench.Hear(kOne, PushPull{{{kTwo, {1}, kDead, {}}, {kThree, {1}, kLeft, {}}, {kSelf, {}, kDead, {}}}});
  EXPECT_EQ(bench.Of(kTwo).status, kSuspect) << "the member may only have been partitioned from the sender";
  EXPECT_TRUE(bench.After(Alarm::kSuspicion, kTwo));
  EXPECT_EQ(bench.Of(kThree).status, kLeft) << "the member announced its own leave";
  ASSERT_EQ(bench.Sent<PushPullReply>().size(), 1u);
  const Claims table = bench.Sent<PushPullReply>()[0].second.table;
  ASSERT_EQ(table.size(), 3u);
  EXPECT_EQ(core::Text(table[0]), core::Text(Claim{kSelf, {1}, kAlive, {}})) << "the answer has our refutation";
}

TEST(Swim, TableOmitsMembersInTheirInitialState) {
  Bench bench(1'000);
  bench.Expire(Alarm::kPushPull);
  EXPECT_TRUE(bench.Sent<PushPull>().at(0).second.table.empty());
}

// --- leaving ---------------------------------------------------------------------------------------------

TEST(Swim, LeavingMemberIsDrainedOnceItsLeaveIsGossiped) {
  Bench bench;
  bench.Hear(kOne, {}, kSuspect, {kTwo});
  bench.Step([&](auto& env) { bench.node.Drain(env); });
  EXPECT_EQ(bench.Announced<facts::MemberSeen>(), 1u);
  EXPECT_FALSE(bench.After(Alarm::kProbe));
  EXPECT_FALSE(bench.node.Drained());
  bench.Expire(Alarm::kGossip);
  ASSERT_EQ(bench.Sent<Gossip>().size(), 3u);
  EXPECT_EQ(bench.Sent<Gossip>()[0].second.updates.back().status, kLeft);
  bench.Hear(kTwo, {5}, kAlive);
  EXPECT_EQ(bench.Of(kTwo).incarnation, Incarnation{5});
  bench.Hear(kSelf, {}, kDead);
  bench.Hear(kSelf, {1}, kSuspect, {kTwo});
  EXPECT_EQ(bench.Own(), Incarnation{}) << "a leaving member refutes nothing";
  bench.Expire(Alarm::kSuspicion, kOne);
  EXPECT_EQ(bench.Announced<facts::MemberDeclaredDead>(), 0u) << "a leaving member declares no member dead";
  bench.Expire(Alarm::kGossip);
  EXPECT_TRUE(bench.node.Drained()) << "the leave was sent four times, and other rumours do not delay the drain";
}

TEST(Swim, MemberWithoutLivePeersLeavesImmediately) {
  for (const std::uint32_t nodes : {1u, 2u}) {
    Bench bench(nodes);
    if (nodes > 1) bench.Hear(kOne, Gossip{{{kOne, {}, kDead, {}}}});
    bench.Step([&](auto& env) { bench.node.Drain(env); });
    bench.Expire(Alarm::kGossip);
    EXPECT_TRUE(bench.node.Drained());
  }
}

TEST(Swim, ClientRequestListsAliveAndSuspectMembers) {
  Bench bench;
  bench.Hear(kOne, {}, kDead);
  bench.Hear(kTwo, {}, kSuspect, {kThree});
  bench.Hear(kThree, {}, kLeft);
  bench.Step([&](auto& env) { bench.node.On(RequestId{}, Request{}, env); });
  ASSERT_EQ(bench.effects.replied.size(), 1u);
  EXPECT_EQ(bench.effects.replied[0].reply.members, (core::List<NodeId>{kSelf, kTwo, NodeId{4}}));
}

// --- unexpected messages ---------------------------------------------------------------------------------

TEST(Swim, IgnoresInvalidMessages) {
  Bench bench;
  bench.Start();
  const auto before = core::Text(bench.node);
  const Incarnation absurd{~std::uint64_t{}};
  bench.Hear(NodeId{5}, {1}, kAlive);
  bench.Hear(kOne, {1}, static_cast<Status>(9));
  bench.Hear(kSelf, {1}, static_cast<Status>(9));
  bench.Hear(kOne, absurd, kAlive);
  bench.Hear(kSelf, absurd, kDead);
  bench.Hear(kOne, {}, kSuspect, {NodeId{77}});
  bench.Hear(kOne, {}, kSuspect, {kOne});
  bench.Hear(kOne, PingReq{{}, NodeId{5}, {}});
  bench.Hear(kOne, PingReq{{}, kSelf, {}});
  EXPECT_EQ(bench.effects.sent.size(), 0u);
  bench.Hear(kOne, Ack{{}, NodeId{5}, {}});
  bench.Hear(kOne, Ack{{}, kSelf, {}});
  EXPECT_EQ(bench.effects.sent.size(), 0u);
  EXPECT_EQ(core::Text(bench.node), before);
}

// A member that is flooded with requests sends one reply at a time, and keeps one entry for each requester.
TEST(Swim, MemoryIsBoundedByTheNumberOfMembers) {
  Bench bench;
  for (std::uint64_t i = 0; i < 1'000; ++i) {
    bench.Hear(kOne, PingReq{{{}, i}, kTwo, {}});
    bench.Hear(NodeId{static_cast<std::uint32_t>(i)}, PingReq{{{}, i}, kTwo, {}});
    bench.Hear(kOne, {i}, kSuspect, {kTwo, kThree, NodeId{4}});
  }
  EXPECT_LE(bench.node.relayed.size(), 4u);
  EXPECT_LE(bench.node.rumours.told.size(), 5u);
  EXPECT_LE(bench.Of(kOne).accusers.size(), bench.config.MostAccusers());
  EXPECT_LE(bench.armed.size(), 3 * std::size(bench.node.views));
}

}  // namespace
}  // namespace swim::swim_test
