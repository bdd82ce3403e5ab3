// Host: output commit. A node's output waits until its earlier writes are durable.
#include "protocols/core/host.h"

#include <algorithm>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "gtest/gtest.h"
#include "protocols/core/text.h"
#include "rapidcheck/gtest.h"

namespace core::host_test {
namespace {

// A node without behaviour: the tests fill in the effects of its steps.
struct Puppet {
  struct Config {};
  struct Hello {
    int value{};
  };
  struct Urgent {
    int value{};
  };
  struct Stored {
    int value{};
  };
  struct Noted {
    int value{};
  };
  struct Happened {
    int value{};
  };
  using Message = std::variant<Hello, Urgent>;
  using Record = std::variant<Stored, Noted>;
  using Fact = std::variant<Happened>;
  using Request = None;
  using Reply = int;
  using Timer = int;

  std::vector<int> stored;

  void Start(Env<Puppet>&) {}
  void Replay(const Stored& record) { stored.push_back(record.value); }
  void Replay(const Noted&) {}
  void On(NodeId, const Hello&, Env<Puppet>&) {}
  void On(NodeId, const Urgent&, Env<Puppet>&) {}
  void On(Timer, Env<Puppet>&) {}
  void On(RequestId, const None&, Env<Puppet>&) {}
};
static_assert(Node<Puppet>);

// The output that the host released, in order.
struct Heard {
  std::vector<std::string> lines;
  int syncs_wanted = 0;

  void Send(NodeId to, const Puppet::Message& message) { lines.push_back(Text(to) + " " + Text(message)); }
  void Reply(RequestId to, int reply) { lines.push_back(Text(to) + " " + Text(reply)); }
  void Announce(const Puppet::Fact& fact) { lines.push_back(Text(fact)); }
  void Arm(int timer, Between) { lines.push_back("arm " + Text(timer)); }
  void Cancel(int timer) { lines.push_back("cancel " + Text(timer)); }
  void WantSync() { ++syncs_wanted; }
};

using Lines = std::vector<std::string>;
const NodeId kOther{1};
const RequestId kRequest{ClientId{1}, 1};

class HostTest : public testing::Test {
 protected:
  void Commit(bool wait = true) { host_.Commit(effects_, heard_, mutation_, wait); }

