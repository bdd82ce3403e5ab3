// Swarm draws: every seed gives a runnable scenario, each part has its own random stream, and magnitudes cover their
// whole range.
#include "scenarios/swarm/swarm.h"

#include <array>
#include <chrono>
#include <cmath>
#include <map>
#include <set>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "protocols/core/chooser.h"
#include "scenarios/swarm/swarm_features.h"
#include "sim/faults/fault.h"
#include "tools/running/experiment.h"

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
      "cluster { protocol: \"raft\" nodes: 3 network { latency: \"2ms\" jitter: \"0s\" base_latency: \"0s\" "
      "correlation: \"1%\" } disk { sync_latency: \"3ms\" torn: \"1%\" order: \"prefix\" read_latency: \"0s\" } "
      "clock { drift: \"7ppm\" offset: \"2s\" timer_slack: \"0s\" } config { key: \"heartbeat\" value: \"9ms\" } } "
      "workload { clients: 2 think: \"1ms\" timeout: \"4s\" keys: 3 reads: \"20%\" hot: \"7%\" changes: \"1%\" "
      "transfers: \"2%\" } "
      "run { duration: \"3s\" settle: \"5s\" core: \"all\" order: \"random\" warm_up: \"10ms\" "
      "quiet { every: \"1s\" lasts: \"1s\" } } "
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

// docs/development/swarms.md gives the shares. The test uses 2000 seeds and allows five standard deviations.
TEST(Swarm, FaultKindsAreDrawnWithTheDocumentedFrequencies) {
  // The chance of each of a kind's two faults, among failovers and among power cuts.
  const std::map<std::string, std::pair<double, double>> usual{
      {"partition", {0.65, 0.25}}, {"crash", {0.45, 1}},        {"pause", {0.25, 0.4}},
      {"clog", {0.2, 0.02}},       {"disk_stall", {0.15, 0.7}}, {"crash_at_storage_op", {0.1, 0.2}}};
  std::map<std::string, int> runs;
  std::map<std::size_t, int> sizes;
  std::size_t kinds = 0;
  for (const sim::FaultKind* kind : sim::FaultKinds()) kinds += kind->beyond.empty() && !kind->traits.is_chain;
  constexpr int kSeeds = 2000;
  std::ptrdiff_t chains = 0;
  for (std::uint64_t seed = 1, counted = 0; counted < kSeeds; ++seed) {
    if (SwarmFeatures::Of(seed).Has(SwarmFeature::kSequences)) continue;
    const Scenario drawn = Drawn(kOpen, seed);
    if (drawn.traces().exporter().give_up() != drawn.traces().exporter().deadline()) continue;  // it has a mild storm
    ++counted;
    chains += std::ranges::count(drawn.faults(), "handover", &faultline::scenarios::Fault::kind);
    std::set<std::string> taking_part;
    for (const auto& fault : drawn.faults()) {
      if (fault.kind() == "export_refusal" || fault.kind() == "header_damage") continue;  // drawn with the applications
      if (fault.at().empty()) taking_part.insert(fault.kind());  // skips the power failure at the end
    }
    for (const std::string& kind : taking_part) ++runs[kind];
    ++sizes[taking_part.size()];
  }
  EXPECT_NEAR(chains, kSeeds * 0.08, 61);
  EXPECT_NEAR(sizes[0] - chains, kSeeds * 0.023, 34);  // some failovers get no fault by chance
  EXPECT_NEAR(sizes[kinds], kSeeds * 0.02, 32);
  EXPECT_EQ(runs.size(), kinds);
  const auto either = [](double chance) { return 1 - (1 - chance) * (1 - chance); };
  for (const auto& [kind, count] : runs) {
    const auto [failovers, cuts] = usual.contains(kind) ? usual.at(kind) : std::pair(0.02, 0.02);
    const double share =
        0.52 * either(failovers) + 0.25 * either(cuts) + 0.06 * 0.5 + 0.02 + 0.05 / static_cast<double>(kinds);
    EXPECT_NEAR(count, kSeeds * share, 5 * std::sqrt(kSeeds * share * (1 - share))) << kind;
  }
}

TEST(Swarm, SomeSeedsDrawTiersIfTheLoadIsOpenAndTheProtocolHasALog) {
  constexpr int kSeeds = 1000;
  const auto with_tiers = [](const std::string& text, bool has_log) {
    const Scenario base = Base(text);
    int count = 0;
    for (std::uint64_t seed = 1; seed <= kSeeds; ++seed)
      count += DrawSwarm(base, seed, NoConfig, {}, has_log).traces().tiers().empty() ? 0 : 1;
    return count;
  };
  EXPECT_NEAR(with_tiers(kOpen, true), kSeeds * 0.2, 30);
  EXPECT_EQ(with_tiers(kOpen, false), 0);
  EXPECT_EQ(with_tiers(kOpen + " traces {}", true), 0);
  EXPECT_EQ(with_tiers(kOpen + " run { duration: \"1s\" }", true), 0);
}

