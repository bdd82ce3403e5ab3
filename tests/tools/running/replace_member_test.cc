// A member is removed, wiped and added again: faults 0, 1 and 2 of the scenario.
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/program.h"

namespace replace_member_test {
namespace {

using testing::HasSubstr;
using testing::Not;

class ReplaceMember : public testing::TestWithParam<std::string> {
 protected:
  static harness::Result Play(const std::string& more) {
    return harness::Faultline(
        "run " FAULTLINE_SOURCE_DIR "/tests/testdata/field/replace-member.txtpb --set cluster.protocol=" + GetParam() +
        " --verbose " + more);
  }
  static void ExpectHolds(const std::string& more, const std::string& halted) {
    const harness::Result result = Play(more);
    EXPECT_EQ(result.code, 0) << result.out;
    EXPECT_THAT(result.out, Not(HasSubstr("excused")));
    EXPECT_THAT(result.out, HasSubstr(halted));
  }
};

TEST_P(ReplaceMember, ItReturns) { ExpectHolds("", "0 nodes halted"); }
TEST_P(ReplaceMember, TheDiskMayFailFirst) { ExpectHolds("--set 'faults[1].at=1s'", "0 nodes halted"); }
TEST_P(ReplaceMember, ItMayBeAddedWhileDown) { ExpectHolds("--set 'faults[1].lasts=12s'", "0 nodes halted"); }
TEST_P(ReplaceMember, TheBudgetAllowsTheWipe) { ExpectHolds("--set cluster.disk.budget=quorum", "0 nodes halted"); }
TEST_P(ReplaceMember, AWipedVoterStaysHalted) { ExpectHolds("--set 'faults[0].kind=pause'", "1 node halted"); }

constexpr const char* kWipeTwoOthers =
    " --set 'faults[3].kind=wipe' --set 'faults[3].at=20s' --set 'faults[3].lasts=1s'"
    " --set 'faults[3].targets[0]=n0' --set 'faults[3].targets[1]=n1'";

TEST_P(ReplaceMember, ItCompletesAMajority) { ExpectHolds(kWipeTwoOthers, "2 nodes halted"); }

TEST_P(ReplaceMember, ARemovedNodeWithAnIntactDiskDoesNot) {
  EXPECT_THAT(Play(std::string("--set 'faults[1].kind=pause' --set 'faults[2].kind=pause'") + kWipeTwoOthers).out,
              HasSubstr("no majority has an intact disk: n0 n1"));
}

INSTANTIATE_TEST_SUITE_P(Logs, ReplaceMember, testing::Values("raft", "multi_paxos"),
                         [](const auto& info) { return info.param; });

}  // namespace
}  // namespace replace_member_test
