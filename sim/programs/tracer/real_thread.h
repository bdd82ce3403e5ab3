// RealThread: the means by which a tracer runs a thread's instructions and reaches its memory. TracedThread builds all
// else on them, so that a program cannot tell which tracer it has.
#pragma once

#include <sys/types.h>
#include <sys/user.h>

#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/programs/kernel/cpu.h"

namespace sim::programs {

// In the order of mcontext_t::gregs.
inline constexpr auto kSavedRegisters = [] {
  using R = user_regs_struct;
  return std::array{&R::r8,  &R::r9,  &R::r10, &R::r11, &R::r12, &R::r13, &R::r14, &R::r15, &R::rdi,
                    &R::rsi, &R::rbp, &R::rbx, &R::rdx, &R::rax, &R::rcx, &R::rsp, &R::rip, &R::eflags};
}();

// The destructor kills and reaps the process.
struct RealProcess {
  RealProcess(pid_t of_process, pid_t of_group) : id(of_process), group(of_group) {}
  RealProcess(const RealProcess&) = delete;
  RealProcess& operator=(const RealProcess&) = delete;
  ~RealProcess();

  pid_t id;
  pid_t group;
};

// Lets a dying thread pass its remaining stops.
void Reap(pid_t thread);
// From /proc.
std::vector<Mapping> MappingsOf(pid_t thread);

// Why the instructions have stopped.
struct Halt {
  enum class Kind : std::uint8_t { kCall, kSignal, kLook };  // kLook: the watchdog's signal
  Kind kind = Kind::kCall;
  int signal = 0;  // these three are as in siginfo_t
  int code = 0;
  Address address = 0;
};

// The real thread that gets the watchdog's signal.
struct WatchedThread {
  pid_t process = 0;
  pid_t thread = 0;
  int signal = 0;
};

// The destructor ends the thread.
class RealThread : public Memory {
 public:
  using Word = std::array<char, sizeof(Address)>;

  virtual ~RealThread() = default;

  // Runs up to a signal, or a call that a filter stops. That call is not made, and its number is in `orig_rax`.
  virtual Halt Run(user_regs_struct& registers) = 0;
  // Executes one instruction. False: it has faulted.
  virtual bool Step(user_regs_struct& registers) = 0;
  // Makes a real call in the thread's name.
  virtual Result Call(std::uint64_t number, const Arguments& arguments) = 0;
  // Adds a seccomp filter to all threads of the process. Of several filters, the strictest answer counts (seccomp(2)).
  virtual void AddFilter(std::string_view instructions) = 0;

  // These two also reach code. A bad address reads as ones.
  virtual Word Peek(Address address) = 0;
  virtual void Poke(Address address, std::uint8_t byte) = 0;
  [[nodiscard]] virtual std::vector<Mapping> Mappings() const = 0;

  // The floating-point and vector registers, in the layout of XSAVE.
  virtual std::string Vectors() = 0;
  // False: the processor would refuse them.
  virtual bool SetVectors(std::string_view vectors) = 0;

  // Of `flags`, only CLONE_VM and CLONE_THREAD count.
  virtual std::unique_ptr<RealThread> Clone(std::uint64_t flags) = 0;
  [[nodiscard]] virtual WatchedThread identity() const = 0;
};

}  // namespace sim::programs