TEST(Swarm, AConfigurationWithLittleRoomIsRedrawnForTiers) {
  const auto configure = [](core::Duration /*round_trip*/, const SwarmDraw& draw) {
    return std::vector<core::Parameter>{{"room", draw(2) == 0 ? "1" : "64"}};
  };
  const auto needs = [](const std::vector<core::Parameter>& config) {
    core::Needs needed;
    needed.room = core::ParseCount(config.at(0).value).value();
    return needed;
  };
  const auto rooms = [&](const std::string& swarm) {
    const Scenario base = Base("cluster { protocol: \"raft\" } traces {} " + swarm);
    std::set<std::string> drawn;
    for (std::uint64_t seed = 1; seed <= 50; ++seed)
      drawn.insert(DrawSwarm(base, seed, configure, needs).cluster().config(0).value());
    return drawn;
  };
  EXPECT_THAT(rooms("swarm {}"), testing::ElementsAre("1", "64"));
  EXPECT_THAT(rooms("swarm { tiers: true }"), testing::ElementsAre("64"));
}

SwarmProtocol WithTimeout(core::Duration timeout) {
  return {.configure = NoConfig, .recovery_timeout = [timeout](auto, const auto&) { return timeout; }};
}

TEST(Swarm, TheQuantumLeavesClientsTimeForAnAnswer) {
  const Scenario base = Base("cluster { protocol: \"raft\" } workload {} swarm {}");
  int coarse = 0;
  for (std::uint64_t seed = 1; seed <= 3000; ++seed) {
    const Scenario drawn = DrawSwarm(base, seed, WithTimeout(std::chrono::milliseconds(10)));
    if (drawn.run().quantum().empty()) continue;
    ++coarse;
    EXPECT_LT(4 * core::ParseDuration(drawn.run().quantum()).value(),
              core::ParseDuration(drawn.workload().timeout()).value())
        << seed;
  }
  EXPECT_GT(coarse, 500);
}

TEST(Swarm, TheStormScalesWithTheRecoveryTimeout) {
  const Scenario base = Base(
      "cluster { protocol: \"raft\" config { key: \"a\" value: \"1\" } network { latency: \"1ms\" } "
      "disk { sync_latency: \"1ms\" } } swarm {}");
  for (const core::Duration timeout : {std::chrono::milliseconds(100), std::chrono::milliseconds(20'000)}) {
    for (std::uint64_t seed = 1; seed <= 100; ++seed) {
      const core::Duration storm = *core::ParseDuration(DrawSwarm(base, seed, WithTimeout(timeout)).run().duration());
      EXPECT_GE(storm, timeout) << seed;
      EXPECT_LE(storm, 80 * timeout) << seed;
    }
  }
}

TEST(Swarm, AScenarioWithTimesOfItsOwnKeepsAStormOfTenSeconds) {
  for (const char* own : {R"(run { settle: "5s" })", R"(faults { kind: "pause" at: "9s" })"}) {
    for (std::uint64_t seed = 1; seed <= 20; ++seed) EXPECT_EQ(Drawn(kOpen + own, seed).run().duration(), "10s");
  }
}

TEST(Swarm, FaultsUseEveryFactAndMessageOfTheProtocolAndNoOther) {
  const std::vector<std::string> facts{"Won", "Lost"};
  const std::vector<std::string> messages{"Ask", "Tell"};
  std::set<std::string> triggers;
  std::set<std::string> types;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    const Scenario drawn = DrawSwarm(Base("cluster { protocol: \"raft\" } workload {} swarm {}"), seed,
                                     {.configure = NoConfig, .of_clients = {facts, messages}});
    for (const auto& fault : drawn.faults()) {
      if (!fault.when().empty()) triggers.insert(sim::ParseTrigger(fault.when())->what);
      for (const auto& parameter : fault.params()) {
        if (parameter.key() == "message") types.insert(parameter.value());
      }
    }
  }
  EXPECT_THAT(triggers, testing::UnorderedElementsAre("Won", "Lost", "Ask", "Tell"));
  EXPECT_THAT(types, testing::UnorderedElementsAre("Ask", "Tell"));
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
      const sim::FaultKind& kind = *sim::FaultKinds()[static_cast<std::size_t>(sim::FindFaultKind(fault.kind()))];
      EXPECT_TRUE(kind.beyond.empty() || (kind.traits.needs_traces && drawn.has_traces())) << kind.name;
    }
  }
}

TEST(Swarm, DrawsTheApplicationsButNoLossThatTheScenarioForbids) {
  const auto drawn_with = [](const std::string& blocks) {
    std::set<std::string> seen;
    const std::string text = kOpen + " traces {} " + blocks;
    for (std::uint64_t seed = 1; seed <= 200; ++seed) {
      const Scenario drawn = Drawn(text, seed);
      if (drawn.traces().generated().rich()) seen.insert("rich");
      if (!drawn.traces().exporter().give_up().empty()) seen.insert("give_up");
      for (const auto& fault : drawn.faults()) {
        if (std::ranges::count(fault.targets(), "application") > 0) seen.insert(fault.kind());
      }
    }
    return seen;
  };
  std::set<std::string> kinds{"header_damage"};
  EXPECT_EQ(drawn_with("expect { max_dropped: '0%' max_clock_skew: '1s' }"), kinds);
  kinds.insert(
      {"clock_discipline", "clock_drift", "clock_freeze", "clock_step", "clock_strobe", "clock_wander", "leap_second"});
  EXPECT_EQ(drawn_with("expect { max_dropped: '0%' }"), kinds);
  kinds.insert({"crash", "give_up", "rich", "shutdown", "pause", "hang", "slow_cpu", "partition", "clog",
                "packet_delay", "packet_loss", "packet_duplication", "packet_reordering"});
  EXPECT_EQ(drawn_with(""), kinds);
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
