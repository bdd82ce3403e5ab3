// A node's inbox holds the events that wait for it in order of arrival.
//
// A paused or busy node handles its events later, one at a time. Popped events stay in memory until they make up half
// of the list. The amortised cost per event is therefore constant, even if the inbox never empties.
#pragma once

#include <cstddef>
#include <span>

#include "protocols/core/pool.h"
#include "sim/engine/event.h"

namespace sim {

class Inbox {
 public:
  bool empty() const { return taken_ == events_.size(); }
  std::size_t size() const { return events_.size() - taken_; }
  std::span<const Event> waiting() const { return {events_.data() + taken_, size()}; }

  void Push(const Event& event) { events_.push_back(event); }
  const Event& front() const { return events_[taken_]; }
  void Pop() {
    ++taken_;
    if (taken_ * 2 < events_.size()) return;
    events_.erase(events_.begin(), events_.begin() + static_cast<std::ptrdiff_t>(taken_));
    taken_ = 0;
  }
  void Clear() {
    events_.clear();
    taken_ = 0;
  }

 private:
  core::List<Event> events_;
  std::size_t taken_ = 0;
};

}  // namespace sim
