// Timers: alarms, POSIX timers and timer descriptors.
#pragma once

#include <csignal>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "sim/programs/kernel/call.h"

namespace sim::programs {

struct Countdown {
  // On the monotonic clock. An absolute time on the wall clock moves when that clock steps (timer_settime(2)).
  [[nodiscard]] Duration Deadline(const Context& context) const {
    return due != kNever && follows_wall ? due - context.wall_offset : due;
  }
  // The number of expirations since the last call.
  std::uint64_t Expire(const Context& context);

  Duration due = kNever;
  Duration interval{};
  bool follows_wall = false;
};

struct SignalTimer {
  Countdown countdown{};
  int clock = 0;
  int signal = SIGALRM;  // 0: none
  int thread = 0;        // 0: any
  sigval value{};
  int overruns = 0;
  int counted = 0;  // for a clock of processor time: the thread or process that uses it
};

class TimerFile;

struct Timers {
  // The ids of setitimer: ITIMER_REAL has this one, and the other two follow.
  static constexpr int kAlarm = -3;

  // Fires those that are due. Returns the next deadline.
  Duration Advance(Kernel& kernel);
  void WallClockStepped();
  // Removes the timers of a process, from this id on.
  void Remove(int process, int first_id);

  std::map<std::pair<int, int>, SignalTimer> by_id;  // by process and timer
  std::vector<TimerFile*> files;
};

void AddTimerCalls(CallTable& table);

}  // namespace sim::programs
