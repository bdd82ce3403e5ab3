// The swarm of programs, and the findings that a campaign shrinks.
#include <map>
#include <set>

#include "scenarios/format/programs/program_variables.h"
#include "tests/harness/workspace.h"
#include "tests/programs/faults/register_store.h"
#include "tools/findings/symptom.h"
#include "tools/fuzzing/fuzz.h"
#include "tools/fuzzing/fuzz_results.h"
#include "tools/fuzzing/repeat_rates.h"
#include "tools/running/casting.h"

namespace search_test {
namespace {

using testing::ElementsAre;
using testing::IsSupersetOf;

// The values that many seeds draw for each aspect of a built-in scenario. No process runs.
std::map<std::string, std::set<std::string>> Drawn(const std::string& name, const std::vector<std::string>& sets) {
  const tools::Experiment swarm = tools::PrepareOn("", name + ":random", sets, "").value();
  std::map<std::string, std::set<std::string>> drawn;
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    const scenarios::LoadedScenario one = tools::ForSeed(swarm, seed).value().scenario;
    drawn["nodes"].insert(std::to_string(one.plan.nodes));
    drawn["keys"].insert(std::to_string(one.plan.workload.mix.keys));
    drawn["stall"].insert(one.proto.cluster().threads().stall());
    drawn["file_system"].insert(one.proto.cluster().kernel().file_system());
    drawn["first_start"].insert(one.proto.run().first_start() ? "attacked" : "spared");
    for (const auto& [key, value] : scenarios::VariablesOf(one.proto.cluster().programs(0))) drawn[key].insert(value);
    for (const sim::FaultPlan& fault : one.plan.faults) {
      drawn[fault.kind].insert(fault.targets.begin(), fault.targets.end());
      if (fault.when) drawn["when"].insert(fault.when->what);
    }
  }
  return drawn;
}

TEST(SwarmOfPrograms, DrawsSizeLoadThreadsVariablesAndAimedFaults) {
  auto drawn = Drawn("etcd", {});
  EXPECT_THAT(drawn["nodes"], ElementsAre("1", "2", "3", "4", "5"));
  EXPECT_THAT(drawn["pre_vote"], ElementsAre("false", "true"));
  EXPECT_GT(drawn["keys"].size(), 1U);
  EXPECT_GT(drawn["stall"].size(), 1U);
  EXPECT_THAT(drawn["crash"], IsSupersetOf({"all", "leader", "trigger"}));
  EXPECT_THAT(drawn["when"], IsSupersetOf({"Wrote", "Replied", "Renamed", "Recovering", "LoggedRarely"}));
}

TEST(SwarmOfPrograms, DrawsFileSystemsAndWhatTheScenarioDeclares) {
  auto plain = Drawn("etcd", {});
  EXPECT_THAT(plain["file_system"], ElementsAre("", "xfs"));
  EXPECT_THAT(plain["first_start"], ElementsAre("spared"));
  EXPECT_FALSE(plain.contains("operation") || plain.contains("file_damage"));
  scenarios::AllowPrograms(true);
  const absl::Cleanup forbid = [] { scenarios::AllowPrograms(false); };
  auto operated = Drawn(
      "etcd", {"etcd.ready.timeout=1m", "etcd.operations[0].name=calm", "etcd.operations[0].set[0]=pre_vote=true"});
  EXPECT_THAT(operated["first_start"], ElementsAre("attacked", "spared"));
  EXPECT_THAT(operated["operation"], IsSupersetOf({"any", "n0", "n2"}));
  EXPECT_THAT(operated["pre_vote"], ElementsAre("false"));
}

TEST(SwarmOfPrograms, SomeRunsDeposeOneLeaderAfterAnother) {
  const tools::Experiment swarm = tools::PrepareOn("", "etcd:random", {"cluster.nodes=3"}, "").value();
  int runs = 0;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    const sim::Plan plan = tools::ForSeed(swarm, seed).value().scenario.plan;
    std::set<core::Duration> rounds;
    for (const sim::FaultPlan& fault : plan.faults) {
      if (fault.when && fault.targets == std::vector<std::string>{"leader"}) rounds.insert(fault.when->since);
    }
    runs += rounds.size() >= 4 ? 1 : 0;
  }
  EXPECT_NEAR(runs, 26, 13);
}

TEST(SwarmOfPrograms, SomeRunsOfAReplicatedLogAreShortAndHaveEarlySnapshots) {
  const auto short_runs = [](const std::string& fact) {
    const std::vector<std::string> sets{"cluster.nodes=3", "etcd.facts.announces[0]=term",
                                        "etcd.facts.announces[1]=" + fact};
    const tools::Experiment swarm = tools::PrepareOn("", "etcd:random", sets, "").value();
    int runs = 0;
    for (std::uint64_t seed = 1; seed <= 200; ++seed) {
      const scenarios::LoadedScenario one = tools::ForSeed(swarm, seed).value().scenario;
      const auto variables = scenarios::VariablesOf(one.proto.cluster().programs(0));
      const bool is_early = std::ranges::count(variables, core::Parameter{"snapshot_count", "3"}) > 0;
      runs += one.plan.storm <= std::chrono::seconds(5) && is_early ? 1 : 0;
    }
    return runs;
  };
  EXPECT_GT(short_runs("append"), short_runs("leader") + 20);
}

