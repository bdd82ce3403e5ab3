// Unit tests of a Raft leader's view of one follower.
#include <gtest/gtest.h>

#include <chrono>

#include "protocols/consensus/raft/progress.h"

namespace raft_progress_test {
namespace {

using core::Index;
using raft::Pace;
using raft::Progress;
using raft::Round;
using Indices = core::List<Index>;

// Entries up to 3 match, and a probe at 7 is unanswered.
Progress Probing() {
  Progress progress;
  progress.match = Index{3};
  progress.next = Index{8};
  progress.waiting = true;
  return progress;
}

// Entries up to 3 match. Two messages are in flight, with the entries 4 to 5 and 6 to 8.
Progress Replicating() {
  Progress progress;
  progress.pace = Pace::kReplicate;
  progress.match = Index{3};
  progress.next = Index{9};
  progress.waiting = true;
  progress.inflight = {Index{5}, Index{8}};
  return progress;
}

// Entries up to 3 match, and the follower has 4 pieces of the snapshot at 20.
Progress ReceivingSnapshot() {
  Progress progress = Probing();
  progress.pace = Pace::kSnapshot;
  progress.snapshot = Index{20};
  progress.offset = 4;
  return progress;
}

// --- sending entries ----------------------------------------------------------------

TEST(RaftProgress, ANewFollowerIsProbedAndASentProbeDoesNotMoveNext) {
  Progress progress;
  progress.next = Index{8};
  progress.RecordSent(2, Index{});
  EXPECT_TRUE(progress.waiting);
  EXPECT_EQ(progress.next, Index{8});
  EXPECT_TRUE(progress.inflight.empty());
}

TEST(RaftProgress, PipelinedEntriesMoveNextButNotMatch) {
  Progress progress = Replicating();
  progress.RecordSent(2, Index{});
  EXPECT_EQ(progress.next, Index{11});
  EXPECT_EQ(progress.match, Index{3});
  EXPECT_EQ(progress.inflight, (Indices{{5}, {8}, {10}}));
}

TEST(RaftProgress, AnAppendWithoutEntriesDoesNotCountAsInFlight) {
  Progress progress = Replicating();
  progress.RecordSent(0, Index{});
  EXPECT_EQ(progress.inflight, (Indices{{5}, {8}}));
}

TEST(RaftProgress, PipeliningStopsAtTheEndOfTheLog) {
  EXPECT_TRUE(Replicating().CanPipeline(Index{9}, 4));
  EXPECT_FALSE(Replicating().CanPipeline(Index{8}, 4));
}

TEST(RaftProgress, PipeliningStopsAtMaxInflight) {
  EXPECT_TRUE(Replicating().CanPipeline(Index{20}, 3));
  EXPECT_FALSE(Replicating().CanPipeline(Index{20}, 2));
}

TEST(RaftProgress, ACommitIndexIsSentOnceAndOnlyWhileNothingIsInFlight) {
  Progress progress = Replicating();
  EXPECT_FALSE(progress.NeedsCommitIndex(Index{5}));
  progress.AdvanceMatch(Index{8});
  EXPECT_TRUE(progress.NeedsCommitIndex(Index{5}));
  progress.RecordSent(0, Index{5});
  EXPECT_FALSE(progress.NeedsCommitIndex(Index{5}));
  EXPECT_TRUE(progress.NeedsCommitIndex(Index{6}));
}

// --- acknowledgements ---------------------------------------------------------------

TEST(RaftProgress, AnAcknowledgementFreesOnlyTheMessagesThatItCovers) {
  Progress progress = Replicating();
  EXPECT_TRUE(progress.AdvanceMatch(Index{4}));
  EXPECT_EQ(progress.inflight, (Indices{{5}, {8}}));
  EXPECT_TRUE(progress.AdvanceMatch(Index{5}));
  EXPECT_EQ(progress.inflight, Indices{Index{8}});
}

TEST(RaftProgress, ALateOrRepeatedAcknowledgementDoesNotChangeMatch) {
  Progress progress = Replicating();
  EXPECT_FALSE(progress.AdvanceMatch(Index{3}));
  EXPECT_FALSE(progress.AdvanceMatch(Index{2}));
  EXPECT_EQ(progress.match, Index{3});
}

TEST(RaftProgress, NextStaysAboveMatch) {
  Progress progress = Probing();
  progress.AdvanceMatch(Index{12});
  EXPECT_EQ(progress.match, Index{12});
  EXPECT_EQ(progress.next, Index{13});
}

TEST(RaftProgress, AnAcknowledgementDoesNotRewindThePipeline) {
  Progress progress = Replicating();
  progress.AdvanceMatch(Index{5});
  progress.ResumeReplicating(Index{5});
  EXPECT_EQ(progress.next, Index{9});
}

TEST(RaftProgress, EvenALateAcknowledgementEndsProbingAndReplicationResumesAfterMatch) {
  Progress progress = Probing();
  progress.ResumeReplicating(Index{2});
  EXPECT_EQ(progress.pace, Pace::kReplicate);
  EXPECT_EQ(progress.next, Index{4});
}

// --- rejections ---------------------------------------------------------------------

TEST(RaftProgress, ARejectionCountsOnlyBetweenMatchAndNext) {
  EXPECT_TRUE(Probing().IsStaleRejection(Index{3}));
  EXPECT_FALSE(Probing().IsStaleRejection(Index{4}));
  EXPECT_FALSE(Probing().IsStaleRejection(Index{7}));
  EXPECT_TRUE(Probing().IsStaleRejection(Index{8}));
  EXPECT_FALSE(Replicating().IsStaleRejection(Index{5}));
}

TEST(RaftProgress, ARejectionDoesNotInterruptASnapshot) { EXPECT_TRUE(ReceivingSnapshot().IsStaleRejection(Index{7})); }

TEST(RaftProgress, ProbingAbandonsTheMessagesInFlight) {
  Progress progress = Replicating();
  progress.ProbeAt(Index{4});
  EXPECT_EQ(progress.pace, Pace::kProbe);
  EXPECT_EQ(progress.next, Index{5});
  EXPECT_FALSE(progress.waiting);
  EXPECT_TRUE(progress.inflight.empty());
}

TEST(RaftProgress, AProbeNeverGoesBelowMatch) {
  Progress progress = Probing();
  progress.ProbeAt(Index{1});
  EXPECT_EQ(progress.next, Index{4});
}

// --- heartbeats ---------------------------------------------------------------------

TEST(RaftProgress, OnlyALaterRoundIsConfirmed) {
  const core::LocalTime earlier{std::chrono::milliseconds(50)};
  const core::LocalTime later{std::chrono::milliseconds(100)};
  Progress progress;
  EXPECT_TRUE(progress.ConfirmRound(Round{2, later}));
  EXPECT_FALSE(progress.ConfirmRound(Round{2, later}));
  EXPECT_FALSE(progress.ConfirmRound(Round{1, earlier}));
  EXPECT_EQ(progress.round.number, 2u);
  EXPECT_EQ(progress.round.sent, later);
  EXPECT_TRUE(progress.ConfirmRound(Round{3, later}));  // two rounds may begin at the same time
}

TEST(RaftProgress, AFollowerIsStuckIfMatchDoesNotRiseBetweenTwoHeartbeatReplies) {
  Progress progress = Replicating();
  EXPECT_FALSE(progress.DetectStuck(Index{8}));
  EXPECT_TRUE(progress.DetectStuck(Index{8}));
  progress.AdvanceMatch(Index{7});
  EXPECT_FALSE(progress.DetectStuck(Index{8}));
  EXPECT_TRUE(progress.DetectStuck(Index{8}));
}

TEST(RaftProgress, AFollowerWithEveryEntryIsNeverStuck) {
  Progress progress = Replicating();
  progress.AdvanceMatch(Index{8});
  EXPECT_FALSE(progress.DetectStuck(Index{8}));
  EXPECT_FALSE(progress.DetectStuck(Index{8}));
}

TEST(RaftProgress, ALostProbeIsRepeatedAtTheSameIndex) {
  Progress progress = Probing();
  progress.ProbeAgain();
  EXPECT_EQ(progress.next, Index{8});
  EXPECT_FALSE(progress.waiting);
}

TEST(RaftProgress, AStuckPipelineRestartsWithAProbeAtMatch) {
  Progress progress = Replicating();
  progress.ProbeAgain();
  EXPECT_EQ(progress.pace, Pace::kProbe);
  EXPECT_EQ(progress.next, Index{4});
}

// --- snapshots ----------------------------------------------------------------------

TEST(RaftProgress, ASnapshotReplacesTheMessagesInFlight) {
  Progress progress = Replicating();
  progress.BeginSnapshot(Index{20});
  EXPECT_TRUE(progress.IsReceiving(Index{20}));
  EXPECT_TRUE(progress.inflight.empty());
}

TEST(RaftProgress, TheSameSnapshotContinuesAtItsOffset) {
  Progress progress = ReceivingSnapshot();
  progress.BeginSnapshot(Index{20});
  EXPECT_EQ(progress.offset, 4u);
}

TEST(RaftProgress, AnotherSnapshotStartsAtItsFirstPiece) {
  Progress progress = ReceivingSnapshot();
  progress.BeginSnapshot(Index{30});
  EXPECT_EQ(progress.offset, 0u);
  EXPECT_TRUE(progress.IsReceiving(Index{30}));
  EXPECT_FALSE(progress.IsReceiving(Index{20}));
}

TEST(RaftProgress, TheOffsetFollowsTheReportedPiecesUpToTheEndOfTheSnapshot) {
  Progress progress = ReceivingSnapshot();
  EXPECT_TRUE(progress.AcknowledgePieces(6, 10));
  EXPECT_EQ(progress.offset, 6u);
  EXPECT_TRUE(progress.AcknowledgePieces(11, 10));
  EXPECT_EQ(progress.offset, 10u);
}

TEST(RaftProgress, ARepeatedReportOfPiecesIsIgnored) { EXPECT_FALSE(ReceivingSnapshot().AcknowledgePieces(4, 10)); }

TEST(RaftProgress, ASnapshotStartsOverAfterTheFollowerRestarts) {
  Progress progress = ReceivingSnapshot();
  EXPECT_TRUE(progress.AcknowledgePieces(0, 10));
  EXPECT_EQ(progress.offset, 0u);
}

TEST(RaftProgress, OnlyAnAcknowledgementThatCoversTheSnapshotEndsItsTransfer) {
  Progress progress = ReceivingSnapshot();
  progress.AdvanceMatch(Index{19});
  progress.ResumeReplicating(Index{19});
  EXPECT_TRUE(progress.IsReceiving(Index{20}));

  progress.AdvanceMatch(Index{20});
  progress.ResumeReplicating(Index{20});
  EXPECT_FALSE(progress.IsReceiving(Index{20}));
  EXPECT_EQ(progress.pace, Pace::kReplicate);
  EXPECT_EQ(progress.next, Index{21});
}

}  // namespace
}  // namespace raft_progress_test
