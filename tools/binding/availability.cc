#include "tools/binding/availability.h"

#include <algorithm>

#include "invariants/traits.h"
#include "protocols/core/check.h"
#include "protocols/core/facts/workload_facts.h"
#include "tools/binding/after_run.h"

namespace tools {

bool TakesRequests(const sim::Report& report) {
  return report.requests && std::ranges::any_of(report.monitors, [](const sim::MonitorReport& monitor) {
           return invariants::HasTraits(monitor.name, invariants::kOfHealedCore | invariants::kOfService);
         });
}

std::uint64_t EndedRequests(const sim::Report& report) {
  const sim::RequestCounts requests = report.requests.value_or(sim::RequestCounts{});
  return requests.answered + requests.refused + requests.timed_out -
         report.service.value_or(sim::ServiceReport{}).excused_failures;
}

absl::Status AvailabilityJudge::Finish(const sim::Plan& plan, sim::Report& report) const {
  CHECK(plan.availability.has_value());
  if (!TakesRequests(report))
    return absl::InvalidArgumentError("expect.availability: " + plan.protocol + " takes no requests from clients");
  constexpr __int128_t kBillion = 1'000'000'000;
  const auto unknown = static_cast<std::uint32_t>(kBillion * report.service->unknown.count() /
                                                  std::max<std::int64_t>(report.service->storm.count(), 1));
  const facts::SuccessesCounted counted{report.requests->answered, EndedRequests(report),
                                        plan.availability->parts_per_billion, report.service->available_per_billion(),
                                        unknown};
  const auto tell = [&](invariants::Story& story) {
    if (is_closing_ && report.cut_short.empty()) story(core::Number(facts::kNobody), counted);
  };
  JudgeAfterRun(kAvailability, plan, tell, report);
  return absl::OkStatus();
}

}  // namespace tools
