#include "invariants/consistency/polygraph_order.h"

#include <algorithm>
#include <utility>

#include "protocols/core/check.h"

namespace consistency::polygraph {

MovingOrder::MovingOrder(const Graph& graph, std::vector<std::uint32_t> sorted, Budget& budget)
    : graph_(graph),
      budget_(budget),
      old_edges_(graph.edges.size()),
      nodes_(std::move(sorted)),
      places_(nodes_.size()),
      open_(graph.groups, kNone),
      reached_by_(nodes_.size(), kNone) {
  CHECK(nodes_.size() == graph.nodes.size());
  for (std::uint32_t place = 0; place < nodes_.size(); ++place) places_[nodes_[place]] = place;
}

// Only rewinding counts steps, so an order that is right at once needs none.
std::optional<Choice> MovingOrder::FirstOverlap(Guess guess) {
  const std::vector<Graph::Interval>& intervals = graph_.intervals;
  for (; cursor_ < nodes_.size(); ++cursor_) {
    const Graph::Node& node = graph_.nodes[nodes_[cursor_]];
    std::uint64_t tried = 0;
    for (std::uint32_t one = node.opening; one != kNone; one = intervals[one].next_opening, ++tried) {
      const Choice choice{open_[intervals[one].group], one};
      if (choice.earlier == kNone) continue;
      budget_.steps += tried;
      if (guess == Guess::kNearest) return Distance(choice) <= Distance(choice.Opposite()) ? choice : choice.Opposite();
      return intervals[choice.earlier].hint <= intervals[one].hint ? choice : choice.Opposite();
    }
    for (std::uint32_t one = node.opening; one != kNone; one = intervals[one].next_opening)
      open_[intervals[one].group] = one;
    for (std::uint32_t one = node.closing; one != kNone; one = intervals[one].next_closing)
      open_[intervals[one].group] = kNone;
  }
  return std::nullopt;
}

Path MovingOrder::Admit() {
  const auto edge = static_cast<std::uint32_t>(graph_.edges.size() - 1);
  const std::uint32_t from = graph_.edges[edge].from, to = graph_.edges[edge].to;
  Path cycle;
  if (places_[from] < places_[to]) return cycle;
  MarkAncestors(edge);
  if (reached_by_[to] == kNone) {
    Move(places_[to], places_[from]);
    CHECK(places_[from] < places_[to]);
  } else {
    cycle.push_back(reached_by_[to]);
    while (cycle.back() != edge) cycle.push_back(reached_by_[graph_.edges[cycle.back()].to]);
  }
  for (; !ancestors_.empty(); ancestors_.pop_back()) reached_by_[ancestors_.back()] = kNone;
  return cycle;
}

std::int64_t MovingOrder::Distance(Choice choice) const {
  return std::int64_t{places_[graph_.intervals[choice.earlier].last]} - places_[graph_.intervals[choice.later].first];
}

void MovingOrder::RewindTo(std::uint32_t place) {
  const std::vector<Graph::Interval>& intervals = graph_.intervals;
  for (; cursor_ > place; ++budget_.steps) {
    const Graph::Node& node = graph_.nodes[nodes_[--cursor_]];
    for (std::uint32_t one = node.closing; one != kNone; one = intervals[one].next_closing, ++budget_.steps)
      open_[intervals[one].group] = one;
    for (std::uint32_t one = node.opening; one != kNone; one = intervals[one].next_opening, ++budget_.steps)
      open_[intervals[one].group] = kNone;
  }
}

// A breadth-first search that takes a new edge only when the old ones lead no further.
void MovingOrder::MarkAncestors(std::uint32_t edge) {
  const std::uint32_t goal = graph_.edges[edge].to;
  const auto take = [&](std::uint32_t taken) {
    const std::uint32_t node = graph_.edges[taken].from;
    if (places_[node] < places_[goal] || reached_by_[node] != kNone) return;
    reached_by_[node] = taken;
    ancestors_.push_back(node);
  };
  Path deferred{edge};
  for (std::size_t next = 0, done = 0; next < deferred.size(); ++next) {
    for (take(deferred[next]); done < ancestors_.size() && reached_by_[goal] == kNone; ++done) {
      std::uint32_t one = graph_.nodes[ancestors_[done]].entering;
      for (; one != kNone; one = graph_.edges[one].next_entering, ++budget_.steps)
        one < old_edges_ ? take(one) : deferred.push_back(one);
    }
  }
}

void MovingOrder::Move(std::uint32_t first, std::uint32_t last) {
  constexpr std::uint32_t kPlacesOfAStep = 4;
  RewindTo(first);
  std::stable_partition(nodes_.begin() + first, nodes_.begin() + last + 1,
                        [this](std::uint32_t node) { return reached_by_[node] != kNone; });
  for (std::uint32_t place = first; place <= last; ++place) places_[nodes_[place]] = place;
  budget_.steps += 1 + (last - first) / kPlacesOfAStep;
}

}  // namespace consistency::polygraph
