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
    static constexpr bool kBroadcast = true;
    int value{};
    bool operator==(const Hello&) const = default;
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
struct Heard final : Host::Sink {
  std::vector<std::string> lines;
  int syncs_wanted = 0;

  void Send(std::span<Effects::Sent> messages) override {
    for (const Effects::Sent& sent : messages)
      lines.push_back(Text(sent.to) + " " + Text(VariantOf<Puppet::Message>(sent.message)));
  }
  void Reply(std::span<Effects::Replied> replies) override {
    for (const auto& [to, reply] : replies) lines.push_back(Text(to) + " " + Text(reply.As<int>()));
  }
  void Announce(std::span<const Any> facts) override {
    for (const Any& fact : facts) lines.push_back(Text(VariantOf<Puppet::Fact>(fact)));
  }
  void ChangeTimers(std::span<const Effects::TimerChange> changes) override {
    for (const auto& [timer, after] : changes)
      lines.push_back((after ? "arm " : "cancel ") + Text(timer.value().As<int>()));
  }
  void WantSync() override { ++syncs_wanted; }
};

const NodeContext kContext;
const Puppet::Config kConfig;

using Lines = std::vector<std::string>;
const NodeId kOther{1};
const RequestId kRequest{ClientId{1}, 1};

class HostTest : public testing::Test {
 protected:
  void Commit(bool wait = true) { host_.Commit(effects_, heard_, mutation_, wait); }

  Host host_{std::make_unique<HeldNode<Puppet>>()};
  Effects effects_;
  Env<Puppet> env_{kContext, kConfig, effects_};
  Heard heard_;
  Mutation mutation_;
};

TEST_F(HostTest, OutputWaitsUntilEarlierWritesAreDurable) {
  env_.Write(Puppet::Stored{1});
  env_.Send(kOther, Puppet::Hello{1});
  env_.Reply(kRequest, 2);
  env_.Announce(Puppet::Happened{3});
  Commit();
  EXPECT_EQ(heard_.lines, Lines{});
  EXPECT_EQ(heard_.syncs_wanted, 1);
  host_.Synced(1, heard_);
  EXPECT_EQ(heard_.lines, (Lines{"Happened{3}", "n1 Hello{1}", "c1#1 2"}));
}

TEST_F(HostTest, OutputWithoutWritesIsReleasedImmediately) {
  env_.Send(kOther, Puppet::Hello{1});
  Commit();
  EXPECT_EQ(heard_.lines, Lines{"n1 Hello{1}"});
  EXPECT_EQ(heard_.syncs_wanted, 0);
}

// The output of a later step that writes nothing still depends on state that is not durable.
TEST_F(HostTest, OutputOfLaterStepsWaitsForAnUnsyncedStep) {
  env_.Write(Puppet::Stored{1});
  env_.Send(kOther, Puppet::Hello{1});
  Commit();
  env_.Send(kOther, Puppet::Hello{2});
  Commit();
  EXPECT_EQ(heard_.lines, Lines{});
  host_.Synced(1, heard_);
  EXPECT_EQ(heard_.lines, (Lines{"n1 Hello{1}", "n1 Hello{2}"}));
}

TEST_F(HostTest, ASyncReleasesOnlyTheOutputOfSyncedSteps) {
  for (const int i : {1, 2, 3}) {
    env_.Write(Puppet::Stored{i});
    env_.Send(kOther, Puppet::Hello{i});
    Commit();
  }
  host_.Synced(2, heard_);
  EXPECT_EQ(heard_.lines, (Lines{"n1 Hello{1}", "n1 Hello{2}"}));
  host_.Synced(3, heard_);
  EXPECT_EQ(heard_.lines.size(), 3u);
}

TEST_F(HostTest, UnsyncedSendsAndTimersDoNotWait) {
  env_.Write(Puppet::Stored{1});
  env_.Send(kOther, Puppet::Hello{1});
  env_.SendUnsynced(kOther, Puppet::Urgent{2});
  env_.Arm(7, {});
  env_.Cancel(8);
  Commit();
  EXPECT_EQ(heard_.lines, (Lines{"arm 7", "cancel 8", "n1 Urgent{2}"}));
}

TEST_F(HostTest, ACrashDropsHeldOutputAndUnsyncedRecords) {
  env_.Write(Puppet::Stored{1});
  Commit();
  host_.Synced(1, heard_);
  env_.Write(Puppet::Stored{2});
  env_.Send(kOther, Puppet::Hello{2});
  Commit();
  host_.Crash(host_.synced);
  host_.Recover();
  host_.Synced(1, heard_);
  EXPECT_EQ(heard_.lines, Lines{});
  EXPECT_EQ(NodeAs<Puppet>(*host_.node).stored, std::vector<int>{1});
}

TEST_F(HostTest, UnsyncedRecordsThatSurviveACrashBecomeDurable) {
  for (const int i : {1, 2, 3}) env_.Write(Puppet::Stored{i});
  Commit();
  host_.Crash(2);
  host_.Recover();
  EXPECT_EQ(NodeAs<Puppet>(*host_.node).stored, (std::vector<int>{1, 2}));
  env_.Send(kOther, Puppet::Hello{1});
  Commit();
  EXPECT_EQ(heard_.lines, Lines{"n1 Hello{1}"}) << "no unsynced record remains";
}

