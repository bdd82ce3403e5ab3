// The sentence with which the limits on availability report a miss.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

#include "protocols/core/params.h"
#include "protocols/core/text.h"
#include "protocols/core/types.h"

namespace invariants {

// "; the longest outage lasted 20s from 5s", or nothing if there was none.
inline std::string LongestOutageWords(core::Duration from, core::Duration length) {
  const auto rounded = [](core::Duration time) {
    return core::FormatDuration(std::chrono::round<std::chrono::milliseconds>(time));
  };
  return length == core::Duration{} ? "" : "; the longest outage lasted " + rounded(length) + " from " + rounded(from);
}

// " available for 33.3% of the fault phase, which is less than expect.availability demands"
inline std::string TooLittleTimeWords(std::uint32_t available_per_billion, std::string_view limit) {
  constexpr std::uint32_t kPerMille = 1'000'000;
  return core::Texts(" available for ", core::FormatPartsPerBillion(available_per_billion / kPerMille * kPerMille),
                     " of the fault phase, which is less than ", limit, " demands");
}

}  // namespace invariants
