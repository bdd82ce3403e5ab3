#ifdef __linux__

#include <fcntl.h>
#include <pthread.h>
#include <sys/personality.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <filesystem>

#include "protocols/core/os.h"

namespace core::os {

// These functions are null unless their sanitizer is linked.
[[gnu::weak]] void StartAddressSanitizer() __asm__("__asan_init");
[[gnu::weak]] void DisableLeakSanitizer() __asm__("__lsan_disable");
[[gnu::weak]] void EnableLeakSanitizer() __asm__("__lsan_enable");

namespace {

// Returns a number of /proc/self/status (proc(5)), or 0 if there is none.
std::int64_t ProcessStatus(const char* key) {
  std::array<char, 4096> text{};
  const int file = ::open("/proc/self/status", O_RDONLY | O_CLOEXEC);
  if (file < 0) return 0;
  const char* line = ::read(file, text.data(), text.size() - 1) > 0 ? std::strstr(text.data(), key) : nullptr;
  ::close(file);
  return line == nullptr ? 0 : std::strtoll(line + std::strlen(key), nullptr, 10);
}

}  // namespace

Ticker::Ticker(Clock clock, std::chrono::milliseconds period) {
  sigevent event{};
  event.sigev_notify = SIGEV_THREAD_ID;
  event.sigev_signo = SIGVTALRM;
  event._sigev_un._tid = ::gettid();
  const timespec tick{0, std::chrono::nanoseconds(period).count()};
  const itimerspec ticks{tick, tick};
  const clockid_t id = clock == Clock::kThreadTime ? CLOCK_THREAD_CPUTIME_ID : CLOCK_MONOTONIC;
  runs_ = !IsDebugged() && ::timer_create(id, &event, &source_) == 0;
  if (runs_) ::timer_settime(source_, 0, &ticks, nullptr);
}

Ticker::~Ticker() {
  if (runs_) ::timer_delete(source_);
}

std::optional<std::uintptr_t> StackEnd() {
  pthread_attr_t attributes;
  if (::pthread_getattr_np(::pthread_self(), &attributes) != 0) return std::nullopt;
  void* end = nullptr;
  std::size_t size = 0;
  ::pthread_attr_getstack(&attributes, &end, &size);
  ::pthread_attr_destroy(&attributes);
  return reinterpret_cast<std::uintptr_t>(end);
}

std::int64_t ResidentBytes() { return ProcessStatus("\nVmRSS:") * 1024; }

bool IsDebugged() { return ProcessStatus("\nTracerPid:") != 0; }

std::string ProgramPath() {
  std::error_code unknown;
  return std::filesystem::read_symlink(ProgramImage(), unknown);
}

std::string ProgramImage() { return "/proc/self/exe"; }

bool HasAddressSanitizer() { return &StartAddressSanitizer != nullptr; }

void BeginIgnoringLeaks() {
  if (&DisableLeakSanitizer != nullptr) DisableLeakSanitizer();
}

void EndIgnoringLeaks() {
  if (&EnableLeakSanitizer != nullptr) EnableLeakSanitizer();
}

bool MakePipe(std::array<int, 2>& ends) { return ::pipe2(ends.data(), O_CLOEXEC) == 0; }

std::optional<bool> RandomiseAddresses(bool wanted) {
  constexpr unsigned long kOnlyAsk = 0xffffffff;  // personality(2)
  const int before = ::personality(kOnlyAsk);
  const int after = wanted ? before & ~ADDR_NO_RANDOMIZE : before | ADDR_NO_RANDOMIZE;
  if (before == -1 || ::personality(static_cast<unsigned long>(after)) == -1) return std::nullopt;
  return (before & ADDR_NO_RANDOMIZE) == 0;
}

}  // namespace core::os

#endif
