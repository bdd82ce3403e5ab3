// The guarantees of coordination, on histories that satisfy or violate each one.
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "invariants/consistency/check.h"
#include "protocols/core/chooser.h"
#include "tests/harness/golden.h"
#include "tools/inputs/histories/history_file.h"

namespace consistency::guarantees_test {
namespace {

using testing::HasSubstr;

struct Line {
  int process = 0;
  std::string_view f;
  std::string value;
  std::int64_t start = 0, end = 0;
  std::string_view ok = "true";
};

std::string JsonOf(const Line& line) {
  return absl::StrCat("{\"process\":", line.process, ",\"f\":\"", std::string(line.f), "\",\"value\":", line.value,
                      ",\"start\":", line.start, ",\"end\":", line.end, ",\"ok\":", std::string(line.ok), "}\n");
}

// Returns "holds", or the violation.
std::string Judged(std::string_view model_name, std::initializer_list<Line> lines, const tools::Initial& initial = {}) {
  std::string text;
  for (const Line& line : lines) text += JsonOf(line);
  const History history = tools::ParseHistory(text, "test", {}, initial).value();
  const Model& model = *FindModel(model_name);
  const Consistency guarantee = GuaranteeOf(model)->consistency;
  if (const absl::Status valid = Validate(history, model, guarantee); !valid.ok()) return std::string(valid.message());
  const Judgement judgement = Check(history, model, guarantee);
  if (judgement.counterexample) return judgement.counterexample->sentences.front();
  return judgement.judged > 0 ? "holds" : "nothing judged";
}

TEST(Guarantees, AHolderMustNotAccessAgainAfterAnotherHolder) {
  EXPECT_THAT(Judged("resource", {{0, "access", "1", 1, 2}, {1, "access", "2", 3, 4}, {0, "access", "1", 5, 6}}),
              HasSubstr("came between two accesses of the holder 1"));
  EXPECT_EQ(Judged("resource", {{0, "access", "1", 1, 2}, {1, "access", "2", 3, 4}, {0, "access", "1", 5, 6, "false"}}),
            "holds");
  EXPECT_EQ(Judged("resource", {{0, "access", "1", 1, 2}, {1, "access", "2", 3, 5}, {0, "access", "1", 5, 6}}),
            "holds");
}

// The reference: checks the definition on all triples.
bool Interleaves(const History& history) {
  for (const Operation& a : history.operations) {
    for (const Operation& b : history.operations) {
      for (const Operation& c : history.operations) {
        if (a.argument == c.argument && a.argument != b.argument && Precedes(a, b) && Precedes(b, c)) return true;
      }
    }
  }
  return false;
}

TEST(Guarantees, MutualExclusionAgreesWithItsDefinition) {
  core::Seeded seeded(1);
  std::uint64_t draws = 0;
  const auto draw = [&](std::uint64_t bound) {
    return static_cast<std::int64_t>(seeded.Choose({core::Purpose::kNode, 0, 0, draws++}, bound));
  };
  int violated = 0;
  for (int round = 0; round < 2000; ++round) {
    std::string text;
    for (int process = 0; process < 7; ++process) {
      const std::int64_t start = draw(20);
      text += JsonOf({process, "access", absl::StrCat(draw(3)), start, start + draw(12)});
    }
    const History history = tools::ParseHistory(text, "test").value();
    const Verdict verdict = Check(history, *FindModel("resource"), Consistency::kMutualExclusion).verdict;
    ASSERT_EQ(verdict == Verdict::kViolated, Interleaves(history)) << text;
    violated += verdict == Verdict::kViolated;
  }
  EXPECT_GT(violated, 100);
  EXPECT_LT(violated, 1900);
}

TEST(Guarantees, EveryReadOfABankFindsTheSameTotal) {
  const Line first{0, "read", "[100,100]", 1, 2}, transfer{1, "transfer", "[0,1,30]", 3, 8};
  EXPECT_EQ(Judged("bank", {first, transfer, {0, "read", "[70,130]", 4, 5}}), "holds");
  EXPECT_THAT(Judged("bank", {first, transfer, {0, "read", "[70,100]", 4, 5}}), HasSubstr("a total of 170"));
  EXPECT_THAT(Judged("bank", {first, {0, "read", "[-1,201]", 4, 5}}), HasSubstr("overdrawn"));
  EXPECT_THAT(Judged("bank", {first}, std::int64_t{90}), HasSubstr("2 accounts began with 90 each"));
  EXPECT_EQ(Judged("bank", {first}, std::int64_t{100}), "holds");
  EXPECT_EQ(Judged("bank", {transfer}), "nothing judged");
}

TEST(Guarantees, ASagaCompletesOrIsCompensatedInReverse) {
  const Line t0{0, "step", "0", 1, 2}, t1{0, "step", "1", 3, 4};
  const Line c1{0, "compensate", "1", 5, 6}, c0{0, "compensate", "0", 7, 8};
  const Line undone{0, "finish", "0", 20, 21}, done{0, "finish", "2", 20, 21};
  EXPECT_EQ(Judged("saga", {t0, t1, done}), "holds");
  EXPECT_EQ(Judged("saga", {t0, t1, c1, c0, undone}), "holds");
  EXPECT_EQ(Judged("saga", {t0, {0, "step", "1", 3, 4, "null"}, c0, undone}), "holds")
      << "a step with an unknown outcome needs no compensation";
  EXPECT_THAT(Judged("saga", {t0, t1, c0, undone}), HasSubstr("was not compensated"));
  EXPECT_THAT(Judged("saga", {t0, t1, c1, done}), HasSubstr("has undone a step"));
  EXPECT_THAT(Judged("saga", {t0, done}), HasSubstr("lacks step 1"));
  EXPECT_THAT(Judged("saga", {t0, {0, "step", "0", 3, 4}}), HasSubstr("repeats line 1"));
  EXPECT_THAT(Judged("saga", {t0, t1, c0, {0, "compensate", "1", 9, 10}}), HasSubstr("came after"));
  EXPECT_THAT(Judged("saga", {t0, c0, {0, "step", "1", 9, 10}}), HasSubstr("came after"));
  EXPECT_THAT(Judged("saga", {undone, {0, "step", "0", 30, 31}}), HasSubstr("came after"));
}

TEST(Guarantees, NoPartyPassesABarrierBeforeAllHaveArrived) {
  const Line first{0, "await", "2", 1, 5};
  EXPECT_EQ(Judged("barrier", {first, {1, "await", "2", 5, 6}}), "holds");
  EXPECT_EQ(Judged("barrier", {first, {1, "await", "2", 2, 3, "null"}}), "holds");
  EXPECT_THAT(Judged("barrier", {first, {1, "await", "2", 6, 7}}), HasSubstr("only 1 had arrived"));
  EXPECT_THAT(Judged("barrier", {first, {1, "await", "2", 2, 3, "false"}}), HasSubstr("only 1 had arrived"));
  EXPECT_THAT(Judged("barrier", {first, {0, "await", "2", 2, 6}}), HasSubstr("only 1 had arrived"));
}

TEST(Guarantees, AValueThatDoesNotFitTheModelIsRefused) {
  const auto refused = [](std::string_view model_name, const Line& line) {
    const Model& model = *FindModel(model_name);
    const History history = tools::ParseHistory(JsonOf(line), "test").value();
    return harness::Refusal(Validate(history, model, GuaranteeOf(model)->consistency));
  };
  EXPECT_GOLDEN("guarantees/values",
                {{"resource: an access without a holder", refused("resource", {0, "access", "null", 1, 2})},
                 {"bank: balances that overflow", refused("bank", {0, "read", "[9223372036854775807,1]", 1, 2})},
                 {"bank: a transfer of one number", refused("bank", {0, "transfer", "7", 1, 2})},
                 {"saga: a negative step", refused("saga", {0, "step", "-1", 1, 2})},
                 {"barrier: a count that is a string", refused("barrier", {0, "await", "\"all\"", 1, 2})},
                 {"barrier: a step of a saga", refused("barrier", {0, "step", "0", 1, 2})}});
}

}  // namespace
}  // namespace consistency::guarantees_test
