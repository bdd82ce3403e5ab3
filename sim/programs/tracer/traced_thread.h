// TracedThread: a thread of a program, with the processor and the layout that are alike on every machine.
#pragma once

#include <sys/user.h>

#include <bit>
#include <memory>

#include "sim/programs/kernel/cpu.h"
#include "sim/programs/tracer/breakpoints.h"
#include "sim/programs/tracer/real_thread.h"
#include "sim/programs/tracer/sites.h"
#include "sim/programs/tracer/tracer.h"

namespace sim::programs {

inline constexpr Address kProgramBase = 0x5555'5555'4000;  // of a position-independent one: ELF_ET_DYN_BASE
inline constexpr Address kStubAddress = 0x5560'0000'0000;  // the heap of brk(2) follows it

// The state that the threads of a process share. A child copies it.
struct TracedProcess {
  Address vdso = 0;
  bool has_fixed_layout = false;  // these three are as in Image
  bool has_fixed_processor = false;
  bool has_raw_clock = false;
  std::string auxiliary_vector;                                   // empty: the real kernel has it
  std::vector<std::pair<Address, std::uint64_t>> generated_code;  // the watched mappings, with their sizes
  int looks_at_generated_code = 0;                                // that remain
  std::shared_ptr<Breakpoints> breakpoints;                       // null: it never stops at locks
};

class TracedThread final : public Cpu {
 public:
  TracedThread(Tracer& tracer, std::shared_ptr<TracedProcess> process, std::unique_ptr<RealThread> real,
               const user_regs_struct& registers)
      : tracer_(tracer), process_(std::move(process)), real_(std::move(real)), registers_(registers) {}

  // Another tracer goes on with this thread.
  void HandOver(std::unique_ptr<RealThread> real) { real_ = std::move(real); }
  void AddFilter(std::string_view instructions) { real_->AddFilter(instructions); }

  // elf_loader.cc: replaces the stub by the program. The process has the image's two files under these descriptors.
  void LoadProgram(const Image& image, int program, int interpreter);

  void Read(Address address, std::span<char> bytes) override { real_->Read(address, bytes); }
  void Write(Address address, std::string_view bytes) override { real_->Write(address, bytes); }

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
  [[nodiscard]] std::vector<Mapping> Mappings() const override { return real_->Mappings(); }
  void WatchGeneratedCode() override;  // processor.cc
  void TrapProtection() override;
  void LimitStack(std::uint64_t bytes) override;
  // core_file.cc
  bool WriteCore(const std::string& path, const std::map<int, const Cpu*>& threads, int signal) override;
  std::unique_ptr<Cpu> Clone(std::uint64_t flags, Address stack, Address tls) override;

 private:
  Stop RunToStop();
  bool EmulateTimeStampCounter();
  [[nodiscard]] std::string Place() const;
  Result Direct(std::uint64_t number, const Arguments& arguments) { return real_->Call(number, arguments); }
  RealThread::Word Peek(Address address) { return real_->Peek(address); }
  void Poke(Address address, std::uint8_t byte) { real_->Poke(address, byte); }
  // Eight bytes, from the next instruction on.
  std::uint64_t Code() { return std::bit_cast<std::uint64_t>(Peek(registers_.rip)); }
  // Executes one instruction. False: it needs an ordinary run, and nothing has happened.
  bool Step();
  // Nothing: the thread goes on.
  std::optional<Stop> StopOfSignal(const Halt& halt);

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
  std::unique_ptr<RealThread> real_;
  user_regs_struct registers_;  // with which it will resume
  Address stopped_at_site_ = 0;
  std::map<Address, std::string> memory_of_spin_;
};

}  // namespace sim::programs
