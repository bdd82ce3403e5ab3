#include "invariants/consistency/register_anomaly.h"

#include <algorithm>
#include <utility>

#include "invariants/consistency/dependency_words.h"
#include "invariants/consistency/words.h"
#include "protocols/core/check.h"

namespace consistency::isolation {
namespace {

// Here the `reason` of a dependency is its edge in the polygraph, if that edge was inferred or assumed.
class ProofWords {
 public:
  ProofWords(const Inference& in, RegisterPolygraph& part, polygraph::Proof proof, Grade grade)
      : in_(in), part_(part), graph_(part.graph), proof_(std::move(proof)), grade_(grade) {}

  Anomaly Tell() && {
    const bool is_cycle = proof_.cases.size() == 1;
    Anomaly anomaly = is_cycle ? TellCycle(proof_.cases.front().cycle) : TellCases();
    for (std::size_t note = 0; note < std::min(notes_.size(), kMostSentences); ++note)
      anomaly.proof.push_back(Words("[", note + 1, "] ", Note(notes_[note])));
    if (notes_.size() > kMostSentences) anomaly.proof.emplace_back("the other notes are omitted");
    return anomaly;
  }

 private:
  using Path = polygraph::Path;
  static constexpr std::size_t kMostSentences = 20;

  static std::ptrdiff_t AntiDependencies(const std::vector<Dependency>& cycle) {
    return std::ranges::count(cycle, Dependency::Kind::kReadWrite, &Dependency::kind);
  }

  Anomaly TellCycle(const Path& path) {
    std::vector<Dependency> cycle = CycleOf(path);
    if (std::vector<Dependency> other = CycleOf(Opposite(path)); AntiDependencies(other) > AntiDependencies(cycle))
      cycle = std::move(other);
    // A cycle with fewer anti-dependencies has the name of a graver anomaly than the notes prove.
    const bool has_name = AntiDependencies(cycle) >= (grade_.forbids == Class::kSnapshot ? 1 : 2);
    Anomaly anomaly = has_name ? AnomalyOf(cycle, grade_) : NamedByGrade();
    for (Dependency& edge : cycle) {
      anomaly.proof.push_back(Words(in_.Name(edge.from), " precedes ", in_.Name(edge.to), ": ", Clause(edge)));
      edge.reason = kNone;
    }
    anomaly.cycle = std::move(cycle);
    return anomaly;
  }

  Anomaly TellCases() {
    Anomaly anomaly = NamedByGrade();
    anomaly.proof.emplace_back("no order of these transactions explains all their reads");
    if (proof_.cases.size() > kMostSentences) return anomaly;
    for (polygraph::Case& one : proof_.cases) {
      std::string condition;
      for (const polygraph::Choice choice : one.choices) {
        const std::uint32_t edge = graph_.Choose(choice);
        *std::ranges::find(one.cycle, kNone) = edge;
        condition += (condition.empty() ? "if " : " and ") + Claim(edge);
      }
      anomaly.proof.push_back(Words(condition, ", there is a cycle: ", Clauses(CycleOf(one.cycle))));
    }
    return anomaly;
  }

  // If snapshot isolation allows the transactions, its order of the writes has a G2-item. The other name is Elle's.
  [[nodiscard]] Anomaly NamedByGrade() const {
    const std::string_view name = grade_.forbids == Class::kSnapshot ? "cyclic-versions" : "G2-item";
    return {grade_, Words(name, SuffixOf(grade_.order)), "each order of the writes gives a cycle"};
  }

  // Both orders of two writes close a cycle, and either cycle is the reason for the other order. Returns the other one.
  Path Opposite(Path cycle) {
    std::rotate(cycle.begin(), std::ranges::max_element(cycle), cycle.end());
    if (!proof_.reasons.contains(cycle.front())) return cycle;
    Path other = proof_.reasons[cycle.front()];
    other.push_back(graph_.Choose(graph_.edges[cycle.front()].choice.Opposite()));
    proof_.reasons[other.back()].assign(cycle.begin() + 1, cycle.end());
    return other;
  }

  // The path may pass a transaction twice, at its snapshot and at its commit. The result does not.
  [[nodiscard]] std::vector<Dependency> CycleOf(Path path) const {
    const auto first = std::ranges::min_element(path, {}, [&](std::uint32_t edge) { return graph_.edges[edge].from; });
    std::rotate(path.begin(), first, path.end());
    DependencyGraph walk(static_cast<std::uint32_t>(in_.history.operations.size()));
    walk.reasons.resize(graph_.edges.size());
    for (const Dependency& edge : DependenciesOf(path)) walk.Add(edge);
    std::vector<Dependency> cycle = walk.ShortestCycle(grade_);
    CHECK(!cycle.empty());
    return cycle;
  }

  // The path begins at a transaction.
  [[nodiscard]] std::vector<Dependency> DependenciesOf(const Path& path) const {
    std::vector<Dependency> dependencies;
    std::uint32_t from = part_.TransactionAt(graph_.edges[path.front()].from);
    for (const std::uint32_t edge : path) {
      const RegisterPolygraph::Label label = part_.LabelOf(edge);
      if (label.kind == Dependency::Kind::kRelay) continue;
      const std::uint32_t to = part_.TransactionAt(graph_.edges[edge].to);
      dependencies.push_back(
          {.from = label.kind == Dependency::Kind::kReadWrite ? FirstStep(from, label.key) : LastWrite(from, label.key),
           .to = label.kind == Dependency::Kind::kWriteRead ? FirstStep(to, label.key) : LastWrite(to, label.key),
           .kind = label.kind,
           .order = label.order,
           .reason = graph_.edges[edge].choice.earlier == kNone ? kNone : edge});
      from = to;
    }
    return dependencies;
  }

