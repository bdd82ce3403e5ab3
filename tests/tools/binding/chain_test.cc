// A protocol without a leader or a majority: its declarations prevent false accusations, and hide none of its bugs.
#include <cstdint>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/run_of_clients.h"
#include "tests/tools/binding/chain_node.h"
#include "tools/bind.h"
#include "tools/properties/drawn_run.h"
#include "tools/reports/text/report_text.h"
#include "tools/running/experiment.h"
#include "tools/running/summary.h"

namespace tools::chain_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using Sets = std::vector<std::string>;
using Node = chain::NodeOf<false>;

struct NeverOwes : chain::Config {
  static bool OwesService(const core::Healthy&) { return false; }
};

// The protocols stay out of the catalog, which other tests list.
class Chain : public testing::Test {
 protected:
  static void SetUpTestSuite() {
    AddUnlisted(internal::CatalogEntryOf("chain", "", internal::Bound<Node>(), Origin::kUser));
    AddUnlisted(internal::CatalogEntryOf("careless", "", internal::Bound<chain::NodeOf<true>>(), Origin::kUser));
  }
};

Experiment Swarm(Sets sets = {}) {
  sets.insert(sets.begin(), "cluster.protocol=chain");
  return Prepare(Load("swarm", sets).value(), "").value();
}

Summary Campaign(const Experiment& experiment, std::uint64_t seeds) {
  Summary summary;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) summary.Add(Run(experiment, {.seed = seed}).value());
  return summary;
}

// The chain is n0, n1 and n2. The proxies, n3 to n6, are a majority.
absl::StatusOr<Experiment> Outage(const Sets& sets) {
  const std::string text = R"(cluster { protocol: "chain" nodes: 7 }
                              workload { clients: 2 timeout: "200ms" think: "50ms" }
                              faults { kind: "crash" at: "1s" lasts: "10s" targets: "state:tail" }
                              run { duration: "12s" settle: "10s" })";
  return Prepare(scenarios::ParseScenario(text, {}, sets).value(), "");
}
sim::Report Play(const Sets& sets) { return Run(Outage(sets).value(), {.seed = 1}).value(); }

TEST_F(Chain, HoldsInTheSwarmAlthoughDisksAreLost) {
  constexpr std::uint64_t kSeeds = 2000;
  const Summary summary = Campaign(Swarm(), kSeeds);
  EXPECT_EQ(summary.as_expected, kSeeds);
  EXPECT_EQ(summary.violated, 0U);
  EXPECT_GT(summary.excused, 0U);
  EXPECT_GT(summary.monitors.at("progress").holds, kSeeds * 3 / 4);
  EXPECT_GT(summary.monitors.at("monotonic-writes").holds, kSeeds / 2);
}

TEST_F(Chain, TheSwarmFindsEachPlantedBug) {
  const auto finds = [](const std::string& set, const std::string& invariant) {
    const Experiment experiment = Swarm({set});
    for (std::uint64_t seed = 1; seed <= 1000; ++seed) {
      const sim::Report report = tools::Run(experiment, {.seed = seed}).value();
      if (report.violation && report.violation->monitor == invariant) return true;
    }
    return false;
  };
  EXPECT_TRUE(finds("cluster.config.bug=overwrites_newer", "linearizability"));
  EXPECT_TRUE(finds("cluster.config.bug=refuses_after_restart", "progress"));
  EXPECT_TRUE(finds("cluster.config.bug=needs_last_proxy", "progress"));
  EXPECT_TRUE(finds("cluster.protocol=careless", "monotonic-writes"));
}

TEST_F(Chain, AMinorityThatOwesServiceMustServeDuringAPartition) {
  Sets sets{"faults[0].kind=partition", "faults[0].targets=n0", "faults[0].targets[1]=n1", "faults[0].targets[2]=n2"};
  // No packet of the correct chain crosses this partition, so only a further fault gives the run an effect.
  sets.insert(sets.end(), {"faults[1].kind=clock_step", "faults[1].at=1s"});
  EXPECT_EQ(Play(sets).outcome, sim::Outcome::kHolds);
  sets.emplace_back("cluster.config.bug=needs_last_proxy");
  EXPECT_EQ(Play(sets).violation.value().monitor, "majority-serves");
}

