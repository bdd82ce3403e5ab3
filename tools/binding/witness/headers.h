// A second reader of W3C Trace Context headers, so that a mistake of the services' own does not hide itself. It knows
// only version 00, and the shape of a tracestate.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

#include "protocols/core/facts/witness_facts.h"

namespace tools::witness {

// Each member is key=value (§3.3.1).
inline bool IsTracestate(std::string_view list) {
  while (!list.empty()) {
    const std::string_view member = list.substr(0, list.find(','));
    if (std::ranges::count(member, '=') != 1 || member.front() == '=' || member.back() == '=') return false;
    list.remove_prefix(std::min(list.size(), member.size() + 1));
  }
  return true;
}

// "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01" (§3.2.2). The result refers to `tracestate`.
inline facts::WireContext ReadContext(std::string_view traceparent, std::string_view tracestate) {
  constexpr std::size_t kTrace = 3, kParent = 36, kFlags = 53, kEnd = 55, kWord = 16;
  static constexpr std::uint8_t kNoDigit = 16;
  static constexpr auto kDigits = [] {
    std::array<std::uint8_t, 256> digits{};
    digits.fill(kNoDigit);
    for (std::uint8_t digit = 0; digit < kNoDigit; ++digit)
      digits[static_cast<std::uint8_t>("0123456789abcdef"[digit])] = digit;
    return digits;
  }();
  if (traceparent.size() != kEnd || !traceparent.starts_with("00-")) return {};
  if (traceparent[kParent - 1] != '-' || traceparent[kFlags - 1] != '-') return {};
  unsigned all_digits = 0;
  const auto word_at = [&](std::size_t begin) __attribute__((always_inline)) {
    std::uint64_t word = 0;
    const std::size_t end = std::min(begin + kWord, std::size_t{kEnd});
#pragma GCC unroll 16
    for (std::size_t at = begin; at < end; ++at) {
      const std::uint8_t digit = kDigits[static_cast<std::uint8_t>(traceparent[at])];
      all_digits |= digit;
      word = word << 4 | digit;
    }
    return word;
  };
  const facts::WireContext context{{word_at(kTrace), word_at(kTrace + kWord)},
                                   word_at(kParent),
                                   static_cast<std::uint8_t>(word_at(kFlags)),
                                   IsTracestate(tracestate) ? tracestate : ""};
  return all_digits < kNoDigit && context.trace != facts::TraceId{} && context.parent != 0 ? context
                                                                                           : facts::WireContext{};
}

}  // namespace tools::witness
