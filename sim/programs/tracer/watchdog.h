// Watchdog: stops a thread that computes for too long without a system call.
//
// Real time may end a run, but must never change its course. So the thread is not preempted: its run is unsupported.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <thread>

namespace sim::programs {

class Watchdog {
 public:
  static constexpr std::chrono::seconds kLimit{5};  // of processor time, so a busy machine makes no difference

  Watchdog() : thread_(&Watchdog::Patrol, this) {}
  ~Watchdog();

  // This real thread runs from now on. It gets SIGSTOP when it reaches the limit.
  void Watch(pid_t process, pid_t thread);
  void Release() { Watch(0, 0); }
  bool Expired();

 private:
  void Patrol();

  std::mutex mutex_;
  std::condition_variable ending_;
  bool ends_ = false;
  bool expired_ = false;
  pid_t process_ = 0;  // 0: none runs
  pid_t running_ = 0;
  std::uint64_t turns_ = 0;
  std::thread thread_;
};

}  // namespace sim::programs
