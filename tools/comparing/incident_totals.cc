#include "tools/comparing/incident_totals.h"

#include <algorithm>
#include <chrono>

#include "protocols/core/facts/election_facts.h"
#include "protocols/core/text.h"
#include "sim/measures.h"
#include "tools/binding/availability.h"

namespace tools {

void IncidentTotals::Add(const sim::Report& report) {
  for (const auto& [fact, count] : report.announced) {
    if (fact == core::TypeName<facts::LeaderElected>()) elections = elections.value_or(0) + count;
  }
  if (TakesRequests(report)) {
    answered += report.requests->answered;
    ended += EndedRequests(report);
  }
  if (report.service && (TakesRequests(report) || report.spans)) {
    storm_microseconds += static_cast<std::uint64_t>(report.service->storm / std::chrono::microseconds(1));
    outage_microseconds += static_cast<std::uint64_t>(report.service->unserved / std::chrono::microseconds(1));
    unknown_microseconds += static_cast<std::uint64_t>(report.service->unknown / std::chrono::microseconds(1));
    longest_outage = std::max(longest_outage, report.service->longest);
  }
  if (!report.measures) return;
  if (!detection) detection = Detection{};
  detection->false_deaths += report.measures->false_deaths;
  detection->undetected += report.measures->undetected;
  for (const core::Duration time : report.measures->times_to_detect) {
    ++detection->detected;
    detection->microseconds += static_cast<std::uint64_t>(time / std::chrono::microseconds(1));
    detection->longest = std::max(detection->longest, time);
  }
}

}  // namespace tools
