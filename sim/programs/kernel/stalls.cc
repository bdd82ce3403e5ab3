#include "sim/programs/kernel/stalls.h"

#include <algorithm>

#include "sim/programs/kernel/kernel.h"

namespace sim::programs {
namespace {

constexpr auto kOutputCalls = std::to_array<std::uint64_t>(
    {SYS_write,    SYS_writev,    SYS_pwrite64,  SYS_pwritev, SYS_pwritev2, SYS_sendto,    SYS_sendmsg,   SYS_sendmmsg,
     SYS_sendfile, SYS_fsync,     SYS_fdatasync, SYS_msync,   SYS_truncate, SYS_ftruncate, SYS_fallocate, SYS_rename,
     SYS_renameat, SYS_renameat2, SYS_link,      SYS_linkat,  SYS_unlink,   SYS_unlinkat});
constexpr std::uint32_t kTimesRarerAfterCall = 16;

constexpr std::uint64_t kPassesToHalveChance = 3;

}  // namespace

Stalls::Stalls(const MachinePlan& plan) : plan_(plan) {
  if (!plan.threads.listed) return;
  for (const Stall& stall : plan.threads.listed->stalls) listed_[stall.key()] = &stall;
}

bool Stalls::BeforeCall(Thread& thread) {
  return std::ranges::count(kOutputCalls, thread.call.number) > 0 && AtCall(thread, plan_.threads.stall, false);
}

// A call that moved bytes or woke a thread has a positive result. A sleep or an idle poll has none.
// Tests often rely on a thread that starts or wakes in time. glibc begins each thread with set_robust_list.
bool Stalls::AfterCall(Thread& thread, Result result) {
  constexpr auto kWakingCalls = std::to_array<std::uint64_t>({SYS_set_robust_list, SYS_futex, SYS_clock_nanosleep});
  if (plan_.is_test && result <= 0 && std::ranges::count(kWakingCalls, thread.call.number) > 0)
    return AtCall(thread, plan_.threads.stall, true);
  return result > 0 && AtCall(thread, Ratio{plan_.threads.stall.parts_per_billion / kTimesRarerAfterCall}, true);
}

// It draws even if the stalls are listed, since the choice of threads uses the same sequence.
bool Stalls::AtCall(Thread& thread, Ratio chance, bool is_after) {
  if (chance == Ratio{}) return false;
  const auto draw = [&](std::uint64_t bound) { return thread.call.context.hardware.Draw(Topic::kSchedule, bound); };
  const std::uint64_t point =
      (static_cast<std::uint64_t>(thread.id) * std::tuple_size_v<CallTable> + thread.call.number) * 2 +
      (is_after ? 1 : 0);
  Stall stall{plan_.node, point, passes_[point]++};
  const core::Between& time = plan_.threads.stall_time;
  if (chance.Happens(draw)) stall.length = time.min + Duration{draw((time.max - time.min).count() + 1)};
  return Begin(thread, stall, false);
}

bool Stalls::AtLock(Thread& thread, const Stop& stop) {
  const auto draw = [&](std::uint64_t bound) { return thread.call.context.hardware.Draw(Topic::kLocks, bound); };
  const Ratio chance{static_cast<std::uint32_t>(plan_.threads.stall_at_locks.parts_per_billion * kPassesToHalveChance /
                                                (kPassesToHalveChance + stop.pass))};
  Stall stall{plan_.node, stop.point, stop.pass};
  if (chance.Happens(draw)) {
    const auto nanoseconds = [](Duration time) { return std::max<std::uint64_t>(time.count(), 1); };
    const core::Between& time = plan_.threads.stall_time;
    stall.steps = static_cast<std::uint32_t>(LogUniform(1, Stall::kMostSteps + 1, draw) - 1);
    stall.length = Duration{LogUniform(nanoseconds(time.min), nanoseconds(time.max), draw)};
  }
  return Begin(thread, stall, true);
}

// Such loops cost more real time than they take simulated time. During a stall the rests double, and end with it.
// The stored runs of servers depend on the pace of their readings and polls.
void Stalls::RestIfBusy(Thread& thread, const Stop& stop) {
  constexpr std::uint32_t kFreeStops = 8, kMostDoublings = 16, kFreeWatches = 20'000;
  constexpr Duration kReadingsOfAWait = std::chrono::microseconds(20), kFirstRest = std::chrono::microseconds(20);
  constexpr Duration kRestOfLongWatch = std::chrono::milliseconds(1);
  const bool watches_clock = plan_.is_test && stop.number == SYS_clock_gettime && stop.elapsed >= kReadingsOfAWait;
  const Duration now = thread.call.context.now;
  if (watches_clock && ++watches_ > kFreeWatches) thread.stalled_until = now + kRestOfLongWatch;
  const bool polls = plan_.is_test && (stop.number == SYS_sched_yield || thread.call.keeps_polling());
  if ((stop.kind != Stop::Kind::kSpin && !watches_clock && !polls) || now >= last_end_ || ++busy_stops_ < kFreeStops)
    return;
  thread.stalled_until =
      std::min(last_end_, now + kFirstRest * (1 << std::min(busy_stops_ - kFreeStops, kMostDoublings)));
}

bool Stalls::Begin(Thread& thread, const Stall& drawn, bool is_at_lock) {
  const auto listed = listed_.find(drawn.key());
  const Stall& stall = listed == listed_.end() ? drawn : *listed->second;
  if (have_ended_ || stall.length == Duration{} || (plan_.threads.listed && listed == listed_.end())) return false;
  if (is_at_lock) thread.cpu->Advance(stall.steps);
  thread.stalled_until = thread.call.context.now + stall.length;
  last_end_ = std::max(last_end_, thread.stalled_until);
  busy_stops_ = 0;
  ++count_;
  thread.call.context.hardware.Stalled(stall, thread.id, [&] { return thread.cpu->Whereabouts(); });
  return true;
}

}  // namespace sim::programs
