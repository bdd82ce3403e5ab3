#include "tools/binding/availability.h"

#include <algorithm>

#include "invariants/traits.h"
#include "protocols/core/check.h"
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

facts::SuccessesCounted TimesOfService(const sim::Plan& plan, const sim::ServiceReport& service) {
  CHECK(plan.availability.has_value());
  constexpr __int128_t kBillion = 1'000'000'000;
  const auto unknown = kBillion * service.unknown.count() / std::max<std::int64_t>(service.storm.count(), 1);
  return {.required_per_billion = plan.availability->parts_per_billion,
          .available_per_billion = service.available_per_billion(),
          .unknown_per_billion = static_cast<std::uint32_t>(unknown)};
}

absl::Status AvailabilityJudge::Finish(const sim::Plan& plan, sim::Report& report) const {
  if (!TakesRequests(report))
    return absl::InvalidArgumentError("expect.availability: " + plan.protocol + " takes no requests from clients");
  facts::SuccessesCounted counted = TimesOfService(plan, *report.service);
  counted.succeeded = report.requests->answered;
  counted.ended = EndedRequests(report);
  counted.excused = report.service->excused_failures;
  const auto tell = [&](invariants::Story& story) {
    if (is_closing_ && report.cut_short.empty()) story(core::Number(facts::kNobody), counted);
  };
  JudgeAfterRun(kAvailability, plan, tell, report);
  return absl::OkStatus();
}

}  // namespace tools
