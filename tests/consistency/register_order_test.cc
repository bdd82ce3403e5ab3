// Register transactions hold only if they have an order. FAULTLINE_HISTORIES sets the number of random histories.
#include <algorithm>
#include <array>
#include <cstdlib>
#include <map>
#include <sstream>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "invariants/consistency/execution.h"
#include "tests/consistency/numbers.h"
#include "tests/consistency/transactions.h"

namespace consistency::register_order_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

constexpr std::array kLevels{Consistency::kStrictSerializable,
                             Consistency::kStrongSessionSerializable,
                             Consistency::kSerializable,
                             Consistency::kRepeatableRead,
                             Consistency::kStrongSnapshotIsolation,
                             Consistency::kStrongSessionSnapshotIsolation,
                             Consistency::kSnapshotIsolation};

Judgement Judged(const History& history, Consistency level, const Options& options = {}) {
  const Model& model = *FindModel("txn-rw-register");
  EXPECT_TRUE(Validate(history, model, level).ok());
  return Check(history, model, level, options);
}

// With kNever, the outcome is unknown.
void Add(History& history, std::uint32_t process, std::int64_t called, std::int64_t returned,
         const std::vector<Step>& steps) {
  history.operations.push_back({.process = process,
                                .function = Function::kTransaction,
                                .outcome = returned == kNever ? Outcome::kUnknown : Outcome::kOk,
                                .called = called,
                                .returned = returned,
                                .line = static_cast<std::uint32_t>(history.operations.size() + 1),
                                .first_step = static_cast<std::uint32_t>(history.steps.size()),
                                .steps = static_cast<std::uint32_t>(steps.size())});
  history.steps.insert(history.steps.end(), steps.begin(), steps.end());
}

// Adds transactions that overlap each other. "a:1" writes, "a=1" reads, "a=0" reads null, and "?" hides the outcome.
History With(const std::vector<std::string>& transactions, History history = {}) {
  constexpr std::int64_t kLate = 1'000'000'000;
  const std::size_t first_key = history.keys.size();
  for (char name = 'a'; name <= 'z'; ++name) history.keys.emplace_back(1, name);
  std::uint32_t process = 0;
  for (const std::string& text : transactions) {
    std::vector<Step> steps;
    std::istringstream words(text);
    for (std::string word; words >> word && word != "?";) {
      steps.push_back({word[1] == ':' ? Function::kWrite : Function::kRead,
                       static_cast<std::uint32_t>(first_key + word[0] - 'a'),
                       word[2] == '0' ? kNull : history.values.Integer(word[2] - '0')});
    }
    Add(history, process++, kLate, text.ends_with('?') ? kNever : kLate + 1, steps);
  }
  return history;
}

// No order of two writes is forced, but each of the four combinations for x and y closes a cycle.
std::vector<std::string> FourCases() {
  return {"x:1 a:1", "x:2 b:1", "y:1 c:1", "y:2 d:1", "x=1 c=1 d=1", "x=2 c=1 d=1", "y=1 a=1 b=1", "y=2 a=1 b=1"};
}

TEST(RegisterOrder, AReaderMayNotSeeHalfOfEachOfTwoWriters) {
  for (const Consistency level : kLevels) {
    const Counterexample shown = Judged(With({"a:1 b:1", "a:2 b:2", "b=2 a=1", "a:3"}), level).counterexample.value();
    EXPECT_EQ(shown.anomaly, "G-single");
    EXPECT_EQ(shown.rules_out.front(), "snapshot-isolation");
    EXPECT_THAT(shown.operations, ElementsAre(0, 1, 2));
    EXPECT_THAT(Judged(With({"a:1 b:1", "a:2 b:2", "b=1 a=1"}), level).reason, HasSubstr("found an order"));
  }
}

