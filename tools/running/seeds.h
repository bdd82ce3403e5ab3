// Seeds: a range as typed on the command line, such as "1..100". Both ends are included.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "protocols/core/params.h"

namespace tools {

struct SeedRange {
  std::uint64_t first = 0;
  std::uint64_t last = 0;
  bool operator==(const SeedRange&) const = default;

  bool single() const { return first == last; }
};

// The default sample of a margin or a comparison. Twenty runs show a failure that one run in seven has, with a
// probability of 95 %.
inline SeedRange SampleFrom(std::uint64_t seed) {
  constexpr std::uint64_t kMore = 19;
  const std::uint64_t first = std::min(seed, UINT64_MAX - kMore);
  return {first, first + kMore};
}

inline absl::StatusOr<SeedRange> ParseSeedRange(std::string_view text) {
  const std::size_t dots = text.find("..");
  const absl::StatusOr<std::uint64_t> first = core::ParseCount(text.substr(0, dots));
  // A bare "100" is ambiguous: a hundred seeds, or seed 100.
  if (dots == std::string_view::npos && first.ok() && *first > 0) {
    const std::string number(text);
    return absl::InvalidArgumentError("want A..B, got \"" + number + "\": type 1.." + number + " for " + number +
                                      " seeds, or " + number + ".." + number + " for that one");
  }
  const auto last = core::ParseCount(dots == std::string_view::npos ? "" : text.substr(dots + 2));
  if (!first.ok() || !last.ok())
    return absl::InvalidArgumentError("want A..B of whole numbers, such as 1..100, got \"" + std::string(text) + "\"");
  if (*last < *first)
    return absl::InvalidArgumentError("want the smaller seed first, got \"" + std::string(text) + "\"");
  return SeedRange{*first, *last};
}

}  // namespace tools
