// Histories in Jepsen's formats, and files as people save them. The same history reads the same in every format.
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/golden.h"
#include "tools/inputs/histories/history_file.h"

namespace tools::history_events_test {
namespace {

using consistency::History;
using consistency::Operation;
using testing::StartsWith;

// A line for each operation: "3: write x 7 0..1".
std::string Told(const History& history) {
  std::string text;
  for (const Operation& o : history.operations) {
    const bool returned = o.returned != consistency::kNever;
    text += std::to_string(o.process) + ": " + consistency::Text(history, o) + " " + std::to_string(o.called) + ".." +
            (returned ? std::to_string(o.returned) : "") + "\n";
  }
  return text;
}

std::string Read(std::string_view text, const HistoryLimits& limits = {}) {
  const absl::StatusOr<History> history = ParseHistory(text, "h", limits);
  return history.ok() ? Told(*history) : std::string(history.status().message());
}

harness::Output Refused(std::string_view text, const HistoryLimits& limits = {}) {
  return harness::Refusal(ParseHistory(text, "h", limits));
}

constexpr std::string_view kEvents =
    "{:type :invoke, :f :write, :value 4, :process 0, :time 10, :index 0}\n"
    "{:type :info, :f :start, :value {\"a\" #{\"b\" \"}\"}}, :process :nemesis, :time 11, :index 1}\n"
    "{:type :ok, :f :write, :value 4, :process 0, :time 12, :index 2}\n"
    "{:type :invoke, :f :cas, :value [4 5], :process 1, :time 13, :index 3}\n"
    "{:type :invoke, :f :read, :value nil, :process 0, :time 14, :index 4}\n"
    "{:type :fail, :f :cas, :value [4 5], :process 1, :time 15, :index 5, :error [:timeout \"no } leader\"]}\n"
    "{:type :ok, :f :read, :value 4, :process 0, :time 16, :index 6}\n"
    "{:type :invoke, :f :write, :value 6, :process 1, :time 17, :index 7}\n"
    "{:type :info, :f :write, :value 6, :process 1, :time 18, :index 8, :error :timeout}\n"
    "{:type :invoke, :f :write, :value 7, :process 2, :time 19, :index 9}\n";
constexpr std::string_view kOperations =
    "0: write 4 0..2\n"
    "1: cas from 4 to 5 did not happen 3..5\n"
    "0: read gave 4 4..6\n"
    "1: write 6, outcome unknown 7..\n"
    "2: write 7, outcome unknown 9..\n";

std::string Replaced(std::string text, std::string_view from, std::string_view to) {
  for (std::size_t at = text.find(from); at != text.npos; at = text.find(from, at + to.size()))
    text.replace(at, from.size(), to);
  return text;
}

TEST(HistoryEvents, ACallAndItsOutcomeAreAnOperation) { EXPECT_EQ(Read(kEvents), kOperations); }

TEST(HistoryEvents, MayBeWrappedInAVectorOrTagged) {
  const std::string events(kEvents);
  EXPECT_EQ(Read("[" + events + "]\n"), kOperations);
  EXPECT_EQ(Read("(" + Replaced(events, "\n", " ") + ")"), kOperations);
  EXPECT_EQ(Read(Replaced(events, "{:type", "#jepsen.history.Op{:type")), kOperations);
  EXPECT_EQ(Read("; of Tuesday\n\n" + Replaced(events, ", ", ",\n ")), kOperations);
}

TEST(HistoryEvents, JsonReadsTheSameAsEdn) {
  const std::string events =
      R"({"type":"invoke","f":"write","value":4,"process":0,"time":10,"index":0},)"
      R"({"type":"info","f":"start","value":{"a":["b","}"]},"process":"nemesis","time":11,"index":1},)"
      R"({"type":"ok","f":"write","value":4,"process":0,"time":12,"index":2},)"
      R"({"process": "1", "type": "invoke", "f": "cas", "value": [4, 5], "index": "3"},)"
      R"({"type" : "invoke", "f" : "read", "value" : null, "process" : 0, "index" : 4},)"
      R"({"type":"fail","f":"cas","value":[4,5],"process":1,"index":5,"error":"no } leader"},)"
      R"({"type":"ok","f":"read","value":4.0,"process":0,"index":6},)"
      R"({"type":"invoke","f":"write","value":6,"process":1,"index":7},)"
      R"({"type":"info","f":"write","value":6,"process":1,"index":8},)"
      R"({"type":"invoke","f":"write","value":7,"process":2,"index":9})";
  EXPECT_EQ(Read("[" + events + "]"), kOperations);
  EXPECT_EQ(Read("[\n" + Replaced(events, "},{", "},\n{") + "\n]\n"), kOperations);
  EXPECT_EQ(Read(Replaced(events, "},{", "}\n{")), kOperations);
  EXPECT_EQ(Read("[" + Replaced(events, ",\"", ",\n    \"") + "]"), kOperations);
}

