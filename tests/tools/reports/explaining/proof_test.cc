// A story proves its verdict: it has the verdict's names, and ends at the event that broke the rule.
#include <chrono>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/workspace.h"
#include "tools/reports/explaining/brief_messages.h"
#include "tools/reports/explaining/explanation.h"
#include "tools/reports/explaining/mistake.h"
#include "tools/reports/explaining/verdict_names.h"
#include "tools/reports/pictures/picture.h"

namespace proof_test {
namespace {

using testing::AllOf;
using testing::ContainsRegex;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
namespace story = tools::story;

constexpr const char* kStale = R"(cluster { protocol: "raft" nodes: 3 config { key: "reads" value: "lease" } }
  workload { clients: 10 keys: 1 timeout: "300ms" }
  faults { kind: "partition" every: "2s" lasts: "1s" targets: "leader" }
  faults { kind: "vm_pause" every: "2s" lasts: "500ms" targets: "leader" params { key: "asleep" value: "100%" } })";

tools::Experiment Load(const std::string& scenario, const std::vector<std::string>& sets = {}) {
  return *tools::Prepare(*scenarios::LoadScenario(scenario, sets), "");
}

TEST(Proof, AStoryWithoutTheNamedEntryIsNoticed) {
  story::Story told{.nodes = 2, .told = 1, .violation = "n1 lacks entry 7 of term 2, which c0#3 wrote in update n0:4"};
  told.lines.push_back({.lanes = {1}, .text = "appends entry 71 of term 2", .rank = 1});
  EXPECT_THAT(story::UntoldNames(told), ElementsAre("entry 7", "c0#3", "update n0:4"));
}

TEST(Proof, OnlyTheMiddleOfALongListIsCut) {
  std::string entries;
  for (int index = 1; index <= 30; ++index)
    entries += (index > 1 ? " Entry{i" : "Entry{i") + std::to_string(index) + "}";
  EXPECT_EQ(story::WithShortLists("Append{round=Round{2 0.2s} entries=[" + entries + "] acks=[n0 n1 n2]}", {"i17"}),
            "Append{round=Round{2 0.2s} entries=[Entry{i1} … Entry{i17} … Entry{i30}] acks=[n0 n1 n2]}");
}

class ProofOfScenario : public testing::TestWithParam<const char*> {};

TEST_P(ProofOfScenario, HasAllThatTheVerdictNames) {
  const tools::Experiment experiment = Load(GetParam());
  int stories = 0;
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    const auto told = tools::Explain(experiment, seed, {.runs = 0, .steps = false, .in_words = true, .effects = false});
    if (!told.ok()) continue;
    ++stories;
    EXPECT_THAT(story::NamedByVerdict(*told->story), Not(IsEmpty())) << told->story->violation;
    EXPECT_THAT(story::UntoldNames(*told->story), IsEmpty()) << told->story->violation;
  }
  EXPECT_GT(stories, 0);
}
INSTANTIATE_TEST_SUITE_P(Shipped, ProofOfScenario,
                         testing::Values("sync_off", "lying_disk", "volatile_votes", "frozen_lease",
                                         "paused_holder:no_fence", "saga_dirty_read"));

class Proofs : public testing::Test, public harness::Workspace {
 protected:
  Proofs() { Write("stale.txtpb", kStale); }
};

TEST_F(Proofs, AStaleReadShowsTheCommitThatItMissedAndCutsNoField) {
  const std::string told = Exits(0, "explain stale.txtpb --seed 1");
  EXPECT_THAT(told,
              AllOf(HasSubstr("although entry 178 was committed"), HasSubstr("n1 commits up to entry 178 in term 2"),
                    HasSubstr("n0 gets request c4#36"), HasSubstr("HeartbeatReply{t1 Round{2 0")));
  EXPECT_THAT(told, AllOf(Not(HasSubstr("{…}")), Not(HasSubstr("had not synced")), Not(HasSubstr("gets request c8"))));
}

TEST_F(Proofs, AClientIsNotNamedLikeANode) {
  EXPECT_THAT(Exits(1, "run stale.txtpb --seed 4"), HasSubstr("at event 3,569 (c1, "));
}

TEST_F(Proofs, ThePageAndTheDebugLineMarkTheMistakeAndNotTheEnd) {
  const tools::Experiment experiment = Load(Path("stale.txtpb"));
  const tools::PicturedRun run = tools::Depict(experiment, 1, {.odds = 0, .twin = false})->runs.front();
  const sim::Violation marked = run.violation.value_or(sim::Violation{});
  EXPECT_EQ(marked.event, 3478);
  EXPECT_EQ(marked.node, core::NodeId{0});
  EXPECT_EQ(run.steps.back(), 3478);
  EXPECT_THAT(Exits(1, "run stale.txtpb --seed 1"), HasSubstr("--break-at 3478"));
}

// The invariant looks at the disks at the next election. Its final check would have failed since the crash.
TEST(Mistake, IsFoundByTheFinalCheckOfAnInvariantThatNamesNone) {
  const tools::Experiment experiment = Load("lying_disk");
  sim::Violation violation = tools::Run(experiment, {.seed = 1})->violation.value_or(sim::Violation{});
  EXPECT_FALSE(tools::FindMistake(experiment, 1, violation));
  violation.node.reset();  // as at the end of a run
  const tools::Mistake mistake = tools::FindMistake(experiment, 1, violation).value_or(tools::Mistake{});
  EXPECT_GE(mistake.time, std::chrono::seconds(8));
  EXPECT_LT(mistake.last_event, violation.event);
}

TEST_F(Proofs, AStallEndsWithEachNodeAndWhatItWaitsFor) {
  const std::string told = Exits(0, "explain slow_heartbeat --set cluster.nodes=3 --set run.until=progress");
  for (const std::string node : {"n0", "n1", "n2"})
    EXPECT_THAT(told, ContainsRegex(node + " has been [a-z-]+ since [^\n]*\n[^\n]*(waits for|has heard nothing)"));
}

}  // namespace
}  // namespace proof_test
