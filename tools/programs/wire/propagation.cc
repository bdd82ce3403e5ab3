#include "tools/programs/wire/propagation.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <string_view>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"

namespace tools::programs::wire {
namespace propagation {
namespace {

using tracing::TraceContext;

constexpr std::size_t kDigitsOfWord = 16;
constexpr int kHexadecimal = 16;

// An empty text is 0.
std::optional<std::uint64_t> WordIn(std::string_view digits) {
  if (digits.size() > kDigitsOfWord || !std::ranges::all_of(digits, absl::ascii_isxdigit)) return std::nullopt;
  std::uint64_t word = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), word, kHexadecimal);
  return word;
}

// A short id has zeros on its left, and an id of 0 is invalid.
std::optional<TraceContext> FromDigits(std::string_view trace, std::string_view span, bool is_sampled) {
  const std::size_t middle = trace.size() - std::min(trace.size(), kDigitsOfWord);
  const std::optional<std::uint64_t> high = WordIn(trace.substr(0, middle)), low = WordIn(trace.substr(middle)),
                                     parent = WordIn(span);
  if (!high || !low || !parent || (*high | *low) == 0 || *parent == 0) return std::nullopt;
  return TraceContext{{*high, *low}, {*parent}, is_sampled ? tracing::kSampled : std::uint8_t{0}};
}

// B3 Propagation, "Single Header": {TraceId}-{SpanId}-{SamplingState}-{ParentSpanId}. The last two are optional.
std::optional<TraceContext> OfB3(const http::Message& request) {
  std::vector<std::string> parts = absl::StrSplit(std::string(request.Field("b3")), '-');
  parts.resize(3);
  return FromDigits(parts[0], parts[1], parts[2] == "1" || parts[2] == "d");
}

// "Multiple Headers". The flag 1 asks for debugging, which implies sampling.
std::optional<TraceContext> OfB3Multi(const http::Message& request) {
  const bool is_sampled =
      request.Lists("x-b3-sampled", "1") || request.Lists("x-b3-sampled", "true") || request.Lists("x-b3-flags", "1");
  return FromDigits(request.Field("x-b3-traceid"), request.Field("x-b3-spanid"), is_sampled);
}

// Jaeger's "Propagation Format": {trace-id}:{span-id}:{parent-span-id}:{flags}. Some clients encode it as in a URL.
std::optional<TraceContext> OfJaeger(const http::Message& request) {
  constexpr std::size_t kParts = 4;
  const std::string value =
      absl::StrReplaceAll(std::string(request.Field("uber-trace-id")), {{"%3A", ":"}, {"%3a", ":"}});
  const std::vector<std::string> parts = absl::StrSplit(value, ':');
  const std::optional<std::uint64_t> flags = parts.size() == kParts ? WordIn(parts.back()) : std::nullopt;
  return flags ? FromDigits(parts[0], parts[1], (*flags & 1) != 0) : std::nullopt;
}

std::optional<TraceContext> OfW3c(const http::Message& request) {
  return tracing::ParseTraceparent(request.Field("traceparent"));
}

}  // namespace
}  // namespace propagation

std::optional<tracing::TraceContext> Propagation::ContextOf(const http::Message& request, std::uint32_t from,
                                                            std::uint32_t to) {
  using tracing::TraceContext;
  std::vector<TraceContext> contexts;
  for (const auto read : {propagation::OfW3c, propagation::OfB3, propagation::OfB3Multi, propagation::OfJaeger}) {
    if (const std::optional<TraceContext> context = read(request)) contexts.push_back(*context);
  }
  if (contexts.empty()) return std::nullopt;
  const auto key = [](std::uint32_t node, const TraceContext& one) {
    return std::tuple(node, one.trace.high, one.trace.low, one.parent.value);
  };
  const TraceContext chosen = *std::ranges::min_element(contexts, {}, [&](const TraceContext& one) {
    const auto known = received_.find(key(from, one));
    return known == received_.end() ? Age::kWritten : known->second;
  });
  for (const TraceContext& one : contexts) received_[key(to, one)] = Age::kStale;
  received_[key(to, chosen)] = Age::kForwarded;
  return chosen;
}

std::string ForeignContextHeader(const http::Message& request) {
  constexpr std::array kNames{"x-amzn-trace-id", "ot-tracer-spanid", "x-datadog-trace-id", "x-cloud-trace-context",
                              "grpc-trace-bin",  "x-instana-t",      "sentry-trace",       "sw8"};
  for (const char* const name : kNames) {
    if (request.fields.contains(name)) return name;
  }
  return "";
}

}  // namespace tools::programs::wire
