// The steps of an explanation: their numbers, their marks, the differences of fields, and folded consensus.
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "sim/observers/difference.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"
#include "tests/paths.h"
#include "tools/reports/explaining/delivery_marks.h"

namespace tools::explain_steps_test {
namespace {

using harness::Faultline;
using sim::Difference;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

std::string OfCause(const std::string& name, const std::string& options = "") {
  return Faultline("explain --steps --no-odds " FAULTLINE_SOURCE_DIR "/tests/pictures/causes/" + name + ".seed " +
                   options)
      .out;
}

std::string OfRun(const std::string& run, const std::string& options = "") {
  const harness::TemporaryFolder folder;
  Faultline("run " + run + " --jobs 1 --save " + folder.Path("a.seed"));
  std::string text = Faultline("explain --steps --no-odds " + folder.Path("a.seed") + " " + options).out;
  EXPECT_THAT(text, HasSubstr("VIOLATED"));
  return text;
}

TEST(ExplainSteps, AMapShowsOnlyTheEntriesThatDiffer) {
  EXPECT_EQ(Difference("[a:1 b:2 c:3]", "[b:2 c:4 d:5]"), "[changed c:4, added d:5, removed a]");
  EXPECT_EQ(Difference("[a:1]", "[]"), "[removed a]");
  EXPECT_EQ(Difference("[n0:1:x n0:2:y]", "[n0:2:y n0:3:z]"), "[added n0:3:z, removed n0:1]");
  EXPECT_EQ(Difference("[a:[x:1 y:2] b:[]]", "[a:[x:1 y:3] b:[]]"), "[changed a:[changed y:3]]");
  EXPECT_EQ(Difference("[Key{1 2}:one two]", "[Key{1 2}:one three]"), "[changed Key{1 2}:one three]");
  EXPECT_EQ(Difference("Leader{t1 [a:1] [b:1]}", "Leader{t1 ready [a:1] [b:1 c:2]}"), "Leader{t1 ready … [added c:2]}");
}

TEST(ExplainSteps, SoDoesALongList) {
  std::string middle;
  for (int i = 100; i < 200; ++i) middle += " " + std::to_string(i);
  EXPECT_EQ(Difference("[1" + middle + "]", "[1" + middle + " batch(7 spans)]"), "[added batch(7 spans)]");
  EXPECT_EQ(Difference("[1" + middle + " 2]", "[1" + middle + " 3]"), "[changed #101:3]");
  EXPECT_EQ(Difference("[1 2" + middle + "]", "[2" + middle + " 3]"), "[added 3, removed 1]");
}

TEST(ExplainSteps, ALongStructLeavesOutItsUnchangedNamedFields) {
  EXPECT_EQ(Difference("S{a=1 b=[x:1] c=3 d=4 e=5}", "S{a=1 b=[x:1] c=4 ready d=4 e=5}"), "S{… c=4 ready …}");
}

TEST(ExplainSteps, OtherValuesAreShownWhole) {
  EXPECT_EQ(Difference("[n0]", "[n0 n1]"), "[n0 n1]");
  for (const char* after : {"", "[", "[a:]]", "[a:{]", "Other{a:1}", "[b:2 a:1]"})
    EXPECT_EQ(Difference("[a:1 b:2]", after), after);
}

TEST(ExplainSteps, ACopyThatArrivesFirstIsNoDuplicateAndOnlyTheSameLinkOvertakes) {
  sim::Timeline timeline;
  timeline.events.resize(1);
  timeline.packets = {{.to = 2, .delivered = 5, .text = ""},
                      {.to = 1, .delivered = 4, .text = ""},
                      {.to = 1, .delivered = 3, .text = ""},
                      {.to = 1, .delivered = 2, .text = "", .copy = true},
                      {.to = 1, .text = "lost"}};
  const auto marks = MarkDeliveries(timeline);
  ASSERT_EQ(marks.size(), 2U);
  EXPECT_EQ(marks.at(3).duplicate_of, 2U);
  EXPECT_FALSE(marks.at(3).late());
  EXPECT_EQ(marks.at(4).overtaken_by, 2U);
  EXPECT_EQ(marks.at(4).duplicate_of, 0U);
}

TEST(ExplainSteps, StepsHaveTheirEventNumbersAndMarks) {
  EXPECT_THAT(OfCause("raft_votes"),
              ContainsRegex(" 10  0.313002 s +n1 hears[^\n]*\n +.its sender had not synced its disk at event 7"));
  EXPECT_THAT(OfCause("raft_votes", "--format json"), HasSubstr(R"("late":false,"before_sync":true)"));
  const std::string paused = OfRun("paused_holder --protocol redlock", "--verbose");
  EXPECT_THAT(paused, HasSubstr("(late: sent at event"));
  EXPECT_THAT(paused, Not(ContainsRegex("before a sync|duplicate of")));
  EXPECT_THAT(OfRun("paused_holder --protocol redlock --set cluster.network.duplicate=50%", "--verbose"),
              HasSubstr("(duplicate of event"));
}

TEST(ExplainSteps, ConsensusUnderABrokenLockIsFolded) {
  const std::string text = OfCause("lease_lock_pause");
  EXPECT_THAT(text, ContainsRegex("LockGranted.*fault pause.*SessionEnded.*folded +the consensus layer `service`"));
  EXPECT_THAT(text, Not(ContainsRegex("RequestVote|LeaderElected|service.log")));
  EXPECT_THAT(OfCause("lease_lock_pause", "--verbose"), ContainsRegex("RequestVote.*LeaderElected.*service.log"));
}

TEST(ExplainSteps, BrokenConsensusIsNotFolded) {
  EXPECT_THAT(OfCause("raft_stale_read"), Not(HasSubstr("folded")));
  const std::string collectors =
      OfRun("leader_crash --seeds 1..3 --set cluster.disk.no_sync=true --set cluster.disk.sync_latency=2s");
  EXPECT_THAT(collectors, HasSubstr(" substrate."));
  EXPECT_THAT(collectors, Not(HasSubstr("folded")));
}

TEST(ExplainSteps, TheRedlockExampleHasTwoHolders) {
  const harness::TemporaryFolder corpus;
  EXPECT_EQ(Faultline("fuzz paused_holder --protocol redlock --corpus " + corpus.Path("c")).code, 1);
  EXPECT_THAT(Faultline("explain --steps --no-odds " + corpus.Path("c/latest/smallest.seed")).out,
              ContainsRegex("at that time  holding: n[0-9] n[0-9]"));
}

}  // namespace
}  // namespace tools::explain_steps_test
