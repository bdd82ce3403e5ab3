// The ring has the outcomes of real Tempo, which the variants of docs/examples/tempo/outcomes.txtpb expect.
#include <cstdint>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "tests/paths.h"
#include "tools/experiments/experiment.h"

namespace tools::ring_beside_tempo_test {
namespace {

// Whether most seeds violate the invariant that Tempo violates, or hold where it holds. A rate depends on the time that
// computing takes, so it is not compared.
bool Agrees(const std::string& variant) {
  constexpr std::uint64_t kSeeds = 21;
  const std::vector<std::string> on_ring{
      "cluster.programs=",        "cluster.object_store=",         "cluster.protocol=ring",     "cluster.nodes=3",
      "traces.readers.traces=20", "traces.readers.first_pause=1s", "traces.readers.crashes=any"};
  const std::string file = FAULTLINE_SOURCE_DIR "/docs/examples/tempo/outcomes.txtpb:" + variant;
  const Experiment ring = Prepare(Load(file, on_ring).value(), "").value();
  std::uint64_t alike = 0;
  for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
    const sim::Report report = Run(ring, {.seed = seed}).value();
    const std::string& expected = ring.scenario.plan.violates;
    alike += (report.violation ? report.violation->monitor == expected
                               : expected.empty() && report.outcome == sim::Outcome::kHolds)
                 ? 1
                 : 0;
  }
  return 2 * alike > kSeeds;
}

TEST(RingBesideTempo, HasItsOutcomes) {
  for (const char* variant : {"partition", "loss", "kill_one", "rolling", "clock_ahead", "kill_two", "cut_then_kill",
                              "kill_all", "power_all"})
    EXPECT_TRUE(Agrees(variant)) << variant;
}

// docs/collectors/real-backend.md explains these differences, so it must change with them.
TEST(RingBesideTempo, DiffersWhereItLacksTheBucketOrTheCompactor) {
  for (const char* variant : {"clock_then_restart", "kill_two_in_the_end", "idle"})
    EXPECT_FALSE(Agrees(variant)) << variant;
}

}  // namespace
}  // namespace tools::ring_beside_tempo_test
