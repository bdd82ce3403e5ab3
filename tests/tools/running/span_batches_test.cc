// End-to-end tests of `batch_collectors` with spans.
#include <cstdint>
#include <cstdlib>
#include <string>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/program.h"

namespace span_batches_test {
namespace {

using harness::Faultline;
using testing::ContainsRegex;
using testing::HasSubstr;

std::string Passes(const std::string& arguments) {
  const harness::Result result = Faultline(arguments);
  EXPECT_EQ(result.code, 0) << arguments << "\n" << result.out;
  return result.out;
}

std::int64_t Count(const std::string& json, const char* name) {
  const std::string key = absl::StrCat("\"", name, "\":\"");
  const std::size_t at = json.find(key);
  EXPECT_NE(at, std::string::npos) << name;
  return at == std::string::npos ? 0 : std::strtoll(&json[at + key.size()], nullptr, 10);
}

TEST(SpanBatches, EveryCollectorStoresEverySpanOnce) {
  const std::string json = Passes("run finalize_spans --set faults= --format json");
  EXPECT_GT(Count(json, "emitted"), 2 * Count(json, "traces"));
  EXPECT_EQ(Count(json, "stored"), Count(json, "emitted"));
  EXPECT_EQ(Count(json, "SpanStored"), 5 * Count(json, "emitted"));
  EXPECT_GE(Count(json, "TraceProcessed"), 5 * Count(json, "traces"));
}

TEST(SpanBatches, PowerFailuresBlockCollectorsButLoseNoSpan) {
  const std::string text = Passes("run finalize_spans --verbose");
  EXPECT_THAT(text, ContainsRegex("trace-completeness +holds +[1-9]"));
  EXPECT_THAT(text, ContainsRegex("crash +2 windows +2 effects"));
  EXPECT_THAT(text, ContainsRegex("blocked +[1-9]"));
}

TEST(SpanBatches, CheckpointsKeepSpansUnderEachConsensusProtocol) {
  for (const char* consensus : {"raft", "multi_paxos", "zab"}) {
    Passes(absl::StrCat("run finalize_spans --set cluster.config.snapshot_every=3 --set cluster.config.consensus=",
                        consensus));
  }
}

TEST(SpanBatches, RecordedSpansAreFinalised) {
  const std::string json = Passes(
      "run finalize_spans --set traces.generated= --set traces.source=sdk-shop-json --set faults= --format json");
  EXPECT_GT(Count(json, "read"), 0);
  EXPECT_EQ(Count(json, "stored"), Count(json, "read"));
}

TEST(SpanBatches, CommittingOnSilenceBreaksAtomicity) {
  Passes(
      "run finalize_spans --set cluster.config.on_silence=commit --set expect.violates=atomic-commit "
      "--set cluster.config.election_timeout=400ms..600ms");
}

TEST(SpanBatches, ASwarmDrawsSpansUnlessItHasClients) {
  const std::string swarm = "run swarm --set cluster.protocol=batch_collectors --seeds 1..10 --verbose";
  EXPECT_THAT(Passes(swarm), HasSubstr("trace-completeness"));
  EXPECT_THAT(Passes(swarm + " --set workload.clients=2"), testing::Not(HasSubstr("trace-completeness")));
}

TEST(SpanBatches, CompareLeavesOutTheBarrierWithoutSpans) {
  EXPECT_THAT(Passes("compare finalize_spans --seed 1"), HasSubstr("for 1 protocol"));
}

}  // namespace
}  // namespace span_batches_test
