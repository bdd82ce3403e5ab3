#include "protocols/collector/tiers/policy_list.h"

#include <algorithm>
#include <chrono>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"

namespace collector::inline shipped::tiers {
namespace {

class PolicyEvaluator {
 public:
  using Type = Policy::Type;

  PolicyEvaluator(PolicyList& state, std::span<const tracing::SpanRef> spans, std::uint64_t count, core::LocalTime now)
      : state_(state), spans_(spans), count_(count), now_(now) {}

  bool Matches(const Policy& policy) const { return Holds(policy) != policy.invert; }

 private:
  static constexpr std::uint64_t kBillion = 1'000'000'000;

  bool Holds(const Policy& policy) const {
    switch (policy.type) {
      case Type::kAnd:
      case Type::kDrop:
        return std::ranges::all_of(policy.parts, [&](const Policy& part) { return Matches(part); });
      case Type::kProbabilistic:
        return SaltedHash(policy.key) <= static_cast<unsigned __int128>(UINT64_MAX) * policy.share / kBillion;
      case Type::kAssumed:
        return core::FingerprintOf(std::pair(trace(), policy.condition)).high % kBillion < policy.share;
      case Type::kLatency:
        return HasLatency(policy);
      case Type::kSpanCount:
        return policy.Contains(static_cast<std::int64_t>(count_));
      case Type::kRateLimiting:
        return TakeTokens(count_, policy);
      case Type::kBytesLimiting:
        return TakeTokens(tracing::Join(spans_).encoded_size(), policy);
      case Type::kComposite:
        return FitsComposite(policy);
      default:
        return std::ranges::any_of(spans_, [&](const tracing::SpanRef& span) { return SpanMatches(span, policy); });
    }
  }

  static bool SpanMatches(const tracing::SpanRef& span, const Policy& policy) {
    if (policy.type == Type::kStatusCode) return (policy.status_codes >> span.details().status_code & 1) != 0;
    if (policy.type == Type::kTraceFlags) return (span.details().flags & 1) != 0;
    if (policy.type == Type::kTraceState) return HasTraceState(span.details().trace_state, policy);
    return ValueMatches(span.resource_attribute(policy.key), policy) ||
           ValueMatches(span.attribute(policy.key), policy);
  }
  static bool ValueMatches(const std::optional<tracing::AttributeValue>& value, const Policy& policy) {
    if (!value) return false;
    if (policy.type == Type::kStringAttribute) return IsListed(value->text, policy);
    return policy.Contains(policy.type == Type::kNumericAttribute ? value->number : std::int64_t{value->flag});
  }
  static bool IsListed(std::string_view text, const Policy& policy) {
    return !text.empty() && std::ranges::find(policy.values, text) != policy.values.end();
  }
  static bool HasTraceState(std::string_view header, const Policy& policy) {
    for (const auto listed : absl::StrSplit(absl::string_view(header.data(), header.size()), ',')) {
      const auto trimmed = absl::StripAsciiWhitespace(listed);
      const std::string_view member(trimmed.data(), trimmed.size());
      if (member.starts_with(policy.key) && member.find('=') == policy.key.size())
        return IsListed(member.substr(policy.key.size() + 1), policy);
    }
    return false;
  }

  // FNV-1a of the salt and the trace id (probabilistic.go).
  std::uint64_t SaltedHash(std::string_view salt) const {
    std::uint64_t hash = 0xCBF29CE484222325;
    const auto add = [&hash](std::uint8_t byte) { hash = (hash ^ byte) * 0x100000001B3; };
    for (const char byte : salt) add(static_cast<std::uint8_t>(byte));
    for (const std::uint64_t half : {trace().high, trace().low}) {
      for (int shift = 56; shift >= 0; shift -= 8) add(static_cast<std::uint8_t>(half >> shift));
    }
    return hash;
  }

  // The duration is tested after each span, so a trace above the upper bound may match too (latency.go).
  bool HasLatency(const Policy& policy) const {
    std::uint64_t start = 0, end = 0;
    return std::ranges::any_of(spans_, [&](const tracing::SpanRef& span) {
      start = start == 0 ? span.summary().start_nanos : std::min(start, span.summary().start_nanos);
      end = std::max(end, span.summary().end_nanos);
      return policy.Contains(static_cast<std::int64_t>(end - start) / 1'000'000);
    });
  }

  // The bucket counts billionths of a token, and is full at the start.
  bool TakeTokens(std::uint64_t tokens, const Policy& policy) const {
    PolicyList::Usage& bucket = state_.buckets[policy.number];
    const __int128 refilled = __int128{(now_ - bucket.since).count()} * policy.rate;
    bucket = {refilled < bucket.used ? bucket.used - static_cast<std::uint64_t>(refilled) : 0, now_};
    if (bucket.used + tokens * kBillion > policy.burst * kBillion) return false;
    bucket.used += tokens * kBillion;
    return true;
  }

  // The first part that matches decides, even if its allocation is used up (composite.go).
  bool FitsComposite(const Policy& policy) const {
    const auto part = std::ranges::find_if(policy.parts, [&](const Policy& each) { return Matches(each); });
    if (part == policy.parts.end()) return false;
    PolicyList::Usage& second = state_.seconds[part->number];
    const core::LocalTime began = now_ - now_.time_since_epoch() % std::chrono::seconds(1);
    if (second.since != began) second = {0, began};
    if (second.used + count_ > part->allocation) return false;
    second.used += count_;
    return true;
  }

  tracing::TraceId trace() const { return spans_.front().summary().trace; }

  PolicyList& state_;
  std::span<const tracing::SpanRef> spans_;
  std::uint64_t count_;
  core::LocalTime now_;
};

}  // namespace

// Later policies are evaluated after a match too, and use up their rates (processor.go, makeDecision).
std::optional<bool> PolicyList::Evaluate(std::span<const tracing::SpanRef> spans, std::uint64_t count,
                                         const TailSamplingConfig& config, core::LocalTime now) {
  const PolicyEvaluator evaluator(*this, spans, count, now);
  std::optional<bool> keep;
  for (const Policy& policy : config.policy_list) {
    if (!evaluator.Matches(policy)) continue;
    keep = policy.type != Policy::Type::kDrop;
    if (!*keep || config.sample_on_first_match) break;
  }
  return keep;
}

}  // namespace collector::inline shipped::tiers
