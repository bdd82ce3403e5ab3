// The model beside measurements of the OpenTelemetry Collector 0.156.0 (method: docs/development/collector.md).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <numeric>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "protocols/collector/tiers/hash_ring.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"

namespace real_collector_test {
namespace {

struct Load {
  int seconds;
  int exports_per_second;
  int traces_per_export;
  int child_after = 0;  // seconds; if not 0, the root has failed and a second span follows
  int padding = 0;

  int spans() const { return seconds * exports_per_second * traces_per_export * (child_after > 0 ? 2 : 1); }
};

tracing::TraceId TraceNumber(std::uint64_t number) { return {number * 0x9E3779B97F4A7C15, number}; }

void Write(const Load& load, const std::string& path) {
  const std::int64_t step = 1'000'000'000 / load.exports_per_second;
  const int exports = load.seconds * load.exports_per_second, delay = load.child_after * load.exports_per_second;
  std::string root = R"("spanId":"0000000000000001")";
  if (delay > 0) root += R"(,"status":{"code":2})";
  if (load.padding > 0)
    root += R"(,"attributes":[{"key":"a","value":{"stringValue":")" + std::string(load.padding, 'x') + "\"}}]";
  std::ofstream out(path);
  for (int tick = 0; tick < exports + delay; ++tick) {
    const std::int64_t end = 1'700'000'000'000'000'000 + (tick + 1) * step;
    std::vector<std::string> spans;
    const auto add = [&](int began, const std::string& fields) {
      for (int i = 1; began >= 0 && began < exports && i <= load.traces_per_export; ++i) {
        spans.push_back(absl::StrCat(R"({"traceId":")", tracing::ToHex(TraceNumber(began * load.traces_per_export + i)),
                                     R"(","name":"op","startTimeUnixNano":")", end - step, R"(","endTimeUnixNano":")",
                                     end, "\",", fields, "}"));
      }
    };
    if (delay > 0) add(tick - delay, R"("spanId":"0000000000000002","parentSpanId":"0000000000000001")");
    add(tick, root);
    out << R"({"resourceSpans":[{"scopeSpans":[{"spans":[)" << absl::StrJoin(spans, ",") << "]}]}]}\n";
  }
}

struct Case {
  const char* name;
  Load load;
  std::string tier;
  std::string faults;
  std::vector<int> real;  // spans that did not reach the backend, in each run
};
void PrintTo(const Case& tried, std::ostream* out) { *out << tried.name; }

std::string Kill(const char* target, const char* lasts) {
  return absl::StrCat("faults { kind: 'crash' at: '10.5s' lasts: '", lasts, "' targets: '", target,
                      "' params { key: 'keeps' value: 'all' } }");
}
std::string Down(const char* lasts) { return Kill("backend", lasts); }
std::string Stop(const char* target, const char* at, const char* lasts) {
  return absl::StrCat("faults { kind: 'shutdown' at: '", at, "' lasts: '", lasts, "' targets: '", target,
                      "' params { key: 'deadline' value: '5s' } }");
}
std::string Sampler(const char* wait, const std::string& fields = "", const char* policy = "type: 'always_sample'") {
  return absl::StrCat("tail_sampling { decision_wait: '", wait, "' ", fields, " policy { ", policy, " } }");
}
std::string Caches(int size) {
  return absl::StrCat("decision_cache { sampled_cache_size: ", size, " non_sampled_cache_size: ", size, " }");
}
std::string Queue(const char* fields) { return absl::StrCat("exporters { sending_queue { ", fields, " } }"); }
std::string Balancer(const std::string& fields, int members) {
  return absl::StrCat("exporters { type: 'load_balancing' ", fields, " } } tiers { name: 'g' nodes: ", members, " ");
}

