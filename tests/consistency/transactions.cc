#include "tests/consistency/transactions.h"

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "tests/consistency/numbers.h"

namespace consistency {
namespace transactions {
namespace {

using List = std::vector<ValueId>;
using State = std::vector<List>;  // by key: the writes so far. A register has the last one

void Apply(const History& history, const Operation& transaction, State& state) {
  for (const Step& step : history.StepsOf(transaction)) {
    if (step.function != Function::kRead) state[step.key].push_back(step.value);
  }
}

class FaultyStore {
 public:
  FaultyStore(ModelKind model, std::uint64_t seed) : has_lists_(model == ModelKind::kTxnListAppend), draw_(seed) {
    history_.keys = {"x", "y", "z"};
    history_.keys.resize(1 + draw_.Below(3));
    states_.emplace_back(history_.keys.size());
    dirty_ = states_.back();
  }

  History Run(bool final_read) && {
    std::vector<Client> clients(1 + draw_.Below(4));
    std::uint32_t left = 2 + draw_.Below(final_read ? 5 : 6);
    while (left > 0 || std::ranges::any_of(clients, &Client::is_busy)) {
      const std::uint32_t process = draw_.Below(clients.size());
      Client& client = clients[process];
      if (client.is_busy) {
        client.done < history_.operations[client.number].steps ? Perform(client) : End(client);
      } else if (left > 0) {
        --left;
        client = Begin(process);
      }
    }
    if (final_read) ReadAll();
    return std::move(history_);
  }

 private:
  struct Client {
    bool is_busy = false;
    std::size_t number = 0, done = 0, snapshot = 0;
    State own{};
  };

  Operation& Add(std::uint32_t process, std::uint32_t steps) {
    return history_.operations.emplace_back(
        Operation{.process = process,
                  .function = Function::kTransaction,
                  .called = ++now_,
                  .line = static_cast<std::uint32_t>(history_.operations.size() + 1),
                  .first_step = static_cast<std::uint32_t>(history_.steps.size()),
                  .steps = steps});
  }

  Client Begin(std::uint32_t process) {
    for (std::uint32_t left = Add(process, 1 + draw_.Below(4)).steps; left > 0; --left) {
      const Function writes = has_lists_ ? Function::kAppend : Function::kWrite;
      history_.steps.push_back({draw_.Chance(50) ? Function::kRead : writes, draw_.Below(history_.keys.size()),
                                history_.values.Integer(++last_value_)});
    }
    return {true, history_.operations.size() - 1, 0,
            draw_.Chance(stale_) ? draw_.Below(states_.size()) : states_.size() - 1, State(history_.keys.size())};
  }

  void Perform(Client& client) {
    Step& step = history_.steps[history_.operations[client.number].first_step + client.done++];
    if (step.function != Function::kRead) {
      client.own[step.key].push_back(step.value);
      dirty_[step.key].push_back(step.value);
      return;
    }
    List list = states_[draw_.Chance(fresh_) ? states_.size() - 1 : client.snapshot][step.key];
    list.insert(list.end(), client.own[step.key].begin(), client.own[step.key].end());
    if (draw_.Chance(wild_)) list = dirty_[step.key];
    if (draw_.Chance(wild_)) Spoil(list);
    step.value = ValueOf(list);
  }

  void Spoil(List& list) {
    const std::uint32_t how = list.empty() ? 0 : draw_.Below(3);
    if (how == 0) list.push_back(history_.values.Integer(1 + draw_.Below(static_cast<std::size_t>(last_value_) + 1)));
    if (how == 1) std::swap(draw_.Any(list), list.back());
    if (how == 2) list.erase(list.begin() + draw_.Below(list.size()));
  }

  void End(Client& client) {
    client.is_busy = false;
    Operation& transaction = history_.operations[client.number];
    bool conflicts = false;
    for (std::size_t key = 0; key < client.own.size(); ++key)
      conflicts |= !client.own[key].empty() && states_[client.snapshot][key] != states_.back()[key];
    const bool commits = !draw_.Chance(10) && !(conflicts && aborts_conflicts_);
    if (commits) Apply(history_, transaction, states_.emplace_back(states_.back()));
    transaction.outcome = draw_.Chance(15) ? Outcome::kUnknown : commits ? Outcome::kOk : Outcome::kRefused;
    if (transaction.outcome != Outcome::kUnknown) transaction.returned = ++now_;
  }

