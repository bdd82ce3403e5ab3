// Reading clocks, and sleeping. Most readings never get here, because the vDSO answers them.
#include <sys/times.h>
#include <sys/timex.h>

#include <cstddef>
#include <cstring>
#include <ctime>

#include "sim/programs/kernel/calls.h"
#include "sim/programs/kernel/kernel.h"
#include "sim/programs/kernel/processes.h"

namespace sim::programs::clock_calls {
namespace {

constexpr Duration kClockTick = std::chrono::milliseconds(10);  // _SC_CLK_TCK

bool IsWall(int clock) { return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI; }

// A negative id holds the number of a thread or process (include/linux/posix-timers.h).
Duration ProcessorTime(Call& call, int clock) {
  const int id = ~(clock >> 3);
  const Thread* thread = id == 0 ? &call.thread : FindThread(call.kernel, id);
  if (thread == nullptr) throw Errno{EINVAL};
  return (clock & 4) != 0 ? thread->used : thread->process.used;
}

Duration Reading(Call& call, int clock) {
  if (clock < 0) return ProcessorTime(call, clock);
  if (IsWall(clock)) return call.context.wall();
  if (clock == CLOCK_PROCESS_CPUTIME_ID) return call.process.used;
  if (clock == CLOCK_THREAD_CPUTIME_ID) return call.thread.used;
  if (clock > CLOCK_BOOTTIME) throw Errno{EINVAL};
  return call.context.now;
}

Result GetTime(Call& call) {
  call.memory().PutTimespec(call[1], Reading(call, call.Int(0)));
  return 0;
}

Result GetResolution(Call& call) {
  Reading(call, call.Int(0));
  if (call[1] != 0) call.memory().PutTimespec(call[1], Duration(1));
  return 0;
}

Result GetTimeOfDay(Call& call) {
  if (call[0] != 0) call.memory().PutTimeval(call[0], call.context.wall());
  if (call[1] != 0) call.memory().Put<std::uint64_t>(call[1], 0);
  return 0;
}

Result GetSeconds(Call& call) {
  const Result seconds = call.context.wall() / std::chrono::seconds(1);
  if (call[0] != 0) call.memory().Put(call[0], seconds);
  return seconds;
}

Result GetTicks(Call& call) {
  if (call[0] != 0) call.memory().Put(call[0], tms{call.process.used / kClockTick, 0, 0, 0});
  return call.context.now / kClockTick;
}

Result GetUsage(Call& call) {
  const int whose = call.Int(0);
  if (whose != RUSAGE_SELF && whose != RUSAGE_THREAD && whose != RUSAGE_CHILDREN) return -EINVAL;
  call.memory().Put(call[1], rusage{});
  if (whose != RUSAGE_CHILDREN)
    call.memory().PutTimeval(call[1], whose == RUSAGE_SELF ? call.process.used : call.thread.used);
  return 0;
}

Result SleepFor(Call& call, Address length, Address remaining) {
  if (!call.retried) call.SetTimeout(call.memory().GetTimespec(length));
  const Result result = call.timed_out() ? 0 : call.Block(OnSignal::kFail);
  if (result == -EINTR && remaining != 0) call.memory().PutTimespec(remaining, call.remaining());
  return result;
}

Result SleepOnClock(Call& call) {
  const int clock = call.Int(0);
  const Duration now = Reading(call, clock);
  if (clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID) call.Refuse("a clock of processor time");
  if (clock >= CLOCK_THREAD_CPUTIME_ID && clock <= CLOCK_MONOTONIC_COARSE) return -EOPNOTSUPP;
  if ((call[1] & TIMER_ABSTIME) == 0) return SleepFor(call, call[2], call[3]);
  if (!call.retried) {
    const Duration until = call.memory().GetTimespec(call[2]);
    IsWall(clock) ? call.SetWallDeadline(until) : call.SetTimeout(until - now);
  }
  return call.timed_out() ? 0 : call.Block(OnSignal::kFail);
}

// The scheduler draws the next thread. Now and then the caller waits for a tick, so time passes for a loop that yields.
Result Yield(Call& call) {
  constexpr std::uint64_t kYieldsPerTick = 32;
  if (!call.retried && !call.context.settings.quirks.every_yield_waits && ++call.thread.yields % kYieldsPerTick != 0)
    return 0;
  call.SetTimeout(Duration(1));
  return call.timed_out() ? 0 : call.Block(OnSignal::kKeepWaiting);
}

// adjtimex(2). The clock claims to be synchronised, as it does on a machine whose time server is wrong.
Result AdjustClock(Call& call, Address address) {
  constexpr long kErrorMicroseconds = 16'000, kTickMicroseconds = 10'000, kTolerance = 500 << 16;
  const unsigned modes = call.memory().Get<timex>(address).modes;
  if (modes != 0 && modes != ADJ_OFFSET_SS_READ) return -EPERM;
  timex state;
  std::memset(&state, 0, sizeof state);
  state.modes = modes;
  state.maxerror = state.esterror = kErrorMicroseconds;
  state.precision = 1;
  state.tolerance = kTolerance;
  state.tick = kTickMicroseconds;
  call.memory().Put(address, state);
  call.memory().PutTimeval(address + offsetof(timex, time), call.context.wall());
  return TIME_OK;
}

}  // namespace
}  // namespace sim::programs::clock_calls

void sim::programs::AddClockCalls(CallTable& table) {
  using namespace clock_calls;
  table[SYS_clock_gettime] = GetTime;
  table[SYS_clock_getres] = GetResolution;
  table[SYS_gettimeofday] = GetTimeOfDay;
  table[SYS_time] = GetSeconds;
  table[SYS_times] = GetTicks;
  table[SYS_getrusage] = GetUsage;
  table[SYS_nanosleep] = [](Call& c) { return SleepFor(c, c[0], c[1]); };
  table[SYS_clock_nanosleep] = SleepOnClock;
  table[SYS_sched_yield] = Yield;
  table[SYS_adjtimex] = [](Call& c) { return AdjustClock(c, c[0]); };
  table[SYS_clock_adjtime] = [](Call& c) { return c.Int(0) == CLOCK_REALTIME ? AdjustClock(c, c[1]) : -EOPNOTSUPP; };
}
