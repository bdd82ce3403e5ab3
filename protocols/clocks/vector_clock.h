// VectorClock: how many events of each process are in an event's causal past. Sources: Fidge, "Timestamps in
// message-passing systems that preserve the partial ordering", 1988; Mattern, "Virtual time and global states of
// distributed systems", 1989.
//
// One event happened before another if and only if its clock is lower (the strong clock condition). This requires that
// each event starts from its process's previous clock, and counts itself.
//
// A clock is a function from processes to counts, and an absent process has count 0. Zero counts are never stored, so
// that equal clocks compare equal.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>

#include "protocols/core/pool.h"
#include "protocols/core/text.h"
#include "protocols/core/types.h"

namespace clocks::inline shipped {

// The result of a comparison in a partial order.
enum class Order : std::uint8_t { kEqual, kBefore, kAfter, kConcurrent };

// `Process` identifies a source of events: a node, or one incarnation of a node.
template <class Process>
struct CountsOf {
  struct Count {
    Process process{};
    std::uint64_t events{};  // above 0
    bool operator==(const Count&) const = default;
  };
  core::List<Count> counts;  // by process

  bool operator==(const CountsOf&) const = default;
  bool empty() const { return counts.empty(); }

  std::uint64_t operator[](const Process& process) const {
    const auto at = Find(process);
    return at != counts.end() && at->process == process ? at->events : 0;
  }
  // Raises the process's count to at least `events`.
  void Raise(const Process& process, std::uint64_t events) {
    if (events == 0) return;
    const auto at = counts.begin() + (Find(process) - counts.cbegin());
    if (at == counts.end() || at->process != process) {
      counts.insert(at, {process, events});
    } else {
      at->events = std::max(at->events, events);
    }
  }
  // Counts one more event of the process, and returns its number, from 1.
  std::uint64_t Tick(const Process& process) {
    const std::uint64_t events = (*this)[process] + 1;
    Raise(process, events);
    return events;
  }

  // The least upper bound of both clocks. Joining counts no event, so it is idempotent.
  void Join(const CountsOf& other) {
    for (const Count& count : other.counts) Raise(count.process, count.events);
  }

  // Whether every count is at least that of `other`.
  bool Covers(const CountsOf& other) const {
    auto at = counts.begin();
    for (const Count& count : other.counts) {
      at = std::find_if(at, counts.end(), [&count](const Count& own) { return !(own.process < count.process); });
      if (at == counts.end() || at->process != count.process || at->events < count.events) return false;
    }
    return true;
  }

  // "[n0:3 n2:1]"
  void AppendTo(std::string& out) const {
    out += '[';
    for (const Count& count : counts) {
      if (&count != counts.data()) out += ' ';
      out += core::Text(count.process) + ':' + std::to_string(count.events);
    }
    out += ']';
  }

 private:
  auto Find(const Process& process) const {
    return std::lower_bound(counts.begin(), counts.end(), process,
                            [](const Count& count, const Process& sought) { return count.process < sought; });
  }
};

template <class Counts>
Order Compare(const Counts& a, const Counts& b) {
  const bool above = a.Covers(b);
  const bool below = b.Covers(a);
  if (above) return below ? Order::kEqual : Order::kAfter;
  return below ? Order::kBefore : Order::kConcurrent;
}

using VectorClock = CountsOf<core::NodeId>;

}  // namespace clocks::inline shipped
