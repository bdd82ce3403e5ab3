// The reports of `run` and `fuzz` name the invariants and the parts of a protocol that they left out.
#include <string>

#include "gmock/gmock.h"
#include "scenarios/format/file.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"
#include "tools/binding/applicability/rule_coverage.h"
#include "tools/fuzzing/fuzz_results.h"

namespace tools::not_judged_test {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

class NotJudged : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(scenarios::WriteFile(folder_.Path("x.txtpb"), R"(
      cluster { protocol: "raft" nodes: 5 }
      workload { clients: 3 }
      faults { kind: "partition" every: "2s..4s" lasts: "1s" targets: "minority" }
      run { duration: "10s" })")
                    .ok());
  }
  [[nodiscard]] std::string Said(const std::string& command, const std::string& options) const {
    const std::string corpus = command == "fuzz" ? " --corpus " + folder_.Path("corpus") : "";
    const harness::Result result = harness::Faultline(command + " " + folder_.Path("x.txtpb") + corpus + " " + options);
    EXPECT_EQ(result.code, 0) << result.out;
    return result.out;
  }

 private:
  const harness::TemporaryFolder folder_;
};

TEST_F(NotJudged, IsSaidOfOneRunOfManyAndOfACampaign) {
  const std::string lossy = " --set cluster.network.loss=5%";
  for (const std::string& out : {Said("run", "--verbose" + lossy), Said("run", "--verbose --seeds 1..3" + lossy),
                                 Said("fuzz", "--verbose --runs 3" + lossy)})
    EXPECT_THAT(out,
                ContainsRegex("member-serves[^:]*: they need a[ \n]+cluster.network.loss[ \n]+of[ \n]+at[ \n]+most"));
  for (const std::string& out : {Said("run", lossy), Said("run", "--seeds 1..3" + lossy)})
    EXPECT_THAT(out, ContainsRegex("not judged +[0-9]+ rules; --set cluster.network.loss=0% brings"));
  EXPECT_THAT(Said("fuzz", "--runs 3" + lossy), ContainsRegex("not judged +[0-9]+ rules.* need .*network.loss"));
  EXPECT_THAT(Said("run", "--format json" + lossy),
              HasSubstr(R"({"name":"member-serves","kind":"setting","assumption":"light_loss","needs":")"));
  EXPECT_THAT(Said("fuzz", "--runs 3 --format json" + lossy),
              HasSubstr(R"({"name":"member-serves","runs":"3","judged":"0","needs":")"));
  for (const char* harmless : {"loss=0.1%", "bandwidth=1GB/s"})
    EXPECT_THAT(Said("run", std::string("--set cluster.network.") + harmless), Not(HasSubstr("member-serves")));
}

TEST_F(NotJudged, NamesTheSettingThatLeavesARuleWithoutItsBound) {
  const auto said = [this](const std::string& sets) { return Said("run", "--format json " + sets); };
  const auto entry = [](const std::string& name, const std::string& assumption) {
    return HasSubstr(R"({"name":")" + name + R"(","kind":"setting","assumption":")" + assumption);
  };
  EXPECT_THAT(said("--set workload.sticky=true"), entry("majority-serves", "callers_move_on"));
  EXPECT_THAT(said("--set workload.clients=260 --set workload.think=2s"), entry("majority-serves", "few_endpoints"));
  EXPECT_THAT(said("--set cluster.network.latency=1ms..3ms --set cluster.network.bandwidth=1GB/s"),
              entry("served-share", "perfect_links_of_callers"));
  EXPECT_THAT(said(""), Not(entry("majority-serves", "")));
}

TEST(TimeBoundOfSpans, IsNamedOnlyIfTheRunLacksIt) {
  const auto said = [](const std::string& options) {
    return harness::Faultline("run flagship --set cluster.nodes=3 --set cluster.config.election_timeout=1s..2s " +
                              options)
        .out;
  };
  const std::string bound = R"("name":"the time bound of trace-completeness",)";
  EXPECT_THAT(said("--format json --set cluster.network.bandwidth=1GB/s"), Not(HasSubstr(bound)));
  EXPECT_THAT(said("--format json --set cluster.network.bandwidth=200kB/s"),
              HasSubstr(bound + R"("kind":"setting","assumption":"short_queues")"));
  for (const char* seeds : {"--verbose", "--verbose --seeds 1..2"})
    EXPECT_THAT(said(std::string("--set cluster.network.loss=6% ") + seeds),
                HasSubstr("the time bound of trace-completeness: it needs a cluster.network.loss of at most 5 %"));
}

TEST_F(NotJudged, ABackstopWithoutAnOccasionIsNamedOnRequest) {
  EXPECT_THAT(Said("run", ""), Not(HasSubstr("prompt-transfer")));
  EXPECT_THAT(Said("run", "--verbose"), HasSubstr("prompt-transfer: no leadership was transferred"));
  EXPECT_THAT(Said("fuzz", "--runs 20"), ContainsRegex("prompt-transfer[ \n]+judged[ \n]+0[ \n]+of[ \n]+20"));
}

TEST_F(NotJudged, ACampaignNamesThePartsOfTheProtocolThatNoRunUsed) {
  const std::string out = Said("fuzz", "--runs 3");
  EXPECT_THAT(out, ContainsRegex("  unused      raft: [^:]*message TimeoutNow[^:]*timer[ \n]+Transfer"));
  EXPECT_THAT(out, Not(HasSubstr("Heartbeat")));
  EXPECT_THAT(Said("fuzz", "--runs 3 --format json --set workload.transfers=10%"), Not(HasSubstr("TimeoutNow")));
}

TEST_F(NotJudged, CoverageListsNoRoleOrPhaseThatCannotOccur) {
  const std::string gossip = Said("fuzz", "--runs 3 --verbose --set cluster.protocol=gossip");
  EXPECT_THAT(gossip, HasSubstr("not met     gossip partition: node recovering"));
  EXPECT_THAT(gossip, Not(ContainsRegex("leader|candidate|follower|electing")));
  EXPECT_THAT(Said("fuzz", "--runs 3 --verbose"), Not(ContainsRegex("leader electing|down writing")));
}

TEST(ListInvariant, GivesItsAssumptions) {
  EXPECT_THAT(harness::Faultline("list stable-leader").out,
              HasSubstr("needs links between members without cluster.network.loss,"));
}

RuleCoverage CoverageOf(int judged, int excluded) {
  sim::Report with, without;
  with.monitors = {{.name = "rule", .outcome = sim::Outcome::kHolds, .judged = 5, .explanation = ""}};
  without.not_judged = {{"rule", &sim::kLightLoss}, {"rule", &sim::kSmallDrift}, {"other", &sim::kCallers}};
  RuleCoverage coverage;
  for (int run = 0; run < judged + excluded; ++run) coverage.Add(run < judged ? with : without);
  return coverage;
}

TEST(RuleCoverage, CallsARuleSeldomBelowOneRunInTwenty) {
  EXPECT_FALSE(CoverageOf(1, 19).rules.at("rule").IsSeldom());
  EXPECT_TRUE(CoverageOf(1, 20).rules.at("rule").IsSeldom());
  EXPECT_FALSE(CoverageOf(1, 20).rules.at("rule").IsAlwaysExcluded());
  EXPECT_TRUE(CoverageOf(0, 1).rules.at("rule").IsAlwaysExcluded());
  EXPECT_FALSE(CoverageOf(0, 1).rules.contains("other"));
}

TEST(RuleCoverage, OfShardsIsThatOfTheWholeCampaign) {
  FuzzResults first, second;
  first.shares = {{0, 2}};
  second.shares = {{1, 2}};
  first.rules = CoverageOf(1, 2);
  second.rules = CoverageOf(3, 4);
  first.parts = {{"raft timer Transfer", 0}};
  second.parts = {{"raft timer Transfer", 2}};
  const FuzzResults read = ParseFuzzResults(PrintFuzzResults(Join(first, second).value()), "x").value();
  const RuleTotal& total = read.rules.rules.at("rule");
  EXPECT_EQ(total.runs, 10);
  EXPECT_EQ(total.judged, 4);
  EXPECT_THAT(total.needs, testing::ElementsAre(testing::Pair(sim::kLightLoss.need, 6)));
  EXPECT_EQ(read.parts.at("raft timer Transfer"), 2);
}

}  // namespace
}  // namespace tools::not_judged_test
