// The search repairs a topological order: it finds the first two intervals that overlap, and chooses their order. If
// choices close a cycle, it learns a clause that forbids their cause, and takes them back (Marques-Silva & Sakallah,
// "GRASP", 1999). Cobra and PolySI leave this work to MonoSAT.
//
// Unlike there, a pair of intervals gets a variable only once it overlaps, and most pairs never do. Taking a choice
// back leaves the order as it is, so the repairs of unrelated parts survive.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "invariants/consistency/polygraph.h"
#include "invariants/consistency/polygraph_order.h"
#include "protocols/core/check.h"

namespace consistency::polygraph {
namespace {

class ChoiceSearch {
 public:
  ChoiceSearch(Graph& graph, std::vector<std::uint32_t> sorted, Budget& budget)
      : graph_(graph), budget_(budget), old_edges_(graph.edges.size()), order_(graph, std::move(sorted), budget) {}

  Solution Run(Guess guess) && {
    Solution solution;
    while (solution.verdict == Verdict::kInconclusive && !budget_.IsSpent()) {
      if (Admitted() < trail_.size()) {
        const std::uint32_t conflict = AdmitNext();
        if (conflict != kNone && decisions_.empty()) solution = {Verdict::kViolated, {}, CasesOf(conflict)};
        if (conflict != kNone && !decisions_.empty()) Learn(Analyse(conflict));
      } else if (!undone_.empty()) {
        RepeatDecision();
      } else if (const std::optional<Choice> choice = order_.FirstOverlap(guess)) {
        Decide(LiteralOf(*choice));
      } else {
        solution = {Verdict::kHolds, order_.nodes()};
      }
      budget_.Hold(graph_.Bytes() + bytes_);
    }
    graph_.KeepFirstEdges(old_edges_);
    return solution;
  }

 private:
  static constexpr std::uint64_t kBytesOfAVariable = 256, kBytesOfAClause = 224, kStepsOfAChoice = 4;
  static constexpr std::size_t kMostRepeated = 200;  // older decisions are seldom near the present overlap

  using Literal = std::uint32_t;  // an index into `literals_`; its opposite differs in the lowest bit
  struct LiteralState {
    Choice choice{};
    std::uint32_t level = kNone;            // if it is true: the number of decisions at that time
    std::uint32_t reason = kNone;           // the clause that forced it
    std::vector<std::uint32_t> watchers{};  // the clauses that have it as one of their first two literals
  };
  // Its literals cannot all be true. That follows either from a cycle, or from other clauses.
  struct Clause {
    std::vector<Literal> literals{};
    Path cycle{};
    std::vector<std::uint32_t> parents{};
  };

  static Literal Not(Literal literal) { return literal ^ 1U; }
  [[nodiscard]] bool IsTrue(Literal literal) const { return literals_[literal].level != kNone; }
  // The first literals of the trail have their edges in the graph, in the same order.
  [[nodiscard]] std::size_t Admitted() const { return graph_.edges.size() - old_edges_; }

  Literal LiteralOf(Choice choice) {
    const auto [entry, is_new] =
        variables_.try_emplace(std::minmax(choice.earlier, choice.later), static_cast<Literal>(literals_.size()));
    if (is_new) {
      literals_.push_back({choice});
      literals_.push_back({choice.Opposite()});
      bytes_ += kBytesOfAVariable;
    }
    return literals_[entry->second].choice.earlier == choice.earlier ? entry->second : Not(entry->second);
  }

  void Decide(Literal literal) {
    decisions_.push_back(trail_.size());
    Assign(literal, kNone);
  }

  // Without its edge, the next repairs would break an earlier one again and again.
  void RepeatDecision() {
    const Literal literal = undone_.back();
    undone_.pop_back();
    if (!IsTrue(literal) && order_.Distance(literals_[literal].choice) < 0) Decide(literal);
  }

  void Assign(Literal literal, std::uint32_t reason) {
    CHECK(!IsTrue(literal));
    CHECK(!IsTrue(Not(literal)));
    literals_[literal].level = static_cast<std::uint32_t>(decisions_.size());
    literals_[literal].reason = reason;
    trail_.push_back(literal);
    budget_.steps += kStepsOfAChoice;
  }

  // Returns a clause whose literals are all true, or kNone.
  std::uint32_t AdmitNext() {
    const Literal literal = trail_[Admitted()];
    graph_.Choose(literals_[literal].choice);
    Clause clause{.cycle = order_.Admit()};
    if (clause.cycle.empty()) return Propagate(literal);
    for (std::uint32_t& edge : clause.cycle) {
      if (edge >= old_edges_) clause.literals.push_back(trail_[std::exchange(edge, kNone) - old_edges_]);
    }
    return Store(std::move(clause));
  }

