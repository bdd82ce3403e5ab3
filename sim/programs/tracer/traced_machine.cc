// Joins the simulated kernel to the tracer.
#include <sys/mman.h>

#include "absl/cleanup/cleanup.h"
#include "sim/programs/inside.h"
#include "sim/programs/kernel/scheduler.h"
#include "sim/programs/machine.h"
#include "sim/programs/tracer/decoder.h"
#include "sim/programs/tracer/fixed_processor.h"
#include "sim/programs/tracer/tracer.h"

namespace sim::programs {

std::unique_ptr<Machine> MakeMachine(MachinePlan plan, Hardware& hardware) {
  std::FILE* call_log = std::getenv("FAULTLINE_PRINT_CALLS") != nullptr ? stderr : nullptr;
  return MakeMachine(std::move(plan), hardware, Tracer::OfThisThread(), call_log);
}

std::vector<std::string> GapsInPortability() {
  std::vector<std::string> gaps;
  const auto is_lacking = [tracer = Tracer::OfThisThread()](std::uint32_t leaf) {
    return PossibleFeatures(leaf, tracer->Cpuid(leaf, 0)) != FixedCpuid(leaf, 0);
  };
  if (std::ranges::any_of(kLeavesOfFeatures, is_lacking))
    gaps.emplace_back("this processor lacks a part of x86-64-v3 or AES, so programs choose other code here");
  if (!Decoder().works()) {
    gaps.push_back(std::string("this build lacks Capstone, so xgetbv ") +
                   (CanTrapCpuid() ? "shows" : "and cpuid show") +
                   " the real processor, and threads neither leave spins nor stall at locks");
  } else if (!CanTrapCpuid()) {
    gaps.emplace_back("this machine cannot trap cpuid, so generated code other than Java's sees the real processor");
  }
  return gaps;
}

// Runs a copy of faultline itself up to its first system call.
std::string WhyProgramsCannotRun() {
  try {
    const int self = open("/proc/self/exe", O_RDONLY | O_CLOEXEC);
    if (self < 0) KernelRefuses("access to /proc");
    const absl::Cleanup close_self = [self] { close(self); };
    const std::shared_ptr<Tracer> tracer = Tracer::OfThisThread();
    const std::unique_ptr<Cpu> cpu = tracer->Load({self, {"faultline"}});
    cpu->Resume({}, {});
    cpu->Map({0, kPageBytes, PROT_READ, MAP_PRIVATE}, self, false);
    cpu->EnterHandler({});
    tracer->Load({.backing = self, .arguments = {"faultline"}, .has_fixed_layout = true});
    return "";
  } catch (const std::runtime_error& refusal) {
    return refusal.what();
  } catch (const Errno& error) {
    return "the kernel refuses execveat: " + std::generic_category().message(error.number);
  }
}

// Loads a copy of faultline itself, which patches its code, and runs it up to its first stop.
std::string WhyNotInside() {
  const int self = open("/proc/self/exe", O_RDONLY | O_CLOEXEC);
  const absl::Cleanup close_self = [self] { close(self); };
  const Image image{.backing = self, .arguments = {"faultline"}, .has_fixed_layout = true, .has_fixed_processor = true};
  const auto run = [&] {
    const std::shared_ptr<Tracer> tracer = Tracer::OfThisThread();
    tracer->Load(image)->Resume({}, {});
  };
  return RunInside(run, [] {});
}

}  // namespace sim::programs
