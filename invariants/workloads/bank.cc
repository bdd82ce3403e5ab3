// A bank (Gray & Reuter, "Transaction Processing", §1.2). Transfers keep the total, and overdraw no account.
//
// A bank that ignores transfers keeps both rules. So each final balance must also follow from the transfers, and
// a denial needs a low balance.
//
// A bank has no spare account in which a change could stay untouched. So in a run with faults, an early transfer is of
// 1, and all others are multiples of 10. The last digit of a balance then shows whether that transfer was kept.
#include <algorithm>
#include <map>
#include <set>

#include "invariants/consistency/words.h"
#include "invariants/workloads/sums.h"
#include "invariants/workloads/workload.h"

namespace invariants::workloads::of_bank {
namespace {

using consistency::History;
using consistency::Operation;
using consistency::Outcome;
using consistency::Words;

class Bank final : public Generator {
 public:
  using Generator::Generator;

  Call Draw(std::uint32_t /*client*/, const CallDraws& draw) override {
    if (draw.reads()) return {Function::kRead};
    const std::uint64_t from = draw.key() % accounts(), to = (from + 1 + draw.below(accounts() - 1)) % accounts();
    const auto units = 1 + static_cast<std::int64_t>(draw.below(kInitialBalance)) / unit();
    // Marks go in one direction, or else two could cancel each other.
    if (WantsMark()) return {Function::kTransfer, std::min(from, to), 1, static_cast<std::int64_t>(std::max(from, to))};
    return {Function::kTransfer, from, units * unit(), static_cast<std::int64_t>(to)};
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
    if (call.value == 1) ++uncertain_marks_;
    is_serving_ = false;
  }
  void Learn(std::uint32_t /*client*/, const Call& call, const Result& result) override {
    if (call.function != Function::kTransfer) return;
    is_serving_ = result.is_served();
    if (call.value == 1 && result.outcome != Result::Outcome::kUnknown) --uncertain_marks_;
    if (call.value == 1 && result.outcome == Result::Outcome::kOk) ++marks_;
  }
  [[nodiscard]] std::vector<Call> Changes(std::uint64_t key) const override {
    return {{Function::kTransfer, key, unit()}};
  }
  [[nodiscard]] std::vector<Call> FinalReads(const std::vector<std::uint64_t>& /*keys*/) const override {
    return {Read()};
  }

 private:
  static constexpr std::uint64_t kMostAccounts = 100;

  [[nodiscard]] std::uint64_t accounts() const { return std::clamp<std::uint64_t>(settings().keys, 2, kMostAccounts); }
  [[nodiscard]] std::int64_t unit() const { return settings().leaves_promises ? Sums::kBase : 1; }
  // A mark is a transfer of 1. The acknowledged ones must outnumber those that could take their place.
  [[nodiscard]] bool WantsMark() const {
    return settings().leaves_promises && is_serving_ && marks_ <= uncertain_marks_ &&
           marks_ + uncertain_marks_ + 1 < Sums::kBase;
  }
  [[nodiscard]] Call Read() const {
    return {.function = Function::kRead, .second = static_cast<std::int64_t>(accounts())};
  }

