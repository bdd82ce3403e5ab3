// The frame of a signal handler, laid out as by Linux (arch/x86/kernel/signal_64.c,
// arch/x86/include/uapi/asm/sigcontext.h).
//
// The tracer builds it, so the real kernel knows no handler and no mask, and has no say in the delivery.
#include <sys/ucontext.h>

#include <bit>
#include <cstddef>

#include "sim/programs/tracer/traced_thread.h"

namespace sim::programs {
namespace {

// glibc's ucontext_t is longer than the kernel's.
struct KernelContext {
  std::uint64_t flags;
  Address link;
  SignalStack stack;
  mcontext_t machine;
  SignalSet mask;
};

struct SignalFrame {
  Address restorer;
  KernelContext context;
  siginfo_t info;
};

constexpr std::uint64_t kRedZone = 128;
constexpr std::uint64_t kDirectionFlag = 0x400;

// Of the vector registers: the part before AMX, which no program is granted. The rest would overflow a small alternate
// stack.
constexpr std::size_t kMostSavedBytes = 2696;

}  // namespace

void TracedThread::EnterHandler(const HandlerEntry& entry) {
  std::string vectors = real_->Vectors();
  vectors.resize(process_->has_fixed_processor ? kMostSavedBytes : std::min(vectors.size(), kMostSavedBytes));
  const Address vectors_at = (entry.stack_top.value_or(registers_.rsp - kRedZone) - vectors.size()) / 64 * 64;

  SignalFrame frame{};
  frame.restorer = entry.restorer;
  frame.info = entry.info;
  frame.context.mask = entry.saved.mask;
  frame.context.stack = entry.saved.alternate_stack;
  frame.context.machine.fpregs = std::bit_cast<fpregset_t>(vectors_at);
  for (std::size_t i = 0; i < kSavedRegisters.size(); ++i)
    frame.context.machine.gregs[i] = static_cast<greg_t>(registers_.*kSavedRegisters[i]);
  const Address frame_at = (vectors_at - sizeof frame) / 16 * 16 - 8;
  Peek(frame_at);  // the first thread's stack grows for this, but since Linux 6.4 not for process_vm_writev
  Write(vectors_at, vectors);
  Put(frame_at, frame);

  registers_.rip = entry.handler;
  registers_.rsp = frame_at;
  registers_.rdi = static_cast<std::uint64_t>(entry.info.si_signo);
  registers_.rsi = frame_at + offsetof(SignalFrame, info);
  registers_.rdx = frame_at + offsetof(SignalFrame, context);
  registers_.rax = 0;
  registers_.eflags &= ~kDirectionFlag;
}

// The handler's return has popped the restorer.
SignalContext TracedThread::LeaveHandler() {
  const auto context = Get<KernelContext>(registers_.rsp);
  if (context.machine.fpregs != nullptr) {
    std::string vectors = real_->Vectors();
    Read(std::bit_cast<Address>(context.machine.fpregs), {vectors.data(), std::min(vectors.size(), kMostSavedBytes)});
    if (!real_->SetVectors(vectors)) throw Errno{EFAULT};
  }
  for (std::size_t i = 0; i < kSavedRegisters.size(); ++i)
    registers_.*kSavedRegisters[i] = static_cast<std::uint64_t>(context.machine.gregs[i]);
  return {context.mask, context.stack};
}

}  // namespace sim::programs