std::vector<Case> Cases() {
  const Load steady{60, 1, 100}, light{60, 1, 10}, dense{20, 10, 10}, late{20, 10, 5, 8}, large{25, 1, 400, 0, 600};
  const std::string batch = " batch {} ", outage = Down("30s"), stop = Stop("tier:c", "26s", "8s");
  const auto errors = [&](const std::string& fields) {
    return Sampler("2s", fields, "type: 'status_code' status_codes: 'ERROR'") + batch;
  };
  const std::string inner_off =
      "protocol { otlp { sending_queue { enabled: false } retry_on_failure { enabled: false } } }";
  const std::string outer =
      "sending_queue {} retry_on_failure { enabled: true initial_interval: '1s' max_elapsed_time: '5s' } ";
  const std::string hosts =
      " resolver { type: 'static' hostnames: ['127.0.0.1:28867', '127.0.0.1:28868', '127.0.0.1:28869'] }";
  const std::string restart = Stop("tier:g/0", "10s", "10s");
  return {
      {"SamplerInAnOutage", steady, Sampler("5s"), outage, {3016, 3200, 3400, 3600, 3600, 4100}},
      {"GroupingInAnOutage", steady, "groupbytrace {}", outage, {3288, 3300, 3300, 3400, 3800, 4000}},
      {"SamplerAndBatchInAnOutage", steady, Sampler("5s") + batch, outage, {0}},
      {"SamplerAndQueueBatchInAnOutage", steady, Sampler("5s") + Queue("batch {}"), outage, {3700}},
      {"SamplerAndBlockingQueueInAnOutage", steady, Sampler("5s") + Queue("block_on_overflow: true"), outage, {0}},
      {"QueueOfItems", steady, batch + Queue("sizer: 'items' queue_size: 2000"), outage, {2500}},
      {"NoQueue", light, batch + Queue("enabled: false"), outage, {0}},
      {"NoRetries", light, batch + "exporters { retry_on_failure { enabled: false } }", Down("12s"), {140}},
      {"SmallQueue", light, batch + Queue("queue_size: 10"), outage, {330, 350, 360, 360, 360, 370, 390}},
      {"SmallQueueOverHttp",
       light,
       batch + "exporters { type: 'otlp_http' sending_queue { queue_size: 10 } }",
       outage,
       {210, 250}},
      {"LongOutage", {340, 2, 5}, batch, Down("220s"), {10, 45}},
      {"LongOutageOverHttp", {340, 2, 5}, batch + "exporters { type: 'otlp_http' }", Down("220s"), {0}},
      {"FlushAtAStop", {25, 1, 200}, Sampler("30s"), stop, {3601}},
      {"BurstAtATick", {5, 10, 200}, Sampler("5s"), "", {4372}},
      {"BatchAboveTheSizeLimit", large, Sampler("30s") + batch, stop, {8192}},
      {"BoundedBatch", large, Sampler("30s") + "batch { send_batch_size: 2048 send_batch_max_size: 2048 }", stop, {0}},
      {"SmallCache", late, errors(Caches(100)), "", {900}},
      {"LargeCache", late, errors(Caches(10000)), "", {0}},
      {"DecisionInMemory", late, errors(""), "", {0}},
      {"DecisionEvicted", late, errors("num_traces: 350"), "", {1000}},
      {"SpanIngest", late, errors("sampling_strategy: 'span-ingest'"), "", {0}},
      {"RoomFor400Traces", dense, Sampler("5s", "num_traces: 400") + batch, "", {1600}},
      {"RoomFor520Traces", dense, Sampler("5s", "num_traces: 520") + batch, "", {1190}},
      {"RoomFor620Traces", dense, Sampler("5s", "num_traces: 620") + batch, "", {0}},
      {"WaitAfterRoot",
       dense,
       Sampler("5s", "num_traces: 400 decision_wait_after_root_received: '2s'") + batch,
       "",
       {0}},
      {"BlockingSampler", dense, Sampler("5s", "num_traces: 400 block_on_overflow: true") + batch, "", {1600}},
      {"BlockingSamplerWithCaches",
       dense,
       Sampler("5s", "num_traces: 400 block_on_overflow: true " + Caches(100)) + batch,
       "",
       {0}},
      {"Probabilistic",
       dense,
       Sampler("5s", "", "type: 'probabilistic' sampling_percentage: '25'") + batch,
       "",
       {1510}},
      {"RateLimiting", dense, Sampler("5s", "", "type: 'rate_limiting' spans_per_second: 30") + batch, "", {1370}},
      {"NoPolicies", {5, 10, 10}, "tail_sampling { decision_wait: '1s' }" + batch, "", {500}},
      {"GroupingAtAStop", {25, 1, 20}, "groupbytrace { wait_duration: '10500ms' }", stop, {180}},
      {"RetriesAtAStop", {25, 1, 20}, "", outage + stop, {280}},
      {"PersistentQueueAndAKill",
       {10, 1, 20},
       Queue("storage: 'file_storage'"),
       Stop("backend", "4500ms", "10s") + Kill("tier:c", "2s"),
       {0}},
      {"PersistentQueueOfEachMember",
       {4, 5, 10},
       Balancer("protocol { otlp { sending_queue { storage: 'file_storage' } } }", 3),
       "",
       {200}},
      {"OneOfThreeReceiversIsDown",
       {150, 20, 1},
       "batch { send_batch_size: 1 } } tiers { name: 'g' nodes: 3",
       Stop("tier:g/0", "10s", "135s"),
       {0}},
      {"OuterLevelGivesUp", {30, 2, 20}, Balancer(outer + inner_off + hosts, 3), Kill("tier:g/0", "12s"), {137}},
      // Measured with another load of 2000 traces, which had several spans. Only the lost traces are compared.
      {"RestartOfASampler", {40, 5, 10}, Balancer("", 4) + Sampler("5s"), restart, {7, 40, 42}},
      {"RestartBehindBothLevels", {40, 5, 10}, Balancer(outer, 4) + Sampler("5s"), restart, {0, 33, 60}},
      {"RestartBehindTheOuterLevel",
       {40, 5, 10},
       Balancer("sending_queue {} retry_on_failure { enabled: true } " + inner_off, 4) + Sampler("5s"),
       restart,
       {0}},
  };
}

