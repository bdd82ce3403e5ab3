// The calls that describe the machine and the user: Linux 6.1 with one processor, and no privileges.
//
// With several processors, runtimes would spin while they wait for a thread that cannot run.
#include <linux/capability.h>
#include <sched.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/random.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>

#include <cstring>

#include "sim/programs/kernel/calls.h"
#include "sim/programs/kernel/kernel.h"
#include "sim/programs/kernel/processes.h"
#include "sim/programs/kernel/signals.h"

namespace sim::programs::system_calls {
namespace {

// Real kernels and containers often lack these, so programs do without. For any other call, ENOSYS could make a
// correct program fail.
constexpr std::array kMayBeAbsent{SYS_clone3,
                                  SYS_rseq,
                                  SYS_membarrier,
                                  SYS_io_uring_setup,
                                  SYS_mq_open,
                                  SYS_mq_unlink,
                                  SYS_pidfd_open,
                                  SYS_pidfd_send_signal,
                                  SYS_pkey_alloc,
                                  SYS_get_mempolicy,
                                  SYS_set_mempolicy,
                                  SYS_mbind,
                                  SYS_perf_event_open,
                                  SYS_userfaultfd,
                                  SYS_bpf,
                                  SYS_seccomp,
                                  SYS_landlock_create_ruleset,
                                  SYS_keyctl,
                                  SYS_add_key,
                                  SYS_request_key,
                                  SYS_name_to_handle_at,
                                  SYS_kcmp,
                                  SYS_openat2};
// The numbers from here to the end of the table came after Linux 6.1.
constexpr std::size_t kFirstNewerCall = 451;
constexpr std::array kPrivileged{SYS_chroot,      SYS_mount,         SYS_umount2,      SYS_unshare,       SYS_setns,
                                 SYS_sethostname, SYS_setdomainname, SYS_settimeofday, SYS_clock_settime, SYS_setgroups,
                                 SYS_reboot,      SYS_syslog,        SYS_ptrace};

template <class T>
Result Answer(Call& call, std::size_t argument, const T& value) {
  call.memory().Put(call[argument], value);
  return 0;
}

Result GetRandom(Call& call) {
  constexpr std::uint64_t kMostAtOnce = (1 << 25) - 1;  // getrandom(2)
  if ((call.Int(2) & ~(GRND_NONBLOCK | GRND_RANDOM | GRND_INSECURE)) != 0) return -EINVAL;
  absl::InlinedVector<char, 256> bytes(std::min(call[1], kMostAtOnce));
  call.context.FillRandom({bytes.data(), bytes.size()});
  call.memory().Write(call[0], {bytes.data(), bytes.size()});
  return std::ssize(bytes);
}

Result GetNames(Call& call) {
  utsname names{"Linux", "", "6.1.0", "#1 SMP", "x86_64", "(none)"};
  const MachinePlan& plan = call.kernel.plan;
  plan.hosts[plan.node].front().copy(names.nodename, sizeof names.nodename - 1);
  return Answer(call, 0, names);
}

Result GetStatistics(Call& call) {
  struct sysinfo info;
  std::memset(&info, 0, sizeof info);
  info.uptime = call.context.now / std::chrono::seconds(1);
  info.totalram = kMemoryBytes;
  info.freeram = kMemoryBytes / 4 * 3;
  info.procs = call.kernel.threads.size();
  info.mem_unit = 1;
  return Answer(call, 0, info);
}

// Only the limits on descriptors, on the size of files and on a larger stack have an effect.
Result ExchangeLimit(Call& call, Process& process, int resource, Address wanted, Address previous) {
  if (resource < 0 || resource >= RLIM_NLIMITS) return -EINVAL;
  const rlimit old = process.limits[resource];
  const auto limit = wanted == 0 ? old : call.memory().Get<rlimit>(wanted);
  if (limit.rlim_cur > limit.rlim_max) return -EINVAL;
  if (limit.rlim_max > old.rlim_max) return -EPERM;
  process.limits[resource] = limit;
  if (resource == RLIMIT_STACK && limit.rlim_cur > std::max(old.rlim_cur, kStackBytes) && !process.threads.empty())
    process.threads.front()->cpu->LimitStack(limit.rlim_cur);
  if (previous != 0) call.memory().Put(previous, old);
  return 0;
}

Result ControlProcess(Call& call) {
  std::array<char, Thread::kMostNameBytes + 1> name{};
  switch (call.Int(0)) {
    case PR_SET_NAME:
      call.thread.name = call.memory().Text(call[1]).substr(0, Thread::kMostNameBytes);
      return 0;
    case PR_GET_NAME:
      call.thread.name.copy(name.data(), Thread::kMostNameBytes);
      return Answer(call, 1, name);
    case PR_SET_PDEATHSIG:
      if (call[1] != 0 && !IsSignal(call.Int(1))) return -EINVAL;
      call.process.parent_death_signal = call.Int(1);
      return 0;
    case PR_GET_PDEATHSIG:
      return Answer(call, 1, call.process.parent_death_signal);
    case PR_GET_DUMPABLE:
    case PR_GET_NO_NEW_PRIVS:
      return 1;
    case PR_CAPBSET_READ:
      return call[1] <= CAP_CHECKPOINT_RESTORE ? 1 : -EINVAL;
    case PR_SET_DUMPABLE:
    case PR_SET_KEEPCAPS:
    case PR_SET_NO_NEW_PRIVS:
    case PR_SET_THP_DISABLE:
    case PR_SET_TIMERSLACK:
    case PR_GET_KEEPCAPS:
    case PR_GET_SECUREBITS:
      return 0;
    case PR_SET_CHILD_SUBREAPER:
      call.process.adopts_orphans = call[1] != 0;
      return 0;
    case PR_GET_CHILD_SUBREAPER:
      return Answer(call, 1, call.process.adopts_orphans ? 1 : 0);
    default:
      return -EINVAL;  // as from a kernel that was built without the feature
  }
}

// --- the user --------------------------------------------------------------------------

template <std::size_t kCount>
Result SetIds(Call& call) {
  for (std::size_t i = 0; i < kCount; ++i) {
    if (call.Int(i) != kUser && call.Int(i) != -1) return -EPERM;
  }
  return 0;
}

Result GetIds(Call& call) {
  for (const std::size_t argument : {0, 1, 2}) Answer(call, argument, kUser);
  return 0;
}

using Capabilities = std::array<std::uint32_t, 6>;

Result GetCapabilities(Call& call) {
  const auto version = call.memory().Get<std::uint32_t>(call[0]);
  const bool is_known = version == _LINUX_CAPABILITY_VERSION_3 || version == _LINUX_CAPABILITY_VERSION_2;
  if (!is_known) Answer<std::uint32_t>(call, 0, _LINUX_CAPABILITY_VERSION_3);
  if (call[1] == 0) return 0;
  return is_known ? Answer(call, 1, Capabilities{}) : -EINVAL;
}

// --- scheduling: the seed decides, whatever a program asks for -----------------------------

Result GetAffinity(Call& call) {
  constexpr std::uint64_t kOnlyProcessor = 1;
  ProcessAt(call, 0);
  if (call[1] == 0 || call[1] % sizeof kOnlyProcessor != 0) return -EINVAL;
  Answer(call, 2, kOnlyProcessor);
  return sizeof kOnlyProcessor;
}

Result GetProcessor(Call& call) {
  if (call[0] != 0) Answer(call, 0, 0);
  return call[1] != 0 ? Answer(call, 1, 0) : 0;
}

Result SetNice(Call& call) {
  if (call.Int(2) < 0) return -EACCES;
  ProcessAt(call, 1).nice = std::min(call.Int(2), 19);
  return 0;
}

// The thread of the first argument. Null: it is init, or has ended.
Thread* ScheduledThread(Call& call) {
  if (call.Int(0) < 0) throw Errno{EINVAL};
  if (call.Int(0) != kInitProcess) ProcessAt(call, 0);
  return call.Int(0) == 0 ? &call.thread : FindThread(call.kernel, call.Int(0));
}

Result GetPolicy(Call& call) {
  const Thread* const thread = ScheduledThread(call);
  return thread == nullptr ? SCHED_OTHER : thread->policy;
}

// The first version of struct sched_attr.
Result GetSchedulingAttributes(Call& call) {
  std::array<int, 12> attributes{sizeof attributes};
  attributes[4] = ProcessAt(call, 0).nice;
  attributes[1] = static_cast<int>(GetPolicy(call)) & ~SCHED_RESET_ON_FORK;
  return call[2] < sizeof attributes || call[3] != 0 ? -EINVAL : Answer(call, 1, attributes);
}

// Addresses are never randomised, so a program has no reason to start itself again.
Result ChangePersonality(Call& call) {
  const bool is_known = call.Int(0) == -1 || (call.Int(0) & ~ADDR_NO_RANDOMIZE) == 0;
  return is_known ? ADDR_NO_RANDOMIZE : -EINVAL;
}

bool IsRealTime(int policy) { return policy == SCHED_FIFO || policy == SCHED_RR; }

Result GetSchedulingPriority(Call& call) {
  ScheduledThread(call);
  return Answer(call, 1, 0);
}

Result SetPolicy(Call& call, int policy, Address priority) {
  Thread* const thread = ScheduledThread(call);
  if (IsRealTime(policy)) return -EPERM;
  if (policy < 0 || call.memory().Get<int>(priority) != 0) return -EINVAL;
  if (thread == nullptr || call.context.settings.quirks.ignores_scheduling_policies) return 0;
  const int plain = policy & ~SCHED_RESET_ON_FORK;
  if (plain != SCHED_OTHER && plain != SCHED_BATCH && plain != SCHED_IDLE) return -EINVAL;
  thread->policy = policy;
  return 0;
}

template <Result kOfRealTime>
Result PriorityBound(Call& call) {
  if (call.Int(0) < 0 || call.Int(0) > SCHED_DEADLINE) return -EINVAL;
  return IsRealTime(call.Int(0)) ? kOfRealTime : 0;
}

}  // namespace
}  // namespace sim::programs::system_calls

