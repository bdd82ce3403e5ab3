// Casting: running scenarios on protocols that they were not written for. Also the coverage of parameters in a swarm.
#include "tools/running/casting.h"

#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tools/reports/text/parameter_text.h"
#include "tools/running/parameter_coverage.h"

namespace tools::casting_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

std::vector<std::string> ConfigOf(const Experiment& experiment) {
  std::vector<std::string> config;
  for (const core::Parameter& parameter : experiment.scenario.plan.config)
    config.push_back(parameter.key + "=" + parameter.value);
  return config;
}

// lease_reads configures `reads` and `max_drift`. ZAB has `reads` but no leases, and has no `max_drift`.
TEST(Casting, AProtocolGetsOnlyTheSettingsThatItSupports) {
  EXPECT_THAT(ConfigOf(CastFor("multi_paxos", "lease_reads", {}).value()),
              ElementsAre("reads=lease", "max_drift=20000"));
  EXPECT_THAT(ConfigOf(CastFor("zab", "lease_reads", {}).value()), ElementsAre());
  EXPECT_THAT(ConfigOf(CastFor("raft", "lease_reads", {}).value()), ElementsAre("reads=lease", "max_drift=20000"));
}

TEST(Casting, AnUnsupportedSettingOnTheCommandLineIsRefused) {
  EXPECT_THAT(ConfigOf(CastFor("zab", "lease_reads", {"cluster.config.reads=sync"}).value()),
              ElementsAre("reads=sync"));
  const auto refused = CastFor("zab", "lease_reads", {"cluster.config.pre_vote=off"});
  EXPECT_THAT(std::string(refused.status().message()), HasSubstr("pre_vote"));
}

std::string WhyNot(const std::string& protocol, const std::string& scenario) {
  return WhyNotPlayedBy(Catalog().find(protocol)->second, scenarios::LoadScenario(scenario, {}).value());
}

TEST(Casting, SaysWhyAProtocolCannotRunAScenario) {
  EXPECT_EQ(WhyNot("ntp", "leader_crash"), "it carries no collectors");
  EXPECT_EQ(WhyNot("gossip", "unlucky_leaders"), "the trigger LeaderElected never occurs in this protocol");
  EXPECT_EQ(WhyNot("zab", "sync_off"), "the scenario expects a violation of other protocols only");
  EXPECT_EQ(WhyNot("raft", "sync_off"), "");
  EXPECT_EQ(WhyNot("gossip", "consistency"), "");
}

// A scenario's expectation applies only to the protocol that the scenario names.
TEST(Casting, AnExpectedViolationAppliesOnlyToTheNamedProtocol) {
  EXPECT_EQ(scenarios::LoadScenario("sync_off", {}).value().plan.violates, "acknowledged-is-durable");
  const std::vector<std::string> zab{"cluster.protocol=zab"};
  const sim::Plan other = scenarios::LoadScenario("sync_off", zab).value().plan;
  EXPECT_EQ(other.violates, "");
  EXPECT_TRUE(other.pooled);
}

// --- coverage of drawn parameters ---------------------------------------------------------

TEST(Parameters, CoverageListsValuesAndPairsThatWereNeverDrawn) {
  ParameterCoverage coverage;
  coverage.Add({{"reads", "strong"}, {"voters", "1"}, {"heartbeat", "20ms"}});
  coverage.Add({{"reads", "index"}, {"voters", "none"}});
  const std::vector<Parameter> parameters = {{"reads", "strong", "", {"strong", "index", "lease"}},
                                             {"voters", "none", ""}};
  const ParameterGaps gaps = GapsOf(coverage, parameters);
  EXPECT_EQ(gaps.values, 5u);
  EXPECT_THAT(gaps.never, ElementsAre("reads=lease"));
  EXPECT_EQ(gaps.pairs, 6u);
  EXPECT_THAT(gaps.never_together, ElementsAre("reads=index voters=1", "reads=lease voters=1",
                                               "reads=lease voters=none", "reads=strong voters=none"));
  EXPECT_EQ(ParameterText(gaps, 1),
            "4 of 5 values, never reads=lease; 2 of 6 pairs of them, never reads=index voters=1 and 3 more");
}

}  // namespace
}  // namespace tools::casting_test
