// Cpu: a real thread, as the kernel models see it. It runs instructions, and the models decide all else.
#pragma once

#include <array>
#include <csignal>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/programs/kernel/memory.h"

namespace sim::programs {

using Arguments = std::array<std::uint64_t, 6>;
using SignalSet = std::uint64_t;  // bit 0 is signal 1

// Why a thread has stopped.
struct Stop {
  int fault = 0;  // the signal of a faulting instruction; 0: a system call
  int fault_code = 0;
  Address fault_address = 0;
  std::uint64_t number = 0;
  Arguments arguments{};
  Duration elapsed{};  // by readings of the clock

  enum class Kind : std::uint8_t {
    kCall,   // or a fault
    kPause,  // it has said that it waits in a loop
    kSpin,   // it is in a loop that it cannot leave by itself
    kLock,   // it is at a lock or an atomic instruction
  };
  Kind kind = Kind::kCall;
  std::uint64_t point = 0;  // with kLock; these two are as in Stall
  std::uint32_t pass = 0;
};

// One line of /proc/PID/maps. The last two fields are the real machine's, and a program must never see them.
struct Mapping {
  Address begin = 0;
  Address end = 0;
  std::string permissions;
  std::uint64_t offset = 0;
  std::uint64_t inode = 0;
  std::string path;
};

struct Image {
  // If the real kernel loads a program, it leaves no room for `name` on the stack. So the name then has a mapping of
  // its own, which /proc/PID/maps omits.
  static constexpr Address kNameAddress = 0x6EFF'FFFF'C000;
  // The real kernel's own pages lie between these two. Their number depends on its version.
  static constexpr Address kTopOfMappings = 0x7FFF'F7F0'0000, kRealTopOfMappings = 0x7FFF'F7FF'F000;

  int backing = -1;  // a real descriptor of an ELF file
  std::vector<std::string> arguments{};
  std::vector<std::string> environment{};
  std::array<char, 16> random{};  // AT_RANDOM
  bool traps_cpuid = false;
  std::string name{};                // AT_EXECFN; if it is empty, the real kernel's name stays
  bool has_fixed_layout = false;     // the tracer loads the program, and places its mappings
  int interpreter = -1;              // then a real descriptor of its dynamic loader, if it has one
  bool has_fixed_processor = false;  // then its spins stop it too
  bool stops_at_locks = false;
  bool has_raw_clock = false;  // its vDSO also answers CLOCK_MONOTONIC_RAW and CLOCK_BOOTTIME

  // The vector follows the arguments and the environment on a new stack (System V ABI for AMD64, §3.4.1).
  [[nodiscard]] Address AuxiliaryVectorOn(Address stack) const {
    return stack + sizeof(Address) * (arguments.size() + environment.size() + 3);
  }
};

// A stack_t without padding.
struct SignalStack {
  Address base = 0;
  int flags = 0;
  int unused = 0;
  std::uint64_t size = 0;
};

// The state that the return from a signal handler restores, besides the registers.
struct SignalContext {
  SignalSet mask = 0;
  SignalStack alternate_stack{};
};

struct HandlerEntry {
  Address handler = 0;
  Address restorer = 0;
  std::optional<Address> stack_top{};  // nullopt: the thread's current stack
  siginfo_t info{};
  SignalContext saved{};
};

// The destructor ends the real thread.
class Cpu : public Memory {
 public:
  virtual ~Cpu() = default;

  // Runs up to the next stop. Throws Unsupported if none comes.
  virtual Stop Resume(Duration monotonic, Duration wall) = 0;
  // After kLock: executes up to so many instructions.
  virtual void Advance(std::uint32_t steps) = 0;
  // After kSpin: whether the memory that the loop uses is unchanged.
  virtual bool StillSpins() = 0;
  // "Transfer (bank.cc:12) < main (bank.cc:30)"
  virtual std::string Whereabouts() = 0;
  // A line for each function, from the innermost: "Transfer (bank.cc:12)".
  virtual std::vector<std::string> Backtrace() = 0;
  virtual void Return(Result result) = 0;
  // The thread will make this call again.
  virtual void Repeat(std::uint64_t number) = 0;
  [[nodiscard]] virtual Address stack() const = 0;

  virtual void EnterHandler(const HandlerEntry& entry) = 0;
  virtual SignalContext LeaveHandler() = 0;

  // Lets the real kernel make a call that concerns only the process's own memory.
  virtual Result Native(std::uint64_t number, const Arguments& arguments) = 0;
  // mmap, with File::Backing in place of the descriptor.
  virtual Result Map(Arguments arguments, int backing, bool written_through) = 0;
  [[nodiscard]] virtual std::vector<Mapping> Mappings() const = 0;

  // The process is about to generate code that contains cpuid.
  virtual void WatchGeneratedCode() = 0;
  // From now on, mprotect stops each thread of the process too.
  virtual void TrapProtection() = 0;
  // The first thread's stack may grow to this size.
  virtual void LimitStack(std::uint64_t bytes) = 0;
  // Writes a core(5) file of the process, which has these threads by their simulated ids. A debugger selects this
  // thread, and shows the fatal signal unless it is 0. False: see errno.
  virtual bool WriteCore(const std::string& path, const std::map<int, const Cpu*>& threads, int signal) = 0;

  // Of `flags`, only CLONE_VM, CLONE_THREAD and CLONE_SETTLS count. The child's call returns 0.
  virtual std::unique_ptr<Cpu> Clone(std::uint64_t flags, Address stack, Address tls) = 0;
};

// Starts real processes.
class Loader {
 public:
  // A new process, before its first instruction. Throws Errno if the real kernel refuses the file.
  virtual std::unique_ptr<Cpu> Load(const Image& image) = 0;

  // Call this after threads have run, before code outside the simulated kernel does.
  virtual void Rest() {}

 protected:
  ~Loader() = default;
};

}  // namespace sim::programs
