// Detecting and reporting a timeout that is shorter than replies take.
#include "tools/experiments/timeouts.h"

#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "protocols/core/chooser.h"
#include "tools/binding/catalog.h"

namespace tools::timeouts_test {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

// A run in which an answer took up to `answer`, and which violated this monitor.
sim::Report Violated(const std::string& monitor, core::Duration answer) {
  sim::Report report;
  report.service.emplace();
  report.service->answer = answer;
  report.violation = sim::Violation{monitor, 0, {}, {}, "nobody was served"};
  return report;
}

std::string SaidOf(const std::string& protocol, sim::Report report, std::vector<core::Parameter> config = {}) {
  sim::Plan plan;
  plan.nodes = 5;
  plan.config = std::move(config);
  NameShortTimeout(Catalog().find(protocol)->second, plan, report);
  return report.violation->explanation;
}

TEST(ShortTimeouts, AreReportedWithASufficientValue) {
  EXPECT_THAT(SaidOf("raft", Violated("majority-serves", 200ms)),
              HasSubstr("try --set cluster.config.election_timeout=1.2s..2.4s"));
  EXPECT_THAT(SaidOf("zab", Violated("majority-serves", 200ms)), HasSubstr("try --set cluster.config.tick=200ms"));
}

TEST(ShortTimeouts, AreNotBlamedForUnrelatedViolations) {
  EXPECT_EQ(SaidOf("raft", Violated("election-safety", 200ms)), "nobody was served");
  EXPECT_EQ(SaidOf("raft", Violated("majority-serves", 20ms)), "nobody was served") << "the timeouts are long enough";
  EXPECT_EQ(SaidOf("raft", Violated("majority-serves", 200ms), {{"election_timeout", "1s..2s"}}), "nobody was served");
}

// Otherwise a swarm would draw configurations that cannot serve clients.
TEST(ShortTimeouts, AreNeverDrawn) {
  for (const auto& [name, protocol] : Catalog()) {
    if (!protocol.needs || !protocol.draw_config) continue;
    for (std::uint32_t seed = 1; seed <= 200; ++seed) {
      core::Seeded seeded(seed);
      std::uint64_t draws = 0;
      const auto draw = [&](std::uint64_t bound) {
        return seeded.Choose({core::Purpose::kSwarm, 0, 0, draws++}, bound);
      };
      const core::Duration answer = std::chrono::microseconds(100 + draw(200'000));
      sim::Plan plan;
      plan.nodes = 5;
      plan.config = protocol.draw_config(answer, draw);
      const core::Duration whole = std::chrono::floor<std::chrono::milliseconds>(answer);  // as timeouts are drawn
      EXPECT_GE(protocol.needs(plan).answer.value_or(whole), whole) << name << ", seed " << seed;
    }
  }
}

}  // namespace
}  // namespace tools::timeouts_test
