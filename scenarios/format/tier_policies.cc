// Reads a sampler's `policy` blocks (opentelemetry-collector-contrib, tailsamplingprocessor/config.go, and
// getPolicyEvaluator in processor.go).
#include <array>
#include <string_view>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "protocols/core/fingerprint.h"
#include "scenarios/format/tier_block.h"

namespace scenarios {
namespace tier_policies {
namespace {

using collector::tiers::Policy;
using faultline::scenarios::Tier;
using Type = Policy::Type;

struct Kind {
  std::string_view name;
  Type type;
  std::string_view fields;
};
constexpr std::array<Kind, 17> kKinds{{
    {"always_sample", Type::kAnd, ""},
    {"and", Type::kAnd, "sub_policy"},
    {"boolean_attribute", Type::kBooleanAttribute, "key value invert_match matches"},
    {"bytes_limiting", Type::kBytesLimiting, "bytes_per_second burst_capacity"},
    {"composite", Type::kComposite, "max_total_spans_per_second sub_policy"},
    {"drop", Type::kDrop, "sub_policy"},
    {"latency", Type::kLatency, "threshold_ms upper_threshold_ms"},
    {"not", Type::kAnd, "sub_policy"},
    {"numeric_attribute", Type::kNumericAttribute, "key min_value max_value invert_match matches"},
    {"ottl_condition", Type::kAssumed, "matches"},
    {"probabilistic", Type::kProbabilistic, "sampling_percentage hash_salt"},
    {"rate_limiting", Type::kRateLimiting, "spans_per_second burst_capacity"},
    {"span_count", Type::kSpanCount, "min_spans max_spans"},
    {"status_code", Type::kStatusCode, "status_codes"},
    {"string_attribute", Type::kStringAttribute, "key values invert_match matches"},
    {"trace_flags", Type::kTraceFlags, "matches"},
    {"trace_state", Type::kTraceState, "key values matches"},
}};

const Kind* KindOf(const Tier::Policy& from, const TierBlock& block) {
  std::vector<std::string> names;
  for (const Kind& kind : kKinds) {
    if (kind.name == from.type()) return &kind;
    names.emplace_back(kind.name);
  }
  block.In("type").Problem(absl::StrCat("want one of ", absl::StrJoin(names, ", "), "; got \"", from.type(), "\""));
  return nullptr;
}

void RefuseOtherFields(const Tier::Policy& from, const Kind& kind, const Policy* parent, const TierBlock& block) {
  const bool allocated = parent != nullptr && parent->type == Type::kComposite;
  const std::string known = absl::StrCat(" name type ", std::string(kind.fields), allocated ? " percent " : " ");
  std::vector<const google::protobuf::FieldDescriptor*> fields;
  Tier::Policy::GetReflection()->ListFields(from, &fields);
  for (const auto* field : fields) {
    if (known.find(absl::StrCat(" ", field->name(), " ")) == std::string::npos)
      block.In(std::string(field->name())).Problem("this policy of type \"" + from.type() + "\" has no such setting");
  }
}

// The Collector takes a bound of 0 for no bound.
void ReadBound(const std::string& text, const TierBlock& field, std::int64_t& to) {
  std::int64_t bound = 0;
  if (!text.empty() && !absl::SimpleAtoi(text, &bound)) field.Problem("want a whole number, got \"" + text + "\"");
  if (bound != 0) to = bound;
}

void ReadRange(const Tier::Policy& from, const TierBlock& block, Policy& to) {
  if (to.type == Type::kBooleanAttribute) to.min = to.max = from.value() ? 1 : 0;
  if (to.type == Type::kSpanCount) to.min = from.min_spans();
  if (from.max_spans() > 0) to.max = from.max_spans();
  // Beside an upper bound, the lower one is exclusive (latency.go).
  if (to.type == Type::kLatency) to.min = std::int64_t{from.threshold_ms()} + (from.upper_threshold_ms() > 0 ? 1 : 0);
  if (from.upper_threshold_ms() > 0) to.max = from.upper_threshold_ms();
  ReadBound(from.min_value(), block.In("min_value"), to.min);
  ReadBound(from.max_value(), block.In("max_value"), to.max);
}

std::uint32_t BitOfStatus(const std::string& code) { return code == "UNSET" ? 1 : code == "OK" ? 2 : 4; }

void ReadCondition(const Tier::Policy& from, const TierBlock& block, Policy& to) {
  to.invert = from.invert_match() || from.type() == "not";
  to.key = from.key();
  to.values.assign(from.values().begin(), from.values().end());
  ReadRange(from, block, to);
  for (const std::string& code : from.status_codes()) {
    block.OneOf("status_codes", code.empty() ? " " : code, {"ERROR", "OK", "UNSET"});
    to.status_codes |= BitOfStatus(code);
  }
  if (to.type == Type::kStatusCode && to.status_codes == 0) block.In("status_codes").Problem("want at least one");
  to.rate = std::max(from.spans_per_second(), from.bytes_per_second());
  to.burst = from.burst_capacity() > 0 ? from.burst_capacity() : 2 * to.rate;
  if (to.type == Type::kProbabilistic) to.key = from.hash_salt().empty() ? "default-hash-seed" : from.hash_salt();
  if (const std::string& percent = from.sampling_percentage(); !percent.empty()) {
    block.reader.Read(block.In("sampling_percentage").path, percent.ends_with('%') ? percent : percent + "%",
                      core::ParsePartsPerBillion, to.share);
  }
  if (to.type == Type::kAssumed && from.matches().empty())
    block.In("matches").Problem("conditions are not evaluated: want the share of traces that match, such as \"10%\"");
  if (from.matches().empty()) return;
  block.reader.Read(block.In("matches").path, from.matches(), core::ParsePartsPerBillion, to.share);
  const auto condition = std::pair(std::pair(to.key, to.values), std::pair(to.min, to.max));
  to.condition = to.values.empty() && (to.key.empty() || to.type == Type::kStringAttribute)
                     ? to.number
                     : core::FingerprintOf(condition).low;
  to.type = Type::kAssumed;
}

// A part without an entry in `rate_allocation` gets nothing, and one with 0 % an equal share (composite_helper.go).
std::uint64_t AllocationOf(const Tier::Policy& part, const Tier::Policy& composite) {
  const std::uint64_t total = composite.max_total_spans_per_second();
  if (part.has_percent() && part.percent() == 0) return total / static_cast<std::uint64_t>(composite.sub_policy_size());
  return std::min(total, total * part.percent() / 100);
}

Policy Read(const Tier::Policy& from, const TierBlock& block, const Policy* parent, std::uint32_t& count) {
  constexpr std::uint32_t kMostPolicies = 1000;
  Policy to{.number = ++count};
  if (count == kMostPolicies + 1) block.Problem("want at most 1000 policies");
  const Kind* kind = count > kMostPolicies ? nullptr : KindOf(from, block);
  if (kind == nullptr) return to;
  to.type = kind->type;
  RefuseOtherFields(from, *kind, parent, block);
  if (parent != nullptr && (to.type == Type::kDrop || to.type == Type::kComposite))
    block.In("type").Problem("\"" + from.type() + "\" cannot be a sub_policy");
  if (from.type() == "not" && from.sub_policy_size() != 1) block.In("sub_policy").Problem("want exactly one");
  ReadCondition(from, block, to);
  for (int i = 0; i < from.sub_policy_size(); ++i) {
    to.parts.push_back(Read(from.sub_policy(i), block.In(FieldReader::Element("sub_policy", i)), &to, count));
    to.parts.back().allocation = AllocationOf(from.sub_policy(i), from);
  }
  return to;
}

}  // namespace
}  // namespace tier_policies

std::vector<collector::tiers::Policy> ReadPolicyList(const faultline::scenarios::Tier::TailSampling& from,
                                                     const TierBlock& block) {
  using collector::tiers::Policy;
  std::vector<Policy> list;
  std::uint32_t count = 0;
  list.reserve(static_cast<std::size_t>(from.policy_size()));
  for (int i = 0; i < from.policy_size(); ++i)
    list.push_back(tier_policies::Read(from.policy(i), block.In(FieldReader::Element("policy", i)), nullptr, count));
  std::stable_partition(list.begin(), list.end(),
                        [](const Policy& policy) { return policy.type == Policy::Type::kDrop; });
  if (const std::string& code = from.policies().status_code(); code == "OK" || code == "UNSET")
    list.push_back({.type = Policy::Type::kStatusCode, .status_codes = tier_policies::BitOfStatus(code)});
  return list;
}

}  // namespace scenarios
