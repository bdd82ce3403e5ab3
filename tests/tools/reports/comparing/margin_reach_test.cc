// A margin reports only the values that it simulated, with their samples.
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/program.h"

namespace tools::margin_reach_test {
namespace {

using harness::Faultline;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

TEST(MarginReach, TheDefaultSampleFindsALossThatOneSeedSurvives) {
  const std::string out = Faultline("run lossy_links --margin cluster.network.loss=0%..30% --verbose").out;
  EXPECT_THAT(out, HasSubstr(", 20 seeds, "));
  EXPECT_THAT(out, ContainsRegex("trace-completeness [^\n]*[1-9][0-9]* of 20 runs (violated|inconclusive)"));
  EXPECT_THAT(out, Not(HasSubstr("holds")));
}

TEST(MarginReach, ALongFaultLengthensTheStorm) {
  const std::string out = Faultline("run fanout_two_backends --seeds 1..3 --margin 'faults[0].lasts=1m..10h'").out;
  // After gRPC's attempt at about 180 s, the next comes too late for five minutes of retries.
  EXPECT_THAT(out, ContainsRegex("end-to-end-delivery +breaks at 1[6-9][0-9]s"));
  EXPECT_THAT(out, HasSubstr("run.duration was lengthened"));
  EXPECT_THAT(out, HasSubstr("larger values were not simulated"));
  EXPECT_THAT(out, Not(HasSubstr("10h")));
  const std::string replay = out.substr(out.rfind("run fanout"));
  EXPECT_EQ(Faultline(replay.substr(0, replay.find('\n'))).code, 1);
}

TEST(MarginReach, ALateFaultLengthensTheStorm) {
  for (const std::string words :
       {"fanout_two_backends --margin 'faults[0].at=140s..3m'", "leader_crash --margin 'faults[0].every=1s..3m'",
        "paused_holder --set 'faults[0].when=LockEntered #20' --margin 'faults[0].lasts=1s..3m'"}) {
    EXPECT_THAT(Faultline("run --seed 1 " + words).out,
                testing::AllOf(HasSubstr("0 of 1 run violated up to 3m\n"), HasSubstr("run.duration was lengthened")));
  }
}

TEST(MarginReach, AFaultThatNeverBeginsOrIsCutShowsNothing) {
  const harness::Result never = Faultline(
      "run paused_holder --seed 1 --set 'faults[0].when=LockEntered #9999' --margin 'faults[0].lasts=1s..9s'");
  EXPECT_EQ(never.code, 2);
  EXPECT_THAT(never.out, HasSubstr("faults[0] never began"));
  const std::string cut =
      Faultline("run leader_crash --seed 1 --set run.quiet.every=5s --margin 'faults[0].lasts=1s..20s'").out;
  EXPECT_THAT(cut, HasSubstr("by run.quiet"));
  EXPECT_THAT(cut, Not(HasSubstr("up to 20s")));
}

TEST(MarginReach, AValueWithInconclusiveRunsDoesNotHold) {
  const std::string out = Faultline("run quiet --seeds 1..2 --margin run.max_events=1000..1000000 --downward").out;
  EXPECT_THAT(out, HasSubstr("2 of 2 runs inconclusive at 1000\n"));
  EXPECT_THAT(out, Not(ContainsRegex("down to 1000[^0]")));
}

TEST(MarginReach, CountsThatWouldRunAsOthersAreLeftOut) {
  EXPECT_THAT(Faultline("run lost_payment --seed 1 --margin cluster.config.steps=1..40").out,
              testing::AllOf(HasSubstr(" in 1..16, "), HasSubstr("at most 16 steps")));
  EXPECT_EQ(Faultline("run lost_payment --margin cluster.config.steps=20..40").code, 3);
  EXPECT_THAT(
      Faultline("run backpressure --seed 1 --margin 'agent.exporters[0].sending_queue.queue_size=0..1000'").out,
      testing::AllOf(HasSubstr(" in 1..1000, "), HasSubstr("0 selects the default"), HasSubstr("identical runs")));
}

}  // namespace
}  // namespace tools::margin_reach_test
