// Context: the time, the hardware and the digest, which all models of one kernel share.
#pragma once

#include <cstdint>
#include <limits>
#include <span>
#include <string_view>

#include "protocols/core/fingerprint.h"
#include "protocols/core/types.h"
#include "sim/programs/hardware.h"
#include "sim/programs/kernel_plan.h"

namespace sim::programs {

// The result of a system call: a value, or an error number with a minus sign.
using Result = std::int64_t;
using Address = std::uint64_t;
using core::Duration;

inline constexpr Duration kNever = Duration::max();
inline constexpr int kUser = 1000;  // the user and group of every process
inline constexpr std::uint64_t kPageBytes = 4096;
inline constexpr std::uint64_t kStackBytes = 8 << 20;                  // at first
inline constexpr std::uint64_t kMemoryBytes = std::uint64_t{4} << 30;  // as programs are told

// Thrown to end a call with this error number. It is for a program's mistakes; common errors are returned.
struct Errno {
  int number;
};

struct Context {
  Hardware& hardware;
  Duration now{};          // CLOCK_MONOTONIC
  Duration wall_offset{};  // CLOCK_REALTIME minus `now`
  // Blocked threads are looked at again only after this has risen.
  std::uint64_t changes = 0;
  core::Fingerprint digest{};
  bool power_fails = false;  // Hardware::PowerFails said so; no thread runs any more

  KernelPlan settings{};
  std::string_view limit{};  // the limit of the simulation that makes the current call fail
  bool serves_task = false;  // an operator's command makes the current call
  std::uint64_t calls = 0;
  std::uint64_t call_number = 0;  // of the current call

  [[nodiscard]] Duration wall() const { return now + wall_offset; }

  void FillRandom(std::span<char> bytes) {
    std::uint64_t word = 0;
    for (std::size_t i = 0; i < bytes.size(); ++i, word >>= 8) {
      if (i % 8 == 0) word = hardware.Draw(Topic::kEntropy, std::numeric_limits<std::uint64_t>::max());
      bytes[i] = static_cast<char>(word);
    }
  }
};

}  // namespace sim::programs
