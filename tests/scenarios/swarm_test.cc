// Swarm draws: every seed gives a runnable scenario, each part has its own random stream, and magnitudes cover their
// whole range.
#include "scenarios/swarm.h"

#include <array>
#include <map>
#include <set>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "protocols/core/chooser.h"
#include "sim/fault.h"
#include "tools/experiments/experiment.h"

namespace scenarios::swarm_test {
namespace {

using testing::HasSubstr;

Scenario Base(const std::string& text) {
  return ParseScenario(text, {.name = "x", .file = "x.txtpb", .folder = ""}).value().proto;
}
std::vector<core::Parameter> NoConfig(core::Duration, const SwarmDraw&) { return {}; }
Scenario Drawn(const std::string& base, std::uint64_t seed) { return DrawSwarm(Base(base), seed, NoConfig); }

const std::string kOpen = "cluster { protocol: \"raft\" } swarm {}";

TEST(Swarm, EverySeedDrawsADistinctScenarioThatPrintsAndParsesBack) {
  const tools::Experiment swarm = tools::Prepare(LoadScenario("swarm").value(), "").value();
  std::set<core::Fingerprint> different;
  for (std::uint64_t seed = 1; seed <= 500; ++seed) {
    const auto drawn = tools::ForSeed(swarm, seed);
    ASSERT_TRUE(drawn.ok()) << drawn.status();
    const std::string text = PrintText(drawn->scenario.proto);
    const auto written = ParseScenario(text, {.name = "x", .file = "x.txtpb", .folder = ""});
    ASSERT_TRUE(written.ok()) << written.status() << text;
    EXPECT_EQ(ConfigurationOf(written->proto), ConfigurationOf(drawn->scenario.proto)) << seed;
    EXPECT_FALSE(written->proto.has_swarm());
    different.insert(ConfigurationOf(written->proto));
  }
  EXPECT_EQ(different.size(), 500u);
}

TEST(Swarm, KeepsTheSettingsThatTheScenarioFixes) {
  const std::string fixed =
      "cluster { protocol: \"raft\" nodes: 3 network { latency: \"2ms\" } disk { sync_latency: \"3ms\" } "
      "clock { drift: \"7ppm\" } config { key: \"heartbeat\" value: \"9ms\" } } "
      "workload { clients: 2 think: \"1ms\" timeout: \"4s\" keys: 3 reads: \"20%\" hot: \"7%\" changes: \"1%\" "
      "transfers: \"2%\" } "
      "run { duration: \"3s\" settle: \"5s\" core: \"all\" order: \"random\" warm_up: \"10ms\" "
      "quiet { every: \"1s\" } } "
      "faults { kind: \"pause\" at: \"1s\" lasts: \"1s\" } swarm {}";
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    Scenario drawn = Drawn(fixed, seed);
    ASSERT_GE(drawn.faults_size(), 1);
    EXPECT_EQ(drawn.faults(0).at(), "1s");
    drawn.clear_faults();
    drawn.mutable_run()->clear_quantum();
    Scenario base = Base(fixed);
    base.clear_faults();
    base.clear_swarm();
    EXPECT_EQ(PrintText(drawn), PrintText(base));
  }
}

// A tenth of the seeds have no faults, a twentieth have all kinds, and a twentieth have one. Two fifths include each
// kind with probability 1/2. Two fifths have a few kinds, mostly crashes, partitions and pauses. The test uses 2000
// seeds and allows five standard deviations.
TEST(Swarm, FaultKindsAreDrawnWithTheDocumentedFrequencies) {
  const std::set<std::string> usual{"crash", "partition", "pause"};
  std::map<std::string, int> runs;
  std::map<std::size_t, int> sizes;
  std::size_t kinds = 0;
  for (const sim::FaultKind* kind : sim::FaultKinds()) kinds += kind->beyond.empty();
  constexpr int kSeeds = 2000;
  for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
    const Scenario drawn = Drawn(kOpen, seed);
    std::set<std::string> taking_part;
    for (const auto& fault : drawn.faults()) {
      if (fault.at().empty()) taking_part.insert(fault.kind());  // skips the power failure at the end
    }
    for (const std::string& kind : taking_part) ++runs[kind];
    ++sizes[taking_part.size()];
  }
  EXPECT_NEAR(sizes[0], kSeeds / 10, 67 + kSeeds / 20);  // some seeds that draw few kinds get none by chance
  EXPECT_NEAR(sizes[kinds], kSeeds / 20, 49 + kSeeds / 20);
  EXPECT_EQ(runs.size(), kinds);
  for (const auto& [kind, count] : runs) {
    const double returns = usual.contains(kind) ? 1 : 0.08;
    const double few = usual.contains(kind) ? 0.7 : 0.08;
    const double expected = 0.05 + 0.35 * 0.5 + 0.3 * returns + 0.15 * few + 0.05 / kinds;
    EXPECT_NEAR(count, kSeeds * expected, 112) << kind;
  }
}

