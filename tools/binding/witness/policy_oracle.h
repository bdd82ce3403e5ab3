// PolicyOracle: a second evaluation of sampling policies (opentelemetry-collector-contrib,
// tailsamplingprocessor/internal/sampling). It reads spans that Protobuf has decoded, and keeps a summary of each
// trace.
//
// The size of a trace depends on how its spans are packed, so a limit on bytes may leave a result unknown.
#pragma once

#include <algorithm>
#include <bitset>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "protocols/core/check.h"
#include "tools/binding/witness/decoded_export.h"
#include "tools/binding/witness/receiver_states.h"

namespace tools::witness {

// Kleene's logic: "and" is the minimum, "or" the maximum.
enum class Truth : std::uint8_t { kNo, kUnknown, kYes };
inline Truth TruthOf(bool holds) { return holds ? Truth::kYes : Truth::kNo; }
inline Truth Not(Truth truth) { return truth == Truth::kUnknown ? truth : TruthOf(truth == Truth::kNo); }

// A summary of some spans of one trace, which answers every policy.
struct Gathered {
  static constexpr std::size_t kPolicies = 128;  // a condition with a higher number is unknown

  std::uint64_t spans{};
  std::uint64_t bytes{}, envelope_bytes{};
  std::uint64_t start{}, end{};
  std::bitset<kPolicies> matched{};  // by Policy::number
  bool failed{}, has_root{};
  bool is_unknown{};  // a span is forgotten, or has no start
};

class PolicyOracle {
 public:
  using Policy = tiers::Policy;
  using Type = Policy::Type;

  // The bounds of the amount that a limiter has let through, in billionths.
  struct Usage {
    __int128 least{}, most{};
    LocalTime since{};
  };
  using Limiters = core::Map<std::pair<std::uint32_t, Type>, Usage>;
  struct Question {
    facts::TraceId trace;
    const Gathered& spans;
    Limiters* limiters = nullptr;  // null: every limiter has room
    LocalTime now{};
  };
  struct Result {
    Truth keeps = Truth::kNo, drops = Truth::kNo;  // whether any policy of that kind matches
    [[nodiscard]] Truth wanted() const { return std::min(keeps, Not(drops)); }
  };

  explicit PolicyOracle(const tiers::Tier& tier) {
    if (tier.tail_sampling) config_ = *tier.tail_sampling;
    if (tier.assemble) config_.policies = tier.assemble->policies;
    reads_sizes_ = config_.maximum_trace_bytes > 0;
    for (const Policy& policy : config_.policy_list) Index(policy);
  }
  PolicyOracle(const PolicyOracle&) = delete;
  PolicyOracle& operator=(const PolicyOracle&) = delete;

  [[nodiscard]] bool reads_content() const { return config_.policies.errors || !of_content_.empty(); }
  [[nodiscard]] bool reads_sizes() const { return reads_sizes_; }
  [[nodiscard]] bool may_drop() const {
    return std::ranges::count(config_.policy_list, Type::kDrop, &Policy::type) > 0;
  }

  void ReadContent(const PlacedSpan& span, Gathered& into) const {
    into.failed = span.span->status().code() == otlp::Status::STATUS_CODE_ERROR;
    for (const Policy* policy : of_content_) into.matched[policy->number] = HasContent(span, *policy);
  }

  // The Collector tests the latency after each span (latency.go).
  void Add(const Gathered& span, Gathered& trace) const {
    trace = {trace.spans + 1,
             trace.bytes + span.bytes,
             trace.envelope_bytes + span.envelope_bytes,
             trace.spans == 0 ? span.start : std::min(trace.start, span.start),
             std::max(trace.end, span.end),
             trace.matched | span.matched,
             trace.failed || span.failed,
             trace.has_root || span.has_root,
             trace.is_unknown || span.is_unknown};
    const auto milliseconds = std::chrono::duration_cast<std::chrono::milliseconds>(LatencyOf(trace)).count();
    for (const Policy* policy : of_latency_) {
      if (IsWithin(milliseconds, *policy)) trace.matched.set(policy->number);
    }
  }

