#include "sim/observers/causality.h"

#include <algorithm>

#include "protocols/core/check.h"

namespace sim {

Causality::Causality(std::span<const Cause> causes) : causes_(causes), dots_(causes.size() + 1) {
  graph_.most_events = graph_.most_causes = UINT32_MAX;
  std::size_t places = 0;
  for (const Cause& cause : causes) {
    if (!cause.places.empty()) places = std::max<std::size_t>(places, std::ranges::max(cause.places) + 1);
  }
  events_.resize(places);
  // An event without a place is a process of its own.
  const auto apart = [&](std::uint64_t event, const core::List<clocks::Dot>& before) {
    events_.emplace_back();
    return Append(static_cast<std::uint32_t>(events_.size() - 1), event, before);
  };
  core::List<clocks::Dot> before;
  for (std::uint64_t event = 1; event <= causes.size(); ++event) {
    const Cause& cause = causes[event - 1];
    before.clear();
    if (cause.sent_by != 0 && cause.sent_by < event) {
      if (dots_[cause.sent_by].number == 0) dots_[cause.sent_by] = apart(cause.sent_by, {});
      before.push_back(dots_[cause.sent_by]);
    }
    if (cause.places.empty()) {
      if (!before.empty()) dots_[event] = apart(event, before);
      continue;
    }
    const auto others = std::span(cause.places).subspan(1);
    for (const std::uint32_t place : others) {
      if (!events_[place].empty()) before.push_back({core::NodeId{place}, events_[place].size()});
    }
    dots_[event] = Append(cause.places.front(), event, before);
    for (const std::uint32_t place : others) Append(place, event, {dots_[event]});
  }
}

clocks::Dot Causality::Append(std::uint32_t process, std::uint64_t event, const core::List<clocks::Dot>& causes) {
  events_[process].push_back(event);
  const clocks::Dot dot{core::NodeId{process}, events_[process].size()};
  CHECK(graph_.Add(dot, causes) == clocks::CausalGraph::Added::kKnown);
  return dot;
}

clocks::Order Causality::Compare(std::uint64_t a, std::uint64_t b) const {
  return a == b ? clocks::Order::kEqual : graph_.Compare(dots_[a], dots_[b]).value_or(clocks::Order::kConcurrent);
}

std::vector<std::uint64_t> Causality::PastOf(std::span<const std::uint64_t> events) const {
  std::vector<bool> is_past(dots_.size());
  clocks::VectorClock clock;
  for (const std::uint64_t event : events) {
    is_past[event] = true;
    if (const auto own = graph_.ClockOf(dots_[event])) clock.Join(*own);
  }
  for (const auto& [process, count] : clock.counts) {
    for (const std::uint64_t event : std::span(events_[core::Number(process)]).first(count)) is_past[event] = true;
  }
  std::vector<std::uint64_t> past;
  for (std::uint64_t event = 1; event < is_past.size(); ++event) {
    if (is_past[event]) past.push_back(event);
  }
  return past;
}

bool Causality::Reaches(std::uint64_t from, std::uint64_t to) const {
  return to != 0 && (from == to || Compare(from, to) == clocks::Order::kBefore);
}

// A message is the better link, even if a fault with several victims has joined the two places earlier.
std::uint64_t Causality::LinkTo(std::uint64_t from, std::uint32_t place, std::uint64_t known) const {
  const std::vector<std::uint64_t>& events = events_[place];
  const auto end = std::ranges::upper_bound(events, known);
  const auto first =
      std::partition_point(events.begin(), end, [&](std::uint64_t event) { return !Reaches(from, event); });
  if (*first == from) return from;
  const auto delivery = std::find_if(first, end, [&](std::uint64_t event) {
    const std::uint64_t sent = causes_[event - 1].sent_by;
    return Reaches(from, sent) && std::ranges::count(causes_[sent - 1].places, place) == 0;
  });
  return delivery != end ? *delivery : *first;
}

std::vector<std::uint64_t> Causality::Chain(std::uint64_t from, std::uint64_t to) const {
  std::vector<std::uint64_t> chain;
  for (std::uint64_t at = Reaches(from, to) ? to : from; at != from;) {
    const Cause& cause = causes_[at - 1];
    std::uint64_t link = at;
    for (const std::uint32_t place : cause.places) link = std::min(link, LinkTo(from, place, at));
    if (link == at || (at != to && cause.places.size() > 1)) chain.push_back(at);
    at = link == at ? cause.sent_by : link;
  }
  std::ranges::reverse(chain);
  return chain;
}

}  // namespace sim