TEST(RegisterOrder, WriteSkewOnLoadedKeysIsExplained) {
  const History history = With({"a:1 b:1", "a=1 b:2", "b=1 a:2"});
  EXPECT_EQ(Judged(history, Consistency::kStrongSnapshotIsolation).verdict, Verdict::kHolds);
  EXPECT_THAT(Judged(history, Consistency::kSerializable).counterexample.value().sentences,
              ElementsAre("G2-item (write skew) rules out repeatable-read and every stronger level",
                          "T2 precedes T3: T2 read key a as 1, which is older than the 2 of T3 [1]",
                          "T3 precedes T2: T3 read key b as 1, which is older than the 2 of T2 [2]",
                          "[1] T1 wrote key a before T3 did: T3 read key b as 1, so it saw the 1 of T1",
                          "[2] T1 wrote key b before T2 did: T2 read key a as 1, so it saw the 1 of T1"));
}

TEST(RegisterOrder, WritersOfOneKeyMayNotShareASnapshot) {
  EXPECT_EQ(Judged(With({"a=0 b:1 c:1", "b=0 a:2 c:2"}), Consistency::kSnapshotIsolation).verdict, Verdict::kViolated);
}

TEST(RegisterOrder, AnUnknownOutcomeCountsOnceItsWriteWasRead) {
  EXPECT_EQ(Judged(With({"a:1 b:1", "a:2 b:2 ?", "b=2 a=1"}), kLevels[0]).verdict, Verdict::kViolated);
  EXPECT_EQ(Judged(With({"a:1 b:1", "a:2 b:2 ?", "b=1 a=1"}), kLevels[0]).verdict, Verdict::kHolds);
}

TEST(RegisterOrder, TheSearchRefutesWhatInferenceCannot) {
  std::vector<std::string> twin = FourCases();
  twin.back() = "y=2 a=1";
  for (const Consistency level : kLevels) {
    const Counterexample shown = Judged(With(FourCases()), level).counterexample.value();
    EXPECT_EQ(shown.anomaly, "cyclic-versions");
    EXPECT_EQ(shown.operations.size(), 8U);
    EXPECT_EQ(Judged(With(twin), level).verdict, Verdict::kHolds);
  }
}

TEST(RegisterOrder, ASpentBudgetIsInconclusive) {
  for (const auto& [options, words] :
       {std::pair(Options{.max_steps = 9}, "9 steps"), std::pair(Options{.max_bytes = 9}, "9 bytes")}) {
    const Judgement judgement = Judged(With(FourCases()), Consistency::kSerializable, options);
    EXPECT_EQ(judgement.verdict, Verdict::kInconclusive);
    EXPECT_THAT(judgement.reason, HasSubstr(words));
  }
}

TEST(RegisterOrder, ExecutionRejectsEachKindOfWrongSchedule) {
  using isolation::Class;
  using isolation::Order;
  using isolation::Reproduces;
  const isolation::Grade serial{Order::kNone, Class::kSerializable}, snapshot{Order::kNone, Class::kSnapshot};
  History history = With({"a:1", "a=1", "a:2 ?"});
  EXPECT_TRUE(Reproduces(history, {0, 0, 1, 1}, serial));
  EXPECT_TRUE(Reproduces(history, {0, 0, 1, 2, 2, 1}, snapshot));
  EXPECT_FALSE(Reproduces(history, {0, 0, 1, 2, 2, 1}, serial)) << "not serial";
  EXPECT_FALSE(Reproduces(history, {0, 0, 2, 2, 1, 1}, serial)) << "another result";
  EXPECT_FALSE(Reproduces(history, {0, 2, 2, 0, 1, 1}, snapshot)) << "concurrent writers";
  EXPECT_FALSE(Reproduces(history, {0, 0}, serial)) << "incomplete";
  const isolation::Schedule late_first{2, 2, 0, 0, 1, 1};
  history.operations[2].called += 2;
  EXPECT_FALSE(Reproduces(history, late_first, {Order::kRealTime, Class::kSnapshot}));
  EXPECT_TRUE(Reproduces(history, late_first, {Order::kProcess, Class::kSnapshot}));
  history.operations[2].process = 0;
  EXPECT_FALSE(Reproduces(history, late_first, {Order::kProcess, Class::kSnapshot}));
  history.operations[2].outcome = Outcome::kRefused;
  EXPECT_FALSE(Reproduces(history, late_first, serial)) << "aborted";
}

