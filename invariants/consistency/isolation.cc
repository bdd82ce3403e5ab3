#include "invariants/consistency/isolation.h"

#include <algorithm>
#include <map>

#include "invariants/consistency/dependency_words.h"
#include "invariants/consistency/inference.h"
#include "invariants/consistency/register_order.h"
#include "invariants/consistency/words.h"

namespace consistency {
namespace isolation {
namespace {

// Daudjee & Salem, "Lazy Database Replication with Snapshot Isolation", 2006, define the strong levels.
Grade GradeOf(Consistency level) {
  switch (level) {
    case Consistency::kStrictSerializable:
      return {Order::kRealTime, Class::kSerializable};
    case Consistency::kStrongSessionSerializable:
      return {Order::kProcess, Class::kSerializable};
    case Consistency::kStrongSnapshotIsolation:
      return {Order::kRealTime, Class::kSnapshot};
    case Consistency::kStrongSessionSnapshotIsolation:
      return {Order::kProcess, Class::kSnapshot};
    case Consistency::kSnapshotIsolation:
      return {Order::kNone, Class::kSnapshot};
    case Consistency::kReadCommitted:
      return {Order::kNone, Class::kReadCommitted};
    case Consistency::kReadUncommitted:
      return {Order::kNone, Class::kReadUncommitted};
    default:  // repeatable read differs from serializable only in predicates (Adya, §3.2.4)
      return {Order::kNone, Class::kSerializable};
  }
}

// --- the order of processes and of real time ---

// Each relay leads to all transactions that are attached to the chain later.
class Chain {
 public:
  void Follow(DependencyGraph& graph, std::uint32_t ended, Order order) {
    const Access relay = graph.AddRelay();
    graph.Add({{ended}, relay, Dependency::Kind::kSequence, order});
    Attach(graph, relay.transaction);
    last_ = relay;
  }
  void Attach(DependencyGraph& graph, std::uint32_t node) const {
    if (last_.transaction != kNone) graph.Add({last_, {node}, Dependency::Kind::kRelay});
  }

