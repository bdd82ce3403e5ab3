// Backstops: their rank among violations, the runs that they check, and the clauses that their examples leave out.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "invariants/invariant.h"
#include "invariants/liveness/calm_view.h"
#include "invariants/traits.h"
#include "protocols/core/facts/coordination_facts.h"
#include "protocols/core/facts/member_facts.h"
#include "protocols/core/facts/promise_facts.h"
#include "protocols/core/facts/read_facts.h"
#include "protocols/core/facts/tier_facts.h"
#include "protocols/core/facts/witness_facts.h"
#include "tests/harness/typed.h"
#include "tools/running/experiment.h"
#include "tools/running/verdicts/verdict.h"

namespace tools::backstops_test {
namespace {

using invariants::Story;
using testing::HasSubstr;

struct Counter {
  using Request = core::None;
  using Fact = std::variant<facts::CounterAccessed, facts::LeaderElected>;
};
using Panel = harness::Panel<Counter>;

void LoseUpdate(Panel& panel) { panel.OnFact({}, facts::CounterAccessed{{}, true, 0}); }
void ElectTwo(Panel& panel) {
  for (const core::NodeId node : {core::NodeId{0}, core::NodeId{1}}) panel.OnFact(node, facts::LeaderElected{{1}});
}

TEST(Backstops, YieldToALaterViolationEvenIfItIsAKnownGap) {
  Panel panel;
  panel.GoPast("election-safety");
  LoseUpdate(panel);
  EXPECT_EQ(panel.broken()->name, "no-lost-update");
  EXPECT_TRUE(panel.GoesOn());
  ElectTwo(panel);
  EXPECT_EQ(panel.broken()->name, "election-safety");
  EXPECT_FALSE(panel.GoesOn());
}

TEST(Backstops, EndARunThatAsksForThem) {
  for (const auto ask : {&Panel::Expect, &Panel::GoOnTo}) {
    Panel panel;
    (panel.*ask)("no-lost-update");
    LoseUpdate(panel);
    EXPECT_FALSE(panel.GoesOn());
    ElectTwo(panel);
    EXPECT_EQ(panel.broken()->name, "no-lost-update");
  }
}

constexpr const char* kFastCluster = R"(
  cluster { protocol: "raft" nodes: 3 network { latency: "1ms..2ms" } disk { sync_latency: "1ms" } }
  workload { clients: 2 think: "10ms..20ms" timeout: "3s" }
  run { duration: "6s" }
)";

// Whether the report lists the backstop, which must then hold.
bool Checks(const std::string& name, const std::vector<std::string>& sets, const std::string& blocks = "") {
  auto scenario = scenarios::ParseScenario(kFastCluster + blocks, {.name = "fast", .file = "fast", .folder = ""}, sets);
  const sim::Report report = Run(Prepare(std::move(scenario).value(), "").value(), {.seed = 1}).value();
  const auto monitor = std::ranges::find(report.monitors, name, &sim::MonitorReport::name);
  if (monitor == report.monitors.end()) return false;
  EXPECT_EQ(monitor->outcome, sim::Outcome::kHolds) << monitor->explanation;
  return true;
}

TEST(Backstops, CheckEachMemberAndEachSuspicionOnATimelyNetwork) {
  for (const std::string protocol :
       {"raft", "multi_paxos", "zab", "gossip", "causal_broadcast", "virtual_synchrony", "swim"}) {
    const char* const name = protocol == "swim" ? "swim-no-false-suspicion" : "member-serves";
    std::vector<std::string> sets{"cluster.protocol=" + protocol, "workload.roaming=true", "run.settle=20 timeouts"};
    EXPECT_TRUE(Checks(name, sets)) << protocol;
    sets.emplace_back("cluster.network.loss=1%");
    EXPECT_EQ(Checks(name, sets), protocol != "swim") << protocol;
    sets.emplace_back("cluster.network.loss=3%");
    EXPECT_FALSE(Checks(name, sets)) << protocol;
  }
}

constexpr const char* kLongPartition = R"(faults { kind: "partition" at: "500ms" lasts: "5s" targets: "minority" })";

TEST(Backstops, CheckThatAMinorityServesOnlyWithOneAck) {
  for (const std::string protocol : {"gossip", "causal_broadcast", "async_replication"}) {
    const std::string set = "cluster.protocol=" + protocol;
    EXPECT_TRUE(Checks("minority-serves", {set, "workload.roaming=true"}, kLongPartition)) << protocol;
    EXPECT_TRUE(
        Checks("minority-serves", {set, "workload.sticky=true", "cluster.network.loss=10%", "cluster.clients.loss=0%"}))
        << protocol;
    for (const char* excuse : {"cluster.config.acks=2", "cluster.clients.loss=3%", "workload.timeout=5ms"})
      EXPECT_FALSE(Checks("minority-serves", {set, excuse})) << protocol << " " << excuse;
  }
  EXPECT_FALSE(Checks("minority-serves", {"cluster.protocol=virtual_synchrony"}));
}

TEST(Backstops, ExcuseALinkThatALateCopyHoldsUp) {
  EXPECT_TRUE(
      Checks("minority-serves",
             {"cluster.protocol=gossip", "cluster.nodes=1", "cluster.network.fifo=true", "workload.timeout=200ms"},
             R"(faults { kind: "packet_duplication" at: "1s" lasts: "500ms" params { key: "after" value: "3s" } })"));
}

TEST(TimeBounds, AllowForALateCopyThatHoldsUpAFifoLink) {
  for (const std::string protocol : {"raft", "gossip"}) {
    auto scenario = scenarios::ParseScenario(
        R"(cluster { nodes: 3 network { fifo: true } } workload { clients: 3 }
           faults { kind: "packet_duplication" at: "2s" lasts: "1s" targets: "all" params { key: "after" value: "60s" } })",
        {.name = "late", .file = "late", .folder = ""}, std::vector{"cluster.protocol=" + protocol});
    const sim::Report report = tools::Run(Prepare(std::move(scenario).value(), "").value(), {.seed = 1}).value();
    EXPECT_FALSE(report.violation.has_value()) << protocol;
    EXPECT_EQ(Unfinished(report), "") << protocol;
  }
}

