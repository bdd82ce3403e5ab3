// Shrinking, on scenarios that break a guarantee on purpose. The resulting cause is small, reproduces the violation,
// and does not depend on the number of threads.
#include "tools/findings/shrinking/shrinker.h"

#include <chrono>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "scenarios/format/seed_file.h"
#include "tests/tools/found.h"
#include "tools/binding/catalog.h"
#include "tools/findings/shrinking/finding.h"
#include "tools/findings/shrinking/reduce_tiers.h"
#include "tools/running/experiment.h"
#include "tools/support/exit_code.h"

namespace tools::shrink_test {
namespace {

using scenarios::SeedFile;
using testing::HasSubstr;

constexpr auto kSilent = [](const ShrinkOutcome&) {};

sim::Report Rerun(const SeedFile& file) {
  const auto loaded = scenarios::ParseSeedFile(scenarios::PrintSeedFile(file), "x.seed");
  EXPECT_TRUE(loaded.ok()) << loaded.status().message();
  const auto experiment = Prepare(*loaded);
  EXPECT_TRUE(experiment.ok()) << experiment.status().message();
  return *Run(*experiment, {.seed = loaded->seed});
}

class Shrinking : public testing::TestWithParam<const char*> {};

// Shrinks, and checks that the result behaves the same when it is read back from its text.
ShrinkOutcome Shrunken(const SeedFile& found, const ShrinkOptions& options) {
  const auto outcome = Shrink(found, options, kSilent);
  EXPECT_TRUE(outcome.ok()) << outcome.status().message();
  const auto recorded = Recorded(outcome->last.file, "0.1.0");
  EXPECT_TRUE(recorded.ok()) << recorded.status().message();
  const sim::Report again = Rerun(*recorded);
  EXPECT_EQ(again.violation->monitor, outcome->monitor);
  EXPECT_EQ(again.violation->monitor, Rerun(found).violation->monitor);
  EXPECT_EQ(core::ToHex(again.digest), recorded->expected().digest());
  EXPECT_LE(outcome->last.events, outcome->first.events);
  return *outcome;
}

TEST_P(Shrinking, LeavesASmallCauseThatReproduces) {
  const ShrinkOutcome outcome = Shrunken(Found(GetParam()), {.jobs = 2});
  const scenarios::SeedFileSize size = scenarios::SizeOf(outcome.last.file);
  EXPECT_LE(size.windows, 3u);
  EXPECT_LE(size.requests, 3u);
  EXPECT_LE(size.nodes, 3u);
  EXPECT_LE(10 * outcome.last.events, outcome.first.events);
}
INSTANTIATE_TEST_SUITE_P(Scenarios, Shrinking, testing::Values("volatile_votes", "sync_off", "lying_disk"),
                         [](const auto& info) { return std::string(info.param); });

// A check at the end of the run needs only the settle time that the shrunk storm requires, not the scenario's.
TEST(Shrink, ReducesTheSettleTime) {
  const auto scenario = scenarios::ParseScenario(R"(
    summary: "Silence is shorter than messages take."
    cluster {
      protocol: "virtual_synchrony" nodes: 3 network { latency: "30ms..100ms" }
      config { key: "pause" value: "10ms" } config { key: "silence" value: "4" }
    }
    workload { clients: 1 think: "50ms..100ms" timeout: "200ms" }
    run { duration: "1s" settle: "30s" })",
                                                 {.name = "churn", .file = "churn.txtpb", .folder = ""});
  ASSERT_TRUE(scenario.ok()) << scenario.status().message();
  const auto experiment = Prepare(*scenario, "");
  ASSERT_TRUE(experiment.ok()) << experiment.status().message();
  const auto report = tools::Run(*experiment, {.seed = 1});
  ASSERT_TRUE(report.ok() && report->violation);
  ASSERT_EQ(report->violation->time, std::chrono::seconds(31));
  const ShrinkOutcome outcome =
      Shrunken(scenarios::SeedFileOf(experiment->scenario, *report, {}, "0.1.0"), {.max_events = 4'000'000});
  EXPECT_EQ(outcome.last.file.scenario().run().settle(), "4 timeouts");  // with the clients' longer default timeout
  EXPECT_LE(2 * outcome.last.events, outcome.first.events);
}

// Gives the file default links and disks, and a storm so short that some runs have no leader yet. Clients get the
// shortest timeout that shrinking allows.
SeedFile OverPlainLinks(const SeedFile& file) {
  SeedFile plain = *scenarios::EndingAt(file, std::chrono::milliseconds(100));
  auto& cluster = *plain.mutable_scenario()->mutable_cluster();
  cluster.clear_network();
  cluster.clear_clients();
  cluster.clear_exports();
  cluster.clear_disk();
  cluster.clear_regions();
  cluster.clear_region_links();
  const std::vector<SeedFile> hasty = scenarios::AskingLess(plain);
  return hasty.empty() ? plain : hasty.back();
}

// Correct protocols must recover within the reduced settle time, after any storm. Otherwise a cause would keep failing
// after its bug is fixed.
TEST(Shrink, CorrectProtocolsRecoverInTheReducedSettleTime) {
  for (const auto& [name, protocol] : Catalog()) {
    if (protocol.known_bad) continue;
    const std::vector<std::string> brief{"cluster.protocol=" + name, "run.duration=1s", "run.warm_up=0s"};
    const auto swarm = scenarios::LoadScenario("swarm", brief);
    ASSERT_TRUE(swarm.ok()) << swarm.status().message();
    const auto experiment = Prepare(*swarm, "");
    ASSERT_TRUE(experiment.ok()) << experiment.status().message();
    int short_storms = 0;
    for (std::uint64_t seed = 1; seed <= 60; ++seed) {
      const auto drawn = ForSeed(*experiment, seed);
      const auto report = tools::Run(*experiment, {.seed = seed});
      ASSERT_TRUE(drawn.ok() && report.ok() && !report->violation) << name << ", seed " << seed;
      const SeedFile file = scenarios::SeedFileOf(drawn->scenario, *report, {}, "0.1.0");
      std::vector<SeedFile> storms{file, OverPlainLinks(file)};
      for (SeedFile& least : scenarios::WithLeastCounts(storms.back(), LeastConfiguration(protocol))) {
        storms.push_back(std::move(least));
      }
      for (const SeedFile& storm : storms) {
        const auto less = scenarios::SettlingLess(storm);
        if (!less || less->scenario().run().settle() == "10 timeouts") continue;
        ++short_storms;
        const sim::Report again = Rerun(*less);
        EXPECT_FALSE(again.violation.has_value()) << name << ", seed " << seed << ": " << again.violation->explanation;
      }
    }
    EXPECT_GT(short_storms, 20) << name;
  }
}

// A read must hit an expired lease to the millisecond, and most removals shift that timing. Searching small storms for
// the violation is faster than reducing the big one. Long stretches of heartbeats are then removed slice by slice.
TEST(Shrink, ATimingDependentViolationIsFoundInASmallStorm) {
  std::uint64_t fewest = UINT64_MAX;
  const ShrinkOutcome outcome = *Shrink(Found("frozen_lease"), {.jobs = 2}, [&](const ShrinkOutcome& so_far) {
    fewest = std::min(fewest, so_far.last.events);
  });
  EXPECT_LE(scenarios::SizeOf(outcome.last.file).requests, 10U);
  EXPECT_LE(250 * fewest, outcome.first.events);
  // The result then grows, in exchange for its rate.
  EXPECT_LE(50 * outcome.last.events, outcome.first.events);
  const SeedFile finding = *FindingOf(outcome, {}, "0.1.0");
  EXPECT_GE(5 * finding.rate().violated(), finding.rate().runs());
  EXPECT_EQ(finding.expected().monitor(), outcome.monitor);
  EXPECT_EQ(core::ToHex(Rerun(finding).digest), finding.expected().digest());
}

// A cause that fails only under its own seed would disappear with the next code change.
TEST(Shrink, TheShrunkCauseAlsoFailsUnderOtherSeeds) {
  const auto scenario = scenarios::LoadScenario("volatile_votes", {});
  ASSERT_TRUE(scenario.ok()) << scenario.status().message();
  const auto experiment = Prepare(*scenario, "");
  ASSERT_TRUE(experiment.ok()) << experiment.status().message();
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    const auto report = tools::Run(*experiment, {.seed = seed});
    ASSERT_TRUE(report.ok() && report->violation);
    const SeedFile found = scenarios::SeedFileOf(experiment->scenario, *report, {}, "0.1.0");
    const ShrinkOutcome outcome = Shrunken(found, {.max_events = 2'000'000});
    EXPECT_GT(Ablate(outcome.last, outcome.monitor, {}).with_all, 1u) << "seed " << seed;
  }
}