void sim::programs::AddSystemCalls(CallTable& table) {
  using namespace system_calls;
  std::fill(table.begin() + kFirstNewerCall, table.end(), AlwaysReturns<-ENOSYS>);
  for (const int call : kMayBeAbsent) table[call] = AlwaysReturns<-ENOSYS>;
  for (const int call : kPrivileged) table[call] = AlwaysReturns<-EPERM>;
  table[SYS_getrandom] = GetRandom;
  table[SYS_uname] = GetNames;
  table[SYS_sysinfo] = GetStatistics;
  table[SYS_getrlimit] = [](Call& c) { return ExchangeLimit(c, c.process, c.Int(0), 0, c[1]); };
  table[SYS_setrlimit] = [](Call& c) { return ExchangeLimit(c, c.process, c.Int(0), c[1], 0); };
  table[SYS_prlimit64] = [](Call& c) { return ExchangeLimit(c, ProcessAt(c, 0), c.Int(1), c[2], c[3]); };
  table[SYS_prctl] = ControlProcess;
  table[SYS_arch_prctl] = AlwaysReturns<-EINVAL>;  // the seccomp filter passes the requests on segment registers

  for (const int call : {SYS_getuid, SYS_geteuid, SYS_getgid, SYS_getegid, SYS_setfsuid, SYS_setfsgid})
    table[call] = AlwaysReturns<kUser>;
  table[SYS_getresuid] = table[SYS_getresgid] = GetIds;
  table[SYS_setuid] = table[SYS_setgid] = SetIds<1>;
  table[SYS_setreuid] = table[SYS_setregid] = SetIds<2>;
  table[SYS_setresuid] = table[SYS_setresgid] = SetIds<3>;
  table[SYS_getgroups] = AlwaysReturns<0>;
  table[SYS_capget] = GetCapabilities;
  table[SYS_capset] = [](Call& c) -> Result {
    return c.memory().Get<Capabilities>(c[1]) == Capabilities{} ? 0 : -EPERM;
  };

  table[SYS_sched_getaffinity] = GetAffinity;
  table[SYS_sched_setaffinity] = [](Call& c) -> Result {
    ProcessAt(c, 0);
    return (c.memory().Get<char>(c[2]) & 1) != 0 ? 0 : -EINVAL;
  };
  table[SYS_getcpu] = GetProcessor;
  table[SYS_personality] = ChangePersonality;
  table[SYS_sched_getattr] = GetSchedulingAttributes;
  table[SYS_sched_rr_get_interval] = [](Call& c) { return Answer(c, 1, timespec{0, 4'000'000}); };
  table[SYS_getpriority] = [](Call& c) -> Result { return 20 - ProcessAt(c, 1).nice; };
  table[SYS_setpriority] = SetNice;
  table[SYS_sched_getscheduler] = GetPolicy;
  table[SYS_sched_getparam] = GetSchedulingPriority;
  table[SYS_sched_setparam] = [](Call& c) { return SetPolicy(c, static_cast<int>(GetPolicy(c)), c[1]); };
  table[SYS_sched_setscheduler] = [](Call& c) { return SetPolicy(c, c.Int(1), c[2]); };
  table[SYS_sched_get_priority_min] = PriorityBound<1>;
  table[SYS_sched_get_priority_max] = PriorityBound<99>;
  for (const int call : {SYS_ioprio_get, SYS_ioprio_set}) table[call] = AlwaysReturns<0>;
}
