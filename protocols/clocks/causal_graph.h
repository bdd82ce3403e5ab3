// CausalGraph: the happened-before relation (Lamport, "Time, clocks, and the ordering of events in a distributed
// system", 1978) over a bounded number of events, which may be added in any order.
//
// An event is named by its process and its number in that process, so process order is implicit. An event with an
// unknown cause waits, and enters the graph when all its causes are known.
//
// A process's events form a chain, so one number per chain describes an event's causal past: a vector clock (Mattern
// 1989). For general graphs see Jagadish, "A compression technique to materialize transitive closure", 1990. A clock
// for each of n events over p processes would take n·p memory. Here only one event in max(16, p/8) of a chain, a
// landmark, stores its clock. The other clocks are computed by walking back to the nearest landmarks. Costs:
//   Add            O(p) on average, plus the look-ups of names
//   HappenedBefore O(log n) if the later event's landmarks decide it, at worst a walk of p/8 events on p chains
//   ClockOf        such a walk, and p clocks of p numbers
//   memory         O(n + causes): a clock of p numbers every p/8 events is eight numbers an event
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>

#include "protocols/clocks/vector_clock.h"
#include "protocols/clocks/version_vector.h"
#include "protocols/core/pool.h"
#include "protocols/core/types.h"

namespace clocks::inline shipped {

struct CausalGraph {
  enum class Added : std::uint8_t {
    kKnown,       // the event and its whole causal past are known
    kWaits,       // it waits for the events that Lacks returns
    kRepeated,    // it was added before; the first list of causes counts
    kImpossible,  // it would happen before itself, or it or a cause has number 0
    kFull,        // `most_events` or `most_causes` would be exceeded
  };
  using Position = std::uint32_t;  // index of a known event; higher than that of any cause

  struct Event {
    std::uint32_t chain{};
    std::uint32_t number{};
    Position causes_end{};  // in `causes`; the range starts at the previous event's `causes_end`
  };
  // The clock of one event: for each chain, how many of its events are at or before this one. A missing chain has 0.
  struct Landmark {
    std::uint32_t number{};
    core::List<std::uint32_t> clock;
  };
  struct Chain {
    core::NodeId process{};
    core::List<Position> events;     // by number, from 1
    core::List<Landmark> landmarks;  // by number
  };

  // An event with an unknown cause.
  struct Waiting {
    core::List<Dot> causes;      // each of another process
    std::size_t known_causes{};  // length of the prefix of `causes` that is known
  };

  std::uint32_t most_events{};  // known and waiting
  std::uint32_t most_causes{};  // counts only causes in other processes

  core::Map<core::NodeId, std::uint32_t> chain_of;
  core::List<Chain> chains;
  core::List<Event> events;     // by position
  core::List<Position> causes;  // of the known events; only causes in other processes
  core::Map<Dot, Waiting> waiting;
  core::Map<Dot, core::List<Dot>> waiters;  // the waiting events, each under one missing cause
  std::size_t waiting_causes{};

  Added Add(const Dot& event, const core::List<Dot>& its_causes) {
    if (event.number == 0) return Added::kImpossible;
    if (Knows(event) || waiting.count(event) > 0) return Added::kRepeated;
    std::optional<Waiting> next = OfOthers(event, its_causes);
    if (!next) return Added::kImpossible;
    if (events.size() + waiting.size() >= most_events) return Added::kFull;
    if (next->causes.size() > most_causes - causes.size() - waiting_causes) return Added::kFull;
    if (const auto lacked = NextLacked(event, *next)) {
      waiting_causes += next->causes.size();
      waiting.emplace(event, std::move(*next));
      waiters[*lacked].push_back(event);
      return Added::kWaits;
    }
    Know(event, next->causes);
    Wake(event);
    return Added::kKnown;
  }

  bool Knows(const Dot& event) const { return Find(event).has_value(); }

