// Finite work that advances in the closing phase is slow. Work that only repeats is a livelock, and a violation.
#include <cstdint>
#include <memory>
#include <string_view>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "invariants/invariant.h"

namespace invariants::slow_work_test {
namespace {

using testing::HasSubstr;

class SlowWork : public testing::Test {
 protected:
  Story Begin(std::string_view name) {
    monitor_ = Find(name)->make();
    return Story(*monitor_);
  }
  void ExpectSlow(Story& story) {
    story.AtEnd();
    EXPECT_EQ(monitor_->violation, "");
    EXPECT_THAT(monitor_->undecided, HasSubstr("still shrinks"));
    EXPECT_EQ(monitor_->work, core::Details::Work::kShrinking);
  }
  void ExpectStuck(Story& story) {
    story.AtEnd();
    EXPECT_NE(monitor_->violation, "");
    EXPECT_EQ(monitor_->work, core::Details::Work::kStalled);
  }

  // The change is entry 10. The node applies one more entry in the closing phase.
  Story Change(std::uint64_t applied) {
    Story story = Begin("membership-settles");
    story(0, facts::MembershipAdopted{{10}, {0b111, 0b011, 0b100, 0}});
    story(0, facts::EntryApplied{{applied}, {1}, {}});
    story(0, facts::InCore{});
    story(0, facts::Closing{});
    story(0, facts::EntryApplied{{applied + 1}, {1}, {}});
    return story;
  }

  // The client's last request of the storm has the number 7.
  Story Wait(std::uint64_t executed) {
    Story story = Begin("progress");
    story(5, facts::Invoked{.request = {core::ClientId{0}, 7}});
    story(0, facts::InCore{});
    story(5, facts::Invoked{.request = {core::ClientId{0}, 8}});
    story(5, facts::ProbeSent{});
    story(0, facts::Closing{});
    story(0, facts::CommandExecuted{{core::ClientId{0}, executed}, {1}});
    return story;
  }

  // n1 lacks the span 1, and has received the span 2 before the closing phase.
  Story Transfer(std::string_view name, std::uint64_t carried) {
    Story story = Begin(name);
    story(6, facts::SpanEmitted{{1, 1}, {0, 1}, 1, 0});
    story(0, facts::EntryApplied{{1}, {1}, {}});
    story(0, facts::SpanStored{{1, 1}, {0, 1}, 1, 0});
    story(0, facts::SpanAcknowledged{{1, 1}});
    story(6, facts::SpanConfirmed{{1, 1}});
    for (const std::uint32_t node : {0U, 1U}) story(node, facts::InCore{});
    story(1, facts::SpanCarried{{2, 2}});
    story(0, facts::Closing{});
    story(1, facts::SpanCarried{{carried, carried}});
    return story;
  }

 private:
  std::unique_ptr<Monitor> monitor_;
};

TEST_F(SlowWork, OnlyEntriesBeforeAChangeOfMembersAreProgress) {
  Story backlog = Change(4);
  ExpectSlow(backlog);
  Story livelock = Change(10);
  ExpectStuck(livelock);
}

TEST_F(SlowWork, OnlyRequestsOfTheStormAreProgress) {
  Story backlog = Wait(7);
  ExpectSlow(backlog);
  Story livelock = Wait(8);
  ExpectStuck(livelock);
}

TEST_F(SlowWork, ATransferThatStartsOverIsNoProgress) {
  for (const char* name : {"core-convergence", "trace-completeness"}) {
    SCOPED_TRACE(name);
    Story next_chunk = Transfer(name, 1);
    ExpectSlow(next_chunk);
    Story same_chunk = Transfer(name, 2);
    ExpectStuck(same_chunk);
  }
}

}  // namespace
}  // namespace invariants::slow_work_test
