// `check` on the forms that Jepsen, Elle, Maelstrom and our own workloads write. Each has a right and a wrong twin.
#include <fstream>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"
#include "tools/inputs/histories/history_file.h"

namespace tools::field_forms_test {
namespace {

constexpr int kHolds = 0, kViolated = 1, kUndecided = 2, kRejected = 3;
const std::string kField = FAULTLINE_SOURCE_DIR "/tests/testdata/field/";

int Check(const std::string& text, const std::string& options) {
  const harness::TemporaryFolder folder;
  std::ofstream(folder.Path("h")) << text;
  return harness::Faultline("check " + folder.Path("h") + " " + options).code;
}

// A call of process 0, and its outcome.
std::string Did(const std::string& f, const std::string& call, const std::string& result,
                const std::string& type = "ok") {
  const std::string rest = " :process 0 :f :" + f + " :value ";
  return "{:type :invoke" + rest + call + "}\n{:type :" + type + rest + result + "}\n";
}

// An operation in our own format. `value` may be followed by more fields.
std::string At(int time, const std::string& f, const std::string& value) {
  const std::string at = std::to_string(time);
  return R"({"process":0,"f":")" + f + R"(","start":)" + at + R"(,"end":)" + at + R"(,"value":)" + value + "}\n";
}

TEST(FieldForms, SamplesGetTheirVerdicts) {
  EXPECT_EQ(harness::Faultline("check " + kField + "late-value.edn --model set").code, kHolds);
  EXPECT_EQ(harness::Faultline("check " + kField + "kafka.edn --model stream").code, kHolds);
  EXPECT_EQ(harness::Faultline("check " + kField + "results-only.edn --consistency serializable").code, kViolated);
  EXPECT_THAT(harness::Faultline("traces " + kField + "debug-exporter.txt").out, testing::HasSubstr("2 spans"));
}

TEST(FieldForms, AnUnknownOutcomeMayNameTheValue) {
  EXPECT_EQ(
      Check(Did("add", "1", "1") + Did("remove", "nil", "nil", "info") + Did("read", "nil", "#{}"), "--model set"),
      kUndecided);
  EXPECT_EQ(Check(Did("add", "1", "1") + Did("remove", "nil", "2", "info") + Did("read", "nil", "#{}"), "--model set"),
            kViolated);
  EXPECT_EQ(Check(Did("write", "[:k nil]", "[:k 4]", "info") + Did("read", "[:k nil]", "[:k 4]"), ""), kHolds);
  const std::string wrote = Did("write", "1", "1");
  EXPECT_EQ(Check(wrote + Did("write", "nil", ":timed-out", "info") + Did("read", "nil", "nil"), ""), kHolds);
  EXPECT_EQ(Check(wrote + Did("cas", "[nil 2]", "[1 2]", "info") + Did("read", "nil", "2"), "--model cas-register"),
            kHolds);
  EXPECT_EQ(Check(Did("txn", "[[:w 1 nil]]", "[[:w 1 5]]", "info") + Did("txn", "nil", "[[:r 1 5]]"), ""), kHolds);
}

TEST(FieldForms, AnErrorIsNoValue) {
  for (const std::string error : {R"("timeout")", R"([:timeout "x"])", "[1 :timed-out]"}) {
    EXPECT_EQ(Check(Did("write", "1", "1") + Did("write", "nil", error, "info") + Did("read", "nil", "nil"), ""),
              kHolds);
    EXPECT_EQ(Check(Did("write", "[1 1]", "[1 1]") + Did("write", "[1 nil]", error, "info") +
                        Did("read", "[1 nil]", "[1 nil]"),
                    ""),
              kHolds);
  }
  EXPECT_EQ(Check(Did("write", "nil", ":red", "info") + Did("read", "nil", ":red"), ""), kHolds);
  EXPECT_EQ(Check(Did("write", "1", "1") + Did("write", "nil", "2", "info") + Did("read", "nil", "nil"), ""),
            kViolated);
}

TEST(FieldForms, AnUnnamedChangeExplainsOneElementOfLaterReads) {
  const auto after_two = [](const std::string& text) {
    return Check(Did("add", "1", "1") + Did("add", "2", "2") + text, "--model set");
  };
  const auto read = [](const std::string& elements) { return Did("read", "nil", "#{" + elements + "}"); };
  const std::string remove = Did("remove", "nil", ":timed-out", "info"), add = Did("add", "nil", "nil", "info");
  for (const std::string& text : {remove + read("2") + read("2"), remove + remove + read(""), add + read("1 2 3"),
                                  add + remove + read("2") + read("1 2")})
    EXPECT_EQ(after_two(text), kUndecided) << text;
  for (const std::string& text :
       {read("2") + remove, remove + read(""), remove + read("1 2 3"), remove + read("2") + read("1 2"),
        add + read("1 2 3 4"), add + read("2"), Did("remove", "1", "1") + read("1 2") + add})
    EXPECT_EQ(after_two(text), kViolated) << text;
}

TEST(FieldForms, ACounterReadsNullOnlyBeforeItsFirstAdd) {
  const std::string read = R"({"type":"invoke","process":0,"f":"read","value":["k",null]}
{"type":"ok","process":0,"f":"read","value":["k",null]}
)",
                    add = R"({"type":"invoke","process":0,"f":"add","value":["k",2]}
{"type":"ok","process":0,"f":"add","value":["k",2]}
)";
  EXPECT_EQ(Check(read + add, "--model counter"), kHolds);
  EXPECT_EQ(Check(add + read, "--model counter"), kViolated);
  EXPECT_EQ(Check(At(1, "read", R"(null,"key":"k")") + At(2, "add", R"(1,"key":"k")"), "--model counter"), kHolds);
}