TEST(Backstops, CheckThatAMinorityStopsOnlyOnATimelyNetwork) {
  const std::string set = "cluster.protocol=virtual_synchrony";
  EXPECT_TRUE(Checks("minority-stops", {set, "workload.roaming=true"}, kLongPartition));
  EXPECT_TRUE(Checks("minority-stops", {set, "cluster.network.loss=1%"}));
  EXPECT_FALSE(Checks("minority-stops", {set, "cluster.network.loss=3%"}));
}

TEST(Backstops, CheckSustainedHarmOnlyWhereNothingExcusesIt) {
  for (const char* name : {"leader-under-load", "served-share"}) {
    for (const std::string protocol : {"raft", "multi_paxos", "zab"})
      EXPECT_TRUE(Checks(name, {"cluster.protocol=" + protocol})) << name << " " << protocol;
    for (const char* set : {"cluster.network.loss=1%", "workload.transfers=10%", "run.duration=100ms"})
      EXPECT_FALSE(Checks(name, {set})) << name << " " << set;
    EXPECT_FALSE(Checks(name, {"cluster.protocol=zab", "cluster.config.counter_limit=10"}));
    EXPECT_FALSE(Checks(name, {}, R"(faults { kind: "packet_loss" at: "0s" lasts: "6s" })"));
    EXPECT_TRUE(Checks(name, {}, R"(faults { kind: "packet_loss" at: "0s" lasts: "1s" })"));
  }
  for (const char* set : {"workload.timeout=5ms", "cluster.clients.loss=50%", "cluster.config.sessions=1"})
    EXPECT_FALSE(Checks("served-share", {set})) << set;
}

TEST(Backstops, CountMessagesOnlyWhileNoFaultActs) {
  const auto counts = [](std::vector<std::string> sets, const std::string& blocks = "") {
    sets.insert(sets.begin(), "cluster.network.fifo=true");
    return Checks("messages-per-request", sets, blocks);
  };
  for (const std::string protocol : {"raft", "multi_paxos", "zab"})
    EXPECT_TRUE(counts({"cluster.protocol=" + protocol})) << protocol;
  EXPECT_TRUE(counts({"cluster.config.heartbeat=1ms", "workload.think=1s"}));
  EXPECT_TRUE(counts({"cluster.network.fifo=false", "cluster.network.latency=1ms"}));
  EXPECT_TRUE(counts({}, R"(faults { kind: "packet_loss" at: "1s" lasts: "1s" })"));
  EXPECT_TRUE(counts({}, R"(faults { kind: "crash" at: "0s" lasts: "6s" targets: "n2" })"));
  EXPECT_FALSE(counts({}, R"(faults { kind: "packet_loss" at: "0s" lasts: "6s" targets: "all" })"));
  for (const char* set : {"cluster.network.fifo=false", "cluster.network.duplicate=1%", "cluster.protocol=gossip"})
    EXPECT_FALSE(counts({set})) << set;
}

