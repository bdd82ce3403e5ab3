#include "sim/programs/tracer/watchdog.h"

#include <csignal>
#include <ctime>
#include <utility>

namespace sim::programs {

Watchdog::~Watchdog() {
  {
    const std::lock_guard lock(mutex_);
    ends_ = true;
  }
  ending_.notify_one();
  thread_.join();
}

void Watchdog::Watch(WatchedThread thread) {
  const std::lock_guard lock(mutex_);
  running_ = thread;
  used_ = {};
  ++turns_;
}

bool Watchdog::Expired() {
  const std::lock_guard lock(mutex_);
  return used_ >= kLimit;
}

std::size_t Watchdog::StepsOfLook() {
  constexpr std::chrono::microseconds kTimeForAStep{200};
  const std::lock_guard lock(mutex_);
  return used_.count() == 0 ? 0 : longest_spin_ + static_cast<std::size_t>(used_ / kTimeForAStep);
}

void Watchdog::Patrol() {
  constexpr std::chrono::milliseconds kPeriod{4};
  constexpr int kGrowth = 3;
  std::unique_lock lock(mutex_);
  std::uint64_t turn = 0;
  std::chrono::nanoseconds used_before{};
  while (!ending_.wait_for(lock, kPeriod, [this] { return ends_; })) {
    clockid_t clock{};
    timespec time{};
    const pid_t process = running_.process;
    if (process == 0 || clock_getcpuclockid(process, &clock) != 0 || clock_gettime(clock, &time) != 0) continue;
    const auto used = std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
    if (std::exchange(turn, turns_) != turns_) used_before = used;
    if (used - used_before < std::clamp<std::chrono::nanoseconds>(kGrowth * used_, kPeriod, kLimit)) continue;
    used_ = used - used_before;
    tgkill(process, running_.thread, running_.signal);
  }
}

}  // namespace sim::programs
