#include "tools/views/incident_report.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "protocols/core/types.h"
#include "tools/support/number_text.h"

namespace tools {
namespace {

struct IncidentFigure {
  std::string_view label, key;
  bool applies = false;
  std::uint64_t value = 0;
  std::string (*text)(std::uint64_t) = Grouped;
};

// Rounded down, so that 100 % means all.
std::string MillionthsText(std::uint64_t millionths) {
  const std::uint64_t thousandths = millionths / 1000;
  return absl::StrCat(thousandths / 10, ".", thousandths % 10, " %");
}

std::string NanosecondsText(std::uint64_t time) { return Rounded(core::Duration{static_cast<std::int64_t>(time)}); }

std::vector<IncidentFigure> IncidentFigures(const IncidentTotals& totals) {
  constexpr std::uint64_t kMillion = 1'000'000, kNanosecondsPerMicrosecond = 1000;
  const IncidentTotals::Detection detection = totals.detection.value_or(IncidentTotals::Detection{});
  const bool detects = totals.detection.has_value(), has_times = detection.detected > 0;
  const std::uint64_t share = totals.answered * kMillion / std::max<std::uint64_t>(totals.ended, 1);
  const std::uint64_t mean = has_times ? detection.microseconds / detection.detected * kNanosecondsPerMicrosecond : 0;
  const auto longest = static_cast<std::uint64_t>(detection.longest.count());
  const std::uint64_t storm = totals.storm_microseconds;
  const auto share_of_storm = [storm](std::uint64_t microseconds) {
    return static_cast<std::uint64_t>(__uint128_t{microseconds} * kMillion / std::max<std::uint64_t>(storm, 1));
  };
  const std::uint64_t available = share_of_storm(storm - totals.outage_microseconds);
  const std::uint64_t certain = share_of_storm(storm - totals.outage_microseconds - totals.unknown_microseconds);
  const auto outage = static_cast<std::uint64_t>(totals.longest_outage.count());
  return {{"elections", "elections", totals.elections.has_value(), totals.elections.value_or(0)},
          {"requests served", "availability_ppm", totals.ended > 0, share, MillionthsText},
          {"false deaths", "false_deaths", detects, detection.false_deaths},
          {"failures detected", "failures_detected", detects, detection.detected},
          {"failures undetected", "failures_undetected", detects, detection.undetected},
          {"mean time to detect", "mean_time_to_detect_ns", has_times, mean, NanosecondsText},
          {"longest time to detect", "longest_time_to_detect_ns", has_times, longest, NanosecondsText},
          {"available", "available_ppm", storm > 0, available, MillionthsText},
          {"longest outage", "longest_outage_ns", storm > 0, outage, NanosecondsText},
          {"available, worst case", "least_available_ppm", storm > 0, certain, MillionthsText}};
}

}  // namespace

std::vector<std::vector<std::string>> IncidentRows(const std::vector<IncidentTotals>& columns) {
  std::vector<std::vector<std::string>> rows;
  for (const IncidentFigure& figure : IncidentFigures({})) rows.push_back({std::string(figure.label)});
  for (const IncidentTotals& column : columns) {
    std::size_t row = 0;
    for (const IncidentFigure& figure : IncidentFigures(column))
      rows[row++].push_back(figure.applies ? figure.text(figure.value) : "-");
  }
  std::erase_if(rows, [&](const auto& row) { return std::count(row.begin(), row.end(), "-") == std::ssize(columns); });
  return rows;
}

void WriteIncidents(const IncidentTotals& totals, FieldWriter& out) {
  for (const IncidentFigure& figure : IncidentFigures(totals)) {
    if (figure.applies) out.Whole(figure.key, figure.value);
  }
}

}  // namespace tools
