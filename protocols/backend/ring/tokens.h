// Tokens: the members' places on a ring of 32 bits. A trace belongs to the members whose tokens follow its key.
//
// Real members draw their tokens and gossip them. Here they are a hash of the member's number, so all know them.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <span>

#include "protocols/backend/backend.h"

namespace ring::inline shipped {

struct Token {
  std::uint32_t place{};
  core::NodeId member{};
  auto operator<=>(const Token&) const = default;
};

// In ascending order. The result is valid until the thread's next call.
std::span<const Token> TokensOf(std::uint32_t members, std::uint32_t each);
// FNV-1 of the tenant and the trace's id, as in Tempo's util.TokenFor.
std::uint32_t KeyOf(backend::TraceId trace);
// The position of the first token above the key, or 0 if there is none.
std::size_t FirstAfter(std::uint32_t key, std::span<const Token> tokens);

}  // namespace ring::inline shipped