// jepsen.independent: a later read or cas reveals that the earlier pairs were [key value].
TEST(HistoryEvents, KeysAreExtractedFromKeyValuePairs) {
  EXPECT_EQ(Read("{:type :invoke, :f :write, :value [x 3], :process 0}\n"
                 "{:type :ok, :f :write, :value [x 3], :process 0}\n"
                 "{:type :invoke, :f :write, :value [7 [1 [2]]], :process 0}\n"
                 "{:type :invoke, :f :read, :value [\"x\" nil], :process 1}\n"
                 "{:type :invoke, :f :cas, :value [7 [1 2]], :process 2}\n"
                 "{:type :ok, :f :read, :value [\"x\" 3], :process 1}\n"
                 "{:type :invoke, :f :write, :value [7 [1 [2]]], :process 1}\n"),
            "0: write x 3 0..1\n"
            "0: write 7 [1,\"[2]\"], outcome unknown 2..\n"
            "1: read x gave 3 3..5\n"
            "2: cas 7 from 1 to 2, outcome unknown 4..\n"
            "1: write 7 [1,\"[2]\"], outcome unknown 6..\n");
}

TEST(HistoryEvents, APairIsAPlainValueIfReadsHaveNoKey) {
  EXPECT_EQ(Read("{:type :invoke, :f :add, :value [1 2], :process 0}\n"
                 "{:type :invoke, :f :read, :value nil, :process 1}\n"
                 "{:type :ok, :f :read, :value #{[1 2]}, :process 1}\n"),
            "0: add \"[1,2]\", outcome unknown 0..\n"
            "1: read gave [\"[1,2]\"] 1..2\n");
  EXPECT_EQ(Read("{:type :invoke, :f :cas, :value [1 2], :process 0}\n"), "0: cas from 1 to 2, outcome unknown 0..\n");
  EXPECT_EQ(Read("{:type :invoke, :f :write, :value [1 2], :process 0}\n"), "0: write [1,2], outcome unknown 0..\n");
}

// As in the histories of Porcupine's tests.
TEST(HistoryEvents, AKeyMayHaveAFieldOfItsOwn) {
  EXPECT_EQ(Read("{:process 3, :type :invoke, :f :get, :key \"0\", :value nil}\n"
                 "{:process 4, :type :invoke, :f :append, :key \"0\", :value \"x \\\"4\\\" y\"}\n"
                 "{:process 3, :type :ok, :f :get, :key \"0\", :value \"\"}\n"),
            "3: read 0 gave \"\" 0..2\n"
            "4: append 0 \"x \\\"4\\\" y\", outcome unknown 1..\n");
}

