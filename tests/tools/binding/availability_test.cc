// `expect.availability` for protocols, through each command that judges a run.
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/json.h"
#include "tests/harness/workspace.h"

namespace availability_test {
namespace {

using harness::TextsOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

class ExpectedAvailability : public testing::Test, public harness::Workspace {
 protected:
  ExpectedAvailability() {
    Write("outage.txtpb", R"(
      cluster { protocol: "raft" nodes: 3 }
      workload { clients: 2 timeout: "100ms" }
      faults { kind: "clock_step" at: "1s" lasts: "100ms" targets: "n0" }
      faults { kind: "crash" at: "2s" lasts: "3s" targets: "all" }
      run { duration: "6s" }
      expect { availability: "85%" })");
  }
  [[nodiscard]] auto Violated(int code, const std::string& arguments) const {
    return TextsOf(Exits(code, "run " + arguments + " --format json"), "monitor");
  }
};

TEST_F(ExpectedAvailability, SlowDisksMissIt) {
  EXPECT_THAT(Violated(1, Field("slow-disks.txtpb") + " --set expect.availability=90%"), ElementsAre("availability"));
  Exits(0, "run " + Field("slow-disks.txtpb") + " --set expect.availability=1%");
}

TEST_F(ExpectedAvailability, CountsRequestsThatAreNeitherReadsNorWrites) {
  EXPECT_THAT(Violated(1, "outage.txtpb --set cluster.protocol=swim"), ElementsAre("availability"));
  Exits(0, "run outage.txtpb --set cluster.protocol=swim --set faults= --set expect.availability=100%");
}

TEST_F(ExpectedAvailability, CanBeNamedLikeAnyInvariant) {
  Exits(0, "run outage.txtpb --set expect.violates=availability");
  Exits(1, "run outage.txtpb --set expect.violates=availability --set faults=");
  Exits(0, "run outage.txtpb --set expect.holds=availability --set faults=");
  Exits(0, "run outage.txtpb --set expect.protocols=zab");
}

TEST_F(ExpectedAvailability, YieldsToAnEarlierViolation) {
  const std::string lossy = "sync_off --seed 1 --set expect.availability=100%";
  EXPECT_THAT(Violated(0, lossy), ElementsAre("acknowledged-is-durable"));
  EXPECT_THAT(Violated(1, lossy + " --set run.until=availability"), ElementsAre("availability"));
}

TEST_F(ExpectedAvailability, NeverPassesUnjudged) {
  for (const std::string collectors : {"flagship", "tier_swarm"}) {
    EXPECT_THAT(Exits(0, "run " + collectors + " --set expect.availability=1% --verbose"),
                testing::ContainsRegex("availability +holds +[1-9]"));
  }
  Exits(2, "run outage.txtpb --set run.max_events=500");
  Exits(
      0,
      "run swarm --seeds 1..8 --set expect.availability=0% --set expect.holds=availability --set expect.pooled=false");
}

TEST_F(ExpectedAvailability, ShrinksToTheFaultThatCostsTheRequests) {
  Exits(1, "fuzz outage.txtpb --runs 1");
  const std::string shrunk = Read("found/latest/smallest.seed");
  EXPECT_THAT(shrunk.substr(0, shrunk.find("\nsearch {")),
              testing::AllOf(HasSubstr("\"crash\""), Not(HasSubstr("clock_step"))));
  Exits(0, "replay found/latest/smallest.seed");
  EXPECT_THAT(Exits(0, "explain found/latest/smallest.seed"), HasSubstr("times out"));
}

}  // namespace
}  // namespace availability_test
