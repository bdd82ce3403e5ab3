// Signals: their generation and delivery (signal(7)). A thread gets one only at the end of a call, or at a fault.
#pragma once

#include <csignal>
#include <optional>

#include "sim/programs/kernel/process.h"

namespace sim::programs {

constexpr SignalSet SetOf(int signal) { return SignalSet{1} << (signal - 1); }
constexpr bool IsSignal(int number) { return number >= 1 && number < NSIG; }

inline constexpr SignalSet kBlockable = ~(SetOf(SIGKILL) | SetOf(SIGSTOP));
inline constexpr Address kDefaultAction = 0;  // SIG_DFL
inline constexpr Address kIgnoreAction = 1;   // SIG_IGN

siginfo_t SignalInfo(int signal, int code, int sender);
void SendSignal(Thread& thread, const siginfo_t& info);
void SendSignal(Process& process, const siginfo_t& info);
// For a fault: the process dies unless it can handle the signal now.
void ForceSignal(Thread& thread, const siginfo_t& info);

bool Ignores(const Process& process, int signal);
// Those of the thread and of its process.
SignalSet PendingSignals(const Thread& thread);
// Whether a pending signal interrupts the thread's call.
bool HasSignal(const Thread& thread);
std::optional<siginfo_t> TakeSignal(Thread& thread, SignalSet wanted);
// Enters the handler of each signal that is pending and not blocked, or takes its default action.
void DeliverSignals(Thread& thread);

// As sigaltstack reports it.
SignalStack AlternateStack(const Thread& thread);

// signalfd(2).
class SignalFile final : public File {
 public:
  SignalFile(Call& call, int open_flags)
      : File(call.context, open_flags), owner(call.process.id), kernel_(call.kernel) {}

  Result Read(Call& call, const Buffers& buffers) override;
  [[nodiscard]] std::uint32_t Poll() const override;
  [[nodiscard]] std::string Name() const override { return "anon_inode:[signalfd]"; }

  SignalSet wanted = 0;
  int owner;  // of the processes that have the file, the last that got a signal

 private:
  Kernel& kernel_;
};

}  // namespace sim::programs