TEST(Backstops, CheckLeasesOnlyOnTheClocksThatTheyAssume) {
  const std::string leases = "cluster.config.reads=lease";
  const auto fault = [](const std::string& kind) { return R"(faults { at: "3s" lasts: "1s" kind: ")" + kind + "\" }"; };
  EXPECT_TRUE(Checks("exclusive-lease", {leases}, fault("clock_wander")));
  EXPECT_TRUE(Checks("exclusive-lease", {leases, "cluster.protocol=multi_paxos"}));
  EXPECT_FALSE(Checks("exclusive-lease", {leases}, fault("clock_drift")));
  EXPECT_FALSE(Checks("exclusive-lease", {leases}, fault("vm_pause")));
  EXPECT_FALSE(Checks("exclusive-lease", {leases, "cluster.clock.drift=1%"}));
}

TEST(Backstops, CheckACounterOnlyOnADiskThatKeepsIt) {
  EXPECT_TRUE(Checks("no-lost-update", {"cluster.protocol=fenced_lock"}));
  EXPECT_FALSE(Checks("no-lost-update", {"cluster.protocol=fenced_lock", "cluster.disk.budget=unrestricted"}));
}

struct Example {
  std::unique_ptr<invariants::Monitor> monitor;
  Story story{*monitor};
};
Example ExampleOf(const char* name) { return {invariants::Find(name)->make()}; }

TEST(ExclusiveLease, IgnoresVotesDuringTheReadButNotASuccessor) {
  auto [monitor, story] = ExampleOf("exclusive-lease");
  const facts::ReadPermitted lease{{}, {}, {0b111, 0b111}};
  EXPECT_EQ(core::Text(lease), "ReadPermitted{c0#0 i0}");
  story(0, facts::LeaderElected{{1}});
  story(9, facts::Invoked{});
  story.At(std::chrono::seconds(1));
  for (const unsigned voter : {1, 2}) story(voter, facts::VoteCast{{2}, core::NodeId{1}});
  story(0, lease);
  EXPECT_EQ(monitor->judged, 1U);
  EXPECT_EQ(monitor->violation, "");
  story(0, facts::LeadershipTransferred{{1}, core::NodeId{1}});
  story(0, lease);
  EXPECT_THAT(monitor->violation, HasSubstr("named a successor"));
}

TEST(LeaderUnderLoad, CountsAgainAfterEachFault) {
  auto [monitor, story] = ExampleOf("leader-under-load");
  for (unsigned epoch = 1; epoch < 10; ++epoch) {
    story(0, invariants::kCalmPair);
    ElectInPair(story, epoch);
    story(0, facts::CalmEnded{});
  }
  EXPECT_EQ(monitor->violation, "");
}

TEST(CompleteDrain, ExcusesASettingOnlyUntilTheCollectorIsDrained) {
  auto [monitor, story] = ExampleOf("complete-drain");
  const facts::SpanDiscarded dropped{{}, facts::kBackend, facts::DiscardReason::kShutdown};
  story(3, dropped);
  story(3, facts::CollectorDrained{.flushes = false});
  EXPECT_EQ(monitor->violation, "");
  story(3, dropped);
  EXPECT_THAT(monitor->violation, HasSubstr("still held spans"));
}

// Five members, of which n3 and n4 are cut off from the others, and the client 5, which reaches all.
facts::Health SplitCluster() {
  facts::Health health;
  health.members = 5;
  health.undisturbed = [] {
    core::List<core::NodeId> all;
    for (std::uint32_t endpoint = 0; endpoint < 6; ++endpoint) all.push_back(core::NodeId{endpoint});
    return all;
  };
  health.is_cut = [](core::NodeId from, core::NodeId to) {
    const auto [low, high] = std::minmax({core::Number(from), core::Number(to)});
    return low < 3 && (high == 3 || high == 4);
  };
  return health;
}

