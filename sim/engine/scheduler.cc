#include "sim/engine/scheduler.h"

#include <algorithm>

namespace sim {

[[gnu::flatten]] void Scheduler::PushLast(core::TrueTime at, EventKind kind, std::uint32_t slot, std::uint32_t to) {
  Push(Numbered(at, Schedule::kLast, kind, slot, to));
}

[[gnu::flatten]] std::uint64_t Scheduler::PushRanked(core::TrueTime at, EventKind kind, std::uint32_t slot,
                                                     std::uint32_t to, core::Chooser& chooser) {
  return Push(Numbered(at, schedule_.RankOf(StreamOf(kind), to, chooser), kind, slot, to));
}

[[gnu::flatten]] std::uint64_t Scheduler::PushAny(core::TrueTime at, std::uint64_t sequence, EventKind kind,
                                                  std::uint32_t slot, std::uint32_t to) {
  return Push({at.time_since_epoch().count(), sequence, kind, slot, to});
}

void Scheduler::ScheduleAhead(core::TrueTime at, EventKind kind, std::uint32_t slot, std::uint32_t fault,
                              std::uint32_t ordinal, core::Chooser& chooser) {
  ahead_.push_back(Numbered(at, schedule_.RankOfEnd(kind, fault, ordinal, chooser), kind, slot, 0));
}

void Scheduler::PushAsIfAhead(core::TrueTime at, EventKind kind, std::uint32_t slot, std::uint32_t fault,
                              std::uint32_t ordinal, core::Chooser& chooser) {
  const std::uint64_t rank = schedule_.RankOfEnd(kind, fault, ordinal, chooser);
  const std::uint64_t number = reserved_ + 2 * std::uint64_t{slot} + (kind == kFaultEnd ? 1 : 0);
  Push({at.time_since_epoch().count(), rank << kCountBits | number, kind, slot, 0});
}

void Scheduler::Unfold() {
  reserved_ = scheduled_;
  scheduled_ += 2 * (std::uint64_t{UINT32_MAX} + 1);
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
