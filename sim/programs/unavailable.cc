// The functions of machine.h, endpoint.h and inside.h in a build that cannot trace programs.
#include "sim/programs/endpoint.h"
#include "sim/programs/inside.h"
#include "sim/programs/machine.h"

namespace sim::programs {

std::string WhyProgramsCannotRun() {
#if defined(__linux__) && defined(__x86_64__)
  return "this faultline was built without libseccomp (Debian: libseccomp-dev)";
#else
  return "programs run only on x86-64 Linux";
#endif
}

std::vector<std::string> GapsInPortability() { return {}; }

void PrepareInside(char** /*arguments*/) {}
std::string WhyNotInside() { return WhyProgramsCannotRun(); }
std::string RunInside(absl::FunctionRef<void()> /*run*/, absl::FunctionRef<void()> /*meanwhile*/) {
  return WhyNotInside();
}

// NOLINTNEXTLINE(performance-unnecessary-value-param): the other definition keeps the plan
std::unique_ptr<Machine> MakeMachine(MachinePlan /*plan*/, Hardware& /*hardware*/) {
  throw CannotRun(WhyProgramsCannotRun());
}

std::unique_ptr<Endpoint> MakeEndpoint(std::uint32_t /*node*/, std::uint32_t /*nodes*/, Hardware& /*hardware*/) {
  throw CannotRun(WhyProgramsCannotRun());
}

}  // namespace sim::programs
