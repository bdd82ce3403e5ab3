// CHECK: an assertion that is also active in release builds. In a node's handler, a failure violates `no-crash`.
// Elsewhere it prints the seed and the event, which reproduce it, and exits with 70.
#pragma once

#include <cstdint>

namespace core {

// Which run this thread is in, for the message of a failed CHECK.
struct CheckContext {
  std::uint64_t seed = 0;
  std::uint64_t event = 0;
};
CheckContext& ThisThreadsCheckContext();

[[noreturn]] void CheckFailed(const char* condition, const char* file, int line);

}  // namespace core

#define CHECK(condition) \
  (__builtin_expect(!!(condition), 1) ? static_cast<void>(0) : ::core::CheckFailed(#condition, __FILE__, __LINE__))