TEST_F(Chain, KeepQuorumSparesOnlyTheChain) {
  EXPECT_EQ(Play({"run.keep_quorum=true", "faults[0].targets=all"}).faults.at(0).effects, 4U);
}

TEST_F(Chain, ARuleThatNeverOwesServiceIsAnError) {
  const sim::Plan plan = Outage({}).value().scenario.plan;
  Job job;
  job.plan = &plan;
  EXPECT_THAT((harness::RunOfClients<Node, NeverOwes>()(job).status().ToString()), HasSubstr("every node is healthy"));
}

TEST_F(Chain, AFaultWaitsForAFactAndHitsAState) {
  const sim::Report report = Play({"faults[0].at=", "faults[0].when=Numbered", "faults[0].targets=state:middle"});
  EXPECT_EQ(report.outcome, sim::Outcome::kHolds);
  EXPECT_THAT(report.windows.at(0).nodes, ElementsAre(core::NodeId{1}));
  EXPECT_EQ(report.coverage.at(0).role, "middle");
  EXPECT_EQ(report.coverage.at(0).phase, "silent");
}

TEST_F(Chain, AnUnknownStateIsAnError) {
  EXPECT_THAT(Outage({"faults[0].targets=state:tale"}).status().ToString(), HasSubstr("no state \"tale\""));
  EXPECT_THAT(Outage({"cluster.protocol=raft"}).status().ToString(), HasSubstr("declare no kStateNames"));
}

TEST_F(Chain, TheSwarmAimsAndCountsByItsNames) {
  const Experiment swarm = Swarm();
  std::set<std::string> targets;
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    const Experiment drawn = ForSeed(swarm, seed).value();
    for (const sim::FaultPlan& fault : drawn.scenario.plan.faults)
      targets.insert(fault.targets.begin(), fault.targets.end());
  }
  EXPECT_TRUE(targets.contains("state:cold"));
  EXPECT_FALSE(targets.contains("leader"));
  const Summary summary = Campaign(swarm, 50);
  EXPECT_TRUE(summary.cells.at("crash").contains({"tail", "Copied"}));
  const std::string text = SummaryText(swarm.scenario.plan, summary, {});
  EXPECT_THAT(text, HasSubstr("never a proxy Copied: by any fault"));
  EXPECT_THAT(text, Not(HasSubstr("follower")));
}

TEST_F(Chain, DrawRunTakesOverrides) {
  const scenarios::SeedFile run = DrawRun("chain", 1, "swarm", {"cluster.nodes=9"});
  EXPECT_THAT(Describe(run), HasSubstr("nodes: 9"));
  EXPECT_EQ(ViolatedBy(run), "");
  EXPECT_THROW(DrawRun("chain", 1, "swarm", {"cluster.knots=9"}), std::invalid_argument);
}

struct Undeclared {
  struct Reply {
    std::optional<int> result;
  };
};
struct NeverRefuses : Undeclared {
  static bool IsRefusal(const Reply&) { return false; }
};

TEST(Refusal, ADeclarationOverridesTheFieldResult) {
  EXPECT_TRUE(core::IsRefusal<Undeclared>({}));
  EXPECT_FALSE(core::IsRefusal<Undeclared>({1}));
  EXPECT_FALSE(core::IsRefusal<NeverRefuses>({}));
}

// A client writes version 5 of key 1, and then reads.
bool ReadsItsWrite(std::uint64_t key, std::uint64_t version) {
  const auto monitor = invariants::Find("read-your-writes")->make();
  invariants::Story story(*monitor);
  story(9, facts::Invoked{{}, facts::Operation::kWrite, 1});
  story(9, facts::Returned{.request = {}, .value = {}, .version = {5}, .per_key = true});
  story(9, facts::Invoked{{}, facts::Operation::kRead, key});
  story(9, facts::Returned{.request = {}, .value = {}, .version = {version}, .per_key = true});
  return monitor->violation.empty();
}

TEST(VersionsPerKey, AreComparedOnlyWithinAKey) {
  EXPECT_TRUE(ReadsItsWrite(2, 4));
  EXPECT_TRUE(ReadsItsWrite(1, 5));
  EXPECT_FALSE(ReadsItsWrite(1, 4));
  EXPECT_FALSE(ReadsItsWrite(1, 0));
}

}  // namespace
}  // namespace tools::chain_test
