// A fix that cures a scenario also cures the shrunk file of its finding.
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/workspace.h"

namespace same_bug_test {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

class SameBug : public testing::Test, public harness::Workspace {
 protected:
  SameBug() {
    Write("acks.txtpb", R"(
      cluster { protocol: "gossip" nodes: 5 config { key: "rumours" value: "none" } disk { write_back: "5s" } }
      traces { generated { services: 2 every: "200ms" } } run { duration: "10s" }
      faults { kind: "crash" when: "SpanAcknowledged" lasts: "1s" targets: "trigger" })");
  }
  void Shrink(const std::string& scenario) const {
    Exits(1, "run " + scenario + " --set expect.violates= --seeds 1..8 --save first.seed");
    Exits(0, "shrink first.seed -o small.seed --max-events 4000000");
  }
  void ExpectCure(const std::string& scenario, const std::string& sets) const {
    Shrink(scenario);
    EXPECT_THAT(Exits(0, "replay small.seed --expect holds --max-events 20000000 " + sets), HasSubstr("FIXED"));
  }
};

TEST_F(SameBug, KeepsEnoughNodesForReplicationToMatter) { ExpectCure("acks.txtpb", "--set cluster.config.acks=3"); }

TEST_F(SameBug, KeepsThePromiseOfABackend) {
  ExpectCure("ring_incidents:two_crashes", "--set cluster.config.ack=disk");
}

TEST_F(SameBug, MakesNoCrashOfAMilderFault) {
  ExpectCure("ring_incidents:cancelled_write", "--set cluster.config.late_writes=finish");
}

TEST_F(SameBug, OverloadsNoPipeline) {
  const std::string cache = " --set gateway.tail_sampling.decision_cache.";
  ExpectCure("tail_sampling_late_spans:no_cache",
             cache + "sampled_cache_size=100000" + cache + "non_sampled_cache_size=100000");
}

TEST_F(SameBug, NeedsOnlyOneNodeIfTheOriginalStoppedAMajority) {
  Shrink("sync_off");
  EXPECT_THAT(Read("small.seed"), HasSubstr("nodes: 1\n"));
}

TEST_F(SameBug, ReplaySaysWhichSettingChangesNothing) {
  Exits(1, "run acks.txtpb --set cluster.nodes=1 --save one.seed");
  EXPECT_THAT(Exits(1, "replay one.seed --expect holds --set cluster.config.acks=3 --set cluster.exports.latency=7ms"),
              AllOf(HasSubstr("--set cluster.config.acks=3 changes no event in this run of 1 node"),
                    Not(HasSubstr("latency=7ms changes no event"))));
}

TEST_F(SameBug, TheStorySaysThatTheAcknowledgementIsOnItsWay) {
  Shrink("acks.txtpb");
  EXPECT_THAT(Exits(0, "explain small.seed --no-odds"),
              HasSubstr("still holds the span (the acknowledgement is on its way, and it will then forget the span)"));
}

}  // namespace
}  // namespace same_bug_test