  Host<Puppet> host_;
  Effects<Puppet> effects_;
  Heard heard_;
  Mutation mutation_;
};

TEST_F(HostTest, OutputWaitsUntilEarlierWritesAreDurable) {
  effects_.written.push_back(Puppet::Stored{1});
  effects_.sent.push_back({kOther, Puppet::Hello{1}});
  effects_.replied.push_back({kRequest, 2});
  effects_.announced.push_back(Puppet::Happened{3});
  Commit();
  EXPECT_EQ(heard_.lines, Lines{});
  EXPECT_EQ(heard_.syncs_wanted, 1);
  host_.Synced(1, heard_);
  EXPECT_EQ(heard_.lines, (Lines{"Happened{3}", "n1 Hello{1}", "c1#1 2"}));
}

TEST_F(HostTest, OutputWithoutWritesIsReleasedImmediately) {
  effects_.sent.push_back({kOther, Puppet::Hello{1}});
  Commit();
  EXPECT_EQ(heard_.lines, Lines{"n1 Hello{1}"});
  EXPECT_EQ(heard_.syncs_wanted, 0);
}

// The output of a later step that writes nothing still depends on state that is not durable.
TEST_F(HostTest, OutputOfLaterStepsWaitsForAnUnsyncedStep) {
  effects_.written.push_back(Puppet::Stored{1});
  effects_.sent.push_back({kOther, Puppet::Hello{1}});
  Commit();
  effects_.sent.push_back({kOther, Puppet::Hello{2}});
  Commit();
  EXPECT_EQ(heard_.lines, Lines{});
  host_.Synced(1, heard_);
  EXPECT_EQ(heard_.lines, (Lines{"n1 Hello{1}", "n1 Hello{2}"}));
}

TEST_F(HostTest, ASyncReleasesOnlyTheOutputOfSyncedSteps) {
  for (const int i : {1, 2, 3}) {
    effects_.written.push_back(Puppet::Stored{i});
    effects_.sent.push_back({kOther, Puppet::Hello{i}});
    Commit();
  }
  host_.Synced(2, heard_);
  EXPECT_EQ(heard_.lines, (Lines{"n1 Hello{1}", "n1 Hello{2}"}));
  host_.Synced(3, heard_);
  EXPECT_EQ(heard_.lines.size(), 3u);
}

TEST_F(HostTest, UnsyncedSendsAndTimersDoNotWait) {
  effects_.written.push_back(Puppet::Stored{1});
  effects_.sent.push_back({kOther, Puppet::Hello{1}});
  effects_.sent_unsynced.push_back({kOther, Puppet::Urgent{2}});
  effects_.timers.push_back({7, Between{}});
  effects_.timers.push_back({8, std::nullopt});
  Commit();
  EXPECT_EQ(heard_.lines, (Lines{"arm 7", "cancel 8", "n1 Urgent{2}"}));
}

TEST_F(HostTest, ACrashDropsHeldOutputAndUnsyncedRecords) {
  effects_.written.push_back(Puppet::Stored{1});
  Commit();
  host_.Synced(1, heard_);
  effects_.written.push_back(Puppet::Stored{2});
  effects_.sent.push_back({kOther, Puppet::Hello{2}});
  Commit();
  host_.Crash(host_.synced);
  host_.Recover();
  host_.Synced(1, heard_);
  EXPECT_EQ(heard_.lines, Lines{});
  EXPECT_EQ(host_.node.stored, std::vector<int>{1});
}

TEST_F(HostTest, UnsyncedRecordsThatSurviveACrashBecomeDurable) {
  for (const int i : {1, 2, 3}) effects_.written.push_back(Puppet::Stored{i});
  Commit();
  host_.Crash(2);
  host_.Recover();
  EXPECT_EQ(host_.node.stored, (std::vector<int>{1, 2}));
  effects_.sent.push_back({kOther, Puppet::Hello{1}});
  Commit();
  EXPECT_EQ(heard_.lines, Lines{"n1 Hello{1}"}) << "no unsynced record remains";
}

// Power fails between two records of one step. The later records are not written, and the step has no visible output.
TEST_F(HostTest, APowerFailureWithinAStepLeavesOnlyTheRecordsBeforeIt) {
  for (const int i : {1, 2, 3}) effects_.written.push_back(Puppet::Stored{i});
  effects_.sent.push_back({kOther, Puppet::Hello{1}});
  effects_.sent_unsynced.push_back({kOther, Puppet::Urgent{1}});
  host_.Append(effects_, 2);
  EXPECT_EQ(host_.journal.size(), 2u);
  EXPECT_EQ(heard_.lines, Lines{});
  EXPECT_EQ(heard_.syncs_wanted, 0);
  host_.Crash(2);
  host_.Recover();
  EXPECT_EQ(host_.node.stored, (std::vector<int>{1, 2})) << "the disk kept both records";
}

TEST_F(HostTest, WithoutOutputCommitOutputIsReleasedImmediately) {
  effects_.written.push_back(Puppet::Stored{1});
  effects_.sent.push_back({kOther, Puppet::Hello{1}});
  Commit(false);
  EXPECT_EQ(heard_.lines, Lines{"n1 Hello{1}"});
  EXPECT_EQ(host_.synced, 0u) << "the record is still not durable";
}

// A busy node always has held output, since its next step writes before the last sync ends. Released output must still
// be freed, in every copy of the host too.
TEST_F(HostTest, ABusyNodeFreesReleasedOutput) {
  for (int i = 0; i < 10'000; ++i) {
    effects_.written.push_back(Puppet::Stored{i});
    effects_.sent.push_back({kOther, Puppet::Hello{i}});
    Commit();
    if (i > 0) host_.Synced(static_cast<std::uint64_t>(i), heard_);
  }
  EXPECT_EQ(heard_.lines.size(), 9'999u);
  EXPECT_EQ(heard_.lines.back(), "n1 Hello{9998}");
  EXPECT_LT(host_.held(), 100u);
}

// --- mutations ------------------------------------------------------------------

TEST_F(HostTest, AForgottenRecordIsNotWritten) {
  mutation_.forget_record = 0;
  effects_.written.push_back(Puppet::Stored{1});
  effects_.sent.push_back({kOther, Puppet::Hello{1}});
  Commit();
  EXPECT_TRUE(host_.journal.empty());
  EXPECT_EQ(heard_.lines, Lines{"n1 Hello{1}"}) << "no output waits for the forgotten record";
  effects_.written.push_back(Puppet::Noted{1});
  Commit();
  EXPECT_EQ(host_.journal.size(), 1u) << "records of other types are written";
}

TEST_F(HostTest, AnEarlyMessageDoesNotWaitAndTheOthersDo) {
  mutation_.early_message = 0;
  effects_.written.push_back(Puppet::Stored{1});
  effects_.sent.push_back({kOther, Puppet::Urgent{1}});
  effects_.sent.push_back({kOther, Puppet::Hello{2}});
  Commit();
  EXPECT_EQ(heard_.lines, Lines{"n1 Hello{2}"});
  host_.Synced(1, heard_);
  EXPECT_EQ(heard_.lines, (Lines{"n1 Hello{2}", "n1 Urgent{1}"})) << "no message is sent twice";
}

TEST(Mutation, AnyIsTrueOnlyIfAFieldIsSet) {
  EXPECT_FALSE(Mutation{}.any());
  EXPECT_TRUE((Mutation{0, -1, -1}).any());
  EXPECT_TRUE((Mutation{-1, 0, -1}).any());
  EXPECT_TRUE((Mutation{-1, -1, 0}).any());
}

// For any steps and any timing of syncs, all messages are released in order, and only after the records written before
// them are durable.
RC_GTEST_PROP(Host, OutputCommitHoldsOnAnySchedule, ()) {
  Host<Puppet> host;
  Effects<Puppet> effects;
  Heard heard;
  std::vector<std::uint64_t> needs;  // for each message: the number of records that must be durable
  int sent = 0;
  for (int step = *rc::gen::inRange(0, 60); step > 0; --step) {
    if (*rc::gen::inRange(0, 3) == 0) {
      host.Synced(*rc::gen::inRange(host.synced, host.journal.size() + 1), heard);
    } else {
      for (int i = *rc::gen::inRange(0, 3); i > 0; --i) effects.written.push_back(Puppet::Stored{i});
      const std::uint64_t written = host.journal.size() + effects.written.size();
      for (int i = *rc::gen::inRange(0, 3); i > 0; --i) {
        effects.sent.push_back({kOther, Puppet::Hello{sent++}});
        needs.push_back(written);
      }
      host.Commit(effects, heard, Mutation{}, true);
    }
    for (std::size_t i = 0; i < heard.lines.size(); ++i) {
      RC_ASSERT(heard.lines[i] == "n1 Hello{" + std::to_string(i) + "}");
      RC_ASSERT(needs[i] <= host.synced);
    }
    const bool complete = heard.lines.size() == needs.size();
    if (!complete) RC_ASSERT(needs[heard.lines.size()] > host.synced);
  }
}

// Its Owning records count themselves.
struct Checkpointing : Puppet {
  struct Owning {
    std::shared_ptr<int> shared;
  };
  struct Checkpoint {
    static constexpr bool kCheckpoint = true;
  };
  using Record = std::variant<Stored, Owning, Checkpoint>;
};

RC_GTEST_PROP(HostJournal, DestroysEachRecordThatItDrops, ()) {
  const auto shared = std::make_shared<int>();
  Host<Checkpointing> host;
  for (int step = 0; step < 100; ++step) {
    Effects<Checkpointing> effects;
    const char action = *rc::gen::element('p', 'o', 'c', 'x', 'd');
    if (action == 'p') effects.written.resize(*rc::gen::inRange<std::size_t>(1, 80));
    if (action == 'o') effects.written.push_back(Checkpointing::Owning{shared});
    if (action == 'c') effects.written.push_back(Checkpointing::Checkpoint{});
    host.Append(effects, effects.written.size());
    if (action == 'x') host.Crash(*rc::gen::inRange(host.dropped, host.written() + 1));
    const std::uint64_t written = host.written();
    if (action == 'd') RC_ASSERT(host.DropObsolete(written) == host.checkpoint);
    RC_ASSERT(host.written() == written);
    const auto owns = [](const auto& record) { return std::holds_alternative<Checkpointing::Owning>(record); };
    RC_ASSERT(shared.use_count() == 1 + std::count_if(host.journal.begin(), host.journal.end(), owns));
  }
}

}  // namespace
}  // namespace core::host_test
