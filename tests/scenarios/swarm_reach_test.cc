// Counts the swarm's runs in which each kind of fault has an effect and strikes each kind of node. It prints the table.
#include <algorithm>
#include <array>
#include <cstdint>
#include <iostream>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "gtest/gtest.h"
#include "tools/running/experiment.h"

namespace scenarios::swarm_reach_test {
namespace {

constexpr std::array kVictims{"member", "tier", "application", "client"};
using Cell = std::pair<std::string, std::string>;  // the kind of fault, and that of its victim

// A client is never a victim itself, but its links to one may suffer.
bool ReachesClients(const sim::FaultWindow& window) {
  return std::ranges::any_of(window.params, [](const core::Parameter& given) {
    return (given.key == "links" && (given.value == "all" || given.value == "client")) ||
           (given.key == "outsiders" && given.value == "true");
  });
}

std::set<Cell> CellsOf(const sim::Plan& plan, const sim::Report& report) {
  std::uint32_t first_application = plan.nodes;
  for (const sim::TierPlan& tier : plan.tiers) first_application += tier.nodes;
  std::set<Cell> cells;
  for (const sim::FaultWindow& window : report.windows) {
    if (std::ranges::find(report.faults, window.kind, &sim::FaultReport::kind)->effects == 0) continue;
    if (report.requests && ReachesClients(window)) cells.emplace(window.kind, "client");
    for (const core::NodeId node : window.nodes) {
      const std::uint32_t number = core::Number(node);
      cells.emplace(window.kind, number < plan.nodes ? "member" : number < first_application ? "tier" : "application");
    }
  }
  return cells;
}

TEST(SwarmReach, NoKindOfNodeIsSparedTheFaultsThatMatterToIt) {
  constexpr std::uint64_t kRuns = 2000;
  constexpr int kFewest = 3;
  const tools::Experiment swarm = tools::Prepare(tools::Load("swarm", {}).value(), "").value();
  std::map<Cell, int> runs;
  std::set<std::string> kinds;
  for (std::uint64_t seed = 1; seed <= kRuns; ++seed) {
    const tools::Experiment drawn = tools::ForSeed(swarm, seed).value();
    for (const Cell& cell : CellsOf(drawn.scenario.plan, tools::Run(drawn, {.seed = seed}).value())) {
      ++runs[cell];
      kinds.insert(cell.first);
    }
  }
  for (const std::string& kind : kinds) {
    for (const char* victim : kVictims) std::cout << runs[{kind, victim}] << ' ' << victim << '\t';
    std::cout << kind << '\n';
  }
  const auto expect_reach = [&](const char* kind, const char* victim) {
    EXPECT_GE((runs[{kind, victim}]), kFewest) << kind << " at " << victim;
  };
  for (const char* kind : {"partition", "packet_loss", "packet_delay", "packet_duplication", "packet_reordering"}) {
    for (const char* victim : kVictims) expect_reach(kind, victim);
  }
  for (const char* kind : {"crash", "shutdown", "pause", "slow_cpu", "clock_step", "clock_drift", "clock_freeze"}) {
    for (const char* victim : {"member", "tier", "application"}) expect_reach(kind, victim);
  }
  EXPECT_GE((runs[{"clock_step", "application"}]), kRuns / 100);
}

}  // namespace
}  // namespace scenarios::swarm_reach_test
