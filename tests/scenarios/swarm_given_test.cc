// A swarm keeps each given field, and draws the other fields of its block to suit it.
#include <map>
#include <set>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tools/running/experiment.h"

namespace scenarios::swarm_given_test {
namespace {

std::vector<tools::Experiment> Draws(const std::vector<std::string>& sets) {
  const tools::Experiment swarm = tools::Prepare(LoadScenario("swarm", sets).value(), "").value();
  std::vector<tools::Experiment> draws;
  for (std::uint64_t seed = 1; seed <= 40; ++seed) draws.push_back(tools::ForSeed(swarm, seed).value());
  return draws;
}

TEST(SwarmWithGivenFields, DrawsEveryOtherParameter) {
  for (const core::Parameter& given : {core::Parameter{"pre_vote", "off"}, {"heartbeat", "50ms"}}) {
    std::map<std::string, std::set<std::string>> values;
    for (const tools::Experiment& drawn : Draws({"cluster.config." + given.key + "=" + given.value})) {
      for (const auto& [key, value] : drawn.scenario.plan.config) values[key].insert(value);
    }
    EXPECT_THAT(values[given.key], testing::ElementsAre(given.value));
    for (const tools::Parameter& other : tools::Catalog().at("raft").parameters)
      EXPECT_EQ(values[other.name].size() > 1, other.name != given.key) << other.name;
  }
}

TEST(SwarmWithGivenFields, TimersAndNetworkSuitEachOther) {
  for (const char* given :
       {"cluster.config.heartbeat=2s", "cluster.config.heartbeat=5ms", "cluster.config.election_timeout=80ms..160ms",
        "cluster.network.latency=400ms", "cluster.disk.sync_latency=300ms"}) {
    for (const tools::Experiment& drawn : Draws({given})) {
      const sim::Plan& plan = drawn.scenario.plan;
      const core::Needs needs = drawn.protocol->needs(plan);
      EXPECT_TRUE(needs.keeps_leader) << given;
      EXPECT_GE(needs.answer, plan.peer.latency.min + plan.disk.sync_latency.min) << given;
      EXPECT_TRUE(tools::Run(drawn, {.seed = 1}).value().as_expected) << given;
    }
  }
}

TEST(SwarmWithGivenFields, TimeoutsAllowForTheLongestWork) {
  for (const tools::Experiment& drawn : Draws({"cluster.protocol=barrier", "cluster.config.work=1ms..2s"}))
    EXPECT_TRUE(tools::Run(drawn, {.seed = 1}).value().as_expected);
}

TEST(SwarmWithGivenFields, RetriesStayWithinTheShorterOfTwoGivenTimers) {
  for (const tools::Experiment& drawn :
       Draws({"cluster.protocol=fenced_lock", "cluster.config.ttl=1s", "cluster.config.election_timeout=1s..2s"}))
    EXPECT_TRUE(tools::Run(drawn, {.seed = 1}).value().as_expected);
}

TEST(SwarmWithGivenFields, ClocksStayWithinAGivenBoundOnDrift) {
  for (const tools::Experiment& drawn : Draws({"cluster.config.reads=lease", "cluster.config.max_drift=100"}))
    EXPECT_LT(drawn.scenario.plan.clock.max_drift_ppb, 100'000U);
}

TEST(SwarmWithGivenFields, DrawsTheRestOfEachBlock) {
  std::map<std::string, std::set<std::string>> values;
  for (const tools::Experiment& drawn :
       Draws({"cluster.network.loss=1%", "cluster.disk.torn=7%", "cluster.clock.offset=3s", "traces.generated.depth=12",
              "traces.exporter.initial_backoff=20s", "run.quiet.lasts=2s"})) {
    const Scenario& proto = drawn.scenario.proto;
    EXPECT_EQ(proto.cluster().disk().torn(), "7%");
    EXPECT_EQ(proto.traces().generated().depth(), 12U);
    EXPECT_EQ(proto.traces().exporter().initial_backoff(), "20s");
    values["network"].insert(proto.cluster().network().latency());
    values["disk"].insert(proto.cluster().disk().sync_latency());
    values["clock"].insert(proto.cluster().clock().drift());
    values["generated"].insert(proto.traces().generated().every());
    values["exporter"].insert(proto.traces().exporter().timeout());
    values["quiet"].insert(proto.run().quiet().every());
  }
  for (const auto& [block, seen] : values) EXPECT_GT(seen.size(), 2U) << block;
}

TEST(SwarmWithGivenFields, ExtremeValuesGiveValidScenarios) {
  for (const auto& [name, protocol] : tools::Catalog()) {
    for (const tools::Parameter& parameter : protocol.parameters) {
      for (const char* value : {"1", "1000000", "1ns", "24h"}) {
        const std::vector<std::string> sets{"cluster.protocol=" + name,
                                            "cluster.config." + parameter.name + "=" + value};
        const auto swarm = tools::Prepare(LoadScenario("swarm", sets).value(), "");
        for (std::uint64_t seed = 1; seed <= 5 && swarm.ok(); ++seed)
          EXPECT_EQ(tools::ForSeed(*swarm, seed).status(), absl::OkStatus()) << name << " " << sets[1];
      }
    }
  }
}

}  // namespace
}  // namespace scenarios::swarm_given_test
