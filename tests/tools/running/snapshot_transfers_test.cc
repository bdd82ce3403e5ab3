// A transfer of a snapshot ends, although the others take a new snapshot every few chunks.
#include <fstream>
#include <string>

#include "gtest/gtest.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"

namespace snapshot_transfers_test {
namespace {

constexpr const char* kProtocols[] = {"raft", "multi_paxos", "zab"};

void ExpectHolds(const std::string& file, const std::string& protocol, const std::string& more) {
  const harness::Result result = harness::Faultline("run " FAULTLINE_SOURCE_DIR "/tests/testdata/field/" + file +
                                                    " --jobs 1 --protocol " + protocol + " " + more);
  EXPECT_EQ(result.code, 0) << protocol << " " << more << "\n" << result.out;
}
void ExpectAllHold(const std::string& more) {
  for (const char* protocol : kProtocols) ExpectHolds("snapshots.txtpb", protocol, "--seeds 1..3 " + more);
}

TEST(SnapshotTransfers, EndUnderLoad) { ExpectAllHold(""); }
TEST(SnapshotTransfers, EndWithSmallChunks) { ExpectAllHold("--set cluster.config.snapshot_chunk=1"); }
TEST(SnapshotTransfers, EndWithManyClients) { ExpectAllHold("--set workload.clients=40"); }
TEST(SnapshotTransfers, EndOnLossyLinks) { ExpectAllHold("--set cluster.network.loss=2%"); }

TEST(SnapshotTransfers, EndAlthoughTheirReceiverCrashes) {
  ExpectAllHold(
      "--set 'faults[1].kind=crash' --set 'faults[1].at=6400ms' --set 'faults[1].lasts=100ms' "
      "--set 'faults[0].targets=n2' --set 'faults[1].targets=n2'");
}

TEST(SnapshotTransfers, ReachMembersWithoutAVote) {
  const std::string last = "--seeds 1..3 --set cluster.nodes=4 --set 'faults[0].targets=n3' --set cluster.config.";
  ExpectHolds("snapshots.txtpb", "raft", last + "voters=3");
  ExpectHolds("snapshots.txtpb", "multi_paxos", last + "voters=3");
  ExpectHolds("snapshots.txtpb", "zab", last + "observers=1");
}

// No invariant demands a pace of a member whose packets are delayed, so this looks for a snapshot that arrives
// after its restart, and before the delay ends.
TEST(SnapshotTransfers, AreNotRestartedForeverByAQuickerOne) {
  const harness::TemporaryFolder folder;
  for (const std::string protocol : kProtocols) {
    const std::string last_two_never_lead = protocol == "zab" ? "observers=2" : "voters=3";
    ExpectHolds("two-transfers.txtpb", protocol,
                "--set cluster.config." + last_two_never_lead + " --recording " + folder.Path("events"));
    std::ifstream events(folder.Path("events"));
    bool has_arrived = false;
    for (std::string line; std::getline(events, line);) {
      if (line.find("n4 announces SnapshotRestored") == std::string::npos) continue;
      const int second = std::stoi(line.substr(line.find(' ')));
      has_arrived |= second > 6 && second < 30;
    }
    EXPECT_TRUE(has_arrived) << protocol;
  }
}

}  // namespace
}  // namespace snapshot_transfers_test
