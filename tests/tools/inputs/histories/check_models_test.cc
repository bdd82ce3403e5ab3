// check: the forms of histories with transactions or streams, and the picture of a counterexample.
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "scenarios/format/file.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"
#include "tools/inputs/histories/history_file.h"

namespace tools::check_models_test {
namespace {

using harness::Result;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

Result Check(const std::string& history, const std::string& options = "") {
  const harness::TemporaryFolder folder;
  EXPECT_TRUE(scenarios::WriteFile(folder.Path("history"), history).ok());
  return harness::Faultline("check " + folder.Path("history") + " " + options);
}

// One operation after the other, in faultline's format. Each is a function with its value.
std::string InTurn(const std::vector<std::pair<std::string, std::string>>& operations) {
  std::string text;
  int time = 0;
  for (const auto& [function, value] : operations) {
    absl::StrAppend(&text, R"({"process":0,"f":")", function, R"(","value":)", value, R"(,"start":)", time,
                    R"(,"end":)", time + 1, "}\n");
    time += 2;
  }
  return text;
}

constexpr const char* kSkewInEdn = R"({:process 0 :type :invoke :f :txn :value [[:r "<a>" nil] [:w :b 1]]}
{:process 1 :type :invoke :f :txn :value [[:r :b nil] [:w "<a>" 2]]}
{:process 0 :type :ok :f :txn :value [[:r "<a>" nil] [:w :b 1]]}
{:process 1 :type :ok :f :txn :value [[:r :b nil] [:w "<a>" 2]]}
{:process 0 :type :invoke :f :txn :value [[:r :b nil]]}
{:process 0 :type :ok :f :txn :value [[:r :b 1]]}
)";
constexpr const char* kSkewInJson = R"([{"process":0,"type":"invoke","value":[["r","a",null],["w","b",1]]},
{"process":1,"type":"invoke","value":[["r","b",null],["w","a",2]]},
{"process":0,"type":"ok","value":[["r","a",null],["w","b",1]]},
{"process":1,"type":"ok","value":[["r","b",null],["w","a",2]]},
{"process":0,"type":"invoke","value":[["r","b",null]]},
{"process":0,"type":"ok","value":[["r","b",1]]}])";

TEST(CheckTransactions, EveryFormShowsTheSameWriteSkew) {
  const std::string own = PrintHistory(ParseHistory(kSkewInEdn, "h.edn").value());
  for (const std::string& history : std::vector<std::string>{kSkewInEdn, kSkewInJson, own}) {
    const Result serializable = Check(history, "--consistency serializable");
    EXPECT_EQ(serializable.code, 1) << history;
    EXPECT_THAT(serializable.out, AllOf(HasSubstr("G2-item (write skew)"), HasSubstr("--model txn-rw-register")));
    EXPECT_EQ(Check(history, "--consistency snapshot-isolation").code, 0) << history;
  }
}

TEST(CheckTransactions, JsonHasTheCycleAndTheLevels) {
  EXPECT_THAT(Check(kSkewInJson, "--format json").out,
              AllOf(HasSubstr(R"("anomaly":"G2-item")"), HasSubstr(R"("rules_out":["repeatable-read",)"),
                    HasSubstr(R"({"line":1,"edge":"rw","key":"a"})")));
}

TEST(CheckTransactions, ThePictureKeepsAKeyAsText) {
  const harness::TemporaryFolder folder;
  EXPECT_EQ(Check(kSkewInEdn, "--picture " + folder.Path("cycle.svg")).code, 1);
  EXPECT_THAT(harness::Shell("cat " + folder.Path("cycle.svg")).out,
              AllOf(HasSubstr("rw on key &lt;a&gt;"), Not(HasSubstr("<a>"))));
}

TEST(CheckTransactions, AHistoryWithoutDependenciesIsInconclusive) {
  EXPECT_EQ(Check(InTurn({{"txn", R"([["append","a",1]])"}, {"txn", R"([["r","b",[]]])"}})).code, 2);
}

TEST(CheckTransactions, RefusesWrongSteps) {
  for (const char* steps : {"7", "[7]", R"([["r","a"]])", R"([["cas","a",1]])", R"([["w","a",[[[1]]]]])",
                            R"([["append","a",1],["append","a",1]])", R"([["append","a",1],["w","b",1]])"})
    EXPECT_EQ(Check(InTurn({{"txn", steps}})).code, 3) << steps;
  for (const char* steps : {"[[:w 1]]", "[[:w 1 2 3]]", "[[:r 1 nil] 7]", "[[:r 1 nil] [:x 1 2]]", "[[:w 1 2"})
    EXPECT_EQ(Check(absl::StrCat("{:process 0 :type :invoke :f :txn :value ", steps, "}")).code, 3) << steps;
}

// The messages 7, 8 and 9 have the offsets 0, 1 and 5.
Result CheckAfterSends(std::vector<std::pair<std::string, std::string>> operations) {
  operations.insert(operations.begin(), {{"send", "[7,0]"}, {"send", "[8,1]"}, {"send", "[9,5]"}});
  return Check(InTurn(operations), "--model stream");
}

TEST(CheckStreams, APollMayBeginLateAndStopEarly) {
  EXPECT_EQ(CheckAfterSends({{"poll", "[0,[[0,7],[1,8]]]"}, {"poll", "[2,[[5,9]]]"}}).code, 0);
  EXPECT_EQ(CheckAfterSends({{"poll", "[0,[]]"}}).code, 2);
}

TEST(CheckStreams, NamesEachAnomalyOfAPoll) {
  const std::vector<std::pair<std::string, std::string>> polls{
      {"[0,[[0,7],[5,9]]]", "gap"},   {"[0,[[0,7],[0,7]]]", "repeat"},         {"[5,[[5,9],[6,7]]]", "repeat"},
      {"[1,[[0,7]]]", "reversal"},    {"[0,[[0,7],[1,8],[0,7]]]", "reversal"}, {"[0,[[0,8]]]", "inconsistent offsets"},
      {"[6,[[6,3]]]", "garbage read"}};
  for (const auto& [poll, anomaly] : polls) {
    const Result result = CheckAfterSends({{"poll", poll}});
    EXPECT_EQ(result.code, 1) << poll;
    EXPECT_THAT(result.out, HasSubstr("  " + anomaly + ": the poll of line 4")) << poll;
  }
}

TEST(CheckStreams, ACommittedOffsetMaySkipOnlyProcessedMessages) {
  const auto resumes_at = [](const char* offset) {
    return CheckAfterSends({{"poll", "[0,[[0,7]]]"}, {"commit", "0"}, {"committed", offset}}).code;
  };
  EXPECT_EQ(resumes_at("1"), 0);
  EXPECT_EQ(resumes_at("2"), 1);
}

}  // namespace
}  // namespace tools::check_models_test
