// TracedThread: a real thread under ptrace. It is stopped whenever none of these functions runs.
#pragma once

#include <sys/ptrace.h>
#include <sys/types.h>
#include <sys/user.h>

#include <memory>

#include "sim/programs/kernel/cpu.h"
#include "sim/programs/tracer/breakpoints.h"
#include "sim/programs/tracer/sites.h"
#include "sim/programs/tracer/tracer.h"

namespace sim::programs {

// The instructions `syscall; int3`, with which the tracer makes a call in a thread's name.
inline constexpr std::uint64_t kGadget = 0xCC050F;
inline constexpr std::uint64_t kGadgetOffset = kVdsoBytes - sizeof kGadget;  // in the vDSO

// The part of a process that a child copies.
struct TracedMemory {
  Address vdso = 0;
  bool traps_cpuid = false;
  bool has_fixed_layout = false;  // these three are as in Image
  bool has_fixed_processor = false;
  bool has_raw_clock = false;
  std::string auxiliary_vector;                                   // empty: the real kernel has it
  std::vector<std::pair<Address, std::uint64_t>> generated_code;  // the watched mappings, with their sizes
  int looks_at_generated_code = 0;                                // that remain
  std::shared_ptr<Breakpoints> breakpoints;                       // null: it never stops at locks
};

// The destructor kills and reaps the process.
struct TracedProcess : TracedMemory {
  TracedProcess(pid_t of_process, pid_t of_group) : id(of_process), group(of_group) {}
  TracedProcess(const TracedProcess&) = delete;
  TracedProcess& operator=(const TracedProcess&) = delete;
  ~TracedProcess();

  pid_t id;
  pid_t group;
};

class TracedThread final : public Cpu {
 public:
  TracedThread(Tracer& tracer, std::shared_ptr<TracedProcess> process, pid_t id)
      : tracer_(tracer), process_(std::move(process)), id_(id) {}
  ~TracedThread() override;

  // Takes control of a new process, and makes a call before the gadget is mapped.
  Result FirstNative(std::uint64_t number, const Arguments& arguments);

  // elf_loader.cc: replaces the stub by the program. The process has the image's two files under these descriptors.
  void LoadProgram(const Image& image, int program, int interpreter);

  void Read(Address address, std::span<char> bytes) override;
  void Write(Address address, std::string_view bytes) override;

  Stop Resume(Duration monotonic, Duration wall) override;
  void Advance(std::uint32_t steps) override;  // breakpoints.cc
  bool StillSpins() override;                  // spins.cc
  std::string Whereabouts() override;
  std::vector<std::string> Backtrace() override;
  void Return(Result result) override { registers_.rax = static_cast<std::uint64_t>(result); }
  void Repeat(std::uint64_t number) override;
  [[nodiscard]] Address stack() const override { return registers_.rsp; }

  // These two are in signal_frame.cc.
  void EnterHandler(const HandlerEntry& entry) override;
  SignalContext LeaveHandler() override;

  Result Native(std::uint64_t number, const Arguments& arguments) override;
  Result Map(Arguments arguments, int backing, bool written_through) override;
  [[nodiscard]] std::vector<Mapping> Mappings() const override;
  void WatchGeneratedCode() override;  // processor.cc
  void TrapProtection() override;
  void LimitStack(std::uint64_t bytes) override;
  // core_file.cc
  bool WriteCore(const std::string& path, const std::map<int, const Cpu*>& threads, int signal) override;
  std::unique_ptr<Cpu> Clone(std::uint64_t flags, Address stack, Address tls) override;

 private:
  void Trace(__ptrace_request request, Address address, const void* data) const;
  // Lets the thread run with these registers. The real kernel skips the call at which it had stopped.
  void Continue(user_regs_struct registers, __ptrace_request request = PTRACE_CONT) const;
  // Returns the status of the next stop. `whom` is as for waitpid.
  int Wait(pid_t whom) const;
  [[nodiscard]] user_regs_struct RegistersFor(Address gadget, std::uint64_t number, const Arguments& arguments) const;
  Result CallAt(Address gadget, std::uint64_t number, const Arguments& arguments);
  Stop RunToStop();
  bool EmulateTimeStampCounter();
  [[nodiscard]] std::string Place() const;
  Result Direct(std::uint64_t number, const Arguments& arguments) {
    return CallAt(process_->vdso + kGadgetOffset, number, arguments);
  }
  // These two also reach code. A bad address reads as ones.
  [[nodiscard]] std::array<char, sizeof(Address)> Peek(Address address) const;
  void Poke(Address address, std::uint8_t byte);
  // Executes one instruction. False: it needs an ordinary run, and nothing has happened.
  bool Step();
  // Nothing: the thread goes on.
  std::optional<Stop> StopOfSignal(int signal);

  // --- breakpoints.cc ---
  void AddBreakpoints(const Sites& sites, Address address, const Arguments& arguments);
  void Arm(Address address);
  void ArmAllBreakpoints();
  void CountCallForBreakpoints();
  [[nodiscard]] Breakpoints::Site* ArmedSiteAt(Address address) const;
  Stop StopAtBreakpoint();
  void LeaveBreakpoint();

  // --- spins.cc ---
  bool StopsInCycle(std::size_t most_steps);
  [[nodiscard]] std::string VectorRegisters() const;

  // --- elf_loader.cc ---
  // Returns the difference between its addresses in memory and in the file.
  Address LoadSegments(int backing, int descriptor, bool is_interpreter);

  // --- placement.cc ---
  // True: the call concerns only private memory, and has been made.
  bool ServeMemoryCall(const Stop& call);
  Result PlaceMapping(Arguments arguments);
  Result MoveMapping(const Arguments& arguments);

  // --- processor.cc ---
  // The arguments are those of an mmap that has returned this address.
  void PatchSites(int backing, Address address, const Arguments& arguments);
  bool EmulateQuery();
  bool EmulatePause();
  // True: watching has caused this fault, and the thread may go on.
  bool LookAtGeneratedCode(Address fault);

  Tracer& tracer_;
  std::shared_ptr<TracedProcess> process_;
  pid_t id_;
  user_regs_struct registers_{};  // with which it will resume
  Address stopped_at_site_ = 0;
  std::map<Address, std::string> memory_of_spin_;
};

}  // namespace sim::programs
