// The running handler: tells a node's code from the engine's, so that a crash is blamed on the right one (guard.h).
#pragma once

#include <atomic>
#include <csignal>
#include <cstdint>
#include <string_view>

namespace core::crashes {

struct Running {
  const std::string_view* handler = nullptr;  // its name, such as a message's type; null: the engine runs
  std::uint32_t node = 0;                     // of the latest handler
  std::uint32_t ticks = 0;                    // of the watchdog, since that handler began
  std::uint32_t sender = 0;                   // of a message that breaks the contract, which may have waited for a sync
  bool traps = false;                         // stop a debugger before each handler
  bool misused_memory = false;                // AddressSanitizer has reported an error, and let the handler continue
};
inline constinit thread_local Running running;

inline constexpr std::string_view kStart = "Start", kReplay = "Replay", kTimers = "timers", kRequests = "requests",
                                  kOrders = "orders", kDamage = "damage", kReplacement = "replacement",
                                  kShutdown = "shutdown", kWrites = "writes";

[[noreturn]] void FailAsNoted();

// The fences cost no instruction. They keep the compiler from moving an inlined handler's accesses past the marks.
[[gnu::always_inline]] inline bool Enter(std::uint32_t node, const std::string_view& handler) {
  running.node = node;
  running.ticks = 0;
  running.handler = &handler;
  std::atomic_signal_fence(std::memory_order_seq_cst);
  return running.traps;
}

[[gnu::always_inline]] inline void Leave() {
  std::atomic_signal_fence(std::memory_order_seq_cst);
#if defined(__SANITIZE_ADDRESS__) || defined(__clang__)  // Clang does not define the first
  if (running.misused_memory) FailAsNoted();
#endif
  running.handler = nullptr;
}

}  // namespace core::crashes

// The `nop` keeps the stopped debugger on this line.
#if defined(__x86_64__)
#define FAULTLINE_TRAP() __asm__ volatile("int3; nop")
#else
#define FAULTLINE_TRAP() std::raise(SIGTRAP)
#endif

// A debugger would also stop at the line of an enclosing lambda, whenever a statement reads one of its captures.
#if defined(__OPTIMIZE__)
#define FAULTLINE_ON_ONE_LINE(statements) \
  do {                                    \
    statements                            \
  } while (false)
#else
#define FAULTLINE_ON_ONE_LINE(statements) [&] { statements }()
#endif

// Makes `call` as a handler of `node`. A macro puts the trap on the line of the call, so one `step` enters the handler.
#define FAULTLINE_HANDLER(node, handler, call)                                        \
  FAULTLINE_ON_ONE_LINE({                                                             \
    if (__builtin_expect(::core::crashes::Enter(node, handler), 0)) FAULTLINE_TRAP(); \
    (call);                                                                           \
    ::core::crashes::Leave();                                                         \
  })
