// A scenario runs as it was typed. Otherwise the output says so and names the field.
#include <string>
#include <utility>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/workspace.h"

namespace notes_test {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

class Notes : public testing::Test, public harness::Workspace {
 protected:
  Notes() {
    Write("s.txtpb", R"(cluster { protocol: "raft" nodes: 3 } workload { clients: 2 } run { duration: "3s" }
                        faults { kind: "crash" at: "1s" lasts: "1s" targets: "n0" })");
  }
};

TEST_F(Notes, NameTheField) {
  EXPECT_THAT(Exits(0, "run s.txtpb --set workload.clients="), Not(HasSubstr("note")));
  const std::vector<std::pair<std::string, std::string>> cases{
      {"cluster.nodes=0", "cluster.nodes: 0 means the default"},
      {"workload.clients=0", "workload.clients: 0 means the default"},
      {"'faults[0].lasts=1h'", "faults[0].lasts: crash was cut short when the fault phase ended at 3s (run.duration)"},
      {"'faults[0].at=3s'", "faults[0].at: crash never began"},
      {"'faults[0].targets=all' --set run.keep_quorum=true", "run.keep_quorum: faults[0] (crash) spared some nodes"},
      {"cluster.network.reorder_delay=1s", "cluster.network.reorder_delay: has no effect"},
      {"cluster.exports.loss=5%", "cluster.exports: has no effect"},
      {"run.warm_up=1s", "run.warm_up: has no effect"},
      {"workload.changes=5% --protocol gossip", "workload.changes: has no effect on gossip"},
      {"cluster.config.steps=40 --protocol saga", "cluster.config.steps: "}};
  for (const auto& [set, note] : cases) EXPECT_THAT(Faultline("run s.txtpb --set " + set).out, HasSubstr(note));
}

TEST_F(Notes, ReachEveryCommandThatRunsAScenario) {
  for (const std::string command :
       {"run --seeds 1..2", "run --format json", "fuzz --runs 2", "view --no-odds", "compare --protocols raft --seed 1",
        "run --seed 1 --margin cluster.network.loss=0%..1%"}) {
    EXPECT_THAT(Faultline(command + " s.txtpb --set workload.keys=0").out, HasSubstr("0 means the default")) << command;
  }
}

TEST_F(Notes, NameTheColumnOfASweep) {
  const std::string size = ".exporters[0].sending_queue.queue_size";
  EXPECT_THAT(Exits(0, "sweep " + Field("no-queue.txtpb") + " --seeds 1..1 --vary 'lb" + size + "=0,1,1000'"),
              HasSubstr("column 0: traces.tiers[0]" + size + ": 0 means the default"));
  EXPECT_THAT(Faultline("run backpressure --set gateway.nodes=0").out, HasSubstr(".nodes: 0 means the default"));
}

TEST_F(Notes, NameTheBudgetThatSparedAVictim) {
  EXPECT_THAT(Faultline("run " + Field("wipe-one.txtpb") + " --seeds 1..9").out,
              AllOf(HasSubstr("cluster.disk.budget"), HasSubstr("(5 runs)")));
}

TEST_F(Notes, SayHowToTurnGeneratedTracesOff) {
  const std::string sweep = "sweep gateway_restart:cache --seeds 1..1 --traces " + Field("one-trace.jsonl");
  EXPECT_THAT(Exits(0, sweep), HasSubstr("--set traces.generated= turns them off"));
  EXPECT_THAT(Exits(0, sweep + " --set traces.generated="), Not(HasSubstr("generated")));
}

TEST_F(Notes, ARecordingOfAWeekIsRefusedBeforeTheRun) {
  EXPECT_THAT(Exits(3, "run black_friday_replay --traces " + Field("week-apart.jsonl")),
              AllOf(HasSubstr("traces.speed"), HasSubstr("h to replay")));
}

#ifndef __SANITIZE_ADDRESS__  // it needs more address space than this limit
TEST_F(Notes, ALackOfMemoryIsNotCalledABug) {
  const harness::Result result =
      harness::Shell("ulimit -v 400000; " FAULTLINE_PROGRAM " run " + Field("day-of-traces.txtpb"));
  EXPECT_EQ(result.code, 3);
  EXPECT_THAT(result.out, AllOf(HasSubstr("memory ran out"), HasSubstr("run.duration"), Not(HasSubstr("bug"))));
}
#endif

}  // namespace
}  // namespace notes_test
