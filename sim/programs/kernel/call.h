// Call: one system call of one thread, from its first attempt to its result.
//
// Nothing blocks in the real kernel. A handler that cannot finish says what it waits for and returns Block(). It is
// called again from the top when a watched event holds, the timeout has passed or a signal has come.
#pragma once

#include <sys/syscall.h>

#include <array>
#include <cstdint>
#include <limits>
#include <memory>
#include <string_view>
#include <vector>

#include "sim/programs/kernel/cpu.h"
#include "sim/programs/kernel/file.h"

namespace sim::programs {

struct Kernel;
struct Process;
struct Thread;

// Results that a program never sees.
inline constexpr Result kBlocks = std::numeric_limits<Result>::min();
inline constexpr Result kRestarts = kBlocks + 1;  // interrupted; it is repeated if the handler has SA_RESTART
inline constexpr Result kNoResult = kBlocks + 2;  // the thread has ended, or has new registers

// signal(7), "Interruption of system calls and library functions by signal handlers".
enum class OnSignal : std::uint8_t { kRestart, kFail, kKeepWaiting };

class Call {
 public:
  Call(Kernel& of_machine, Process& of_process, Thread& of_thread);

  [[nodiscard]] std::uint64_t operator[](std::size_t argument) const { return arguments[argument]; }
  [[nodiscard]] int Int(std::size_t argument) const { return static_cast<int>(arguments[argument]); }
  [[nodiscard]] Memory& memory() const;
  // The file whose descriptor is this argument, or EBADF. Later attempts get the same file, even if it was closed.
  File& FileAt(std::size_t argument);

  // Only the first timeout of a call counts. A positive one lasts until the next tick.
  void SetTimeout(Duration timeout);
  void SetWallDeadline(Duration wall);
  [[nodiscard]] Duration deadline() const;
  [[nodiscard]] bool timed_out() const { return context.now >= deadline(); }
  [[nodiscard]] bool keeps_polling() const;  // its last calls were many polls that found nothing
  [[nodiscard]] Duration remaining() const;

  // Each attempt names its watches anew. Add POLLERR and POLLHUP to `events` if they end the wait.
  void Watch(File& file, std::uint32_t events) { watches_.push_back({file.shared_from_this(), events}); }
  void WatchAnyChange() { watches_all_ = true; }
  // kBlocks. If a signal interrupts the call: `progress` if that is positive, or else kRestarts or -EINTR.
  Result Block(OnSignal on_signal);
  // For a read or write that has done nothing: -EAGAIN if the file is nonblocking, or else a wait for these events.
  Result Await(File& file, std::uint32_t events);
  // For a poll, select or epoll_wait that has found nothing: 0 after the timeout, or else a wait for its watches.
  Result AwaitPoll();

  // Replaces the signal mask until the call returns, as ppoll does. A null address changes nothing.
  void MaskSignals(Address set, std::uint64_t size);
  // Sends a signal to the calling thread.
  void Raise(int signal);
  // Throws Unsupported: "calls setsockopt with DETAIL".
  [[noreturn]] void Refuse(std::string_view detail) const;

  // For the scheduler.
  void Begin(std::uint64_t of_number, const Arguments& with_arguments);
  Result Attempt();
  // Whether another attempt may end differently.
  bool IsDue();
  void Wake() { woken_ = true; }
  [[nodiscard]] bool woken() const { return woken_; }
  // Drops all references to files.
  void End();

  Kernel& kernel;
  Context& context;
  Process& process;
  Thread& thread;
  std::uint64_t number = 0;
  Arguments arguments{};
  bool retried = false;
  std::string path;  // the last one that it has named
  // The handler's own. They start empty and last until the call ends.
  std::int64_t progress = 0;
  std::shared_ptr<void> state;

 private:
  struct Watched {
    FileRef file;
    std::uint32_t events;
  };

  std::array<FileRef, 6> files_;
  std::vector<Watched> watches_;
  Duration deadline_ = kNever;
  Duration slack_{};
  bool on_wall_clock_ = false;
  bool watches_all_ = false;
  bool woken_ = false;
  bool interruptible_ = false;
  bool is_empty_poll_ = false;        // it had no time to wait, and found nothing at first
  std::uint64_t short_timeouts_ = 0;  // of less than a tick, so far
  std::uint64_t empty_polls_ = 0;     // since the thread last did anything else
  std::uint64_t seen_changes_ = 0;
};

// By number. A call without a handler ends the run as unsupported.
using Handler = Result (*)(Call&);
using CallTable = std::array<Handler, 512>;

std::string CallName(std::uint64_t number);

}  // namespace sim::programs
