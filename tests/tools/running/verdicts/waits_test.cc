// A limit holds for the worst group of callers, and a report says where the time went.
#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/json.h"
#include "tests/harness/workspace.h"

namespace waits_test {
namespace {

using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

class Waits : public testing::Test, public harness::Workspace {
 protected:
  Waits() {
    Write("three.txtpb", R"(cluster { protocol: "raft" nodes: 3 }
                            traces { generated { services: 3 } }
                            faults { kind: "crash" at: "15s" lasts: "10s" targets: "leader" })");
  }
  // In seconds, or as a share.
  [[nodiscard]] double Figure(const std::string& name, const std::string& arguments, int code = 0) const {
    const std::string json = Exits(code, "run " + arguments + " --format json");
    const std::int64_t value = harness::NumbersOf(json.substr(json.find("\"figures\":")), name).at(0);
    return static_cast<double>(value) / (name.find("_ppm") != std::string::npos ? 1e6 : 1e9);
  }
};

// --- the worst group ---

TEST_F(Waits, ARegionThatIsCutOffMissesTheLimit) {
  Write("s.txtpb", R"(
    cluster { protocol: "raft" nodes: 5 regions { name: "eu" nodes: 3 } regions { name: "ap" nodes: 2 } }
    workload { clients: 4 }
    faults { kind: "partition" at: "5s" lasts: "20s" targets: "zone:ap" params { key: "own_clients" value: "true" } }
    expect { availability: "95%" })");
  EXPECT_THAT(Exits(1, "run s.txtpb"), AllOf(ContainsRegex("in ap were available for 3"), Not(HasSubstr("no outage"))));
  Exits(0, "run s.txtpb --set 'faults[0].lasts=100ms'");
  Exits(1, "run region_cut:gossip --set cluster.protocol=raft --set expect= --set expect.availability=99.9%");
  Exits(0, "run region_cut:gossip --set expect= --set expect.availability=99.9%");
}

TEST_F(Waits, AGatewayThatIsDownFailsTheApplicationsThatStayWithIt) {
  Write("s.txtpb", R"(
    traces { generated { spans_per_second: 20 } exporter { like: "sdk" } tiers { name: "gateway" nodes: 2 like: "collector" } }
    faults { kind: "crash" at: "5s" lasts: "100s" targets: "tier:gateway/0" }
    run { duration: "120s" }
    expect { availability: "99%" })");
  EXPECT_THAT(Exits(1, "run s.txtpb"), HasSubstr("exports at gateway/0 were available for 1"));
  Exits(0, "run s.txtpb --set gateway.service=true");
}

TEST_F(Waits, AnExportThatIsRefusedForGoodHasFailed) {
  Write("s.txtpb", R"(
    cluster { protocol: "raft" nodes: 3 }
    traces { generated { spans_per_second: 100 } exporter { schedule_delay: "100ms" } }
    faults { kind: "export_refusal" at: "1s" lasts: "25s" targets: "n0"
             params { key: "answer" value: "permanent" } }
    expect { availability: "99%" })");
  EXPECT_THAT(Exits(1, "run s.txtpb"), HasSubstr("exports failed or timed out"));
  Exits(0, "run s.txtpb --set 'faults[0].params.answer=throttled' --set 'faults[0].params.retry_after=0s'");
}

TEST_F(Waits, EachMemberOfABalancerIsAHopOfItsOwn) {
  Write("s.txtpb", R"(
    traces { generated { spans_per_second: 20 }
             tiers { name: "lb" like: "collector" exporters { type: "load_balancing" resolver { type: "static" } } }
             tiers { name: "sampler" like: "collector" nodes: 2 } }
    faults { kind: "crash" at: "5s" lasts: "50s" targets: "tier:sampler/0" }
    expect { availability: "99.9%" downstream_availability: "99.9%" })");
  EXPECT_THAT(Exits(1, "run s.txtpb"), HasSubstr("the hop to sampler/0 was available"));
  Exits(0, "run s.txtpb --set 'lb.exporters[0].resolver=' --set 'lb.exporters[0].type=otlp_grpc'");
}

TEST_F(Waits, AMemberThatLeavesTheBalancersListIsNoLongerOut) {
  Write("s.txtpb", R"(
    traces { generated { spans_per_second: 20 }
             tiers { name: "lb" like: "collector" exporters { type: "load_balancing" } }
             tiers { name: "sampler" like: "collector" nodes: 2 } }
    faults { kind: "shutdown" at: "10s" lasts: "50s" targets: "tier:sampler/0" })");
  const std::string name = "longest_outage_ns.hop:sampler";
  EXPECT_LT(Figure(name, "s.txtpb"), 10);
  EXPECT_GT(Figure(name, "s.txtpb --set 'lb.exporters[0].resolver.type=static'"), 45);
}

TEST_F(Waits, OtherCollectorsDoNotHideOneThatIsCutOff) {
  Write("s.txtpb", R"(
    traces { generated { spans_per_second: 20 } exporter { like: "collector" }
             tiers { name: "gateway" nodes: 3 like: "collector" batch {} } }
    faults { kind: "partition" at: "5s" lasts: "40s" targets: "tier:gateway/0" params { key: "with" value: "backend" } }
    expect { downstream_availability: "99%" })");
  EXPECT_THAT(Exits(1, "run s.txtpb"), HasSubstr("the hop to backend from gateway/0 was available for 1"));
  EXPECT_LT(Figure("available_ppm.hop:backend", "s.txtpb", 1), 0.2);
  EXPECT_THAT(Exits(0, "explain s.txtpb --set expect="), Not(HasSubstr("lost by the link")));
  Exits(0, "run s.txtpb --set faults=");
}

TEST_F(Waits, EachQueueOfEachBalancerIsAGroup) {
  Write("s.txtpb", R"(
    traces { generated { spans_per_second: 50 } exporter { like: "sdk" schedule_delay: "1s" }
             tiers { name: "lb" nodes: 2 like: "collector" exporters { type: "load_balancing" } }
             tiers { name: "gateway" nodes: 4 like: "collector" batch {} } }
    faults { kind: "partition" at: "10s" lasts: "30s" targets: "tier:lb/0" params { key: "with" value: "tier:gateway/1" } }
    expect { downstream_availability: "99%" })");
  EXPECT_THAT(Exits(1, "run s.txtpb"), AllOf(HasSubstr("the hop to gateway/1 from lb/0 was available"),
                                             HasSubstr("lb/0 sends the span to gateway/1")));
  Exits(0, "run s.txtpb --set faults=");
}

TEST_F(Waits, TheReportOfAHopHasTheShareThatItsLimitJudges) {
  Write("s.txtpb", R"(
    traces { generated { spans_per_second: 50 } exporter { like: "sdk" schedule_delay: "1s" }
             tiers { name: "agent" nodes: 4 like: "collector" batch {} }
             tiers { name: "gateway" nodes: 3 like: "collector" batch {} } }
    faults { kind: "crash" at: "10s" lasts: "20s" targets: "tier:gateway" }
    run { duration: "60s" })");
  const auto per_mille = static_cast<int>(Figure("available_ppm.hop:gateway", "s.txtpb") * 1000);
  EXPECT_THAT(Exits(0, "run s.txtpb"),
              HasSubstr("gateway: available " + std::to_string(per_mille / 10) + "." + std::to_string(per_mille % 10)));
}

TEST_F(Waits, TheShareOfSpansInTimeHoldsForEachRegion) {
  Write("s.txtpb", R"(
    cluster { protocol: "raft" nodes: 5 regions { name: "eu" nodes: 3 } regions { name: "us" nodes: 1 }
              regions { name: "ap" nodes: 1 } }
    traces { generated { spans_per_second: 30 } exporter { like: "collector" regional: true } }
    faults { kind: "partition" at: "10s" lasts: "20s" targets: "zone:ap" params { key: "own_clients" value: "true" } }
    run { duration: "90s" }
    expect { max_delay: "5s" delay_share: "95%" })");
  EXPECT_THAT(Exits(1, "run s.txtpb"), HasSubstr("spans from ap were not stored within 5s"));
  Exits(0, "run s.txtpb --set expect.delay_share=50%");
}

TEST_F(Waits, ARepeatedFirstElectionIsPartOfTheStart) {
  Write("s.txtpb", R"(
    cluster { protocol: "raft" nodes: 3 }
    workload { clients: 3 }
    run { duration: "2s" settle: "2s" }
    expect { availability: "100%" })");
  Exits(0, "run s.txtpb --seeds 1..400");
}

TEST_F(Waits, QueriesAreAKindOfRequest) {
  Write("s.txtpb", R"(
    cluster { protocol: "ring" nodes: 12 }
    traces { generated { spans_per_second: 10 } exporter { like: "collector" } }
    faults { kind: "pause" at: "2s" lasts: "26s" targets: "n3" targets: "n7" }
    expect { availability: "99%" })");
  EXPECT_THAT(Exits(1, "run s.txtpb"), HasSubstr("no query succeeded for 2"));
  Exits(0, "run s.txtpb --set faults=");
}

TEST_F(Waits, ASpanThatAHiddenStoreHasLostIsLate) {
  Write("s.txtpb", R"(
    cluster { protocol: "ring" nodes: 3 }
    traces { generated { spans_per_second: 200 } }
    faults { kind: "crash" at: "12s" lasts: "2s" targets: "all" }
    expect { max_delay: "20s" })");
  EXPECT_THAT(Exits(1, "run s.txtpb"), HasSubstr("were never stored"));
  Exits(0, "run s.txtpb --set faults=");
  EXPECT_THAT(Exits(3, "run s.txtpb --set expect.delay_until=everywhere"), HasSubstr("traces.readers.promise"));
}

TEST_F(Waits, NodesWithFullDisksAreOutWhateverTheirProtocol) {
  Write("s.txtpb", R"(
    cluster { protocol: "raft" nodes: 3 }
    traces { generated { spans_per_second: 20 } exporter { max_backoff: "5s" } }
    faults { kind: "disk_full" at: "10s" lasts: "40s" targets: "all" }
    run { duration: "60s" })");
  for (const std::string protocol : {"raft", "gossip"}) {
    EXPECT_NEAR(Figure("available_ppm", "s.txtpb --protocol " + protocol), 0.34, 0.08) << protocol;
    EXPECT_EQ(Figure("available_ppm", "s.txtpb --set faults= --protocol " + protocol), 1) << protocol;
  }
}

TEST_F(Waits, ASilentConnectionProlongsAnOutage) {
  Write("s.txtpb", R"(
    traces { generated { spans_per_second: 10 } exporter { like: "sdk" }
             tiers { name: "agent" like: "collector" batch {} exporters {} } }
    faults { kind: "partition" at: "10s" lasts: "120s" targets: "backend" }
    run { duration: "300s" })");
  const std::string name = "longest_outage_ns.hop:backend";
  EXPECT_GT(Figure(name, "s.txtpb"), 210);
  EXPECT_LT(Figure(name, "s.txtpb --set 'agent.exporters[0].type=otlp_http'"), 150);
}

TEST_F(Waits, AStoppedNodeIsNoOutageIfTheNextOneServes) {
  Write("s.txtpb", R"(
    cluster { protocol: "gossip" nodes: 3 }
    workload { clients: 1 }
    faults { kind: "crash" at: "2s" lasts: "3s" targets: "n0" }
    faults { kind: "crash" at: "6s" lasts: "3s" targets: "n1" }
    faults { kind: "crash" at: "10s" lasts: "3s" targets: "n2" }
    expect { availability: "100%" })");
  EXPECT_THAT(Exits(0, "run s.txtpb"), Not(HasSubstr(" 0 timed out")));
  Exits(1, "run s.txtpb --set workload.sticky=true");
}

// --- figures ---

TEST_F(Waits, TheTimeWithoutALeaderIsKnownAlthoughNobodyAsks) {
  const std::string name = "longest_without_leader_ns",
                    slow = "three.txtpb --set cluster.config.election_timeout=3s..4s";
  EXPECT_NEAR(Figure(name, slow), 3.5, 0.6);
  EXPECT_NEAR(Figure(name, slow + " --set 'faults[0].kind=partition'"), 3.5, 0.6);
  EXPECT_EQ(Figure(name, slow + " --set 'faults[0].targets=follower'"), 0);
  EXPECT_THAT(Exits(0, "run three.txtpb --protocol gossip --set faults= --format json"), Not(HasSubstr(name)));
}

TEST_F(Waits, ALostPacketCostsATimeoutOnlyWithoutTcp) {
  const std::string lossy =
      "three.txtpb --set faults= --set cluster.network.loss=5% --set traces.generated.services=10";
  EXPECT_LT(Figure("delay_stored_p99_ns", lossy), 6);
  EXPECT_THAT(Exits(0, "run " + lossy + " --set traces.transport=messages"),
              ContainsRegex(R"(slowest 1 % [0-9]+ s (until a timeout|in a queue) \(loss\))"));
}

TEST_F(Waits, AShareThatWasNotMeasuredIsNotWhole) {
  const std::string json = Exits(2, "run three.txtpb --set run.max_events=5 --format json");
  EXPECT_THAT(json, AllOf(HasSubstr(R"("available_ppm":null)"), Not(HasSubstr(R"("available_ppm":")"))));
}

TEST_F(Waits, AnOutageThatTheRunCutsOffIsABound) {
  Write("s.txtpb", R"(
    traces { generated { spans_per_second: 20 } }
    faults { kind: "crash" at: "10s" lasts: "20s" targets: "backend" })");
  const std::string sweep = "sweep s.txtpb --seed 1 --vary 'faults[0].at=10s,20s'";
  EXPECT_THAT(Exits(2, sweep + " --set run.settle=1ms"), ContainsRegex("first hop .*[0-9] s or more"));
  EXPECT_THAT(Exits(0, sweep), Not(HasSubstr("or more")));
}

TEST_F(Waits, AHopThatAcceptsNothingIsNeverAvailable) {
  Write("s.txtpb", R"(
    cluster { protocol: "raft" nodes: 3 exports { loss: "100%" } }
    traces { generated { services: 3 } exporter { like: "sdk" } })");
  EXPECT_EQ(Figure("available_ppm", "s.txtpb", 2), 0);
}

TEST_F(Waits, ARunThatGoesOnAfterAViolationSettlesLikeAnyOther) {
  Write("s.txtpb", R"(
    traces { generated { spans_per_second: 50 slow: "5%" slow_work: "1s..8s" } exporter { like: "sdk" }
      tiers { name: "balancer" like: "collector" nodes: 2 exporters { type: "load_balancing" } }
      tiers { name: "sampler" like: "collector" nodes: 6 scale_out { nodes: 3 at: "30s" } batch {}
              tail_sampling { decision_wait: "20s" policy { type: "latency" threshold_ms: 1000 } } } }
    run { duration: "60s" })");
  EXPECT_EQ(Figure("spans_in_flight", "s.txtpb --keep-going", 1), 0);
  EXPECT_GT(Figure("spans_in_flight", "s.txtpb --keep-going --set run.settle=10s", 1), 0);
}

// --- reports ---

TEST_F(Waits, TheStoryOfTheSlowestSpanHasOnlyTheFaultThatTouchedIt) {
  Write("s.txtpb", R"(
    cluster { protocol: "raft" nodes: 3 }
    traces { generated { services: 1 } transport: "messages" }
    faults { kind: "clock_step" every: "3s..4s" lasts: "1s" }
    faults { kind: "partition" at: "10s" lasts: "6s" targets: "all" params { key: "outsiders" value: "true" } }
    faults { kind: "partition" at: "20s" lasts: "2s" targets: "follower" })");
  const auto is_told = AllOf(ContainsRegex(R"(30\.0[0-9]+ s  until a timeout \(partition\))"), HasSubstr("of back-off"),
                             ContainsRegex("touched by +partition 10"), Not(HasSubstr("clock_step")),
                             Not(ContainsRegex(R"( 20\.000|partition 20)")));
  EXPECT_THAT(Exits(0, "explain s.txtpb"), is_told);
  EXPECT_THAT(Exits(0, "explain s.txtpb --set expect.max_delay=20s"), is_told);
}

TEST_F(Waits, AFaultThatAddsNearlyNothingIsNoCause) {
  Write("s.txtpb", R"(
    traces { generated { spans_per_second: 20 } exporter { like: "sdk" schedule_delay: "1s" }
             tiers { name: "gateway" nodes: 1 exporters { latency: "2s" } } }
    faults { kind: "packet_delay" at: "5s" lasts: "20s" targets: "tier:gateway" params { key: "by" value: "1ms" } })");
  EXPECT_THAT(Exits(0, "run s.txtpb"), Not(HasSubstr("(packet_delay)")));
  EXPECT_THAT(Exits(0, "run s.txtpb --set 'faults[0].params.by=400ms'"), HasSubstr("(packet_delay)"));
}

TEST_F(Waits, ASpanInAPausedCollectorIsAtAPausedNode) {
  Write("s.txtpb", R"(
    traces { generated { spans_per_second: 50 } exporter { like: "sdk" schedule_delay: "1s" }
             tiers { name: "agent" nodes: 2 like: "collector" batch {} } }
    faults { kind: "pause" at: "10s" lasts: "30s" targets: "tier:agent/0" })");
  EXPECT_THAT(Exits(0, "run s.txtpb"), ContainsRegex(R"(slowest 1 % [0-9]+ s at a paused node \(pause\))"));
}

TEST_F(Waits, TheStoryOfClientsIsThatOfTheirSlowestRequest) {
  EXPECT_THAT(Exits(0,
                    "explain three.txtpb --set traces= --set workload.clients=5 --set 'faults[0].kind=pause' "
                    "--set 'faults[0].targets=all' --set 'faults[0].lasts=700ms'"),
              AllOf(HasSubstr("the slowest request, c"), HasSubstr("at a paused node (pause)")));
}

TEST_F(Waits, DefaultsLeaveOutNoRule) {
  EXPECT_THAT(Exits(0, "run three.txtpb"), Not(HasSubstr("not judged")));
  EXPECT_THAT(Exits(0, "run three.txtpb --set cluster.network.latency=50ms"), HasSubstr("not judged"));
}

TEST_F(Waits, TheNamedSettingBringsTheRulesBack) {
  for (const std::string harm :
       {"cluster.network.loss=6%", "cluster.network.latency=50ms", "traces.exporter.timeout=100ms"}) {
    const std::string command = "run three.txtpb --set cluster.network.fifo=true --set " + harm;
    const std::string said = Exits(0, command);
    const std::size_t begin = said.find("; --set ") + 1;
    ASSERT_NE(begin, 0) << said;
    EXPECT_THAT(Exits(0, command + said.substr(begin, said.find(" brings") - begin)), Not(HasSubstr("not judged")))
        << said;
  }
}

TEST_F(Waits, ADefaultDurationCutsNoTypedFault) {
  EXPECT_THAT(Exits(0, "run three.txtpb --set 'faults[0].lasts=40s'"), Not(HasSubstr("cut short")));
  EXPECT_THAT(Exits(0, "run three.txtpb --set 'faults[0].lasts=40s' --set run.duration=30s"), HasSubstr("cut short"));
  EXPECT_THAT(Exits(0,
                    "run three.txtpb --set 'faults[0].lasts=40s' --set 'faults[0].at=' "
                    "--set 'faults[0].when=SpanAcknowledged'"),
              HasSubstr("holds, but a fault was cut short"));
}

TEST_F(Waits, AGreenCampaignFirstSaysWhatTheBackendLost) {
  const std::string command = "fuzz three.txtpb --runs 3 --set traces.exporter.max_queue=20";
  EXPECT_THAT(Exits(0, command), AllOf(HasSubstr("0 inconclusive  the backend lost no span"),
                                       HasSubstr("most at application: queue_full"), Not(HasSubstr(" lost at "))));
  EXPECT_THAT(Exits(0, command + " --verbose --corpus other"), HasSubstr(" lost at application: queue_full"));
}

// The figures of tests/runtime/real_delays.py, as in docs/reference/model.md.
TEST_F(Waits, DelaysAreThoseOfARealSdk) {
  const std::string calm = R"(
    cluster { protocol: "raft" nodes: 3 network { latency: "5ms" } exports { latency: "5ms" } }
    traces { generated { services: 3 spans_per_second: 30 depth: 1 } exporter { like: "sdk" } }
    run { duration: "120s" })";
  Write("calm.txtpb", calm);
  Write("cut.txtpb", calm + R"(
    faults { kind: "partition" at: "10s" lasts: "20s" targets: ["application", "application", "application"] })");
  const auto expect_near = [this](const std::string& arguments, double median, double p99) {
    EXPECT_NEAR(Figure("delay_acknowledged_median_ns", arguments), median, std::max(1.0, median / 4)) << arguments;
    EXPECT_NEAR(Figure("delay_acknowledged_p99_ns", arguments), p99, std::max(1.0, p99 / 4)) << arguments;
  };
  expect_near("calm.txtpb", 2.67, 5.11);
  expect_near("calm.txtpb --set cluster.network.loss=1% --set cluster.exports.loss=1%", 2.70, 5.14);
  expect_near("calm.txtpb --set cluster.network.loss=5% --set cluster.exports.loss=5%", 2.74, 5.25);
  expect_near("cut.txtpb --set traces.exporter.timeout=30s --set traces.exporter.deadline=30s", 3.64, 37.63);
  EXPECT_NEAR(Figure("delay_acknowledged_median_ns", "cut.txtpb"), 3.13, 1);
  EXPECT_THAT(Exits(0, "run cut.txtpb"), HasSubstr("s/never/never"));
}

TEST_F(Waits, TheFirstReportOfTheReadmeFitsOnHalfAScreen) {
  Write("many.txtpb", R"(
    cluster { protocol: "raft" nodes: 50 network { loss: "2%" } clock { offset: "500ms" } }
    traces { generated { services: 10 every: "100ms" } }
    faults { kind: "partition" every: "2s..4s" lasts: "1s" targets: "minority" }
    faults { kind: "clock_step" every: "3s..6s" lasts: "1s" })");
  const std::vector<std::string> lines = absl::StrSplit(Exits(0, "run many.txtpb --seed 42"), '\n', absl::SkipEmpty());
  EXPECT_LE(lines.size(), 12);
  EXPECT_THAT(lines, testing::Each(testing::SizeIs(testing::Le(100))));
}

}  // namespace
}  // namespace waits_test
