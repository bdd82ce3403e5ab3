// Tiers keep their promises under unusual combinations of settings and faults.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <initializer_list>
#include <string>

#include "tests/harness/program.h"

namespace tier_promises_test {
namespace {

using testing::HasSubstr;
using testing::Not;

const char* const kHandOver = FAULTLINE_SOURCE_DIR "/tests/testdata/tiers/hand_over.txtpb";
const char* const kRolling = FAULTLINE_SOURCE_DIR "/tests/testdata/tiers/hand_over.txtpb:rolling";
const char* const kLostRegion = FAULTLINE_SOURCE_DIR "/tests/testdata/tiers/lost_region.txtpb";

// Returns the report.
std::string ExpectHolds(const std::string& scenario, std::initializer_list<const char*> sets = {}) {
  std::string command = "run " + scenario;
  for (const char* set : sets) command.append(" --set '").append(set).append("'");
  const harness::Result result = harness::Faultline(command);
  EXPECT_EQ(result.code, 0) << command << "\n" << result.out;
  return result.out;
}

TEST(TierPromises, AShardGetsAnOwnerAfterAWipe) {
  ExpectHolds(kHandOver);
  ExpectHolds(kHandOver, {"gateway.nodes=4"});
  ExpectHolds(kHandOver, {"faults[1].at=3s", "faults[1].targets[0]=tier:gateway/1"});
}

TEST(TierPromises, ALeavingSamplerWaitsForARestartingPeer) {
  EXPECT_THAT(ExpectHolds(kRolling), HasSubstr(" 0 split"));
  EXPECT_THAT(ExpectHolds(kRolling, {"faults[0].lasts=5s"}), HasSubstr(" 0 split"));
}

TEST(TierPromises, ASamplerThatFindsNoPeerLosesNothing) {
  for (const char* set :
       {"gateway.batch.send_batch_max_size=4", "gateway.exporters[0].sending_queue.storage=file_storage"}) {
    ExpectHolds(kHandOver,
                {"faults[0].lasts=10s", "faults[1].kind=shutdown", "faults[1].targets[0]=tier:gateway/1",
                 "gateway.durable=true", "gateway.tail_sampling.decision_wait=5s",
                 "gateway.tail_sampling.policies.probabilistic=50%", "gateway.batch.send_batch_size=4", set});
  }
}

TEST(TierPromises, SamplersThatLeaveTogetherLoseNothing) {
  ExpectHolds(kHandOver, {"faults[1].kind=shutdown", "faults[1].targets[0]=tier:gateway", "gateway.durable=true"});
}

TEST(TierPromises, SamplersForwardOverSlowLinks) {
  ExpectHolds(kHandOver, {"faults=", "cluster.exports.latency=600ms", "traces.exporter.timeout=2s"});
}

TEST(TierPromises, SamplersFullOfSpansForEachOtherDrain) {
  ExpectHolds(kHandOver, {"faults=", "gateway.memory_limiter.limit_mib=1", "gateway.memory_limiter.span_bytes=100000",
                          "faults[0].kind=partition", "faults[0].at=1s", "faults[0].lasts=8s",
                          "faults[0].targets[0]=tier:gateway/0", "faults[0].params.with=tier:gateway/1"});
}

TEST(TierPromises, RemoteAcknowledgementsSurviveARegionWithoutRegional) {
  ExpectHolds(kLostRegion);
  ExpectHolds(kLostRegion, {"store.nodes=5"});
  ExpectHolds(kLostRegion, {"store.store.replicate.acks=region", "expect.violates=acknowledged-is-delivered"});
}

TEST(TierPromises, ARejectedSpanIsNotLostByACrashOfItsSender) {
  const std::string report =
      ExpectHolds("crash_wal_replay", {"traces.tiers[1].name=limit", "limit.max_span_size=60", "expect.max_dropped="});
  EXPECT_THAT(report, HasSubstr("lost at limit: rejected"));
  EXPECT_THAT(report, Not(HasSubstr("lost at gateway")));
}

TEST(TierPromises, TwoReplicatedStoresConvergeSeparately) {
  ExpectHolds(kLostRegion, {"traces.tiers[2].name=second", "second.nodes=2", "second.store.replicate.acks=node",
                            "agent.exporters[2].endpoint=second"});
}

TEST(TierPromises, CommonSettingsOfTheCollectorRun) {
  ExpectHolds(FAULTLINE_SOURCE_DIR "/tests/testdata/field/collector-settings.txtpb");
}

TEST(TierPromises, ASweepShowsTheLoadOfEachColumn) {
  const std::string command =
      "sweep backpressure --vary 'agent.exporters[0].sending_queue.queue_size=1,1000' --seeds 1..1";
  EXPECT_THAT(harness::Faultline(command + " --verbose").out,
              testing::ContainsRegex("spans emitted +1,963[ |]+1,963\n"));
  EXPECT_THAT(harness::Faultline(command + " --format json").out,
              testing::AllOf(HasSubstr(R"("spans_emitted":"1963",)"), HasSubstr(R"("elections":"1",)")));
}

}  // namespace
}  // namespace tier_promises_test