// --- random histories ---

struct Shape {
  std::uint32_t transactions = 0, keys = 0, processes = 0;
  bool is_preloaded = false;
  std::uint32_t reader_lag = 0, writer_lag = 0;  // a snapshot may lack this many of the latest transactions
  std::uint32_t torn = 0;                        // per cent of keys that a transaction reads from another snapshot
};

// Draws the calls first, and then performs each at some moment before its return. One in ten has an unknown outcome.
class Store {
 public:
  Store(Shape shape, std::uint64_t seed) : shape_(shape), draw_(seed), versions_(shape.keys, {{0, kNull}}) {
    for (std::uint32_t key = 0; key < shape.keys; ++key) history_.keys.push_back(std::to_string(key));
  }

  History Run() && {
    if (shape_.is_preloaded) Load();
    std::vector<std::int64_t> free_at(shape_.processes, 2);
    std::multimap<std::int64_t, std::size_t> moments;
    while (history_.operations.size() < shape_.transactions) {
      const auto process = static_cast<std::uint32_t>(std::ranges::min_element(free_at) - free_at.begin());
      const std::uint32_t duration = 1 + draw_.Below(100);
      const bool is_unknown = draw_.Chance(10);
      if (!is_unknown || draw_.Chance(50))
        moments.emplace(free_at[process] + draw_.Below(is_unknown ? 500 : duration), history_.operations.size());
      Add(history_, process, free_at[process], is_unknown ? kNever : free_at[process] + duration, DrawSteps());
      free_at[process] += duration + 1;
    }
    for (const auto& [moment, number] : moments) Perform(history_.operations[number]);
    return std::move(history_);
  }

 private:
  void Load() {
    std::vector<Step> steps(shape_.keys);
    for (std::uint32_t key = 0; key < shape_.keys; ++key) {
      steps[key] = {Function::kWrite, key, history_.values.Integer(0)};
      versions_[key][0] = steps[key].value;
    }
    Add(history_, 0, 0, 1, steps);
  }

  std::vector<Step> DrawSteps() {
    std::vector<Step> steps(2 + draw_.Below(3));
    for (Step& step : steps) {
      step = {Function::kRead, draw_.Below(shape_.keys)};
      if (draw_.Chance(50)) step = {Function::kWrite, step.key, history_.values.Integer(history_.values.size())};
    }
    return steps;
  }

  // The snapshot has the latest version of each key that the transaction writes.
  void Perform(const Operation& transaction) {
    const std::span steps = std::span(history_.steps).subspan(transaction.first_step, transaction.steps);
    const bool writes = std::ranges::count(steps, Function::kWrite, &Step::function) > 0;
    std::uint32_t snapshot = now_ - draw_.UpTo(std::min(now_, writes ? shape_.writer_lag : shape_.reader_lag));
    for (const Step& step : steps) {
      if (step.function == Function::kWrite) snapshot = std::max(snapshot, versions_[step.key].rbegin()->first);
    }
    ++now_;
    std::map<std::uint32_t, ValueId> seen;
    for (Step& step : steps) {
      if (step.function == Function::kWrite) {
        seen[step.key] = versions_[step.key][now_] = step.value;
      } else if (transaction.outcome == Outcome::kOk) {
        const auto next = versions_[step.key].upper_bound(draw_.Chance(shape_.torn) ? draw_.Below(now_) : snapshot);
        step.value = seen.try_emplace(step.key, std::prev(next)->second).first->second;
      }
    }
  }

  Shape shape_;
  Numbers draw_;
  History history_;
  std::vector<std::map<std::uint32_t, ValueId>> versions_;  // by key and commit
  std::uint32_t now_ = 0;
};

