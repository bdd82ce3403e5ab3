// The cost of reading third-party formats: histories of a million operations, and recorded traces of 256 MB. Each
// format is compared with the native one, which is JSON lines for histories and binary OTLP for traces.
//
// Items are operations or spans. `bytes_per_item` is the growth of the process's peak memory, not counting the input
// text.
#include <benchmark/benchmark.h>

#include <algorithm>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "protocols/core/check.h"
#include "protocols/tracing/otlp.h"
#include "tests/benchmarks/support/peak.h"
#include "tests/consistency/long_history.h"
#include "tools/inputs/histories/history_file.h"
#include "tools/inputs/traces/trace_content.h"
#include "tools/inputs/traces/trace_files.h"

namespace {

using benchmarks::Peak;
using consistency::Function;
using consistency::History;
using consistency::Operation;

constexpr std::uint32_t kOperations = 1'000'000;

// ---- Histories ----

struct Event {
  std::int64_t at;
  bool returns;
  const Operation* operation;
};

std::vector<Event> EventsOf(const History& history) {
  std::vector<Event> events;
  for (const Operation& o : history.operations) {
    events.push_back({o.called, false, &o});
    if (o.returned != consistency::kNever) events.push_back({o.returned, true, &o});
  }
  std::stable_sort(events.begin(), events.end(), [](const Event& a, const Event& b) {
    return std::pair(a.at, a.returns) < std::pair(b.at, b.returns);  // equal times overlap
  });
  return events;
}

// As jepsen.independent writes it, in EDN or JSON.
std::string Told(const History& history, bool json) {
  std::string text;
  std::size_t index = 0;
  for (const Event& event : EventsOf(history)) {
    const Operation& o = *event.operation;
    const bool reads = o.function == Function::kRead;
    const bool says = !reads || event.returns;
    std::string value = says ? history.values.Text(reads ? o.result : o.argument) : "null";
    if (!json && value == "null") value = "nil";
    const std::string type = event.returns ? "ok" : "invoke", f = reads ? "read" : "write";
    const std::string key = history.keys[o.key], process = std::to_string(o.process);
    const std::string time = std::to_string(event.at), place = std::to_string(index++);
    if (json) {
      absl::StrAppend(&text, R"({"type":")", type, R"(","f":")", f, R"(","value":[")", key, "\",", value,
                      R"(],"process":)", process, ",\"time\":", time, ",\"index\":", place, "}\n");
    } else {
      absl::StrAppend(&text, "{:type :", type, ", :f :", f, ", :value [\"", key, "\" ", value, "], :process ", process,
                      ", :time ", time, ", :index ", place, "}\n");
    }
  }
  return text;
}

void ReadHistory(benchmark::State& state, const std::function<std::string(const History&)>& write) {
  const std::string text = write(consistency::LinearizableHistory({.operations = kOperations}, 1));
  const Peak peak;
  for (auto _ : state) {
    const auto history = tools::ParseHistory(text, "h");
    CHECK(history.ok() && history->operations.size() == kOperations);
  }
  state.SetItemsProcessed(state.iterations() * kOperations);
  state.counters["bytes_per_item"] = peak.Grown() / kOperations;
}
BENCHMARK_CAPTURE(ReadHistory, own, tools::PrintHistory)->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(ReadHistory, edn, [](const History& history) {
  return Told(history, false);
})->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(ReadHistory, json, [](const History& history) {
  return Told(history, true);
})->Unit(benchmark::kMillisecond);

// ---- Traces ----

using Request = faultline::otlp::ExportTraceServiceRequest;

// An export of 512 spans, as a batch processor sends it.
Request Export() {
  Request request;
  auto& resource_spans = *request.add_resource_spans();
  auto& service = *resource_spans.mutable_resource()->add_attributes();
  service.set_key("service.name");
  service.mutable_value()->set_string_value("checkout");
  auto& spans = *resource_spans.add_scope_spans()->mutable_spans();
  for (char i = 0; i < 64; ++i) {
    for (char j = 0; j < 8; ++j) {
      auto& span = *spans.Add();
      span.set_trace_id(std::string(15, '\x5B') + i);
      span.set_span_id(std::string(6, '\x11') + i + j);
      span.set_name("GET /orders/{id}");
      span.set_kind(faultline::otlp::Span::SPAN_KIND_SERVER);
      span.set_start_time_unix_nano(1'772'352'000'000'000'000 + static_cast<std::uint64_t>(i) * 1'000'000);
      span.set_end_time_unix_nano(span.start_time_unix_nano() + 40'000'000);
      for (const char* key : {"http.request.method", "http.route", "server.address", "network.protocol.version"}) {
        auto& attribute = *span.add_attributes();
        attribute.set_key(key);
        attribute.mutable_value()->set_string_value("orders.example.org");
      }
    }
  }
  return request;
}

std::string Json(const Request& request) { return tracing::WriteJson(request) + "\n"; }

// With a length prefix.
std::string Binary(const Request& request) {
  const std::string bytes = request.SerializeAsString();
  std::string length;
  for (int shift = 24; shift >= 0; shift -= 8) length += static_cast<char>(bytes.size() >> shift);
  return length + bytes;
}

void ReadTraces(benchmark::State& state, std::string (*write)(const Request&)) {
  const Request request = Export();
  const std::string one = write(request);
  std::string text;
  text.reserve(tracing::kMaxTraceFileBytes);
  std::int64_t spans = 0;
  for (; text.size() + one.size() <= tracing::kMaxTraceFileBytes; spans += 512) text += one;
  const Peak peak;
  for (auto _ : state) {
    const auto traces = tracing::ParseTraces("t", text);
    CHECK(traces.ok() && static_cast<std::int64_t>(traces->size()) * 512 == spans);
  }
  state.SetItemsProcessed(state.iterations() * spans);
  state.SetBytesProcessed(state.iterations() * static_cast<std::int64_t>(text.size()));
  state.counters["bytes_per_item"] = peak.Grown() / static_cast<double>(spans);
}
BENCHMARK_CAPTURE(ReadTraces, own, Binary)->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(ReadTraces, json, Json)->Unit(benchmark::kMillisecond);

}  // namespace
