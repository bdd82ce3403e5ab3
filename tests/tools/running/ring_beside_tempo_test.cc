// The ring has the outcomes of real Tempo, which the variants of docs/examples/tempo/outcomes.txtpb expect.
#include <cstdint>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "tests/paths.h"
#include "tools/running/experiment.h"

namespace tools::ring_beside_tempo_test {
namespace {

// The ring's outcome is a violation if a tenth of the seeds have it. A rate depends on the time that computing takes,
// so it is not compared. Even `kill_one` fails now and then, when a third write was cancelled, as in Tempo's
// `stalled_kill`.
bool Agrees(const std::string& variant) {
  constexpr std::uint64_t kSeeds = 100;
  const std::vector<std::string> on_ring{
      "cluster.programs=",        "cluster.object_store=",         "cluster.protocol=ring",     "cluster.nodes=3",
      "traces.readers.traces=20", "traces.readers.first_pause=1s", "traces.readers.crashes=any"};
  const std::string file = FAULTLINE_SOURCE_DIR "/docs/examples/tempo/outcomes.txtpb:" + variant;
  const Experiment ring = Prepare(Load(file, on_ring).value(), "").value();
  const std::string& expected = ring.scenario.plan.violates;
  std::uint64_t holds = 0, violates = 0;
  for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
    const sim::Report report = Run(ring, {.seed = seed}).value();
    holds += !report.violation && report.outcome == sim::Outcome::kHolds ? 1 : 0;
    violates += report.violation && report.violation->monitor == expected ? 1 : 0;
  }
  return expected.empty() ? kSeeds - holds < kSeeds / 10 : violates >= kSeeds / 10;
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
