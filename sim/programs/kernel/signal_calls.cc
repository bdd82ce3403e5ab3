// The calls that send, block, handle and await signals.
#include <fcntl.h>

#include "sim/programs/kernel/calls.h"
#include "sim/programs/kernel/kernel.h"
#include "sim/programs/kernel/processes.h"
#include "sim/programs/kernel/signals.h"

namespace sim::programs::signal_calls {
namespace {

Result SetAction(Call& call) {
  const int signal = call.Int(0);
  if (!IsSignal(signal) || call[3] != sizeof(SignalSet)) return -EINVAL;
  SignalAction& action = call.process.actions[signal];
  const SignalAction old = action;
  if (call[1] != 0) {
    if ((SetOf(signal) & kBlockable) == 0) return -EINVAL;
    action = call.memory().Get<SignalAction>(call[1]);
    action.mask &= kBlockable;
    // POSIX, "Signal Actions": ignoring a signal discards it, even if it is blocked.
    for (Thread* thread : call.process.threads) {
      while (Ignores(call.process, signal) && TakeSignal(*thread, SetOf(signal))) {
      }
    }
  }
  if (call[2] != 0) call.memory().Put(call[2], old);
  return 0;
}

Result SetMask(Call& call) {
  if (call[3] != sizeof(SignalSet)) return -EINVAL;
  const SignalSet old = call.thread.mask;
  if (call[1] != 0) {
    const SignalSet set = call.memory().Get<SignalSet>(call[1]) & kBlockable;
    const int how = call.Int(0);
    if (how != SIG_BLOCK && how != SIG_UNBLOCK && how != SIG_SETMASK) return -EINVAL;
    call.thread.mask = how == SIG_BLOCK ? old | set : how == SIG_UNBLOCK ? old & ~set : set;
  }
  if (call[2] != 0) call.memory().Put(call[2], old);
  return 0;
}

Result GetPending(Call& call) {
  call.memory().Put(call[0], PendingSignals(call.thread) & call.thread.mask);
  return 0;
}

Result ReplaceStack(Thread& thread, const SignalStack& stack) {
  constexpr std::size_t kSmallest = 2048;
  if (AlternateStack(thread).flags == SS_ONSTACK) return -EPERM;
  if (stack.flags != 0 && stack.flags != SS_DISABLE && stack.flags != SS_ONSTACK) return -EINVAL;
  const bool enables = stack.flags != SS_DISABLE;
  if (enables && stack.size < kSmallest) return -ENOMEM;
  thread.alternate_stack.base = enables ? stack.base : 0;
  thread.alternate_stack.size = enables ? stack.size : 0;
  return 0;
}

Result SetStack(Call& call) {
  const SignalStack old = AlternateStack(call.thread);
  const Result result = call[0] == 0 ? 0 : ReplaceStack(call.thread, call.memory().Get<SignalStack>(call[0]));
  if (result == 0 && call[1] != 0) call.memory().Put(call[1], old);
  return result;
}

Result ReturnFromHandler(Call& call) {
  try {
    const SignalContext saved = call.thread.cpu->LeaveHandler();
    call.thread.mask = saved.mask & kBlockable;
    ReplaceStack(call.thread, saved.alternate_stack);
  } catch (const Errno&) {
    ForceSignal(call.thread, SignalInfo(SIGSEGV, SI_KERNEL, 0));
  }
  return kNoResult;
}

Result Suspend(Call& call) {
  if (call[0] == 0) return -EFAULT;
  call.MaskSignals(call[0], call[1]);
  return call.Block(OnSignal::kFail);
}

Result AwaitSignal(Call& call) {
  if (call[3] != sizeof(SignalSet)) return -EINVAL;
  if (!call.retried && call[2] != 0) call.SetTimeout(call.memory().GetTimespec(call[2]));
  const SignalSet wanted = PendingSignals(call.thread) == 0 ? 0 : call.memory().Get<SignalSet>(call[0]);
  if (const std::optional<siginfo_t> info = TakeSignal(call.thread, wanted)) {
    if (call[1] != 0) call.memory().Put(call[1], *info);
    return info->si_signo;
  }
  call.WatchAnyChange();
  return call.timed_out() ? -EAGAIN : call.Block(OnSignal::kFail);
}

Result OpenSignalFile(Call& call, int flags) {
  if (call[2] != sizeof(SignalSet) || (flags & ~(O_NONBLOCK | O_CLOEXEC)) != 0) return -EINVAL;
  const bool is_new = call.Int(0) == -1;
  const FileRef file =
      is_new ? std::make_shared<SignalFile>(call, O_RDWR | (flags & O_NONBLOCK)) : call.FileAt(0).shared_from_this();
  auto* signals = dynamic_cast<SignalFile*>(file.get());
  if (signals == nullptr) return -EINVAL;
  signals->wanted = call.memory().Get<SignalSet>(call[1]);
  signals->Notify(POLLIN);
  return is_new ? call.process.Install(file, flags) : call.Int(0);
}

// Signal 0 only tests whether the target exists.
template <class Target>
Result Send(Target& target, const siginfo_t& info) {
  if (!IsSignal(info.si_signo)) return info.si_signo == 0 ? 0 : -EINVAL;
  SendSignal(target, info);
  return 0;
}

Result SendToProcesses(Call& call, int whom, const siginfo_t& info) {
  Result result = whom == kInitProcess ? -EPERM : -ESRCH;
  for (const auto& process : call.kernel.processes) {
    if (whom == -1 && process.get() == &call.process) continue;
    if (process->reaped || !Selects(whom, call.process, *process)) continue;
    if (process.get() == &call.process) call.thread.sent_to_own_process = info.si_signo;
    result = Send(*process, info);
  }
  return result;
}

Result SendToThread(Call& call, std::optional<int> process, int id, const siginfo_t& info) {
  if (id <= 0 || (process && *process <= 0)) return -EINVAL;
  Thread* thread = FindThread(call.kernel, id);
  return thread == nullptr || (process && *process != thread->process.id) ? -ESRCH : Send(*thread, info);
}

// The signal is this argument, and its siginfo_t the next.
siginfo_t GivenInfo(Call& call, std::size_t argument) {
  auto info = call.memory().Get<siginfo_t>(call[argument + 1]);
  info.si_signo = call.Int(argument);
  return info;
}

}  // namespace
}  // namespace sim::programs::signal_calls