// The times of requests after the storm depend on all the clients' draws during it. If the violation depends on those
// times, a fixed list of requests would change it. The shrunk file then keeps the generated load.
TEST(Shrink, KeepsTheGeneratedLoadIfTheViolationDependsOnIt) {
  const auto scenario = scenarios::ParseScenario(R"(
    summary: "Probes that are just in time, or not."
    cluster { protocol: "raft" nodes: 3 network { latency: "1ms..5ms" } clients { latency: "50ms..150ms" loss: "55%" } }
    workload { clients: 2 think: "5ms..100ms" timeout: "230ms" requests: 2 }
    run { duration: "600ms" settle: "3s" })",
                                                 {.name = "probes", .file = "probes.txtpb", .folder = ""});
  ASSERT_TRUE(scenario.ok()) << scenario.status().message();
  const auto experiment = Prepare(*scenario, "");
  ASSERT_TRUE(experiment.ok()) << experiment.status().message();
  int by_themselves = 0, in_parts = 0;
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    const auto report = tools::Run(*experiment, {.seed = seed});
    ASSERT_TRUE(report.ok());
    if (!report->violation) continue;
    const SeedFile found = scenarios::SeedFileOf(experiment->scenario, *report, {}, "0.1.0");
    const ShrinkOutcome outcome = Shrunken(found, {.max_events = 5'000});
    ++(outcome.first.file.has_requests() ? in_parts : by_themselves);
  }
  EXPECT_GT(by_themselves, 0);
  EXPECT_GT(in_parts, 0);
}