  void ReadAll() {
    Operation& last = Add(9, static_cast<std::uint32_t>(history_.keys.size()));
    last.returned = ++now_;
    for (std::uint32_t key = 0; key < history_.keys.size(); ++key) {
      List list = states_.back()[key];
      if (list.size() > 1 && draw_.Chance(2 * wild_)) std::swap(draw_.Any(list), list.back());
      history_.steps.push_back({Function::kRead, key, ValueOf(list)});
    }
  }

  ValueId ValueOf(const List& list) {
    return has_lists_ ? history_.values.List(list) : list.empty() ? kNull : list.back();
  }

  bool has_lists_;
  Numbers draw_;
  // In per cent: old snapshots, reads outside the snapshot, and dirty or spoilt results.
  std::uint32_t stale_ = draw_.Any(std::array{0U, 30U, 80U}), fresh_ = draw_.Any(std::array{0U, 0U, 50U}),
                wild_ = draw_.Any(std::array{0U, 0U, 0U, 10U, 30U});
  bool aborts_conflicts_ = draw_.Chance(50);
  History history_;
  std::vector<State> states_;  // after each commit
  State dirty_;
  std::int64_t now_ = 0, last_value_ = 0;
};

// The levels by the states that a transaction may read (Crooks et al., "Seeing is Believing", PODC 2017).
class Oracle {
 public:
  Oracle(const History& history, ModelKind model, Consistency level)
      : history_(history),
        has_lists_(model == ModelKind::kTxnListAppend),
        level_(level),
        states_(1, State(history.keys.size())) {}

  // NOLINTNEXTLINE(misc-no-recursion): seven levels at most
  bool Search() {
    bool is_complete = true;
    for (const Operation& next : history_.operations) {
      if (std::ranges::count(order_, &next) > 0 || next.outcome == Outcome::kRefused) continue;
      is_complete = is_complete && next.outcome != Outcome::kOk;
      if (!MayCommit(next)) continue;
      order_.push_back(&next);
      Apply(history_, next, states_.emplace_back(states_.back()));
      if (Search()) return true;
      order_.pop_back();
      states_.pop_back();
    }
    return is_complete && (level_ != Consistency::kReadUncommitted || AreWritesInOrder());
  }

 private:
  [[nodiscard]] bool MustFollow(const Operation& later, const Operation& earlier) const {
    using C = Consistency;
    const bool in_time = level_ == C::kStrictSerializable || level_ == C::kStrongSnapshotIsolation;
    const bool in_process = level_ == C::kStrongSessionSerializable || level_ == C::kStrongSessionSnapshotIsolation;
    return earlier.outcome == Outcome::kOk && Precedes(earlier, later) &&
           (in_time || (in_process && earlier.process == later.process));
  }

  [[nodiscard]] bool MayCommit(const Operation& next) const {
    using C = Consistency;
    std::size_t oldest = 0;  // of the states that it may read
    for (const Operation& other : history_.operations) {
      const auto place = static_cast<std::size_t>(std::ranges::find(order_, &other) - order_.begin());
      if (MustFollow(next, other)) oldest = std::max(oldest, place + 1);
    }
    if (oldest >= states_.size()) return false;
    if (level_ == C::kReadUncommitted) return next.outcome == Outcome::kOk;
    if (next.outcome != Outcome::kOk) return true;
    if (level_ == C::kReadCommitted) return ReadsFrom(next, states_);
    const bool has_snapshots = level_ == C::kSnapshotIsolation || level_ == C::kStrongSnapshotIsolation ||
                               level_ == C::kStrongSessionSnapshotIsolation;
    for (std::size_t seen = has_snapshots ? oldest : states_.size() - 1; seen < states_.size(); ++seen) {
      const auto conflicts = [&](const Step& step) {
        return step.function != Function::kRead && states_[seen][step.key] != states_.back()[step.key];
      };
      if (std::ranges::none_of(history_.StepsOf(next), conflicts) && ReadsFrom(next, {&states_[seen], 1})) return true;
    }
    return false;
  }

