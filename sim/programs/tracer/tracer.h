// Tracer: starts real processes under ptrace, without the real kernel's time and randomness.
//
// Every real process is a child of faultline, and dies with it. A simulated execve starts a new one.
#pragma once

#include <cerrno>
#include <memory>
#include <string_view>

#include "sim/programs/kernel/cpu.h"
#include "sim/programs/tracer/clock_page.h"
#include "sim/programs/tracer/one_core.h"
#include "sim/programs/tracer/watchdog.h"

namespace sim::programs {

// Throws CannotRun.
[[noreturn]] void KernelRefuses(std::string_view facility, int error = errno);

class Tracer final : public Loader {
 public:
  // The machines of one thread share a tracer.
  static std::shared_ptr<Tracer> OfThisThread();
  Tracer();
  ~Tracer();

  std::unique_ptr<Cpu> Load(const Image& image) override;

  ClockPage& clock() { return *reinterpret_cast<ClockPage*>(shared_ + kVdsoBytes); }
  Watchdog& watchdog() { return watchdog_; }
  // Makes a few bytes readable in every process, until the next call. Returns their address there.
  Address Share(std::string_view bytes);

 private:
  Watchdog watchdog_;
  OneCore core_;
  int shared_file_ = -1;
  char* shared_ = nullptr;
};

}  // namespace sim::programs