// The spans that reach the backend, for each seed.
std::vector<int> Stored(const Load& load, const std::string& tier, const std::string& faults, int seeds) {
  const harness::TemporaryFolder folder;
  Write(load, folder.Path("load.jsonl"));
  std::ofstream(folder.Path("case.txtpb"))
      << "cluster { exports { latency: '300us..700us' } } traces { source: 'load.jsonl' exporter { max_queue: 100000 } "
      << "tiers { name: 'c' like: 'collector' " << tier << " } } " << faults
      << " run { duration: '420s' settle: '120s' keep_going: true }";
  std::vector<int> stored;
  for (int seed = 1; seed <= seeds; ++seed) {
    const std::string out =
        harness::Faultline(absl::StrCat("run ", folder.Path("case.txtpb"), " --format json --seed ", seed)).out;
    const std::string key = R"("name":"backend","stored":")";
    const std::size_t at = out.find(key);
    EXPECT_NE(at, std::string::npos) << out;
    stored.push_back(at == std::string::npos ? -1 : std::stoi(out.substr(at + key.size())));
  }
  return stored;
}

int Mean(const std::vector<int>& values) {
  return std::reduce(values.begin(), values.end()) / static_cast<int>(values.size());
}

class RealCollector : public testing::TestWithParam<Case> {};

// Back-offs are random on both sides. So the means must agree, and each real run must be near some seed.
TEST_P(RealCollector, AgreesWithinFivePercentOfTheSpansSent) {
  const Case& tried = GetParam();
  const bool random = !tried.faults.empty() && tried.load.padding == 0 && tried.real.back() > 0;
  std::vector<int> missing = Stored(tried.load, tried.tier, tried.faults, random ? 12 : 1);
  for (int& spans : missing) spans = tried.load.spans() - spans;
  std::ranges::sort(missing);
  std::cout << tried.name << ": " << missing.front() << " to " << missing.back() << ", mean " << Mean(missing) << "\n";
  const int tolerance = tried.load.spans() / 20;
  EXPECT_NEAR(Mean(missing), Mean(tried.real), tolerance);
  EXPECT_EQ(missing.back() > 0, tried.real.back() > 0);
  for (const int real : tried.real)
    EXPECT_TRUE(std::ranges::any_of(missing, [&](int model) { return std::abs(model - real) <= tolerance; })) << real;
}
INSTANTIATE_TEST_SUITE_P(Measured, RealCollector, testing::ValuesIn(Cases()), testing::PrintToStringParamName());

TEST(RealLimiter, Admits55000SmallTracesIn64MiB) {
  // A permanent refusal keeps the application from trying again after the decisions.
  const std::string tier = "memory_limiter { limit_mib: 64 check_interval: '100ms' status: 500 } batch {} " +
                           Sampler("60s", "num_traces: 100000");
  EXPECT_NEAR(Stored({12, 10, 500}, tier, "", 1)[0], 55'000, 2'750);
}

TEST(RealRing, GivesEachMemberTheSameTraces) {
  const auto ring = collector::tiers::HashRing::Of(
      {{"127.0.0.1:28862", 0}, {"127.0.0.1:28863", 1}, {"127.0.0.1:28864", 2}, {"127.0.0.1:28865", 3}});
  std::array<int, 4> traces{};
  for (std::uint64_t number = 1; number <= 2000; ++number) ++traces.at(ring.MemberOfTrace(TraceNumber(number)));
  EXPECT_THAT(traces, testing::ElementsAre(447, 541, 541, 471));
}

}  // namespace
}  // namespace real_collector_test