  // None: one of the events is unknown, so their order is unknown too.
  std::optional<Order> Compare(const Dot& a, const Dot& b) const {
    const auto at = Find(a), other = Find(b);
    if (!at || !other) return std::nullopt;
    if (*at == *other) return Order::kEqual;
    if (*at < *other) return Precedes(*at, *other) ? Order::kBefore : Order::kConcurrent;
    return Precedes(*other, *at) ? Order::kAfter : Order::kConcurrent;
  }
  // Both are false for an event and itself.
  std::optional<bool> HappenedBefore(const Dot& a, const Dot& b) const { return Is(Order::kBefore, Compare(a, b)); }
  std::optional<bool> Concurrent(const Dot& a, const Dot& b) const { return Is(Order::kConcurrent, Compare(a, b)); }

  // For each process, how many of its events are at or before `event`. None: `event` is unknown.
  std::optional<VectorClock> ClockOf(const Dot& event) const {
    const auto at = Find(event);
    if (!at) return std::nullopt;
    const core::List<std::uint32_t> past = Past(*at);
    VectorClock clock;
    clock.counts.reserve(chains.size());
    for (const auto& [process, chain] : chain_of) clock.Raise(process, past[chain]);
    return clock;
  }

  // The causal past of `event`, without duplicates, sorted by process. None: `event` is unknown.
  std::optional<core::List<Dot>> History(const Dot& event) const {
    const auto clock = ClockOf(event);
    if (!clock) return std::nullopt;
    core::List<Dot> history;
    for (const auto& count : clock->counts) {
      const std::uint64_t last = count.process == event.node ? count.events - 1 : count.events;
      for (std::uint64_t number = 1; number <= last; ++number) history.push_back({count.process, number});
    }
    return history;
  }

  // The unknown events among a waiting event's causes and its predecessor in its own process.
  core::List<Dot> Lacks(const Dot& event) const {
    core::List<Dot> lacked;
    const auto at = waiting.find(event);
    if (at == waiting.end()) return lacked;
    for (std::size_t i = 0; i <= at->second.causes.size(); ++i) {
      const Dot cause = CauseOf(*at, i);
      if (cause.number > 0 && !Knows(cause)) lacked.push_back(cause);
    }
    return lacked;
  }

  // A cycle of waiting events: each must happen after the next, and the last after the first. At least one of them has
  // false causes, and none can ever become known. Empty: there is no cycle. O(w log w) for w waiting events and causes.
  core::List<Dot> Cycle() const {
    core::Map<Dot, bool> ends;  // false: on the current path; true: leads to no cycle
    for (const auto& [event, unused] : waiting) {
      if (ends.count(event) > 0) continue;
      core::List<Step> way{{event, 0}};
      ends[event] = false;
      while (!way.empty()) {
        const auto next = NextWaiting(way.back());
        if (!next) {
          ends[way.back().event] = true;
          way.pop_back();
        } else if (const auto [at, first] = ends.try_emplace(*next, false); first) {
          way.push_back({*next, 0});
        } else if (!at->second) {
          return From(*next, way);
        }
      }
    }
    return {};
  }

 private:
  // The distance between landmarks: a smaller one costs memory, a larger one slows queries.
  std::uint32_t Apart() const { return std::max(std::uint32_t{16}, static_cast<std::uint32_t>(chains.size()) / 8); }

  struct Step {
    Dot event;
    std::size_t next{};  // index of the next cause to visit
  };

  static std::optional<bool> Is(Order wanted, std::optional<Order> order) {
    if (!order) return std::nullopt;
    return *order == wanted;
  }

  std::optional<Position> Find(const Dot& event) const {
    const auto at = chain_of.find(event.node);
    if (at == chain_of.end()) return std::nullopt;
    const core::List<Position>& chain = chains[at->second].events;
    if (event.number == 0 || event.number > chain.size()) return std::nullopt;
    return chain[event.number - 1];
  }

  // Keeps only the latest cause in each other process, since it implies the earlier ones. None: a cause is impossible.
  static std::optional<Waiting> OfOthers(const Dot& event, core::List<Dot> all) {
    for (const Dot& cause : all) {
      if (cause.number == 0 || (cause.node == event.node && cause.number >= event.number)) return std::nullopt;
    }
    std::sort(all.begin(), all.end());
    core::List<Dot> others;
    for (const Dot& cause : all) {
      if (cause.node == event.node) continue;
      if (!others.empty() && others.back().node == cause.node) others.pop_back();
      others.push_back(cause);
    }
    return Waiting{std::move(others)};
  }

