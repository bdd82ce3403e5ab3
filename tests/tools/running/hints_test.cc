// A hint names a setting only after other seeds have ruled out chance.
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/workspace.h"

namespace hints_test {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

class LikelyCauses : public testing::Test, public harness::Workspace {};

// Without the drift, seed 5 and two others happen to hold.
TEST_F(LikelyCauses, OmitADriftWhoseCureWorksByChance) {
  EXPECT_THAT(Exits(1, "run " + Field("drift.txtpb") + " --seeds 1..40 --format json"),
              Not(HasSubstr("cluster.clock.drift")));
}

TEST_F(LikelyCauses, NameASkewThatBreaksEverySeed) {
  EXPECT_THAT(Exits(0, "run skewed_traces:strict --seed 1 --format json"), HasSubstr("clocks differ by more than"));
}

TEST_F(LikelyCauses, NameTwoHarmfulSettingsButNoInnocentThird) {
  Write("s.txtpb", R"(
    cluster { protocol: "raft" nodes: 3 network { loss: "100%" corrupt: "100%" bandwidth: "1GB/s" } }
    run { duration: "2s" })");
  EXPECT_THAT(Exits(1, "run s.txtpb --format json"),
              AllOf(HasSubstr("network.loss"), HasSubstr("network.corrupt"), Not(HasSubstr("network.bandwidth"))));
}

}  // namespace
}  // namespace hints_test