TEST(SwarmOfPrograms, AThirdOfTheRunsOfAClusterHaveHandovers) {
  const auto count = [](const std::vector<std::string>& sets) {
    const tools::Experiment swarm = tools::PrepareOn("", "etcd:random", sets, "").value();
    std::ptrdiff_t runs = 0;
    for (std::uint64_t seed = 1; seed <= 100; ++seed) {
      const sim::Plan plan = tools::ForSeed(swarm, seed).value().scenario.plan;
      runs += std::ranges::count(plan.faults, "handover", &sim::FaultPlan::kind);
    }
    return runs;
  };
  EXPECT_NEAR(count({"cluster.nodes=3"}), 35, 14);
  EXPECT_EQ(count({"cluster.nodes=2"}), 0);
  EXPECT_EQ(count({"cluster.nodes=3", "swarm.without=pause"}), 0);
}

TEST(Handovers, OfProgramsReplayFromTheirWindows) {
  const harness::Workspace folder;
  folder.Write("s.txtpb",
               "run { duration: '3s' } cluster { programs { nodes: 3 " + register_store::Command("server correct") +
                   " } }" +
                   register_store::Fault("handover", register_store::Param("pace", "100ms"), "at: '0s' lasts: '3s'"));
  EXPECT_THAT(folder.Exits(0, "run s.txtpb --allow-programs --save s.seed --verbose"),
              testing::ContainsRegex("pause +[0-9]+ window"));
  EXPECT_THAT(folder.Exits(0, "replay s.seed --allow-programs"), testing::HasSubstr("digest equal"));
}

sim::Plan PlanWith(const std::string& kind, std::vector<core::Parameter> params = {}) {
  sim::Plan plan;
  plan.faults.push_back({.kind = kind, .at = {}, .every = {}, .targets = {}, .params = std::move(params)});
  return plan;
}

TEST(RepeatRates, SkipMostSeedsWithTheFaultsOfAFrequentSymptomAndNoOthers) {
  const sim::Plan power = PlanWith("crash"), kill = PlanWith("crash", {{"keeps", "all"}}), pause = PlanWith("pause");
  tools::RepeatRates rates;
  const auto skipped = [&rates](const sim::Plan& plan) {
    int seeds = 0;
    for (std::uint64_t seed = 1; seed <= 1000; ++seed) seeds += rates.Skips(plan, seed) ? 1 : 0;
    return seeds;
  };
  EXPECT_EQ(skipped(power), 0);
  for (int run = 0; run < 100; ++run) {
    rates.Add(power, run % 2 == 0);
    rates.Add(kill, false);
    rates.Add(pause, true);
  }
  EXPECT_NEAR(skipped(power), 740, 60);
  EXPECT_EQ(skipped(PlanWith("handover")), skipped(power));
  EXPECT_EQ(skipped(kill), 0);
  EXPECT_NEAR(skipped(pause), 950, 30);
}

TEST(RepeatRates, OnlyACampaignWithoutANumberOfRunsSkipsSeeds) {
  const harness::Workspace folder;
  folder.Write("s.txtpb", "swarm {} cluster { kernel { tcp_splits: '0%' } programs { nodes: 1 " +
                              register_store::Command("server no_file_sync") +
                              " } } run { duration: '1s' } workload { client { " +
                              register_store::Command("client correct") + " } }");
  const std::string counted = "fuzz s.txtpb --allow-programs --keep-going --no-shrink --runs 24 --format json";
  EXPECT_THAT(folder.Exits(1, counted), testing::HasSubstr(R"("runs":"24")"));

  scenarios::AllowPrograms(true);
  const absl::Cleanup forbid = [] { scenarios::AllowPrograms(false); };
  const tools::FuzzPlan plan{
      .targets = {{"s", "programs", tools::PrepareOn("", folder.Path("s.txtpb"), {}, "").value()}}, .shrink_events = 0};
  std::map<std::string, tools::RepeatRates> rates;
  const tools::FuzzCallbacks callbacks{.enough = [] { return false; },
                                       .progress = [](std::uint64_t /*made*/) {},
                                       .discover = [](const tools::Discovery& /*found*/) { return true; },
                                       .leave = {},
                                       .rates = &rates};
  const tools::Corpus corpus = tools::Corpus::Open(folder.Path("timed")).value();
  tools::FuzzResults results = tools::Nothing(plan, "0", "test");
  for (std::uint64_t until = 4; until <= 40; until += 4)
    ASSERT_TRUE(tools::FuzzPiece(plan, until, 1, corpus, "0", results, callbacks).ok());
  EXPECT_GT(results.skipped, 0U);
  EXPECT_EQ(results.runs + results.skipped, 40U);
  EXPECT_EQ(tools::ParseFuzzResults(tools::PrintFuzzResults(results), "f").value().skipped, results.skipped);
}

