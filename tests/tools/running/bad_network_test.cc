// Many collectors on a bad network give true numbers, and a fault can say what happened in an incident.
#include <cstdint>
#include <filesystem>
#include <string>

#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/json.h"
#include "tests/harness/workspace.h"

namespace bad_network_test {
namespace {

using harness::NumbersOf;
using harness::TextsOf;
using testing::AllOf;
using testing::ContainsRegex;
using testing::Each;
using testing::ElementsAre;
using testing::Gt;
using testing::HasSubstr;
using testing::Lt;
using testing::Not;
using testing::SizeIs;

constexpr std::int64_t kSecond = 1'000'000'000;

class BadNetwork : public testing::Test, public harness::Workspace {
 protected:
  [[nodiscard]] std::string Said(int code, const std::string& input, const std::string& options = "") const {
    return Exits(code, "run " + Field(input + ".txtpb") + " " + options);
  }
  [[nodiscard]] std::string Json(int code, const std::string& input, const std::string& options = "") const {
    return Said(code, input, options + " --format json");
  }
  [[nodiscard]] std::int64_t Number(const std::string& key, const std::string& input,
                                    const std::string& options = "") const {
    return NumbersOf(Json(0, input, options), key).at(0);
  }
};

// --- outages ---

TEST_F(BadNetwork, LongTimersHideNoOutageFromAnyCommand) {
  const std::int64_t available = Number("available_ppm", "long-ticks");
  EXPECT_THAT(available, AllOf(Gt(580'000), Lt(620'000)));
  const std::string input = Field("long-ticks.txtpb") + " --seeds 1..1 --format json";
  for (const std::string& command :
       {"sweep " + input + " --vary workload.clients=3", "compare " + input + " --protocols zab"})
    EXPECT_NEAR(NumbersOf(Exits(0, command), "available_ppm").at(0), available, 1) << command;
  Exits(0, "run " + Field("long-ticks.txtpb") + " --set expect.availability=55%");
  EXPECT_THAT(Said(1, "long-ticks", "--set expect.availability=65%"), HasSubstr("available for 59."));
}

TEST_F(BadNetwork, ALongerLimitCuresNoOutage) {
  // The leader fails at 105 s. The next one is elected at 138.8 s, or with the longer limit at 134.7 s. The outages
  // last until the exporters' next attempts.
  EXPECT_THAT(Said(0, "large-store", "--set cluster.config.init_limit=5"),
              AllOf(HasSubstr("up to 34 s without a leader"), ContainsRegex("outage .* for 36\\.")));
  EXPECT_THAT(Said(0, "large-store", "--set cluster.config.init_limit=50"),
              AllOf(HasSubstr("up to 30 s without a leader"), ContainsRegex("outage .* for 31\\.")));
}

TEST_F(BadNetwork, OverlappingDelaysOnAFifoLinkGetTheirSumToSettle) {
  EXPECT_THAT(Said(0, "two-delays", "--seeds 1..20"), Not(HasSubstr("trace-completeness")));
}

// About 5 % of the requests time out, and 2 % are refused before the first election.
TEST_F(BadNetwork, LostPacketsAreNoOutage) {
  for (const std::string load : {"workload { clients: 3 } expect { availability: '99%' }",
                                 "traces { generated { services: 10 every: '100ms' } }"}) {
    Write("s.txtpb", "cluster { protocol: 'raft' network { loss: '2%' } } " + load);
    const std::string json =
        Exits(0, "compare s.txtpb --protocols raft,multi_paxos,zab,gossip,causal_broadcast --seeds 1..5 --format json");
    EXPECT_THAT(NumbersOf(json, "longest_outage_ns"), ElementsAre(0, 0, 0, 0, 0)) << load;
  }
}

TEST_F(BadNetwork, NoTimeoutOfClientsHidesThatAllNodesAreDown) {
  Write("s.txtpb",
        "cluster { protocol: 'raft' nodes: 3 network { loss: '0.1%' } } workload { clients: 3 timeout: '30s' } "
        "faults { kind: 'crash' at: '5s' lasts: '20s' targets: 'all' }");
  const std::string json = Exits(0, "compare s.txtpb --protocols raft,zab,gossip --seeds 1..2 --format json");
  // The clients wait for their timeouts until the fault phase ends.
  EXPECT_THAT(NumbersOf(json, "available_ppm"), AllOf(SizeIs(3), Each(AllOf(Gt(160'000), Lt(170'000)))));
  Exits(1, "run s.txtpb --set expect.availability=95% --set 'faults[0].lasts=8s' --set workload.timeout=10s");
}

TEST_F(BadNetwork, ClientsThatWaitThroughAFaultProveNoAvailability) {
  Write("s.txtpb",
        "cluster { protocol: 'raft' nodes: 3 } workload { clients: 3 timeout: '30s' } run { duration: '60s' } "
        "expect { availability: '99%' } "
        "faults { kind: 'packet_loss' at: '10s' lasts: '20s' targets: 'all' params { key: 'chance' value: '100%' } }");
  for (const std::string chance : {"100%", "99%"})
    EXPECT_THAT(Exits(1, "run s.txtpb --set 'faults[0].params.chance=" + chance + "'"), HasSubstr(" for 20."));
  Exits(1, "run s.txtpb --set workload.timeout=1s");
  Exits(0, "run s.txtpb --set expect.availability=40%");
}

TEST_F(BadNetwork, EveryKindOfBlackoutCountsWholeForEveryProtocol) {
  const std::string spans = "traces { generated { services: 10 every: '100ms' } } ";
  const std::string clients = "workload { clients: 3 timeout: '30s' } ";
  const std::string loss = "faults { kind: 'packet_loss' params { key: 'chance' value: '100%' }";
  for (const std::string& blackout :
       {spans + loss, clients + loss, spans + "faults { kind: 'clog'", clients + "faults { kind: 'clog'",
        spans + "faults { kind: 'export_refusal'",
        spans + "faults { kind: 'export_refusal' params { key: 'answer' value: 'permanent' }"}) {
    Write("s.txtpb", "cluster { protocol: 'raft' network { loss: '2%' } } " + blackout +
                         " at: '10s' lasts: '20s' targets: 'all' }");
    const std::string json = Faultline("compare s.txtpb --protocols raft,gossip --seeds 1..2 --format json").out;
    const int least = blackout.starts_with(clients) ? 0 : 280'000;  // lost packets may have silenced them before
    EXPECT_THAT(NumbersOf(json, "available_ppm"), AllOf(SizeIs(2), Each(AllOf(Gt(least), Lt(380'000))))) << blackout;
    Exits(1, "run s.txtpb --set expect.availability=50%");
  }
}

TEST_F(BadNetwork, CollectorsCanRequireAvailability) {
  Write("s.txtpb",
        "cluster { protocol: 'raft' } traces { generated { services: 10 every: '100ms' } } expect { availability: "
        "'99%' }");
  EXPECT_THAT(Exits(0, "run s.txtpb --verbose"), ContainsRegex("availability +holds"));
  EXPECT_THAT(Faultline("run s.txtpb --verbose --set cluster.exports.loss=100%").out,
              Not(ContainsRegex("availability +holds")));
}

// A run has its longest outage in `service`, in `services` and in `figures`.
constexpr int kPlaces = 3;

TEST_F(BadNetwork, OneCollectorThatIsCutOffIsAnOutageOnlyUntilAnotherServes) {
  Write(
      "s.txtpb",
      "cluster { protocol: 'gossip' nodes: 3 } traces { generated { spans_per_second: 50 } exporter { like: 'sdk' } } "
      "faults { kind: 'partition' at: '10s' lasts: '8s' targets: 'n0' params { key: 'outsiders' value: 'true' } }");
  EXPECT_THAT(NumbersOf(Exits(0, "run s.txtpb --seeds 1..5 --format json"), "longest_outage_ns"),
              AllOf(SizeIs(5 * kPlaces), Each(Lt(3 * kSecond))));
}

TEST_F(BadNetwork, RareExportsNeitherProlongNorHideAnOutage) {
  Write("s.txtpb",
        "cluster { protocol: 'gossip' } traces { generated { services: 3 every: '100ms' } exporter { like: 'sdk' } } "
        "faults { kind: 'pause' at: '9s' lasts: '3s' targets: 'n1' }");
  const std::string run = "run s.txtpb --seeds 1..20 --format json";
  EXPECT_THAT(NumbersOf(Exits(0, run), "longest_outage_ns"), AllOf(SizeIs(20 * kPlaces), Each(Lt(3'100'000'000))));
  EXPECT_THAT(NumbersOf(Exits(0, run + " --set faults[0].targets=all --set faults[0].lasts=7s"), "longest_outage_ns"),
              AllOf(SizeIs(20 * kPlaces), Each(AllOf(Gt(kSecond), Lt(7'100'000'000)))));
}

TEST_F(BadNetwork, CompareCountsOnlySpansThatNeverArrive) {
  const std::string compare = "compare " + Field("late-answers.txtpb") + " --protocols gossip --seed 1 --set expect=";
  EXPECT_THAT(Exits(0, compare), Not(ContainsRegex("dropped|lost at")));
  EXPECT_THAT(Exits(0, compare + " --set traces.exporter.max_queue=2 --set traces.exporter.max_batch=1"),
              HasSubstr("lost at application: queue_full"));
}

TEST_F(BadNetwork, ANetworkThatCarriesNoPacketIsNoted) {
  Write("s.txtpb", "cluster { exports { latency: '1ms' } } traces { generated { services: 2 } }");
  EXPECT_THAT(Exits(0, "run s.txtpb --set cluster.network.loss=100%"), HasSubstr("cluster.network: has no effect"));
}

TEST_F(BadNetwork, TcpCarriesNoExportThroughAPartitionThatOutlastsItsTimeout) {
  Write("s.txtpb",
        "traces { generated { services: 3 every: '100ms' } exporter { like: 'sdk' } } expect { max_dropped: '0%' } "
        "faults { kind: 'partition' at: '5s' lasts: '40s' targets: 'backend' params { key: 'outsiders' value: 'true' } "
        "}");
  for (const std::string settings : {"--set run.duration=60s", "--set run.duration=5m --set run.settle=200s"})
    EXPECT_THAT(Exits(1, "run s.txtpb " + settings), HasSubstr("lost at application: gave_up"));
  Exits(0, "run s.txtpb --set 'faults[0].lasts=3s'");
}

TEST_F(BadNetwork, AFollowerPassesAnExportOnOverTcp) {
  Write("s.txtpb",
        "cluster { protocol: 'raft' network { loss: '1%' } } expect { max_dropped: '0%' } "
        "traces { generated { services: 3 every: '100ms' } exporter { like: 'sdk' } }");
  for (const std::string protocol : {"raft", "multi_paxos"})
    Exits(0, "run s.txtpb --seeds 1..20 --protocol " + protocol);
}

TEST_F(BadNetwork, AClusterThatNoPacketReachesIsNeverAvailable) {
  EXPECT_THAT(Said(1, "leader-link", "--set cluster.clients.loss=100% --set expect.availability=1% --keep-going"),
              ContainsRegex("availability +violated"));
  EXPECT_THAT(Faultline("run " + Field("leader-link.txtpb") + " --set cluster.clients.loss=100%").out,
              HasSubstr("available   0.0 %"));
}

// --- the account of spans ---

TEST_F(BadNetwork, ASpanThatArrivesIsNotLostWhateverItsSenderBelieves) {
  for (const std::string direction : {"out", "in"}) {
    const std::string json = Json(0, "late-answers", "--set 'faults[0].params.direction=" + direction + "'");
    EXPECT_THAT(NumbersOf(json, "gave_up"), ElementsAre(Gt(0))) << direction;
    EXPECT_THAT(json, HasSubstr(R"("lost":[],"unknown":"0","acknowledged_lost":"0")")) << direction;
  }
  EXPECT_THAT(Said(1, "late-answers", "--set 'faults[0].params.direction=in' --set 'faults[0].params.by=1h'"),
              AllOf(HasSubstr("the scenario allows no loss"), HasSubstr("lost at application: gave_up")));
}

TEST_F(BadNetwork, ACampaignSaysFirstThatTheBackendLostNoSpan) {
  EXPECT_THAT(Exits(0, "fuzz " + Field("first.txtpb") + " --explore --runs 20"),
              AllOf(HasSubstr("0 inconclusive  the backend lost no span"), HasSubstr("which is allowed: ")));
}

TEST_F(BadNetwork, SpansThatTheClusterLosesHaveTheirPlace) {
  EXPECT_THAT(Said(1, "many-collectors", "--set cluster.nodes=5"), HasSubstr("at least 1 acknowledged span"));
  const std::string json = Json(1, "many-collectors", "--set cluster.nodes=5 --keep-going");
  EXPECT_THAT(json, HasSubstr(R"("at":"cluster","reason":"disk_lost")"));
  EXPECT_THAT(NumbersOf(json, "acknowledged_lost"), ElementsAre(Gt(100)));
}

TEST_F(BadNetwork, DuplicatesAreCountedAndCanBeLimited) {
  EXPECT_EQ(Number("extra_copies", "slow-backend"), 4'744 - 3'021);
  EXPECT_THAT(Said(1, "slow-backend", "--set expect.max_duplicated=1%"), HasSubstr("VIOLATED  duplicate-spans"));
  EXPECT_THAT(Said(0, "slow-backend", "--set expect.max_duplicated=0% --set faults= --verbose"),
              ContainsRegex("duplicate-spans +holds"));
}

TEST_F(BadNetwork, AScenarioCanRequireWholeTraces) {
  const std::string limit = "--set expect.max_partial_traces=0% ";
  EXPECT_THAT(Said(0, "one-percent", limit + "--verbose"), ContainsRegex("partial-traces +holds"));
  EXPECT_THAT(Said(1, "one-percent", limit + "--set traces.transport=messages"), HasSubstr("VIOLATED  partial-traces"));
}

TEST_F(BadNetwork, ABackendThatGetsNothingMeetsNeitherLimit) {
  const std::string said =
      Faultline("run " + Field("slow-backend.txtpb") +
                " --set cluster.exports.loss=100% --set expect.max_duplicated=0% --set expect.max_partial_traces=0%")
          .out;
  EXPECT_THAT(said,
              AllOf(ContainsRegex("duplicate-spans +inconclusive"), ContainsRegex("partial-traces +inconclusive")));
}

// --- TCP ---

TEST_F(BadNetwork, AnSdkLosesNoSpanToALostPacket) {
  EXPECT_EQ(NumbersOf(Json(0, "one-percent"), "incomplete_traces").at(0), 0);
  EXPECT_GT(Number("incomplete_traces", "one-percent", "--set traces.transport=messages"), 0);
}

TEST_F(BadNetwork, TcpChangesNoRunThatLosesNoPacket) {
  EXPECT_EQ(TextsOf(Json(0, "slow-backend"), "digest"),
            TextsOf(Json(0, "slow-backend", "--set traces.transport=messages"), "digest"));
}

TEST_F(BadNetwork, TcpDiscardsADuplicateOfTheNetwork) {
  Write("s.txtpb",
        "cluster { protocol: 'gossip' network { duplicate: '10%' } } expect { max_duplicated: '0%' } "
        "traces { generated { services: 3 every: '100ms' } transport: 'tcp' }");
  Exits(0, "run s.txtpb --seeds 1..3");
  Exits(1, "run s.txtpb --seeds 1..3 --set traces.transport=messages");
}

TEST_F(BadNetwork, ASeedFileKeepsItsTransport) {
  for (const std::string transport : {"", "messages"}) {
    Exits(0, "run " + Field("one-percent.txtpb") + " --save s.seed --set traces.transport=" + transport);
    // Without the field, the file is as release 0.3.0 wrote it.
    Write("s.seed", absl::StrReplaceAll(Read("s.seed"), {{"transport: \"messages\"", ""}}));
    EXPECT_THAT(Exits(0, "replay s.seed"), HasSubstr("REPRODUCED")) << transport;
  }
}

// --- faults ---

TEST_F(BadNetwork, AFaultCutsTheLinkToTheLeaderUnderEverySeed) {
  for (const std::string role : {"leader", "current_leader", "follower"}) {
    const std::string with = " --set 'faults[0].params.with=" + role +
                             "' --set 'faults[0].targets=" + (role == "follower" ? "leader'" : "follower'");
    for (int seed = 1; seed <= 5; ++seed)
      EXPECT_GT(Number("cut", "leader-link", "--save s.seed --seed " + std::to_string(seed) + with), 0) << role;
    Exits(0, "replay s.seed");
  }
}

TEST_F(BadNetwork, AnUnknownStateIsNoOtherEndOfALink) {
  EXPECT_THAT(Said(3, "leader-link", "--set 'faults[0].params.with=state:nope'"), HasSubstr("faults[0].params.with"));
}

TEST_F(BadNetwork, AClockStepsInTheChosenDirection) {
  for (const std::string seed : {"1", "2", "3", "4"}) {
    EXPECT_THAT(Said(0, "clock-ahead", "--set 'faults[0].params.by=+1h' --verbose --seed " + seed),
                HasSubstr("1 forward"));
    EXPECT_THAT(Said(0, "clock-ahead", "--set 'faults[0].params.by=-1h' --verbose --seed " + seed),
                HasSubstr("1 back"));
  }
  EXPECT_THAT(Said(3, "clock-ahead", "--set 'faults[0].params.by=-1h..1h'"), HasSubstr("only a single length"));
}

TEST_F(BadNetwork, AFaultAimsAtAServiceByItsName) {
  EXPECT_THAT(Said(0, "one-service", "--verbose --save s.seed"), HasSubstr("0s..30s service-1 by=20s"));
  Exits(0, "replay s.seed");
  Exits(0, "fuzz " + Field("one-service.txtpb") + " --explore --runs 20");
  EXPECT_THAT(Said(3, "one-service", "--set 'faults[0].targets=service-3'"),
              HasSubstr("want one of service-0, service-1, service-2"));
  EXPECT_THAT(
      Said(0, "one-service", "--verbose --set traces.source=sdk-shop-json --set 'faults[0].targets=service:checkout'"),
      HasSubstr(" checkout by=20s"));
}

TEST_F(BadNetwork, ALostDiskIsExcusedForTheTrueReason) {
  EXPECT_THAT(Said(2, "empty-disk"), HasSubstr("did nothing"));
  EXPECT_THAT(Faultline("run " + Field("empty-disk.txtpb") + " --set cluster.disk.budget=unrestricted").out,
              AllOf(HasSubstr("5 of 5 disks must be intact"), Not(HasSubstr("no majority"))));
}

class EmptyDisk : public BadNetwork, public testing::WithParamInterface<std::string> {
 protected:
  [[nodiscard]] std::string Cluster(const std::string& settings) const {
    const std::string acks = GetParam() == "swim" ? "" : "config { key: 'acks' value: '2' } ";
    return "cluster { protocol: '" + GetParam() + "' " + acks + settings + " } ";
  }
};

TEST_P(EmptyDisk, AMemberReturnsAfterAddMemberAndCatchesUp) {
  const std::string wipe = Cluster("disk { budget: 'unrestricted' }") + "run { core: 'all' } " +
                           "faults { kind: 'wipe' at: '4s' lasts: '1s' targets: 'n1' } ";
  Write("lost.txtpb", wipe);
  const std::string lost = Faultline("run lost.txtpb --verbose").out;
  EXPECT_THAT(lost, AllOf(HasSubstr("1 node halted"), HasSubstr("until a fault add_member")));
  Write("back.txtpb", wipe + "faults { kind: 'add_member' at: '6s' lasts: '1s' targets: 'n1' }");
  // Each of the five nodes is checked, and in SWIM for each other one.
  EXPECT_THAT(
      Exits(0, "run back.txtpb --verbose --save s.seed"),
      AllOf(HasSubstr("0 nodes halted"), ContainsRegex(GetParam() == "swim" ? "swim-completeness +holds +20 checks\n"
                                                                            : "updates-spread +holds +5 checks\n")));
  Exits(0, "replay s.seed");
}

// Late answers that were meant for the old disk, forgotten tombstones and second replacements all occur here.
TEST_P(EmptyDisk, MembersThatReturnAgainAndAgainBreakNoInvariant) {
  Write("s.txtpb", Cluster(GetParam() == "swim" ? "disk { budget: 'unrestricted' }" : "") +
                       "faults { kind: 'wipe' every: '500ms..2s' lasts: '10ms..1s' targets: 'all' } " +
                       "faults { kind: 'add_member' every: '1s..2s' lasts: '500ms' targets: 'all' }");
  Exits(0, "fuzz s.txtpb --explore --runs 200 --no-shrink");
  if (GetParam() != "swim") Exits(0, "fuzz s.txtpb --explore --runs 200 --set cluster.config.conflicts=siblings");
}

INSTANTIATE_TEST_SUITE_P(Protocols, EmptyDisk, testing::Values("gossip", "causal_broadcast", "swim"),
                         [](const auto& protocol) { return protocol.param; });

TEST_F(BadNetwork, ANewDiskHidesNoLostSpan) {
  const std::string all_disks =
      "cluster { protocol: 'gossip' disk { budget: 'unrestricted' } } traces { generated { services: 3 every: '100ms' "
      "} } "
      "faults { kind: 'wipe' at: '10s' lasts: '1s' targets: 'all' } "
      "faults { kind: 'add_member' at: '12s' lasts: '1s' targets: 'all' }";
  Write("s.txtpb", all_disks);
  EXPECT_THAT(Faultline("run s.txtpb").out,
              AllOf(HasSubstr("inconclusive"), HasSubstr("disks must be intact"), ContainsRegex("lost at cluster")));
  EXPECT_THAT(Faultline("fuzz s.txtpb --runs 3").out,
              AllOf(ContainsRegex("excused +3 runs"), HasSubstr("cluster.disk.budget")));
  EXPECT_THAT(Exits(1, "run s.txtpb --set expect.max_dropped=0%"), HasSubstr("the cluster's own losses"));
  EXPECT_THAT(Faultline("run s.txtpb --set expect.max_dropped=90%").out, Not(HasSubstr("VIOLATED")));
}

// --- large clusters ---

TEST_F(BadNetwork, AStoryOfManyNodesKeepsItsVerbs) {
  EXPECT_THAT(Said(1, "many-collectors", "--save s.seed"),
              AllOf(HasSubstr("all 100 nodes crash"), HasSubstr("all 100 nodes lose"),
                    HasSubstr("all 100 nodes restart"), ContainsRegex("partition [0-9]+ of 100 nodes")));
  EXPECT_THAT(Exits(0, "explain s.seed"), AllOf(HasSubstr("all 100 nodes crash"), HasSubstr("--odds 100 shows")));
  Exits(0, "view s.seed --as svg -o s.svg");
  EXPECT_THAT(Read("s.svg"), AllOf(HasSubstr("all 100 nodes crash"), ContainsRegex(">9[0-9] others<")));
}

TEST_F(BadNetwork, ManyReceiversOfASpanShareALine) {
  EXPECT_THAT(Said(1, "many-collectors", "--save s.seed"), HasSubstr("VIOLATED"));
  const std::string story = Exits(0, "explain s.seed");
  EXPECT_THAT(story, ContainsRegex("receives the span from [^\n]*so do [0-9]+ other nodes"));
  const std::vector<std::string> parts = absl::StrSplit(story, "receives the span");
  EXPECT_LE(parts.size(), 8U) << story;
}

TEST_F(BadNetwork, AnElectionAmongAThousandServersOverflowsNoBound) {
  const std::string said = Said(2, "thousand-collectors", "--set run.max_events=500000");
  EXPECT_THAT(said, AllOf(HasSubstr("budget of 500000 events"), Not(HasSubstr("VIOLATED"))));
}

// --- clocks of hosts ---

TEST_F(BadNetwork, TracesFindsTheHostWithAWrongClock) {
  const std::string json = Exits(0, "traces " + Field("four-hosts.jsonl") + " --format json");
  EXPECT_THAT(TextsOf(json, "host"), ElementsAre("stock-3"));
  const auto is_about = [](std::int64_t offset) {
    return AllOf(Gt(offset - kSecond / 100), Lt(offset + kSecond / 100));
  };
  EXPECT_THAT(NumbersOf(json, "offset_ns"), ElementsAre(is_about(0), is_about(0), is_about(-2 * kSecond)));
}

TEST_F(BadNetwork, CallsThatDisagreeGiveNoTightOffset) {
  std::filesystem::copy_file(Field("four-hosts.jsonl"), Path("named.jsonl"));
  Write("unnamed.jsonl",
        absl::StrReplaceAll(Read("named.jsonl"), {{"host.name", "other"}, {"service.instance.id", "another"}}));
  const std::string json = Exits(0, "traces unnamed.jsonl --format json");
  EXPECT_THAT(NumbersOf(json, "offset_ns"), Each(AllOf(Gt(-kSecond / 100), Lt(kSecond / 100))));
  EXPECT_THAT(NumbersOf(json, "uncertainty_ns"), testing::Contains(Gt(kSecond)));
}

}  // namespace
}  // namespace bad_network_test