TEST(Swarm, AnExcludedFaultKindIsNeverDrawn) {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    const Scenario drawn = Drawn("cluster { protocol: \"raft\" } swarm { without: \"crash\" }", seed);
    for (const auto& fault : drawn.faults()) EXPECT_NE(fault.kind(), "crash");
  }
}

TEST(Swarm, FaultKindsThatBreakProtocolAssumptionsAreNeverDrawn) {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    const Scenario drawn = Drawn(kOpen, seed);
    for (const auto& fault : drawn.faults()) {
      const int kind = sim::FindFaultKind(fault.kind());
      EXPECT_EQ(sim::FaultKinds()[static_cast<std::size_t>(kind)]->beyond, "");
    }
  }
}

// Leaving out one kind must not change the draws of the others.
TEST(Swarm, ExcludingAFaultKindChangesNoOtherDraw) {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    Scenario with = Drawn(kOpen, seed);
    Scenario without = Drawn("cluster { protocol: \"raft\" } swarm { without: \"pause\" }", seed);
    std::set<std::string> faults, kinds;
    for (const auto& fault : with.faults()) faults.insert(PrintText(fault));
    for (const auto& fault : with.faults()) {
      if (fault.at().empty()) kinds.insert(fault.kind());
    }
    // If the seed has a single fault, that fault may change.
    if (kinds.size() != 1) {
      for (const auto& fault : without.faults()) EXPECT_TRUE(faults.contains(PrintText(fault))) << seed;
    }
    with.clear_faults();
    without.clear_faults();
    EXPECT_EQ(PrintText(with), PrintText(without)) << seed;
  }
}

// 20000 magnitudes of [10, 10^7]: each of the six decades gets a sixth, 3333 +- 264 (five sigma).
TEST(Swarm, MagnitudesAreLogUniform) {
  core::Seeded chooser(7);
  std::array<int, 7> decades{};
  core::ChoiceName name{core::Purpose::kSwarm, 1, 0, 0};
  for (int i = 0; i < 20'000; ++i) {
    const std::uint64_t drawn = sim::LogUniform(10, 10'000'000, [&](std::uint64_t bound) {
      ++name.occurrence;
      return chooser.Choose(name, bound);
    });
    ASSERT_GE(drawn, 10u);
    ASSERT_LE(drawn, 10'000'000u);
    ++decades[std::to_string(drawn).size() - 2];
  }
  for (int decade = 0; decade < 6; ++decade) EXPECT_NEAR(decades[static_cast<std::size_t>(decade)], 3333, 270);
}

TEST(Swarm, LogUniformHandlesSingleValuesAndTheEndsOfARange) {
  const auto first = [](std::uint64_t) { return std::uint64_t{0}; };
  const auto last = [](std::uint64_t bound) { return bound - 1; };
  for (const std::uint64_t value : {std::uint64_t{1}, std::uint64_t{1000}, std::uint64_t{1} << 60}) {
    EXPECT_EQ(sim::LogUniform(value, value, first), value);
    EXPECT_EQ(sim::LogUniform(value, value, last), value);
  }
  EXPECT_EQ(sim::LogUniform(1, 1'000'000'000'000, first), 1u);
  EXPECT_NEAR(static_cast<double>(sim::LogUniform(1, 1'000'000'000'000, last)), 1e12, 1e8);
}

