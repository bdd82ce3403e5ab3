// End-to-end tests of tiers, `sweep` and `traces`.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "tests/harness/golden.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"
#include "tests/harness/workspace.h"

namespace tiers_test {
namespace {

using harness::Faultline;
using testing::HasSubstr;

TEST(Tiers, AnInvalidTopologyIsRefusedWithTheReason) { EXPECT_GOLDEN("tiers/topology", harness::RefusedCommand); }

TEST(Tiers, InvalidRegionsAreRefusedWithTheReason) { EXPECT_GOLDEN("tiers/regions", harness::RefusedCommand); }

TEST(Tiers, LoseTheirDisksOnlyIfDiskFaultsAreEnabled) {
  const std::string command = "run cross_region_gossip:local_acks";
  EXPECT_THAT(Faultline(command).out, HasSubstr("lost at store: disk_lost"));
  EXPECT_THAT(Faultline(command + " --set store.disk_faults=false").out, testing::Not(HasSubstr("disk_lost")));
}

TEST(Tiers, TheSpareCopyOfALateAnswerIsNotBlamedForALoss) {
  const std::string out =
      Faultline(
          "run agent_gateway_lossy --set agent.batch= --set cluster.exports= --set run.duration=3s "
          "--set 'agent.exporters[0].sending_queue.enabled=false' --set gateway.groupbytrace.num_traces=1")
          .out;
  EXPECT_THAT(out, HasSubstr("lost at gateway: evicted"));
  EXPECT_THAT(out, testing::Not(HasSubstr(": duplicate")));
}

TEST(Tiers, AStandbyExporterTakesWhatTheFirstFails) {
  const harness::Workspace folder;
  folder.Write("a.txtpb", R"(
    traces {
      generated { services: 3 every: "200ms" }
      exporter { schedule_delay: "500ms" }
      tiers {
        name: "gateway" nodes: 2 batch {}
        exporters { endpoint: "first" sending_queue { enabled: false } retry_on_failure { enabled: false } }
        exporters { endpoint: "backend" standby: true }
      }
      tiers { name: "first" exporters { sending_queue { enabled: false } } }
    }
    faults { kind: "crash" at: "2s" lasts: "5s" targets: "tier:first" }
    run { duration: "10s" }
    expect { max_dropped: "0%" })");
  folder.Exits(0, "run a.txtpb --seeds 1..5");
  const std::string queue = " --set 'gateway.exporters[1].sending_queue.";
  EXPECT_THAT(folder.Exits(1, "run a.txtpb" + queue + "sizer=bytes'" + queue + "queue_size=1'"),
              HasSubstr("lost at gateway"));
  EXPECT_THAT(folder.Exits(3, "run a.txtpb --set 'gateway.exporters[0].standby=true'"),
              HasSubstr("want an exporter before"));
  // Every copy is accounted for, whatever stops the gateway.
  for (const std::string batch : {"", " --set gateway.batch="})
    folder.Exits(
        0, "fuzz a.txtpb --runs 40 --set faults= --set expect= --set expect.pooled=true --set swarm.without=" + batch);
}

TEST(Tiers, TheViolationOfAVariantIsSavedAndReplayed) {
  const harness::TemporaryFolder folder;
  const std::string seed = folder.Path("lost.seed");
  EXPECT_THAT(Faultline("run crash_wal_replay:memory_queue --save " + seed).out, HasSubstr("lost at gateway: crash"));
  EXPECT_THAT(Faultline("replay " + seed).out, HasSubstr("REPRODUCED"));
}

TEST(Tiers, ABackendWithoutConsensusGivesATraceTwoDeciders) {
  EXPECT_THAT(Faultline("run leader_finalizes_trace --set cluster.protocol=gossip --seeds 1..20").out,
              HasSubstr("VIOLATED  one-decider"));
}

TEST(Tiers, AReportAtTheStartOfASpanMakesNoTraceMalformed) {
  const harness::Result result = Faultline("run skewed_traces --set traces.generated.early_reports=true");
  EXPECT_EQ(result.code, 0) << result.out;
}

TEST(Tiers, AScenarioMayExpectLateSpans) {
  const std::string command = "run skewed_traces --set collector.assemble.quiet=1s";
  EXPECT_THAT(Faultline(command).out, HasSubstr("VIOLATED  completion-soundness"));
  EXPECT_EQ(Faultline(command + " --set collector.assemble.late_spans=true").code, 0);
}

TEST(Tiers, AMarginFindsTheShortestSafeWait) {
  const std::string out =
      Faultline("run skewed_traces --margin collector.assemble.quiet=1s..5s --downward --verbose").out;
  // The slowest spans take 3 s.
  EXPECT_THAT(
      out,
      testing::ContainsRegex(
          "completion-soundness +breaks at [23]\\.[0-9]+s +seed [0-9]+ +[0-9]+ of 20 runs violated, 0 of 20 at [23]"));
  EXPECT_THAT(out, testing::ContainsRegex("one-decider +0 of 20 runs violated down to 1s"));
  EXPECT_THAT(out, HasSubstr("every smaller one"));
  EXPECT_EQ(Faultline("run skewed_traces --downward").code, 3);
}

TEST(Sweep, HasAColumnPerValueAndDoesNotDependOnThreads) {
  const std::string command = "sweep tail_sampling_late_spans --seeds 1..2 --vary gateway.nodes=2..4 --format json";
  const harness::Result result = Faultline(command + " --jobs 1");
  EXPECT_EQ(result.code, 0);
  EXPECT_THAT(result.out, testing::ContainsRegex(R"("name":"2","runs":"2".*"name":"3".*"name":"4")"));
  EXPECT_EQ(Faultline(command + " --jobs 2").out, result.out);
}

TEST(Sweep, RefusesAMissingOrInvalidVaryOption) {
  for (const std::string arguments :
       {"flagship --vary nodes", "backpressure --vary x", "backpressure --vary agent.nodes=1,many",
        "backpressure --vary agent.nodes=3..1"}) {
    EXPECT_EQ(Faultline("sweep " + arguments).code, 3) << arguments;
  }
}

TEST(TracesCommand, PrintsStatisticsOnRequest) {
  const std::string command = "traces --statistics " FAULTLINE_SOURCE_DIR "/scenarios/data/sdk-shop-json";
  EXPECT_THAT(Faultline(command).out, testing::ContainsRegex("\n  traces +144\n"));
  EXPECT_THAT(Faultline(command + " --format json").out, testing::StartsWith(R"({"spans":"1248","invalid":"0",)"));
  EXPECT_EQ(Faultline(command + " --strict").code, 1);
}

TEST(TracesCommand, FailsForAFindingOnlyInStrictMode) {
  const std::string command = "traces " FAULTLINE_SOURCE_DIR "/scenarios/data/sdk-shop-json";
  const harness::Result result = Faultline(command + " --format json");
  EXPECT_EQ(result.code, 0);
  EXPECT_THAT(result.out, testing::StartsWith(R"({"spans":"1248","traces":"144",)"));
  EXPECT_THAT(result.out, HasSubstr(R"("findings":[{"kind":"orphan","trace":")"));
  EXPECT_EQ(Faultline(command + " --strict").code, 1);
  EXPECT_EQ(Faultline(command + " --max-skew soon").code, 3);
  EXPECT_EQ(Faultline("traces " FAULTLINE_SOURCE_DIR "/LICENSE").code, 3);
}

}  // namespace
}  // namespace tiers_test
