// The date of a recording, against which single timestamps are implausible.
//
// A timestamp in the wrong unit lies in 1970, or centuries ahead. So the date is the median of the starts in the years
// 2000 to 2099, even if those are a minority. Without such starts, it is the median of all: simulated time begins at 0.
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <vector>

#include "protocols/tracing/span.h"

namespace tracing::inline shipped {

class RecordingDate {
 public:
  // Each of the `exports` has a `batch`.
  template <class Export>
  explicit RecordingDate(std::span<const Export> exports) {
    std::vector<std::uint64_t> starts;
    for (const Export& each : exports) {
      for (const SpanSummary& span : each.batch.spans()) {
        if (span.start_nanos != 0) starts.push_back(span.start_nanos);
      }
    }
    if (starts.empty()) return;
    wrong_unit_ = std::all_of(starts.begin(), starts.end(), [](std::uint64_t start) {
      return IsModern(start, 1'000) || IsModern(start, 1'000'000) || start >= kLatest;
    });
    auto end = std::partition(starts.begin(), starts.end(), [](std::uint64_t start) { return IsModern(start, 1); });
    if (end == starts.begin()) end = starts.end();
    const auto median = starts.begin() + (end - starts.begin() - 1) / 2;
    std::nth_element(starts.begin(), median, end);
    nanos_ = *median;
  }

  // Whether the time is more than ten years from the date.
  bool IsFar(std::uint64_t nanos) const { return std::max(nanos, nanos_) - std::min(nanos, nanos_) > 10 * kYear; }
  // Whether every start is a date in milliseconds or microseconds, or is later than 2099.
  bool wrong_unit() const { return wrong_unit_; }

 private:
  static constexpr std::uint64_t kYear = 31'557'600'000'000'000;
  static constexpr std::uint64_t kEarliest = 30 * kYear, kLatest = 130 * kYear;

  static bool IsModern(std::uint64_t time, std::uint64_t unit) {
    return time >= kEarliest / unit && time < kLatest / unit;
  }

  std::uint64_t nanos_ = 0;
  bool wrong_unit_ = false;
};

}  // namespace tracing::inline shipped