  [[nodiscard]] Result Evaluate(const Question& question) const {
    Result result;
    for (const Policy& policy : config_.policy_list) {
      const Truth reached = Not(std::max(result.drops, config_.sample_on_first_match ? result.keeps : Truth::kNo));
      Truth& any = policy.type == Type::kDrop ? result.drops : result.keeps;
      if (reached != Truth::kNo) any = std::max(any, Matches(policy, question, reached));
    }
    const tiers::Policies& brief = config_.policies;
    const bool by_id = core::FingerprintOf(question.trace).high % kBillion < brief.probability;
    const bool is_slow = brief.latency && LatencyOf(question.spans) >= *brief.latency;
    result.keeps =
        std::max({result.keeps, TruthOf(by_id), OfSpans(is_slow || (brief.errors && question.spans.failed), question)});
    return result;
  }

 private:
  static constexpr std::uint64_t kBillion = 1'000'000'000;

  void Index(const Policy& policy) {
    for (const Policy& part : policy.parts) Index(part);
    reads_sizes_ |= policy.type == Type::kBytesLimiting;
    if (policy.number >= Gathered::kPolicies) return;
    if (policy.type == Type::kLatency) of_latency_.push_back(&policy);
    if (policy.type >= Type::kStatusCode) of_content_.push_back(&policy);
  }

  static Duration LatencyOf(const Gathered& trace) {
    return Duration{static_cast<std::int64_t>(trace.end - trace.start)};
  }
  static bool IsWithin(std::int64_t value, const Policy& policy) { return value >= policy.min && value <= policy.max; }
  static Truth OfSpans(bool holds, const Question& question) {
    return question.spans.is_unknown ? Truth::kUnknown : TruthOf(holds);
  }
  static bool IsListed(const std::string& value, const Policy& policy) {
    return !value.empty() && std::ranges::count(policy.values, value) > 0;
  }

  // A value of another type reads as empty or zero (pdata, pcommon.Value).
  static bool HasAttribute(const google::protobuf::RepeatedPtrField<otlp::KeyValue>& attributes, const Policy& policy) {
    for (const otlp::KeyValue& attribute : attributes) {
      if (attribute.key() != policy.key) continue;
      const otlp::AnyValue& value = attribute.value();
      if (policy.type == Type::kStringAttribute) return IsListed(value.string_value(), policy);
      return IsWithin(policy.type == Type::kNumericAttribute ? value.int_value() : static_cast<int>(value.bool_value()),
                      policy);
    }
    return false;
  }

  static bool HasContent(const PlacedSpan& placed, const Policy& policy) {
    const otlp::Span& span = *placed.span;
    if (policy.type == Type::kStatusCode)
      return otlp::Status::StatusCode_IsValid(span.status().code()) &&
             (policy.status_codes & 1U << span.status().code()) != 0;
    if (policy.type == Type::kTraceFlags) return span.flags() % 2 == 1;
    if (policy.type != Type::kTraceState)
      return HasAttribute(placed.resource->resource().attributes(), policy) || HasAttribute(span.attributes(), policy);
    for (const auto member : absl::StrSplit(span.trace_state(), ',')) {
      const std::pair<std::string, std::string> pair =
          absl::StrSplit(absl::StripAsciiWhitespace(member), absl::MaxSplits('=', 1));
      if (pair.first == policy.key) return IsListed(pair.second, policy);
    }
    return false;
  }

  // FNV-1a of the salt and the id's bytes (probabilistic.go).
  static bool IsDrawn(const facts::TraceId& trace, const Policy& policy) {
    constexpr std::uint64_t kOffsetBasis = 14695981039346656037U, kPrime = 1099511628211;
    std::uint64_t hash = kOffsetBasis;
    for (const char byte : policy.key) hash = (hash ^ static_cast<std::uint8_t>(byte)) * kPrime;
    for (int byte = 15; byte >= 0; --byte)
      hash = (hash ^ ((byte >= 8 ? trace.high : trace.low) >> byte % 8 * 8 & 0xFF)) * kPrime;
    return __int128{hash} * kBillion <= __int128{UINT64_MAX} * policy.share;
  }

