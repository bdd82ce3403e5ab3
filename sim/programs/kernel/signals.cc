#include "sim/programs/kernel/signals.h"

#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <bit>
#include <cstring>
#include <utility>

#include "sim/programs/kernel/kernel.h"
#include "sim/programs/kernel/processes.h"

namespace sim::programs {
namespace {

constexpr SignalSet kIgnoredByDefault = SetOf(SIGCHLD) | SetOf(SIGCONT) | SetOf(SIGURG) | SetOf(SIGWINCH);
constexpr SignalSet kStopByDefault = SetOf(SIGSTOP) | SetOf(SIGTSTP) | SetOf(SIGTTIN) | SetOf(SIGTTOU);
constexpr SignalSet kSynchronous =
    SetOf(SIGSEGV) | SetOf(SIGBUS) | SetOf(SIGILL) | SetOf(SIGTRAP) | SetOf(SIGFPE) | SetOf(SIGSYS);
constexpr int kFirstRealTimeSignal = 32;
constexpr std::size_t kMostQueuedSignals = 4096;

SignalSet SignalsIn(const std::vector<siginfo_t>& queue) {
  SignalSet set = 0;
  for (const siginfo_t& info : queue) set |= SetOf(info.si_signo);
  return set;
}

// A handler of crashes often ends with kill(2). Any thread may take that signal, but the sender is the cause.
Thread& ThreadBehind(const siginfo_t& info, Thread& receiver) {
  if (info.si_code != SI_USER || info.si_pid != receiver.process.id) return receiver;
  for (Thread* thread : receiver.process.threads) {
    if (thread->sent_to_own_process == info.si_signo) return *thread;
  }
  return receiver;
}

void TakeDefaultAction(Thread& thread, const siginfo_t& info) {
  Process& process = thread.process;
  const int signal = info.si_signo;
  if ((SetOf(signal) & kStopByDefault) == 0) return EndProcessBy(ThreadBehind(info, thread), signal);
  if (!std::exchange(process.stopped, true)) ReportStatus(process, W_STOPCODE(signal));
}

void Continue(Process& process) {
  for (Thread* thread : process.threads) {
    thread->continued = true;
    if (thread->call.number == SYS_epoll_wait || thread->call.number == SYS_epoll_pwait) thread->call.Wake();
  }
  ReportStatus(process, kContinued);
}

void Generate(Thread& thread, std::vector<siginfo_t>& queue, const siginfo_t& info) {
  Process& process = thread.process;
  const int signal = info.si_signo;
  ++thread.call.context.changes;
  if ((SetOf(signal) & kBlockable) == 0) return TakeDefaultAction(thread, info);
  if (signal == SIGCONT && std::exchange(process.stopped, false)) Continue(process);
  // A blocked signal stays pending, since its action may change before it is unblocked (kernel/signal.c, sig_ignored).
  if (Ignores(process, signal) && (thread.mask & SetOf(signal)) == 0) return;
  if (signal < kFirstRealTimeSignal && (SignalsIn(queue) & SetOf(signal)) != 0) return;
  if (queue.size() == kMostQueuedSignals) throw Unsupported("has more than 4096 pending signals");
  queue.push_back(info);
  for (const Descriptor& descriptor : process.descriptors) {
    auto* file = dynamic_cast<SignalFile*>(descriptor.file.get());
    if (file == nullptr) continue;
    file->owner = process.id;
    file->Notify(POLLIN);
  }
}

void RunHandler(Thread& thread, const siginfo_t& info) {
  SignalAction& action = thread.process.actions[info.si_signo];
  if (std::exchange(thread.interrupted, false) && (action.flags & SA_RESTART) != 0)
    thread.cpu->Repeat(thread.call.number);
  const SignalStack stack = AlternateStack(thread);
  const SignalSet mask = std::exchange(thread.mask_after_call, std::nullopt).value_or(thread.mask);
  HandlerEntry entry{action.handler, action.restorer, std::nullopt, info, {mask, stack}};
  if ((action.flags & SA_ONSTACK) != 0 && stack.flags == 0) entry.stack_top = stack.base + stack.size;
  thread.mask |= action.mask;
  if ((action.flags & SA_NODEFER) == 0) thread.mask |= SetOf(info.si_signo);
  if ((action.flags & SA_RESETHAND) != 0) action.handler = kDefaultAction;
  try {
    thread.cpu->EnterHandler(entry);
  } catch (const Errno&) {
    EndProcessBy(thread, SIGSEGV);  // the stack has no room for the frame
  }
}

signalfd_siginfo RecordOf(const siginfo_t& info) {
  signalfd_siginfo record{};
  record.ssi_signo = info.si_signo;
  record.ssi_code = info.si_code;
  (info.si_code == SI_TIMER ? record.ssi_tid : record.ssi_pid) = info.si_pid;
  (info.si_code == SI_TIMER ? record.ssi_overrun : record.ssi_uid) = info.si_uid;
  if (info.si_code > 0) {
    record.ssi_status = info.si_status;
  } else {
    record.ssi_int = info.si_int;
    record.ssi_ptr = std::bit_cast<Address>(info.si_ptr);
  }
  return record;
}

}  // namespace

siginfo_t SignalInfo(int signal, int code, int sender) {
  siginfo_t info;
  std::memset(&info, 0, sizeof info);
  info.si_signo = signal;
  info.si_code = code;
  info.si_pid = sender;
  if (sender != 0) info.si_uid = kUser;
  return info;
}

void SendSignal(Thread& thread, const siginfo_t& info) { Generate(thread, thread.pending, info); }

void SendSignal(Process& process, const siginfo_t& info) {
  if (!process.threads.empty()) Generate(*process.threads.front(), process.pending, info);
}

void ForceSignal(Thread& thread, const siginfo_t& info) {
  const bool handles = thread.process.actions[info.si_signo].handler > kIgnoreAction;
  if (!handles || (thread.mask & SetOf(info.si_signo)) != 0) return EndProcessBy(thread, info.si_signo);
  RunHandler(thread, info);
}

bool Ignores(const Process& process, int signal) {
  const Address handler = process.actions[signal].handler;
  return handler == kIgnoreAction || (handler == kDefaultAction && (SetOf(signal) & kIgnoredByDefault) != 0);
}

SignalSet PendingSignals(const Thread& thread) { return SignalsIn(thread.pending) | SignalsIn(thread.process.pending); }

bool HasSignal(const Thread& thread) {
  for (SignalSet set = PendingSignals(thread) & ~thread.mask; set != 0; set &= set - 1) {
    if (!Ignores(thread.process, std::countr_zero(set) + 1)) return true;
  }
  return false;
}

// The thread's own signals come first. In each queue, those of faults lead, and then low numbers (kernel/signal.c,
// dequeue_signal and next_signal).
std::optional<siginfo_t> TakeSignal(Thread& thread, SignalSet wanted) {
  for (std::vector<siginfo_t>* queue : {&thread.pending, &thread.process.pending}) {
    SignalSet set = SignalsIn(*queue) & wanted;
    if (set == 0) continue;
    if ((set & kSynchronous) != 0) set &= kSynchronous;
    const auto first = std::ranges::find(*queue, std::countr_zero(set) + 1, &siginfo_t::si_signo);
    const siginfo_t info = *first;
    queue->erase(first);
    return info;
  }
  return std::nullopt;
}

void DeliverSignals(Thread& thread) {
  while (const std::optional<siginfo_t> info = TakeSignal(thread, ~thread.mask)) {
    if (Ignores(thread.process, info->si_signo)) continue;
    if (thread.process.actions[info->si_signo].handler == kDefaultAction) {
      TakeDefaultAction(thread, *info);
    } else {
      RunHandler(thread, *info);
    }
    if (thread.state == Thread::State::kEnded) return;
  }
  if (std::exchange(thread.interrupted, false)) thread.cpu->Repeat(thread.call.number);
}

SignalStack AlternateStack(const Thread& thread) {
  SignalStack stack = thread.alternate_stack;
  const bool in_use = thread.cpu->stack() - 1 - stack.base < stack.size;
  stack.flags = stack.size == 0 ? SS_DISABLE : in_use ? SS_ONSTACK : 0;
  return stack;
}

Result SignalFile::Read(Call& call, const Buffers& buffers) {
  if (buffers.size() < sizeof(signalfd_siginfo)) return -EINVAL;
  std::size_t size = 0;
  for (; size + sizeof(signalfd_siginfo) <= buffers.size(); size += sizeof(signalfd_siginfo)) {
    const std::optional<siginfo_t> info = TakeSignal(call.thread, wanted);
    if (!info) break;
    const signalfd_siginfo record = RecordOf(*info);
    buffers.Write(size, {reinterpret_cast<const char*>(&record), sizeof record});
  }
  return size > 0 ? static_cast<Result>(size) : call.Await(*this, POLLIN);
}

std::uint32_t SignalFile::Poll() const {
  const Process* process = FindProcess(kernel_, owner);
  const auto has_one = [this](const Thread* thread) { return (PendingSignals(*thread) & wanted) != 0; };
  return process != nullptr && std::ranges::any_of(process->threads, has_one) ? POLLIN : 0;
}

}  // namespace sim::programs
