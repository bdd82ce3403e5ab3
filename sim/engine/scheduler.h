// The scheduler holds the pending events in the order of (time, sequence number), and assigns the numbers.
//
// Events known from the start, such as both ends of every window, wait outside the queue. Only the next of them is
// inside, so a storm with a hundred future windows does not slow down other events.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "protocols/core/chooser.h"
#include "protocols/core/types.h"
#include "sim/engine/event.h"
#include "sim/engine/event_queue.h"
#include "sim/engine/schedule.h"

namespace sim {

enum EventKind : std::uint8_t {
  kMessage,  // the kinds that wake nodes come first, up to kLastOfNodes
  kTimer,
  kSync,
  kRequest,
  kReply,
  kClientWake,
  kClientTimeout,
  kFaultBegin,
  kFaultEnd,
  kFaultTick,
  kSettle,
  kRestart,
  kRead,
  kWorked,   // a busy node has finished processing an event
  kClosing,  // the run ends soon
  kLink,     // of a chain of handovers; it is not counted as an event
};
inline constexpr EventKind kLastOfNodes = kReply;

class Scheduler {
 public:
  Scheduler(const SchedulePlan& plan, std::uint32_t nodes, core::Chooser& chooser) : schedule_(plan, nodes, chooser) {}

  bool empty() const { return queue_.empty(); }
  std::size_t pending() const { return queue_.size() + ahead_.size(); }
  // Excludes the events that were known from the start and still wait outside the queue. No protocol created those.
  std::size_t queued() const { return queue_.size(); }
  // Whether any queued event will wake a node.
  bool wakes_nodes() const { return queue_.size() > others_; }

  // Returns the event's sequence number.
  std::uint64_t Push(core::TrueTime at, EventKind kind, std::uint32_t slot, std::uint32_t to, core::Chooser& chooser) {
    if (schedule_.ranks()) [[unlikely]]
      return PushRanked(at, kind, slot, to, chooser);
    const Event event = Numbered(at, 0, kind, slot, to);
    // The usual case calls nothing, and so saves no registers.
    if (!queue_.TryPush(event)) [[unlikely]]
      return PushAny(at, event.sequence, kind, slot, to);
    if (kind > kLastOfNodes) ++others_;
    return event.sequence;
  }
  // Schedules the event after all others that are due at that time.
  void PushLast(core::TrueTime at, EventKind kind, std::uint32_t slot, std::uint32_t to);

  // Schedules an event that is known from the start: an end of a fault window, kSettle or kClosing. The last two count
  // as window 0 of no fault. Call Unfold after the last such event.
  void ScheduleAhead(core::TrueTime at, EventKind kind, std::uint32_t slot, std::uint32_t fault, std::uint32_t ordinal,
                     core::Chooser& chooser);
  void Unfold();
  // Schedules an end of a window that was added after Unfold, in the order that ScheduleAhead would have given it.
  void PushAsIfAhead(core::TrueTime at, EventKind kind, std::uint32_t slot, std::uint32_t fault, std::uint32_t ordinal,
                     core::Chooser& chooser);

  // Removes the next event; there must be one.
  Event Pop() {
    Event event{};
    TryPop(event);
    return event;
  }
  // False: there is none.
  [[gnu::always_inline]] bool TryPop(Event& event) {
    if (!queue_.TryPop(event)) return false;
    if (event.kind > kLastOfNodes) [[unlikely]] {
      --others_;
      if (IsScheduledAhead(event.kind)) PushNextAhead();
    }
    return true;
  }
  // A guess at the next event's slot, for prefetching. Call it after a pop.
  std::uint32_t GuessNextSlot() const { return queue_.GuessNextSlot(); }
  // Undoes the last Pop.
  void PutBack(const Event& event);

  // Event number `event` is about to happen at this node.
  void Advance(std::uint64_t event, std::uint32_t node) { schedule_.Advance(event, node); }
  // Advance does nothing for events before this one.
  std::uint64_t next_change() const { return schedule_.next_change(); }
  // Rounds a packet's arrival time up to the schedule's grid.
  core::TrueTime Align(core::TrueTime arrival) const { return schedule_.Align(arrival); }

 private:
  static constexpr int kCountBits = 56 - Schedule::kRankBits;

  static Schedule::Stream StreamOf(EventKind kind) {
    switch (kind) {
      case kReply:
      case kClientWake:
      case kClientTimeout:
        return Schedule::Stream::kClients;
      case kFaultBegin:
      case kFaultEnd:
      case kFaultTick:
        return Schedule::Stream::kFaults;
      default:
        return Schedule::Stream::kNodes;
    }
  }
  [[gnu::noinline]] std::uint64_t PushRanked(core::TrueTime at, EventKind kind, std::uint32_t slot, std::uint32_t to,
                                             core::Chooser& chooser);
  [[gnu::noinline]] std::uint64_t PushAny(core::TrueTime at, std::uint64_t sequence, EventKind kind, std::uint32_t slot,
                                          std::uint32_t to);
  static bool IsScheduledAhead(std::uint64_t kind) {
    constexpr std::uint64_t kKinds = 1 << kFaultBegin | 1 << kFaultEnd | 1 << kSettle | 1 << kClosing;
    return (kKinds >> kind & 1) != 0;
  }

  Event Numbered(core::TrueTime at, std::uint64_t rank, EventKind kind, std::uint32_t slot, std::uint32_t to) {
    return {at.time_since_epoch().count(), rank << kCountBits | scheduled_++, kind, slot, to};
  }
  std::uint64_t Push(const Event& event) {
    others_ += event.kind > kLastOfNodes;
    queue_.Push(event);
    return event.sequence;
  }
  [[gnu::noinline]] void PushNextAhead();

  Schedule schedule_;
  EventQueue queue_;
  std::vector<Event> ahead_;  // not in the queue yet, the next one last
  std::uint64_t scheduled_ = 0;
  std::uint64_t reserved_ = 0;  // the first of two numbers for each possible window, for PushAsIfAhead
  std::uint64_t others_ = 0;    // in the queue, of kinds after kLastOfNodes
};

}  // namespace sim
