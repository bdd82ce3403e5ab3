#include "tools/binding/availability.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "invariants/traits.h"
#include "protocols/core/check.h"
#include "protocols/core/facts/account_facts.h"
#include "protocols/core/facts/workload_facts.h"
#include "tools/binding/after_run.h"

namespace tools {

bool LimitsOutages(std::string_view invariant) {
  return invariant == kAvailability || invariant == kDownstreamAvailability;
}

const sim::ServiceLevel* JudgedService(std::string_view invariant, const sim::Report& report) {
  if (!report.levels || !LimitsOutages(invariant)) return nullptr;
  if (invariant != kAvailability) return report.levels->WorstOfLaterHops();
  const sim::ServiceLevel* const worst = report.levels->WorstOfFirstHop();
  return worst->outages.empty() ? &LeastServed(*report.levels) : worst;
}

bool TakesRequests(const sim::Report& report) {
  return report.requests && std::ranges::any_of(report.monitors, [](const sim::MonitorReport& monitor) {
           return invariants::HasTraits(monitor.name, invariants::kOfHealedCore | invariants::kOfService);
         });
}

const sim::ServiceLevel& LeastServed(const sim::ServiceLevels& levels) {
  const sim::ServiceLevel* least = &levels.services.front();
  for (const sim::ServiceLevel& level : levels.services) {
    const __uint128_t all = level.answered + level.given_up, of_least = least->answered + least->given_up;
    if (level.is_first && level.given_up * of_least > least->given_up * all) least = &level;
  }
  return *least;
}

void TellFirstHop(const sim::Plan& plan, const sim::ServiceLevels& levels, invariants::Story& story) {
  CHECK(plan.availability.has_value());
  const auto name_of = [&plan](const sim::ServiceLevel& level) {
    const std::string kind(sim::kRequestKindNames[static_cast<std::size_t>(level.kind)]);
    const char* const any = plan.workload.clients > 0 ? "operations" : "exports";
    return (level.kind == sim::RequestKind::kAny ? any : kind) + level.PlaceWords();
  };
  const sim::ServiceLevel &worst = *levels.WorstOfFirstHop(), &least = LeastServed(levels);
  const char* const whole = plan.tiers.empty() ? "the cluster was" : "the first tier was";
  const std::string operations = name_of(least);
  const std::string unavailable = &worst == &levels.services.front() ? whole : name_of(worst) + " were";
  story(core::Number(facts::kNobody),
        facts::SuccessesCounted{.succeeded = least.answered,
                                .ended = least.answered + least.given_up,
                                .required_per_billion = plan.availability->parts_per_billion,
                                .available_per_billion = worst.available_per_billion(),
                                .excused = least.excused,
                                .operations = operations,
                                .unavailable = unavailable,
                                .outage_from = worst.Longest().from,
                                .outage_length = worst.Longest().length()});
}

// A standby gets no export until it is needed, so a hop without any attempt has no level.
void TellLaterHops(const sim::Plan& plan, const sim::ServiceLevels& levels, invariants::Story& story) {
  CHECK(plan.downstream_availability.has_value());
  std::vector<const sim::ServiceLevel*> later;
  for (const sim::ServiceLevel& level : levels.services) {
    if (!level.is_first) later.push_back(&level);
  }
  std::ranges::stable_sort(later, {}, &sim::ServiceLevel::available_per_billion);
  for (const sim::ServiceLevel* level : later) {
    const std::string hop = level->HopWords();
    story(core::Number(facts::kNobody),
          facts::HopMeasured{hop, level->answered, plan.downstream_availability->parts_per_billion,
                             level->available_per_billion(), level->Longest().from, level->Longest().length(),
                             level->given_up});
  }
}

absl::Status AvailabilityJudge::Finish(const sim::Plan& plan, sim::Report& report) const {
  if (!TakesRequests(report))
    return absl::InvalidArgumentError("expect.availability: " + plan.protocol + " takes no requests from clients");
  const auto tell = [&](invariants::Story& story) {
    if (is_closing_ && report.cut_short.empty()) TellFirstHop(plan, *report.levels, story);
  };
  JudgeAfterRun(kAvailability, plan, tell, report);
  return absl::OkStatus();
}

}  // namespace tools
