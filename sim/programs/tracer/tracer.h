// Tracer: starts real processes under ptrace, without the real kernel's time and randomness.
//
// Every real process is a child of faultline, and dies with it. A simulated execve starts a new one.
#pragma once

#include <array>
#include <cerrno>
#include <map>
#include <memory>
#include <string_view>
#include <utility>

#include "sim/programs/kernel/cpu.h"
#include "sim/programs/tracer/clock_page.h"
#include "sim/programs/tracer/one_core.h"
#include "sim/programs/tracer/watchdog.h"

namespace sim::programs {

// Throws CannotRun.
[[noreturn]] void KernelRefuses(std::string_view facility, int error = errno);
// Returns the result of a real call, unless it is an error.
std::uint64_t Demand(Result result, std::string_view facility);

// elf_loader.cc: a program that does nothing. The real kernel starts it, and the tracer then loads the real one.
std::string StubProgram();

// Whether this machine can trap cpuid. The variable FAULTLINE_NO_CPUID_FAULT makes it act like one that cannot.
bool CanTrapCpuid();

class Tracer final : public Loader {
 public:
  // The machines of one thread share a tracer.
  static std::shared_ptr<Tracer> OfThisThread();
  Tracer();
  ~Tracer();

  std::unique_ptr<Cpu> Load(const Image& image) override;

  void Rest() override { TrapOwnCpuid(false); }
  // Linux reprograms the processor at each switch between a thread that traps cpuid and one that does not. Under a
  // hypervisor that doubles the cost of a call, so the tracer does as the thread that it runs.
  void TrapOwnCpuid(bool traps);
  ClockPage& clock() { return *reinterpret_cast<ClockPage*>(shared_ + kVdsoBytes); }
  [[nodiscard]] int shared_file() const { return shared_file_; }  // the vDSO, and that page
  Watchdog& watchdog() { return watchdog_; }
  // Makes a few bytes readable in every process, until the next call. Returns their distance from its vDSO.
  Address Share(std::string_view bytes);
  // Likewise, the path by which they can open a descriptor of faultline.
  Address SharePathOf(int descriptor);

  // The real processor's answer, without the sources of randomness and the number of the core.
  std::array<std::uint32_t, 4> Cpuid(std::uint32_t leaf, std::uint32_t subleaf);

 private:
  Watchdog watchdog_;
  OneCore core_;
  pid_t own_process_ = getpid();
  int shared_file_ = -1;
  int stub_file_ = -1;
  bool traps_own_cpuid_ = false;
  char* shared_ = nullptr;
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::array<std::uint32_t, 4>>
      cpuid_;  // a hypervisor answers slowly
};

}  // namespace sim::programs
