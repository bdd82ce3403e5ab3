// Watchdog: stops a thread that computes for too long without a system call.
//
// Real time may end a run, but must never change its course. So the thread is not preempted. The tracer looks whether
// it spins (spins.cc), ever more seldom and ever more closely. At the limit, its run is unsupported.
#pragma once

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <thread>

#include "sim/programs/tracer/real_thread.h"

namespace sim::programs {

class Watchdog {
 public:
  static constexpr std::chrono::seconds kLimit{5};  // of processor time, so a busy machine makes no difference

  Watchdog() : thread_(&Watchdog::Patrol, this) {}
  ~Watchdog();

  // This real thread runs from now on. It gets its signal for each look, and at the limit.
  void Watch(WatchedThread thread);
  void Release() { Watch({}); }
  bool Expired();
  // The single steps that the present look may take. They cost a small part of the time that the thread has used.
  std::size_t StepsOfLook();
  // A program that has spun once will probably do so again.
  void NoteSpin(std::size_t steps) { longest_spin_ = std::max(longest_spin_, steps); }

 private:
  void Patrol();

  std::mutex mutex_;
  std::condition_variable ending_;
  bool ends_ = false;
  std::chrono::nanoseconds used_{};  // at the last signal of this turn
  std::size_t longest_spin_ = 0;
  WatchedThread running_;  // without a process: none
  std::uint64_t turns_ = 0;
  std::thread thread_;
};

}  // namespace sim::programs
