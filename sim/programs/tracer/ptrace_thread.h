// PtraceThread: a real thread under ptrace. It is stopped whenever none of these functions runs.
#pragma once

#include <sys/ptrace.h>

#include <memory>
#include <utility>

#include "sim/programs/tracer/real_thread.h"
#include "sim/programs/tracer/tracer.h"

namespace sim::programs {

// The instructions `syscall; int3`, with which the tracer makes a call in a thread's name.
inline constexpr std::uint64_t kGadget = 0xCC050F;
inline constexpr std::uint64_t kGadgetOffset = kVdsoBytes - sizeof kGadget;  // in the vDSO

class PtraceThread final : public RealThread {
 public:
  PtraceThread(Tracer& tracer, std::shared_ptr<RealProcess> process, pid_t id, Address vdso)
      : tracer_(tracer), process_(std::move(process)), id_(id), vdso_(vdso) {}
  ~PtraceThread() override;

  // Takes control of a new process, and makes a call before the gadget is mapped.
  Result FirstCall(std::uint64_t number, const Arguments& arguments);
  [[nodiscard]] const user_regs_struct& first_registers() const { return first_registers_; }
  [[nodiscard]] Address vdso() const { return vdso_; }
  // Does nothing on a machine that cannot.
  void TrapCpuid();
  // Lets the only thread of a process run freely, with these registers. Only the destructor may follow.
  std::shared_ptr<RealProcess> Detach(const user_regs_struct& registers);

  void Read(Address address, std::span<char> bytes) override;
  void Write(Address address, std::string_view bytes) override;
  Halt Run(user_regs_struct& registers) override;
  bool Step(user_regs_struct& registers) override;
  Result Call(std::uint64_t number, const Arguments& arguments) override {
    return CallAt(vdso_ + kGadgetOffset, number, arguments);
  }
  void AddFilter(std::string_view instructions) override;
  Word Peek(Address address) override;
  void Poke(Address address, std::uint8_t byte) override;
  [[nodiscard]] std::vector<Mapping> Mappings() const override { return MappingsOf(id_); }
  std::string Vectors() override;
  bool SetVectors(std::string_view vectors) override;
  std::unique_ptr<RealThread> Clone(std::uint64_t flags) override;
  [[nodiscard]] WatchedThread identity() const override { return {process_->id, id_, SIGSTOP}; }

 private:
  void Trace(__ptrace_request request, Address address, const void* data) const;
  // Lets the thread run with these registers. The real kernel skips the call at which it had stopped.
  void Continue(user_regs_struct registers, __ptrace_request request = PTRACE_CONT) const;
  // Returns the status of the next stop. `whom` is as for waitpid.
  int Wait(pid_t whom) const;
  [[nodiscard]] user_regs_struct RegistersFor(Address gadget, std::uint64_t number, const Arguments& arguments) const;
  Result CallAt(Address gadget, std::uint64_t number, const Arguments& arguments);

  Tracer& tracer_;
  std::shared_ptr<RealProcess> process_;
  pid_t id_;
  Address vdso_;
  bool traps_cpuid_ = false;
  user_regs_struct first_registers_{};  // of the process, after its execve
};

}  // namespace sim::programs
