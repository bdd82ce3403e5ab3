// The assertions that programs write, from the sink to the totals of a campaign.
#include "tests/harness/workspace.h"
#include "tests/programs/faults/register_store.h"
#include "tools/reports/text/assertion_report.h"

namespace register_store {
namespace {

using testing::HasSubstr;

Trial Asserting(const std::string& steps) { return {Scripted({steps}), ""}; }

std::string SdkStep(const std::string& type, const std::string& fields) {
  return R"(assert {"antithesis_assert":{"id":"x","message":"m","location":{"file":"a.go","begin_line":7},"assert_type":")" +
         type + "\"," + fields + "} };";
}

TEST(Assertions, AFalseAlwaysAndAReachedUnreachableAreViolations) {
  for (const std::string must_hit : {"true", "false"}) {
    EXPECT_EQ(Verdict(Asserting(SdkStep("always", R"("condition":false,"details":[1],"must_hit":)" + must_hit)).Run()),
              R"(assertions: n0 fails its assertion "m" in a.go:7; details: [1])");
  }
  EXPECT_EQ(Verdict(Asserting(SdkStep("reachability", R"("hit":true,"must_hit":false,"condition":true)")).Run()),
            R"(assertions: n0 reaches the unreachable "m" in a.go:7)");
  EXPECT_EQ(Verdict(Trial{.client = Scripted({R"(assert {"always":"\u001b[2J\n","condition":false})"})}.Run()),
            R"(assertions: c0 fails its assertion "\x1b[2J\n")");
}

TEST(Assertions, AllOthersAreOnlyCounted) {
  const sim::Report report =
      Asserting(SdkStep("always", R"("hit":false,"must_hit":true,"condition":false)") +
                SdkStep("always", R"("hit":false,"must_hit":false,"condition":false)") +
                SdkStep("reachability", R"("hit":false,"must_hit":false)") +
                SdkStep("reachability", R"("hit":true,"must_hit":true)") +
                SdkStep("sometimes", R"("condition":false)") +
                R"(assert {"antithesis_setup":{"status":"complete"} } {"always":"a","condition":true})")
          .Run();
  EXPECT_EQ(Verdict(report), "holds");
  EXPECT_EQ(Judged(report, "assertions"), 1U);
  EXPECT_EQ(tools::AssertionLines(report.programs->assertions),
            "  asserted    4 of 6 satisfied\n"
            "              never reached: always \"m\"\n"
            "              never true: sometimes \"m\"\n");
}

TEST(Assertions, WholeLinesSurviveAPowerFailure) {
  const sim::Report report =
      Trial{Scripted({R"(part {"reach;assert able":"r"};part {"alw)"}), "", Fault("crash")}.Run();
  EXPECT_EQ(report.programs->assertions.at({"reachable", "r"}).held, 2U);
}

TEST(Assertions, InvalidLinesAreErrors) {
  EXPECT_THAT(Asserting("assert hello").Error(), HasSubstr("n0 (store) writes an invalid assertion"));
  EXPECT_THAT(Asserting(R"(assert {"always":"a"})").Error(), HasSubstr("true or false"));
  EXPECT_THAT(Asserting(SdkStep("often", R"("hit":true)")).Error(), HasSubstr("reachability"));
  EXPECT_THAT(Asserting("flood").Error(), HasSubstr("longer than 1 MiB"));
  EXPECT_THAT(Asserting("names").Error(), HasSubstr("at most 10000 names"));
}

class AssertionTotals : public testing::Test, public harness::Workspace {};

TEST_F(AssertionTotals, AddUpOverSeedsSittingsAndShards) {
  Write("a.sh",
        R"(echo '{"reachable":"r"} {"sometimes":"s","condition":false}' >>$ANTITHESIS_OUTPUT_DIR/sdk.jsonl; sleep 99)");
  Write("s.txtpb",
        "cluster { programs { nodes: 2 command: 'sh a.sh' files { from: 'a.sh' } } } run { duration: '1s' }");
  const auto output = [&](const std::string& command) { return Exits(0, command + " s.txtpb --allow-programs"); };
  for (const char* command : {"run", "run --seeds 1..2", "fuzz --runs 2 --shard 0/2 --corpus a",
                              "fuzz --runs 4 --shard 0/2 --corpus a", "fuzz --runs 4 --shard 1/2 --corpus b"})
    EXPECT_THAT(output(command), HasSubstr("never true: sometimes \"s\"")) << command;
  EXPECT_THAT(output("run --format json"), HasSubstr(R"("name":"s","state":"never true","true":"0","false":"2")"));
  EXPECT_THAT(Exits(0, "merge all a b --format json"), HasSubstr(R"("true":"8","false":"0","runs_true":"4")"));
}

}  // namespace
}  // namespace register_store
