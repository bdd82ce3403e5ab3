// A bank (Gray & Reuter, "Transaction Processing", §1.2). Transfers keep the total, and overdraw no account.
//
// A bank that ignores transfers keeps both rules. So each final balance must also follow from the transfers.
#include <algorithm>

#include "invariants/consistency/words.h"
#include "invariants/workloads/workload.h"

namespace invariants::workloads::of_bank {
namespace {

using consistency::History;
using consistency::Operation;

class Bank final : public Generator {
 public:
  using Generator::Generator;

  Call Draw(std::uint32_t /*client*/, const CallDraws& draw) override {
    if (draw.reads()) return {Function::kRead};
    const std::uint64_t from = draw.key() % accounts(), to = (from + 1 + draw.below(accounts() - 1)) % accounts();
    return {Function::kTransfer, from, 1 + static_cast<std::int64_t>(draw.below(kInitialBalance)),
            static_cast<std::int64_t>(to)};
  }
  // A seed file may name accounts that a smaller bank lacks.
  void Complete(std::uint32_t /*client*/, Call& call) override {
    if (call.function == Function::kRead) {
      call = Read();
      return;
    }
    call.key %= accounts();
    const std::uint64_t to = static_cast<std::uint64_t>(call.second) % accounts();
    call.second = static_cast<std::int64_t>(to == call.key ? (to + 1) % accounts() : to);
  }
  [[nodiscard]] std::vector<Call> Changes(std::uint64_t key) const override { return {{Function::kTransfer, key, 1}}; }
  [[nodiscard]] std::vector<Call> FinalReads(const std::vector<std::uint64_t>& /*keys*/) const override {
    return {Read()};
  }

 private:
  static constexpr std::uint64_t kMostAccounts = 100;

  [[nodiscard]] std::uint64_t accounts() const { return std::clamp<std::uint64_t>(settings().keys, 2, kMostAccounts); }
  [[nodiscard]] Call Read() const {
    return {.function = Function::kRead, .second = static_cast<std::int64_t>(accounts())};
  }
};

struct Bounds {
  std::int64_t least = kInitialBalance, most = kInitialBalance;
  const Operation* last = nullptr;  // of the transfers that count
};

// A transfer that the read overlaps, or whose outcome is unknown, may or may not count.
std::vector<Bounds> BoundsOfBalances(const History& history, const Operation& read) {
  const consistency::Values& values = history.values;
  std::vector<Bounds> bounds(values.list(read.result).size());
  for (const Operation& transfer : history.operations) {
    if (transfer.function != consistency::Function::kTransfer || IsVoid(transfer) || Precedes(read, transfer)) continue;
    const std::vector<consistency::ValueId>& parts = values.list(transfer.argument);
    const bool counts = IsOwed(transfer, consistency::Function::kTransfer, read);
    for (const std::size_t side : {0U, 1U}) {
      const auto account = static_cast<std::size_t>(values.integer(parts[side]));
      bounds.resize(std::max(bounds.size(), account + 1));
      const std::int64_t change = values.integer(parts[2]) * (side == 0 ? -1 : 1);
      if (counts || change < 0) bounds[account].least += change;
      if (counts || change > 0) bounds[account].most += change;
      if (counts) bounds[account].last = &transfer;
    }
  }
  return bounds;
}

Finding FindLoss(const History& history, const Operation& read) {
  const std::vector<consistency::ValueId>& balances = history.values.list(read.result);
  const std::vector<Bounds> bounds = BoundsOfBalances(history, read);
  for (std::size_t account = 0; account < bounds.size(); ++account) {
    const auto& [least, most, last] = bounds[account];
    const std::int64_t balance = account < balances.size() ? history.values.integer(balances[account]) : -1;
    if (least <= balance && balance <= most) continue;
    Finding loss = Found(
        history, last == nullptr ? std::vector{&read} : std::vector{last, &read},
        consistency::Words("the final read (line ", read.line, ") finds ",
                           balance < 0 ? "no balance" : std::to_string(balance), " in account ", account,
                           ", but the transfers leave ", least, least == most ? "" : consistency::Words(" to ", most)));
    loss->anomaly = "wrong balance";
    return loss;
  }
  return std::nullopt;
}

std::vector<Call> WithRoundAmount(const Call& call) {
  if (call.function != Function::kTransfer || call.value == kInitialBalance) return {};
  return {{Function::kTransfer, call.key, kInitialBalance, call.second}};
}

void Tell(Story& story, const std::vector<std::int64_t>& balances) {
  TellCalls(story, {"bank"}, {{{Function::kTransfer, 0, 7, 1}, {}}, {{Function::kRead}, {.values = balances}}});
}

const Registrar kRegistrar(
    {{"bank",
      "bank-total",
      {Function::kRead, Function::kTransfer},
      {"atomicity"},
      Generate<Bank>,
      CheckByName,
      FindLoss,
      WithRoundAmount}},
    "every read of a bank finds the same total, and the final balances follow from the transfers",
    "Gray & Reuter, Transaction Processing, §1.2; Jepsen, bank",
    [](Story& story) {
      Tell(story, {93, 107});
    },
    [](Story& story) {
      Tell(story, {100, 100});
    });

}  // namespace
}  // namespace invariants::workloads::of_bank
