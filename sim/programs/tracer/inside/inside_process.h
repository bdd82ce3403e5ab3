// InsideProcess: the address space of a program, into which the simulator is mapped too. It has one real thread.
#pragma once

#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "sim/programs/tracer/inside/job.h"
#include "sim/programs/tracer/ptrace_thread.h"

namespace sim::programs::inside {

// The functions answer as if the simulator's memory were not there. Where they cannot, the job gives up.
class InsideProcess {
 public:
  // handover.cc: takes a new process from ptrace. It has no descriptors and no filter yet.
  static std::shared_ptr<InsideProcess> TakeOver(Job& job, Tracer& tracer, PtraceThread& traced);

  InsideProcess(Job& job, std::vector<Span> reserved, Place channel, std::shared_ptr<RealProcess> real);
  InsideProcess(const InsideProcess&) = delete;
  InsideProcess& operator=(const InsideProcess&) = delete;
  ~InsideProcess();

  Trap Run(Registers& registers);
  Result Call(std::uint64_t number, const Arguments& arguments);
  std::shared_ptr<InsideProcess> Fork();

  void Read(Address address, std::span<char> bytes);
  void Write(Address address, std::string_view bytes);
  RealThread::Word Peek(Address address);
  void Poke(Address address, std::uint8_t byte);
  [[nodiscard]] std::vector<Mapping> Mappings() const;

  [[nodiscard]] Job& job() const { return job_; }
  [[nodiscard]] pid_t id() const { return real_->id; }

 private:
  static Place QuietestChannel(const Job& job);
  // The first visit of the simulator.
  void Begin();
  [[nodiscard]] bool IsReserved(Span span) const;
  void Avoid(Address begin, std::uint64_t size) const;
  void AvoidAddressesOf(std::uint64_t number, const Arguments& arguments) const;
  // Calls a function of switches.h with this place.
  template <class Function, class... Rest>
  auto There(Function function, Rest... rest) const;

  Job& job_;
  std::vector<Span> reserved_;  // for the simulator, in rising order
  std::shared_ptr<RealProcess> real_;
  Place place_;
};

}  // namespace sim::programs::inside
