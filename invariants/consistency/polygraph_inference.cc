// If a path leads from the first node of one interval to the last node of another, the first interval is the earlier
// one. The rule is repeated until nothing changes. This is the pruning of Tan et al., "Cobra", OSDI 2020, §3.3.
//
// Cobra computes all paths, in quadratic memory. Here a node knows only its ancestors within a window of a topological
// order, and an interval is compared only with its neighbours. The search makes up for any inference that this omits.
#include <algorithm>
#include <utility>

#include "invariants/consistency/polygraph.h"
#include "protocols/core/check.h"

namespace consistency::polygraph {
namespace {

// A ring of bit sets, one for each of the latest places of an order. A place counts as its own ancestor.
class Ancestors {
 public:
  explicit Ancestors(std::size_t places) : words_(WordsFor(places)), bits_(words_ * words_ * kBits) {}

  static std::uint64_t Bytes(std::size_t places) {
    return WordsFor(places) * WordsFor(places) * kBits * sizeof(std::uint64_t);
  }
  [[nodiscard]] bool InWindow(std::size_t place) const { return place / kBits >= FirstWord(latest_); }
  // `from` must be in the window.
  [[nodiscard]] bool Leads(std::size_t from, std::size_t to) const {
    return from <= to && ((bits_[Index(to, from / kBits)] >> (from % kBits)) & 1U) != 0;
  }

  void Begin(std::size_t place) {
    latest_ = place;
    std::fill_n(&bits_[Index(place, FirstWord(place))], words_, 0);
    bits_[Index(place, place / kBits)] = std::uint64_t{1} << (place % kBits);
  }
  // Of the latest place. Returns the steps.
  std::uint64_t AddParent(std::size_t parent) {
    CHECK(parent < latest_);
    if (!InWindow(parent) || Leads(parent, latest_)) return 1;
    const std::size_t first = FirstWord(latest_), count = parent / kBits - first + 1;
    const std::size_t from = Index(parent, first), to = Index(latest_, first);
    for (std::size_t word = 0; word < count; ++word) bits_[to + word] |= bits_[from + word];
    return 1 + count / kWordsOfAStep;
  }

 private:
  static constexpr std::size_t kBits = 64, kWindow = 8192, kWordsOfAStep = 32;

  static std::size_t WordsFor(std::size_t places) { return std::min(places / kBits + 1, kWindow / kBits); }
  [[nodiscard]] std::size_t FirstWord(std::size_t place) const { return std::max(place / kBits + 1, words_) - words_; }
  [[nodiscard]] std::size_t Index(std::size_t place, std::size_t word) const {
    return place % kWindow * words_ + word - FirstWord(place);
  }

  std::size_t words_;  // of a set
  std::vector<std::uint64_t> bits_;
  std::size_t latest_ = 0;
};

class InferenceRound {
 public:
  InferenceRound(const Graph& graph, Budget& budget)
      : graph_(graph),
        budget_(budget),
        ancestors_(graph.nodes.size()),
        places_(graph.nodes.size(), kNone),
        last_opened_(graph.groups, kNone),
        opened_before_(graph.intervals.size(), kNone) {}

  std::vector<Choice> Run(const std::vector<std::uint32_t>& order) && {
    for (std::uint32_t place = 0; place < order.size() && !budget_.IsSpent(); ++place) {
      const Graph::Node& node = graph_.nodes[order[place]];
      places_[order[place]] = place;
      ancestors_.Begin(place);
      ++budget_.steps;
      for (std::uint32_t edge = node.entering; edge != kNone; edge = graph_.edges[edge].next_entering)
        budget_.steps += ancestors_.AddParent(places_[graph_.edges[edge].from]);
      for (std::uint32_t one = node.opening; one != kNone; one = graph_.intervals[one].next_opening)
        opened_before_[one] = std::exchange(last_opened_[graph_.intervals[one].group], one);
      for (std::uint32_t one = node.closing; one != kNone; one = graph_.intervals[one].next_closing) Close(one);
    }
    return std::move(forced_);
  }

 private:
  static constexpr std::size_t kMostNeighbours = 64, kMostPredecessors = 16;

  [[nodiscard]] std::uint32_t First(std::uint32_t interval) const { return places_[graph_.intervals[interval].first]; }
  [[nodiscard]] std::uint32_t Last(std::uint32_t interval) const { return places_[graph_.intervals[interval].last]; }

  // A predecessor of a predecessor needs no edge of its own.
  void Close(std::uint32_t later) {
    predecessors_.clear();
    std::uint32_t other = last_opened_[graph_.intervals[later].group];
    for (std::size_t left = kMostNeighbours; left > 0 && other != kNone; --left, other = opened_before_[other]) {
      const std::uint32_t first = First(other);
      if (!ancestors_.InWindow(first) || predecessors_.size() == kMostPredecessors) return;
      ++budget_.steps;
      if (other == later || !ancestors_.Leads(first, Last(later))) continue;
      if (std::ranges::any_of(predecessors_, [&](std::uint32_t next) { return ancestors_.Leads(first, next); }))
        continue;
      predecessors_.push_back(first);
      if (!ancestors_.Leads(Last(other), First(later))) forced_.push_back({other, later});
    }
  }

  const Graph& graph_;
  Budget& budget_;
  Ancestors ancestors_;
  std::vector<std::uint32_t> places_;         // by node; kNone: it comes later
  std::vector<std::uint32_t> last_opened_;    // by group
  std::vector<std::uint32_t> opened_before_;  // by interval: the previous one of its group
  std::vector<std::uint32_t> predecessors_;   // the first places of intervals
  std::vector<Choice> forced_;
};

}  // namespace

bool Infer(Graph& graph, Budget& budget) {
  const auto can_grow = [&] {
    budget.Hold(graph.Bytes() + Ancestors::Bytes(graph.nodes.size()));
    return budget.bytes <= budget.max_bytes;
  };
  for (;;) {
    const std::vector<std::uint32_t> order = graph.Sorted();
    if (order.size() < graph.nodes.size()) return false;
    if (!can_grow()) return true;
    const std::vector<Choice> forced = InferenceRound(graph, budget).Run(order);
    if (forced.empty()) return true;
    for (const Choice choice : forced) {
      if (can_grow()) graph.Choose(choice);
    }
  }
}

}  // namespace consistency::polygraph
