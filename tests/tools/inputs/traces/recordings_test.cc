// The same three calls of a shop, as various tracing tools write them. The tests read the files in
// tests/testdata/traces/ and list the resulting spans.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "protocols/tracing/otlp.h"
#include "protocols/tracing/span_content.h"
#include "tests/paths.h"
#include "tools/inputs/traces/trace_files.h"

namespace tracing::recordings_test {
namespace {

using ::testing::ElementsAre;

std::string Testdata(const std::string& name) {
  return std::string(FAULTLINE_SOURCE_DIR) + "/tests/testdata/traces/" + name;
}

constexpr std::string_view kTrace = "3f0c9a5d7b1e4826a4c8e2f6091b3d57";
constexpr std::uint64_t kStart = 1'772'352'000'000'000'000;  // of "order"

std::string Microseconds(std::uint64_t nanos) {
  return std::to_string(nanos / 1000) + (nanos % 1000 == 0 ? "" : "+" + std::to_string(nanos % 1000) + "ns");
}

// One line for each span, such as "orders: order d486 server 0..40000". Times are microseconds from kStart.
std::vector<std::string> Lines(const absl::StatusOr<std::vector<RecordedExport>>& recording) {
  if (!recording.ok()) return {std::string(recording.status().message())};
  std::vector<std::string> lines;
  for (const RecordedExport& recorded : *recording) {
    auto summary = recorded.batch.spans().begin();
    const auto request = Decode(recorded.batch);
    for (const auto& resource_spans : request.resource_spans()) {
      for (const auto& scope_spans : resource_spans.scope_spans()) {
        for (const auto& span : scope_spans.spans()) {
          EXPECT_TRUE(summary->valid) << span.name();
          EXPECT_EQ(ToHex(summary->trace), kTrace);
          std::string line = ServiceName(resource_spans.resource()) + ": " + span.name() + " " + ToHex(summary->id);
          if (IsValid(summary->parent)) line += "<" + ToHex(summary->parent);
          line += " kind " + std::to_string(span.kind()) + " " + Microseconds(span.start_time_unix_nano() - kStart) +
                  ".." + Microseconds(span.end_time_unix_nano() - kStart);
          lines.push_back(span.status().code() == 2 ? line + " error" : line);
          ++summary;
        }
      }
    }
  }
  return lines;
}

const std::string kOrder = "orders: order 5a01c3e7f9b2d486 kind 2 0..40000";
const std::string kPay = "orders: pay 5a01c3e7f9b2d487<5a01c3e7f9b2d486 kind 3 2000..30000";
const std::string kShip = "orders: ship 5a01c3e7f9b2d488<5a01c3e7f9b2d487 kind 3 4000..20000";

TEST(Recordings, OfACollectorsFileExporter) {
  const auto lines = ReadTraces(Testdata("collector-lines.json"));
  EXPECT_THAT(Lines(lines), ElementsAre(kShip, kPay, kOrder));
  EXPECT_EQ(lines->size(), 3u) << "one export per line";
}

TEST(Recordings, OfACollectorsFileExporterRotatedAndCompressed) {
  std::vector<std::string> left_out;
  EXPECT_THAT(Lines(ReadTraces(Testdata("rotated-gz"), &left_out)), ElementsAre(kShip, kPay, kOrder));
  EXPECT_THAT(left_out, ElementsAre());
}

TEST(Recordings, OfACollectorsFileExporterInProto) {
  const auto messages = ReadTraces(Testdata("length32.pb"));
  EXPECT_THAT(Lines(messages), ElementsAre("orders: ship 5a01c3e7f9b2d488<5a01c3e7f9b2d487 kind 2 4000..20000",
                                           "orders: pay 5a01c3e7f9b2d487<5a01c3e7f9b2d486 kind 2 2000..30000", kOrder));
  EXPECT_EQ(messages->size(), 3u);
}

TEST(Recordings, OfTempo) {
  const auto download = ReadTraces(Testdata("tempo.json"));
  EXPECT_THAT(Lines(download), ElementsAre(kOrder, kPay, kShip));
  EXPECT_EQ(download->size(), 1u) << "one export per ResourceSpans";
}

// Short ids have lost their leading zeros. A span's service is that of its process.
TEST(Recordings, OfJaeger) {
  const auto download = ReadTraces(Testdata("jaeger.json"));
  EXPECT_THAT(Lines(download),
              ElementsAre("payments: pay 5a01c3e7f9b2d487<5a01c3e7f9b2d486 kind 3 2000..30000 error",
                          "payments: ship 0001c3e7f9b2d488<5a01c3e7f9b2d487 kind 0 4000..20000", kOrder));
  EXPECT_EQ(download->size(), 2u) << "one export per process";
  const auto ship = Decode(download->front().batch).resource_spans(0).scope_spans(0).spans(1);
  ASSERT_EQ(ship.links_size(), 1) << "a reference into another trace";
  EXPECT_EQ(ship.links(0).trace_id(), std::string(8, '\0') + "\x7B\x1E\x48\x26\xA4\xC8\xE2\xF6");
}

TEST(Recordings, OfJaegerDoNotDependOnTheOrderOfKeys) {
  const auto bytes = [](const std::string& process) {
    const std::string spans = R"({"traceID":"1","spans":[{"spanID":"2","processID":"p"}],"processes":{"p":{)";
    return std::string(ParseTraces("t", spans + process + "}}}").value().front().batch.bytes());
  };
  const std::string name = R"("serviceName":"pay")";
  const std::string tags = R"("tags":[{"key":"host","type":"string","value":"a"}])";
  EXPECT_EQ(bytes(name + "," + tags), bytes(tags + "," + name));
}

TEST(Recordings, WithANulByteAreRejectedAsNotText) {
  const auto log = ParseTraces("app.log", std::string("started\0\n", 9));
  EXPECT_THAT(std::string(log.status().message()), testing::HasSubstr("control characters"));
}

// Each span is one export. The program's own output is mixed in between the spans.
TEST(Recordings, OfTheConsolesOfSdks) {
  for (const std::string language : {"cpp", "dotnet", "php", "python"}) {
    const auto console = ReadTraces(Testdata(language + ".log"));
    EXPECT_THAT(Lines(console), ElementsAre(kPay + " error", kOrder)) << language;
    EXPECT_EQ(console->size(), 2u) << language;
  }
  EXPECT_THAT(Lines(ReadTraces(Testdata("go.log"))), ElementsAre(kPay + "+1ns error", kOrder));
}

TEST(Recordings, OfTheJavaScriptSdksConsole) {
  const auto console = ReadTraces(Testdata("javascript.log"));
  EXPECT_THAT(Lines(console), ElementsAre(kPay + "+1ns error", kOrder));
  ASSERT_TRUE(console.ok());
  const auto pay = Decode(console->front().batch).resource_spans(0);
  EXPECT_EQ(pay.resource().attributes(1).value().array_value().values(1).string_value(), "it's");
  EXPECT_EQ(pay.scope_spans(0).spans(0).events(0).time_unix_nano(), kStart + 3'000'000);
}

}  // namespace
}  // namespace tracing::recordings_test