// Jepsen's history.txt, and its form in Jepsen's logs, which benchmarks of checkers use.
TEST(HistoryEvents, AreReadAsJepsenPrintsThem) {
  constexpr std::string_view kPrinted =
      "0\t:invoke\t:write\t4\n"
      ":nemesis\t:info\t:start\t[:isolated {\"n1\" #{\"n2\"}}]\n"
      "0\t:ok\t:write\t4\n"
      "1\t:invoke\t:cas\t[4 5]\n"
      "0\t:invoke\t:read\tnil\n"
      "1\t:fail\t:cas\t[4 5]\t:no-leader (again\n"
      "0\t:ok\t:read\t4\n"
      "1\t:invoke\t:write\t6\n"
      "1\t:info\t:write\t:timed-out\n"
      "2\t:invoke\t:write\t7";
  constexpr std::string_view kRead =  // without an index, only the clients' events are numbered
      "0: write 4 0..1\n"
      "1: cas from 4 to 5 did not happen 2..4\n"
      "0: read gave 4 3..5\n"
      "1: write 6, outcome unknown 6..\n"
      "2: write 7, outcome unknown 8..\n";
  EXPECT_EQ(Read(kPrinted), kRead);
  const std::string logged = "INFO  jepsen.util - " + Replaced(std::string(kPrinted), "\n", "\nINFO  jepsen.util - ");
  EXPECT_EQ(Read(logged), kRead);
  EXPECT_EQ(Read(Replaced(Replaced(logged, "\t:", " :"), " - ", " [worker 1] jepsen.util: ")), kRead);
  EXPECT_EQ(Read(":nemesis\t:info\t:start\tnil\n" + std::string(kPrinted)).substr(0, 10), "0: write 4");
  EXPECT_EQ(Read("0\t:invoke\t:read\tnil\n0\t:info\t:read\tnil\t#error {\n :cause \"no\"}\n"),
            "0: read, outcome unknown 0..\n");
  EXPECT_GOLDEN("history_events/printed", [](const std::string& text) { return Refused(text); });
}

TEST(HistoryEvents, LockOperationsWithoutTokensHaveNullValues) {
  EXPECT_EQ(Read(R"([{"type":"invoke","f":"acquire","process":1},{"type":"ok","f":"acquire","process":1},)"
                 R"({"type":"invoke","f":"release","process":1},{"type":"ok","f":"release","process":1}])"),
            "1: acquire gave null 0..1\n"
            "1: release null 2..3\n");
}

// The concatenated logs of two clients. In line order, the read would come after the write.
TEST(HistoryEvents, AreOrderedByTimeWithoutAnIndex) {
  constexpr std::string_view kLogs =
      "{:process 0, :type :invoke, :f :write, :value 1, :time 50}\n"
      "{:process 0, :type :ok, :f :write, :value 1, :time 60}\n"
      "{:process 1, :type :invoke, :f :read, :value nil, :time 10}\n"
      "{:process 1, :type :ok, :f :read, :value nil, :time 20}\n";
  EXPECT_EQ(Read(kLogs), "1: read gave null 0..1\n0: write 1 2..3\n");
  EXPECT_GOLDEN("history_events/time",
                {{"an outcome before its call", Refused(Replaced(std::string(kLogs), ":time 20", ":time 5"))}});
}

TEST(HistoryEvents, ErrorsNameTheFieldAndTheExpectedValue) {
  EXPECT_GOLDEN("history_events/fields", [](const std::string& text) { return Refused(text); });
}

// In a one-line file, an operation's ordinal replaces its line number.
TEST(HistoryEvents, OrdinalsReplaceLineNumbersInAOneLineFile) {
  const History history = *ParseHistory(
      R"([{"process":5,"type":"invoke","f":"write","value":1},{"process":6,"type":"invoke","f":"write","value":2}])",
      "h");
  EXPECT_EQ(history.operations.at(0).line, 1u);
  EXPECT_EQ(history.operations.at(1).line, 2u);
  EXPECT_GOLDEN("history_events/one_line", [](const std::string& text) { return Refused(text); });
}

// ---- Our own format, as people save it ----

constexpr std::string_view kLines =
    "{\"process\":0,\"f\":\"write\",\"value\":\"é\",\"start\":1,\"end\":2}\n"
    "{\"process\":1,\"f\":\"read\",\"value\":\"é\",\"start\":3,\"end\":4}\n";
