#include "protocols/core/watchdog.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <csignal>
#include <cstdlib>
#include <cstring>

#include "protocols/core/handler.h"
#include "protocols/core/sanitizer.h"

namespace core::crashes {
namespace {

constexpr std::uint32_t kMostTicks = std::chrono::seconds(5) / kWatchdogTick;
constexpr std::uint32_t kSanitizerSlowdown = 4;
constexpr std::uint32_t kMarginOfConvicted = 4;  // times the slowest call
// A loop that allocates would exhaust the memory before its time is up. Other threads allocate too, so a brief call is
// never blamed.
constexpr std::int64_t kMostGrowth = std::int64_t{1} << 30, kLeastGrowth = std::int64_t{1} << 18;
constexpr std::uint32_t kBriefTicks = 20;

std::array<std::atomic<const std::string_view*>, 16> convicted_handlers;
std::atomic<std::size_t> convictions;
std::atomic<std::uint32_t> slowest_call{1};  // in ticks

bool IsConvicted(const std::string_view* handler) {
  return handler != nullptr &&
         std::ranges::any_of(convicted_handlers, [handler](const auto& one) { return one == handler; });
}

// A number of /proc/self/status (proc(5)); 0 if there is none.
std::int64_t ProcessStatus(const char* key) {
  std::array<char, 4096> text{};
  const int file = ::open("/proc/self/status", O_RDONLY | O_CLOEXEC);
  if (file < 0) return 0;
  const char* line = ::read(file, text.data(), text.size() - 1) > 0 ? std::strstr(text.data(), key) : nullptr;
  ::close(file);
  return line == nullptr ? 0 : std::strtoll(line + std::strlen(key), nullptr, 10);
}

std::int64_t ResidentBytes() { return ProcessStatus("\nVmRSS:") * 1024; }

}  // namespace

bool IsDebugged() { return ProcessStatus("\nTracerPid:") != 0; }

Ticker::Ticker(clockid_t clock) {
  sigevent event{};
  event.sigev_notify = SIGEV_THREAD_ID;
  event.sigev_signo = SIGVTALRM;
  event._sigev_un._tid = ::gettid();
  const timespec tick{0, std::chrono::nanoseconds(kWatchdogTick).count()};
  const itimerspec period{tick, tick};
  runs_ = !IsDebugged() && ::timer_create(clock, &event, &timer_) == 0;
  if (runs_) ::timer_settime(timer_, 0, &period, nullptr);
}

Ticker::~Ticker() {
  if (runs_) ::timer_delete(timer_);
}

void Watchdog::Tick() {
  if (running.ticks == 0) {
    if (due_at_ == 0 && ticks_ > slowest_call) slowest_call = ticks_;
    *this = {};
  }
  ticks_ = ++running.ticks;
  if (ticks_ == 2) resident_ = ResidentBytes();
  if (ticks_ > 2) grown_ = ResidentBytes() - resident_;
  if (due_at_ == 0 && IsDue()) due_at_ = ticks_;
}

bool Watchdog::IsDue() const {
  if (ticks_ > kBriefTicks && grown_ > kMostGrowth) return true;
  if (ticks_ >= kMarginOfConvicted * slowest_call && IsConvicted(running.handler)) return true;
  return ticks_ >= kMostTicks * (internal::HasAddressSanitizer() ? kSanitizerSlowdown : 1);
}

std::uint32_t Watchdog::overdue() const { return running.ticks == 0 || due_at_ == 0 ? 0 : ticks_ - due_at_ + 1; }

// A vector doubles its size, so its next allocation is about as far away as its first.
bool Watchdog::AwaitsAllocation() const {
  return grown_ > kLeastGrowth && grown_ < 2 * kMostGrowth && overdue() < 2 * due_at_;
}

void Watchdog::Convict() {
  if (!IsConvicted(running.handler)) convicted_handlers[convictions++ % convicted_handlers.size()] = running.handler;
  *this = {};
}

}  // namespace core::crashes
