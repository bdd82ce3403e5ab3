#include "tools/fuzzing/traits.h"

#include <algorithm>
#include <cmath>
#include <set>

#include "tools/running/parameter_coverage.h"

namespace tools {

void Traits::Add(const sim::Report& report) {
  std::set<std::string> traits;
  for (const sim::FaultReport& fault : report.faults) {
    if (fault.effects > 0) traits.insert("fault " + fault.kind);
  }
  for (const sim::CoverageCell& cell : report.coverage)
    traits.insert("role " + cell.kind + " on " + std::string(cell.role));
  // Several kinds of fault have each of these effects, so a bug that needs the effect need not have one kind in common.
  if (report.disk.lost > 0) traits.insert("effect records lost in a crash");
  if (report.disk.failed > 0) traits.insert("effect sync failed");
  if (report.disk.found > 0) traits.insert("effect damaged record found");
  if (report.messages.dead > 0) traits.insert("effect packet for a node that is down");
  if (report.messages.cut > 0) traits.insert("effect packet cut off");
  if (report.messages.duplicated > 0) traits.insert("effect packet duplicated");
  ParameterCoverage settings;
  for (const core::Parameter& parameter : report.drawn) settings.Add({parameter});  // one by one, to get no pairs
  for (const auto& [setting, times] : settings.met) traits.insert("setting " + setting);
  ++runs;
  for (const std::string& trait : traits) ++with[trait];
}

void Traits::Join(const Traits& other) {
  runs += other.runs;
  for (const auto& [trait, count] : other.with) with[trait] += count;
}

// IEEE 754 rounds each of these operations exactly, so every machine gets the same bounds.
Proportion ProportionOf(std::uint64_t count, std::uint64_t runs) {
  if (runs == 0 || count > runs) return {count, runs};
  constexpr double kZ = 2.576, kZSquared = kZ * kZ;
  const auto k = static_cast<double>(count), n = static_cast<double>(runs);
  const double middle = (k + kZSquared / 2) / (n + kZSquared);
  const double error = kZ * std::sqrt(k * (n - k) / n + kZSquared / 4) / (n + kZSquared);
  return {count, runs, static_cast<std::uint64_t>(std::max(0.0, std::floor(1000 * (middle - error)))),
          static_cast<std::uint64_t>(std::min(1000.0, std::ceil(1000 * (middle + error))))};
}

std::vector<Suspect> SuspectsOf(const Traits& failing, const Traits& passing) {
  std::vector<Suspect> suspects;
  if (failing.runs < kFewestFailingRuns) return suspects;
  for (const auto& [trait, count] : failing.with) {
    if (count != failing.runs) continue;
    const auto passed = passing.with.find(trait);
    const Suspect suspect{trait, ProportionOf(count, failing.runs),
                          ProportionOf(passed == passing.with.end() ? 0 : passed->second, passing.runs)};
    if (suspect.passing.high < suspect.failing.low) suspects.push_back(suspect);
  }
  std::stable_sort(suspects.begin(), suspects.end(),
                   [](const Suspect& a, const Suspect& b) { return a.passing.count < b.passing.count; });
  return suspects;
}

}  // namespace tools
