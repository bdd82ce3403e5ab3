// Transactions of up to four steps, over lists or over registers (Kingsbury & Alvaro, "Elle", VLDB 2020, §7).
//
// Low keys are likelier, so that transactions conflict. A key is retired after some writes, so that lists stay short.
#include <algorithm>
#include <map>

#include "invariants/workloads/workload.h"

namespace invariants::workloads::of_transactions {
namespace {

using consistency::History;
using consistency::Operation;
using consistency::Step;

template <Function kWrites>
class Transactions final : public Generator {
 public:
  using Generator::Generator;

  Call Draw(std::uint32_t /*client*/, const CallDraws& draw) override {
    Call call{Function::kTxn};
    for (std::uint64_t left = 1 + draw.below(Call::kMostSteps); left > 0; --left) {
      const std::uint64_t one = draw.key(), drawn = std::min(one, draw.key());
      Slot& slot = slots_.try_emplace(drawn, Slot{drawn}).first->second;
      if (slot.writes == kWritesOfAKey) slot = {NewKey()};
      const bool reads = draw.reads();
      slot.writes += reads ? 0 : 1;
      call.steps.push_back({reads ? Function::kRead : kWrites, slot.key});
    }
    return call;
  }
  void Complete(std::uint32_t /*client*/, Call& call) override {
    for (Call::Step& step : call.steps) step.value = step.function == kWrites ? Unique() : 0;
  }
  [[nodiscard]] std::vector<Call> Changes(std::uint64_t key) const override {
    return {{.function = Function::kTxn, .steps = {{kWrites, key}}}};
  }
  [[nodiscard]] std::vector<Call> FinalReads(const std::vector<std::uint64_t>& keys) const override {
    std::vector<Call> reads((keys.size() + Call::kMostSteps - 1) / Call::kMostSteps, Call{Function::kTxn});
    for (std::size_t place = 0; place < keys.size(); ++place)
      reads[place / Call::kMostSteps].steps.push_back({Function::kRead, keys[place]});
    return reads;
  }

 private:
  static constexpr std::uint32_t kWritesOfAKey = 16;  // Maelstrom's --max-writes-per-key
  struct Slot {
    std::uint64_t key = 0;
    std::uint32_t writes = 0;
  };

  std::map<std::uint64_t, Slot> slots_;  // by drawn key
};

// Null: none has.
const Operation* WriterOf(const History& history, const Step& read) {
  const auto writer = std::ranges::find_if(history.operations, [&](const Operation& transaction) {
    return std::ranges::any_of(history.StepsOf(transaction), [&](const Step& step) {
      return step.function == consistency::Function::kWrite && step.key == read.key && step.value == read.value;
    });
  });
  return writer == history.operations.end() ? nullptr : &*writer;
}

// A register lacks a write if its value's own write had ended before that one began.
Finding FindLoss(const History& history, const Operation& read) {
  for (const Step& found : history.StepsOf(read)) {
    const Operation* const source = WriterOf(history, found);
    for (const Operation& owed : history.operations) {
      const auto is_lacking = [&](const Step& step) {
        if (step.key != found.key || step.function == consistency::Function::kRead) return false;
        if (step.function == consistency::Function::kAppend)
          return std::ranges::count(history.values.list(found.value), step.value) == 0;
        return source == nullptr || Precedes(*source, owed);
      };
      if (IsOwed(owed, consistency::Function::kTransaction, read) &&
          std::ranges::any_of(history.StepsOf(owed), is_lacking))
        return FoundLoss(history, owed, read);
    }
  }
  return std::nullopt;
}

Workload Over(std::string_view name, Function writes, std::unique_ptr<Generator> (*generate)(const Settings&)) {
  return {name,
          "isolation",
          {Function::kTxn, Function::kRead, writes},
          {"strict-serializable", "strong-session-serializable", "serializable", "repeatable-read",
           "strong-snapshot-isolation", "strong-session-snapshot-isolation", "snapshot-isolation", "read-committed",
           "read-uncommitted"},
          generate,
          CheckByName,
          FindLoss,
          WithoutOneStep,
          CountValuesReadBack,
          /*covers_losses=*/writes == Function::kWrite};
}

// Each of two transactions reads the key to which the other appends.
void Tell(Story& story, const std::vector<std::int64_t>& seen_by_second) {
  const auto txn = [](Call::Step first, Call::Step second) {
    return Call{.function = Function::kTxn, .steps = {first, second}};
  };
  TellCalls(story, {"txn-list-append", "serializable"},
            {{txn({Function::kRead, 0}, {Function::kAppend, 1, 7}), {}},
             {txn({Function::kRead, 1}, {Function::kAppend, 0, 8}), {.of_steps = {seen_by_second}}},
             {txn({Function::kRead, 0}, {Function::kRead, 1}), {.of_steps = {{8}, {7}}}}});
}

const Registrar kRegistrar(
    {Over("txn-list-append", Function::kAppend, Generate<Transactions<Function::kAppend>>),
     Over("txn-rw-register", Function::kWrite, Generate<Transactions<Function::kWrite>>)},
    "transactions show no anomaly that their isolation level forbids; it counts the dependencies seen",
    "Adya, Weak Consistency; Kingsbury & Alvaro, Elle", [](Story& story) { Tell(story, {7}); },
    [](Story& story) { Tell(story, {}); });

}  // namespace
}  // namespace invariants::workloads::of_transactions
