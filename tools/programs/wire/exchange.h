// The result of reading a connection from outside: requests, each with an answer or without.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "tools/programs/wire/http.h"

namespace tools::programs::wire {

// Longer bodies are cut. That of a request may be an export, which is needed whole.
inline constexpr std::size_t kLongestRequest = std::size_t{32} << 20;
inline constexpr std::size_t kLongestAnswer = std::size_t{64} << 10;
inline constexpr std::size_t kMostOpenExchanges = 4096;  // of one connection

struct Sighting {
  // A server may act on a header before it reads the body. So kHeader precedes a kRequest whose body comes later.
  enum class Kind : std::uint8_t { kHeader, kRequest, kAnswer, kReset };
  Kind kind{};
  std::uint64_t exchange = 0;  // unique in its connection; its request comes first
  http::Message message{};
};
using Sightings = std::vector<Sighting>;

inline Sighting HeaderOf(std::uint64_t exchange, const http::Message& request) {
  return {Sighting::Kind::kHeader,
          exchange,
          {.method = request.method, .target = request.target, .fields = request.fields}};
}

}  // namespace tools::programs::wire
