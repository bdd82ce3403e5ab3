// Switches: the simulator enters a program and returns from it, or moves to another process.
//
// Any code of the simulator may find itself at home from one instruction to the next (README.md). So each function here
// first moves to the place that it is given, and from then on touches only its stack and the job.
#pragma once

#include <sys/types.h>
#include <sys/user.h>

#include <array>
#include <atomic>
#include <csignal>
#include <cstddef>
#include <cstdint>

#include "sim/programs/tracer/inside/shared_memory.h"
#include "sim/programs/tracer/real_thread.h"

namespace sim::programs::inside {

// A process that the simulator can be in. The low bits are its channel: a move wakes only the processes of one channel.
using Place = std::uint32_t;
inline constexpr Place kHome = 0, kChannels = 32;
constexpr pid_t ProcessAt(Place place) { return static_cast<pid_t>(place / kChannels); }
constexpr Place PlaceOf(pid_t process, Place channel) { return static_cast<Place>(process) * kChannels + channel; }

// The protection keys in a program's process (pkeys(7)). The program's own memory has key 0.
inline constexpr std::uint64_t kKeyOfSimulator = 1, kKeyOfBoth = 2;

// The watchdog's signal, which is blocked unless the program runs. A handler starts without the right to its own stack.
// So before Linux 6.12, a second signal at that moment would kill the process.
inline constexpr int kLookSignal = SIGURG;
inline constexpr std::array kCaughtSignals{SIGSYS, SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP, kLookSignal};

// The registers of a thread that does not run.
struct alignas(64) Registers {
  static constexpr std::size_t kMostVectorBytes = 2688;  // with AVX-512

  std::array<char, kMostVectorBytes> vectors{};  // in the layout of XSAVE
  user_regs_struct general{};
};

// The parts of XSAVE's state that programs can use: not the protection keys, and not AMX.
struct VectorLayout {
  std::uint32_t components = 0;
  std::uint32_t bytes = 0;
};
VectorLayout FindVectorLayout();

// Why the program has returned to the simulator.
struct Trap {
  int signal = 0;  // 0: the processor refused its registers
  int code = 0;
  Address address = 0;
  std::uint32_t architecture = 0;  // of a system call
};

// The state of one job's switches. It must lie in the shared heap.
struct Turn {
  std::atomic<Place> place = kHome;  // a futex; only this process runs
  std::atomic<void*> saved_stack{};  // of the simulator, during a move or while a program runs; otherwise null
  VectorLayout layout;
  Registers* running = nullptr;
  Trap trap;
};
void SetTurnOfThisThread(Turn* of_this_thread);

// Each process has its own copy of this memory, at the same address.
struct OwnMemory {
  alignas(kPageBytes) Address simulators_fs_base = 0;             // with kKeyOfSimulator
  alignas(kPageBytes) std::array<std::uint64_t, 9> last_words{};  // of Enter; from here on with kKeyOfBoth
  alignas(kPageBytes) std::array<char, std::size_t{56} << 10> signal_stack{};
};
const OwnMemory& AddressOfOwnMemory();

// For a new process: the only code whose calls are real, the handler of its signals, and its first registers.
Span CodeOfSwitches();
Address SignalHandler();
Address SignalRestorer();
void BeginToWait(Place place, user_regs_struct& registers);

// The functions below throw this if the process has been killed. The simulator is then at home.
struct ProcessLost {};

void MoveHome();
// Runs the program up to its next signal. `registers` must lie in the shared heap.
Trap Enter(Place place, Registers* registers);
// A real call. Its pointers may lead to the program's memory, or to the simulator's stack.
Result CallIn(Place place, std::uint64_t number, Arguments arguments);
// Between the program's memory and the simulator's stack. False: a bad address has ended it.
bool CopyIn(Place place, void* to, const void* from, std::size_t size);
// The child waits for the simulator, and dies with faultline.
Result ForkIn(Place place, Place channel, pid_t faultline);

// For another thread, from time to time: brings the simulator home if its process has been killed. False: it was
// between two instructions of its own, so it is lost.
bool Rescue(Turn& of_job);

}  // namespace sim::programs::inside