  // The i-th direct predecessor: first the listed causes, then the process's previous event (number 0 if there is
  // none).
  static Dot CauseOf(const std::pair<const Dot, Waiting>& event, std::size_t i) {
    const core::List<Dot>& others = event.second.causes;
    return i < others.size() ? others[i] : Dot{event.first.node, event.first.number - 1};
  }

  // The next missing predecessor. Known events stay known, so the scan resumes where it stopped: all wake-ups of an
  // event together take one pass over its causes.
  std::optional<Dot> NextLacked(const Dot& event, Waiting& waits) const {
    if (event.number > 1 && !Knows({event.node, event.number - 1})) return Dot{event.node, event.number - 1};
    for (; waits.known_causes < waits.causes.size(); ++waits.known_causes) {
      if (!Knows(waits.causes[waits.known_causes])) return waits.causes[waits.known_causes];
    }
    return std::nullopt;
  }

  // Inserts an event whose whole causal past is known.
  void Know(const Dot& event, const core::List<Dot>& others) {
    const auto [at, first] = chain_of.try_emplace(event.node, static_cast<std::uint32_t>(chains.size()));
    if (first) chains.push_back({event.node, {}, {}});
    for (const Dot& cause : others) causes.push_back(*Find(cause));
    Chain& chain = chains[at->second];
    chain.events.push_back(static_cast<Position>(events.size()));
    const auto number = static_cast<std::uint32_t>(chain.events.size());
    events.push_back({at->second, number, static_cast<Position>(causes.size())});
    const std::uint32_t last = chain.landmarks.empty() ? 0 : chain.landmarks.back().number;
    if (number - last < Apart()) return;
    chain.landmarks.push_back({number, Past(chain.events.back())});
  }

  // Inserts the waiting events that lacked only `known`, and so on transitively.
  void Wake(const Dot& known) {
    if (waiters.empty()) return;
    core::List<Dot> news{known};
    while (!news.empty()) {
      const auto at = waiters.find(news.back());
      news.pop_back();
      if (at == waiters.end()) continue;
      const core::List<Dot> woken = std::move(at->second);
      waiters.erase(at);
      for (const Dot& event : woken) {
        const auto held = waiting.find(event);
        if (const auto lacked = NextLacked(event, held->second)) {
          waiters[*lacked].push_back(event);
          continue;
        }
        Know(event, held->second.causes);
        waiting_causes -= held->second.causes.size();
        waiting.erase(held);
        news.push_back(event);
      }
    }
  }

  // The chain's first landmark at or after `number`.
  static auto LandmarkFrom(const Chain& chain, std::uint32_t number) {
    return std::lower_bound(chain.landmarks.begin(), chain.landmarks.end(), number,
                            [](const Landmark& landmark, std::uint32_t sought) { return landmark.number < sought; });
  }
  // The number of the last landmark at or before the event; 0: none.
  std::uint32_t LandmarkUpTo(const Event& event) const {
    const Chain& chain = chains[event.chain];
    const auto after = LandmarkFrom(chain, event.number + 1);
    return after == chain.landmarks.begin() ? 0 : std::prev(after)->number;
  }
  static std::uint32_t At(const core::List<std::uint32_t>& clock, std::uint32_t chain) {
    return chain < clock.size() ? clock[chain] : 0;
  }

  // Whether `a` happened before `b`, decided by the landmarks around `b`. None: `a` entered the causal past of `b`'s
  // chain between these landmarks, or there is no later landmark.
  std::optional<bool> Told(const Event& a, const Event& b) const {
    if (a.chain == b.chain) return a.number <= b.number;
    const Chain& chain = chains[b.chain];
    const auto after = LandmarkFrom(chain, b.number);
    if (after != chain.landmarks.end()) {
      if (At(after->clock, a.chain) < a.number) return false;
      if (after->number == b.number) return true;
    }
    if (after != chain.landmarks.begin() && At(std::prev(after)->clock, a.chain) >= a.number) return true;
    return std::nullopt;
  }

