// The operating system: every call of the simulator for which POSIX has no portable form.
//
// os_linux.cc and os_macos.cc implement this interface. No result may influence the course of a run. Whole programs
// (sim/programs/) and the runtime (tools/runtime/) exist only on Linux, and call it directly.
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace core::os {

// --- this thread -------------------------------------------------------------------

// Sends SIGVTALRM to the thread that made it, once in each period, unless a debugger is attached. It does not use the
// heap, which a crashed node may have left locked.
class Ticker {
 public:
  enum class Clock : std::uint8_t { kThreadTime, kRealTime };

  Ticker(Clock clock, std::chrono::milliseconds period);  // the period is below a second
  ~Ticker();
  Ticker(const Ticker&) = delete;
  Ticker& operator=(const Ticker&) = delete;

 private:
  void* source_ = nullptr;  // the timer or the thread that sends the signals
  std::atomic<bool> runs_ = false;
};

// Returns the lowest address of this thread's stack.
std::optional<std::uintptr_t> StackEnd();

// --- this process ------------------------------------------------------------------

// Returns 0 if the size is unknown. A signal handler may call this function.
std::int64_t ResidentBytes();

bool IsDebugged();

// Returns the absolute path of the running program, without links, or "" if it is unknown.
std::string ProgramPath();

// Returns a path that opens the running program. On Linux it does so even after a rebuild has replaced the file.
std::string ProgramImage();

// A user's program may link the sanitizers although faultline was compiled without them.
bool HasAddressSanitizer();

// LeakSanitizer does not report the memory that this thread allocates between these two calls.
void BeginIgnoringLeaks();
void EndIgnoringLeaks();

// --- its children ------------------------------------------------------------------

// Makes a pipe whose ends are closed on exec. Returns false, and sets errno, if that fails.
bool MakePipe(std::array<int, 2>& ends);

// Turns address randomisation on or off for the children that this thread starts. Returns the earlier setting, or
// nothing if the system refuses.
std::optional<bool> RandomiseAddresses(bool wanted);

}  // namespace core::os
