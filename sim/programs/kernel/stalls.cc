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

Duration DrawStall(const Call& call, Ratio chance) {
  const auto draw = [&](std::uint64_t bound) { return call.context.hardware.Draw(Topic::kSchedule, bound); };
  if (!chance.Happens(draw)) return {};
  const core::Between& time = call.kernel.plan.threads.stall_time;
  return time.min + Duration{draw((time.max - time.min).count() + 1)};
}

}  // namespace

Duration StallBefore(const Call& call) {
  if (std::ranges::count(kOutputCalls, call.number) == 0) return {};
  return DrawStall(call, call.kernel.plan.threads.stall);
}

// A call that moved bytes or woke a thread has a positive result. A sleep or an idle poll has none.
Duration StallAfter(const Call& call, Result result) {
  if (result <= 0) return {};
  return DrawStall(call, Ratio{call.kernel.plan.threads.stall.parts_per_billion / kTimesRarerAfterCall});
}

}  // namespace sim::programs
