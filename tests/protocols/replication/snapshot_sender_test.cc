// Which chunk a receiver gets next, while newer snapshots replace the one that it is receiving.
#include "protocols/replication/snapshot_sender.h"

#include <cstdint>

#include "gtest/gtest.h"
#include "protocols/machines/key_value.h"

namespace snapshot_sender_test {
namespace {

using core::Index;
using core::NodeId;
using replication::Receiver;
using Chunk = replication::Chunk<machines::KeyValue>;
using Sender = replication::SnapshotSender<machines::KeyValue>;
using Snapshot = replication::Snapshot<machines::KeyValue>;

constexpr NodeId kSlow{1}, kOther{2};

Snapshot At(std::uint64_t index, std::uint64_t pieces = 10) {
  Snapshot snapshot{Index{index}, {}, {}, {}};
  snapshot.pieces.resize(pieces);
  return snapshot;
}

// The receiver gets its next two pieces.
Chunk Deliver(Sender& sender, Receiver& to, const Snapshot& offered) {
  Chunk chunk = sender.NextChunk(to, offered, 2);
  to.snapshot = chunk.index;
  to.offset = chunk.offset + chunk.pieces.size();
  return chunk;
}

// Afterwards the receiver has two pieces of the snapshot at 40, and the sender has a copy of it.
Receiver Overtaken(Sender& sender) {
  Receiver to{kSlow, Index{1}, {}, 0};
  for (const std::uint64_t index : {10U, 20U, 30U, 40U}) EXPECT_EQ(Deliver(sender, to, At(index)).index, Index{index});
  return to;
}

TEST(SnapshotSender, NeedsNoCopyForATransferThatEndsInTime) {
  Sender sender;
  Receiver to{kSlow, Index{1}, {}, 0};
  for (const std::uint64_t offset : {0U, 2U, 4U}) {
    const Chunk chunk = Deliver(sender, to, At(10, 5));
    EXPECT_EQ(chunk.offset, offset);
    EXPECT_EQ(chunk.last, offset == 4);
  }
  EXPECT_TRUE(sender.unfinished.empty());
}

TEST(SnapshotSender, EndsATransferAlthoughEachChunkMeetsANewerSnapshot) {
  Sender sender;
  Receiver to = Overtaken(sender);
  for (const std::uint64_t offset : {2U, 4U, 6U, 8U}) {
    const Chunk chunk = Deliver(sender, to, At(50 + offset, 99));
    EXPECT_EQ(chunk.index, Index{40});
    EXPECT_EQ(chunk.offset, offset);
    EXPECT_EQ(chunk.last, offset == 8);
  }
  EXPECT_EQ(sender.PiecesFor(kSlow, At(60, 99)), 10U);
  EXPECT_EQ(sender.PiecesFor(kOther, At(60, 99)), 99U);
}

TEST(SnapshotSender, KeepsACopyForItsReceiverOnly) {
  Sender sender;
  Overtaken(sender);
  Receiver other{kOther, Index{1}, Index{40}, 2};
  EXPECT_EQ(Deliver(sender, other, At(50)).index, Index{50});
}

TEST(SnapshotSender, SendsNoCopyThatTheReceiverIsPast) {
  Sender sender;
  Receiver to = Overtaken(sender);
  to.first = Index{41};
  EXPECT_EQ(Deliver(sender, to, At(50)).index, Index{50});
}

TEST(SnapshotSender, StartsOverIfTheReceiverClaimsMorePiecesThanThereAre) {
  Sender sender;
  EXPECT_EQ(sender.NextChunk({kSlow, Index{1}, Index{10}, 11}, At(10), 2).offset, 0U);
}

TEST(SnapshotSender, AnotherAttemptRemembersTheRestarts) {
  Sender sender;
  Overtaken(sender);
  sender.Begin(kSlow);
  Receiver to{kSlow, Index{1}, {}, 0};
  EXPECT_EQ(Deliver(sender, to, At(50)).index, Index{50});
  EXPECT_EQ(Deliver(sender, to, At(60)).index, Index{60});
  EXPECT_EQ(Deliver(sender, to, At(70)).index, Index{60});
}

TEST(SnapshotSender, FreesACopyThatIsNoLongerNeeded) {
  Sender sender;
  Overtaken(sender);
  Sender released = sender, deposed = sender;
  released.Release(kSlow);
  deposed.DropCopies();
  EXPECT_TRUE(sender.unfinished.at(kSlow).copy.has_value());
  EXPECT_FALSE(released.unfinished.at(kSlow).copy.has_value());
  EXPECT_FALSE(deposed.unfinished.at(kSlow).copy.has_value());
  sender.Finish(kSlow);
  EXPECT_TRUE(sender.unfinished.empty());
}

TEST(SnapshotSender, HalvesItsChunksWhileAttemptsFail) {
  Sender sender;
  for (const std::uint64_t pieces : {16U, 16U, 16U, 8U, 4U, 4U}) {
    sender.Begin(kSlow);
    EXPECT_EQ(sender.NextChunk({kSlow, Index{1}, {}, 0}, At(10, 99), 16).pieces.size(), pieces);
  }
  sender.Finish(kSlow);
  EXPECT_EQ(sender.Portion(kSlow, 16), 16U);
}

}  // namespace
}  // namespace snapshot_sender_test
