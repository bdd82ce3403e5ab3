#include "invariants/consistency/dependency_graph.h"

#include <algorithm>
#include <numeric>
#include <optional>
#include <span>
#include <utility>

#include "protocols/core/check.h"

namespace consistency::isolation {
namespace {

using Kind = Dependency::Kind;

// The walks that a grade forbids to close. A state is a node, and whether an anti-dependency has led there. Only
// snapshot isolation needs the second part: it allows a cycle in which one anti-dependency follows another.
class Walks {
 public:
  Walks(const std::vector<Dependency>& edges, std::uint32_t nodes, Grade grade)
      : edges_(edges), shift_(grade.forbids == Class::kSnapshot ? 1 : 0), begins_(nodes + 2) {
    for (const Dependency& edge : edges) begins_[edge.from.transaction + 2] += IsPart(edge, grade) ? 1 : 0;
    std::partial_sum(begins_.begin(), begins_.end(), begins_.begin());
    leaving_.resize(begins_.back());
    for (std::uint32_t edge = 0; edge < edges.size(); ++edge) {
      if (IsPart(edges[edge], grade)) leaving_[begins_[edges[edge].from.transaction + 1]++] = edge;
    }
  }

  [[nodiscard]] std::uint32_t states() const { return static_cast<std::uint32_t>(begins_.size() - 2) << shift_; }
  [[nodiscard]] std::uint32_t NodeOf(std::uint32_t state) const { return state >> shift_; }
  [[nodiscard]] std::span<const std::uint32_t> Leaving(std::uint32_t state) const {
    const std::uint32_t node = NodeOf(state);
    return std::span(leaving_).subspan(begins_[node], begins_[node + 1] - begins_[node]);
  }
  // kNone: the walk may not take this edge.
  [[nodiscard]] std::uint32_t After(std::uint32_t state, std::uint32_t edge) const {
    const Dependency& taken = edges_[edge];
    const std::uint32_t was_anti = state & shift_, next = taken.to.transaction << shift_;
    if (taken.kind == Kind::kRelay) return next | was_anti;
    if (taken.kind != Kind::kReadWrite) return next;
    return was_anti != 0 ? kNone : next | shift_;
  }

 private:
  static bool IsPart(const Dependency& edge, Grade grade) {
    const bool is_clean = edge.kind == Kind::kWriteRead || edge.needs_clean_reads;
    return grade.Covers({edge.order, edge.kind == Kind::kReadWrite ? Class::kSnapshot
                                     : is_clean                    ? Class::kReadCommitted
                                                                   : Class::kReadUncommitted});
  }

  const std::vector<Dependency>& edges_;
  std::uint32_t shift_;
  std::vector<std::uint32_t> begins_;   // by node: its first place in `leaving_`
  std::vector<std::uint32_t> leaving_;  // edges
};

// Tarjan, "Depth-First Search and Linear Graph Algorithms", 1972, without recursion.
class Components {
 public:
  explicit Components(const Walks& walks)
      : walks_(walks), low_(walks.states(), kNone), components_(walks.states(), kNone) {}

  // By state; kNone for one that lies on no cycle.
  std::vector<std::uint32_t> Find() && {
    for (std::uint32_t root = 0; root < walks_.states(); ++root) {
      if (low_[root] == kNone) Enter(root);
      while (!path_.empty()) Advance();
    }
    CHECK(open_.empty());
    return std::move(components_);
  }

 private:
  static constexpr std::uint32_t kFinished = kNone - 1;
  struct Visit {
    std::uint32_t state, place, taken;  // its place in `open_`, and how many of its edges were tried
  };

  void Enter(std::uint32_t state) {
    low_[state] = static_cast<std::uint32_t>(open_.size());
    path_.push_back({state, low_[state], 0});
    open_.push_back(state);
  }

  void Advance() {
    Visit& visit = path_.back();
    const std::span<const std::uint32_t> edges = walks_.Leaving(visit.state);
    for (; visit.taken < edges.size(); ++visit.taken) {
      const std::uint32_t next = walks_.After(visit.state, edges[visit.taken]);
      if (next == kNone) continue;
      if (low_[next] == kNone) return Enter(next);  // this edge is tried again afterwards
      low_[visit.state] = std::min(low_[visit.state], low_[next]);
    }
    if (low_[visit.state] == visit.place) {
      const std::uint32_t component = open_.size() - visit.place > 1 ? visit.state : kNone;
      for (; open_.size() > visit.place; open_.pop_back()) {
        low_[open_.back()] = kFinished;
        components_[open_.back()] = component;
      }
    }
    path_.pop_back();
  }

  const Walks& walks_;
  std::vector<std::uint32_t> low_;  // by state: the lowest place in `open_` that it reaches
  std::vector<std::uint32_t> components_;
  std::vector<std::uint32_t> open_;
  std::vector<Visit> path_;
};

// A breadth-first search from each transaction in turn. Later searches avoid the earlier starts.
class CycleSearch {
 public:
  CycleSearch(const Walks& walks, std::uint32_t transactions)
      : walks_(walks), transactions_(transactions), components_(Components(walks).Find()), arrivals_(walks.states()) {}