  std::string Clause(const Dependency& edge) {
    if (edge.kind == Dependency::Kind::kWriteRead || edge.kind == Dependency::Kind::kSequence) return Why(in_, edge);
    const bool reads = edge.kind == Dependency::Kind::kReadWrite;
    const Step& older = in_.StepOf(edge.from);
    if (reads && (older.value == kNull || older.value == in_.StepOf(FirstStep(edge.to.transaction, older.key)).value))
      return Why(in_, edge);
    const std::string use = reads
                                ? in_.Read(edge.from)
                                : Words(in_.Name(edge.from), " set ", in_.Key(edge.from), " to ", in_.Value(edge.from));
    const std::uint32_t run = edge.reason == kNone ? kNone : graph_.edges[edge.reason].choice.earlier;
    return Words(use, Descent(edge.from, run), ", which is older than the ", in_.Value(edge.to), " of ",
                 in_.Name(edge.to), Mark(edge.reason));
  }

  std::string Clauses(const std::vector<Dependency>& edges) {
    std::string text;
    for (const Dependency& edge : edges) text += (text.empty() ? "" : "; ") + Clause(edge);
    return text;
  }

  // " [2]". An edge that was not inferred has no note.
  std::string Mark(std::uint32_t edge) {
    if (!proof_.reasons.contains(edge)) return "";
    // Under snapshot isolation, two edges can make the same claim. The older one may be the reason for the other.
    const Path& reason = proof_.reasons[edge];
    const auto same = std::ranges::find_if(
        reason, [&](std::uint32_t one) { return proof_.reasons.contains(one) && WritesOf(one) == WritesOf(edge); });
    if (same != reason.end()) edge = *same;
    if (std::ranges::count(notes_, edge) == 0) notes_.push_back(edge);
    return Words(" [", std::ranges::find(notes_, edge) - notes_.begin() + 1, "]");
  }

  // The two steps that a chosen edge orders.
  [[nodiscard]] std::pair<std::uint32_t, std::uint32_t> WritesOf(std::uint32_t edge) const {
    const polygraph::Choice choice = graph_.edges[edge].choice;
    const std::uint32_t key = part_.LabelOf(edge).key;
    return {HeadOf(choice.earlier, key).step, HeadOf(choice.later, key).step};
  }

  [[nodiscard]] std::string Claim(std::uint32_t edge) const {
    const polygraph::Choice choice = graph_.edges[edge].choice;
    const Access earlier = HeadOf(choice.earlier, part_.LabelOf(edge).key);
    return Words(in_.Name(earlier), " wrote ", in_.Key(earlier), " before ",
                 in_.Name(HeadOf(choice.later, part_.LabelOf(edge).key)), " did");
  }

  // The reason leads from the earlier writer to a transaction that read or wrote a version of the later run.
  std::string Note(std::uint32_t edge) {
    const std::vector<Dependency> path = DependenciesOf(proof_.reasons[edge]);
    const std::uint32_t key = part_.LabelOf(edge).key, later = graph_.edges[edge].choice.later;
    std::string text = Words(Claim(edge), ": ", Clauses(path));
    const Access last = FirstStep(path.back().to.transaction, key);
    if (last.transaction != HeadOf(later, key).transaction)
      text += Words("; and ", in_.Read(last), Descent(last, later));
    const bool may_overlap = path.front().kind == Dependency::Kind::kReadWrite && grade_.forbids == Class::kSnapshot;
    return may_overlap ? text + "; and two writers of a key cannot overlap" : text;
  }

  // How a version belongs to the run of an interval, or with kNone to that of the initial value.
  [[nodiscard]] std::string Descent(Access access, std::uint32_t interval) const {
    const Step& step = in_.StepOf(access);
    const ValueId head = interval == kNone ? kNull : in_.StepOf(HeadOf(interval, step.key)).value;
    if (step.value == head) return "";
    return Words(" (derived from ", interval == kNone ? "the initial " : "", in_.history.values.Abridged(head),
                 " by read-modify-writes)");
  }

  [[nodiscard]] Access HeadOf(std::uint32_t interval, std::uint32_t key) const {
    return LastWrite(part_.TransactionAt(graph_.intervals[interval].first), key);
  }

  // The reads of a transaction with an unknown outcome have no results, and do not count.
  [[nodiscard]] Access FirstStep(std::uint32_t transaction, std::uint32_t key) const {
    Access access{transaction, in_.history.operations[transaction].first_step};
    if (!in_.Has(Outcome::kOk, access)) return LastWrite(transaction, key);
    while (in_.StepOf(access).key != key) ++access.step;
    return access;
  }

  [[nodiscard]] Access LastWrite(std::uint32_t transaction, std::uint32_t key) const {
    const Operation& operation = in_.history.operations[transaction];
    for (Access access{transaction, operation.first_step + operation.steps}; access.step-- > operation.first_step;) {
      if (in_.StepOf(access).key == key && !in_.IsRead(access)) return access;
    }
    return {transaction};
  }

  const Inference& in_;
  const RegisterPolygraph& part_;
  polygraph::Graph& graph_;
  polygraph::Proof proof_;
  Grade grade_;
  std::vector<std::uint32_t> notes_;  // inferred edges, in the order of their first mention
};

}  // namespace

Anomaly AnomalyOfProof(const Inference& in, RegisterPolygraph& part, polygraph::Proof proof, Grade grade) {
  return ProofWords(in, part, std::move(proof), grade).Tell();
}

}  // namespace consistency::isolation
