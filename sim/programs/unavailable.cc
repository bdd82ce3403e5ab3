// The functions of machine.h and endpoint.h in a build that cannot trace programs.
#include "sim/programs/endpoint.h"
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

// NOLINTNEXTLINE(performance-unnecessary-value-param): the other definition keeps the plan
std::unique_ptr<Machine> MakeMachine(MachinePlan /*plan*/, Hardware& /*hardware*/) {
  throw CannotRun(WhyProgramsCannotRun());
}

std::unique_ptr<Endpoint> MakeEndpoint(std::uint32_t /*node*/, std::uint32_t /*nodes*/, Hardware& /*hardware*/) {
  throw CannotRun(WhyProgramsCannotRun());
}

}  // namespace sim::programs
