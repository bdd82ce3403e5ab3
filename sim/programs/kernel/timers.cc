#include "sim/programs/kernel/timers.h"

#include <fcntl.h>
#include <sys/time.h>
#include <sys/timerfd.h>

#include <climits>

#include "sim/programs/kernel/kernel.h"
#include "sim/programs/kernel/processes.h"
#include "sim/programs/kernel/signals.h"

namespace sim::programs {

// timerfd_create(2).
class TimerFile final : public File {
 public:
  TimerFile(Kernel& kernel, int of_clock, int open_flags)
      : File(kernel.context, open_flags), clock(of_clock), timers_(kernel.timers) {
    timers_.files.push_back(this);
  }
  ~TimerFile() override { std::erase(timers_.files, this); }

  Result Read(Call& call, const Buffers& buffers) override {
    if (buffers.size() < sizeof expirations) return -EINVAL;
    if (std::exchange(cancelled, false)) return -ECANCELED;
    const std::uint64_t count = std::exchange(expirations, 0) + countdown.Expire(context);
    if (count == 0) return call.Await(*this, POLLIN);
    buffers.Write(0, {reinterpret_cast<const char*>(&count), sizeof count});
    return sizeof count;
  }
  [[nodiscard]] std::uint32_t Poll() const override { return expirations > 0 || cancelled ? POLLIN : 0; }
  [[nodiscard]] std::string Name() const override { return "anon_inode:[timerfd]"; }

  int clock;
  Countdown countdown;
  std::uint64_t expirations = 0;
  bool cancels_on_step = false;
  bool cancelled = false;

