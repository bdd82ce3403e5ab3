#include "protocols/backend/ring/tokens.h"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/core/fingerprint.h"

namespace ring::inline shipped {

std::span<const Token> TokensOf(std::uint32_t members, std::uint32_t each) {
  thread_local std::pair<std::uint32_t, std::uint32_t> known;
  thread_local std::vector<Token> tokens;
  if (std::exchange(known, {members, each}) == std::pair(members, each)) return tokens;
  tokens.clear();
  for (std::uint32_t member = 0; member < members; ++member) {
    for (std::uint32_t number = 0; number < each; ++number)
      tokens.push_back(
          {static_cast<std::uint32_t>(core::FingerprintOf(std::pair(member, number)).high), core::NodeId{member}});
  }
  std::ranges::sort(tokens);
  return tokens;
}

std::uint32_t KeyOf(backend::TraceId trace) {
  constexpr std::uint32_t kOffsetBasis = 2'166'136'261, kPrime = 16'777'619;
  constexpr std::string_view kTenant = "single-tenant";
  std::uint32_t hash = kOffsetBasis;
  const auto add = [&hash](std::uint8_t byte) { hash = (hash * kPrime) ^ byte; };
  for (const char letter : kTenant) add(static_cast<std::uint8_t>(letter));
  for (const std::uint64_t half : {trace.high, trace.low}) {
    for (int shift = 56; shift >= 0; shift -= 8) add(static_cast<std::uint8_t>(half >> shift));
  }
  return hash;
}

std::size_t FirstAfter(std::uint32_t key, std::span<const Token> tokens) {
  return static_cast<std::size_t>(std::ranges::upper_bound(tokens, key, {}, &Token::place) - tokens.begin()) %
         tokens.size();
}

}  // namespace ring::inline shipped