  // `reached`: whether the sampler evaluates this policy at all, and so uses up its rates.
  static Truth Matches(const Policy& policy, const Question& question, Truth reached) {
    const Truth holds = Holds(policy, question, reached);
    return policy.invert ? Not(holds) : holds;
  }

  static Truth Holds(const Policy& policy, const Question& question, Truth reached) {
    switch (policy.type) {
      case Type::kAnd:
      case Type::kDrop: {
        Truth all = Truth::kYes;
        for (const Policy& part : policy.parts) all = std::min(all, Matches(part, question, std::min(reached, all)));
        return all;
      }
      case Type::kComposite:
        return FitsComposite(policy, question, reached);
      case Type::kRateLimiting:
      case Type::kBytesLimiting:
        return FitsBucket(policy, question, reached);
      case Type::kProbabilistic:
        return TruthOf(IsDrawn(question.trace, policy));
      case Type::kAssumed:
        return TruthOf(core::FingerprintOf(std::pair(question.trace, policy.condition)).high % kBillion < policy.share);
      case Type::kSpanCount:
        return TruthOf(IsWithin(static_cast<std::int64_t>(question.spans.spans), policy));
      default:
        return policy.number < Gathered::kPolicies ? OfSpans(question.spans.matched[policy.number], question)
                                                   : Truth::kUnknown;
    }
  }

  static Truth Spend(const Usage& cost, __int128 room, Truth reached, Usage& usage) {
    if (usage.least + cost.least > room) return Truth::kNo;
    const Truth fits = usage.most + cost.most <= room ? Truth::kYes : Truth::kUnknown;
    if (reached != Truth::kNo) usage.most = std::min(usage.most + cost.most, room);
    if (std::min(reached, fits) == Truth::kYes) usage.least += cost.least;
    CHECK(usage.least <= usage.most);
    return fits;
  }

  static Truth FitsBucket(const Policy& policy, const Question& question, Truth reached) {
    if (question.limiters == nullptr) return Truth::kYes;
    Usage& usage = (*question.limiters)[{policy.number, policy.type}];
    const __int128 refill = __int128{(question.now - usage.since).count()} * policy.rate;
    usage = {std::max<__int128>(usage.least - refill, 0), std::max<__int128>(usage.most - refill, 0), question.now};
    const Gathered& trace = question.spans;
    Usage cost{trace.spans, trace.spans};
    if (policy.type == Type::kBytesLimiting)
      cost = {trace.bytes, trace.is_unknown ? UINT64_MAX : trace.bytes + trace.envelope_bytes};
    return Spend({cost.least * kBillion, cost.most * kBillion}, __int128{policy.burst} * kBillion, reached, usage);
  }

  // The first part that matches decides, within its allocation for the current second (composite.go).
  static Truth FitsComposite(const Policy& policy, const Question& question, Truth reached) {
    Truth none_yet = Truth::kYes, result = Truth::kNo;
    for (const Policy& part : policy.parts) {
      const Truth matches = Matches(part, question, std::min(reached, none_yet));
      Truth keeps = std::min(none_yet, matches);
      if (question.limiters != nullptr) {
        Usage& usage = (*question.limiters)[{part.number, Type::kComposite}];
        const LocalTime second = std::chrono::floor<std::chrono::seconds>(question.now);
        if (usage.since != second) usage = {0, 0, second};
        keeps = std::min(keeps, Spend({question.spans.spans, question.spans.spans}, part.allocation,
                                      std::min(reached, keeps), usage));
      }
      result = std::max(result, keeps);
      none_yet = std::min(none_yet, Not(matches));
    }
    return result;
  }

  tiers::TailSamplingConfig config_;
  std::vector<const Policy*> of_content_, of_latency_;  // in `config_`
  bool reads_sizes_ = false;
};

}  // namespace tools::witness