  // Moskewicz et al., "Chaff", 2001, §2: a clause forces nothing while two of its literals are not true.
  std::uint32_t Propagate(Literal literal) {
    std::uint32_t conflict = kNone;
    for (const std::uint32_t clause : std::exchange(literals_[literal].watchers, {})) {
      std::vector<Literal>& members = clauses_[clause].literals;
      if (members[0] == literal) std::swap(members[0], members[1]);
      const auto spare = std::find_if(members.begin() + 2, members.end(), [this](Literal one) { return !IsTrue(one); });
      budget_.steps += static_cast<std::uint64_t>(spare - members.begin());
      if (spare != members.end()) {
        std::swap(members[1], *spare);
      } else if (IsTrue(members[0])) {
        conflict = clause;
      } else if (!IsTrue(Not(members[0]))) {
        Assign(Not(members[0]), clause);
      }
      literals_[members[1]].watchers.push_back(clause);
    }
    return conflict;
  }

  // Replaces forced literals by their reasons, until only one is of the latest decision's level.
  Clause Analyse(std::uint32_t conflict) {
    Clause learned;
    std::set<Literal> latest, older;
    const auto add = [&](std::uint32_t clause) {
      learned.parents.push_back(clause);
      for (const Literal one : clauses_[clause].literals) {
        const std::uint32_t level = literals_[one].level;
        if (IsTrue(one) && level > 0) (level == decisions_.size() ? latest : older).insert(one);
        ++budget_.steps;
      }
    };
    add(conflict);
    for (auto last = trail_.rbegin(); latest.size() > 1; ++last) {
      if (latest.erase(*last) > 0) add(literals_[*last].reason);
    }
    CHECK(latest.size() == 1);
    learned.literals.assign(older.begin(), older.end());
    learned.literals.push_back(*latest.begin());
    return learned;
  }

  // Returns to the first level at which the clause forces a literal.
  void Learn(Clause learned) {
    std::ranges::stable_sort(learned.literals, std::greater(), [this](Literal one) { return literals_[one].level; });
    const std::uint32_t clause = Store(std::move(learned));
    const std::vector<Literal>& members = clauses_[clause].literals;
    std::uint32_t level = 0;
    if (members.size() > 1) {
      level = literals_[members[1]].level;
      for (const Literal watched : {members[0], members[1]}) literals_[watched].watchers.push_back(clause);
    }
    for (std::size_t back = 2; back <= std::min(decisions_.size() - level, kMostRepeated); ++back)
      undone_.push_back(trail_[decisions_[decisions_.size() - back]]);
    for (; trail_.size() > decisions_[level]; trail_.pop_back()) literals_[trail_.back()].level = kNone;
    decisions_.resize(level);
    graph_.KeepFirstEdges(old_edges_ + trail_.size());
    Assign(Not(members[0]), clause);
  }

  std::uint32_t Store(Clause clause) {
    bytes_ +=
        kBytesOfAClause + 2 * sizeof(Literal) * (clause.literals.size() + clause.cycle.size() + clause.parents.size());
    clauses_.push_back(std::move(clause));
    return static_cast<std::uint32_t>(clauses_.size() - 1);
  }

  // The cycles from which a conflict without any decision follows.
  [[nodiscard]] std::vector<Case> CasesOf(std::uint32_t conflict) const {
    std::vector<Case> cases;
    std::set<std::uint32_t> seen;
    for (std::vector pending{conflict}; !pending.empty();) {
      const Clause& clause = clauses_[pending.back()];
      const bool is_new = seen.insert(pending.back()).second;
      pending.pop_back();
      if (!is_new) continue;
      pending.insert(pending.end(), clause.parents.begin(), clause.parents.end());
      Case found{.cycle = clause.cycle};
      for (const Literal one : clause.literals) {
        found.choices.push_back(literals_[one].choice);
        if (IsTrue(one)) pending.push_back(literals_[one].reason);
      }
      if (!found.cycle.empty()) cases.push_back(std::move(found));
    }
    return cases;
  }

  Graph& graph_;
  Budget& budget_;
  std::size_t old_edges_;
  MovingOrder order_;
  std::map<std::pair<std::uint32_t, std::uint32_t>, Literal> variables_;  // by two intervals, the lower first
  std::vector<LiteralState> literals_;
  std::vector<Clause> clauses_;
  std::vector<Literal> trail_;          // the true literals, the oldest first
  std::vector<std::size_t> decisions_;  // the places in the trail of those that no clause forced
  std::vector<Literal> undone_;         // decisions that were taken back, the oldest last
  std::uint64_t bytes_ = 0;
};

}  // namespace

Solution SearchChoices(Graph& graph, Budget& budget, Guess guess) {
  budget.Hold(graph.Bytes());
  std::vector<std::uint32_t> sorted = graph.Sorted();
  if (sorted.size() < graph.nodes.size()) return {Verdict::kViolated};
  return ChoiceSearch(graph, std::move(sorted), budget).Run(guess);
}

}  // namespace consistency::polygraph
