// For each kind of demand: a run that holds stops holding if its evidence is removed, and lists that demand as unmet.
#include "tools/running/verdicts/demands.h"

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "sim/programs/plan.h"
#include "sim/programs/report.h"
#include "sim/results/promise_counts.h"
#include "tools/running/experiment.h"
#include "tools/running/verdicts/campaign_verdict.h"
#include "tools/running/verdicts/verdict.h"
#include "tools/support/exit_code.h"

namespace tools::demands_test {
namespace {

using Kind = sim::Demand::Kind;
using sim::programs::Evidence;
using testing::Contains;

class Demands : public testing::Test {
 protected:
  void Make(const std::string& load) {
    const std::string text =
        "cluster { protocol: 'raft' nodes: 3 } run { duration: '3s' } "
        "faults { kind: 'crash' at: '1s' targets: 'leader' } " +
        load;
    const Experiment experiment =
        Prepare(scenarios::ParseScenario(text, {.name = "a", .file = "", .folder = ""}).value(), "").value();
    plan = experiment.scenario.plan;
    report = tools::Run(experiment, {.seed = 1}).value();
    ASSERT_EQ(VerdictOf(plan, report).exit_code, kAsExpected);
  }
  // The same run, as if programs had made it and had counted this.
  void MakeOfPrograms(const Evidence& evidence, bool has_test) {
    Make("workload {}");
    auto programs = std::make_shared<sim::programs::ProgramsPlan>();
    programs->has_test = has_test;
    plan.programs = programs;
    report.programs = std::make_shared<sim::programs::ProgramsReport>();
    report.programs->nodes.emplace_back();
    report.programs->evidence = {evidence};
    ASSERT_EQ(VerdictOf(plan, report).exit_code, kAsExpected);
  }
  void ExpectUnmet(Kind kind, const std::string& subject) const {
    const RunVerdict verdict = VerdictOf(plan, report);
    std::vector<DemandName> unmet;
    for (const sim::Demand& demand : verdict.demands) {
      if (demand.met == 0) unmet.push_back({demand.kind, demand.subject});
    }
    EXPECT_THAT(unmet, Contains(DemandName{kind, subject}));
    EXPECT_EQ(verdict.exit_code, kInconclusive);
  }

  sim::Plan plan;
  sim::Report report;
};

TEST_F(Demands, ACheck) {
  Make("workload {}");
  sim::MonitorReport& monitor = *std::ranges::find(report.monitors, "election-safety", &sim::MonitorReport::name);
  monitor = {.name = monitor.name, .explanation = ""};
  ExpectUnmet(Kind::kCheck, "election-safety");
}

TEST_F(Demands, AnAnswer) {
  Make("workload {}");
  report.requests->answered = 0;
  ExpectUnmet(Kind::kAnswer, std::string(verdicts::kRequests));
}

TEST_F(Demands, AStoredSpan) {
  Make("traces { generated { services: 2 } }");
  report.spans->stored = report.spans->acknowledged = 0;
  ExpectUnmet(Kind::kStoredSpan, "");
}

TEST_F(Demands, AnEffectOfAFault) {
  Make("workload {}");
  report.faults.front().effects = report.typed_faults.front().effects = 0;
  ExpectUnmet(Kind::kFaultEffect, "");
  ExpectUnmet(Kind::kFaultEffect, "faults[0] (crash)");
}

TEST_F(Demands, APromise) {
  Make("workload {}");
  const auto counts = std::make_shared<sim::PromiseCounts>(sim::PromiseCounts{.acknowledged = 1, .kept = 1});
  report.promises = counts;
  EXPECT_EQ(VerdictOf(plan, report).exit_code, kAsExpected);
  counts->kept = 0;
  ExpectUnmet(Kind::kPromise, "");
}

TEST_F(Demands, AnOperation) {
  MakeOfPrograms({.kind = Evidence::Kind::kOperated, .subject = "backup", .tried = 1, .shown = 1}, false);
  report.programs->evidence = {
      {.kind = Evidence::Kind::kOperated, .subject = "backup", .tried = 1, .times_of_error = 1},
      {.kind = Evidence::Kind::kUntested, .commonest_error = "it failed"}};
  ExpectUnmet(Kind::kOperation, "backup");
}

TEST_F(Demands, ATest) {
  const std::string test(sim::programs::kTestOperation);
  MakeOfPrograms({.subject = test, .tried = 1, .shown = 1}, true);
  report.programs->evidence.clear();
  ExpectUnmet(Kind::kTest, test);
}

constexpr sim::Ratio kTwoPercent{20'000'000};

int CodeOf(const TargetTotals& one, const TargetTotals& other = {.runs = 10'000}) {
  return JudgeCampaign({{"one", one}, {"other", other}}, kTwoPercent).exit_code;
}

TEST(CampaignVerdict, EachScenarioHasItsOwnShareOfUndecidedRuns) {
  EXPECT_EQ(CodeOf({.runs = 1000, .undecided = 20}), kAsExpected);
  EXPECT_EQ(CodeOf({.runs = 1000, .undecided = 21}), kInconclusive);
  EXPECT_EQ(CodeOf({.runs = 49, .undecided = 1}), kInconclusive);
  EXPECT_EQ(CodeOf({.runs = 1000, .undecided = 1, .exhausted = 1}), kInconclusive);
  EXPECT_EQ(CodeOf({.runs = 1000, .failed = 1, .undecided = 21}), kUnexpected);
}

TEST(CampaignVerdict, ADemandNeedsOneRunOfItsOwnScenario) {
  const DemandName demand{Kind::kCheck, "stored-once"};
  TargetTotals missing{.runs = 500}, meeting{.runs = 500};
  missing.Miss(demand, 500);
  meeting.Meet(demand);
  EXPECT_EQ(CodeOf(missing, meeting), kInconclusive);
  missing.Join(meeting);
  EXPECT_EQ(CodeOf(missing), kAsExpected);
}

TEST(CampaignVerdict, NoRunShowsNothing) { EXPECT_EQ(CodeOf({}, {}), kInconclusive); }

}  // namespace
}  // namespace tools::demands_test
