// Job: one call of RunInside, which is one thread of faultline with the processes of its programs.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/programs/tracer/inside/shared_memory.h"
#include "sim/programs/tracer/inside/switches.h"

namespace sim::programs::inside {

struct Job {
  explicit Job(const SharedMemory& shared) : memory(shared) {}

  // Null: this thread's programs run under ptrace.
  static Job* OfThisThread();

  // Throws CannotRun, which ends the run. RunInside returns the reason.
  [[noreturn]] void GiveUp(std::string_view why);

  const SharedMemory& memory;
  Span guard_page{};  // below its stack
  Turn turn{};
  std::array<std::uint32_t, kChannels> processes_by_channel{1};  // the first is at home
  std::uint64_t entries = 0;                                     // into programs
  std::string why_given_up;
};

}  // namespace sim::programs::inside
