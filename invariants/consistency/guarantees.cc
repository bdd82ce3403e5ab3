#include "invariants/consistency/guarantees.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "invariants/consistency/words.h"

namespace consistency {
namespace guarantees {
namespace {

using Operations = std::vector<const Operation*>;
using Finding = std::optional<Counterexample>;

bool IsOk(const Operation& o) { return o.outcome == Outcome::kOk; }

Counterexample Found(const History& history, const Operations& operations, std::string sentence) {
  Counterexample found;
  for (const Operation* o : operations)
    found.operations.push_back(static_cast<std::uint32_t>(o - history.operations.data()));
  std::sort(found.operations.begin(), found.operations.end());
  found.sentences.push_back(std::move(sentence));
  return found;
}

// `refute` receives one key's operations that may have happened, in call order.
Judgement JudgeEachKey(const History& history, Finding (*refute)(const History&, const Operations&)) {
  Judgement judgement;
  judgement.verdict = Verdict::kHolds;
  std::vector<Operations> by_key(history.keys.size());
  for (const Operation& o : history.operations) {
    if (IsOk(o) || o.outcome == Outcome::kUnknown) by_key[o.key].push_back(&o);
    judgement.judged += IsOk(o);
  }
  for (const Operations& operations : by_key) {
    judgement.counterexample = refute(history, operations);
    if (!judgement.counterexample) continue;
    judgement.verdict = Verdict::kViolated;
    break;
  }
  return judgement;
}

// --- resource: Burrows, "The Chubby lock service", §2.4 ---------------------------------------------------

// Looks for an access between a holder's first and last. The best candidate is the earliest to return among those
// called after the first returned. It may belong to the same holder, so `from` also keeps the best of another holder.
Finding RefuteExclusion(const History& history, const Operations& all) {
  Operations accesses;
  // by holder: the first access to return, and the last to be called
  std::map<ValueId, std::pair<const Operation*, const Operation*>> holds;
  for (const Operation* o : all) {
    if (!IsOk(*o)) continue;
    accesses.push_back(o);
    auto& [first, last] = holds.try_emplace(o->argument, o, o).first->second;
    if (o->returned < first->returned) first = o;
    last = o;
  }
  struct Earliest {
    const Operation *best = nullptr, *of_another = nullptr;
  };
  std::vector<Earliest> from(accesses.size() + 1);
  for (std::size_t i = accesses.size(); i-- > 0;) {
    const Operation* o = accesses[i];
    Earliest& e = from[i] = from[i + 1];
    if (e.best == nullptr || o->returned < e.best->returned) {
      if (e.best != nullptr && e.best->argument != o->argument) e.of_another = e.best;
      e.best = o;
    } else if (o->argument != e.best->argument && (e.of_another == nullptr || o->returned < e.of_another->returned)) {
      e.of_another = o;
    }
  }
  for (const auto& [holder, ends] : holds) {
    const Operation &first = *ends.first, &last = *ends.second;
    const auto later = std::partition_point(accesses.begin(), accesses.end(),
                                            [&](const Operation* o) { return !Precedes(first, *o); });
    const Earliest& e = from[static_cast<std::size_t>(later - accesses.begin())];
    const Operation* between = e.best != nullptr && e.best->argument == holder ? e.of_another : e.best;
    if (between == nullptr || !Precedes(*between, last)) continue;
    return Found(history, {&first, between, &last},
                 Words(Name(history, *between), " came between two accesses of the holder ",
                       history.values.Text(holder), ", lines ", first.line, " and ", last.line));
  }
  return std::nullopt;
}

// --- bank: Gray & Reuter, "Transaction Processing", §1.2; Jepsen's workload of that name ---------------------

bool IsBalances(const Values& values, ValueId list) {
  constexpr std::int64_t kMost = 1'000'000'000'000;  // a line holds fewer than a million balances, so no sum overflows
  return values.kind(list) == Values::Kind::kList && std::ranges::all_of(values.list(list), [&](ValueId element) {
           return values.kind(element) == Values::Kind::kInteger && values.integer(element) >= -kMost &&
                  values.integer(element) <= kMost;
         });
}

std::int64_t TotalOf(const Values& values, const Operation& read) {
  std::int64_t total = 0;
  for (const ValueId balance : values.list(read.result)) total += values.integer(balance);
  return total;
}

Finding RefuteAtomicity(const History& history, const Operations& operations) {
  const Values& values = history.values;
  const Operation* first = nullptr;
  std::int64_t expected = 0;
  for (const Operation* o : operations) {
    if (o->function != Function::kRead || !IsOk(*o)) continue;
    const std::vector<ValueId>& balances = values.list(o->result);
    const std::int64_t total = TotalOf(values, *o);
    const std::string found = Words("the read of line ", o->line, " found ");
    if (std::ranges::any_of(balances, [&](ValueId balance) { return values.integer(balance) < 0; }))
      return Found(history, {o}, found + "an account overdrawn");
    if (values.kind(kNull) == Values::Kind::kInteger &&
        total != __int128{values.integer(kNull)} * std::ssize(balances)) {
      return Found(history, {o},
                   Words(found, "a total of ", total, ", but ", balances.size(), " accounts began with ",
                         values.Text(kNull), " each"));
    }
    if (first == nullptr) {
      first = o;
      expected = total;
    }
    if (total != expected)
      return Found(history, {first, o},
                   Words(found, "a total of ", total, ", but the read of line ", first->line, " found ", expected));
  }
  return std::nullopt;
}

// --- saga: Garcia-Molina & Salem, "Sagas", §1 ------------------------------------------------------------------

// The position of an effect in T0 … Tn Cn … C0. The finish comes last.
std::pair<int, std::int64_t> PlaceInSaga(const Values& values, const Operation& o) {
  if (o.function == Function::kFinish) return {2, 0};
  const std::int64_t step = values.integer(o.argument);
  return o.function == Function::kStep ? std::pair(0, step) : std::pair(1, -step);
}

Finding RefuteSagaOrder(const History& history, const Operations& operations) {
  std::map<std::pair<int, std::int64_t>, const Operation*> effects;
  for (const Operation* o : operations) {
    if (!IsOk(*o)) continue;
    const auto [at, first] = effects.emplace(PlaceInSaga(history.values, *o), o);
    if (!first) return Found(history, {at->second, o}, Words(Name(history, *o), " repeats line ", at->second->line));
  }
  const Operation* latest = nullptr;  // the last called of the effects that must precede this one
  for (const auto& [place, o] : effects) {
    if (latest != nullptr && Precedes(*o, *latest))
      return Found(history, {o, latest}, Words(Name(history, *latest), " came after ", Name(history, *o)));
    if (latest == nullptr || o->called > latest->called) latest = o;
  }
  return std::nullopt;
}

Finding RefuteSagaEnd(const History& history, const Operations& operations, const Operation& finish) {
  const Values& values = history.values;
  const std::int64_t standing = values.integer(finish.argument);
  std::map<std::int64_t, const Operation*> steps, compensations;  // that may have happened before the finish
  for (const Operation* o : operations) {
    if (o->function == Function::kFinish || Precedes(finish, *o)) continue;
    const Operation*& known = (o->function == Function::kStep ? steps : compensations)[values.integer(o->argument)];
    if (known == nullptr || IsOk(*o)) known = o;
  }
  const auto against = [&](const Operation* o, const char* problem) {
    return Found(history, {o, &finish}, Words(Name(history, finish), ", but ", Name(history, *o), problem));
  };
  for (std::int64_t step = 0; step < standing; ++step) {
    if (!steps.contains(step)) return Found(history, {&finish}, Words(Name(history, finish), " lacks step ", step));
  }
  for (const auto& [step, o] : compensations) {
    if (step < standing && IsOk(*o)) return against(o, " has undone a step");
  }
  for (const auto& [step, o] : steps) {
    if (step >= standing && IsOk(*o) && !compensations.contains(step)) return against(o, " was not compensated");
  }
  return std::nullopt;
}

Finding RefuteSaga(const History& history, const Operations& operations) {
  if (Finding order = RefuteSagaOrder(history, operations)) return order;
  const auto finish =
      std::ranges::find_if(operations, [](const Operation* o) { return o->function == Function::kFinish && IsOk(*o); });
  return finish == operations.end() ? std::nullopt : RefuteSagaEnd(history, operations, **finish);
}

// --- barrier: Hunt et al., "ZooKeeper", §2.4 (double barrier) ---------------------------------------------------

Finding RefuteRelease(const History& history, const Operations& operations) {
  std::map<std::uint32_t, const Operation*> seen;
  Operations arrivals;  // the first operation of each process, in call order
  for (const Operation* o : operations) {
    if (seen.emplace(o->process, o).second) arrivals.push_back(o);
  }
  for (const Operation* o : operations) {
    if (!IsOk(*o)) continue;
    const auto late = std::partition_point(arrivals.begin(), arrivals.end(),
                                           [&](const Operation* other) { return !Precedes(*o, *other); });
    const std::int64_t arrived = late - arrivals.begin();
    if (arrived >= history.values.integer(o->argument)) continue;
    Operations shown(arrivals.begin(), late);
    if (seen[o->process] != o) shown.push_back(o);
    return Found(history, shown, Words(Name(history, *o), " returned when only ", arrived, " had arrived"));
  }
  return std::nullopt;
}

}  // namespace
}  // namespace guarantees

std::string CheckCoordinationValue(const Values& values, const Operation& o) {
  const ValueId value = o.function == Function::kRead ? o.result : o.argument;
  const auto want = [&](bool fits, const char* what) {
    return fits ? std::string() : Words("want ", what, ", got ", values.Text(value));
  };
  const bool counts = values.kind(value) == Values::Kind::kInteger && values.integer(value) >= 0;
  switch (o.function) {
    case Function::kAccess:
      return want(values.kind(value) != Values::Kind::kNull, "the holder: a name or a token for each acquisition");
    case Function::kRead:
      return want(!guarantees::IsOk(o) || guarantees::IsBalances(values, value),
                  "a list of all balances, integers from -10^12 to 10^12");
    case Function::kTransfer:
      return want(values.kind(value) == Values::Kind::kList && values.list(value).size() == 3, "[from, to, amount]");
    case Function::kFinish:
      return want(counts, "how many steps are in effect, 0 if the saga was compensated");
    case Function::kAwait:
      return want(counts, "how many parties the barrier waits for");
    default:
      return want(counts, "the number of the step, from 0");
  }
}

Judgement CheckMutualExclusion(const History& history) {
  return guarantees::JudgeEachKey(history, guarantees::RefuteExclusion);
}

// A history without a successful read proves nothing, so it counts as zero checks.
Judgement CheckAtomicity(const History& history) {
  Judgement judgement = guarantees::JudgeEachKey(history, guarantees::RefuteAtomicity);
  const auto reads = [](const Operation& o) { return o.function == Function::kRead && guarantees::IsOk(o); };
  if (std::ranges::none_of(history.operations, reads)) judgement.judged = 0;
  return judgement;
}

Judgement CheckSagaGuarantee(const History& history) {
  return guarantees::JudgeEachKey(history, guarantees::RefuteSaga);
}

Judgement CheckNoEarlyRelease(const History& history) {
  return guarantees::JudgeEachKey(history, guarantees::RefuteRelease);
}

}  // namespace consistency
