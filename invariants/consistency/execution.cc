#include "invariants/consistency/execution.h"

#include <algorithm>
#include <map>

namespace consistency::isolation {
namespace {

class Execution {
 public:
  Execution(const History& history, Grade level)
      : history_(history), level_(level), values_(history.keys.size(), kNull), writers_(history.keys.size()) {}

  bool Begin(const Operation& transaction) {
    if (++running_ > 1 && level_.forbids == Class::kSerializable) return false;
    std::int64_t& latest = latest_calls_.try_emplace(SessionOf(transaction), transaction.called).first->second;
    latest = std::max(latest, transaction.called);
    std::map<std::uint32_t, ValueId> own;
    for (const Step& step : history_.StepsOf(transaction)) {
      if (step.function == Function::kWrite) {
        // Berenson et al., 1995, §4.2: of two concurrent writers of a key, only the first may commit.
        if (writers_[step.key] != nullptr && writers_[step.key] != &transaction) return false;
        writers_[step.key] = &transaction;
        own[step.key] = step.value;
      } else if (transaction.outcome == Outcome::kOk) {
        if (step.value != (own.contains(step.key) ? own[step.key] : values_[step.key])) return false;
      }
    }
    return true;
  }

  bool Commit(const Operation& transaction) {
    --running_;
    for (const Step& step : history_.StepsOf(transaction)) {
      if (step.function != Function::kWrite) continue;
      values_[step.key] = step.value;
      writers_[step.key] = nullptr;
    }
    return level_.order == Order::kNone || latest_calls_[SessionOf(transaction)] <= transaction.returned;
  }

 private:
  // Real time orders all transactions as if they had one session.
  [[nodiscard]] std::uint32_t SessionOf(const Operation& transaction) const {
    return level_.order == Order::kProcess ? transaction.process : 0;
  }

  const History& history_;
  Grade level_;
  std::vector<ValueId> values_;                         // by key
  std::vector<const Operation*> writers_;               // by key: the running one
  std::map<std::uint32_t, std::int64_t> latest_calls_;  // by session: of the transactions that have begun
  std::uint32_t running_ = 0;
};

}  // namespace

bool Reproduces(const History& history, const Schedule& schedule, Grade level) {
  Execution execution(history, level);
  std::vector<std::uint32_t> occurrences(history.operations.size());
  for (const std::uint32_t number : schedule) {
    const Operation& transaction = history.operations[number];
    if (transaction.outcome != Outcome::kOk && transaction.outcome != Outcome::kUnknown) return false;
    const bool begins = occurrences[number]++ == 0;
    if (!(begins ? execution.Begin(transaction) : execution.Commit(transaction))) return false;
  }
  for (std::size_t number = 0; number < occurrences.size(); ++number) {
    const bool is_excused = occurrences[number] == 0 && history.operations[number].outcome != Outcome::kOk;
    if (occurrences[number] != 2 && !is_excused) return false;
  }
  return true;
}

}  // namespace consistency::isolation
