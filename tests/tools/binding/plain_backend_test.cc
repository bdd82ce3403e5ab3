// A scenario with traces and no protocol, in each command that takes a scenario.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "tests/harness/workspace.h"

namespace plain_backend_test {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

class PlainBackend : public testing::Test, public harness::Workspace {
 protected:
  PlainBackend() {
    Write("outage.txtpb", R"(
      traces {
        generated { services: 2 every: "200ms" }
        exporter { schedule_delay: "200ms" }
        tiers { name: "agent" batch {} exporters {} }
      }
      faults { kind: "crash" at: "2s" lasts: "5s" targets: "backend" }
      run { duration: "10s" settle: "120s" }
      expect { max_dropped: "0%" })");
  }
  const std::string small_queue = " --set 'agent.exporters[0].sending_queue.queue_size=2'";
};

TEST_F(PlainBackend, KeepsAcknowledgedSpansThroughAnOutage) {
  for (const std::string more : {"", " --set cluster.nodes=3", " --set traces.tiers=", " --protocol raft"})
    EXPECT_THAT(Exits(0, "run outage.txtpb --verbose" + more), HasSubstr("trace-completeness"));
}

TEST_F(PlainBackend, HasOneNodeAndNoParameters) {
  EXPECT_THAT(Exits(3, "run outage.txtpb --set 'faults[0].targets=n1'"), HasSubstr("it has n0 to n0"));
  EXPECT_THAT(Exits(3, "run outage.txtpb --set cluster.config.x=1"), HasSubstr("no parameter of plain_backend"));
}

TEST_F(PlainBackend, ALossIsReplayedShrunkAndPictured) {
  EXPECT_THAT(Exits(1, "run outage.txtpb --save a.seed" + small_queue), HasSubstr("lost at agent: queue_full"));
  EXPECT_THAT(Faultline("replay a.seed").out, HasSubstr("REPRODUCED"));
  Exits(0, "shrink a.seed --max-events 30000 --output b.seed");
  EXPECT_THAT(Faultline("replay b.seed").out, HasSubstr("REPRODUCED"));
  Exits(0, "view b.seed --output b.html");
  EXPECT_THAT(Read("b.html"), HasSubstr("plain_backend"));
}

TEST_F(PlainBackend, HasSweepsAndMargins) {
  EXPECT_THAT(Faultline("sweep outage.txtpb --vary agent.nodes=1..2" + small_queue).out, HasSubstr("queue_full"));
  EXPECT_THAT(Faultline("run outage.txtpb --seeds 1..2 --margin 'faults[0].lasts=1ms..5s'" + small_queue).out,
              ContainsRegex("end-to-end-delivery +breaks"));
}

TEST_F(PlainBackend, SurvivesSwarms) {
  Write("swarm.txtpb", "traces {} swarm {} expect { pooled: true }");
  for (const std::string more : {"", " --set cluster.nodes=3", " --set swarm.tiers=true"})
    EXPECT_THAT(Exits(0, "fuzz swarm.txtpb --runs 40" + more), HasSubstr("40 as expected"));
}

TEST_F(PlainBackend, OneNodeOrdersTheDecisionsOfAssemblers) {
  Exits(0, "run leader_finalizes_trace --seed 1 --set cluster=");
}

TEST_F(PlainBackend, IsNoProtocolToListOrCompare) {
  EXPECT_THAT(Exits(0, "list protocols"), Not(HasSubstr("plain_backend")));
  EXPECT_THAT(Exits(3, "compare outage.txtpb"), HasSubstr("has a plain backend"));
  Write("clients.txtpb", "workload {}");
  EXPECT_THAT(Exits(3, "run clients.txtpb"), HasSubstr("cluster.protocol: name one of"));
  EXPECT_THAT(Exits(3, "run clients.txtpb --protocol plain_backend"), HasSubstr("serves no clients"));
}

}  // namespace
}  // namespace plain_backend_test
