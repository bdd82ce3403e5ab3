// The words with which the limits on availability and on delays report a miss.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

#include "protocols/core/params.h"
#include "protocols/core/text.h"
#include "protocols/core/types.h"

namespace invariants {

// "19.979 s"
inline std::string SecondsWords(core::Duration time) {
  constexpr std::int64_t kThousand = 1000;
  const std::int64_t milliseconds = std::chrono::round<std::chrono::milliseconds>(time).count();
  return core::Texts(milliseconds / kThousand, ".", std::to_string(kThousand + (milliseconds % kThousand)).substr(1),
                     " s");
}

// "; the longest outage lasted 19.979 s from 5.021 s", or nothing if there was none.
inline std::string LongestOutageWords(core::Duration from, core::Duration length) {
  if (length == core::Duration{}) return "";
  return "; the longest outage lasted " + SecondsWords(length) + " from " + SecondsWords(from);
}

// " available for 33.3% of the fault phase, which is less than expect.availability demands"
inline std::string TooLittleTimeWords(std::uint32_t available_per_billion, std::string_view limit) {
  constexpr std::uint32_t kPerMille = 1'000'000;
  return core::Texts(" available for ", core::FormatPartsPerBillion(available_per_billion / kPerMille * kPerMille),
                     " of the fault phase, which is less than ", limit, " demands");
}

}  // namespace invariants