TEST(Shrink, ReducesTheClientsOfTheDefaultWorkload) {
  const auto scenario = scenarios::ParseScenario(R"(
    summary: "Votes are forgotten, and nobody says who asks."
    cluster {
      protocol: "raft" nodes: 3 network { latency: "60ms..90ms" } disk { no_sync: true }
      config { key: "election_timeout" value: "100ms..150ms" }
    }
    faults { kind: "crash" every: "5ms..20ms" lasts: "1ms..2ms" targets: "any" }
    run { duration: "20s" settle: "5s" })",
                                                 {.name = "votes", .file = "votes.txtpb", .folder = ""});
  ASSERT_TRUE(scenario.ok()) << scenario.status().message();
  const auto experiment = Prepare(*scenario, "");
  ASSERT_TRUE(experiment.ok()) << experiment.status().message();
  const auto report = tools::Run(*experiment, {.seed = 1});
  ASSERT_TRUE(report.ok() && report->violation);
  const ShrinkOutcome outcome =
      Shrunken(scenarios::SeedFileOf(experiment->scenario, *report, {}, "0.1.0"), {.max_events = 2'000'000});
  EXPECT_EQ(scenarios::SizeOf(outcome.first.file).clients, 3u);
  EXPECT_EQ(scenarios::SizeOf(outcome.last.file).clients, 1u);
}

