// Detecting and reporting a timeout that is shorter than replies take.
#include "tools/running/timeouts.h"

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

std::string SaidOf(const std::string& protocol, core::Duration answer, std::vector<core::Parameter> config = {}) {
  sim::Plan plan;
  plan.nodes = 5;
  plan.config = std::move(config);
  return ShortTimeout(Catalog().find(protocol)->second, plan, answer);
}

TEST(ShortTimeouts, AreReportedWithASufficientValue) {
  EXPECT_THAT(SaidOf("raft", 200ms), HasSubstr("try --set cluster.config.election_timeout=1.2s..2.4s"));
  EXPECT_THAT(SaidOf("zab", 200ms), HasSubstr("try --set cluster.config.tick=200ms"));
}

TEST(ShortTimeouts, AreNotBlamedIfTheyAreLongEnough) {
  EXPECT_EQ(SaidOf("raft", 20ms), "");
  EXPECT_EQ(SaidOf("raft", 200ms, {{"election_timeout", "1s..2s"}}), "");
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