  // The edges of a closed walk.
  std::vector<std::uint32_t> Shortest() && {
    constexpr std::uint64_t kEnoughSteps = 20'000'000;
    for (std::uint32_t start = 0; walks_.NodeOf(start) < transactions_ && length_ > 2; ++start) {
      if (components_[start] == kNone) continue;
      if (!best_.empty() && steps_ > kEnoughSteps) break;
      SearchFrom(start);
      components_[start] = kNone;
    }
    return std::move(best_);
  }

 private:
  struct Arrival {
    std::uint32_t start = kNone, from = kNone, edge = kNone;
  };

  void SearchFrom(std::uint32_t start) {
    std::vector<std::uint32_t> reached{start};
    for (std::uint32_t length = 1; length < length_ && !reached.empty(); ++length) {
      reached = Expand(std::move(reached), start);
      if (arrivals_[start].start != start) continue;
      length_ = length;
      best_.assign(1, arrivals_[start].edge);
      for (std::uint32_t at = arrivals_[start].from; at != start; at = arrivals_[at].from)
        best_.push_back(arrivals_[at].edge);
      std::ranges::reverse(best_);
    }
  }

  // The transactions that are one dependency further.
  std::vector<std::uint32_t> Expand(std::vector<std::uint32_t> states, std::uint32_t start) {
    std::vector<std::uint32_t> further;
    for (std::size_t place = 0; place < states.size() && arrivals_[start].start != start; ++place) {
      const std::uint32_t state = states[place];
      for (const std::uint32_t edge : walks_.Leaving(state)) {
        ++steps_;
        const std::uint32_t next = walks_.After(state, edge);
        if (next == kNone || components_[next] != components_[start] || arrivals_[next].start == start) continue;
        arrivals_[next] = {start, state, edge};
        (walks_.NodeOf(next) < transactions_ ? further : states).push_back(next);
      }
    }
    return further;
  }

  const Walks& walks_;
  std::uint32_t transactions_;
  std::vector<std::uint32_t> components_;
  std::vector<Arrival> arrivals_;  // by state
  std::vector<std::uint32_t> best_;
  std::uint32_t length_ = kNone;  // of `best_`, in transactions
  std::uint64_t steps_ = 0;
};

// A walk can pass a transaction in both of its states. The part that begins after the anti-dependency is forbidden too.
bool CutToInnerCycle(std::vector<Dependency>& walk) {
  std::vector<std::pair<std::uint32_t, std::ptrdiff_t>> arrivals;
  arrivals.reserve(walk.size());
  for (const Dependency& edge : walk) arrivals.emplace_back(edge.to.transaction, std::ssize(arrivals));
  std::ranges::sort(arrivals);
  const auto twice = std::ranges::adjacent_find(arrivals, {}, [](const auto& arrival) { return arrival.first; });
  if (twice == arrivals.end()) return false;
  std::ptrdiff_t by_anti = twice[0].second, otherwise = twice[1].second;
  if (walk.begin()[by_anti].kind != Kind::kReadWrite) std::swap(by_anti, otherwise);
  std::rotate(walk.begin(), walk.begin() + by_anti + 1, walk.end());
  walk.resize(static_cast<std::size_t>((otherwise - by_anti + std::ssize(walk)) % std::ssize(walk)));
  return true;
}

}  // namespace

void DependencyGraph::Add(const Dependency& dependency) {
  CHECK(dependency.from.transaction < nodes_);
  CHECK(dependency.to.transaction < nodes_);
  CHECK((dependency.kind == Kind::kRelay) == (dependency.from.transaction >= transactions_));
  CHECK(dependency.reason == kNone || dependency.reason < reasons.size());
  if (dependency.from.transaction != dependency.to.transaction) edges_.push_back(dependency);
}

bool DependencyGraph::KeepCycles(Grade level) {
  std::vector<bool> is_on_cycle(nodes_);
  {
    const Walks walks(edges_, nodes_, level);
    const std::vector<std::uint32_t> components = Components(walks).Find();
    for (std::uint32_t state = 0; state < walks.states(); ++state) {
      if (components[state] != kNone) is_on_cycle[walks.NodeOf(state)] = true;
    }
  }
  std::erase_if(edges_, [&](const Dependency& edge) {
    return !is_on_cycle[edge.from.transaction] || !is_on_cycle[edge.to.transaction];
  });
  return !edges_.empty();
}

std::vector<Dependency> DependencyGraph::ShortestCycle(Grade grade) const {
  const Walks walks(edges_, nodes_, grade);
  std::vector<Dependency> cycle;
  for (const std::uint32_t edge : CycleSearch(walks, transactions_).Shortest()) {
    if (edges_[edge].kind == Kind::kRelay) {
      CHECK(!cycle.empty());  // a walk starts at a transaction
      cycle.back().to = edges_[edge].to;
    } else {
      cycle.push_back(edges_[edge]);
    }
  }
  while (CutToInnerCycle(cycle)) {
  }
  // The cycle is the proof of a violation, so it must be closed and rely only on orders that the grade respects.
  for (std::size_t place = 0; place < cycle.size(); ++place) {
    CHECK(cycle[place].to.transaction == cycle[(place + 1) % cycle.size()].from.transaction);
    CHECK(cycle[place].order <= grade.order);
  }
  return cycle;
}

}  // namespace consistency::isolation
