// Resent messages must not fill a slow link, in any protocol.
#include <string>

#include "gtest/gtest.h"
#include "tests/harness/program.h"

namespace slow_links_test {
namespace {

void ExpectHolds(const std::string& protocol, const std::string& more = "") {
  const harness::Result result = harness::Faultline(
      "run " FAULTLINE_SOURCE_DIR "/tests/testdata/field/thin-link.txtpb --set cluster.protocol=" + protocol + " " +
      more);
  EXPECT_EQ(result.code, 0) << protocol << " " << more << "\n" << result.out;
}

TEST(SlowLinks, AFollowerCatchesUpBySnapshotOrByLog) {
  for (const char* protocol : {"raft", "multi_paxos", "zab"}) {
    ExpectHolds(protocol);
    ExpectHolds(protocol, "--set cluster.network.bandwidth=2kB/s");
    ExpectHolds(protocol, "--set cluster.config.snapshot_chunk=1024");
    ExpectHolds(protocol, "--set cluster.config.snapshot_every=100000");
  }
}

TEST(SlowLinks, GossipConverges) { ExpectHolds("gossip"); }
TEST(SlowLinks, AsynchronousReplicationConverges) { ExpectHolds("async_replication"); }
TEST(SlowLinks, CausalBroadcastConverges) { ExpectHolds("causal_broadcast"); }
TEST(SlowLinks, VirtualSynchronyConverges) { ExpectHolds("virtual_synchrony"); }

TEST(SlowLinks, RetriesOfCoordinationSubside) {
  for (const char* protocol : {"saga", "batch_collectors", "barrier", "fenced_lock", "two_phase_commit"})
    ExpectHolds(protocol);
}

}  // namespace
}  // namespace slow_links_test
