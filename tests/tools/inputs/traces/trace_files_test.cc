// Recordings from files: times, order, and errors that say what to do.
#include "tools/inputs/traces/trace_files.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <stdlib.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "protocols/tracing/otlp.h"
#include "protocols/tracing/span_builder.h"
#include "tests/harness/golden.h"
#include "tests/harness/temporary_folder.h"
#include "tests/paths.h"

namespace tracing::trace_files_test {
namespace {

namespace fs = std::filesystem;
using harness::Refusal;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

// Gives each test its own folder.
class TraceFiles : public ::testing::Test {
 protected:
  std::string Write(const std::string& name, std::string_view content) {
    const fs::path path = root_ / name;
    fs::create_directories(path.parent_path());
    std::ofstream(path, std::ios::binary) << content;
    return path.string();
  }

  const harness::TemporaryFolder folder_;
  const fs::path root_ = folder_.path();
};

Batch Spans(std::string_view service, std::uint64_t start, std::uint64_t end) {
  const std::vector<GeneratedSpan> spans = {
      {.trace = {1, 1}, .id = {start + 1}, .start_nanos = start, .end_nanos = end, .kind = 2}};
  return EncodeSpans(Service::Named(std::string(service)), spans);
}
std::string Json(std::string_view service, std::uint64_t start, std::uint64_t end) {
  return WriteJson(Decode(Spans(service, start, end)));
}

// "service@time in ns", in order.
std::vector<std::string> Story(const absl::StatusOr<std::vector<RecordedExport>>& recording) {
  if (!recording.ok()) return {std::string(recording.status().message())};
  std::vector<std::string> story;
  for (const RecordedExport& recorded : *recording) {
    story.push_back(std::string(recorded.batch.service()) + "@" + std::to_string(recorded.at.count()));
  }
  return story;
}

TEST_F(TraceFiles, ExportArrivesWhenItsLastSpanEnds) {
  const std::string lines = Json("late", 100, 900) + "\n\n" + Json("early", 150, 300) + "\r\n" + Json("tie", 200, 300);
  EXPECT_THAT(Story(ReadTraces(Write("t.jsonl", lines))), ElementsAre("early@200", "tie@200", "late@800"));
  EXPECT_THAT(Story(ParseTraces("t.jsonl", lines)), ElementsAre("early@200", "tie@200", "late@800"));
}

TEST_F(TraceFiles, AbsentTimestampsDoNotCount) {
  const std::string lines = Json("none", 0, 0) + "\n" + Json("some", 1000, 1500);
  EXPECT_THAT(Story(ParseTraces("t.jsonl", lines)), ElementsAre("none@0", "some@500"));
}

TEST_F(TraceFiles, ReadsEveryFormat) {
  EXPECT_THAT(Story(ParseTraces("t.json", std::string("\n") + Json("a", 1, 2))), ElementsAre("a@1"));
  EXPECT_THAT(Story(ParseTraces("t.bin", Spans("a", 1, 2).bytes())), ElementsAre("a@1"));
  EXPECT_THAT(Story(ParseTraces("t.pb", Spans("a", 1, 2).bytes())), ElementsAre("a@1"));
  EXPECT_THAT(Story(ParseTraces("t", Spans("a", 1, 2).bytes())), ElementsAre("a@1"));
  EXPECT_THAT(Story(ParseTraces("t.bin", Json("a", 1, 2))), ElementsAre("a@1")) << "the name does not matter";
}

TEST_F(TraceFiles, AFolderIsReadInTheOrderOfItsPaths) {
  Write("b/2.jsonl", Json("b2", 10, 20));
  Write("b/1.json", Json("b1", 10, 20));
  Write("a.pb", Spans("a", 10, 20).bytes());
  EXPECT_THAT(Story(ReadTraces(root_.string())), ElementsAre("a@10", "b1@10", "b2@10"));
}

// Rotation puts the time before the extension, so that the older file comes first.
TEST_F(TraceFiles, AFolderIsReadWhateverItsFilesAreCalled) {
  Write("traces.json", Json("new", 10, 20) + "\n" + Json("newest", 10, 20));
  Write("traces-2026-03-01T08-00-00.000.json", Json("old", 10, 20));
  Write("foo", Json("first", 10, 20));
  EXPECT_THAT(Story(ReadTraces(root_.string())), ElementsAre("first@10", "old@10", "new@10", "newest@10"));
}

TEST_F(TraceFiles, ReportsSkippedFilesThatHoldNoTraces) {
  const std::string notes = Write("notes.txt", "not a trace");
  const std::string picture = Write("graph.png", "\x89PNG\r\n\x1A\n");
  const std::string empty = Write("traces.json", "");
  const std::string package = Write("package.json", R"({"name":"shop"})");
  std::vector<std::string> left_out;
  const harness::Output without_traces = Refusal(ReadTraces(root_.string(), &left_out));
  Write("a.json", Json("a", 10, 20));
  EXPECT_THAT(Story(ReadTraces(root_.string(), &left_out)), ElementsAre("a@10"));
  EXPECT_THAT(left_out, ElementsAre(HasSubstr(picture), HasSubstr(notes), HasSubstr(package), HasSubstr(empty)));
  EXPECT_GOLDEN("trace_files/left_out", {{"no other file", without_traces},
                                         {"the warnings, after a trace is added", absl::StrJoin(left_out, "\n")}});
}

TEST_F(TraceFiles, BrokenTraceFileFailsTheWholeFolder) {
  Write("a.json", Json("a", 10, 20));
  EXPECT_GOLDEN("trace_files/broken_file", [&](const std::string& text) {
    Write("b.json", text);
    return Refusal(ReadTraces(root_.string()));
  });
}

TEST_F(TraceFiles, ExportsWithoutSpansAreLeftOut) {
  const std::string lines = "{\"resourceMetrics\":[]}\n" + Json("a", 1, 2) + "\n{\"resourceSpans\":[]}\n";
  EXPECT_THAT(Story(ParseTraces("t.jsonl", lines)), ElementsAre("a@1"));
}

TEST_F(TraceFiles, AnIndexGivesTheTimesOfItsFolder) {
  Write("index.json", R"({"encoding":"proto","requests":[{"no":1,"t_ms":3},{"no":0,"t_ms":5,"bytes":9}]})");
  Write("0000.bin", Spans("first", 10, 20).bytes());
  Write("0001.bin", Spans("second", 10, 20).bytes());
  Write("decoded.jsonl", Json("a copy", 10, 20));
  EXPECT_THAT(Story(ReadTraces(root_.string())), ElementsAre("second@3000000", "first@5000000"));
}

TEST_F(TraceFiles, ExportsWithoutSpansCountInAnIndex) {
  Write("index.json", R"({"requests":[{"no":0,"t_ms":1},{"no":1,"t_ms":2},{"no":2,"t_ms":3},{"no":3,"t_ms":4}]})");
  Write(".keep", "");
  Write("0000.bin", "");
  Write("0001.jsonl", "{\"resourceMetrics\":[]}\n{\"resourceSpans\":[]}\n" + Json("a", 1, 2));
  EXPECT_THAT(Story(ReadTraces(root_.string())), ElementsAre("a@4000000"));
}

TEST_F(TraceFiles, ReadsDecodedJsonlIfTheFolderHasNoBinaryFiles) {
  Write("decoded.jsonl", Json("a", 10, 20));
  EXPECT_THAT(Story(ReadTraces(root_.string())), ElementsAre("a@10"));
}

TEST_F(TraceFiles, AnIndexMustBeComplete) {
  Write("0.bin", Spans("a", 10, 20).bytes());
  Write("1.bin", Spans("b", 10, 20).bytes());
  EXPECT_GOLDEN("trace_files/index", [&](const std::string& text) {
    Write("index.json", text);
    return Refusal(ReadTraces(root_.string()));
  });
}

TEST_F(TraceFiles, ErrorsNameFileLineColumnAndField) {
  const std::string path = Write("t.jsonl", Json("a", 1, 2) + "\n{\"resourceSpans\":[{\"scopeSpans\":4}]}\n");
  EXPECT_GOLDEN("trace_files/positions",
                {{"a wrong type in the second line", Refusal(ReadTraces(path))},
                 {"a malformed binary request", Refusal(ParseTraces("t.bin", "\n\x02junk"))},
                 {"a malformed second message in a stream",
                  Refusal(ParseTraces("t.pb", std::string("\0\0\0\x02\n\0\0\0\0\x03\n\x02\x12", 13)))}});
}

TEST_F(TraceFiles, NothingToReadIsAnError) {
  const harness::Output empty_folder = Refusal(ReadTraces(root_.string()));
  const std::string empty = Write("empty.jsonl", "");
  EXPECT_GOLDEN(
      "trace_files/no_spans",
      {{"a missing file", Refusal(ReadTraces((root_ / "absent").string()))},
       {"an empty folder", empty_folder},
       {"an empty file", Refusal(ReadTraces(empty))},
       {"blank lines", Refusal(ParseTraces("blank.jsonl", "\n \n"))},
       {"a Jaeger file without traces", Refusal(ParseTraces("jaeger.json", R"({"data":[]})"))},
       {"an empty binary request", Refusal(ParseTraces("empty.bin", ""))},
       {"a binary request without spans", Refusal(ParseTraces("empty.bin", std::string("\n\x02\x12\0", 4)))}});
}

TEST_F(TraceFiles, ABrokenTimestampIsAnError) {
  const std::string lines = Json("a", 1, 2) + "\n" + Json("b", 1, 18446744073709551615u);
  EXPECT_GOLDEN("trace_files/timestamp", {{"a span that ends at 2^64-1 ns", Refusal(ParseTraces("t.jsonl", lines))}});
}

TEST_F(TraceFiles, ReadsTheRecordedShop) {
  const std::string folder = std::string(FAULTLINE_SOURCE_DIR) + "/scenarios/data/";
  const auto json = ReadTraces(folder + "sdk-shop-json");
  ASSERT_TRUE(json.ok()) << json.status();
  EXPECT_EQ(json->size(), 38u);
  EXPECT_EQ(json->front().at, std::chrono::milliseconds(306));
  EXPECT_EQ(json->front().batch.service(), "checkout");
  const auto proto = ReadTraces(folder + "sdk-shop-proto");
  ASSERT_TRUE(proto.ok()) << proto.status();
  EXPECT_EQ(proto->size(), 19u);
  EXPECT_EQ(proto->front().at, std::chrono::milliseconds(389));
}

// The capture has each request twice: as the SDK sent it, and converted to JSON by another program.
TEST_F(TraceFiles, BinaryAndJsonOfOneRequestHaveTheSameContent) {
  const std::string folder = std::string(FAULTLINE_SOURCE_DIR) + "/scenarios/data/sdk-shop-proto";
  const auto contents = [](const absl::StatusOr<std::vector<RecordedExport>>& recording) {
    std::vector<core::Fingerprint> all;
    for (const RecordedExport& recorded : *recording) {
      for (const SpanSummary& span : recorded.batch.spans()) all.push_back(span.content);
    }
    std::sort(all.begin(), all.end());
    return all;
  };
  const auto binary = ReadTraces(folder);
  const auto decoded = ReadTraces(folder + "/decoded.jsonl");
  ASSERT_TRUE(binary.ok()) << binary.status();
  ASSERT_TRUE(decoded.ok()) << decoded.status();
  EXPECT_EQ(contents(binary).size(), 580u);
  EXPECT_EQ(contents(binary), contents(decoded));
}

}  // namespace
}  // namespace tracing::trace_files_test
