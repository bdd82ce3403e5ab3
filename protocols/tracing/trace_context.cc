#include "protocols/tracing/trace_context.h"

#include <algorithm>
#include <array>

#include "absl/container/inlined_vector.h"
#include "absl/strings/match.h"

namespace tracing::inline shipped {
namespace {

constexpr std::size_t kVersion00Length = 55;  // version-trace-parent-flags: 2+1+32+1+16+1+2
constexpr std::uint8_t kKnownFlags = kSampled | kRandomTraceId;

// Every character must be a lower-case hexadecimal digit.
[[gnu::always_inline]] inline std::optional<std::uint64_t> ParseHex(std::string_view digits) {
  // A table, since a branch between digits and letters cannot be predicted.
  static constexpr auto kValues = [] {
    std::array<std::uint8_t, 256> values{};
    values.fill(16);
    for (std::uint8_t digit = 0; digit < 16; ++digit) values[digit < 10 ? '0' + digit : 'a' + digit - 10] = digit;
    return values;
  }();
  std::uint64_t value = 0;
  std::uint8_t all = 0;
#pragma GCC unroll 16
  for (const char c : digits) {
    const std::uint8_t digit = kValues[static_cast<std::uint8_t>(c)];
    all |= digit;
    value = value << 4 | digit;
  }
  return all < 16 ? std::optional(value) : std::nullopt;
}

// RFC 9110 §5.5: whitespace around a header's value is not part of it.
std::string_view WithoutBlanksAround(std::string_view text) {
  while (text.starts_with(' ') || text.starts_with('\t')) text.remove_prefix(1);
  while (text.ends_with(' ') || text.ends_with('\t')) text.remove_suffix(1);
  return text;
}

// §3.2.4: version 00 ends after its flags; a higher version may continue after a "-".
bool LengthFitsVersion(std::string_view header, std::uint64_t version) {
  if (header.size() == kVersion00Length) return true;
  return version != 0 && header[kVersion00Length] == '-';
}

bool IsKeyStart(char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9'); }
bool IsKeyCharacter(char c) { return IsKeyStart(c) || c == '_' || c == '-' || c == '*' || c == '/' || c == '@'; }
bool IsValueCharacter(char c) { return c >= ' ' && c <= '~' && c != ',' && c != '='; }

// §3.3.1.3. Level 1's "tenant@vendor" is a special case.
bool IsKey(std::string_view key) {
  return !key.empty() && key.size() <= 256 && IsKeyStart(key.front()) &&
         std::all_of(key.begin(), key.end(), IsKeyCharacter);
}

// A leading space is part of the value. A trailing space is invalid, because it cannot be distinguished from padding.
bool IsValue(std::string_view value) {
  return !value.empty() && value.size() <= 256 && value.back() != ' ' &&
         std::all_of(value.begin(), value.end(), IsValueCharacter);
}

bool HasKey(const Tracestate& state, std::string_view key) {
  return std::any_of(state.begin(), state.end(), [key](const TracestateMember& member) { return member.key == key; });
}

// Returns false if the member is invalid or exceeds the limit. For a duplicate key it keeps the first value, which is
// the newer one because writers prepend (w3c/trace-context, test/test.py, test_tracestate_duplicated_keys).
bool ParseMember(std::string_view text, Tracestate& state) {
  const std::size_t equals = text.find('=');
  if (equals == text.npos) return false;
  const std::string_view key = text.substr(0, equals);
  const std::string_view value = text.substr(equals + 1);
  if (!IsKey(key) || !IsValue(value)) return false;
  if (HasKey(state, key)) return true;
  if (state.size() == kMaxTracestateMembers) return false;
  state.push_back({std::string(key), std::string(value)});
  return true;
}

std::size_t Length(const TracestateMember& member) { return member.key.size() + 1 + member.value.size(); }

std::size_t Length(const Tracestate& state) {
  std::size_t length = state.empty() ? 0 : state.size() - 1;
  for (const TracestateMember& member : state) length += Length(member);
  return length;
}

// Drops the rightmost member over 128 characters, or else the rightmost.
void DropOne(Tracestate& state) {
  const auto large =
      std::find_if(state.rbegin(), state.rend(), [](const TracestateMember& member) { return Length(member) > 128; });
  if (large == state.rend()) {
    state.pop_back();
  } else {
    state.erase(std::next(large).base());
  }
}

}  // namespace

std::optional<TraceContext> ParseTraceparent(std::string_view header) {
  header = WithoutBlanksAround(header);
  if (header.size() < kVersion00Length) return std::nullopt;
  if (header[2] != '-' || header[35] != '-' || header[52] != '-') return std::nullopt;
  const auto version = ParseHex(header.substr(0, 2));
  const auto trace_high = ParseHex(header.substr(3, 16));
  const auto trace_low = ParseHex(header.substr(19, 16));
  const auto parent = ParseHex(header.substr(36, 16));
  const auto flags = ParseHex(header.substr(53, 2));
  if (!version || !trace_high || !trace_low || !parent || !flags) return std::nullopt;
  if (*version == 0xFF || !LengthFitsVersion(header, *version)) return std::nullopt;

  TraceContext context{{*trace_high, *trace_low}, {*parent}, static_cast<std::uint8_t>(*flags & kKnownFlags)};
  if (!IsValid(context.trace) || !IsValid(context.parent)) return std::nullopt;
  return context;
}

std::string FormatTraceparent(const TraceContext& context) {
  std::string header;
  header.reserve(kVersion00Length);
  header += "00-";
  AppendHex(context.trace, header);
  header += '-';
  AppendHex(context.parent, header);
  header += "-0";
  header += static_cast<char>('0' + (context.flags & kKnownFlags));
  return header;
}

std::optional<Tracestate> ParseTracestate(std::span<const std::string_view> headers) {
  Tracestate state;
  for (std::string_view rest : headers) {
    while (!rest.empty()) {
      const std::size_t comma = std::min(rest.find(','), rest.size());
      const std::string_view member = WithoutBlanksAround(rest.substr(0, comma));
      rest.remove_prefix(std::min(comma + 1, rest.size()));
      if (!member.empty() && !ParseMember(member, state)) return std::nullopt;  // empty members are allowed
    }
  }
  return state;
}

bool SetTracestateMember(Tracestate& state, std::string_view key, std::string_view value) {
  if (!IsKey(key) || !IsValue(value)) return false;
  std::erase_if(state, [key](const TracestateMember& member) { return member.key == key; });
  if (state.size() == kMaxTracestateMembers) state.pop_back();
  state.insert(state.begin(), {std::string(key), std::string(value)});
  return true;
}

std::string FormatTracestate(const Tracestate& state, std::size_t limit) {
  if (Length(state) > limit) {
    Tracestate kept = state;
    while (Length(kept) > limit) DropOne(kept);
    return FormatTracestate(kept, limit);
  }
  std::string header;
  for (const TracestateMember& member : state) {
    if (!header.empty()) header += ',';
    header.append(member.key).append("=").append(member.value);
  }
  return header;
}

std::optional<PropagatedContext> Extract(std::span<const Header> carrier) {
  absl::InlinedVector<std::string_view, 2> parents, states;
  for (const Header& header : carrier) {
    if (absl::EqualsIgnoreCase(header.name, "traceparent")) parents.push_back(header.value);
    if (absl::EqualsIgnoreCase(header.name, "tracestate")) states.push_back(header.value);
  }
  return ExtractFrom(parents.size() == 1 ? parents.front() : std::string_view(), states);
}

std::optional<PropagatedContext> ExtractFrom(std::string_view traceparent, std::span<const std::string_view> states) {
  const std::optional<TraceContext> context = ParseTraceparent(traceparent);
  if (!context) return std::nullopt;
  return PropagatedContext{*context, ParseTracestate(states).value_or(Tracestate{})};
}

void Inject(const PropagatedContext& propagated, std::vector<Header>& carrier) {
  std::erase_if(carrier, [](const Header& header) {
    return absl::EqualsIgnoreCase(header.name, "traceparent") || absl::EqualsIgnoreCase(header.name, "tracestate");
  });
  carrier.push_back({"traceparent", FormatTraceparent(propagated.context)});
  const std::string state = FormatTracestate(propagated.state);
  if (!state.empty()) carrier.push_back({"tracestate", state});
}

}  // namespace tracing::inline shipped
