// The lines that tell a missed limit on availability: how the measured outage begins and ends, and requests that count.
#pragma once

#include <optional>
#include <string>

#include "sim/report.h"
#include "sim/results/service_levels.h"
#include "tools/reports/explaining/story.h"

namespace tools::story {

struct ToldOutage {
  const sim::ServiceLevel* level = nullptr;  // of the report
  sim::Outage period{};                      // its longest outage; empty: requests failed without one

  // None: the report's violation is no limit on outages.
  static std::optional<ToldOutage> Of(const sim::Report& report);

  [[nodiscard]] bool has_period() const { return period.length() > core::Duration{}; }
  // "the outage begins: no write succeeds for 20.000 s"
  [[nodiscard]] std::string BeginWords() const;
};

// Marks a few failed requests that count against the limit, and the first success after the outage.
void MarkRequests(const ToldOutage& outage, Story& story);

}  // namespace tools::story
