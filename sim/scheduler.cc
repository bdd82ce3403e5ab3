#include "sim/scheduler.h"

#include <algorithm>

namespace sim {

void Scheduler::ScheduleAhead(core::TrueTime at, EventKind kind, std::uint32_t slot, std::uint32_t fault,
                              std::uint32_t ordinal, core::Chooser& chooser) {
  ahead_.push_back(Numbered(at, schedule_.RankOfEnd(kind, fault, ordinal, chooser), kind, slot, 0));
}

void Scheduler::Unfold() {
  std::sort(ahead_.begin(), ahead_.end(), [](const Event& a, const Event& b) { return Earlier(b, a); });
  PushNextAhead();
}

void Scheduler::PutBack(const Event& event) { Push(event); }

void Scheduler::PushNextAhead() {
  if (ahead_.empty()) return;
  Push(ahead_.back());
  ahead_.pop_back();
}

}  // namespace sim