// --- limits set by a configuration --------------------------------------------------

// A lease allows for 1000 ppm. No monotonic clock may exceed that, counting both natural drift and faults, and none may
// freeze.
TEST(Swarm, ClocksAndClientsStayWithinTheLimitsOfTheConfiguration) {
  const NeedsOfConfig needs = [](const std::vector<core::Parameter>&) { return core::Needs{1'000, 3, 1}; };
  std::map<std::string, int> seen;
  for (std::uint64_t seed = 1; seed <= 1000; ++seed) {
    const Scenario drawn =
        DrawSwarm(Base("cluster { protocol: \"raft\" } workload {} swarm {}"), seed, NoConfig, needs);
    EXPECT_LE(drawn.workload().clients(), 3u);
    const std::string& nature = drawn.cluster().clock().drift();
    std::uint32_t off = nature.empty() ? 0 : core::ParsePartsPerBillion(nature).value();
    for (const auto& fault : drawn.faults()) {
      for (const auto& parameter : fault.params()) {
        const std::string name = fault.kind() + "." + parameter.key();
        if (name == "vm_pause.mono") {
          EXPECT_EQ(parameter.value(), "running") << seed;
          ++seen[name];
        }
        if (name != "clock_drift.by" && name != "clock_wander.bound") continue;
        off += core::ParseShareBetween(parameter.value()).value().max;
        ++seen[name];
      }
    }
    EXPECT_LE(off, 1'000'000u) << seed;
  }
  EXPECT_EQ(seen.size(), 3u);
}

// The scenario's clocks are kept. A configuration that needs better clocks is drawn again.
TEST(Swarm, AConfigurationThatNeedsBetterClocksIsRedrawn) {
  const DrawConfig draw = [](core::Duration, const SwarmDraw& chance) {
    return std::vector<core::Parameter>{{"reads", chance(2) == 0 ? "lease" : "strong"}};
  };
  const NeedsOfConfig needs = [](const std::vector<core::Parameter>& config) {
    return config.at(0).value == "lease" ? core::Needs{1'000, {}, 1} : core::Needs{};
  };
  const std::string off = "cluster { protocol: \"raft\" clock { drift: \"1%\" } } swarm {}";
  const std::string right = "cluster { protocol: \"raft\" clock { drift: \"1ppm\" } } swarm {}";
  int leases = 0;
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    EXPECT_EQ(DrawSwarm(Base(off), seed, draw, needs).cluster().config(0).value(), "strong");
    leases += DrawSwarm(Base(right), seed, draw, needs).cluster().config(0).value() == "lease";
  }
  EXPECT_GT(leases, 10);
}

// --- expectations over many runs --------------------------------------------------------

TEST(Swarm, SettleMayBeGivenInTimeouts) {
  const std::string text =
      "cluster { protocol: \"raft\" config { key: \"election_timeout\" value: \"100ms..200ms\" } } "
      "workload { clients: 1 think: \"5ms..50ms\" timeout: \"1s\" } run { settle: \"3 timeouts\" }";
  const auto loaded = ParseScenario(text, {.name = "x", .file = "x.txtpb", .folder = ""});
  ASSERT_TRUE(loaded.ok()) << loaded.status();
  const tools::Experiment experiment = tools::Prepare(*loaded, "").value();
  EXPECT_EQ(experiment.scenario.plan.settle, 3 * std::chrono::milliseconds(200 + 1000 + 50));
  const auto refused = ParseScenario("cluster { protocol: \"raft\" } run { settle: \"0 timeouts\" }",
                                     {.name = "x", .file = "x.txtpb", .folder = ""});
  EXPECT_THAT(std::string(refused.status().message()), HasSubstr("want a duration, or \"1 timeouts\""));
}

}  // namespace
}  // namespace scenarios::swarm_test
