// The loss of an acknowledged span is reported at its event, and shrinks to a short run.
#include <algorithm>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/workspace.h"
#include "tools/findings/shrinking/shrinker.h"
#include "tools/running/experiment.h"

namespace lost_spans_test {
namespace {

using testing::HasSubstr;

tools::Experiment First(const std::vector<std::string>& sets) {
  return tools::Prepare(tools::Load(harness::Workspace::Field("first.txtpb"), sets).value(), "").value();
}

// The lines of the violating event.
std::string LastEvent(const sim::Report& report) {
  std::string text;
  for (const std::string& line : report.recording)
    text += std::stoull(line) == report.violation->event ? line + "\n" : "";
  return text;
}

std::uint64_t ShrunkEvents(const tools::Experiment& experiment, const sim::Report& report) {
  const auto outcome =
      tools::Shrink(tools::PartsOf(experiment, report, "test"), {.max_events = 3'000'000}, [](const auto&) {});
  return outcome.value().last.events;
}

class LostSpans : public testing::TestWithParam<std::string> {
 protected:
  // Every node acknowledges before its disk has the span, and then all lose power.
  static std::vector<std::string> Blackout() {
    return {"cluster.protocol=" + GetParam(),
            "cluster.disk.no_sync=true",
            "cluster.disk.sync_latency=1m",
            "faults=",
            "faults[0].kind=crash",
            "faults[0].at=12s",
            "faults[0].lasts=1s",
            "faults[0].targets=all",
            "faults[0].params.keeps=synced"};
  }
};

TEST_P(LostSpans, TheRestartOfTheLastHolderIsTheViolation) {
  const tools::Experiment experiment = First(Blackout());
  const sim::Report report = tools::Run(experiment, {.seed = 1, .record = true, .trail = true}).value();
  ASSERT_TRUE(report.violation);
  EXPECT_EQ(report.violation->monitor, "trace-completeness");
  EXPECT_THAT(report.violation->explanation, HasSubstr("the last copy of the acknowledged span"));
  EXPECT_EQ(report.violation->time, std::chrono::seconds(13));
  EXPECT_THAT(LastEvent(report), HasSubstr("n4 restarts"));
  EXPECT_LE(ShrunkEvents(experiment, report), 100U);
}

TEST_P(LostSpans, OneSurvivingCopyIsNoLoss) {
  std::vector<std::string> sets = Blackout();
  sets.emplace_back("faults[0].targets=n0");
  const sim::Report report = tools::Run(First(sets), {.seed = 1, .keep_going = true}).value();
  const auto row = std::ranges::find(report.monitors, "trace-completeness", &sim::MonitorReport::name);
  EXPECT_THAT(row->explanation, testing::Not(HasSubstr("last copy")));
}

TEST_P(LostSpans, DestroyedDisksExcuseTheLoss) {
  const sim::Report report =
      tools::Run(First({"cluster.protocol=" + GetParam(), "cluster.disk.budget=unrestricted",
                        "faults=", "faults[0].kind=wipe", "faults[0].at=12s", "faults[0].targets=all"}),
                 {.seed = 1})
          .value();
  EXPECT_FALSE(report.violation) << report.violation->explanation;
  EXPECT_THAT(report.excused, HasSubstr("(injected)"));
}

INSTANTIATE_TEST_SUITE_P(Each, LostSpans, testing::Values("raft", "multi_paxos", "zab", "gossip", "causal_broadcast"),
                         [](const auto& test) { return test.param; });

TEST(LostSpansOfTiers, TheRestartWithoutTheQueueIsTheViolation) {
  const std::vector<std::string> sets{
      "traces.tiers[0].name=g", "g.durable=true",   "g.batch.timeout=20s", "faults=",
      "faults[0].kind=crash",   "faults[0].at=12s", "faults[0].lasts=1s",  "faults[0].targets=tier:g"};
  const tools::Experiment experiment = First(sets);
  const sim::Report report = tools::Run(experiment, {.seed = 1, .record = true, .trail = true}).value();
  ASSERT_TRUE(report.violation);
  EXPECT_EQ(report.violation->monitor, "acknowledged-is-delivered");
  EXPECT_EQ(report.violation->time, std::chrono::seconds(13));
  EXPECT_THAT(LastEvent(report), HasSubstr("n5 restarts"));
  EXPECT_LE(ShrunkEvents(experiment, report), 100U);
}

// The tier gives each export up while it is on its way, and the backend stores it afterwards.
TEST(LostSpansOfTiers, ASpanInAPacketOrInTheBackendsLogIsNotLost) {
  const tools::Experiment experiment =
      First({"traces.tiers[0].name=g", "g.durable=true", "g.exporters[0].timeout=1ms",
             "g.exporters[0].retry_on_failure.enabled=false", "cluster.protocol=gossip",
             "cluster.disk.sync_latency=300ms", "cluster.network.loss=0%", "faults="});
  const sim::Report report = tools::Run(experiment, {.seed = 1}).value();
  EXPECT_EQ(report.outcome, sim::Outcome::kHolds);
  const auto discarded =
      std::ranges::find(report.announced, "SpanDiscarded", [](const auto& fact) { return fact.first; });
  EXPECT_GE(discarded->second, report.spans->emitted);
}

TEST(LostSpansOfTiers, AnExpectedViolationComesFirst) {
  const tools::Experiment experiment =
      First({"cluster.disk.no_sync=true", "cluster.disk.sync_latency=1m", "faults=", "faults[0].kind=crash",
             "faults[0].at=12s", "faults[0].targets=all", "faults[0].params.keeps=synced",
             "expect.known_gaps[0].monitor=epoch-monotone", "expect.known_gaps[0].reason=known"});
  EXPECT_NE(tools::Run(experiment, {.seed = 1}).value().violation.value().monitor, "trace-completeness");
}

}  // namespace
}  // namespace lost_spans_test
