// explain: it shows the events that really happened, in order, and the odds rise towards the violation.
#include "tools/reports/explaining/explanation.h"

#include <algorithm>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "scenarios/format/seed_file.h"
#include "sim/observers/causes.h"
#include "sim/observers/timeline.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"
#include "tests/tools/found.h"
#include "tools/findings/shrinking/shrinker.h"
#include "tools/reports/text/explain_text.h"
#include "tools/support/exit_code.h"

namespace tools::explain_test {
namespace {

using harness::Faultline;
using scenarios::SeedFile;
using testing::HasSubstr;
using testing::Not;

absl::StatusOr<Explanation> Explained(const SeedFile& file, const ExplainHow& how) {
  const scenarios::LoadedSeed seed = *scenarios::Resolve(file, {}, "small.seed");
  return Explain(*Prepare(seed), seed.seed, how);
}

TEST(Explain, ShowsTheCausalPastOfTheViolationInOrder) {
  const auto told = Explained(SmallCause(), {.runs = 0});
  ASSERT_TRUE(told.ok()) << told.status().message();
  ASSERT_FALSE(told->steps.empty());
  const std::vector<std::uint64_t> past = sim::CausalPast(told->report.causes, told->report.violation->event);
  EXPECT_EQ(told->past, past.size());
  std::uint64_t last = 0;
  for (const Step& step : told->steps) {
    EXPECT_LT(last, step.event);
    EXPECT_TRUE(std::binary_search(past.begin(), past.end(), step.event));
    EXPECT_FALSE(step.lines.empty());
    last = step.event;
  }
  EXPECT_EQ(told->steps.back().event, told->report.violation->event);
  const std::string text = ExplanationText(*told, 1000, {});
  EXPECT_THAT(text, HasSubstr("fault crash begins [n0]"));
  EXPECT_THAT(text, HasSubstr("hears from c0#"));
  EXPECT_THAT(text, HasSubstr(" asks n0 "));
  EXPECT_THAT(text, HasSubstr("VIOLATED      acknowledged-is-durable"));
  EXPECT_THAT(text, HasSubstr("term: t2"));
  EXPECT_THAT(text, Not(HasSubstr("odds")));
  EXPECT_EQ(told->beliefs.at("n0").at("term"), "t2");
}

TEST(Explain, TruncationDropsTheEarliestEventsButKeepsFaults) {
  const auto told = Explained(SmallCause(), {.runs = 0});
  const std::string text = ExplanationText(*told, 1, {});
  EXPECT_THAT(text, HasSubstr("fault crash begins [n0]"));
  EXPECT_THAT(text, Not(HasSubstr(" asks n0 ")));
  EXPECT_THAT(text, HasSubstr("--verbose shows all"));
}

TEST(Explain, TheOddsRiseTowardsTheViolationAndDoNotDependOnThreads) {
  const auto told = Explained(SmallCause(), {.runs = 40, .jobs = 2});
  ASSERT_TRUE(told.ok());
  ASSERT_GE(told->odds.size(), 3u);
  EXPECT_EQ(told->odds.front().after_event, 0u);
  EXPECT_LT(told->odds.front().violated, 40u);
  EXPECT_EQ(told->odds.back().after_event + 1, told->report.violation->event);
  EXPECT_GT(told->odds.back().violated, told->odds.front().violated);
  const auto again = Explained(SmallCause(), {.runs = 40, .jobs = 1});
  ASSERT_EQ(again->odds.size(), told->odds.size());
  for (std::size_t i = 0; i < told->odds.size(); ++i) EXPECT_EQ(again->odds[i].violated, told->odds[i].violated);
}

// The explanation has the last fact of each named node, although some of these have reached no other node.
TEST(Explain, IncludesEveryNodeThatTheViolationNames) {
  Experiment experiment = *Prepare(*Load("consistency", {}), "");
  std::uint64_t event = 1000;
  Protocol protocol = *experiment.protocol;
  protocol.run = [&event, run = protocol.run](const Job& job) {
    absl::StatusOr<sim::Report> report = run(job);
    report->violation = sim::Violation{"election-safety", event, {}, core::NodeId{0}, "all were elected"};
    for (std::uint32_t node = 0; node < job.plan->nodes; ++node)
      report->violation->details.nodes.push_back(core::NodeId{node});
    return report;
  };
  experiment.protocol = &protocol;
  int concurrent = 0;
  for (; event < 1200; event += 10) {
    const Explanation told = Explain(experiment, 1, {.runs = 0}).value();
    const std::vector<std::uint64_t> past = sim::CausalPast(told.report.causes, event);
    for (const core::NodeId node : told.report.violation->details.nodes) {
      const auto is_own = [&](const sim::Entry& one) {
        return one.kind == sim::Entry::Kind::kFact && one.node == node;
      };
      std::uint64_t last = event - 1;
      while (last > 1 && std::ranges::none_of(told.report.timeline->events[last].entries, is_own)) --last;
      EXPECT_EQ(std::ranges::count(told.past_events, last), 1) << event;
      concurrent += std::ranges::count(past, last) == 0 ? 1 : 0;
    }
  }
  EXPECT_GT(concurrent, 0);
}

TEST(Explain, TheCommandPrintsTextOrJsonAndSetsTheExitCode) {
  const harness::TemporaryFolder folder;
  const std::string path = folder.Path("small.seed");
  ASSERT_TRUE(scenarios::SaveSeedFile(path, SmallCause()).ok());
  const harness::Result text = Faultline("explain --odds 20 " + path);
  EXPECT_EQ(text.code, kAsExpected) << text.out;
  EXPECT_THAT(text.out, HasSubstr("odds"));
  EXPECT_THAT(text.out, HasSubstr("settings of this file\n  crash n0"));
  EXPECT_THAT(text.out, HasSubstr("necessary"));
  const harness::Result json = Faultline("explain --no-odds --format json " + path);
  EXPECT_EQ(json.code, kAsExpected);
  EXPECT_THAT(json.out, HasSubstr("\"monitor\":\"acknowledged-is-durable\""));
  EXPECT_EQ(Faultline("run leader_crash --quiet --save " + folder.Path("fine.seed")).code, kAsExpected);
  const harness::Result fine = Faultline("explain " + folder.Path("fine.seed"));
  EXPECT_EQ(fine.code, kAsExpected);
  EXPECT_THAT(fine.out, HasSubstr("nothing is violated"));
  EXPECT_EQ(Faultline("explain " + folder.Path("none.seed")).code, kCouldNotRun);
}

}  // namespace
}  // namespace tools::explain_test
