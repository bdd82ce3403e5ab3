// Which two failures count as the same, and when a difference between two counts of failures is more than chance.
#include "tools/findings/failure.h"

#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "tools/findings/stored_signature.h"
#include "tools/reports/text/explain_text.h"
#include "tools/support/significance.h"

namespace tools::failure_test {
namespace {

Failure OfTests(const std::vector<std::string>& tests) { return {"assertions", "fails " + tests.front(), tests}; }

Failure Stored(const std::string& signature) {
  faultline::scenarios::Expected expected;
  expected.set_monitor("assertions");
  expected.set_signature(signature);
  return RecordedFailureOf(expected);
}

TEST(Failures, AnotherTestOrAssertionIsAnotherFailure) {
  const Failure pay = OfTests({"Shop.Pay"}), funds{"assertions", "fails its assertion", {}, "funds"};
  for (const auto same : {IsRecorded, RefutesFix, IsFoundAgain}) {
    EXPECT_TRUE(same(pay, pay));
    EXPECT_TRUE(same(pay, OfTests({"Shop.Add", "Shop.Pay"})));
    EXPECT_FALSE(same(pay, OfTests({"Shop.Ship"})));
    EXPECT_FALSE(same(pay, funds));
    EXPECT_FALSE(same(funds, Failure{"assertions", "fails another", {}, "stock"}));
    EXPECT_FALSE(same(pay, std::nullopt));
  }
}

TEST(Failures, AnotherCrashRefutesAFixOfTheFileButNotOfItsSearch) {
  const Failure recorded{"no-crash", "panic: entry * is missing"}, other{"no-crash", "panic: no leader"};
  EXPECT_TRUE(IsRecorded(recorded, other));
  EXPECT_TRUE(RefutesFix(recorded, other));
  EXPECT_FALSE(IsFoundAgain(recorded, other));
}

TEST(Failures, AnAssertIsKnownByItsCondition) {
  const Failure recorded = Stored("t: /dev/t.cc:*: int main(): Assertion `stock==*' failed.");
  for (const auto same : {IsRecorded, RefutesFix, IsFoundAgain}) {
    EXPECT_TRUE(same(recorded, Stored("t: /ci/shop.cc:*: void Sell(): Assertion `stock == *' failed.")));
    EXPECT_FALSE(same(recorded, Stored("t: /dev/t.cc:*: int main(): Assertion `seats==*' failed.")));
  }
}

TEST(Failures, AFolderIsNoPartOfAMessage) {
  EXPECT_TRUE(IsFoundAgain(Stored("/dev/log.cc:* a gap"), Stored("/ci/src/log.cc:* a gap")));
  EXPECT_FALSE(IsFoundAgain(OfTests({"TestPay/empty"}), OfTests({"TestShip/empty"})));
}

TEST(Failures, ABadAddressIsKnownByItsFunction) {
  const Failure recorded{.invariant = "no-crash", .signature = "listening", .function = "put"};
  for (const auto same : {RefutesFix, IsFoundAgain}) {
    EXPECT_TRUE(same(recorded, Failure{.invariant = "restart", .signature = "recovered", .function = "put"}));
    EXPECT_TRUE(same(recorded, Failure{"no-crash", "listening"}));
    EXPECT_FALSE(same(recorded, Failure{.invariant = "no-crash", .signature = "listening", .function = "get"}));
  }
}

TEST(Failures, AnyWrongReadMayShowTheRecordedLossUnlessItIsAKnownGap) {
  const Failure recorded{"linearizability"};
  EXPECT_FALSE(IsRecorded(recorded, Failure{"durability"}));
  EXPECT_TRUE(RefutesFix(recorded, Failure{"durability"}));
  EXPECT_TRUE(IsFoundAgain(recorded, Failure{"durability"}));
  EXPECT_FALSE(RefutesFix(recorded, Failure{.invariant = "durability", .is_known_gap = true}));
  EXPECT_FALSE(IsFoundAgain(recorded, Failure{.invariant = "linearizability", .is_known_gap = true}));
}

TEST(Failures, AnOlderFileNamesItsCheckInItsSignature) {
  EXPECT_EQ(Stored("fails Shop.Pay").tests, std::vector<std::string>{"Shop.Pay"});
  EXPECT_EQ(Stored(R"(fails its assertion "a "b"" in main.go:3)").assertion, R"(a "b")");
  EXPECT_TRUE(Stored(R"(reaches the unreachable "x")").is_unreachable);
  EXPECT_TRUE(Stored("fails the test: no such key *").tests.empty());
}

// The first is C(200,3) / C(400,3). The second is the tea tasting of Fisher, The Design of Experiments, §9.
TEST(Significance, IsFishersExactTest) {
  EXPECT_NEAR(ChanceOfSoManyHits({3, 200}, {0, 200}), 0.12406, 1e-5);
  EXPECT_NEAR(ChanceOfSoManyHits({3, 4}, {1, 4}), 17.0 / 70, 1e-12);
  EXPECT_DOUBLE_EQ(ChanceOfSoManyHits({0, 0}, {0, 1}), 1);
}

TEST(Significance, DecidesTheLabelOfAFault) {
  scenarios::SeedFile file;
  file.add_windows()->set_kind("crash");
  const auto has_label = [&](std::uint32_t with, std::uint32_t without, const std::string& label) {
    const Counterfactuals ablation{200, with, {{scenarios::Part::kWindow, 0, without}}, 0};
    return CauseText(file, ablation).find("  " + label + " (") != std::string::npos;
  };
  EXPECT_TRUE(has_label(3, 0, "too rare to tell"));
  EXPECT_TRUE(has_label(8, 0, "necessary"));
  EXPECT_TRUE(has_label(60, 55, "unknown"));
  EXPECT_TRUE(has_label(60, 20, "contributing"));
}

}  // namespace
}  // namespace tools::failure_test
