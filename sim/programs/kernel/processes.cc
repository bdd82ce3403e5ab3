#include "sim/programs/kernel/processes.h"

#include <sched.h>
#include <sys/wait.h>

#include "absl/strings/str_cat.h"
#include "sim/programs/kernel/cores.h"
#include "sim/programs/kernel/kernel.h"
#include "sim/programs/kernel/signals.h"

namespace sim::programs {
namespace {

Thread& AddThread(Kernel& kernel, Process& process) {
  Thread& thread = *kernel.threads.emplace_back(std::make_unique<Thread>(kernel, process));
  thread.id = ++kernel.last_id;
  process.threads.push_back(&thread);
  return thread;
}

siginfo_t ChildInfo(const Process& child, int status) {
  const int code = WIFEXITED(status)      ? CLD_EXITED
                   : status == kContinued ? CLD_CONTINUED
                   : WIFSTOPPED(status)   ? CLD_STOPPED
                                          : CLD_KILLED;
  siginfo_t info = SignalInfo(SIGCHLD, code, child.id);
  info.si_status = code == CLD_CONTINUED ? SIGCONT : code == CLD_KILLED ? WTERMSIG(status) : WEXITSTATUS(status);
  return info;
}

Thread& ForkProcess(Call& call, std::uint64_t flags) {
  Thread& thread = AddProcess(call.kernel);
  Process& child = thread.process;
  static_cast<Inherited&>(child) = call.process;
  if ((flags & CLONE_VM) == 0) child.address_space = ++call.kernel.address_spaces;
  child.parent = &call.process;
  child.exit_signal = static_cast<int>(flags & CSIGNAL);
  child.holds_parent = (flags & CLONE_VFORK) != 0;
  thread.alternate_stack = call.thread.alternate_stack;
  return thread;
}

// After vfork, the parent waits until its child has called execve or ended.
Result ReturnToParent(Call& call) {
  const Process* child = FindProcess(call.kernel, static_cast<int>(call.progress));
  call.WatchAnyChange();
  return child != nullptr && child->holds_parent ? call.Block(OnSignal::kKeepWaiting) : call.progress;
}

// clone(2), in the two forms that thread libraries and fork use.
Result CloneTask(Call& call, std::uint64_t flags, Address stack) {
  constexpr std::uint64_t kOfThread = CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD;
  constexpr std::uint64_t kOptional = CSIGNAL | CLONE_SYSVSEM | CLONE_SETTLS | CLONE_PARENT_SETTID |
                                      CLONE_CHILD_SETTID | CLONE_CHILD_CLEARTID | CLONE_DETACHED;
  if (call.retried) return ReturnToParent(call);
  const bool is_thread = (flags & ~kOptional) == kOfThread;
  if (!is_thread && (flags & ~(kOptional | CLONE_VM | CLONE_VFORK)) != 0)
    call.Refuse(absl::StrCat("the flags 0x", absl::Hex(flags)));
  if (std::max(call.kernel.threads.size(), call.kernel.processes.size()) >= kMostThreads)
    throw Unsupported(absl::StrCat("starts more than ", kMostThreads, " threads or processes"));

  std::unique_ptr<Cpu> cpu = call.thread.cpu->Clone(flags, stack, call[4]);
  Thread& child = is_thread ? AddThread(call.kernel, call.process) : ForkProcess(call, flags);
  child.cpu = std::move(cpu);
  child.name = call.thread.name;
  child.policy = call.thread.policy & ~SCHED_RESET_ON_FORK;
  child.mask = call.thread.mask;
  if ((flags & CLONE_PARENT_SETTID) != 0) call.memory().Put(call[2], child.id);
  if ((flags & CLONE_CHILD_SETTID) != 0) child.cpu->Put(call[3], child.id);
  if ((flags & CLONE_CHILD_CLEARTID) != 0) child.clear_id_at = call[3];
  call.progress = child.id;
  return ReturnToParent(call);
}

Result ExitProcess(Call& call) {
  EndProcessBy(call.thread, W_EXITCODE(call.Int(0) & 255, 0));
  return kNoResult;
}

Result ExitThread(Call& call) {
  if (call.process.threads.size() == 1) return ExitProcess(call);
  EndThread(call.thread);
  return kNoResult;
}

// Returns the child's id, and fills `status` and `info`. 0: none has changed, and the caller does not wait.
Result AwaitChild(Call& call, int whom, int options, int& status, siginfo_t& info) {
  bool exists = false;
  for (const auto& child : call.kernel.processes) {
    if (child->parent != &call.process || child->reaped || !Selects(whom, call.process, *child)) continue;
    exists = true;
    const int change = child->threads.empty() ? WEXITED : child->stopped ? WSTOPPED : WCONTINUED;
    if (!child->status || (options & change) == 0) continue;
    status = *child->status;
    info = ChildInfo(*child, status);
    if ((options & WNOWAIT) == 0) {
      child->status.reset();
      child->reaped = change == WEXITED;
    }
    return child->id;
  }
  if (!exists) return -ECHILD;
  call.WatchAnyChange();
  return (options & WNOHANG) != 0 ? 0 : call.Block(OnSignal::kRestart);
}

Result WaitForStatus(Call& call) {
  if ((call.Int(2) & ~(WNOHANG | WSTOPPED | WCONTINUED | __WALL | __WCLONE | __WNOTHREAD)) != 0) return -EINVAL;
  int status = 0;
  siginfo_t info{};
  const Result child = AwaitChild(call, call.Int(0), call.Int(2) | WEXITED, status, info);
  if (child > 0 && call[1] != 0) call.memory().Put(call[1], status);
  if (child > 0 && call[3] != 0) call.memory().Put(call[3], rusage{});
  return child;
}

Result WaitForInfo(Call& call) {
  const int type = call.Int(0);
  const bool valid = type == P_ALL || (type == P_PID && call.Int(1) > 0) || (type == P_PGID && call.Int(1) >= 0);
  if (!valid || (call.Int(3) & (WEXITED | WSTOPPED | WCONTINUED)) == 0) return -EINVAL;
  int status = 0;
  siginfo_t info = SignalInfo(0, 0, 0);
  const Result child = AwaitChild(call,
                                  type == P_ALL   ? -1
                                  : type == P_PID ? call.Int(1)
                                                  : -call.Int(1),
                                  call.Int(3), status, info);
  if (child < 0) return child;
  if (call[2] != 0) call.memory().Put(call[2], info);
  if (call[4] != 0) call.memory().Put(call[4], rusage{});
  return 0;
}

Result SetProcessGroup(Call& call) {
  if (call.Int(1) < 0) return -EINVAL;
  Process& process = ProcessAt(call, 0);
  if (&process != &call.process && process.parent != &call.process) return -ESRCH;
  const int group = call.Int(1) == 0 ? process.id : call.Int(1);
  const auto is_in_it = [&](const auto& other) { return other->group == group && other->session == process.session; };
  if (process.session == process.id || (group != process.id && std::ranges::none_of(call.kernel.processes, is_in_it)))
    return -EPERM;
  process.group = group;
  return 0;
}

Result BeginSession(Call& call) {
  if (call.process.group == call.process.id) return -EPERM;
  return call.process.session = call.process.group = call.process.id;
}

}  // namespace

Thread& AddProcess(Kernel& kernel) {
  Process& process = *kernel.processes.emplace_back(std::make_unique<Process>());
  Thread& thread = AddThread(kernel, process);
  process.id = process.group = thread.id;
  process.session = kInitProcess;
  process.limits.fill({RLIM_INFINITY, RLIM_INFINITY});
  process.limits[RLIMIT_CORE].rlim_cur = 0;
  process.limits[RLIMIT_STACK] = {kStackBytes,
                                  kernel.context.settings.quirks.has_fixed_stack_limit ? kStackBytes : RLIM_INFINITY};
  process.limits[RLIMIT_NOFILE] = {1024, 65536};
  return thread;
}

void EndThread(Thread& thread) {
  ReleaseFutexes(thread);
  thread.call.End();
  thread.state = Thread::State::kEnded;
  std::erase(thread.process.threads, &thread);
  thread.call.kernel.has_ended = true;
}

void EndProcess(Process& process, int status) {
  if (process.threads.empty()) return;
  Kernel& kernel = process.threads.front()->call.kernel;
  while (!process.threads.empty()) EndThread(*process.threads.back());
  for (int fd = 0; fd < std::ssize(process.descriptors); ++fd) process.Close(fd);
  process.folder.reset();
  process.holds_parent = false;
  kernel.timers.Remove(process.id, Timers::kAlarm);
  UndoSemaphores(kernel.semaphores, process.id);
  Process* adopter = process.parent;
  while (adopter != nullptr && !adopter->adopts_orphans) adopter = adopter->parent;
  for (const auto& child : kernel.processes) {
    if (child->parent != &process) continue;
    child->parent = adopter;
    if (adopter == nullptr) child->reaped = child->threads.empty();
    if (child->threads.empty() && !child->reaped) ReportStatus(*child, *child->status);
    if (child->parent_death_signal != 0)
      SendSignal(*child, SignalInfo(child->parent_death_signal, SI_USER, process.id));
  }
  ++kernel.context.changes;
  const bool is_bug =
      status == SIGSEGV || status == SIGBUS || status == SIGILL || status == SIGABRT || status == SIGFPE;
  if (is_bug && !process.is_of_task) kernel.context.hardware.ProcessCrashed(process.executable, status);
  ReportStatus(process, status);
}

void EndProcessBy(Thread& thread, int status) {
  const bool is_asked = status == SIGKILL || status == SIGTERM || status == SIGINT || status == SIGHUP ||
                        status == StopSignalOf(thread.call.kernel.plan);
  if (status != 0 && !is_asked && !thread.process.is_of_task) {
    const Exit exit{WEXITSTATUS(status), WTERMSIG(status)};
    const auto stack = [&] { return thread.cpu->Backtrace(); };
    const auto core = [&] { return CoreFileOf(thread, exit.signal); };
    thread.call.context.hardware.ProcessFails({exit, stack, core});
  }
  EndProcess(thread.process, status);
}

void ReportStatus(Process& child, int status) {
  child.status = status;
  if (child.parent == nullptr) return;
  const SignalAction& action = child.parent->actions[SIGCHLD];
  const bool ended = child.threads.empty();
  child.reaped = ended && (action.handler == kIgnoreAction || (action.flags & SA_NOCLDWAIT) != 0);  // wait(2), NOTES
  siginfo_t info = ChildInfo(child, status);
  if (ended) info.si_signo = child.exit_signal;
  if (ended ? IsSignal(child.exit_signal) : (action.flags & SA_NOCLDSTOP) == 0) SendSignal(*child.parent, info);
}

Process* FindProcess(Kernel& kernel, int id) {
  for (const auto& process : kernel.processes) {
    if (process->id == id && !process->reaped) return process.get();
  }
  return nullptr;
}

Thread* FindThread(Kernel& kernel, int id) {
  for (const auto& thread : kernel.threads) {
    if (thread->id == id && thread->state != Thread::State::kEnded) return thread.get();
  }
  return nullptr;
}

Process& ProcessAt(Call& call, std::size_t argument) {
  if (call.Int(argument) == 0) return call.process;
  if (Thread* thread = FindThread(call.kernel, call.Int(argument))) return thread->process;
  if (Process* process = FindProcess(call.kernel, call.Int(argument))) return *process;
  throw Errno{ESRCH};
}

bool Selects(int whom, const Process& caller, const Process& process) {
  return whom == -1 || whom == process.id || whom == -process.group || (whom == 0 && process.group == caller.group);
}

void AddProcessCalls(CallTable& table) {
  table[SYS_clone] = [](Call& c) { return CloneTask(c, static_cast<std::uint32_t>(c[0]), c[1]); };
  table[SYS_fork] = [](Call& c) { return CloneTask(c, SIGCHLD, 0); };
  table[SYS_vfork] = [](Call& c) { return CloneTask(c, CLONE_VM | CLONE_VFORK | SIGCHLD, 0); };
  table[SYS_exit] = ExitThread;
  table[SYS_exit_group] = ExitProcess;
  table[SYS_wait4] = WaitForStatus;
  table[SYS_waitid] = WaitForInfo;
  table[SYS_gettid] = [](Call& c) -> Result { return c.thread.id; };
  table[SYS_getpid] = [](Call& c) -> Result { return c.process.id; };
  table[SYS_getppid] = [](Call& c) -> Result {
    return c.process.parent != nullptr ? c.process.parent->id : kInitProcess;
  };
  table[SYS_getpgrp] = [](Call& c) -> Result { return c.process.group; };
  table[SYS_getpgid] = [](Call& c) -> Result { return ProcessAt(c, 0).group; };
  table[SYS_getsid] = [](Call& c) -> Result { return ProcessAt(c, 0).session; };
  table[SYS_setpgid] = SetProcessGroup;
  table[SYS_setsid] = BeginSession;
}

}  // namespace sim::programs
