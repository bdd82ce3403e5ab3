#include "protocols/core/watchdog.h"

#include <algorithm>
#include <array>
#include <atomic>

#include "protocols/core/handler.h"
#include "protocols/core/os.h"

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

}  // namespace

void Watchdog::Tick() {
  if (running.ticks == 0) {
    if (due_at_ == 0 && ticks_ > slowest_call) slowest_call = ticks_;
    *this = {};
  }
  ticks_ = ++running.ticks;
  if (ticks_ == 2) resident_ = os::ResidentBytes();
  if (ticks_ > 2) grown_ = os::ResidentBytes() - resident_;
  if (due_at_ == 0 && IsDue()) due_at_ = ticks_;
}

bool Watchdog::IsDue() const {
  if (ticks_ > kBriefTicks && grown_ > kMostGrowth) return true;
  if (ticks_ >= kMarginOfConvicted * slowest_call && IsConvicted(running.handler)) return true;
  return ticks_ >= kMostTicks * (os::HasAddressSanitizer() ? kSanitizerSlowdown : 1);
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