// Three writes fail at n4. They are sent `apart`, and each takes a second.
std::string ViolationOfFailures(const facts::Health& health, core::Duration apart = std::chrono::seconds(1)) {
  auto [monitor, story] = ExampleOf("minority-serves");
  for (int i = 1; i <= 3; ++i) {
    const core::TrueTime sent{i * apart};
    story(5,
          facts::Invoked{.request = {}, .function = facts::Operation::kWrite, .target = core::NodeId{4}, .at = sent});
    story(5, facts::Abandoned{.request = {}, .at = sent + std::chrono::seconds(1)});
  }
  story(0, health);
  return monitor->violation;
}

TEST(MinorityServes, ExcusesConcurrentFailuresAndThoseThatAFaultMayExplain) {
  EXPECT_THAT(ViolationOfFailures(SplitCluster()), HasSubstr("n4 failed 3 writes in a row"));
  EXPECT_EQ(ViolationOfFailures(SplitCluster(), std::chrono::milliseconds(1)), "");
  facts::Health recent = SplitCluster();
  recent.since = core::TrueTime{std::chrono::seconds(2)};
  EXPECT_EQ(ViolationOfFailures(recent), "");
  for (const core::NodeId spared : {core::NodeId{4}, core::NodeId{5}}) {
    facts::Health disturbed = SplitCluster();
    disturbed.undisturbed = [spared] { return core::List<core::NodeId>{spared}; };
    EXPECT_EQ(ViolationOfFailures(disturbed), "");
  }
}

// All but `late` install the view 2, with the members from `first` on. n4 then writes after twice the bound.
std::string ViolationOfWrite(const facts::Health& health, std::uint32_t first = 0, std::uint32_t late = 5) {
  auto [monitor, story] = ExampleOf("minority-stops");
  story(0, facts::MinorityStops{std::chrono::seconds(1)});
  facts::ViewInstalled installed{{2}, {}};
  for (std::uint32_t node = first; node < 5; ++node) installed.members.push_back(core::NodeId{node});
  for (std::uint32_t node = first; node < 5; ++node) {
    if (node != late) story(node, installed);
  }
  story.At(std::chrono::seconds(2));
  story(4, facts::UpdateIssued{});
  story(0, health);
  return monitor->violation;
}

TEST(MinorityStops, CountsTheMembersOfTheViewOnTheWritersSide) {
  EXPECT_THAT(ViolationOfWrite(SplitCluster()), HasSubstr("n4 accepted a write"));
  EXPECT_THAT(ViolationOfWrite(SplitCluster(), 1), HasSubstr("n4 accepted a write"));  // two of four
  EXPECT_EQ(ViolationOfWrite(SplitCluster(), 2), "");
  EXPECT_EQ(ViolationOfWrite(SplitCluster(), 0, 3), "");
}

TEST(MinorityStops, NeedsALongCleanPartition) {
  facts::Health recent = SplitCluster();
  recent.since = core::TrueTime{std::chrono::seconds(1)};
  EXPECT_EQ(ViolationOfWrite(recent), "");
  facts::Health disturbed = SplitCluster();
  disturbed.undisturbed = [] { return core::List<core::NodeId>{core::NodeId{3}, core::NodeId{4}}; };
  EXPECT_EQ(ViolationOfWrite(disturbed), "");
  facts::Health one_way = SplitCluster();
  one_way.is_cut = [](core::NodeId from, core::NodeId to) {
    return SplitCluster().is_cut(from, to) || (from == core::NodeId{4} && to == core::NodeId{3});
  };
  EXPECT_EQ(ViolationOfWrite(one_way), "");
}

TEST(NoLostUpdate, LetsACrashHideAWriteButNotUndoOne) {
  auto [monitor, story] = ExampleOf("no-lost-update");
  story(5, facts::Crashed{});
  story(5, facts::CounterAccessed{{}, false, 1});
  EXPECT_EQ(monitor->violation, "");
  story(5, facts::Crashed{});
  story(5, facts::CounterAccessed{{}, false, 0});
  EXPECT_THAT(monitor->violation, HasSubstr("add up to 1"));
}

TEST(TraceAffinity, RejectsAMemberThatIsNotListed) {
  auto [monitor, story] = ExampleOf("trace-affinity");
  story(3, facts::TraceRouted{{0, 1}, 0b101, 0, 1});
  EXPECT_THAT(monitor->violation, HasSubstr("not on its list"));
}

}  // namespace
}  // namespace tools::backstops_test