constexpr std::string_view kSaved = "0: write \"é\" 1..2\n1: read gave \"é\" 3..4\n";

std::string Utf16(std::string_view text) {
  std::string wide = "\xFF\xFE";
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool accent = text[i] == '\xC3';  // é is the only non-ASCII character here
    wide += accent ? '\xE9' : text[i];
    wide += '\0';
    i += accent ? 1 : 0;
  }
  return wide;
}

TEST(HistoryFile, IsReadInAnyEncodingAndLayout) {
  const std::string lines(kLines);
  EXPECT_EQ(Read(lines), kSaved);
  EXPECT_EQ(Read("\xEF\xBB\xBF" + lines), kSaved);
  EXPECT_EQ(Read(Utf16(lines)), kSaved);
  EXPECT_EQ(Read(Replaced(lines, "\n", "\r\n")), kSaved);
  EXPECT_EQ(Read(Replaced(lines, "\n", "\r")), kSaved);
  EXPECT_EQ(Read("\n\n" + Replaced(lines, "\n", "\n \n")), kSaved);
  EXPECT_EQ(Read("[\n" + Replaced(lines, "}\n{", "},\n{") + "]\n"), kSaved);
  EXPECT_EQ(Read("[" + Replaced(Replaced(lines, "}\n{", "},{"), "\n", "") + "]"), kSaved);
  EXPECT_EQ(Read(Replaced(Replaced(lines, "{", "{\n  "), ",", ",\n  ")), kSaved);
  EXPECT_EQ(Read(Replaced(Replaced(lines, ":1", ":\"1\""), ":3", ":\"3\"")), kSaved);
}

TEST(HistoryFile, ErrorsInAnArrayGiveTheirPosition) {
  EXPECT_GOLDEN("history_events/array", [](const std::string& text) { return Refused(text); });
}

// A missing bracket is reported on the line where it belongs, not at the end of the file.
TEST(HistoryFile, AnUnclosedOperationIsReportedOnItsOwnLine) {
  EXPECT_THAT(Read("{\"process\":0,\"f\":\"read\"\n" + std::string(kLines)), StartsWith("h:1"));
  EXPECT_GOLDEN("history_events/open_string", {{"a truncated line before two valid lines",
                                                Refused("{\"process\":0,\"f\":\"re\n" + std::string(kLines))}});
}

TEST(HistoryFile, DistinguishesARefusedOperationFromAFailedOne) {
  constexpr std::string_view kCas = R"({"process":0,"f":"cas","value":[1,2],"start":1,"end":2,"ok":)";
  EXPECT_EQ(Read(std::string(kCas) + "\"refused\"}"), "0: cas from 1 to 2 did not happen 1..2\n");
  EXPECT_EQ(Read(std::string(kCas) + "false}"), "0: cas from 1 to 2 failed 1..2\n");
  EXPECT_GOLDEN("history_events/ok", [](const std::string& text) { return Refused(text); });
}

TEST(HistoryFile, AGivenInitialValueTakesThePlaceOfNull) {
  const History history =
      *ParseHistory(R"({"process":0,"f":"cas","value":[null,0],"start":1,"end":2})", "h", {}, std::int64_t{0});
  EXPECT_EQ(history.operations.at(0).argument, consistency::kNull);
  EXPECT_EQ(history.values.Text(history.operations[0].expected), "null");
  EXPECT_NE(history.operations[0].expected, consistency::kNull);
}

TEST(HistoryEvents, HaveTheSameSizeLimitsAsTheNativeFormat) {
  EXPECT_GOLDEN("history_events/limits", {{"operations", Refused(kEvents, {.operations = 2})},
                                          {"values", Refused(kEvents, {.values = 2})},
                                          {"bytes of a line", Refused(kEvents, {.line_bytes = 50})}});
  EXPECT_EQ(Read("[" + Replaced(std::string(kEvents), "\n", " ") + "]", {.line_bytes = 150}), kOperations);
}

}  // namespace
}  // namespace tools::history_events_test
