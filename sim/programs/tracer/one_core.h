// OneCore: keeps this thread, and the processes that it starts, on one core while it exists.
//
// A tracer and its threads never run at the same time, and waking a sleeping core at each call costs more than the
// call. Parallel runs avoid one another by a lock on the core's folder in /sys. If any of this fails, only speed
// suffers.
#pragma once

#include <fcntl.h>
#include <sched.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <string>

namespace sim::programs {

class OneCore {
 public:
  OneCore() {
    if (sched_getaffinity(0, sizeof allowed_, &allowed_) != 0) return;
    cpu_set_t one{};
    CPU_SET(Claim(), &one);
    sched_setaffinity(0, sizeof one, &one);
  }
  OneCore(const OneCore&) = delete;
  OneCore& operator=(const OneCore&) = delete;
  ~OneCore() {
    sched_setaffinity(0, sizeof allowed_, &allowed_);
    if (lock_ >= 0) close(lock_);
  }

 private:
  int Claim() {
    const int current = std::max(0, sched_getcpu());
    for (int step = 0; step < CPU_SETSIZE; ++step) {
      const int core = (current + step) % CPU_SETSIZE;
      if (!CPU_ISSET(core, &allowed_)) continue;
      lock_ = open(("/sys/devices/system/cpu/cpu" + std::to_string(core)).c_str(), O_RDONLY | O_CLOEXEC);
      if (lock_ < 0) break;
      if (flock(lock_, LOCK_EX | LOCK_NB) == 0) return core;
      close(lock_);
      lock_ = -1;
    }
    return current;
  }

  cpu_set_t allowed_{};
  int lock_ = -1;
};

}  // namespace sim::programs
