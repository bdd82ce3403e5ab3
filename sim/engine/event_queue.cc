#include "sim/engine/event_queue.h"

namespace sim {

// An unused wheel is not copied.
EventQueue& EventQueue::operator=(const EventQueue& other) {
  if (this == &other) return *this;
  now_ = other.now_;
  is_wheel_ = other.is_wheel_;
  heap_ = other.heap_;
  wheel_ = other.is_wheel_ ? other.wheel_ : std::nullopt;
  return *this;
}

void EventQueue::PushToHeap(std::int64_t at, std::uint64_t sequence, std::uint64_t kind, std::uint32_t slot,
                            std::uint32_t to) {
  heap_.Push({at, sequence, kind, slot, to});
  if (heap_.size() > kMany) ToWheel();
}

bool EventQueue::PopFromHeap(Event& first) {
  if (heap_.empty()) return false;
  first = heap_.Pop();
  now_ = first.at;
  return true;
}

void EventQueue::ToWheel() {
  if (!wheel_) wheel_.emplace();
  wheel_->Restart(now_);
  while (!heap_.empty()) wheel_->Push(heap_.Pop());
  is_wheel_ = true;
}

void EventQueue::ToHeap(std::int64_t now) {
  while (!wheel_->empty()) heap_.Push(wheel_->Pop());
  now_ = now;
  is_wheel_ = false;
}

}  // namespace sim
