// Watchdog: decides that a call will never return.
//
// It counts ticks of the thread's own processor time, so a busy or suspended machine causes no false alarm. The first
// endless loop of a handler takes seconds to detect. Shrinking repeats that loop many times, so the handler then gets
// only a few times as long as the slowest call that has returned.
#pragma once

#include <chrono>
#include <cstdint>

namespace core::crashes {

inline constexpr std::chrono::milliseconds kWatchdogTick{5};

class Watchdog {
 public:
  // Counts a tick within the running call (handler.h). May be called in a signal handler.
  void Tick();
  // For how many ticks the running call has been overdue.
  [[nodiscard]] std::uint32_t overdue() const;
  // Whether the overdue call allocates, and should soon do so again.
  [[nodiscard]] bool AwaitsAllocation() const;
  // The running handler was ended as endless.
  void Convict();

 private:
  [[nodiscard]] bool IsDue() const;

  std::uint32_t ticks_ = 0;                // of the latest call that had one
  std::uint32_t due_at_ = 0;               // the tick at which that call became overdue; 0: it has not
  std::int64_t resident_ = 0, grown_ = 0;  // bytes: at its second tick, and since then
};

}  // namespace core::crashes
