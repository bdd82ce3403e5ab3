#include "tools/reports/comparing/fair_timers.h"

#include <algorithm>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "protocols/core/needs.h"
#include "protocols/core/types.h"
#include "sim/liveness/time_bounds.h"
#include "tools/binding/availability.h"
#include "tools/running/timeouts.h"

namespace tools {
namespace {

bool IsTimerSetting(const core::Parameter& parameter) { return core::ParseBetween(parameter.value).ok(); }

bool HasChosen(const sim::Plan& plan, std::string_view key) {
  return std::ranges::count(plan.config, key, &core::Parameter::key) > 0;
}

// The invariants for which the scenario itself says how well clients must be served.
std::vector<std::string_view> LimitsOnService(const sim::Plan& scenario) {
  std::vector<std::string_view> limits;
  if (scenario.availability) limits.push_back(kAvailability);
  if (scenario.downstream_availability) limits.push_back(kDownstreamAvailability);
  if (scenario.max_delay) limits.push_back(kSpanDelay);
  if (scenario.serve_within != core::Duration{}) limits.emplace_back("majority-serves");
  return limits;
}

// Timers depend on one another, so the protocol takes all of those that it knows, or none.
sim::Plan WithTimersOf(const sim::Plan& scenario, const Protocol& protocol, const sim::Plan& plan) {
  sim::Plan heir = plan;
  for (const core::Parameter& given : scenario.config) {
    const bool is_known = std::ranges::count(protocol.parameters, given.key, &Parameter::name) > 0;
    if (is_known && IsTimerSetting(given) && !HasChosen(plan, given.key)) heir.config.push_back(given);
  }
  return protocol.check(heir).ok() && protocol.needs(heir).obstacle.empty() ? heir : plan;
}

std::vector<core::Parameter> NotChosenIn(const sim::Plan& plan, std::vector<core::Parameter> timers) {
  std::erase_if(timers, [&](const core::Parameter& timer) { return HasChosen(plan, timer.key); });
  return timers;
}

}  // namespace

void DropLimitsOnService(sim::Plan& plan) {
  plan.availability.reset();
  plan.downstream_availability.reset();
  plan.max_delay.reset();
  plan.serve_within = {};
}

std::vector<core::Parameter> FairTimers(const sim::Plan& scenario, const Protocol& protocol, const sim::Plan& plan,
                                        TimerTrial works) {
  const bool is_meant_to_fail = protocol.name == scenario.protocol && !plan.violates.empty();
  if (!protocol.needs || !protocol.check || is_meant_to_fail) return {};
  const auto allowed = [&](const sim::Plan& one) { return protocol.needs(one).answer.value_or(core::Duration::max()); };
  const sim::Delay answer = AwaitedAnswer(plan);
  const sim::Plan heir = WithTimersOf(scenario, protocol, plan);
  const bool inherits = !LimitsOnService(plan).empty() || allowed(plan) < std::min(answer.longest, allowed(heir));
  sim::Plan fair = inherits ? heir : plan;
  sim::Plan longer = fair;
  // core::Needs is cautious. Defaults that miss it often still work, and recover from faults far sooner.
  // Between these two factors a trial decides. Beyond them, a run that holds is no evidence of suitable timers.
  constexpr int kTolerance = 2, kFarTooShort = 6;
  const bool is_too_short = allowed(fair) < answer.typical / kFarTooShort ||
                            (allowed(fair) < answer.typical / kTolerance && !works(NotChosenIn(plan, fair.config)));
  if (is_too_short) LengthenTimeouts(protocol, answer.longest, longer);
  for (const core::Parameter& timer : longer.config) {
    if (HasChosen(fair, timer.key)) continue;
    fair.config.push_back(timer);
    if (!protocol.check(fair).ok()) fair.config.pop_back();
  }
  return NotChosenIn(plan, fair.config);
}

std::optional<sim::Caveat> ExcuseForTimers(const sim::Plan& scenario, const Protocol& protocol, const sim::Plan& plan,
                                           const std::vector<core::Parameter>& timers, const std::string& name) {
  if (!protocol.needs || !protocol.check || LimitsOnService(plan).empty()) return std::nullopt;
  const sim::Plan heir = WithTimersOf(scenario, protocol, plan);
  const std::vector<core::Parameter> lengthened = NotChosenIn(heir, timers);
  const bool lacks_timers = std::ranges::any_of(NotChosenIn(heir, scenario.config), IsTimerSetting);
  const std::string timeout = lengthened.empty() ? std::string(protocol.needs(plan).timeout) : lengthened.front().key;
  if ((lengthened.empty() && !lacks_timers) || timeout.empty() || HasChosen(heir, timeout)) return std::nullopt;
  return sim::Caveat{
      sim::Caveat::Kind::kExcuse, LimitsOnService(plan),
      absl::StrCat("its timers were not chosen for this limit: put ", name, ":", timeout, "=TIME in --protocols")};
}

}  // namespace tools
