// The meter: the cost of a commit, and when the cluster has healed. It is tested
// directly, and in a run, which it must not affect.
#include "sim/observers/meter.h"

#include <memory>
#include <vector>

#include "gtest/gtest.h"
#include "protocols/consensus/raft.h"
#include "sim/run.h"
#include "tools/conformance/run.h"

RUN_OF_PROGRAM(raft::Node);

namespace sim::meter_test {
namespace {

using namespace std::chrono_literals;
using core::ClientId;
using core::Index;
using core::NodeId;
using core::TrueTime;

constexpr std::uint32_t kClient = 3;  // the endpoint of c0

// Three nodes and two clients, with a recovery timeout of one second.
Meter Cluster() { return Meter(1s, 3, 3, 2); }

facts::Committed UpTo(std::uint64_t index) { return {Index{index}, {}}; }
facts::EntryApplied Applies(std::uint64_t index) { return {Index{index}, {}, {}}; }
facts::RequestAcknowledged Acknowledges(std::uint64_t sequence, std::uint64_t index) {
  return {{ClientId{0}, sequence}, Index{index}};
}

// Without consensus nothing is committed, so updates count instead. The cluster has healed when an update issued after
// the storm is acknowledged.
TEST(Meter, UpdatesCountAsCommitsWithoutConsensus) {
  Meter meter = Cluster();
  const facts::UpdateName before{NodeId{0}, 1}, after{NodeId{0}, 2};
  meter.Learn(0, facts::UpdateIssued{before, {}}, TrueTime{1s});
  meter.EndStorm({0, 1}, TrueTime{10s});
  meter.Learn(0, facts::UpdateAcknowledged{before, 1}, TrueTime{11s});
  EXPECT_FALSE(meter.Measured(TrueTime{11s}).healed_after);
  meter.Learn(0, facts::UpdateIssued{after, {}}, TrueTime{12s});
  meter.Learn(0, facts::UpdateKnown{after}, TrueTime{12s});
  meter.Learn(0, facts::UpdateAcknowledged{after, 1}, TrueTime{13s});
  EXPECT_EQ(meter.Measured(TrueTime{13s}).healed_after, 3s);
  meter.Learn(2, facts::UpdateKnown{after}, TrueTime{14s});  // n2 is not in the core
  EXPECT_FALSE(meter.Measured(TrueTime{14s}).healed_everywhere_after);
  meter.Crashed(0, TrueTime{15s});
  meter.Learn(1, facts::UpdateKnown{after}, TrueTime{16s});
  EXPECT_FALSE(meter.Measured(TrueTime{16s}).healed_everywhere_after);
  meter.Learn(0, facts::UpdateKnown{after}, TrueTime{17s});  // it has read its disk
  EXPECT_EQ(meter.Measured(TrueTime{17s}).healed_everywhere_after, 7s);
  EXPECT_EQ(meter.Measured(TrueTime{17s}).commits, 2u);
}

// A node that catches up serves no client by doing so.
TEST(Meter, ACommitCountsWhenTheFirstNodeLearnsOfIt) {
  Meter meter = Cluster();
  meter.Asked(kClient, 1, TrueTime{0s});
  meter.Learn(0, UpTo(5), TrueTime{1s});
  meter.Learn(1, UpTo(3), TrueTime{2s});
  meter.Learn(1, UpTo(5), TrueTime{3s});
  meter.Served(kClient, TrueTime{4s});
  EXPECT_EQ(meter.Measured(TrueTime{4s}).commits, 5u);
}

TEST(Meter, AnApplicationWaitsUntilItsExportIsAnsweredOrGivenUp) {
  Meter meter(1s, 1, 2, 0);
  meter.Asked(1, 0, TrueTime{0s});
  meter.Learn(1, facts::SpanDropped{{}, facts::DropReason::kQueueFull}, TrueTime{1s});
  meter.Learn(1, facts::SpanDropped{{}, facts::DropReason::kGaveUp}, TrueTime{3s});
  meter.Asked(1, 0, TrueTime{10s});
  meter.Learn(1, facts::SpanConfirmed{}, TrueTime{12s});
  meter.Asked(1, 0, TrueTime{20s});
  meter.Crashed(1, TrueTime{24s});
  EXPECT_EQ(meter.Measured(TrueTime{30s}).waiting, 0u);
}

// c0's fourth request is sent during the storm, the fifth after it.
TEST(Healed, WhenARequestAfterTheStormIsAcknowledgedAndTheCoreAppliesIt) {
  Meter meter = Cluster();
  meter.Asked(kClient, 4, TrueTime{9s});
  meter.EndStorm({0, 2}, TrueTime{10s});
  meter.Learn(0, Acknowledges(4, 7), TrueTime{11s});
  EXPECT_FALSE(meter.Measured(TrueTime{11s}).healed_after);
  meter.Asked(kClient, 5, TrueTime{12s});
  meter.Learn(0, Applies(8), TrueTime{13s});
  meter.Learn(0, Acknowledges(5, 8), TrueTime{13s});
  meter.Learn(1, Applies(8), TrueTime{14s});
  EXPECT_EQ(meter.Measured(TrueTime{14s}).healed_after, 3s);
  EXPECT_FALSE(meter.Measured(TrueTime{14s}).healed_everywhere_after) << "n1 is not in the core";
  meter.Learn(2, facts::SnapshotRestored{Index{9}, {}, {}}, TrueTime{15s});
  EXPECT_EQ(meter.Measured(TrueTime{15s}).healed_everywhere_after, 5s);
}

// An export that took effect in the storm is retried. The retry's own log entry is the evidence that the cluster works.
TEST(Healed, ARetryCountsAtItsOwnLogIndex) {
  Meter meter(1s, 2, 3, 0);
  meter.EndStorm({0, 1}, TrueTime{10s});
  meter.Learn(1, Applies(8), TrueTime{10s});
  meter.Asked(2, 0, TrueTime{11s});
  meter.Learn(0, Applies(9), TrueTime{12s});
  meter.Learn(0, facts::RequestAcknowledged{{ClientId{2}, 77}, Index{3}}, TrueTime{12s});
  EXPECT_EQ(meter.Measured(TrueTime{12s}).healed_after, 2s);
  EXPECT_FALSE(meter.Measured(TrueTime{12s}).healed_everywhere_after);
  meter.Learn(1, Applies(9), TrueTime{13s});
  EXPECT_EQ(meter.Measured(TrueTime{13s}).healed_everywhere_after, 3s);
}

TEST(Healed, IgnoresRemovedMembers) {
  Meter meter = Cluster();
  meter.Learn(0, UpTo(6), TrueTime{1s});
  meter.Learn(0, facts::MembershipAdopted{Index{0}, core::Membership::Of(3, 3)}, TrueTime{1s});
  meter.Learn(0, facts::MembershipAdopted{Index{6}, core::Membership::Of(2, 2)}, TrueTime{1s});
  meter.EndStorm({0, 2}, TrueTime{10s});
  meter.Asked(kClient, 1, TrueTime{10s});
  meter.Learn(0, Applies(7), TrueTime{11s});
  meter.Learn(0, Acknowledges(1, 7), TrueTime{11s});
  EXPECT_EQ(meter.Measured(TrueTime{11s}).healed_everywhere_after, 1s) << "n2 was removed and receives no more entries";
}

Report Play(bool measure) {
  auto plan = std::make_shared<Plan>();
  plan->nodes = 5;
  plan->peer.latency = plan->client.latency = Latency::Uniform(1ms, 10ms);
  plan->peer.loss = Ratio{20'000'000};
  plan->workload.clients = 3;
  plan->workload.think = {5ms, 50ms};
  plan->workload.timeout = 1s;
  plan->storm = 5s;
  plan->settle = 2s;
  plan->patience = 300ms;
  raft::Config config;
  config.nodes = plan->nodes;
  return harness::Run<raft::Node>(*plan, config, {5, 5}, {.seed = 1, .record = true, .measure = measure});
}

TEST(Measuring, ChangesNothing) {
  const Report plain = Play(false);
  const Report measured = Play(true);
  EXPECT_FALSE(plain.effort);
  EXPECT_EQ(plain.digest, measured.digest);
  EXPECT_EQ(plain.simulated, 7s);
  EXPECT_EQ(plain.recording, measured.recording);
  EXPECT_EQ(plain.messages.sent, measured.messages.sent);
}

TEST(Measuring, CountsOnlyMessagesBetweenNodes) {
  const Report measured = Play(true);
  EXPECT_GT(measured.effort->commits, 10u);
  EXPECT_LT(measured.effort->messages, measured.messages.sent) << "clients send too";
  EXPECT_GT(measured.effort->messages, 2 * measured.effort->commits);
  EXPECT_GT(measured.effort->bytes, 40 * measured.effort->messages) << "the headers alone are that long";
  EXPECT_GT(measured.effort->healed_after, 0ms);
  EXPECT_GE(measured.effort->healed_everywhere_after, measured.effort->healed_after);
}

}  // namespace
}  // namespace sim::meter_test
