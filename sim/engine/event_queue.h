// The engine's pending-event set: a heap while there are few events, a timing wheel otherwise.
//
// A cluster of five nodes has ten to fifty events pending, and a fleet of collectors tens of thousands. One run can
// move between these extremes. Events leave in a total order, so switching the structure during a run is unobservable.
// This class therefore decides, and scenarios have no option for it.
//
// The surprise is that it switches at all. Our wheel sorts small slots immediately, so it beats the heap at every size
// (tests/benchmarks/event_queue.cc). But a wheel is 324 KiB, while a heap of 16 events is half a KiB. Worlds with few
// pending events are the ones that are forked and kept by the thousand.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "protocols/core/likely.h"
#include "sim/engine/event.h"
#include "sim/engine/queues/heap.h"
#include "sim/engine/queues/wheel.h"

namespace sim {

class EventQueue {
 public:
  // Up to kMany events, the heap costs at most 9 ns per event more than the wheel. kFew is far lower, so switching back
  // is rare. A size that oscillates between the two causes at most one switch per kMany - kFew events, which costs a
  // few nanoseconds per event.
  static constexpr std::size_t kMany = 16;
  static constexpr std::size_t kFew = 4;

  EventQueue() = default;
  EventQueue(const EventQueue& other) { *this = other; }
  EventQueue& operator=(const EventQueue& other);

  std::size_t size() const { return is_wheel_ ? wheel_->size() : heap_.size(); }
  bool empty() const { return size() == 0; }
  bool is_wheel() const { return is_wheel_; }  // for tests; it makes no other difference

  // The time of the next event; there must be one.
  std::int64_t Min() const { return is_wheel_ ? wheel_->Min() : heap_.Min(); }

  // The event must not be earlier than the last one popped.
  void Push(const Event& event) {
    if (is_wheel_) return wheel_->Push(event);
    PushToHeap(event.at, event.sequence, event.kind, event.slot, event.to);
  }

  // Like Push, if that needs no more memory and no change of structure. False: nothing was done.
  bool TryPush(const Event& event) { return core::Usually(is_wheel_) && wheel_->TryPush(event); }

  // There must be an event.
  Event Pop() {
    Event first{};
    TryPop(first);
    return first;
  }
  // False: the queue is empty. The wheel never is.
  [[gnu::always_inline]] bool TryPop(Event& first) {
    if (core::Rarely(!is_wheel_)) return PopFromHeap(first);
    first = wheel_->Pop();
    if (wheel_->size() < kFew) [[unlikely]]
      ToHeap(first.at);
    return true;
  }
  // A guess at the next event's slot, for prefetching. Call it after a pop.
  std::uint32_t GuessNextSlot() const { return core::Usually(is_wheel_) ? wheel_->GuessNextSlot() : 0; }

 private:
  // Takes the event's members, so that the caller keeps them in registers.
  [[gnu::noinline]] void PushToHeap(std::int64_t at, std::uint64_t sequence, std::uint64_t kind, std::uint32_t slot,
                                    std::uint32_t to);
  [[gnu::noinline]] bool PopFromHeap(Event& first);
  void ToWheel();
  void ToHeap(std::int64_t now);

  std::int64_t now_ = 0;   // in heap mode: the time of the last event popped, where a wheel would start
  bool is_wheel_ = false;  // the other structure is empty
  HeapQueue heap_;
  std::optional<WheelQueue> wheel_;  // kept after the first switch, so that later switches allocate nothing
};

}  // namespace sim