  // Each read finds one of these states, with the transaction's own writes.
  [[nodiscard]] bool ReadsFrom(const Operation& transaction, std::span<const State> states) const {
    State own(history_.keys.size());
    for (const Step& step : history_.StepsOf(transaction)) {
      const auto is_found = [&](const State& state) {
        List list = state[step.key];
        list.insert(list.end(), own[step.key].begin(), own[step.key].end());
        return has_lists_ ? list == history_.values.list(step.value)
                          : step.value == (list.empty() ? kNull : list.back());
      };
      if (step.function != Function::kRead) {
        own[step.key].push_back(step.value);
      } else if (std::ranges::none_of(states, is_found)) {
        return false;
      }
    }
    return true;
  }

  // Read uncommitted: a read has each element once, and those of committed transactions in their order.
  [[nodiscard]] bool AreWritesInOrder() const {
    for (const Operation* reader : order_) {
      State own(history_.keys.size());
      for (const Step& step : history_.StepsOf(*reader)) {
        if (step.function != Function::kRead) {
          own[step.key].push_back(step.value);
        } else if (!IsInOrder(step, own[step.key])) {
          return false;
        }
      }
    }
    return true;
  }

  [[nodiscard]] bool IsInOrder(const Step& read, const List& own) const {
    const List list = has_lists_ ? history_.values.list(read.value) : List(read.value == kNull ? 0 : 1, read.value);
    const bool ends_with_own = own.size() <= list.size() && std::equal(own.rbegin(), own.rend(), list.rbegin());
    std::vector<std::ptrdiff_t> places;
    for (std::size_t at = 0; at < list.size(); ++at) {
      const auto writes = [&](const Step& step) {
        return step.function != Function::kRead && step.key == read.key && step.value == list[at];
      };
      const auto writer = std::ranges::find_if(history_.operations, [&](const Operation& one) {
        return std::ranges::any_of(history_.StepsOf(one), writes);
      });
      if (writer == history_.operations.end() || std::ranges::count(list, list[at]) > 1) return false;
      if (writer->outcome == Outcome::kOk && at < list.size() - (ends_with_own ? own.size() : 0))
        places.push_back(std::ranges::find(order_, &*writer) - order_.begin());
    }
    return std::ranges::is_sorted(places);
  }

  const History& history_;
  bool has_lists_;
  Consistency level_;
  std::vector<const Operation*> order_;
  std::vector<State> states_;  // before each commit, and after the last
};

}  // namespace
}  // namespace transactions

History RandomTransactions(ModelKind model, std::uint64_t seed, bool final_read) {
  return transactions::FaultyStore(model, seed).Run(final_read);
}

History LongTransactions(std::uint32_t transactions) {
  constexpr std::uint32_t kProcesses = 10, kAppendsOfAKey = 32;
  struct Slot {
    std::uint32_t key = 0;
    std::vector<ValueId> list{};
  };
  History history;
  history.keys = {""};
  std::array<Slot, 10> slots;
  Numbers draw(1);
  for (std::uint32_t number = 0; number < transactions; ++number) {
    const Operation transaction{.process = number % kProcesses,
                                .function = Function::kTransaction,
                                .called = 2 * std::int64_t{number},
                                .returned = 2 * std::int64_t{number + kProcesses} - 1,
                                .line = number + 1,
                                .first_step = static_cast<std::uint32_t>(history.steps.size()),
                                .steps = 1 + draw.Below(4)};
    history.operations.push_back(transaction);
    for (std::uint32_t left = transaction.steps; left > 0; --left) {
      Slot& slot = draw.Any(slots);
      if (slot.key == 0 || slot.list.size() == kAppendsOfAKey) {
        slot = {static_cast<std::uint32_t>(history.keys.size())};
        history.keys.push_back(std::to_string(slot.key));
      }
      if (draw.Chance(50)) {
        history.steps.push_back({Function::kRead, slot.key, history.values.List(slot.list)});
      } else {
        slot.list.push_back(history.values.Integer(std::ssize(slot.list) + 1));
        history.steps.push_back({Function::kAppend, slot.key, slot.list.back()});
      }
    }
  }
  return history;
}

bool SomeOrderExplains(const History& history, ModelKind model, Consistency level) {
  return transactions::Oracle(history, model, level).Search();
}

}  // namespace consistency
