// Words: helpers that build the sentences of explanations.
#pragma once

#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "invariants/consistency/history.h"
#include "protocols/core/text.h"

namespace consistency {

template <class... Pieces>
std::string Words(const Pieces&... pieces) {
  std::string text;
  (core::AppendText(text, pieces), ...);
  return text;
}

inline absl::Status Refused(std::uint32_t line, std::string_view field, const std::string& problem) {
  return absl::InvalidArgumentError(Words("line ", line, ": ", field, ": ", problem));
}

// The caveat is needed because a store may correctly return a value that it held before the history began.
inline constexpr std::string_view kNobodyWrote =
    ", but nobody wrote that, unless it was there before the first operation";

// "read x gave 1 (line 7)"
inline std::string Name(const History& history, const Operation& operation) {
  return Words(Text(history, operation), " (line ", operation.line, ")");
}

}  // namespace consistency
