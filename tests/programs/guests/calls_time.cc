// Clocks, sleeps and timers. Only lower bounds are printed, because the real machine may be busy.
#include <sys/timerfd.h>

#include <ctime>

#include "tests/programs/guests/tasks.h"

namespace {

long Microseconds(clockid_t clock = CLOCK_MONOTONIC) {
  timespec now{};
  return clock_gettime(clock, &now) < 0 ? -1 : now.tv_sec * 1'000'000 + now.tv_nsec / 1000;
}

void Clocks() {
  SAY(Microseconds(99));
  SAY(syscall(SYS_clock_gettime, CLOCK_REALTIME, 8));
  for (clockid_t clock = CLOCK_REALTIME; clock <= CLOCK_BOOTTIME; ++clock) {
    const long start = Microseconds(clock);
    while (Microseconds(clock) < start + 100) {
    }
    SAY(clock_getres(clock, nullptr));
  }
  const auto ticks = __builtin_ia32_rdtsc();
  const long start = Microseconds();
  SAY(usleep(3000));
  SAY(Microseconds() - start >= 3000);
  SAY(__builtin_ia32_rdtsc() > ticks);
  const long end = Microseconds(CLOCK_REALTIME) + 2000;
  timespec time{end / 1'000'000, end % 1'000'000 * 1000};
  SAY(clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &time, nullptr));
  SAY(Microseconds(CLOCK_REALTIME) >= end);
  SAY(clock_nanosleep(CLOCK_MONOTONIC_RAW, 0, &time, nullptr));
  time.tv_nsec = 1'000'000'000;
  SAY(nanosleep(&time, nullptr));
}

void SignalTimers() {
  SAY(alarm(1000));
  SAY(alarm(0) > 900);
  SAY(StatusOf(Child([] { ualarm(1000, 0), pause(); })));
  const sigset_t set = Mask(SIG_BLOCK, SIGUSR1);
  sigevent event{{42}, SIGUSR1, SIGEV_SIGNAL, {}};
  timer_t timer{};
  itimerspec setting{{0, 1'000'000}, {0, 1'000'000}};
  SAY(timer_create(99, &event, &timer));
  SAY(timer_create(CLOCK_MONOTONIC, &event, &timer));
  SAY(timer_settime(timer, 0, &setting, nullptr));
  usleep(5000);
  SAY(sigwaitinfo(&set, &last_signal));
  SAY(last_signal.si_int);
  SAY(timer_getoverrun(timer) >= 3);
  SAY(timer_delete(timer));
  SAY(timer_gettime(timer, &setting));
}

void TimerFiles() {
  SAY(timerfd_create(99, 0));
  const int timer = timerfd_create(CLOCK_MONOTONIC, 0);
  itimerspec setting{{0, 1'000'000}, {0, 1'000'000}};
  long count = 0;
  SAY(read(timerfd_create(CLOCK_REALTIME, TFD_NONBLOCK), &count, sizeof count));
  SAY(timerfd_settime(1, 0, &setting, nullptr));
  SAY(timerfd_settime(timer, 0, &setting, nullptr));
  SAY(read(timer, &count, 4));
  SAY(read(timer, &count, sizeof count));
  usleep(5000);
  SAY(read(timer, &count, sizeof count));
  SAY(count >= 4);
  const itimerspec past{{}, {0, 1}};
  SAY(timerfd_settime(timer, TFD_TIMER_ABSTIME, &past, &setting));
  SAY(setting.it_interval.tv_nsec);
  SAY(read(timer, &count, sizeof count));
  SAY(count);
}

}  // namespace

int main() {
  Clocks();
  SignalTimers();
  TimerFiles();
}