TEST(Shrink, ResultDoesNotDependOnTheNumberOfThreads) {
  const SeedFile found = Found("volatile_votes");
  const auto one = Shrink(found, {.jobs = 1, .max_events = 200'000}, kSilent);
  const auto three = Shrink(found, {.jobs = 3, .max_events = 200'000}, kSilent);
  ASSERT_TRUE(one.ok() && three.ok());
  EXPECT_EQ(scenarios::PrintSeedFile(one->last.file), scenarios::PrintSeedFile(three->last.file));
  EXPECT_EQ(one->runs, three->runs);
  EXPECT_EQ(one->events, three->events);
}

TEST(Shrink, StopsWhenTheEventBudgetIsExhausted) {
  const auto outcome = Shrink(Found("volatile_votes"), {.jobs = 1, .max_events = 20'000}, kSilent);
  ASSERT_TRUE(outcome.ok());
  EXPECT_FALSE(outcome->finished);
  EXPECT_LT(outcome->events, 30'000u);
  EXPECT_EQ(Recorded(outcome->last.file, "0.1.0")->expected().monitor(), outcome->monitor);
}

TEST(Shrink, ALargeRunGetsMoreBudgetOnlyIfAllowed) {
  constexpr std::uint64_t kBudget = 20'000;
  const SeedFile found = Found("frozen_lease");
  EXPECT_LT(Shrunken(found, {.max_events = kBudget}).runs,
            Shrunken(found, {.max_events = kBudget, .more_if_large = true}).runs);
}

TEST(Shrink, RemovesTiersAndTheirNodes) {
  const ShrinkOutcome outcome = Shrunken(Found("retry_duplicates:by_span_id"), {.max_events = 1'000'000});
  EXPECT_LT(scenarios::CountTierParts(outcome.last.file), scenarios::CountTierParts(outcome.first.file));
  EXPECT_LE(outcome.last.events, 300U);
}

TEST(Shrink, MovesNoQueueBehindTheProcessorOfADurableTier) {
  SeedFile file;
  auto& traces = *file.mutable_scenario()->mutable_traces();
  auto& agent = *traces.add_tiers();
  agent.set_durable(true);
  agent.mutable_batch();
  agent.add_exporters()->set_endpoint("gateway");
  auto& gateway = *traces.add_tiers();
  gateway.set_name("gateway");
  gateway.add_exporters()->mutable_sending_queue()->set_queue_size(1);
  for (const SeedFile& version : scenarios::WithSimplerTiers(file)) {
    const auto& first = version.scenario().traces().tiers(0);
    EXPECT_FALSE(first.has_batch() && first.exporters(0).has_sending_queue());
  }
}

TEST(Shrink, StopsOnRequestWithTheBestResultSoFar) {
  std::atomic<bool> stop = false;
  const SeedFile found = Found("volatile_votes");
  const auto outcome = Shrink(found, {.jobs = 1, .max_events = 20'000'000, .stop = &stop},
                              [&](const ShrinkOutcome& so_far) { stop = so_far.runs > 20; });
  ASSERT_TRUE(outcome.ok());
  EXPECT_FALSE(outcome->finished);
  EXPECT_LT(outcome->runs, 200u);
  EXPECT_EQ(Recorded(outcome->last.file, "0.1.0")->expected().monitor(), outcome->monitor);
}

TEST(Shrink, RefusesARunWithoutAViolation) {
  const auto experiment = Prepare(*scenarios::LoadScenario("leader_crash"), "");
  const sim::Report report = *tools::Run(*experiment, {.seed = 1});
  ASSERT_FALSE(report.violation.has_value());
  const SeedFile file = scenarios::SeedFileOf(experiment->scenario, report, {}, "0.1.0");
  const auto outcome = Shrink(file, {}, kSilent);
  EXPECT_THAT(std::string(outcome.status().message()), HasSubstr("violates nothing now"));
}

// Ablation: a part is irrelevant if the violation also occurs without it, and essential if the violation never does.
TEST(Shrink, AblatesEveryRemainingPart) {
  auto outcome = Shrink(Found("volatile_votes"), {.jobs = 2}, kSilent);
  ASSERT_TRUE(outcome.ok());
  const Counterfactuals ablation = Ablate(outcome->last, outcome->monitor, {.jobs = 2});
  EXPECT_EQ(ablation.parts.size(),
            scenarios::SizeOf(outcome->last.file).windows + scenarios::SizeOf(outcome->last.file).requests);
  EXPECT_GE(ablation.with_all, 1u);
  for (const Counterfactual& part : ablation.parts) EXPECT_LT(part.without, ablation.seeds);
}

}  // namespace
}  // namespace tools::shrink_test
