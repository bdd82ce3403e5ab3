#include "tools/binding/applicability/rule_coverage.h"

#include <algorithm>

#include "tools/support/map_cursor.h"

namespace tools {

std::vector<sim::NotJudged> LeftOutOf(const sim::Report& report) {
  std::vector<sim::NotJudged> list = report.not_judged;
  if (const sim::Assumption* broken = report.spread_broken.value_or(nullptr))
    list.push_back({sim::kTimeBoundOfSpans, broken});
  return list;
}

std::string_view RuleTotal::CommonestNeed() const {
  const auto most = std::ranges::max_element(needs, {}, [](const auto& need) { return need.second; });
  return most == needs.end() ? std::string_view() : most->first;
}

bool RuleTotal::IsAlwaysExcluded() const {
  std::uint64_t excluded = 0;
  for (const auto& [need, count] : needs) excluded += count;
  return runs > 0 && excluded == runs;
}

bool RuleTotal::IsSeldom() const {
  constexpr std::uint64_t kRunsForOne = 20;
  return runs >= kRunsForOne && judged < (runs + kRunsForOne - 1) / kRunsForOne && judged + left_out > 0 &&
         !IsAlwaysExcluded();
}

void RuleTotal::AddLeftOut(const sim::Assumption* broken) {
  ++runs;
  ++left_out;
  if (broken == nullptr) return;
  const auto known = needs.find(broken->need);
  ++(known != needs.end() ? known : needs.emplace(broken->need, 0).first)->second;
}

void RuleCoverage::Add(const sim::Report& report) {
  MapCursor of_rule(rules);
  for (const sim::MonitorReport& monitor : report.monitors) {
    // An invariant that the scenario names is listed even if it does not apply.
    if (monitor.judged == 0 && std::ranges::count(report.not_judged, monitor.name, &sim::NotJudged::invariant) > 0)
      continue;
    RuleTotal& total = of_rule[monitor.name];
    ++total.runs;
    total.judged += monitor.judged > 0 ? 1 : 0;
  }
  std::string_view last;
  for (const auto& [invariant, broken] : report.not_judged) {
    if (invariant == last || (broken != nullptr && broken->of != sim::Assumption::Of::kSetting)) continue;
    last = invariant;
    rules[invariant].AddLeftOut(broken);
  }
  if (!report.spread_broken) return;
  RuleTotal& bound = rules[sim::kTimeBoundOfSpans];
  if (*report.spread_broken != nullptr) return bound.AddLeftOut(*report.spread_broken);
  ++bound.runs;
  ++bound.judged;
}

void RuleCoverage::Join(const RuleCoverage& other) {
  for (const auto& [name, more] : other.rules) {
    RuleTotal& total = rules[name];
    total.runs += more.runs;
    total.judged += more.judged;
    total.left_out += more.left_out;
    for (const auto& [need, runs] : more.needs) total.needs[need] += runs;
  }
}

}  // namespace tools
