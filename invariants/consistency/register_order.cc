#include "invariants/consistency/register_order.h"

#include <algorithm>
#include <utility>

#include "invariants/consistency/polygraph_proof.h"
#include "invariants/consistency/reduce.h"
#include "invariants/consistency/register_anomaly.h"
#include "invariants/consistency/register_polygraph.h"
#include "protocols/core/check.h"

namespace consistency::isolation {
namespace {

using polygraph::Budget;
using polygraph::Solution;

// Reduces a history without an order to a few transactions without one.
class OrderCounterexample {
 public:
  OrderCounterexample(const Inference& in, Members members, std::uint64_t max_bytes)
      : in_(in), members_(std::move(members)), grade_(in.level), max_bytes_(max_bytes) {}

  // A search stops at the first contradiction, whereas inference finds the simplest.
  void KeepProof(RegisterPolygraph& refuted, std::vector<polygraph::Case> cases) {
    if (Budget budget = NewBudget(); !polygraph::Infer(refuted.graph, budget)) cases.clear();
    Budget budget = NewBudget();
    const std::optional<polygraph::Proof> proof = polygraph::Prove(refuted.graph, std::move(cases), budget);
    if (proof) members_ = refuted.Supporting(NodesOf(refuted.graph, *proof));
  }

  // Also lowers the grade as far as the remaining transactions allow.
  void Minimise() {
    DropMembers();
    for (const Order order : {Order::kNone, Order::kProcess, Order::kRealTime}) {
      for (const Class forbids : {Class::kSnapshot, Class::kSerializable}) {
        const Grade weaker{order, forbids};
        Budget budget = NewBudget();
        if (weaker == grade_ || !grade_.Covers(weaker) || !IsRefuted(members_, weaker, budget)) continue;
        grade_ = weaker;
        DropMembers();
      }
    }
  }

  [[nodiscard]] Anomaly Describe() const {
    RegisterPolygraph part(in_.history, members_, grade_);
    Budget budget = NewBudget();
    polygraph::Infer(part.graph, budget);
    Solution solution = polygraph::SearchChoices(part.graph, budget);
    CHECK(solution.verdict != Verdict::kHolds);
    std::optional<polygraph::Proof> proof;
    if (solution.verdict == Verdict::kViolated) proof = polygraph::Prove(part.graph, std::move(solution.cases), budget);
    Anomaly anomaly = AnomalyOfProof(in_, part, proof.value_or(polygraph::Proof()), grade_);
    for (const std::uint32_t member : members_) anomaly.accesses.push_back({member});
    return anomaly;
  }

 private:
  static constexpr std::uint64_t kStepsOfAStage = 50'000'000, kStepsOfATrial = 5'000'000, kStepsToBuildAStep = 8;

  [[nodiscard]] Budget NewBudget() const { return {kStepsOfAStage, max_bytes_}; }

  static std::vector<std::uint32_t> NodesOf(const polygraph::Graph& graph, const polygraph::Proof& proof) {
    std::vector<std::uint32_t> nodes;
    const auto add = [&](const polygraph::Path& path) {
      for (const std::uint32_t edge : path) {
        if (edge != kNone) nodes.insert(nodes.end(), {graph.edges[edge].from, graph.edges[edge].to});
      }
    };
    for (const auto& [edge, reason] : proof.reasons) add(reason);
    for (const polygraph::Case& one : proof.cases) {
      add(one.cycle);
      for (const polygraph::Choice choice : one.choices) nodes.push_back(graph.intervals[choice.later].first);
    }
    return nodes;
  }

  // Reduce takes quadratic time even after the budget has ended, so very many members go in blocks first.
  void DropMembers() {
    constexpr std::size_t kMostBlocks = 512;
    Budget budget = NewBudget();
    for (std::size_t size = kNone; size > 1 + members_.size() / kMostBlocks;) {
      size = 1 + members_.size() / kMostBlocks;
      std::vector<std::span<const std::uint32_t>> blocks;
      for (std::size_t first = 0; first < members_.size(); first += size)
        blocks.emplace_back(&members_[first], std::min(size, members_.size() - first));
      members_ = Joined(Reduce(blocks, [&](const auto& rest) { return IsRefuted(Joined(rest), grade_, budget); }));
    }
  }

  static Members Joined(const std::vector<std::span<const std::uint32_t>>& blocks) {
    Members members;
    for (const auto& block : blocks) members.insert(members.end(), block.begin(), block.end());
    return members;
  }

  bool IsRefuted(const Members& members, Grade grade, Budget& budget) const {
    if (budget.IsSpent()) return false;
    for (const std::uint32_t member : members)
      budget.steps += kStepsToBuildAStep * (1 + in_.history.operations[member].steps);
    RegisterPolygraph part(in_.history, members, grade);
    const auto solve = [&](Budget& trial) { return polygraph::Solve(part.graph, trial); };
    return budget.Lend(kStepsOfATrial, solve).verdict == Verdict::kViolated;
  }

  const Inference& in_;
  Members members_;  // they have no order at `grade_`
  Grade grade_;
  std::uint64_t max_bytes_;
};

Solution SolveAndExecute(const Inference& in, RegisterPolygraph& whole, Budget& budget) {
  Solution solution = polygraph::Solve(whole.graph, budget);
  if (solution.verdict == Verdict::kHolds) CHECK(Reproduces(in.history, whole.ScheduleOf(solution.order), in.level));
  return solution;
}

// Most databases respect more order than the level demands, and that order leaves far fewer choices.
bool HasStricterOrder(const Inference& in, const Members& members, Budget& budget) {
  for (const Order order : {Order::kRealTime, Order::kProcess}) {
    if (order <= in.level.order || budget.IsSpent()) break;
    RegisterPolygraph whole(in.history, members, {order, in.level.forbids});
    const auto solve = [&](Budget& part) { return SolveAndExecute(in, whole, part); };
    if (budget.Lend(budget.StepsLeft() / 2, solve).verdict == Verdict::kHolds) return true;
  }
  return false;
}

}  // namespace

Verdict FindOrder(Inference& in, polygraph::Budget& budget) {
  CHECK(!in.gravest);
  Members members;
  for (std::uint32_t number = 0; number < in.history.operations.size(); ++number) {
    if (in.Has(Outcome::kOk, {number}) || in.Has(Outcome::kUnknown, {number})) members.push_back(number);
  }
  if (HasStricterOrder(in, members, budget)) return Verdict::kHolds;
  RegisterPolygraph whole(in.history, members, in.level);
  Solution solution = SolveAndExecute(in, whole, budget);
  if (solution.verdict != Verdict::kViolated) return solution.verdict;
  OrderCounterexample counterexample(in, std::move(members), budget.max_bytes);
  counterexample.KeepProof(whole, std::move(solution.cases));
  counterexample.Minimise();
  in.gravest = counterexample.Describe();
  return Verdict::kViolated;
}

}  // namespace consistency::isolation
