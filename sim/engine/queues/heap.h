// An implicit 4-ary heap (Johnson, "Priority queues with update and finding
// minimum spanning trees", 1975).
//
// The pending set for few events: one vector, no parameters, any push order. Four children rather than two halve the
// depth, and their comparisons need no branch. Sifting moves a hole up or down, so the displaced event is written once.
// A heap's speed is limited by unpredictable comparisons, not by memory. Its merit is that it needs no space beyond its
// events.
#pragma once

#include <cassert>
#include <cstddef>
#include <cstdint>

#include "protocols/core/list.h"
#include "protocols/core/prefetch.h"
#include "sim/engine/event.h"

namespace sim {

class HeapQueue {
 public:
  std::size_t size() const { return events_.size(); }
  bool empty() const { return events_.empty(); }

  // The time of the next event; there must be one.
  std::int64_t Min() const {
    assert(!empty());
    return events_.front().at;
  }

  void Push(const Event& event) {
    events_.emplace_back();
    Rise(events_.size() - 1, event);
  }

  Event Pop() {
    assert(!empty());
    const Event first = events_.front();
    const Event last = events_.back();
    events_.pop_back();
    if (!events_.empty()) Sink(last);
    return first;
  }

 private:
  static constexpr std::size_t kArity = 4;
  static constexpr std::size_t kCached = 1024;  // the grandchildren of the first kCached events stay in the cache

  // Fills the hole at `hole`, whose descendants all come after `event`.
  void Rise(std::size_t hole, const Event& event) {
    while (hole > 0) {
      const std::size_t parent = (hole - 1) / kArity;
      if (!Earlier(event, events_[parent])) break;
      events_[hole] = events_[parent];
      hole = parent;
    }
    events_[hole] = event;
  }

  // Fills the hole at the root.
  void Sink(const Event& event) {
    std::size_t hole = 0;
    for (;;) {
      const std::size_t child = EarliestChild(hole);
      if (child >= events_.size() || !Earlier(events_[child], event)) break;
      events_[hole] = events_[child];
      hole = child;
      if (hole >= kCached) [[unlikely]]
        PrefetchChildren(hole * kArity + 1);
    }
    events_[hole] = event;
  }

  // For a leaf, returns an index past the end.
  std::size_t EarliestChild(std::size_t parent) const {
    const std::size_t first = parent * kArity + 1;
    if (first + kArity <= events_.size()) {
      const std::size_t left = Earlier(events_[first + 1], events_[first]) ? first + 1 : first;
      const std::size_t right = Earlier(events_[first + 3], events_[first + 2]) ? first + 3 : first + 2;
      return Earlier(events_[right], events_[left]) ? right : left;
    }
    std::size_t earliest = first;
    for (std::size_t i = first + 1; i < events_.size(); ++i)
      earliest = Earlier(events_[i], events_[earliest]) ? i : earliest;
    return earliest;
  }

  // The next level is among the children of these four siblings. They load while the siblings are compared.
  void PrefetchChildren(std::size_t first_sibling) const {
    const std::size_t first = first_sibling * kArity + 1;
    if (first + kArity * kArity > events_.size()) return;
    for (std::size_t i = 0; i < kArity * kArity; i += 2) core::PrefetchLine(&events_[first + i]);
  }

  core::List<Event> events_;
};

}  // namespace sim
