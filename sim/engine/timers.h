// Timers of one host. Deadlines are on the node's own clock; the queue holds at
// most one live event per timer.
//
// An election timer is postponed at every heartbeat. Queueing an event each time would fill the queue with dead events.
// Instead, an event that fires before its deadline is rescheduled for the deadline, so postponing a timer costs one
// store.
#pragma once

#include <algorithm>
#include <cstdint>

#include "protocols/core/erased/effects.h"
#include "protocols/core/pool.h"
#include "protocols/core/types.h"
#include "sim/model/clock.h"

namespace sim {

struct TimerSlot {
  core::LocalTime deadline{};
  core::TrueTime due{};       // the deadline in true time, at the clock's current rate
  core::TrueTime fires_at{};  // of the event in the queue
  std::uint64_t event = 0;    // its sequence number, if `queued`
  bool queued = false;
  bool armed = false;
  core::AnyTimer timer{};
};

struct Timers {
  core::List<TimerSlot> slots;

  // The slot of this timer, or a free one.
  std::uint32_t SlotFor(const core::AnyTimer& timer) {
    std::uint32_t free = static_cast<std::uint32_t>(slots.size());
    for (std::uint32_t i = 0; i < slots.size(); ++i) {
      if (slots[i].timer == timer) return i;
      if (!slots[i].armed && !slots[i].queued) free = i;
    }
    if (free == slots.size()) slots.emplace_back();
    slots[free] = TimerSlot{.timer = timer};
    return free;
  }

  // Sets the deadline. True: the caller must queue an event at `fires_at`.
  bool Arm(std::uint32_t index, core::Duration after, const Clock& clock, core::TrueTime now) {
    TimerSlot& slot = slots[index];
    const bool perfect = clock.IsPerfect();
    slot.deadline = clock.Local(now) + after;
    slot.armed = true;
    if (!perfect) return Schedule(index, clock, now);
    slot.due = after.count() > 0 ? now + after : now;
    return Queue(slot);
  }

  // Recomputes the due time after a change of the clock's rate or a pause. A timer that came due meanwhile fires now,
  // since time does not go back.
  bool Schedule(std::uint32_t index, const Clock& clock, core::TrueTime now) {
    TimerSlot& slot = slots[index];
    if (!slot.armed) return false;
    slot.due = std::max(clock.WhenLocal(slot.deadline), now);
    return Queue(index);
  }

  // Also used when an event fired early because its deadline was postponed. True: the caller must queue an event.
  bool Queue(std::uint32_t index) { return Queue(slots[index]); }
  static bool Queue(TimerSlot& slot) {
    if (slot.due == core::TrueTime::max()) return false;  // the clock is stopped: queue when it resumes
    if (slot.queued && slot.fires_at <= slot.due) return false;
    slot.fires_at = slot.due;
    slot.queued = true;
    return true;
  }

  void Cancel(const core::AnyTimer& timer) {
    for (TimerSlot& slot : slots) {
      if (slot.timer == timer) slot.armed = false;
    }
  }

  // For a crash: invalidates all queued timer events.
  void Clear() {
    for (TimerSlot& slot : slots) slot.armed = slot.queued = false;
  }
};

}  // namespace sim
