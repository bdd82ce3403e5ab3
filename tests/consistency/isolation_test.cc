// The isolation checker against an oracle that tries every order. FAULTLINE_HISTORIES sets the number of histories.
#include <algorithm>
#include <cstdlib>
#include <map>
#include <set>
#include <sstream>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/consistency/transactions.h"

namespace consistency::isolation_test {
namespace {

std::uint64_t Histories() {
  const char* wanted = std::getenv("FAULTLINE_HISTORIES");  // NOLINT(concurrency-mt-unsafe): no thread runs yet
  return wanted == nullptr ? 10'000 : std::strtoull(wanted, nullptr, 10);
}

std::string Listed(const History& history) {
  std::string text;
  for (const Operation& one : history.operations) {
    text += "T" + std::to_string(one.line) + " p" + std::to_string(one.process) + " " + std::to_string(one.called) +
            ".." + std::to_string(one.returned) + " " + Text(history, one) + "\n";
  }
  return text;
}

// Returns the anomaly, or "holds".
std::string Compare(const History& history, const Model& model, const ConsistencyName& level, bool is_complete) {
  const Judgement judgement = Check(history, model, level.consistency);
  const bool is_allowed = SomeOrderExplains(history, model.kind, level.consistency);
  if (!judgement.counterexample) {
    EXPECT_TRUE(is_allowed || !is_complete) << level.name << " is missed in\n" << Listed(history);
    return "holds";
  }
  const Counterexample& shown = *judgement.counterexample;
  EXPECT_THAT(shown.rules_out, testing::Contains(level.name));
  for (const std::string_view other : shown.rules_out) {
    EXPECT_FALSE(other == level.name ? is_allowed
                                     : SomeOrderExplains(history, model.kind, FindConsistency(other)->consistency))
        << other << " allows\n"
        << Listed(history) << testing::PrintToString(shown.sentences);
  }
  std::set<std::uint32_t> members;
  for (const Counterexample::Edge& edge : shown.cycle) members.insert(edge.from);
  EXPECT_EQ(members.size(), shown.cycle.size());
  const auto is_no_note = [](const std::string& sentence) { return !sentence.starts_with('['); };
  EXPECT_EQ(std::ranges::count_if(shown.sentences, is_no_note),
            1 + std::max<std::ptrdiff_t>(std::ssize(shown.cycle), 1));
  return shown.anomaly;
}

std::map<std::string, int> CompareAll(std::string_view name, std::uint64_t histories) {
  const Model& model = *FindModel(name);
  std::map<std::string, int> seen;
  for (std::uint64_t seed = 0; seed < histories && !testing::Test::HasFailure(); ++seed) {
    const bool final_read = seed % 4 != 0;
    const History history = RandomTransactions(model.kind, seed, final_read);
    EXPECT_TRUE(Validate(history, model, Consistency::kSerializable).ok());
    for (const ConsistencyName& level : IsolationLevels())
      ++seen[Compare(history, model, level, final_read || model.kind == ModelKind::kTxnRegister)];
  }
  testing::Test::RecordProperty("results", testing::PrintToString(seen));
  return seen;
}

// Each text is a transaction on the lists a and b. All transactions overlap and commit, unless a word says otherwise:
//
//   a+1      appends 1 to a
//   a=12     reads a as [1,2]
//   aborts   the transaction fails
//   later    it begins after the others have ended
//   p0       it belongs to the process of the first transaction
History ListHistory(const std::vector<std::string>& transactions) {
  History history;
  history.keys = {"a", "b"};
  for (const std::string& text : transactions) {
    const auto number = static_cast<std::uint32_t>(history.operations.size());
    Operation transaction{.process = number,
                          .function = Function::kTransaction,
                          .called = number,
                          .line = 1 + number,
                          .first_step = static_cast<std::uint32_t>(history.steps.size())};
    std::istringstream words(text);
    for (std::string word; words >> word;) {
      if (word == "aborts") transaction.outcome = Outcome::kRefused;
      if (word == "later") transaction.called += 100;
      if (word == "p0") transaction.process = 0;
      if (word[1] != '+' && word[1] != '=') continue;
      std::vector<ValueId> list;
      for (const char digit : word.substr(2)) list.push_back(history.values.Integer(digit - '0'));
      const std::uint32_t key = word[0] == 'a' ? 0 : 1;
      history.steps.push_back(word[1] == '+' ? Step{Function::kAppend, key, list.at(0)}
                                             : Step{Function::kRead, key, history.values.List(list)});
      ++transaction.steps;
    }
    transaction.returned = transaction.called + 10;
    history.operations.push_back(transaction);
  }
  return history;
}

TEST(Anomalies, EachIsFoundFromItsLevelOn) {
  struct Example {
    std::string anomaly, forbidden_by, allowed_by;
    std::vector<std::string> transactions;
  };
  const std::vector<Example> examples{
      {"G0", "read-uncommitted", "", {"a+1 b+1", "a+2 b+2", "a=12 b=21"}},
      {"garbage read", "read-uncommitted", "", {"a+1", "a=19"}},
      {"duplicate elements", "read-uncommitted", "", {"a+1", "a=11"}},
      {"G1a", "read-committed", "read-uncommitted", {"a+1 aborts", "a=1"}},
      {"G1b", "read-committed", "read-uncommitted", {"a+1 a+2", "a=1"}},
      {"G1c", "read-committed", "read-uncommitted", {"a+1 b=1", "b+1 a=1"}},
      {"future read", "read-committed", "read-uncommitted", {"a=1 a+1"}},
      {"internal", "read-committed", "read-uncommitted", {"a+1 a="}},
      {"incompatible order", "read-committed", "read-uncommitted", {"a+1", "a+2", "a=2", "a=12"}},
      {"internal", "snapshot-isolation", "read-committed", {"a+1", "a= a=1"}},
      {"lost update", "snapshot-isolation", "read-committed", {"a= a+1", "a= a+2"}},
      {"G-single", "snapshot-isolation", "read-committed", {"a+1 b+1", "a= b=1", "a=1"}},
      {"G-nonadjacent", "snapshot-isolation", "read-committed", {"a+1", "b+1", "a=1 b=", "a= b=1"}},
      {"G2-item", "serializable", "snapshot-isolation", {"a= b+1", "b= a+1"}},
      {"G-single-process", "strong-session-snapshot-isolation", "serializable", {"a+1", "later p0 a="}},
      {"G-single-realtime", "strong-snapshot-isolation", "strong-session-serializable", {"a+1", "later a="}},
  };
  const Model& model = *FindModel("txn-list-append");
  for (const Example& example : examples) {
    const History history = ListHistory(example.transactions);
    EXPECT_EQ(Compare(history, model, *FindConsistency(example.forbidden_by), true), example.anomaly);
    if (example.allowed_by.empty()) continue;
    EXPECT_EQ(Compare(history, model, *FindConsistency(example.allowed_by), true), "holds");
  }
}

TEST(Isolation, AgreesWithTheOracleOnLists) {
  const std::map<std::string, int> seen = CompareAll("txn-list-append", Histories());
  for (const char* result : {"holds", "G0", "G1a", "G1b", "G1c", "G-single", "G-nonadjacent", "G2-item", "lost update",
                             "internal", "future read", "duplicate elements", "garbage read", "incompatible order",
                             "G-single-process", "G-single-realtime", "G2-item-realtime"})
    EXPECT_TRUE(seen.contains(result)) << result;
}

TEST(Isolation, AgreesWithTheOracleOnRegisters) {
  const std::map<std::string, int> seen = CompareAll("txn-rw-register", Histories());
  for (const char* result : {"holds", "G1a", "G1b", "G-single", "G2-item", "lost update", "internal", "garbage read",
                             "G-single-process", "G-single-realtime"})
    EXPECT_TRUE(seen.contains(result)) << result;
}

// Random histories of registers seldom have this anomaly.
TEST(Isolation, FindsTwoTransactionsThatReadEachOthersRegister) {
  History history;
  history.keys = {"a", "b"};
  const ValueId one = history.values.Integer(1);
  for (const std::uint32_t own : {0U, 1U}) {
    history.operations.push_back({.process = own,
                                  .function = Function::kTransaction,
                                  .called = own,
                                  .returned = 2 + own,
                                  .line = 1 + own,
                                  .first_step = 2 * own,
                                  .steps = 2});
    history.steps.insert(history.steps.end(), {{Function::kWrite, own, one}, {Function::kRead, 1 - own, one}});
  }
  EXPECT_EQ(Compare(history, *FindModel("txn-rw-register"), *FindConsistency("read-committed"), true), "G1c");
  EXPECT_EQ(Compare(history, *FindModel("txn-rw-register"), *FindConsistency("read-uncommitted"), true), "holds");
}

TEST(Isolation, FindsOneStaleReadInALongHistory) {
  const Model& model = *FindModel("txn-list-append");
  History history = LongTransactions(20'000);
  ASSERT_EQ(Check(history, model, Consistency::kStrictSerializable).verdict, Verdict::kHolds);
  history.operations.push_back({.process = 10,
                                .function = Function::kTransaction,
                                .called = 50'000,
                                .returned = 50'001,
                                .line = 20'001,
                                .first_step = static_cast<std::uint32_t>(history.steps.size()),
                                .steps = 1});
  history.steps.push_back({Function::kRead, 1, kNull});
  EXPECT_EQ(Check(history, model, Consistency::kStrongSessionSerializable).verdict, Verdict::kHolds);
  const Judgement strict = Check(history, model, Consistency::kStrictSerializable);
  ASSERT_TRUE(strict.counterexample);
  EXPECT_EQ(strict.counterexample->anomaly, "G-single-realtime");
  EXPECT_EQ(strict.counterexample->cycle.size(), 2U);
}

}  // namespace
}  // namespace consistency::isolation_test