std::string Polled(const std::string& pairs) { return Did("poll", "[[:poll]]", "[[:poll {3 [" + pairs + "]}]]"); }

int AfterThreeSends(const std::string& text) {
  return Check(Did("txn", "[[:send 3 7] [:send 3 8]]", "[[:send 3 [0 7]] [:send 3 [2 8]]]") +
                   Did("send", "[[:send 3 9]]", "[[:send 3 [3 9]]]") + text,
               "--model stream");
}

TEST(FieldForms, AKafkaConsumerContinuesUnlessItWasMoved) {
  const std::string first = Polled("[0 7]"), rest = Polled("[2 8] [3 9]"), last = Polled("[3 9]");
  const std::string assign = Did("assign", "[3]", "[3]"), rewind = Did("assign :seek-to-beginning? true", "[3]", "[3]");
  EXPECT_EQ(AfterThreeSends(first + Polled("") + rest), kHolds);
  EXPECT_EQ(AfterThreeSends(first + last), kViolated);
  EXPECT_EQ(AfterThreeSends(first + first), kViolated);
  EXPECT_EQ(AfterThreeSends(first + assign + first), kHolds);
  EXPECT_EQ(AfterThreeSends(first + assign + last), kViolated);
  EXPECT_EQ(AfterThreeSends(first + rest + assign + last), kHolds);
  EXPECT_EQ(AfterThreeSends(first + rest + rewind + last), kViolated);
  EXPECT_EQ(AfterThreeSends(first + Did("crash", "nil", "nil", "info") + first), kHolds);
  EXPECT_EQ(AfterThreeSends(Did("subscribe", "[3]", "[3]") + first + first), kHolds);
  EXPECT_EQ(AfterThreeSends(first + Did("poll", "[[:poll]]", "[[:poll]]", "fail") + last), kHolds);
}

TEST(FieldForms, AFailedPollTakesNoLaterMessage) {
  const std::string gap = Did("send", "[[:send 3 5]]", "[[:send 3 [4 5]]]") +
                          Did("send", "[[:send 3 6]]", "[[:send 3 [5 6]]]") + Polled("[5 6]");
  EXPECT_EQ(AfterThreeSends(Did("poll", "[[:poll]]", "nil", "fail") + gap), kViolated);
  EXPECT_EQ(AfterThreeSends(Did("poll", "[[:poll]]", "nil", "info") + gap), kHolds);
}

TEST(FieldForms, ASubscriberMaySkipOnlyPolledMessages) {
  const std::string skips = Did("subscribe", "[3]", "[3]") + Polled("[0 7]") + Polled("[3 9]");
  EXPECT_EQ(AfterThreeSends(skips), kViolated);
  EXPECT_EQ(AfterThreeSends(Polled("[0 7] [2 8]") + skips), kHolds);
}

TEST(FieldForms, KafkaSendsKeepTheirOutcomes) {
  for (const auto& [type, code] : {std::pair{"info", kHolds}, {"fail", kViolated}})
    EXPECT_EQ(AfterThreeSends(Did("send", "[[:send 3 5]]", "nil", type) + Polled("[0 7] [1 5]")), code);
  for (const std::string& damaged : {Polled("[0]"), Polled("[-1 7]"), Did("send", "[[:send 3]]", "[]"),
                                     Did("send", "[[:send 3 5]]", "[[:send 3 [5 4]]]"), Did("read", "nil", "1")})
    EXPECT_EQ(AfterThreeSends(damaged), kRejected) << damaged;
}

TEST(FieldForms, ALevelRefusesTransactionsThatLackItsOrder) {
  struct Form {
    std::string fields;
    int of_sessions, of_real_time;
  };
  for (const Form& form :
       {Form{R"("type":"ok","process":0)", kViolated, kRejected}, Form{R"("type":"ok")", kRejected, kRejected},
        Form{R"("f":"txn","process":0)", kViolated, kRejected}, Form{R"("f":"txn")", kRejected, kRejected},
        Form{R"("f":"txn","start":1,"end":2)", kRejected, kHolds}}) {
    const std::string text = "{" + form.fields +
                             R"(,"value":[["r",1,[7]]]})"
                             "\n{" +
                             form.fields + R"(,"value":[["append",1,7]]})";
    EXPECT_EQ(Check(text, "--consistency serializable"), kHolds) << text;
    EXPECT_EQ(Check(text, "--consistency strong-session-serializable"), form.of_sessions) << text;
    EXPECT_EQ(Check(text, ""), form.of_real_time) << text;
  }
}

