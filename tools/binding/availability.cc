#include "tools/binding/availability.h"

#include <algorithm>
#include <array>
#include <cstddef>

#include "invariants/traits.h"
#include "protocols/core/check.h"
#include "tools/binding/after_run.h"

namespace tools {
namespace {

std::uint32_t UnknownPerBillion(const sim::ServiceLevel& level) {
  return static_cast<std::uint32_t>(__int128_t{sim::Ratio::kBillion} * level.unknown.count() /
                                    std::max<std::int64_t>(level.storm.count(), 1));
}

}  // namespace

bool LimitsOutages(std::string_view invariant) {
  return invariant == kAvailability || invariant == kDownstreamAvailability;
}

const sim::ServiceLevel* JudgedService(std::string_view invariant, const sim::Report& report) {
  if (!report.levels || !LimitsOutages(invariant)) return nullptr;
  return invariant == kAvailability ? report.levels->WorstOfFirstHop() : report.levels->WorstOfLaterHops();
}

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

facts::SuccessesCounted TimesOfService(const sim::Plan& plan, const sim::Report& report) {
  constexpr std::array<std::string_view, 3> kSubjects{"the cluster was", "reads were", "writes were"};
  CHECK(plan.availability.has_value());
  const sim::ServiceLevel& worst = *report.levels->WorstOfFirstHop();
  return {.required_per_billion = plan.availability->parts_per_billion,
          .available_per_billion = worst.available_per_billion(),
          .unknown_per_billion = UnknownPerBillion(worst),
          .unavailable = plan.tiers.empty() ? kSubjects[static_cast<std::size_t>(worst.kind)] : "the first tier was",
          .outage_from = worst.Longest().from,
          .outage_length = worst.Longest().length()};
}

void CountWorstKind(const sim::ServiceLevels& levels, facts::SuccessesCounted& counted) {
  for (const sim::ServiceLevel& level : levels.services) {
    if (level.kind == sim::RequestKind::kAny) continue;
    const std::uint64_t ended = level.answered + level.failed - level.excused;
    if (__uint128_t{level.answered} * counted.ended >= __uint128_t{counted.succeeded} * ended) continue;
    counted.succeeded = level.answered;
    counted.ended = ended;
    counted.excused = level.excused;
    counted.operations = sim::kRequestKindNames[static_cast<std::size_t>(level.kind)];
  }
}

// A standby gets no export until it is needed, so a hop without any attempt is left out.
std::vector<facts::HopMeasured> LaterHopsOf(const sim::Plan& plan, const sim::ServiceLevels& levels) {
  CHECK(plan.downstream_availability.has_value());
  std::vector<facts::HopMeasured> hops;
  for (const sim::ServiceLevel& level : levels.services) {
    if (level.is_first || !level.region.empty()) continue;
    hops.push_back({level.hop, level.answered, plan.downstream_availability->parts_per_billion,
                    level.available_per_billion(), UnknownPerBillion(level), level.Longest().from,
                    level.Longest().length()});
  }
  std::ranges::stable_sort(hops, {}, &facts::HopMeasured::available_per_billion);
  return hops;
}

absl::Status AvailabilityJudge::Finish(const sim::Plan& plan, sim::Report& report) const {
  if (!TakesRequests(report))
    return absl::InvalidArgumentError("expect.availability: " + plan.protocol + " takes no requests from clients");
  facts::SuccessesCounted counted = TimesOfService(plan, report);
  counted.succeeded = report.requests->answered;
  counted.ended = EndedRequests(report);
  counted.excused = report.service->excused_failures;
  CountWorstKind(*report.levels, counted);
  const auto tell = [&](invariants::Story& story) {
    if (is_closing_ && report.cut_short.empty()) story(core::Number(facts::kNobody), counted);
  };
  JudgeAfterRun(kAvailability, plan, tell, report);
  return absl::OkStatus();
}

}  // namespace tools