TEST(SwarmOfPrograms, KeepsWhatTheScenarioSets) {
  auto drawn =
      Drawn("etcd", {"cluster.nodes=3", "workload.keys=2", "etcd.variables.pre_vote=false", "swarm.without=crash"});
  EXPECT_THAT(drawn["nodes"], ElementsAre("3"));
  EXPECT_THAT(drawn["keys"], ElementsAre("2"));
  EXPECT_THAT(drawn["pre_vote"], ElementsAre("false"));
  EXPECT_FALSE(drawn.contains("crash"));
}

TEST(SwarmOfPrograms, DrawsValidScenariosForEveryBuiltInServer) {
  // A single node has no peer to be cut off from.
  for (const std::string& name : scenarios::ProgramScenarios())
    EXPECT_TRUE(Drawn(name, {}).contains(name == "postgres" ? "crash" : "partition")) << name;
}

TEST(SwarmOfPrograms, DrawsValidScenariosForStormsOfAnyLength) {
  for (const std::string storm : {"1ms", "300ms", "1s", "10m"})
    EXPECT_TRUE(Drawn("etcd", {"run.duration=" + storm}).contains("partition")) << storm;
}

TEST(SwarmOfPrograms, ARunWhoseDrawnFaultsNeverBeginReplaysAlike) {
  const harness::Workspace folder;
  folder.Write("s.txtpb", "swarm {} cluster { programs { nodes: 1 " + register_store::Scripted({";"}) + " } }");
  EXPECT_THAT(folder.Exits(0, "run s.txtpb --allow-programs --save s.seed --verbose"),
              testing::HasSubstr("did nothing"));
  folder.Exits(0, "replay s.seed --allow-programs");
}

TEST(SwarmOfPrograms, FindsEachMissingSync) {
  for (const std::string bug : {"no_file_sync", "no_directory_sync", "early_reply"}) {
    const register_store::Trial trial{.server = register_store::Command("server " + bug), .more = "swarm {}"};
    std::uint64_t seed = 1;
    while (!trial.Run({.seed = seed}).violation) ASSERT_LT(++seed, 50U) << bug;
  }
}

TEST(Symptoms, AKillAndAPowerFailureDifferUnlessTheProgramSaysWhyItFails) {
  const auto symptom = [](const char* monitor, const char* explanation, const char* keeps) {
    scenarios::SeedFile file;
    file.mutable_scenario()->mutable_cluster()->add_programs()->set_command("db");
    file.mutable_expected()->set_monitor(monitor);
    file.mutable_expected()->set_explanation(explanation);
    auto& crash = *file.add_windows();
    crash.set_kind("crash");
    crash.add_params()->set_key("keeps");
    crash.mutable_params(0)->set_value(keeps);
    return tools::SymptomOf(file);
  };
  EXPECT_EQ(symptom("durability", "", "all"), "db: wrong read in a cluster after a kill");
  EXPECT_EQ(symptom("linearizability", "", "synced"), "db: wrong read in a cluster after a power failure");
  EXPECT_EQ(symptom("restart", "n0 exits; its log ends with | panic: entry 7", "all"),
            symptom("restart", "n1 exits; its log ends with | panic: entry 12", "synced"));
}

TEST(Symptoms, MergedShardsKeepTheFirstFindingOfEach) {
  tools::FuzzResults even, odd;
  even.shares = {{0, 2, 6}};
  odd.shares = {{1, 2, 6}};
  std::uint64_t run = 0;
  for (const char* symptom : {"a", "a", "b", "c", "d", "b"}) {
    (run % 2 == 0 ? even : odd).findings[run] = {run, run, "db", "restart", "folder", "", symptom};
    ++run;
  }
  const tools::FuzzResults joined = tools::Join(odd, even).value();
  const tools::FuzzResults read = tools::ParseFuzzResults(tools::PrintFuzzResults(joined), "f").value();
  const tools::FuzzResults::Kind kind{"db", "restart"};
  EXPECT_THAT(read.Shrunk(kind), ElementsAre(0, 2, 3, 4));
  EXPECT_EQ(read.further.at(kind), 2U);
  EXPECT_FALSE(read.WouldShrink(kind, "c"));
  EXPECT_FALSE(read.WouldShrink({"db", "durability"}, "c"));
  EXPECT_TRUE(read.WouldShrink(kind, "e"));
}

}  // namespace
}  // namespace search_test
