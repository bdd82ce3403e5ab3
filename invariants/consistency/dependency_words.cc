#include "invariants/consistency/dependency_words.h"

#include <algorithm>
#include <utility>

#include "invariants/consistency/words.h"

namespace consistency::isolation {
namespace {

// "T3 had 1 there, and ended before T5 began, which had 2"
std::string WhyOlder(const Inference& in, const Dependency& edge) {
  const auto [earlier, later] = in.graph.reasons[edge.reason];
  const auto used = [&](Access access) { return Words(in.IsRead(access) ? " read " : " wrote ", in.Value(access)); };
  return Words(in.Name(earlier), used(earlier), " there and ended, and then ", in.Name(later), used(later),
               edge.order == Order::kProcess ? " in the same process" : "");
}

std::string WhyWritesAreOrdered(const Inference& in, const Dependency& edge) {
  const bool appends = in.StepOf(edge.to).function == Function::kAppend;
  const std::string both =
      Words(in.Name(edge.from), appends ? " appended " : " wrote ", in.Value(edge.from), " to ", in.Key(edge.to),
            " before ", in.Name(edge.to), appends ? " appended " : " wrote ", in.Value(edge.to));
  if (!appends) return Words(both, ", since ", WhyOlder(in, edge));
  const Access read = in.graph.reasons[edge.reason][0];
  const bool has_both = std::ranges::count(in.history.values.list(in.StepOf(read).value), in.StepOf(edge.to).value) > 0;
  return Words(both, ", since ", in.Name(read), has_both ? " read them in that order" : " read only the first");
}

std::string WhyReadIsOlder(const Inference& in, const Dependency& edge) {
  const std::string read = in.Read(edge.from), writer = in.Name(edge.to), value = in.Value(edge.to);
  if (in.StepOf(edge.to).function == Function::kAppend)
    return Words(read, ", without the ", value, " that ", writer, " appended");
  if (edge.reason != kNone)
    return Words(read, ", which is older than the ", value, " of ", writer, ", since ", WhyOlder(in, edge));
  if (in.StepOf(edge.from).value == kNull)
    return Words(read, ", its initial value, which ", writer, " replaced with ", value);
  return Words(read, ", which ", writer, " read too and replaced with ", value);
}

}  // namespace

std::string_view SuffixOf(Order order) {
  if (order == Order::kNone) return "";
  return order == Order::kProcess ? "-process" : "-realtime";
}

// The names are Adya's, with the suffixes and G-nonadjacent of Elle, §6.
Anomaly AnomalyOf(std::vector<Dependency> cycle, Grade grade) {
  const auto count = [&](Dependency::Kind kind) { return std::ranges::count(cycle, kind, &Dependency::kind); };
  Anomaly anomaly{grade, "G2-item", cycle.size() == 2 ? "write skew" : "a cycle with adjacent anti-dependencies"};
  if (count(Dependency::Kind::kReadWrite) == 0) {
    const bool reads = count(Dependency::Kind::kWriteRead) > 0;
    anomaly = {grade, reads ? "G1c" : "G0", reads ? "circular information flow" : "write cycle"};
  } else if (count(Dependency::Kind::kReadWrite) == 1) {
    anomaly = {grade, "G-single", grade.order == Order::kNone ? "read skew" : "stale read"};
  } else if (grade.forbids == Class::kSnapshot) {
    anomaly = {grade, "G-nonadjacent", "long fork"};
  }
  anomaly.name += SuffixOf(grade.order);
  anomaly.cycle = std::move(cycle);
  return anomaly;
}

std::string Why(const Inference& in, const Dependency& edge) {
  switch (edge.kind) {
    case Dependency::Kind::kWriteWrite:
      return WhyWritesAreOrdered(in, edge);
    case Dependency::Kind::kWriteRead:
      return Words(in.Read(edge.to), ", so it saw the ", in.Value(edge.from), " of ", in.Name(edge.from));
    case Dependency::Kind::kReadWrite:
      return WhyReadIsOlder(in, edge);
    default:
      return Words(in.Name(edge.from), " ended before ", in.Name(edge.to), " began",
                   edge.order == Order::kProcess ? Words(", both in process ", in.TransactionOf(edge.to).process) : "");
  }
}

}  // namespace consistency::isolation