 private:
  Access last_{};
};

bool MayHaveCommitted(const Operation& one) { return one.outcome == Outcome::kOk || one.outcome == Outcome::kUnknown; }

void AddOrderOfProcesses(const History& history, DependencyGraph& graph) {
  std::map<std::uint32_t, Chain> chains;
  for (std::uint32_t number = 0; number < history.operations.size(); ++number) {
    const Operation& transaction = history.operations[number];
    if (!MayHaveCommitted(transaction)) continue;
    Chain& chain = chains[transaction.process];
    chain.Attach(graph, number);
    if (transaction.outcome == Outcome::kOk) chain.Follow(graph, number, Order::kProcess);
  }
}

void AddRealTime(const History& history, DependencyGraph& graph) {
  std::vector<std::pair<std::int64_t, std::uint32_t>> ends;
  for (std::uint32_t number = 0; number < history.operations.size(); ++number) {
    if (history.operations[number].outcome == Outcome::kOk)
      ends.emplace_back(history.operations[number].returned, number);
  }
  std::ranges::sort(ends);
  Chain chain;
  auto next = ends.begin();
  for (std::uint32_t number = 0; number < history.operations.size(); ++number) {
    const Operation& transaction = history.operations[number];
    for (; next != ends.end() && next->first < transaction.called; ++next)
      chain.Follow(graph, next->second, Order::kRealTime);
    if (MayHaveCommitted(transaction)) chain.Attach(graph, number);
  }
}

// --- cycles ---

void FindGraverCycle(Inference& in) {
  if (!in.graph.KeepCycles(in.level)) return;
  for (const Order order : {Order::kNone, Order::kProcess, Order::kRealTime}) {
    for (const Class forbids :
         {Class::kReadUncommitted, Class::kReadCommitted, Class::kSnapshot, Class::kSerializable}) {
      const Grade grade{order, forbids};
      if (in.gravest && in.gravest->grade <= grade) return;
      if (!in.level.Covers(grade)) continue;
      std::vector<Dependency> cycle = in.graph.ShortestCycle(grade);
      if (!cycle.empty()) in.gravest = AnomalyOf(std::move(cycle), grade);
    }
  }
}

// --- words ---

Counterexample::Edge EdgeOf(const Inference& in, const Dependency& edge) {
  constexpr std::array<std::string_view, 3> kKinds{"ww", "wr", "rw"};
  if (edge.kind == Dependency::Kind::kSequence)
    return {edge.from.transaction, edge.order == Order::kProcess ? "process" : "real time"};
  return {edge.from.transaction, kKinds[static_cast<std::size_t>(edge.kind)], in.StepOf(edge.from).key};
}

// Names only the weakest, since each of the others implies one of them.
std::string RulesOut(Grade grade, Counterexample& to) {
  std::vector<Consistency> weakest;
  std::string text;
  for (std::size_t place = IsolationLevels().size(); place-- > 0;) {
    const ConsistencyName* const level = &IsolationLevels()[place];
    if (!GradeOf(level->consistency).Covers(grade)) continue;
    to.rules_out.push_back(level->name);
    if (std::ranges::any_of(weakest, [&](Consistency one) { return Implies(level->consistency, one); })) continue;
    text += Words(weakest.empty() ? "" : ", ", level->name);
    weakest.push_back(level->consistency);
  }
  return to.rules_out.size() > weakest.size() ? text + " and every stronger level" : text;
}

std::string TitleOf(const Anomaly& anomaly) {
  return anomaly.meaning.empty() ? anomaly.name : Words(anomaly.name, " (", anomaly.meaning, ")");
}

Counterexample Explain(const Inference& in, const Anomaly& anomaly) {
  Counterexample shown;
  shown.anomaly = anomaly.name;
  shown.sentences.push_back(Words(TitleOf(anomaly), " rules out ", RulesOut(anomaly.grade, shown)));
  std::vector<Access> named = anomaly.accesses;
  shown.sentences.insert(shown.sentences.end(), anomaly.proof.begin(), anomaly.proof.end());
  if (!anomaly.sentence.empty()) shown.sentences.push_back(anomaly.sentence);
  for (const Dependency& edge : anomaly.cycle) {
    shown.cycle.push_back(EdgeOf(in, edge));
    if (anomaly.proof.empty())
      shown.sentences.push_back(Words(in.Name(edge.from), " precedes ", in.Name(edge.to), ": ", Why(in, edge)));
    named.push_back(edge.from);
    if (edge.reason != kNone)
      named.insert(named.end(), in.graph.reasons[edge.reason].begin(), in.graph.reasons[edge.reason].end());
  }
  for (const Access access : named) {
    if (access.transaction != kNone) shown.operations.push_back(access.transaction);
  }
  std::ranges::sort(shown.operations);
  shown.operations.erase(std::unique(shown.operations.begin(), shown.operations.end()), shown.operations.end());
  return shown;
}

// Empty: there is none.
std::string ProblemOf(const History& history, const Step& step, Function writes) {
  const Values::Kind kind = history.values.kind(step.value);
  if (step.function == Function::kRead) {
    const bool fits = writes == Function::kWrite || kind == Values::Kind::kList || kind == Values::Kind::kNull;
    return fits ? ""
                : Words("want a list from a read of key ", history.keys[step.key], ", got ",
                        history.values.Text(step.value));
  }
  if (step.function != writes)
    return Words("want steps that read or ", NameOf(writes), ", got ", NameOf(step.function));
  if (step.value != kNull) return "";
  return Words("isolation cannot be checked if a step stores ", history.values.Text(kNull), ", the initial value");
}

}  // namespace
}  // namespace isolation

absl::Status ValidateTransactions(const History& history, const Model& model) {
  const Function writes = model.kind == ModelKind::kTxnListAppend ? Function::kAppend : Function::kWrite;
  for (const Operation& transaction : history.operations) {
    for (const Step& step : history.StepsOf(transaction)) {
      const std::string problem = isolation::ProblemOf(history, step, writes);
      if (!problem.empty()) return Refused(transaction.line, "value", problem);
    }
  }
  const isolation::AccessesByKey accesses(history);
  isolation::Writes of_key;
  for (std::uint32_t key = 0; key < history.keys.size(); ++key) {
    of_key.Collect(history, accesses.Of(key));
    const auto repeated = of_key.Repeated();
    if (!repeated) continue;
    return Refused(history.operations[repeated->first.transaction].line, "value",
                   Words(history.values.Text(history.steps[repeated->first.step].value), " was written to key ",
                         history.keys[key], " by line ", history.operations[repeated->second.transaction].line,
                         " already; isolation can be checked only if each value is written to a key once"));
  }
  return absl::OkStatus();
}

Judgement CheckIsolation(const History& history, const Model& model, Consistency level, const Options& options) {
  isolation::Inference in(history, isolation::GradeOf(level));
  (model.kind == ModelKind::kTxnListAppend ? isolation::InferFromLists : isolation::InferFromRegisters)(in);
  if (in.level.order >= isolation::Order::kProcess) isolation::AddOrderOfProcesses(history, in.graph);
  if (in.level.order >= isolation::Order::kRealTime) isolation::AddRealTime(history, in.graph);
  isolation::FindGraverCycle(in);

  const bool needs_order =
      !in.gravest && model.kind == ModelKind::kTxnRegister && in.level.forbids >= isolation::Class::kSnapshot;
  if (needs_order) in.graph = isolation::DependencyGraph(0);  // frees its memory for the search
  polygraph::Budget budget{options.max_steps, options.max_bytes};
  const bool is_undecided = needs_order && isolation::FindOrder(in, budget) == Verdict::kInconclusive;

  Judgement judgement;
  judgement.steps = budget.steps;
  judgement.bytes = budget.bytes;
  judgement.judged =
      static_cast<std::uint64_t>(std::ranges::count(history.operations, Outcome::kOk, &Operation::outcome));
  const Dependencies& counts = judgement.dependencies.emplace(in.counts);
  if (in.gravest) {
    judgement.verdict = Verdict::kViolated;
    judgement.reason = isolation::TitleOf(*in.gravest);
    judgement.counterexample = isolation::Explain(in, *in.gravest);
  } else if (counts.write_read == 0) {
    judgement.reason = judgement.judged == 0 ? "no transaction committed" : "no transaction read the write of another";
  } else if (is_undecided) {
    judgement.reason =
        "the search for an order needs more than " +
        (budget.bytes > budget.max_bytes ? Words(budget.max_bytes, " bytes") : Words(budget.max_steps, " steps"));
  } else {
    judgement.verdict = Verdict::kHolds;
    judgement.reason = Words(needs_order ? "found an order that explains every read; " : "", "saw ", counts.all(),
                             counts.all() == 1 ? " dependency (" : " dependencies (", counts.write_write, " ww, ",
                             counts.write_read, " wr, ", counts.read_write, " rw)");
  }
  return judgement;
}

}  // namespace consistency
