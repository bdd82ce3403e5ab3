// The places where a cluster hands its logs and disks to a Capture. A machine changes only in its steps, so its state
// after an event lasts until the next step of any later event.
#include <utility>

#include "protocols/core/check.h"
#include "sim/programs/capture.h"
#include "tools/programs/computer.h"

namespace tools::programs {

void Cluster::EndCaptureIfDue() {
  if (capture != nullptr && core::ThisThreadsCheckContext().event >= capture->last_event) EndCapture();
}

void Cluster::EndCapture() {
  const sim::programs::Capture* const ended = std::exchange(capture, nullptr);
  if (ended == nullptr) return;
  for (const auto& computer : computers) computer->AddTo(*ended);
  if (ended->done) ended->done(core::ThisThreadsCheckContext().event);
}

// After an early error, a node may have no machine yet. Its log is then empty.
void Computer::AddTo(const sim::programs::Capture& capture) {
  if (node_ >= cluster_.setup.plan.programs->machines.size()) return;
  if (capture.log) capture.log(Name(), console_.TakeLongCopy());
  if (capture.disk && behaviour_ && behaviour_->machine() != nullptr) capture.disk(Name(), *behaviour_->machine());
}

}  // namespace tools::programs
