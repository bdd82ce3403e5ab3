// Process and Thread: the kernel's records of them. Programs see only these simulated ids.
#pragma once

#include <sys/resource.h>

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/programs/kernel/call.h"

namespace sim::programs {

// The kernel's struct sigaction.
struct SignalAction {
  Address handler = 0;
  std::uint64_t flags = 0;
  Address restorer = 0;
  SignalSet mask = 0;
};

// The kernel's struct io_event.
struct Completion {
  std::uint64_t data = 0;
  Address request = 0;
  Result result = 0;
  Result unused = 0;
};

// The part of a process that a child copies.
struct Inherited {
  std::vector<Descriptor> descriptors;
  FileRef folder;  // the working directory
  mode_t umask = 022;
  std::string executable;  // its path in the simulated machine
  std::vector<std::string> arguments;
  std::vector<std::string> environment;
  std::string auxiliary_vector;  // its bytes at the start of the program
  std::array<SignalAction, NSIG> actions{};
  std::array<rlimit, RLIM_NLIMITS> limits{};
  int group = 0;
  int session = 0;
  int nice = 0;
  std::uint64_t address_space = 0;
  bool has_shared_memory = false;
  std::map<Address, int> segments;  // attached by shmat
  bool is_of_task = false;          // see Machine::StartTask
  bool traps_protection = false;    // see Cpu::TrapProtection
};

struct Process : Inherited {
  // Null if the descriptor is not open.
  [[nodiscard]] File* Find(int fd) const;
  // Returns the lowest free descriptor from `least` on, or -EMFILE. Of `flags`, only O_CLOEXEC counts.
  Result Install(FileRef file, int flags, int least = 0);
  Result Close(int fd);

  int id = 0;
  Process* parent = nullptr;     // null: init
  std::vector<Thread*> threads;  // empty: it has ended
  std::vector<siginfo_t> pending;
  std::optional<int> status;  // for wait4; not yet reported
  int exit_signal = SIGCHLD;
  int parent_death_signal = 0;
  bool stopped = false;
  bool holds_parent = false;  // vfork
  bool reaped = false;
  bool adopts_orphans = false;                             // PR_SET_CHILD_SUBREAPER
  std::map<Address, std::vector<Completion>> completions;  // by context of io_setup
  Duration used{};                                         // processor time
};

struct Thread {
  enum class State : std::uint8_t { kReady, kBlocked, kEnded };
  static constexpr std::size_t kMostNameBytes = 15;

  Thread(Kernel& kernel, Process& of_process) : process(of_process), call(kernel, of_process, *this) {}

  Process& process;
  Call call;
  std::unique_ptr<Cpu> cpu;
  int id = 0;
  State state = State::kReady;
  std::string name;
  SignalSet mask = 0;
  std::optional<SignalSet> mask_after_call;
  std::vector<siginfo_t> pending;
  int sent_to_own_process = 0;  // its last such signal
  SignalStack alternate_stack{};
  bool interrupted = false;  // its call has ended with kRestarts
  Address clear_id_at = 0;   // set_tid_address(2)
  Address robust_list = 0;
  Duration stalled_until{};
  bool continued = false;       // by SIGCONT, during its call
  std::uint64_t yields = 0;     // so far
  std::uint64_t submitted = 0;  // requests of its io_submit
  std::uint32_t spins = 0;      // and pauses, since its last call
  bool is_spinning = false;
  int policy = 0;  // of sched_setscheduler(2); it changes no schedule
  Duration used{};
};

}  // namespace sim::programs