TEST(FieldForms, ACallWithoutAProcessMayHaveCommitted) {
  const std::string text = "{:type :invoke :value [[:w 1 7]]}\n{:type :ok :value [[:r 1 7]]}\n",
                    level = "--consistency serializable";
  EXPECT_EQ(Check(text, level), kHolds);
  EXPECT_EQ(Check(text + "{:type :fail :value [[:w 1 7]]}", level), kViolated);
  EXPECT_EQ(Check(text + Did("txn", "[]", "[]"), level), kRejected);
  EXPECT_EQ(Check("{:type :ok :process 1 :value [[:r 1 7]]}\n" + Did("txn", "[]", "[]"), level), kRejected);
}

TEST(FieldForms, AFailureWithoutStepsEndsTheOnlyPendingCall) {
  const std::string call = "{:type :invoke :value [[:w 1 7]]}\n", other = "{:type :invoke :value [[:w 1 8]]}\n";
  const std::string rest = "{:type :fail :value nil}\n{:type :ok :value [[:r 1 7]]}\n";
  const std::string level = "--consistency serializable";
  EXPECT_EQ(Check(call + rest, level), kViolated);
  EXPECT_EQ(Check(call + "{:type :info :value nil}\n" + other + rest, level), kHolds);
  EXPECT_EQ(Check(call + other + rest, level), kRejected);
}

TEST(WorkloadRules, OnlyAFinalReadProvesALoss) {
  const std::string stale = At(1, "add", "7") + At(2, "read", "[]"), none = "--model set --consistency none";
  const std::string mark = R"(,"final":true,"replica":0)";
  EXPECT_EQ(Check(stale, none), kUndecided);
  EXPECT_EQ(Check(stale + At(3, "read", "[7]"), none), kHolds);
  EXPECT_EQ(Check(stale + At(3, "read", "[]" + mark), none), kViolated);
  const std::string ignored = At(1, "transfer", "[0,1,7]") + At(2, "read", "[100,100]" + mark);
  EXPECT_EQ(Check(ignored, "--model bank"), kHolds);
  EXPECT_EQ(Check(ignored, "--model bank --workload"), kViolated);
}

TEST(WorkloadRules, JudgeQueuesAndLeases) {
  const std::string twice = At(1, "enqueue", "7") + At(2, "dequeue", "7") + At(3, "dequeue", "7");
  EXPECT_EQ(Check(twice, "--model queue --consistency at-least-once"), kHolds);
  EXPECT_EQ(Check(twice, "--model queue --consistency exactly-once"), kViolated);
  const std::string taken =
      At(1, "acquire", R"(1,"start_ns":0,"end_ns":1)") + At(2, "acquire", R"(2,"start_ns":2000,"end_ns":2001)");
  const std::string lease = "--model lock --consistency lease --lease 1us";
  EXPECT_EQ(Check(taken + At(3, "release", R"(2,"start_ns":2002,"end_ns":2003)"), lease), kHolds);
  EXPECT_EQ(Check(taken + At(3, "release", R"(1,"start_ns":2002,"end_ns":2003)"), lease), kViolated);
  EXPECT_EQ(Check(taken + At(3, "release", "2"), lease), kRejected);
}

TEST(WorkloadRules, RefuseCallsThatTheWorkloadNeverMakes) {
  EXPECT_EQ(Check(At(1, "add", "2"), "--model counter --consistency none"), kRejected);
  EXPECT_EQ(Check(At(1, "add", "2") + At(2, "add", "2"), "--model set --consistency none"), kRejected);
  EXPECT_EQ(Check(At(1, "remove", "2"), "--model set --consistency none"), kRejected);
  EXPECT_EQ(Check(At(1, "acquire", "null"), "--model mutex --consistency lease"), kRejected);
  EXPECT_EQ(Check(At(1, "transfer", "[-1,0,1]"), "--model bank --workload"), kRejected);
  EXPECT_EQ(Check(At(1, "add", "2"), "--model set --consistency lease"), kRejected);
}

TEST(WorkloadRules, AFileKeepsTheirEvidence) {
  const std::string line = R"({"process":0,"f":"dequeue","value":7,"start":1,"end":null,"ok":null,"final":true})"
                           "\n";
  EXPECT_EQ(PrintHistory(ParseHistory(line, "h").value()), line);
}

TEST(CheckPicture, HasOnlyCharactersOfXmlAndSparesItsHistory) {
  const harness::TemporaryFolder folder;
  const std::string history = folder.Path("h"), picture = folder.Path("p.svg");
  std::ofstream(history) << At(1, "txn", R"([["w","a\ufffe\uffffb",1]])")
                         << At(2, "txn", R"([["r","a\ufffe\uffffb",null]])");
  EXPECT_EQ(harness::Faultline("check - --picture " + history, history).code, kRejected);
  EXPECT_EQ(harness::Faultline("check - --picture " + picture, history).code, kViolated);
  EXPECT_THAT(harness::Shell("cat " + picture).out,
              testing::AllOf(testing::HasSubstr("a??b"), testing::Not(testing::HasSubstr("\xEF\xBF"))));
}

}  // namespace
}  // namespace tools::field_forms_test
