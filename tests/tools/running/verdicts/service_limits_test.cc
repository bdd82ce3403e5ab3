// Outages by kind of request and by hop, the limits on delays, and the stories of missed limits.
#include <cstdint>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/json.h"
#include "tests/harness/workspace.h"

namespace service_limits_test {
namespace {

using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

constexpr std::int64_t kSecond = 1'000'000'000;

class ServiceLimits : public testing::Test, public harness::Workspace {
 protected:
  [[nodiscard]] std::string Said(int code, const std::string& input, const std::string& options = "") const {
    return Exits(code, "run " + Field(input + ".txtpb") + " " + options);
  }
  // Of the first hop's worst group.
  [[nodiscard]] std::int64_t LongestOutage(const std::string& input, const std::string& options = "") const {
    return harness::NumbersOf(Said(0, input, "--set expect= --format json " + options), "longest_outage_ns").at(0);
  }
  [[nodiscard]] std::string StoryOf(const std::string& input, const std::string& options = "") const {
    const std::string said = Said(1, input, options);
    return said.substr(said.find("VIOLATED"));
  }
};

TEST_F(ServiceLimits, AReadDoesNotEndAnOutageOfWrites) {
  EXPECT_NEAR(LongestOutage("no-writes"), 20 * kSecond, 0.5 * kSecond);
  EXPECT_THAT(StoryOf("no-writes"), AllOf(HasSubstr("the outage begins: no write succeeds for 19.9"),
                                          Not(ContainsRegex(R"(\* c[0-9]+ reads)"))));
  const std::string raft = "--set cluster.config= --set cluster.protocol=raft --set cluster.config.reads=follower";
  EXPECT_NEAR(LongestOutage("no-writes", raft), 20 * kSecond, 0.5 * kSecond);
}

TEST_F(ServiceLimits, ExportsThatAreTooLargeAreAnOutageOfTheirHop) {
  EXPECT_THAT(Said(1, "large-batches"), HasSubstr("VIOLATED  downstream-availability"));
}

TEST_F(ServiceLimits, OneRegionDoesNotHideAnotherAtALaterHop) {
  EXPECT_THAT(Said(0, "regional-gateway"),
              AllOf(HasSubstr("gateway from ap: available 20."), Not(HasSubstr("from eu"))));
}

// The leader is in ap, and eu has a new one after 0.4 s. Its applications back off for 3 s, while those in ap fail.
TEST_F(ServiceLimits, FailuresInARegionThatIsCutOffAreNoOutageOfAll) {
  const std::string json = Exits(0, "run region_cut --seed 2 --protocol zab --format json");
  EXPECT_LT(harness::NumbersOf(json, "longest_outage_ns.region:eu").at(0), 8 * kSecond);
  EXPECT_GT(harness::NumbersOf(json, "longest_outage_ns.region:ap").at(0), 59 * kSecond);
}

TEST_F(ServiceLimits, AnOutageOfOneNodeOfATierNamesThatNode) {
  EXPECT_THAT(Said(0, "gateway-rollout", "--seeds 1..10"),
              AllOf(HasSubstr("at gateway/0, no export was accepted"), Not(HasSubstr("  no export was accepted"))));
  EXPECT_THAT(Said(0, "gateway-rollout", "--set gateway.nodes=1"), ContainsRegex("no export was accepted for (9|10)"));
}

TEST_F(ServiceLimits, ARolloutIsNeverSqueezed) {
  EXPECT_THAT(Said(0, "gateway-rollout"), AllOf(HasSubstr("1 rolling_restart"), Not(HasSubstr("cut short"))));
  EXPECT_THAT(Said(2, "gateway-rollout", "--set run.duration=30s"), HasSubstr("rolling_restart was left out"));
}

TEST_F(ServiceLimits, ClientsThatOnlyReadNeedNoQuorumOfWriters) {
  EXPECT_EQ(LongestOutage("no-writes", "--set workload.reads=100%"), 0);
}

TEST_F(ServiceLimits, AProtocolThatLacksItsAcksCannotServe) {
  for (const std::string kind : {"shutdown", "pause", "crash", "partition"})
    EXPECT_EQ(LongestOutage("no-exports", "--set 'faults[0].kind=" + kind + "'") / kSecond, 8) << kind;
  EXPECT_THAT(Said(1, "no-exports"), HasSubstr("VIOLATED  availability"));
}

TEST_F(ServiceLimits, NodesThatDoNotVoteAreNotNeeded) {
  EXPECT_THAT(Said(0, "learners", "--set expect.availability=100% --verbose"), ContainsRegex("availability +holds"));
  EXPECT_EQ(
      LongestOutage("learners", "--set cluster.config= --set cluster.protocol=zab --set cluster.config.observers=2"),
      0);
  EXPECT_EQ(LongestOutage("learners", "--set cluster.config=") / kSecond, 16);  // with an election and a timeout
}

TEST_F(ServiceLimits, RemovedMembersAreNotNeeded) {
  Write("s.txtpb", R"(cluster { protocol: "raft" nodes: 5 config { key: "least_voters" value: "3" } }
                      traces { generated { services: 3 every: "100ms" } }
                      faults { kind: "remove_member" at: "1s" targets: "n4" }
                      faults { kind: "remove_member" at: "3s" targets: "n3" }
                      faults { kind: "crash" at: "6s" lasts: "15s" targets: "n2" targets: "n3" targets: "n4" })");
  // An exporter that meets the election backs off.
  EXPECT_LT(harness::NumbersOf(Exits(0, "run s.txtpb --format json"), "longest_outage_ns").at(0), 5 * kSecond);
}

TEST_F(ServiceLimits, AGatewayDoesNotHideItsBackend) {
  const std::string shorter = "--set traces.generated.spans_per_second=20 ";
  EXPECT_THAT(Said(0, "behind-gateway", shorter + "--verbose"), ContainsRegex("availability +holds"));
  EXPECT_THAT(StoryOf("behind-gateway", shorter + "--set expect.downstream_availability=99.9%"),
              AllOf(HasSubstr("the hop to backend was available for 16%"),
                    HasSubstr("the outage begins: no export to backend succeeds for 100.")));
  EXPECT_THAT(Said(0, "behind-gateway", shorter + "--set expect.downstream_availability=100% --set faults= --verbose"),
              ContainsRegex("downstream-availability +holds"));
}

TEST_F(ServiceLimits, TheStoryOfAnOutageStarsFailuresThatCount) {
  const std::string story = StoryOf("stalled-disks");
  EXPECT_THAT(story, AllOf(HasSubstr("the outage begins"), HasSubstr("the outage ends"), HasSubstr("disk_stall"),
                           ContainsRegex(R"(\* c[0-9] (times out|is refused))")));
  EXPECT_THAT(story, Not(ContainsRegex(R"( [0-9]\.[0-9]+s \*)")));
}

TEST_F(ServiceLimits, TheStoryOfAnOutageFollowsAnExportThatWaits) {
  EXPECT_THAT(StoryOf("no-exports", "--set expect.availability=99%"),
              AllOf(HasSubstr("the outage begins"), HasSubstr("span "), HasSubstr("the outage ends"),
                    Not(HasSubstr("handles its timer"))));
}

TEST_F(ServiceLimits, TheLimitOnDelaysJudgesItsStageAndItsShare) {
  const std::string gossip = "run region_cut:gossip ";
  EXPECT_THAT(Exits(0, gossip + "--verbose"), ContainsRegex("span-delay +holds"));
  EXPECT_THAT(Exits(1, gossip + "--set expect.delay_until=everywhere"),
              AllOf(HasSubstr("were not stored everywhere within 10s"), HasSubstr("fault begins: partition")));
  Exits(0, gossip + "--set expect.delay_until=everywhere --set expect.delay_share=25%");
  Exits(1, gossip + "--set cluster.protocol=raft --set expect.delay_until=acknowledged");
}

TEST_F(ServiceLimits, LosingTheSlowSpansDoesNotMeetTheLimit) {
  EXPECT_THAT(Exits(1, "run region_cut --set expect= --set expect.max_delay=1h --set traces.exporter.like=sdk"),
              HasSubstr("were never stored"));
}

TEST_F(ServiceLimits, APipelineThatStoresNothingMeetsNeitherLimit) {
  Write("s.txtpb", R"(traces { generated { spans_per_second: 20 }
                               tiers { name: "gateway" probabilistic_sampler { sampling_percentage: "0" } } }
                      expect { max_delay: "1h" downstream_availability: "1%" })");
  EXPECT_THAT(Exits(2, "run s.txtpb --verbose"),
              AllOf(ContainsRegex("span-delay +inconclusive"), ContainsRegex("downstream-availability +inconclusive")));
}

TEST_F(ServiceLimits, ALimitThatCannotApplyIsAnError) {
  EXPECT_THAT(Said(3, "no-writes", "--set expect.max_delay=1s"), HasSubstr("needs a `traces` block"));
  EXPECT_THAT(Said(3, "no-exports", "--set expect.downstream_availability=9%"), HasSubstr("only one hop"));
  EXPECT_THAT(Said(3, "no-exports", "--set expect.delay_until=sent"), HasSubstr("\"everywhere\""));
  EXPECT_THAT(Said(3, "no-exports", "--set expect.delay_share=99%"), HasSubstr("expect.max_delay: want a limit"));
  EXPECT_THAT(Said(3, "no-exports", "--set expect.delay_share=0%"), HasSubstr("more than 0%"));
}

TEST_F(ServiceLimits, SizeSaysHowLateTheSpansWere) {
  Write("s.txtpb", R"(traces { generated { spans_per_second: 20 } tiers { name: "gateway" like: "collector" } })");
  EXPECT_THAT(
      Exits(0, "size s.txtpb --ask outage --survives 20s --seed 1 --budget 0"),
      AllOf(ContainsRegex("delay +stored after [0-9]"), ContainsRegex(R"(spans are stored .* at most [2-9][0-9]\.)")));
}

}  // namespace
}  // namespace service_limits_test
