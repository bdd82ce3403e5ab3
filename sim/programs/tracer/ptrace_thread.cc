#include "sim/programs/tracer/ptrace_thread.h"

#include <asm/prctl.h>
#include <elf.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>

#include <bit>
#include <cstddef>

namespace sim::programs {
namespace {

constexpr std::uint64_t kNoCall = ~std::uint64_t{0};

[[noreturn]] void KilledFromOutside() {
  throw CannotRun("a traced process was killed from outside faultline, perhaps for lack of memory");
}

void CheckCopy(ssize_t copied, std::size_t size) {
  if (copied == static_cast<ssize_t>(size)) return;
  if (copied >= 0 || errno == EFAULT) throw Errno{EFAULT};
  if (errno == ESRCH) KilledFromOutside();
  KernelRefuses("process_vm_readv");
}

}  // namespace

// The first thread stays stopped until the process ends, because the kernel reports its exit only after all others.
PtraceThread::~PtraceThread() {
  if (id_ == process_->id) return;
  const user_regs_struct exiting = RegistersFor(vdso_ + kGadgetOffset, SYS_exit, {});
  ptrace(PTRACE_SETREGS, id_, nullptr, &exiting);
  Reap(id_);
}

void PtraceThread::Trace(__ptrace_request request, Address address, const void* data) const {
  if (ptrace(request, id_, address, data) == 0) return;
  if (errno == ESRCH) KilledFromOutside();
  KernelRefuses("ptrace");
}

void PtraceThread::Continue(user_regs_struct registers, __ptrace_request request) const {
  registers.orig_rax = kNoCall;
  Trace(PTRACE_SETREGS, 0, &registers);
  Trace(request, 0, nullptr);
}

int PtraceThread::Wait(pid_t whom) const {
  int status = 0;
  if (TEMP_FAILURE_RETRY(waitpid(whom, &status, __WALL)) != id_ || !WIFSTOPPED(status)) KilledFromOutside();
  return status >> 8;
}

// --- memory and registers ------------------------------------------------------------

void PtraceThread::Read(Address address, std::span<char> bytes) {
  const iovec ours{bytes.data(), bytes.size()};
  const iovec theirs{std::bit_cast<void*>(address), bytes.size()};
  if (!bytes.empty()) CheckCopy(process_vm_readv(id_, &ours, 1, &theirs, 1, 0), bytes.size());
}

void PtraceThread::Write(Address address, std::string_view bytes) {
  const iovec ours{const_cast<char*>(bytes.data()), bytes.size()};
  const iovec theirs{std::bit_cast<void*>(address), bytes.size()};
  if (!bytes.empty()) CheckCopy(process_vm_writev(id_, &ours, 1, &theirs, 1, 0), bytes.size());
}

RealThread::Word PtraceThread::Peek(Address address) {
  return std::bit_cast<Word>(ptrace(PTRACE_PEEKTEXT, id_, address, nullptr));
}

void PtraceThread::Poke(Address address, std::uint8_t byte) {
  const Address aligned = address - address % sizeof(Address);
  Word word = Peek(aligned);
  word[address - aligned] = static_cast<char>(byte);
  Trace(PTRACE_POKETEXT, aligned, std::bit_cast<void*>(word));
}

std::string PtraceThread::Vectors() {
  constexpr std::size_t kMostBytes = std::size_t{16} << 10;
  std::string vectors(kMostBytes, '\0');
  iovec place{vectors.data(), vectors.size()};
  Trace(PTRACE_GETREGSET, NT_X86_XSTATE, &place);
  vectors.resize(place.iov_len);
  return vectors;
}

bool PtraceThread::SetVectors(std::string_view vectors) {
  iovec place{const_cast<char*>(vectors.data()), vectors.size()};
  return ptrace(PTRACE_SETREGSET, id_, NT_X86_XSTATE, &place) == 0;
}

// --- the program's own instructions --------------------------------------------------

Halt PtraceThread::Run(user_regs_struct& registers) {
  tracer_.TrapOwnCpuid(traps_cpuid_);
  Continue(registers);
  // If the process is killed, a wait for its first thread alone would never end.
  const int status = Wait(id_ == process_->id ? -process_->group : id_);
  Trace(PTRACE_GETREGS, 0, &registers);
  if (status >> 8 == PTRACE_EVENT_SECCOMP) return {Halt::Kind::kCall};
  if (status == SIGSTOP) return {Halt::Kind::kLook};
  siginfo_t info{};
  Trace(PTRACE_GETSIGINFO, 0, &info);
  return {Halt::Kind::kSignal, status, info.si_code, std::bit_cast<Address>(info.si_addr)};
}

bool PtraceThread::Step(user_regs_struct& registers) {
  Continue(registers, PTRACE_SINGLESTEP);
  int status = Wait(id_);
  for (; status == SIGSTOP; status = Wait(id_)) Trace(PTRACE_SINGLESTEP, 0, nullptr);  // the watchdog was late
  Trace(PTRACE_GETREGS, 0, &registers);
  return status == SIGTRAP;
}

// --- calls in the thread's name ------------------------------------------------------

user_regs_struct PtraceThread::RegistersFor(Address gadget, std::uint64_t number, const Arguments& arguments) const {
  user_regs_struct r = first_registers_;
  r.rip = gadget;
  r.rax = number;
  r.orig_rax = kNoCall;
  std::size_t next = 0;
  for (auto* argument : {&r.rdi, &r.rsi, &r.rdx, &r.r10, &r.r8, &r.r9}) *argument = arguments[next++];
  return r;
}

Result PtraceThread::CallAt(Address gadget, std::uint64_t number, const Arguments& arguments) {
  Continue(RegistersFor(gadget, number, arguments));
  for (int status = Wait(id_); status != SIGTRAP; status = Wait(id_)) {
    if (status == SIGSEGV) throw Unsupported("has unmapped its vDSO");
    Trace(PTRACE_CONT, 0, nullptr);
  }
  user_regs_struct after{};
  Trace(PTRACE_GETREGS, 0, &after);
  return static_cast<Result>(after.rax);
}

Result PtraceThread::FirstCall(std::uint64_t number, const Arguments& arguments) {
  constexpr std::uint64_t kOptions =
      PTRACE_O_EXITKILL | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK;
  if (Wait(id_) != SIGTRAP) throw Errno{ENOEXEC};  // the kernel found the file damaged while it loaded it
  Trace(PTRACE_SETOPTIONS, 0, std::bit_cast<void*>(kOptions));
  Trace(PTRACE_GETREGS, 0, &first_registers_);
  const Address entry = first_registers_.rip;
  const void* code = Get<void*>(entry);
  Trace(PTRACE_POKETEXT, entry, std::bit_cast<void*>(kGadget));
  const Result result = CallAt(entry, number, arguments);
  Trace(PTRACE_POKETEXT, entry, code);
  return result;
}

void PtraceThread::TrapCpuid() { traps_cpuid_ = CanTrapCpuid() && Call(SYS_arch_prctl, {ARCH_SET_CPUID, 0}) == 0; }

std::shared_ptr<RealProcess> PtraceThread::Detach(const user_regs_struct& registers) {
  Continue(registers, PTRACE_DETACH);
  return process_;
}

void PtraceThread::AddFilter(std::string_view instructions) {
  const Address filter = vdso_ + tracer_.Share(instructions);
  const Address header = filter + instructions.size();  // a struct sock_fprog
  Put(header, std::array<std::uint64_t, 2>{instructions.size() / sizeof(sock_filter), filter});
  Demand(Call(SYS_seccomp, {SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_TSYNC, header}), "seccomp");
}

std::unique_ptr<RealThread> PtraceThread::Clone(std::uint64_t flags) {
  const bool is_thread = (flags & CLONE_THREAD) != 0;
  const std::uint64_t real_flags = is_thread ? CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD
                                             : (flags & CLONE_VM) | CLONE_PARENT | SIGCHLD;
  const auto id = static_cast<pid_t>(Demand(Call(SYS_clone, {real_flags}), "another thread or process"));
  auto child = std::make_unique<PtraceThread>(
      tracer_, is_thread ? process_ : std::make_shared<RealProcess>(id, process_->group), id, vdso_);
  child->traps_cpuid_ = traps_cpuid_;
  child->first_registers_ = first_registers_;
  child->Wait(id);
  return child;
}

}  // namespace sim::programs
