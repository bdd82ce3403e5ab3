// Hooks: pass the crashes that raise no signal from the C++ runtime and the sanitizers to the guard.
//
// Only faultline_program links this file (tools/cmake/program.cmake). Its option --wrap=f sends calls of f to
// __wrap_f, and names the original __real_f. A sanitizer holds a lock while it reports, so its callbacks must return.
#include <dlfcn.h>

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <string_view>

#include "protocols/core/guard.h"
#include "protocols/core/handler.h"

// A program may have its own definition. Clang links its sanitizers first, so there only a strong one takes effect.
#if defined(__clang__)
#define FAULTLINE_DEFAULT
#else
#define FAULTLINE_DEFAULT [[gnu::weak]]
#endif

namespace core::crashes {

// --- the C++ runtime ---------------------------------------------------------------

[[gnu::weak]] void RealExit(int status) __asm__("__real_exit");
[[gnu::weak]] void* RealNew(std::size_t bytes) __asm__("__real__Znwm");

void Exit(int status) __asm__("__wrap_exit");
void Exit(int status) {
  if (InGuardedHandler()) Fail("calls exit()");
  RealExit(status);
}

void* New(std::size_t bytes) __asm__("__wrap__Znwm");
void* New(std::size_t bytes) {
  if (running.handler != nullptr) BeforeAllocation();
  return RealNew(bytes);
}

// libstdc++ calls this for each `throw`, including its own. A static libstdc++ keeps its definition, and exceptions
// then have no stack.
[[gnu::weak]] void* InitException(void* object, void* type, void* destroy) __asm__("__cxa_init_primary_exception");
void* InitException(void* object, void* type, void* destroy) {
  static void* const kReal = ::dlsym(RTLD_NEXT, "__cxa_init_primary_exception");
  BeforeThrow();
  return reinterpret_cast<decltype(&InitException)>(kReal)(object, type, destroy);
}

// --- AddressSanitizer (sanitizer/asan_interface.h) -----------------------------------

[[gnu::weak]] void DescribeAddress(void* address) __asm__("__asan_describe_address");
[[gnu::weak]] void PrintStackTrace() __asm__("__sanitizer_print_stack_trace");
[[gnu::weak]] void SetReportCallback(void (*callback)(const char*)) __asm__("__asan_set_error_report_callback");
[[gnu::weak]] void CheckLeaks() __asm__("__lsan_do_leak_check");

FAULTLINE_DEFAULT const char* AddressOptions() __asm__("__asan_default_options");
const char* AddressOptions() { return "halt_on_error=0:suppress_equal_pcs=0"; }

// The frames that a crash jumps over never free their memory.
FAULTLINE_DEFAULT int IgnoresLeaks() __asm__("__lsan_is_turned_off");
int IgnoresLeaks() { return HasJumped() ? 1 : 0; }

namespace {

// Whether an access is an overflow or a use after free can depend on earlier runs, so the text names neither.
void NoteMisuse() {
  Note("misuses memory (AddressSanitizer)", CrashKind::kMisuse);
  running.misused_memory = true;
}

// After an error that the sanitizer found in a function such as memcpy or free.
void AfterReport(const char* /*text*/) {
  if (!IsGuarded()) Fail("a report of AddressSanitizer");
  NoteMisuse();
}

// Ends guarded code before a bad access, which the sanitizer would treat as fatal.
void BeforeBadAccess(void* address) {
  if (!IsGuarded()) return;
  NoteMisuse();
  if (static std::atomic<bool> described; !described.exchange(true)) {
    std::fputs("AddressSanitizer: invalid access (only the first is described)\n", stderr);
    PrintStackTrace();
    DescribeAddress(address);
  }
  FailAsNoted();
}

[[gnu::constructor]] void WatchAddressSanitizer() {
  if (&SetReportCallback == nullptr) return;
  SetReportCallback(AfterReport);
  if (&CheckLeaks != nullptr) std::atexit(CheckLeaks);  // halt_on_error=0 would forgive leaks
}

}  // namespace

// Only the variants `_n` have a size. The others ignore it.
#define FAULTLINE_WRAP_ACCESS(access)                                                            \
  [[gnu::weak]] void Real_##access(void*, std::size_t) __asm__("__real___asan_report_" #access); \
  void Wrap_##access(void* address, std::size_t size) __asm__("__wrap___asan_report_" #access);  \
  void Wrap_##access(void* address, std::size_t size) {                                          \
    BeforeBadAccess(address);                                                                    \
    Real_##access(address, size);                                                                \
  }
#define FAULTLINE_WRAP_SIZE(size) FAULTLINE_WRAP_ACCESS(load##size) FAULTLINE_WRAP_ACCESS(store##size)
FAULTLINE_WRAP_SIZE(1)
FAULTLINE_WRAP_SIZE(2)
FAULTLINE_WRAP_SIZE(4)
FAULTLINE_WRAP_SIZE(8)
FAULTLINE_WRAP_SIZE(16)
FAULTLINE_WRAP_SIZE(_n)

// --- UndefinedBehaviorSanitizer (ubsan_monitor.h in LLVM's compiler-rt) ----------------

[[gnu::weak]] void GetReport(const char** kind, const char** message, const char** file, unsigned* line,
                             unsigned* column, char** address) __asm__("__ubsan_get_current_report_data");

// Clang's ThreadSanitizer obeys these options too. It would abort with its locks held, and our handler would hang.
[[gnu::weak]] void StartThreadSanitizer() __asm__("__tsan_init");
FAULTLINE_DEFAULT const char* UndefinedOptions() __asm__("__ubsan_default_options");
const char* UndefinedOptions() { return &StartThreadSanitizer == nullptr ? "abort_on_error=1" : ""; }

FAULTLINE_DEFAULT void OnUndefined() __asm__("__ubsan_on_report");
void OnUndefined() {
  const char *kind = "", *message = "", *file = "";
  unsigned line = 0, column = 0;
  char* address = nullptr;
  GetReport(&kind, &message, &file, &line, &column, &address);
  std::array<char, 256> what{};
  std::snprintf(what.data(), what.size(), "has undefined behaviour (%s) at %s:%u", kind,
                file + (std::string_view(file).rfind('/') + 1), line);
  Note(what.data(), CrashKind::kUndefined);
}

}  // namespace core::crashes
