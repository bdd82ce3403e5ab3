// `traces` on recordings with broken times, in Zipkin's format, with varint prefixes, or without their end.
#include <fstream>
#include <string>

#include "absl/strings/str_replace.h"
#include "gtest/gtest.h"
#include "protocols/tracing/span_builder.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"
#include "tools/inputs/traces/trace_files.h"

namespace tools::field_traces_test {
namespace {

using harness::Result;

std::string Field(const std::string& name) {
  std::ifstream file(FAULTLINE_SOURCE_DIR "/tests/testdata/field/" + name);
  return {std::istreambuf_iterator<char>(file), {}};
}

Result Audit(const std::string& content) {
  const harness::TemporaryFolder folder;
  std::ofstream(folder.Path("t")) << content;
  return harness::Faultline("traces --strict " + folder.Path("t"));
}

testing::AssertionResult Gives(const Result& result, int code, std::initializer_list<const char*> texts) {
  bool right = result.code == code;
  for (const char* text : texts) right = right && result.out.find(text) != std::string::npos;
  return testing::AssertionResult(right) << "exit status " << result.code << "\n" << result.out;
}

std::string Zipkin(const std::string& from, const std::string& to) {
  return absl::StrReplaceAll(Field("zipkin.json"), {{from, to}});
}

TEST(FieldTraces, ASpanThatEndsBeforeItStartsIsAFinding) {
  EXPECT_TRUE(
      Gives(Audit(Field("ends-first.jsonl")), 1, {"3 spans", "1 finding", "end-before-start", "cd00000000000003"}));
  EXPECT_TRUE(Gives(Audit(Field("wrapped-duration.json")), 1, {"2 spans", "1 finding", "end-before-start"}));
  for (const char* duration :
       {"-5", "18446744073709551615", "18446744073709552000", "1.8446744073709552e+19", "18446744073709000"})
    EXPECT_TRUE(Gives(Audit(Zipkin("5000", duration)), 1, {"1 finding", "end-before-start"})) << duration;
}

TEST(FieldTraces, ATimestampInAnotherUnitIsOneFinding) {
  EXPECT_TRUE(
      Gives(Audit(Field("milliseconds.jsonl")), 1, {"3 spans", "1 finding", "implausible-time", "cd00000000000003"}));
  for (const char* start : {"1790000000", "1790000000000", "1790000000000900000"})
    EXPECT_TRUE(Gives(Audit(Zipkin("1790000000000900", start)), 1, {"1 finding", "implausible-time"})) << start;
  EXPECT_TRUE(Gives(Audit(Zipkin("1790000", "1790")), 1, {"implausible-time  3 spans"}));
}

TEST(FieldTraces, AReplayBlamesTheLineOfTheBrokenTimestamp) {
  const auto read = tracing::ParseTraces("t", Field("milliseconds.jsonl"));
  EXPECT_EQ(read.status().message().substr(0, 26), "t:2: span cd00000000000003");
}

TEST(FieldTraces, ZipkinIsAListOfSpansOrOfTraces) {
  const std::string spans = Field("zipkin.json"), other = Zipkin("7c41", "7c42");
  EXPECT_TRUE(Gives(Audit(spans), 0, {"3 spans, 1 trace, 2 services, 0 findings"}));
  EXPECT_TRUE(Gives(Audit("[\n" + spans + ",[]," + other + "]"), 0, {"6 spans, 2 traces, 2 services, 0 findings"}));
  EXPECT_TRUE(Gives(Audit(spans + other), 0, {"6 spans, 2 traces"}));
  EXPECT_TRUE(
      Gives(Audit(Zipkin(R"("parentId": "e100000000000001", "kind": "S)", R"("kind": "S)")), 0, {"0 findings"}));
  EXPECT_TRUE(Gives(Audit(Zipkin(R"("timestamp": 1790000000000900,)", "")), 0, {"0 findings"}));
  EXPECT_TRUE(Gives(Audit(Zipkin(R"("shared": true)", R"("annotations": [{"endpoint": {}}])")), 3, {"version 1"}));
}

TEST(FieldTraces, AnIncompleteLastLineIsLeftOut) {
  const std::string text = Field("still-writing.jsonl");
  EXPECT_TRUE(Gives(Audit(text), 0, {"3 spans", "left out: ", "/t:3: "}));
  EXPECT_TRUE(Gives(Audit(text + "\n" + Field("ends-first.jsonl")), 3, {"/t:3:"})) << "not in the middle";
  const harness::TemporaryFolder folder;
  std::ofstream(folder.Path("a")) << text;
  std::ofstream(folder.Path("b")) << text.substr(0, 50);
  EXPECT_TRUE(Gives(harness::Faultline("traces " + folder.Path("")), 0, {"3 spans", "/a:3: ", "/b:1: "}));
}

TEST(FieldTraces, TheLastLineMayEndAnywhere) {
  const std::string last = R"({"resourceSpans":[{"x":[true,null,-1.5e3,"é\"}\u00e9"]}]})";
  for (std::size_t size = 0; size < last.size(); ++size) {
    const auto read = tracing::ParseTraces("t", Field("ends-first.jsonl") + last.substr(0, size));
    EXPECT_TRUE(read.ok() && read->size() == 2) << size << read.status();
  }
}

// Some lengths look like the start of JSON.
TEST(FieldTraces, MessagesMayHaveVarintPrefixes) {
  const tracing::GeneratedSpan span{.trace = {1, 1}, .id = {1}, .start_nanos = 1, .end_nanos = 2};
  for (std::size_t padding = 0; padding < 300; ++padding) {
    const tracing::Batch batch = EncodeSpans(tracing::Service::Named(std::string(padding, 's')), {&span, 1});
    std::string one;
    for (std::size_t size = batch.bytes().size(); size > 0; size >>= 7)
      one += static_cast<char>(size > 0x7F ? size | 0x80 : size);
    one += batch.bytes();
    const std::string two = (one + '\0').append(one);
    for (const std::string& bytes : {two, two + one.substr(0, 1), two + one.substr(0, 20)}) {
      const auto read = tracing::ParseTraces("t", bytes);
      ASSERT_TRUE(read.ok()) << padding << read.status();
      ASSERT_TRUE(read->size() == 2 && read->back().batch == batch) << padding;
    }
    ASSERT_TRUE(tracing::ParseTraces("t", batch.bytes()).ok()) << padding;
    ASSERT_FALSE(tracing::ParseTraces("t", one + "\xFF\xFF\xFF\xFF\xFF\xFF").ok()) << padding;
  }
}

}  // namespace
}  // namespace tools::field_traces_test
