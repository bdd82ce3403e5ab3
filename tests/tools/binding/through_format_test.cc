// Our own protocols get their usual verdicts if their facts come as a program's. tests/mutants/hunt asks the same of
// their mutants.
#include "tests/harness/through_format.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "scenarios/format/load.h"

namespace through_format_test {
namespace {

struct Counts {
  int compared = 0, violated = 0;
};

Counts CompareSeeds(const std::string& scenario, const std::vector<std::string>& sets, std::uint64_t seeds) {
  const tools::Experiment experiment = tools::Prepare(scenarios::LoadScenario(scenario, sets).value(), "").value();
  Counts counts;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    const std::optional<harness::TwoVerdicts> verdicts = harness::RunThroughFormat(experiment, seed);
    if (!verdicts) continue;
    EXPECT_TRUE(verdicts->agree()) << scenario << ", seed " << seed << ": as a protocol \"" << verdicts->as_protocol
                                   << "\", as a program \"" << verdicts->explanation << '"';
    ++counts.compared;
    counts.violated += verdicts->as_protocol.empty() ? 0 : 1;
  }
  return counts;
}

TEST(ThroughFormat, CorrectRaftAndSwimHold) {
  for (const std::string protocol : {"raft", "swim"}) {
    const Counts counts = CompareSeeds("swarm", {"cluster.protocol=" + protocol}, 60);
    EXPECT_GT(counts.compared, 10) << protocol;
    EXPECT_EQ(counts.violated, 0) << protocol;
  }
}

TEST(ThroughFormat, AForgetfulRaftIsViolated) { EXPECT_GT(CompareSeeds("volatile_votes", {}, 10).violated, 0); }

}  // namespace
}  // namespace through_format_test