// These transactions, without their reads of the others' writes.
History Part(const History& history, const std::vector<std::uint32_t>& numbers) {
  History part{.operations = {}, .audits = {}, .keys = history.keys, .values = history.values};
  std::vector<ValueId> known{kNull};
  for (const std::uint32_t number : numbers) {
    for (const Step& step : history.StepsOf(history.operations[number])) {
      if (step.function == Function::kWrite) known.push_back(step.value);
    }
  }
  for (const std::uint32_t number : numbers) {
    const Operation& one = history.operations[number];
    std::vector<Step> steps;
    for (const Step& step : history.StepsOf(one)) {
      if (std::ranges::count(known, step.value) > 0) steps.push_back(step);
    }
    Add(part, one.process, one.called, one.returned, steps);
  }
  return part;
}

// Returns the kind of result. A counterexample of the search must be a violation on its own.
std::string Compare(const History& history, Consistency level) {
  const Judgement judgement = Judged(history, level);
  EXPECT_EQ(judgement.verdict,
            SomeOrderExplains(history, ModelKind::kTxnRegister, level) ? Verdict::kHolds : Verdict::kViolated);
  if (!judgement.counterexample) return "holds";
  if (judgement.bytes == 0) return "needs no search";
  const History part = Part(history, judgement.counterexample->operations);
  for (const std::string_view other : judgement.counterexample->rules_out)
    EXPECT_FALSE(SomeOrderExplains(part, ModelKind::kTxnRegister, FindConsistency(other)->consistency)) << other;
  return judgement.counterexample->anomaly;
}

TEST(IsolationOrder, AgreesWithTheOracle) {
  const char* wanted = std::getenv("FAULTLINE_HISTORIES");  // NOLINT(concurrency-mt-unsafe): no thread runs yet
  std::uint64_t left = wanted == nullptr ? 3'000 : std::strtoull(wanted, nullptr, 10);
  std::map<std::string, int> seen;
  for (std::uint64_t seed = 0; left > 0 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    Numbers draw(~seed);
    const Shape shape{3 + draw.Below(5), 2 + draw.Below(3), 2 + draw.Below(5), draw.Chance(60),
                      draw.Below(5),     draw.Below(5),     30 * draw.Below(3)};
    const History history = Store(shape, seed).Run();
    if (Judged(history, Consistency::kReadUncommitted).dependencies.value().write_read == 0) continue;  // no evidence
    --left;
    for (const Consistency level : kLevels) ++seen[Compare(history, level)];
  }
  RecordProperty("results", testing::PrintToString(seen));
  for (const char* result : {"holds", "G-single", "G2-item", "G-single-process", "G-single-realtime"})
    EXPECT_TRUE(seen.contains(result)) << result;
}

TEST(IsolationOrder, CorrectStoresHoldWithinTheBudgetOfARun) {
  constexpr std::uint32_t kTransactions = 1'000;
  struct Promise {
    Consistency level;
    std::uint32_t reader_lag, writer_lag;
  };
  for (const Promise promise :
       {Promise{Consistency::kStrictSerializable, 0, 0}, Promise{Consistency::kSerializable, 50, 0},
        Promise{Consistency::kSnapshotIsolation, 50, 50}}) {
    for (const std::uint32_t keys : {3U, 20U, 300U}) {
      const History history = Store({kTransactions, keys, 10, true, promise.reader_lag, promise.writer_lag}, 1).Run();
      for (const Consistency level : kLevels) {
        if (!Implies(promise.level, level)) continue;
        EXPECT_EQ(Judged(history, level, {.max_steps = std::uint64_t{10'000} * kTransactions}).verdict, Verdict::kHolds)
            << Describe(promise.level).name << " as " << Describe(level).name << " with " << keys << " keys";
      }
    }
  }
}

TEST(IsolationOrder, ALongHistoryHoldsInLinearMemory) {
  const History history = Store({100'000, 100, 10}, 1).Run();
  EXPECT_EQ(Judged(history, Consistency::kSerializable, {.max_bytes = 100'000'000}).verdict, Verdict::kHolds);
}

TEST(IsolationOrder, ACounterexampleOmitsTheRestOfALongHistory) {
  const History history = With(FourCases(), Store({5'000, 100, 10}, 1).Run());
  EXPECT_EQ(Judged(history, Consistency::kSerializable).counterexample.value().operations.size(), 8U);
}

}  // namespace
}  // namespace consistency::register_order_test
