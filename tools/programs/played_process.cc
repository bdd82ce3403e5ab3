#include "tools/programs/played_process.h"

#include <utility>

namespace tools::programs {

void PlayedProcess::SetClocks(sim::programs::Clocks clocks) {
  clocks_ = clocks;
  if (!endpoint_) endpoint_ = sim::programs::MakeEndpoint(host_.node(), nodes_, host_);
  endpoint_->SetClock(clocks.monotonic);
}

// The stack's timers may fail a connection, and the process may then give it new work.
std::optional<core::Duration> PlayedProcess::Run() {
  endpoint_->Run();
  if (host_.runs()) Poll();
  return endpoint_->Run();
}

// The new stack has no listener, so it refuses connections and resets the old ones.
void PlayedProcess::Kill() {
  EndProcess();
  if (endpoint_) std::exchange(endpoint_, nullptr)->Run();
  SetClocks(clocks_);
}

}  // namespace tools::programs
