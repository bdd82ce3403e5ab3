// Ordered streams, for logs and watches. Each client polls a key from the offset after the last one that it has seen.
// A final read polls from the beginning.
//
// In Maelstrom's `kafka`, a client also commits that offset, and sometimes resumes at the one that the server has kept.
#include <algorithm>
#include <map>

#include "invariants/workloads/workload.h"

namespace invariants::workloads::of_stream {
namespace {

using consistency::History;
using consistency::Operation;

// The offset after the last one of this step's result.
std::int64_t NextOffset(const Call& poll, const Result& result, std::size_t step) {
  std::int64_t next = std::max(poll.steps[step].value, result.values.empty() ? 0 : result.values.front());
  for (std::size_t place = 0; step < result.of_steps.size() && place + 1 < result.of_steps[step].size(); place += 2)
    next = std::max(next, std::min(result.of_steps[step][place], INT64_MAX - 1) + 1);
  return next;
}

class Streams final : public Generator {
 public:
  using Generator::Generator;

  Call Draw(std::uint32_t client, const CallDraws& draw) override {
    if (!draw.reads()) return {Function::kSend, draw.key()};
    if (!settings().is_kafka) return Of(Function::kPoll, draw.key());
    const std::map<std::uint64_t, std::int64_t>& offsets = offsets_[client];
    const std::uint64_t choice = draw.below(8);
    Call call{choice == 0 ? Function::kCommitted : choice <= 2 ? Function::kCommit : Function::kPoll};
    for (std::uint64_t left = 1 + draw.below(Call::kMostSteps); left > 0; --left) {
      const std::uint64_t key = draw.key();
      const bool fits = call.function != Function::kCommit || (offsets.contains(key) && offsets.at(key) > 0);
      if (fits && std::ranges::count(call.steps, key, &Call::Step::key) == 0)
        call.steps.push_back({call.function, key});
    }
    return call.steps.empty() ? Of(Function::kPoll, draw.key()) : call;
  }
  void Complete(std::uint32_t client, Call& call) override {
    if (call.function == Function::kSend) call.value = Unique();
    for (Call::Step& step : call.steps) {
      const std::int64_t next = offsets_[client][step.key];
      step.value = step.function == Function::kCommit ? std::max<std::int64_t>(next - 1, 0) : next;
    }
  }
  void Learn(std::uint32_t client, const Call& call, const Result& result) override {
    if (result.outcome != Result::Outcome::kOk) return;
    for (std::size_t step = 0; step < call.steps.size(); ++step) {
      std::int64_t& offset = offsets_[client][call.steps[step].key];
      if (call.function == Function::kPoll) offset = NextOffset(call, result, step);
      if (call.function == Function::kCommitted && step < result.of_steps.size())
        offset = result.of_steps[step].empty() ? 0 : std::max<std::int64_t>(result.of_steps[step].front(), 0);
    }
  }
  [[nodiscard]] std::vector<Call> Changes(std::uint64_t key) const override {
    if (!settings().is_kafka) return {{Function::kSend, key}};
    return {
        {Function::kSend, key}, Of(Function::kPoll, key), Of(Function::kCommit, key), Of(Function::kCommitted, key)};
  }
  [[nodiscard]] std::vector<Call> FinalReads(const std::vector<std::uint64_t>& keys) const override {
    std::vector<Call> polls(keys.size());
    std::ranges::transform(keys, polls.begin(), [](std::uint64_t key) { return Of(Function::kPoll, key); });
    return polls;
  }
  [[nodiscard]] std::optional<Call> Continue(const Call& read, const Result& result) const override {
    Call next = read;
    next.steps.front().value = NextOffset(read, result, 0);
    return next == read ? std::nullopt : std::optional(next);
  }

 private:
  static Call Of(Function function, std::uint64_t key) { return {.function = function, .steps = {{function, key}}}; }

  // By client and key: where it polls next.
  std::map<std::uint32_t, std::map<std::uint64_t, std::int64_t>> offsets_;
};

Finding FindLoss(const History& history, const Operation& poll) {
  const consistency::Values& values = history.values;
  if (!values.list(poll.result).empty()) return std::nullopt;
  for (const Operation& send : history.operations) {
    if (IsOwed(send, consistency::Function::kSend, poll) &&
        values.integer(send.result) >= values.integer(poll.argument))
      return FoundLoss(history, send, poll);
  }
  return std::nullopt;
}

// A server may compact its old messages before the final reads, so each poll after the fault counts.
std::uint64_t CountKept(const History& history, const FaultTimes& fault) {
  return CountValuesReadBack(history, {fault.begin, fault.end, fault.end});
}

// The messages 7 and 8 get the offsets 1 and 2.
void Tell(Story& story, const std::vector<std::int64_t>& polled) {
  TellCalls(story, {"stream"},
            {{{Function::kSend, 0, 7}, {.values = {1}}},
             {{Function::kSend, 0, 8}, {.values = {2}}},
             {{.function = Function::kPoll, .steps = {{Function::kPoll}}}, {.of_steps = {polled}}}});
}

const Registrar kRegistrar(
    {{"stream",
      "stream-order",
      {Function::kSend, Function::kPoll, Function::kCommit, Function::kCommitted},
      {"stream-order"},
      Generate<Streams>,
      CheckByName,
      FindLoss,
      WithoutOneStep,
      CountKept}},
    "a consumer of a log or a watch sees no gap, repeat or reversal", "Maelstrom, kafka; etcd, API guarantees",
    [](Story& story) {
      Tell(story, {1, 7, 2, 8});
    },
    [](Story& story) {
      Tell(story, {2, 8});
    });

}  // namespace
}  // namespace invariants::workloads::of_stream
