#include "scenarios/swarm/swarm_tier_policies.h"

#include <array>
#include <cstdint>
#include <string>

namespace scenarios {
namespace swarm_tier_policies {
namespace {

using faultline::scenarios::Tier;
using DrawCondition = void (*)(Stream&, Tier::Policy&);

void DrawById(Stream& draw, Tier::Policy& policy) {
  if (draw.Chance(30)) {
    policy.set_type("ottl_condition");
    return policy.set_matches("50%");
  }
  policy.set_type("probabilistic");
  policy.set_sampling_percentage("50");
  policy.set_hash_salt(std::to_string(draw(100)));
}

void DrawByContent(Stream& draw, Tier::Policy& policy) {
  const std::string type = draw.OneOf(
      std::array{"latency", "span_count", "status_code", "string_attribute", "rate_limiting", "bytes_limiting"});
  const auto amount = static_cast<std::uint32_t>(draw.Magnitude(2, 50));
  policy.set_type(type);
  if (type == "latency") policy.set_threshold_ms(amount);
  if (type == "latency" && draw.Chance(30)) policy.set_upper_threshold_ms(4 * amount);
  if (type == "span_count") policy.set_min_spans(2 + amount / 20);
  if (type == "span_count" && draw.Chance(30)) policy.set_max_spans(policy.min_spans() + amount % 3);
  if (type == "status_code") policy.add_status_codes("ERROR");
  if (type == "rate_limiting") policy.set_spans_per_second(amount);
  if (type == "bytes_limiting") policy.set_bytes_per_second(100 * amount);
  if (type.ends_with("_limiting") && draw.Chance(30))
    policy.set_burst_capacity(3 * (policy.spans_per_second() + policy.bytes_per_second()));
  if (type != "string_attribute") return;
  policy.set_key("service.name");
  policy.add_values("service-1");
  policy.set_invert_match(draw.Chance(50));
}

// The bounds are values that spans have (protocols/tracing/span_details.cc).
void DrawByDetail(Stream& draw, Tier::Policy& policy) {
  struct Condition {
    std::string_view type, key, value;
  };
  const auto [type, key, value] = draw.OneOf(std::array<Condition, 6>{{{"numeric_attribute", "items", ""},
                                                                       {"boolean_attribute", "cached", ""},
                                                                       {"string_attribute", "route", "/cart"},
                                                                       {"trace_state", "hop0", "0"},
                                                                       {"status_code", "", ""},
                                                                       {"trace_flags", "", ""}}});
  policy.set_type(std::string(type));
  policy.set_key(std::string(key));
  if (!value.empty()) policy.add_values(std::string(value));
  if (type.ends_with("_attribute")) policy.set_invert_match(draw.Chance(25));
  if (type == "status_code") policy.add_status_codes(draw.Chance(50) ? "OK" : "UNSET");
  if (type == "boolean_attribute") policy.set_value(draw.Chance(50));
  if (type != "numeric_attribute") return;
  const std::uint64_t bound = 1 + draw(90);
  if (draw.Chance(70)) policy.set_min_value(std::to_string(bound));
  if (draw.Chance(40) || policy.min_value().empty()) policy.set_max_value(std::to_string(bound + 10));
}

Tier::Policy& Add(const char* type, Tier::TailSampling& sampling) {
  Tier::Policy& policy = *sampling.add_policy();
  policy.set_type(type);
  return policy;
}

void DrawList(Stream& draw, DrawCondition condition, Tier::TailSampling& sampling) {
  condition(draw, draw.Chance(20) ? *Add("not", sampling).add_sub_policy() : *sampling.add_policy());
  if (draw.Chance(25)) {
    constexpr std::uint32_t kNoLimit = 1'000'000;
    Tier::Policy& both = Add(draw.Chance(50) ? "and" : "composite", sampling);
    if (both.type() == "composite") both.set_max_total_spans_per_second(kNoLimit);
    Tier::Policy& first = *both.add_sub_policy();
    if (draw.Chance(40)) first.set_type("not");
    condition(draw, first.type().empty() ? first : *first.add_sub_policy());
    DrawById(draw, *both.add_sub_policy());
    for (Tier::Policy& part : *both.mutable_sub_policy()) {
      if (both.type() == "composite") part.set_percent(50);
    }
  }
  if (draw.Chance(25)) condition(draw, *Add("drop", sampling).add_sub_policy());
  if (sampling.policy_size() > 1) sampling.set_sample_on_first_match(draw.Chance(30));
}

}  // namespace
}  // namespace swarm_tier_policies

void DrawPoliciesById(Stream& draw, faultline::scenarios::Tier::TailSampling& sampling) {
  if (draw.Chance(50)) return swarm_tier_policies::DrawList(draw, swarm_tier_policies::DrawById, sampling);
  sampling.mutable_policies()->set_probabilistic("50%");
}

void DrawPoliciesByDetail(Stream& draw, faultline::scenarios::Tier::TailSampling& sampling) {
  swarm_tier_policies::DrawList(draw, swarm_tier_policies::DrawByDetail, sampling);
}

void DrawPoliciesByContent(Stream& draw, faultline::scenarios::Tier::TailSampling& sampling) {
  swarm_tier_policies::DrawList(draw, swarm_tier_policies::DrawByContent, sampling);
  if (!draw.Chance(15)) return;
  auto& composite = swarm_tier_policies::Add("composite", sampling);
  composite.set_max_total_spans_per_second(10);
  auto& part = *composite.add_sub_policy();
  part.set_percent(50);
  swarm_tier_policies::DrawByContent(draw, part);
}

}  // namespace scenarios
