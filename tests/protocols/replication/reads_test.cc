// Unit tests of reads that bypass the log: when a read is answered, and from which state.
#include "protocols/replication/reads.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <vector>

#include "protocols/machines/key_value.h"

namespace reads_test {
namespace {

using core::ClientId;
using core::Index;
using core::NodeId;
using core::RequestId;
using machines::KeyValue;
using replication::Unconfirmed;
using Reads = replication::Reads<KeyValue>;
using Requests = std::vector<RequestId>;

// Requests of three different clients.
constexpr RequestId kFirst{ClientId{1}, 1};
constexpr RequestId kSecond{ClientId{2}, 1};
constexpr RequestId kThird{ClientId{3}, 1};
// The request that follows kFirst, from the same client.
constexpr RequestId kAfterFirst{ClientId{1}, 2};

KeyValue::Command Get(std::uint32_t key) { return {KeyValue::Operation::kGet, key, 0}; }

// A replica that has applied the log up to `applied`. Key 1 holds 10, and key 2 holds 20.
replication::Replica<KeyValue> ReplicaAt(Index applied) {
  replication::Replica<KeyValue> replica;
  replica.applied = applied;
  replica.machine.values = {{1, 10}, {2, 20}};
  return replica;
}

// An Env that records the replies.
struct Recorder {
  Requests requests;
  std::vector<replication::Reply<KeyValue>> replies;

  void Reply(RequestId request, const replication::Reply<KeyValue>& reply) {
    requests.push_back(request);
    replies.push_back(reply);
  }
};

Recorder AnswerAt(Index applied, Reads& reads) {
  Recorder env;
  reads.Answer(ReplicaAt(applied), env);
  return env;
}

// --- at the node that received the read -----------------------------------------------

TEST(PendingReads, AReadWaitsUntilItIsPermitted) {
  Reads reads;
  EXPECT_TRUE(reads.Begin(kFirst, Get(1)));
  EXPECT_EQ(AnswerAt(Index{9}, reads).requests, Requests{});
  reads.Permit(kFirst, Index{5});
  EXPECT_EQ(AnswerAt(Index{9}, reads).requests, Requests{kFirst});
}

TEST(PendingReads, AReadWaitsUntilItsIndexIsAppliedAndIsAnsweredOnce) {
  Reads reads;
  reads.Begin(kFirst, Get(1));
  reads.Permit(kFirst, Index{5});
  EXPECT_EQ(AnswerAt(Index{4}, reads).requests, Requests{});
  EXPECT_EQ(AnswerAt(Index{5}, reads).requests, Requests{kFirst});
  EXPECT_EQ(AnswerAt(Index{6}, reads).requests, Requests{});
}

TEST(PendingReads, AReplyHasTheValueAndIndexOfTheAppliedState) {
  Reads reads;
  reads.Begin(kFirst, Get(2));
  reads.Permit(kFirst, Index{5});
  const Recorder env = AnswerAt(Index{7}, reads);
  ASSERT_EQ(env.replies.size(), 1u);
  EXPECT_EQ(env.replies[0].result, KeyValue::Result{20});
  EXPECT_EQ(env.replies[0].index, Index{7});
}

TEST(PendingReads, ReadyReadsAreAnsweredInArrivalOrderWhileAnotherWaits) {
  Reads reads;
  for (const RequestId request : {kFirst, kThird, kSecond}) reads.Begin(request, Get(1));
  reads.Permit(kFirst, Index{9});
  reads.Permit(kSecond, Index{4});
  reads.Permit(kThird, Index{5});
  EXPECT_EQ(AnswerAt(Index{5}, reads).requests, (Requests{kThird, kSecond}));
  EXPECT_EQ(AnswerAt(Index{9}, reads).requests, Requests{kFirst});
}

TEST(PendingReads, ADuplicateIsRefusedAndThePendingReadKeepsItsIndex) {
  Reads reads;
  reads.Begin(kFirst, Get(1));
  reads.Permit(kFirst, Index{5});
  EXPECT_FALSE(reads.Begin(kFirst, Get(1)));
  EXPECT_EQ(AnswerAt(Index{5}, reads).requests, Requests{kFirst});
}

TEST(PendingReads, ANewReadReplacesOnlyTheReadOfTheSameClient) {
  Reads reads;
  reads.Begin(kFirst, Get(1));
  reads.Begin(kSecond, Get(1));
  EXPECT_TRUE(reads.Begin(kAfterFirst, Get(1)));
  for (const RequestId request : {kFirst, kSecond, kAfterFirst}) reads.Permit(request, Index{5});
  EXPECT_EQ(AnswerAt(Index{5}, reads).requests, (Requests{kSecond, kAfterFirst}));
}

// The earlier read's index may precede a write that completed before the new read began.
TEST(PendingReads, ANewReadNeverUsesTheIndexOfTheReadThatItReplaced) {
  Reads reads;
  reads.Begin(kFirst, Get(1));
  reads.Permit(kFirst, Index{5});
  reads.Begin(kAfterFirst, Get(1));
  reads.Permit(kFirst, Index{5});  // a late copy of the leader's reply
  EXPECT_EQ(AnswerAt(Index{9}, reads).requests, Requests{});
}

TEST(PendingReads, DropRemovesOnlyTheNamedRead) {
  Reads reads;
  reads.Begin(kFirst, Get(1));
  reads.Begin(kSecond, Get(1));
  EXPECT_FALSE(reads.Drop(kAfterFirst));
  EXPECT_TRUE(reads.Drop(kSecond));
  EXPECT_FALSE(reads.Drop(kSecond));
  for (const RequestId request : {kFirst, kSecond}) reads.Permit(request, Index{5});
  EXPECT_EQ(AnswerAt(Index{5}, reads).requests, Requests{kFirst});
}

TEST(PendingReads, GiveUpAnswersEveryReadWithUnavailable) {
  Reads reads;
  reads.Begin(kFirst, Get(1));
  reads.Begin(kSecond, Get(1));
  reads.Permit(kSecond, Index{5});
  Recorder env;
  reads.GiveUp(env);
  EXPECT_EQ(env.requests, (Requests{kFirst, kSecond}));
  for (const auto& reply : env.replies) EXPECT_EQ(reply.result, std::nullopt);
  EXPECT_TRUE(reads.pending.empty());
}

// --- at the leader --------------------------------------------------------------------

Unconfirmed InRound(std::uint64_t round, RequestId request) { return {request, NodeId{}, Index{}, round}; }

// Takes the reads that `round` confirms.
Requests TakeUpTo(std::uint64_t round, core::List<Unconfirmed>& reads) {
  Requests taken;
  replication::TakeConfirmed(
      reads, [round](const Unconfirmed& read) { return read.round <= round; },
      [&taken](const Unconfirmed& read) { taken.push_back(read.request); });
  return taken;
}

TEST(UnconfirmedReads, ConfirmedReadsAreTakenOnceAndInOrder) {
  core::List<Unconfirmed> reads{InRound(2, kFirst), InRound(3, kSecond), InRound(4, kThird)};
  EXPECT_EQ(TakeUpTo(1, reads), Requests{});
  EXPECT_EQ(TakeUpTo(3, reads), (Requests{kFirst, kSecond}));
  EXPECT_EQ(TakeUpTo(3, reads), Requests{});
  EXPECT_EQ(TakeUpTo(4, reads), Requests{kThird});
  EXPECT_TRUE(reads.empty());
  EXPECT_EQ(TakeUpTo(5, reads), Requests{});
}

}  // namespace
}  // namespace reads_test