  // Whether a path leads back from `second` to `first`. The walk visits only events inserted after `first`, on
  // stretches of chains that the landmarks leave undecided.
  bool Precedes(Position first, Position second) const {
    if (const std::optional<bool> told = Told(events[first], events[second])) return *told;
    core::List<std::uint32_t> entered(chains.size());
    core::List<Position> ahead = WalkFrom(second);
    while (!ahead.empty()) {
      const Event at = TakeLatest(ahead);
      if (entered[at.chain] >= at.number) continue;
      entered[at.chain] = at.number;
      const std::optional<bool> told = Told(events[first], at);
      if (told == true) return true;
      if (told == false) continue;
      const std::uint32_t stop = LandmarkUpTo(at);
      for (std::uint32_t number = at.number; number > stop; --number) {
        const Position position = chains[at.chain].events[number - 1];
        if (position < first) break;
        AddCauses(position, first, entered, ahead);
      }
    }
    return false;
  }

  // The clock of an event, by a walk back to landmarks.
  core::List<std::uint32_t> Past(Position event) const {
    core::List<std::uint32_t> past(chains.size());
    core::List<Position> ahead = WalkFrom(event);
    while (!ahead.empty()) {
      const Event at = TakeLatest(ahead);
      const std::uint32_t walked = past[at.chain], stop = LandmarkUpTo(at);
      if (walked >= at.number) continue;
      past[at.chain] = at.number;
      const Chain& chain = chains[at.chain];
      for (std::uint32_t number = at.number; number > std::max(walked, stop); --number) {
        AddCauses(chain.events[number - 1], 0, past, ahead);
      }
      if (stop <= walked) continue;
      const core::List<std::uint32_t>& clock = LandmarkFrom(chain, stop)->clock;
      for (std::size_t i = 0; i < clock.size(); ++i) past[i] = std::max(past[i], clock[i]);
    }
    return past;
  }

  // The initial frontier of a walk, with enough capacity for most walks.
  core::List<Position> WalkFrom(Position event) const {
    core::List<Position> ahead;
    ahead.reserve(64);
    ahead.push_back(event);
    return ahead;
  }
  // Pops the most recently inserted event from the heap `ahead`. In this order a walk enters each chain at its highest
  // event first, and so traverses it only once.
  Event TakeLatest(core::List<Position>& ahead) const {
    std::pop_heap(ahead.begin(), ahead.end());
    const Position latest = ahead.back();
    ahead.pop_back();
    return events[latest];
  }
  // Pushes the event's causes that are at position `least` or later and have not been walked yet.
  void AddCauses(Position event, Position least, const core::List<std::uint32_t>& walked,
                 core::List<Position>& ahead) const {
    for (Position i = event == 0 ? 0 : events[event - 1].causes_end; i < events[event].causes_end; ++i) {
      if (causes[i] < least) continue;
      const Event& cause = events[causes[i]];
      if (walked[cause.chain] >= cause.number) continue;
      ahead.push_back(causes[i]);
      std::push_heap(ahead.begin(), ahead.end());
    }
  }

  // The last waiting event of the same process at or before `event`.
  std::optional<Dot> WaitingUpTo(const Dot& event) const {
    auto at = waiting.upper_bound(event);
    if (at == waiting.begin() || (--at)->first.node != event.node) return std::nullopt;
    return at->first;
  }
  // The next waiting event that happens before the step's event.
  std::optional<Dot> NextWaiting(Step& step) const {
    const auto& event = *waiting.find(step.event);
    while (step.next <= event.second.causes.size()) {
      if (const auto next = WaitingUpTo(CauseOf(event, step.next++))) return next;
    }
    return std::nullopt;
  }
  static core::List<Dot> From(const Dot& first, const core::List<Step>& way) {
    core::List<Dot> cycle;
    for (const Step& step : way) {
      if (step.event == first || !cycle.empty()) cycle.push_back(step.event);
    }
    return cycle;
  }
};

}  // namespace clocks::inline shipped
