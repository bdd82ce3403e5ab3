// The models of threads, signals, timers and pipes, without a process. An address is a pointer into the test.
#include "sim/programs/kernel/kernel.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <linux/futex.h>
#include <sys/epoll.h>
#include <sys/timerfd.h>

#include "sim/programs/kernel/processes.h"
#include "sim/programs/kernel/signals.h"
#include "tests/programs/kernel/lone_machine.h"

namespace sim::programs::kernel_test {
namespace {

using namespace std::chrono_literals;

struct KernelModel : testing::Test, Loader {
  std::unique_ptr<Cpu> Load(const Image& /*image*/) override { throw Errno{ENOEXEC}; }

  template <class... A>
  static Result Do(Thread& thread, int number, A... arguments) {
    thread.call.End();
    thread.call.Begin(number, {(std::uint64_t)arguments...});
    return thread.call.Attempt();
  }
  Result Again(Thread& thread) {
    kernel.timers.Advance(kernel);
    return thread.call.IsDue() ? thread.call.Attempt() : kBlocks;
  }

  PlainHardware hardware;
  Kernel kernel{PlanToRun({}), hardware, *this};
  Thread& a = AddProcess(kernel);
  Thread& b = AddProcess(kernel);
  Thread& c = AddProcess(kernel);
};

TEST_F(KernelModel, AFutexWakesItsOldestWaiterInTheSameAddressSpace) {
  int word = 0;
  EXPECT_EQ(Do(b, SYS_futex, &word, FUTEX_WAIT, 0), kBlocks);
  EXPECT_EQ(Do(a, SYS_futex, &word, FUTEX_WAIT, 0), kBlocks);
  EXPECT_EQ(Do(c, SYS_futex, &word, FUTEX_WAKE, 1), 1);
  EXPECT_EQ(Again(a), kBlocks);
  EXPECT_EQ(Again(b), 0);
  ++c.process.address_space;
  EXPECT_EQ(Do(c, SYS_futex, &word, FUTEX_WAKE, 1), 0);
}

TEST_F(KernelModel, AStepOfTheWallClockEndsOnlyAbsoluteWaits) {
  const itimerspec minute{{}, {60, 0}};
  std::uint64_t count = 0;
  Do(a, SYS_clock_nanosleep, CLOCK_REALTIME, TIMER_ABSTIME, &minute.it_value);
  Do(b, SYS_clock_nanosleep, CLOCK_REALTIME, 0, &minute.it_value);
  Do(c, SYS_timerfd_settime, Do(c, SYS_timerfd_create, CLOCK_REALTIME), TFD_TIMER_ABSTIME, &minute);
  EXPECT_EQ(Do(c, SYS_read, 0, &count, 8), kBlocks);
  kernel.context.wall_offset += 1h;
  EXPECT_EQ(Again(a), 0);
  EXPECT_EQ(Again(b), kBlocks);
  EXPECT_EQ(Again(c), 8);
}

TEST_F(KernelModel, AnAlarmInterruptsASleepAndLeavesTheRest) {
  timespec time{10, 0};
  Do(a, SYS_alarm, 3);
  Do(a, SYS_nanosleep, &time, &time);
  kernel.context.now = kernel.timers.Advance(kernel);
  EXPECT_EQ(Again(a), -EINTR);
  EXPECT_EQ(time.tv_sec, 7);
  DeliverSignals(a);
  EXPECT_EQ(a.process.status, SIGALRM);
}

TEST_F(KernelModel, AKilledWriterHangsUpItsPipeOnce) {
  int ends[2];
  Do(a, SYS_pipe, ends);
  b.process.descriptors = a.process.descriptors;
  Do(a, SYS_close, ends[1]);
  const Result epoll = Do(a, SYS_epoll_create1);
  epoll_event event{EPOLLIN | EPOLLET, {}};
  Do(a, SYS_epoll_ctl, epoll, EPOLL_CTL_ADD, ends[0], &event);
  EXPECT_EQ(Do(a, SYS_epoll_wait, epoll, &event, 1, -1), kBlocks);
  Do(c, SYS_kill, b.id, SIGKILL);
  EXPECT_EQ(Again(a), 1);
  EXPECT_EQ(+event.events, EPOLLHUP);
  EXPECT_EQ(Do(a, SYS_epoll_wait, epoll, &event, 1, 0), 0);
}

TEST_F(KernelModel, AfterAHundredEmptyPollsEachLastsUntilATickOrAnEvent) {
  std::uint64_t count = 1;
  pollfd counter{static_cast<int>(Do(a, SYS_eventfd2, 0, O_NONBLOCK)), POLLIN, 0};
  b.process.descriptors = a.process.descriptors;
  for (int i = 0; i < 100; ++i) {
    ASSERT_EQ(Do(a, SYS_poll, &counter, 1, 0), 0);
    ASSERT_EQ(Do(a, SYS_read, counter.fd, &count, 8), -EAGAIN);
  }
  EXPECT_EQ(Do(a, SYS_poll, &counter, 1, 0), kBlocks);
  Do(b, SYS_kill, a.id, SIGUSR1);
  EXPECT_EQ(Again(a), kBlocks);
  kernel.context.now += 1ms;
  EXPECT_EQ(Again(a), 0);
  EXPECT_EQ(Do(a, SYS_poll, &counter, 1, 0), kBlocks);
  Do(b, SYS_write, counter.fd, &count, 8);
  EXPECT_EQ(Again(a), 1);
  EXPECT_EQ(Do(a, SYS_poll), 0);
}

TEST_F(KernelModel, EmptyPollsBetweenOtherWorkNeverWait) {
  const std::uint64_t one = 1;
  const Result counter = Do(a, SYS_eventfd2);
  for (int i = 0; i < 300; ++i) {
    ASSERT_EQ(Do(a, SYS_poll), 0);
    Do(a, SYS_write, counter, &one, 8);
  }
}

TEST_F(KernelModel, OnlyListedCallsFailWithEnosys) {
  EXPECT_EQ(Do(a, SYS_io_uring_setup), -ENOSYS);
  EXPECT_THROW(Do(a, SYS_vmsplice), Unsupported);
  EXPECT_THROW(Do(a, -1), Unsupported);
  EXPECT_THROW(Do(a, SYS_clone, CLONE_NEWNET), Unsupported);
}

}  // namespace
}  // namespace sim::programs::kernel_test
