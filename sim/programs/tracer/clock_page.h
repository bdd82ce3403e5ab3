// The memory that faultline shares with every traced process: a vDSO, and the page from which it reads the time. One
// page serves all of them, because one thread runs at a time.
#pragma once

#include <cstdint>

namespace sim::programs {

inline constexpr std::uint64_t kVdsoBytes = 0x2000;  // the page follows them

struct ClockPage {
  // Each reading takes time, so a loop that watches the clock ends.
  static constexpr std::int64_t kNanosecondsPerReading = 100;
  // After so many in a row the vDSO makes a system call, which lets other threads run.
  static constexpr std::int64_t kMostReadings = 200;

  std::int64_t monotonic;
  std::int64_t wall;
  std::int64_t readings;
  std::int64_t has_raw_clock;  // see Image
};

}  // namespace sim::programs