void sim::programs::AddSignalCalls(CallTable& table) {
  using namespace signal_calls;
  table[SYS_rt_sigaction] = SetAction;
  table[SYS_rt_sigprocmask] = SetMask;
  table[SYS_rt_sigpending] = GetPending;
  table[SYS_sigaltstack] = SetStack;
  table[SYS_rt_sigreturn] = ReturnFromHandler;
  table[SYS_rt_sigsuspend] = Suspend;
  table[SYS_rt_sigtimedwait] = AwaitSignal;
  table[SYS_pause] = [](Call& c) { return c.Block(OnSignal::kFail); };
  table[SYS_signalfd] = [](Call& c) { return OpenSignalFile(c, 0); };
  table[SYS_signalfd4] = [](Call& c) { return OpenSignalFile(c, c.Int(3)); };
  table[SYS_kill] = [](Call& c) { return SendToProcesses(c, c.Int(0), SignalInfo(c.Int(1), SI_USER, c.process.id)); };
  table[SYS_tkill] = [](Call& c) {
    return SendToThread(c, std::nullopt, c.Int(0), SignalInfo(c.Int(1), SI_TKILL, c.process.id));
  };
  table[SYS_tgkill] = [](Call& c) {
    return SendToThread(c, c.Int(0), c.Int(1), SignalInfo(c.Int(2), SI_TKILL, c.process.id));
  };
  table[SYS_rt_sigqueueinfo] = [](Call& c) {
    return c.Int(0) > 0 ? SendToProcesses(c, c.Int(0), GivenInfo(c, 1)) : -ESRCH;
  };
  table[SYS_rt_tgsigqueueinfo] = [](Call& c) { return SendToThread(c, c.Int(0), c.Int(1), GivenInfo(c, 2)); };
}
