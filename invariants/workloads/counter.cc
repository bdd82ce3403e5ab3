// Counters. Each add is of 1, so adds with unknown outcomes are interchangeable, which keeps the search small.
#include <algorithm>
#include <map>

#include "invariants/consistency/words.h"
#include "invariants/workloads/sums.h"
#include "invariants/workloads/workload.h"

namespace invariants::workloads::of_counter {
namespace {

using consistency::History;
using consistency::Name;
using consistency::Operation;
using consistency::Outcome;
using consistency::Words;

class Counters final : public Generator {
 public:
  using Generator::Generator;

  Call Draw(std::uint32_t /*client*/, const CallDraws& draw) override {
    return {draw.reads() ? Function::kRead : Function::kAdd, draw.key()};
  }
  void Complete(std::uint32_t /*client*/, Call& call) override { call.value = call.function == Function::kAdd ? 1 : 0; }
  [[nodiscard]] std::vector<Call> Changes(std::uint64_t key) const override { return {{Function::kAdd, key}}; }
};

// A stale counter may lack adds, but it has none that nobody has requested (Jepsen's checker `counter`).
Finding FindExcess(const History& history) {
  std::map<std::uint32_t, std::vector<std::int64_t>> calls;  // by key: those of the adds that may have happened
  for (const Operation& add : history.operations) {
    if (add.function == consistency::Function::kAdd && !IsVoid(add)) calls[add.key].push_back(add.called);
  }
  for (const Operation& read : history.operations) {
    if (read.function != consistency::Function::kRead || read.outcome != Outcome::kOk) continue;
    const std::int64_t most = std::ranges::upper_bound(calls[read.key], read.returned) - calls[read.key].begin();
    const std::int64_t value = history.values.integer(read.result);
    if (value < 0) return Found(history, {&read}, Name(history, read) + ", but no add is negative");
    if (value > most)
      return Found(history, {&read}, Words(Name(history, read), ", but the adds until then come to at most ", most));
  }
  return std::nullopt;
}

consistency::Judgement CheckCounters(const History& history, const consistency::Model& model, std::string_view level) {
  Finding excess = FindExcess(history);
  return excess || level == "none" ? JudgementOf(history, std::move(excess)) : CheckByName(history, model, level);
}

Finding FindLoss(const History& history, const Operation& read) {
  std::vector<const Operation*> owed;
  for (const Operation& add : history.operations) {
    if (IsOwed(add, consistency::Function::kAdd, read)) owed.push_back(&add);
  }
  if (history.values.integer(read.result) >= std::ssize(owed) || owed.empty()) return std::nullopt;
  Finding loss = Found(history, {owed.back(), &read},
                       Words("an acknowledged add is lost: the final ", Name(history, read),
                             ", but the acknowledged adds come to ", owed.size()));
  loss->anomaly = "lost write";
  return loss;
}

// Adds with unknown outcomes may fill the gap that a fault has left. So a counter has kept its earlier adds only if
// the other adds cannot explain its final value.
std::uint64_t CountKept(const History& history, const FaultTimes& fault) {
  struct Counter {
    const Operation* read = nullptr;  // the last one
    Sums if_lost = Sums(0);
    std::uint64_t earlier_adds = 0;
  };
  std::map<std::uint32_t, Counter> counters;
  for (const Operation& read : history.operations) {
    if (read.function == consistency::Function::kRead && read.outcome == Outcome::kOk && read.called_ns >= fault.healed)
      counters[read.key].read = &read;
  }
  for (const Operation& add : history.operations) {
    if (add.function != consistency::Function::kAdd || !counters.contains(add.key)) continue;
    Counter& counter = counters[add.key];
    counter.earlier_adds += fault.Follows(add) ? 1 : 0;
    counter.if_lost.AddIfAfter(fault, add, history.values.integer(add.argument), *counter.read);
  }
  std::uint64_t kept = 0;
  for (const auto& [key, counter] : counters)
    kept += counter.if_lost.Has(history.values.integer(counter.read->result)) ? 0 : counter.earlier_adds;
  return kept;
}

void Tell(Story& story, std::int64_t sum) {
  TellCalls(story, {"counter", "none"}, {{{Function::kAdd, 0, 1}, {}}, {{Function::kRead}, {.values = {sum}}}});
}

const Registrar kRegistrar(
    {{"counter",
      "counter-sum",
      {Function::kRead, Function::kAdd},
      {"linearizable", "none"},
      Generate<Counters>,
      CheckCounters,
      FindLoss,
      nullptr,
      CountKept,
      /*covers_losses=*/true}},
    "a counter has every acknowledged add, and none twice", "Herlihy & Wing, Linearizability; Jepsen, counter",
    [](Story& story) { Tell(story, 1); }, [](Story& story) { Tell(story, 0); });

}  // namespace
}  // namespace invariants::workloads::of_counter
