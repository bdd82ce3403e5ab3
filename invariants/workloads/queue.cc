// Queues. The final reads dequeue until each queue is empty.
//
// The weaker consistencies ignore the order, as Jepsen's checker `total-queue` does. A dequeue with an unknown outcome
// excuses the loss of the element that it names, or else of any one element.
#include <algorithm>
#include <map>
#include <set>

#include "invariants/consistency/words.h"
#include "invariants/workloads/workload.h"

namespace invariants::workloads::of_queue {
namespace {

using consistency::History;
using consistency::Name;
using consistency::Operation;
using consistency::Outcome;
using consistency::Words;

class Queues final : public Generator {
 public:
  using Generator::Generator;

  Call Draw(std::uint32_t /*client*/, const CallDraws& draw) override {
    return {draw.reads() ? Function::kDequeue : Function::kEnqueue, draw.key()};
  }
  void Complete(std::uint32_t /*client*/, Call& call) override {
    if (call.function == Function::kEnqueue) call.value = Unique();
  }
  [[nodiscard]] std::vector<Call> Changes(std::uint64_t key) const override { return {{Function::kEnqueue, key}}; }
  [[nodiscard]] std::vector<Call> FinalReads(const std::vector<std::uint64_t>& keys) const override {
    std::vector<Call> reads = Generator::FinalReads(keys);
    for (Call& read : reads) read.function = Function::kDequeue;
    return reads;
  }
  [[nodiscard]] std::optional<Call> Continue(const Call& read, const Result& result) const override {
    return result.values.empty() ? std::nullopt : std::optional(read);
  }
};

Finding FindUnexpected(const History& history, bool allows_repeats) {
  std::map<consistency::ValueId, const Operation*> enqueues, dequeues;
  for (const Operation& enqueue : history.operations) {
    if (enqueue.function == consistency::Function::kEnqueue) enqueues[enqueue.argument] = &enqueue;
  }
  for (const Operation& dequeue : history.operations) {
    if (dequeue.outcome != Outcome::kOk || dequeue.result == consistency::kNull) continue;
    const auto enqueue = enqueues.find(dequeue.result);
    if (enqueue == enqueues.end() || enqueue->second->key != dequeue.key)
      return Found(history, {&dequeue}, Name(history, dequeue) + ", which nobody put into that queue");
    if (IsVoid(*enqueue->second))
      return Found(history, {enqueue->second, &dequeue},
                   Words(Name(history, dequeue), ", but ", Name(history, *enqueue->second)));
    const auto [first, is_first] = dequeues.try_emplace(dequeue.result, &dequeue);
    if (is_first || allows_repeats) continue;
    Finding repeat = Found(
        history, {enqueue->second, first->second, &dequeue},
        Words("an element is delivered twice: ", Name(history, *first->second), ", and so did line ", dequeue.line));
    repeat->anomaly = "repeat";
    return repeat;
  }
  return std::nullopt;
}

consistency::Judgement CheckQueues(const History& history, const consistency::Model& model, std::string_view level) {
  Finding unexpected = FindUnexpected(history, level == "at-least-once");
  return unexpected || level != "linearizable" ? JudgementOf(history, std::move(unexpected))
                                               : CheckByName(history, model, level);
}

Finding FindLoss(const History& history, const Operation& read) {
  if (read.result != consistency::kNull) return std::nullopt;
  std::set<consistency::ValueId> taken;
  std::size_t excused = 0;
  for (const Operation& dequeue : history.operations) {
    if (dequeue.function != consistency::Function::kDequeue || dequeue.key != read.key || IsVoid(dequeue)) continue;
    taken.insert(dequeue.result);
    if (dequeue.outcome == Outcome::kUnknown && dequeue.result == consistency::kNull) ++excused;
  }
  std::size_t missing = 0;
  for (const Operation& enqueue : history.operations) {
    if (!IsOwed(enqueue, consistency::Function::kEnqueue, read) || taken.contains(enqueue.argument)) continue;
    if (++missing <= excused) continue;
    Finding loss = FoundLoss(history, enqueue, read);
    if (excused > 0)
      loss->sentences.push_back(
          Words("dequeues with unknown outcomes explain the loss of only ", excused, " other elements"));
    return loss;
  }
  return std::nullopt;
}

void Tell(Story& story, const std::vector<std::int64_t>& first) {
  TellCalls(story, {"queue", "at-least-once"},
            {{{Function::kEnqueue, 0, 7}, {}}, {{Function::kDequeue}, {.values = first}}, {{Function::kDequeue}, {}}});
}

const Registrar kRegistrar(
    {{"queue",
      "queue-delivery",
      {Function::kEnqueue, Function::kDequeue},
      {"linearizable", "exactly-once", "at-least-once"},
      Generate<Queues>,
      CheckQueues,
      FindLoss,
      nullptr,
      CountValuesReadBack,
      /*covers_losses=*/true}},
    "a queue delivers every acknowledged element, and none that nobody sent",
    "Herlihy & Wing, Linearizability; Jepsen, total-queue", [](Story& story) { Tell(story, {7}); },
    [](Story& story) { Tell(story, {}); });

}  // namespace
}  // namespace invariants::workloads::of_queue
