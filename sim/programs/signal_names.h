// The names and numbers of the signals of x86-64 Linux, on every platform; see signal(7).
#pragma once

#include <array>
#include <string>
#include <string_view>

namespace sim::programs {

inline constexpr int kTerminationSignal = 15;
// As the C library numbers them.
inline constexpr int kFirstRealTimeSignal = 34, kLastRealTimeSignal = 64;

// From 1 on.
inline constexpr std::array<std::string_view, 31> kSignalNames{
    "HUP",  "INT",  "QUIT", "ILL",    "TRAP",   "ABRT",  "BUS",  "FPE",  "KILL", "USR1", "SEGV",
    "USR2", "PIPE", "ALRM", "TERM",   "STKFLT", "CHLD",  "CONT", "STOP", "TSTP", "TTIN", "TTOU",
    "URG",  "XCPU", "XFSZ", "VTALRM", "PROF",   "WINCH", "IO",   "PWR",  "SYS"};

// "SIGTERM", or "signal 37".
inline std::string NameOfSignal(int signal) {
  const auto place = static_cast<std::size_t>(signal - 1);
  return place < kSignalNames.size() ? "SIG" + std::string(kSignalNames[place]) : "signal " + std::to_string(signal);
}

// Of "SIGQUIT", "QUIT", "3" or "SIGRTMIN+3", in capitals. 0: the text names no signal.
inline int NumberOfSignal(std::string_view text) {
  if (text.starts_with("SIG")) text.remove_prefix(3);
  if (text == "RTMIN") return kFirstRealTimeSignal;
  if (text == "RTMAX") return kLastRealTimeSignal;
  for (int signal = 1; signal <= kLastRealTimeSignal; ++signal) {
    const bool is_real_time =
        signal >= kFirstRealTimeSignal && (text == "RTMIN+" + std::to_string(signal - kFirstRealTimeSignal) ||
                                           text == "RTMAX-" + std::to_string(kLastRealTimeSignal - signal));
    if (is_real_time || text == std::to_string(signal) || "SIG" + std::string(text) == NameOfSignal(signal))
      return signal;
  }
  return 0;
}

}  // namespace sim::programs