 private:
  Timers& timers_;
};

namespace {

constexpr int kMostTimers = 4096;  // of a process

Duration TimeLeft(Countdown countdown, const Context& context) {
  countdown.Expire(context);
  return countdown.due == kNever ? Duration{} : countdown.Deadline(context) - context.now;
}

// A value of zero disarms a timer.
Countdown CountdownFrom(Duration start, Duration value, Duration interval) {
  return {value == Duration{} ? kNever : start + value, interval};
}

Result PutSetting(Call& call, Address address, const Countdown& countdown, const Context& time) {
  call.memory().PutTimespec(address, countdown.interval);
  call.memory().PutTimespec(address + sizeof(timespec), TimeLeft(countdown, time));
  return 0;
}

// timer_settime and timerfd_settime have the same arguments.
Result ChangeSetting(Call& call, int clock, Countdown& countdown, const Context& time) {
  const Duration interval = call.memory().GetTimespec(call[2]);
  const Duration value = call.memory().GetTimespec(call[2] + sizeof(timespec));
  if (call[3] != 0) PutSetting(call, call[3], countdown, time);
  const bool is_absolute = (call[1] & TIMER_ABSTIME) != 0;
  countdown = CountdownFrom(is_absolute ? Duration{} : time.now, value, interval);
  countdown.follows_wall = is_absolute && clock == CLOCK_REALTIME;
  return 0;
}

// The context as the timer sees it. For a timer of processor time, `now` is the time that was used.
Context TimeOf(Kernel& kernel, const SignalTimer& timer) {
  Context time = kernel.context;
  if (timer.counted == 0) return time;
  const Thread* const thread = FindThread(kernel, timer.counted);
  const Process* const process = FindProcess(kernel, timer.counted);
  time.now = {};
  if (timer.clock == CLOCK_THREAD_CPUTIME_ID && thread != nullptr) time.now = thread->used;
  if (timer.clock == CLOCK_PROCESS_CPUTIME_ID && process != nullptr) time.now = process->used;
  return time;
}

bool IsTimerClock(int clock) { return clock == CLOCK_REALTIME || clock == CLOCK_MONOTONIC || clock == CLOCK_BOOTTIME; }

// --- alarms ----------------------------------------------------------------------------

Countdown& AlarmOf(Call& call) { return call.kernel.timers.by_id[{call.process.id, Timers::kAlarm}].countdown; }

Result SetAlarm(Call& call) {
  using std::chrono::seconds;
  const Duration left = TimeLeft(AlarmOf(call), call.context);
  AlarmOf(call) = CountdownFrom(call.context.now, seconds(static_cast<std::uint32_t>(call[0])), {});
  return left == Duration{} ? 0 : std::max(std::chrono::round<seconds>(left), seconds(1)).count();
}

SignalTimer& IntervalTimerOf(Call& call) {
  if (call.Int(0) < ITIMER_REAL || call.Int(0) > ITIMER_PROF) throw Errno{EINVAL};
  SignalTimer& timer = call.kernel.timers.by_id[{call.process.id, Timers::kAlarm + call.Int(0)}];
  if (call.Int(0) == ITIMER_REAL) return timer;
  timer.clock = CLOCK_PROCESS_CPUTIME_ID;
  timer.counted = call.process.id;
  timer.signal = call.Int(0) == ITIMER_PROF ? SIGPROF : SIGVTALRM;
  return timer;
}

Result GetIntervalTimer(Call& call, Address address) {
  const SignalTimer& timer = IntervalTimerOf(call);
  if (address == 0) return 0;
  call.memory().PutTimeval(address, timer.countdown.interval);
  call.memory().PutTimeval(address + sizeof(timeval), TimeLeft(timer.countdown, TimeOf(call.kernel, timer)));
  return 0;
}

Result SetIntervalTimer(Call& call) {
  const Duration interval = call[1] == 0 ? Duration{} : call.memory().GetTimeval(call[1]);
  const Duration value = call[1] == 0 ? Duration{} : call.memory().GetTimeval(call[1] + sizeof(timeval));
  GetIntervalTimer(call, call[2]);
  SignalTimer& timer = IntervalTimerOf(call);
  timer.countdown = CountdownFrom(TimeOf(call.kernel, timer).now, value, interval);
  return 0;
}

// --- POSIX timers ----------------------------------------------------------------------

Result CreateTimer(Call& call) {
  SignalTimer timer{.clock = call.Int(0)};
  if (timer.clock > CLOCK_TAI) return -EINVAL;
  if (timer.clock < 0) {  // it holds the number of a thread or process (include/linux/posix-timers.h)
    timer.counted = ~(timer.clock >> 3);
    timer.clock = (timer.clock & 4) != 0 ? CLOCK_THREAD_CPUTIME_ID : CLOCK_PROCESS_CPUTIME_ID;
  }
  if (timer.counted == 0 && timer.clock == CLOCK_THREAD_CPUTIME_ID) timer.counted = call.thread.id;
  if (timer.counted == 0 && timer.clock == CLOCK_PROCESS_CPUTIME_ID) timer.counted = call.process.id;
  if (timer.counted == 0 && !IsTimerClock(timer.clock)) call.Refuse("clock " + std::to_string(timer.clock));
  int id = 0;
  while (call.kernel.timers.by_id.contains({call.process.id, id})) ++id;
  if (id == kMostTimers) return -EAGAIN;
  timer.value.sival_ptr = std::bit_cast<void*>(Result{id});
  if (call[1] != 0) {
    const auto event = call.memory().Get<sigevent>(call[1]);
    if (event.sigev_notify != SIGEV_NONE && !IsSignal(event.sigev_signo)) return -EINVAL;
    timer.signal = event.sigev_notify == SIGEV_NONE ? 0 : event.sigev_signo;
    timer.thread = event.sigev_notify == SIGEV_THREAD_ID ? event._sigev_un._tid : 0;
    timer.value = event.sigev_value;
  }
  call.memory().Put(call[2], id);
  call.kernel.timers.by_id[{call.process.id, id}] = timer;
  return 0;
}

SignalTimer& TimerOf(Call& call) {
  const auto found = call.kernel.timers.by_id.find({call.process.id, call.Int(0)});
  if (call.Int(0) < 0 || found == call.kernel.timers.by_id.end()) throw Errno{EINVAL};
  return found->second;
}

Result DeleteTimer(Call& call) {
  TimerOf(call);
  call.kernel.timers.by_id.erase({call.process.id, call.Int(0)});
  return 0;
}

// A timer has at most one pending signal, and counts further expirations as overruns (timer_getoverrun(2)).
void FireTimer(Kernel& kernel, Process& process, int id, SignalTimer& timer) {
  const std::uint64_t count = timer.countdown.Expire(TimeOf(kernel, timer));
  if (id < 0) return SendSignal(process, SignalInfo(timer.signal, SI_KERNEL, 0));
  Thread* thread = FindThread(kernel, timer.thread);
  if (timer.signal == 0 || (timer.thread != 0 && thread == nullptr)) return;
  const auto capped = [](std::uint64_t overruns) {
    return static_cast<int>(std::min<std::uint64_t>(overruns, INT_MAX));
  };
  for (siginfo_t& pending : thread != nullptr ? thread->pending : process.pending) {
    if (pending.si_code != SI_TIMER || pending.si_timerid != id) continue;
    pending.si_overrun = timer.overruns = capped(timer.overruns + count);
    return;
  }
  siginfo_t info = SignalInfo(timer.signal, SI_TIMER, 0);
  info.si_timerid = id;
  info.si_overrun = timer.overruns = capped(count - 1);
  info.si_value = timer.value;
  thread != nullptr ? SendSignal(*thread, info) : SendSignal(process, info);
}

// --- timer descriptors -------------------------------------------------------------------

Result CreateTimerFile(Call& call) {
  const int flags = call.Int(1);
  if (!IsTimerClock(call.Int(0)) || (flags & ~(O_NONBLOCK | O_CLOEXEC)) != 0) return -EINVAL;
  return call.process.Install(std::make_shared<TimerFile>(call.kernel, call.Int(0), O_RDWR | (flags & O_NONBLOCK)),
                              flags);
}

TimerFile& TimerFileOf(Call& call) {
  if (auto* file = dynamic_cast<TimerFile*>(&call.FileAt(0))) return *file;
  throw Errno{EINVAL};
}

Result SetTimerFile(Call& call) {
  if ((call.Int(1) & ~(TFD_TIMER_ABSTIME | TFD_TIMER_CANCEL_ON_SET)) != 0) return -EINVAL;
  TimerFile& file = TimerFileOf(call);
  ChangeSetting(call, file.clock, file.countdown, call.context);
  file.expirations = 0;
  file.cancelled = false;
  file.cancels_on_step = file.countdown.follows_wall && (call.Int(1) & TFD_TIMER_CANCEL_ON_SET) != 0;
  return 0;
}

}  // namespace

std::uint64_t Countdown::Expire(const Context& context) {
  if (context.now < Deadline(context)) return 0;
  const std::int64_t count = interval == Duration{} ? 1 : 1 + (context.now - Deadline(context)) / interval;
  due = interval == Duration{} ? kNever : due + count * interval;
  return static_cast<std::uint64_t>(count);
}

Duration Timers::Advance(Kernel& kernel) {
  const Context& context = kernel.context;
  const auto is_due = [&](const auto& entry) {
    const SignalTimer& timer = entry.second;
    return timer.countdown.Deadline(context) <= (timer.counted == 0 ? context.now : TimeOf(kernel, timer).now);
  };
  // A signal may end its process and remove timers, so each search starts anew.
  for (auto due = std::ranges::find_if(by_id, is_due); due != by_id.end(); due = std::ranges::find_if(by_id, is_due))
    FireTimer(kernel, *FindProcess(kernel, due->first.first), due->first.second, due->second);
  Duration next = kNever;
  for (const auto& [id, timer] : by_id) {
    if (timer.counted == 0) next = std::min(next, timer.countdown.Deadline(context));
  }
  for (TimerFile* file : files) {
    if (file->expirations > 0) continue;  // the next read counts the later ones
    file->expirations = file->countdown.Expire(context);
    if (file->expirations > 0) file->Notify(POLLIN);
    next = std::min(next, file->countdown.Deadline(context));
  }
  return next;
}

void Timers::WallClockStepped() {
  for (TimerFile* file : files) {
    if (!file->cancels_on_step) continue;
    file->cancelled = true;
    file->Notify(POLLIN);
  }
}

void Timers::Remove(int process, int first_id) {
  by_id.erase(by_id.lower_bound({process, first_id}), by_id.upper_bound({process, kMostTimers}));
}

void AddTimerCalls(CallTable& table) {
  table[SYS_alarm] = SetAlarm;
  table[SYS_setitimer] = SetIntervalTimer;
  table[SYS_getitimer] = [](Call& c) { return GetIntervalTimer(c, c[1]); };
  table[SYS_timer_create] = CreateTimer;
  table[SYS_timer_delete] = DeleteTimer;
  table[SYS_timer_settime] = [](Call& c) {
    return ChangeSetting(c, TimerOf(c).clock, TimerOf(c).countdown, TimeOf(c.kernel, TimerOf(c)));
  };
  table[SYS_timer_gettime] = [](Call& c) {
    return PutSetting(c, c[1], TimerOf(c).countdown, TimeOf(c.kernel, TimerOf(c)));
  };
  table[SYS_timer_getoverrun] = [](Call& c) -> Result { return TimerOf(c).overruns; };
  table[SYS_timerfd_create] = CreateTimerFile;
  table[SYS_timerfd_settime] = SetTimerFile;
  table[SYS_timerfd_gettime] = [](Call& c) { return PutSetting(c, c[1], TimerFileOf(c).countdown, c.context); };
}

}  // namespace sim::programs
