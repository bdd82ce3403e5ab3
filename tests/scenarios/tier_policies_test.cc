// A sampler's `policy` blocks, from their text to the decision about one trace.
#include <gtest/gtest.h>

#include <string>

#include "protocols/collector/tiers/policy_list.h"
#include "protocols/tracing/otlp.h"
#include "scenarios/format/load.h"

namespace scenarios::tier_policies_test {
namespace {

using namespace std::chrono_literals;

absl::StatusOr<LoadedScenario> WithPolicy(const std::string& policy) {
  return ParseScenario(
      "cluster { protocol: 'raft' } traces { generated { services: 2 } tiers { name: 'a' tail_sampling { policy {" +
          policy + "} } } }",
      {.name = "x", .file = "x.txtpb", .folder = ""});
}

// Two spans of the service "shop". The trace lasts 50 ms.
tracing::Batch Trace(char id) {
  faultline::otlp::ExportTraceServiceRequest request;
  const auto attribute = [](auto& owner, const char* key) {
    auto& pair = *owner.add_attributes();
    pair.set_key(key);
    return pair.mutable_value();
  };
  auto& resource = *request.add_resource_spans();
  attribute(*resource.mutable_resource(), "service.name")->set_string_value("shop");
  auto& scope = *resource.add_scope_spans();
  for (const char number : {'1', '2'}) {
    auto& span = *scope.add_spans();
    span.set_trace_id(std::string(16, id));
    span.set_span_id(std::string(8, number));
    span.set_start_time_unix_nano(1'000'000);
    span.set_end_time_unix_nano(51'000'000);
  }
  auto& last = *scope.mutable_spans(1);
  last.set_trace_state("a=1, tier=gold");
  last.set_flags(1);
  last.mutable_status()->set_code(faultline::otlp::Status::STATUS_CODE_OK);
  attribute(last, "status")->set_int_value(503);
  attribute(last, "debug")->set_bool_value(true);
  return tracing::Batch::FromRequest(request).value();
}

// Of 100 traces, ten in each second.
int Kept(const std::string& policy) {
  const LoadedScenario loaded = WithPolicy(policy).value();
  collector::tiers::PolicyList policies;
  int kept = 0;
  for (char trace = 0; trace < 100; ++trace) {
    const core::LocalTime now{trace / 10 * 1s};
    kept += policies.Evaluate(tracing::Split(Trace(trace)), 2, *loaded.traces->topology->tiers[0].tail_sampling, now) ==
            true;
  }
  return kept;
}

TEST(TierPolicies, TheseKeepTheTrace) {
  for (const char* policy : {
           "type: 'always_sample'",
           "type: 'latency' threshold_ms: 50",
           "type: 'latency' threshold_ms: 49 upper_threshold_ms: 50",
           "type: 'status_code' status_codes: ['ERROR', 'UNSET']",
           "type: 'string_attribute' key: 'service.name' values: ['cart', 'shop']",
           "type: 'string_attribute' key: 'route' values: '/health' invert_match: true",
           "type: 'numeric_attribute' key: 'status' min_value: '500'",
           "type: 'boolean_attribute' key: 'debug' value: true",
           "type: 'trace_state' key: 'tier' values: 'gold'",
           "type: 'trace_flags'",
           "type: 'span_count' min_spans: 2 max_spans: 2",
           "type: 'probabilistic' sampling_percentage: '100'",
           "type: 'not' sub_policy { type: 'span_count' min_spans: 3 }",
       }) {
    EXPECT_EQ(Kept(policy), 100) << policy;
  }
}

TEST(TierPolicies, TheseDoNot) {
  for (const char* policy : {
           "type: 'latency' threshold_ms: 50 upper_threshold_ms: 60",
           "type: 'status_code' status_codes: 'ERROR'",
           "type: 'string_attribute' key: 'status' values: '503'",
           "type: 'string_attribute' key: 'service.name' values: 'shop' invert_match: true",
           "type: 'numeric_attribute' key: 'status' min_value: '-1' max_value: '499'",
           "type: 'boolean_attribute' key: 'debug'",
           "type: 'trace_state' key: 'tie' values: 'gold'",
           "type: 'probabilistic'",
           "type: 'bytes_limiting' bytes_per_second: 50",
           "type: 'and' sub_policy { type: 'trace_flags' } sub_policy { type: 'span_count' min_spans: 3 }",
           "type: 'always_sample' } policy { type: 'drop' sub_policy { type: 'trace_flags' }",
           "type: 'composite' max_total_spans_per_second: 100 sub_policy { type: 'always_sample' }",
       }) {
    EXPECT_EQ(Kept(policy), 0) << policy;
  }
}

TEST(TierPolicies, RatesAndSharesKeepSome) {
  EXPECT_EQ(Kept("type: 'rate_limiting' spans_per_second: 4"), 4 + 9 * 2);
  EXPECT_EQ(Kept("type: 'composite' max_total_spans_per_second: 12 sub_policy { type: 'always_sample' percent: 50 }"),
            30);
  EXPECT_NEAR(Kept("type: 'ottl_condition' matches: '30%'"), 30, 14);
  const std::string assumed = "type: 'string_attribute' key: 'env' values: 'test' matches: '30%'";
  EXPECT_EQ(Kept(assumed + "} policy {" + assumed + " invert_match: true"), 100);
}

TEST(TierPolicies, AMistakeIsRefused) {
  for (const char* policy : {"type: 'slow'", "type: 'latency' key: 'x'", "type: 'not'", "type: 'ottl_condition'",
                             "type: 'status_code'", "type: 'probabilistic' sampling_percentage: 'half'",
                             "type: 'and' sub_policy { type: 'drop' }", "type: 'always_sample' percent: 5"}) {
    EXPECT_FALSE(WithPolicy(policy).ok()) << policy;
  }
}

}  // namespace
}  // namespace scenarios::tier_policies_test
