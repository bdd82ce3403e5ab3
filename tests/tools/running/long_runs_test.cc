// The work of a restart does not grow with the run before it. tests/benchmarks/long_runs.py measures time and memory.
#include <cstdint>
#include <string>

#include "gtest/gtest.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"

namespace long_runs_test {
namespace {

constexpr const char* kProtocols[] = {"gossip", "async_replication", "causal_broadcast", "virtual_synchrony"};

std::string ReportUnderCrashes(const std::string& protocol, const std::string& more) {
  const harness::Result result =
      harness::Faultline("run " FAULTLINE_SOURCE_DIR "/tests/testdata/field/long.txtpb --format json --protocol " +
                         protocol + " --set 'faults[0].kind=crash' " + more);
  EXPECT_EQ(result.code, 0) << protocol << " " << more << "\n" << result.out;
  return result.out;
}

// The invariant compares or keeps one state for each step in which a node learns updates.
std::uint64_t ComparedStates(const std::string& protocol, const std::string& duration) {
  const std::string report = ReportUnderCrashes(protocol, "--set run.duration=" + duration);
  const std::string before = R"("name":"strong-convergence","verdict":"holds","judged":")";
  const std::size_t at = report.find(before);
  return at == std::string::npos ? 0 : std::stoull(report.substr(at + before.size()));
}

TEST(LongRuns, TheStatesOfStrongConvergenceGrowLikeTheRun) {
  for (const char* protocol : kProtocols) {
    const std::uint64_t in_short_run = ComparedStates(protocol, "10m");
    EXPECT_GT(in_short_run, 0U) << protocol;
    EXPECT_LE(ComparedStates(protocol, "100m"), 13 * in_short_run) << protocol;
  }
}

TEST(LongRuns, ARecordingShowsEachUpdateOfARange) {
  const harness::TemporaryFolder folder;
  const std::string events = folder.Path("events");
  ReportUnderCrashes("gossip", "--set run.duration=5m --recording " + events);
  EXPECT_EQ(harness::Shell("grep -c UpdatesKnown " + events).out, "0\n");
  // About 100 restarts announce about 75 updates each, of which at most 16 are live.
  EXPECT_GT(std::stoi(harness::Shell("grep -c UpdateKnown " + events).out), 4'000);
}

}  // namespace
}  // namespace long_runs_test