  std::int64_t marks_ = 0;
  std::int64_t uncertain_marks_ = 0;
  bool is_serving_ = false;
};

// One side of a transfer.
struct Booking {
  const Operation* transfer = nullptr;
  std::int64_t change = 0;
};

// Returns the bookings of each account, in the order of their calls.
std::map<std::int64_t, std::vector<Booking>> BookingsOf(const History& history) {
  const consistency::Values& values = history.values;
  std::map<std::int64_t, std::vector<Booking>> accounts;
  for (const Operation& transfer : history.operations) {
    if (transfer.function != consistency::Function::kTransfer) continue;
    const std::vector<consistency::ValueId>& parts = values.list(transfer.argument);
    accounts[values.integer(parts[0])].push_back({&transfer, -values.integer(parts[2])});
    accounts[values.integer(parts[1])].push_back({&transfer, values.integer(parts[2])});
  }
  return accounts;
}

// -1: the read lacks this account.
std::int64_t BalanceIn(const History& history, const Operation& read, std::int64_t account) {
  const std::vector<consistency::ValueId>& balances = history.values.list(read.result);
  const auto place = static_cast<std::size_t>(account);
  return place < balances.size() ? history.values.integer(balances[place]) : -1;
}

// A transfer that the read overlaps, or whose outcome is unknown, may or may not count.
Finding FindWrongBalance(const History& history, const Operation& read, std::int64_t account,
                         const std::vector<Booking>& bookings) {
  Sums sums(kInitialBalance);
  std::vector<const Operation*> involved{&read};
  for (const auto& [transfer, change] : bookings) {
    if (IsVoid(*transfer) || Precedes(read, *transfer)) continue;
    if (Precedes(*transfer, read)) involved = {transfer, &read};
    Precedes(*transfer, read) ? sums.Add(change) : sums.PerhapsAdd(change);
  }
  const std::int64_t balance = BalanceIn(history, read, account);
  if (balance >= 0 && sums.Has(balance)) return std::nullopt;
  std::string left = sums.least() == sums.most() ? Words(sums.most()) : Words(sums.least(), " to ", sums.most());
  if (balance >= 0 && sums.least() < balance && balance < sums.most()) left = "a balance with another last digit";
  Finding loss =
      Found(history, involved,
            Words("the final read (line ", read.line, ") finds ", balance < 0 ? "no balance" : std::to_string(balance),
                  " in account ", account, ", but the transfers leave ", left));
  loss->anomaly = "wrong balance";
  return loss;
}

Finding FindLoss(const History& history, const Operation& read) {
  std::map<std::int64_t, std::vector<Booking>> accounts = BookingsOf(history);
  for (std::int64_t account = 0; account < std::ssize(history.values.list(read.result)); ++account)
    accounts.try_emplace(account);
  for (const auto& [account, bookings] : accounts) {
    if (Finding loss = FindWrongBalance(history, read, account, bookings)) return loss;
  }
  return std::nullopt;
}

// A server may decide by a stale balance, but not by one from before its own latest withdrawal from that account. So
// the balance that it saw has each deposit from before that withdrawal, and at worst lacks all the later ones.
std::int64_t LeastBalanceFor(const Operation& denied, const std::vector<Booking>& bookings) {
  const auto own = std::find_if(bookings.rbegin(), bookings.rend(), [&](const Booking& one) {
    return one.change < 0 && one.transfer->outcome == Outcome::kOk && one.transfer->replica == denied.replica &&
           Precedes(*one.transfer, denied);
  });
  std::int64_t least = kInitialBalance;
  for (const auto& [transfer, change] : bookings) {
    if (Precedes(denied, *transfer)) break;
    const bool is_seen = change < 0 || (own != bookings.rend() && Precedes(*transfer, *own->transfer));
    if (is_seen && !IsVoid(*transfer)) least += change;
  }
  return least;
}

Finding FindWrongDenial(const History& history) {
  for (const auto& [account, bookings] : BookingsOf(history)) {
    for (const auto& [transfer, change] : bookings) {
      if (transfer->outcome != Outcome::kFailed || change >= 0) continue;
      const std::int64_t least = LeastBalanceFor(*transfer, bookings);
      if (least + change < 0) continue;
      Finding denial = Found(history, {transfer},
                             Words("a transfer of ", -change, " (line ", transfer->line, ") is denied, but account ",
                                   account, " had at least ", least));
      denial->anomaly = "wrong denial";
      return denial;
    }
  }
  return std::nullopt;
}

consistency::Judgement CheckBank(const History& history, const consistency::Model& model, std::string_view level) {
  consistency::Judgement judgement = CheckByName(history, model, level);
  if (judgement.verdict == consistency::Verdict::kViolated) return judgement;
  Finding denial = FindWrongDenial(history);
  return denial ? JudgementOf(history, std::move(denial)) : judgement;
}

// An account has kept its earlier transfers if the other transfers cannot explain its final balance.
std::uint64_t CountKept(const History& history, const FaultTimes& fault) {
  const auto read = std::find_if(history.operations.rbegin(), history.operations.rend(), [](const Operation& one) {
    return one.function == consistency::Function::kRead && one.outcome == Outcome::kOk;
  });
  if (read == history.operations.rend() || read->called_ns < fault.healed) return 0;
  std::set<std::uint32_t> lines;
  for (const auto& [account, bookings] : BookingsOf(history)) {
    Sums if_lost(kInitialBalance);
    for (const auto& [transfer, change] : bookings) if_lost.AddIfAfter(fault, *transfer, change, *read);
    if (if_lost.Has(BalanceIn(history, *read, account))) continue;
    for (const auto& [transfer, change] : bookings) {
      if (fault.Follows(*transfer)) lines.insert(transfer->line);
    }
  }
  return lines.size();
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
      CheckBank,
      FindLoss,
      WithRoundAmount,
      CountKept}},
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
