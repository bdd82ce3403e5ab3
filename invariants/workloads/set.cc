// Sets that only grow. Each element is added once.
#include <algorithm>
#include <map>

#include "invariants/consistency/words.h"
#include "invariants/workloads/workload.h"

namespace invariants::workloads::of_set {
namespace {

using consistency::History;
using consistency::Name;
using consistency::Operation;
using consistency::Outcome;
using consistency::Words;

class Sets final : public Generator {
 public:
  using Generator::Generator;

  Call Draw(std::uint32_t /*client*/, const CallDraws& draw) override {
    return {draw.reads() ? Function::kRead : Function::kAdd, draw.key()};
  }
  void Complete(std::uint32_t /*client*/, Call& call) override {
    if (call.function == Function::kAdd) call.value = Unique();
  }
  [[nodiscard]] std::vector<Call> Changes(std::uint64_t key) const override { return {{Function::kAdd, key}}; }
};

// A stale set may lack elements, but it has none that nobody has added (Jepsen's checker `set`).
Finding FindUnexpected(const History& history) {
  std::map<consistency::ValueId, const Operation*> adds;
  for (const Operation& add : history.operations) {
    if (add.function == consistency::Function::kAdd) adds[add.argument] = &add;
  }
  for (const Operation& read : history.operations) {
    if (read.function != consistency::Function::kRead || read.outcome != Outcome::kOk) continue;
    for (const consistency::ValueId element : history.values.list(read.result)) {
      const auto add = adds.find(element);
      const bool was_added = add != adds.end() && add->second->key == read.key;
      if (was_added && !IsVoid(*add->second)) continue;
      const std::string has = Words("the read of line ", read.line, " has ", history.values.Text(element));
      if (!was_added) return Found(history, {&read}, has + ", which nobody added to that set");
      return Found(history, {add->second, &read}, Words(has, ", but ", Name(history, *add->second)));
    }
  }
  return std::nullopt;
}

consistency::Judgement CheckSets(const History& history, const consistency::Model& model, std::string_view level) {
  return level == "none" ? JudgementOf(history, FindUnexpected(history)) : CheckByName(history, model, level);
}

Finding FindLoss(const History& history, const Operation& read) {
  std::vector<consistency::ValueId> elements = history.values.list(read.result);
  std::ranges::sort(elements);
  for (const Operation& add : history.operations) {
    if (IsOwed(add, consistency::Function::kAdd, read) && !std::ranges::binary_search(elements, add.argument))
      return FoundLoss(history, add, read);
  }
  return std::nullopt;
}

void Tell(Story& story, const std::vector<std::int64_t>& elements) {
  TellCalls(story, {"set", "none"}, {{{Function::kAdd, 0, 7}, {}}, {{Function::kRead}, {.values = elements}}});
}

const Registrar kRegistrar(
    {{"set",
      "set-membership",
      {Function::kRead, Function::kAdd},
      {"linearizable", "none"},
      Generate<Sets>,
      CheckSets,
      FindLoss}},
    "a set has every acknowledged element, and none that nobody added", "Herlihy & Wing, Linearizability; Jepsen, set",
    [](Story& story) { Tell(story, {7}); }, [](Story& story) { Tell(story, {}); });

}  // namespace
}  // namespace invariants::workloads::of_set