// Power fails between two records of one step. The later records are not written, and the step has no visible output.
TEST_F(HostTest, APowerFailureWithinAStepLeavesOnlyTheRecordsBeforeIt) {
  for (const int i : {1, 2, 3}) env_.Write(Puppet::Stored{i});
  env_.Send(kOther, Puppet::Hello{1});
  env_.SendUnsynced(kOther, Puppet::Urgent{1});
  host_.Append(effects_, 2);
  EXPECT_EQ(host_.journal.size(), 2u);
  EXPECT_EQ(heard_.lines, Lines{});
  EXPECT_EQ(heard_.syncs_wanted, 0);
  host_.Crash(2);
  host_.Recover();
  EXPECT_EQ(NodeAs<Puppet>(*host_.node).stored, (std::vector<int>{1, 2})) << "the disk kept both records";
}

TEST_F(HostTest, WithoutOutputCommitOutputIsReleasedImmediately) {
  env_.Write(Puppet::Stored{1});
  env_.Send(kOther, Puppet::Hello{1});
  Commit(false);
  EXPECT_EQ(heard_.lines, Lines{"n1 Hello{1}"});
  EXPECT_EQ(host_.synced, 0u) << "the record is still not durable";
}

// A busy node always has held output, since its next step writes before the last sync ends. Released output must still
// be freed, in every copy of the host too.
TEST_F(HostTest, ABusyNodeFreesReleasedOutput) {
  for (int i = 0; i < 10'000; ++i) {
    env_.Write(Puppet::Stored{i});
    env_.Send(kOther, Puppet::Hello{i});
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
  env_.Write(Puppet::Stored{1});
  env_.Send(kOther, Puppet::Hello{1});
  Commit();
  EXPECT_TRUE(host_.journal.empty());
  EXPECT_EQ(heard_.lines, Lines{"n1 Hello{1}"}) << "no output waits for the forgotten record";
  env_.Write(Puppet::Noted{1});
  Commit();
  EXPECT_EQ(host_.journal.size(), 1u) << "records of other types are written";
}

TEST_F(HostTest, AnEarlyMessageDoesNotWaitAndTheOthersDo) {
  mutation_.early_message = 0;
  env_.Write(Puppet::Stored{1});
  env_.Send(kOther, Puppet::Urgent{1});
  env_.Send(kOther, Puppet::Hello{2});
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
  Host host(std::make_unique<HeldNode<Puppet>>());
  Effects effects;
  Env<Puppet> env(kContext, kConfig, effects);
  Heard heard;
  std::vector<std::uint64_t> needs;  // for each message: the number of records that must be durable
  int sent = 0;
  for (int step = *rc::gen::inRange(0, 60); step > 0; --step) {
    if (*rc::gen::inRange(0, 3) == 0) {
      host.Synced(*rc::gen::inRange(host.synced, host.journal.size() + 1), heard);
    } else {
      for (int i = *rc::gen::inRange(0, 3); i > 0; --i) env.Write(Puppet::Stored{i});
      const std::uint64_t written = host.journal.size() + effects.written.size();
      for (int i = *rc::gen::inRange(0, 3); i > 0; --i) {
        env.Send(kOther, Puppet::Hello{sent++});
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

RC_GTEST_PROP(Host, HeldBroadcastsLeaveAsTheyWereSent, ()) {
  Host host(std::make_unique<HeldNode<Puppet>>());
  Effects effects;
  Env<Puppet> env(kContext, kConfig, effects);
  Heard heard;
  std::vector<Lines> sent{{}};  // up to each step
  for (int step = 1; step <= 8; ++step) {
    sent.push_back(sent.back());
    env.Write(Puppet::Stored{step});
    for (std::uint32_t to = 0; to < 40; to += *rc::gen::resize(100, rc::gen::inRange(1U, 3U))) {
      const int value = *rc::gen::resize(100, rc::gen::inRange(0, 3));
      const Puppet::Message message = value == 0 ? Puppet::Message(Puppet::Urgent{}) : Puppet::Hello{value};
      env.Send(NodeId{to}, message);
      sent.back().push_back(Texts(NodeId{to}, " ", message));
    }
    host.Commit(effects, heard, Mutation{}, true);
  }
  for (const std::uint64_t synced : {0, 3, 8}) {
    host.Synced(synced, heard);
    RC_ASSERT(heard.lines == sent[synced]);
    RC_ASSERT(host.held() == sent.back().size() - sent[synced].size());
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
  Host host(std::make_unique<HeldNode<Puppet>>());
  for (int step = 0; step < 100; ++step) {
    Effects effects;
    Env<Checkpointing> env(kContext, kConfig, effects);
    const char action = *rc::gen::element('p', 'o', 'c', 'x', 'd');
    for (int left = action == 'p' ? *rc::gen::inRange(1, 80) : 0; left > 0; --left) env.Write(Puppet::Stored{});
    if (action == 'o') env.Write(Checkpointing::Owning{shared});
    if (action == 'c') env.Write(Checkpointing::Checkpoint{});
    host.Append(effects, effects.written.size());
    if (action == 'x') host.Crash(*rc::gen::inRange(host.dropped, host.written() + 1));
    const std::uint64_t written = host.written();
    if (action == 'd') RC_ASSERT(host.DropObsolete(written) == host.checkpoint);
    RC_ASSERT(host.written() == written);
    const auto owns = [](const Any& record) { return record.If<Checkpointing::Owning>() != nullptr; };
    RC_ASSERT(shared.use_count() == 1 + std::count_if(host.journal.begin(), host.journal.end(), owns));
  }
}

}  // namespace
}  // namespace core::host_test
