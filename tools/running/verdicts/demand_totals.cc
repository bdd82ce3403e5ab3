#include "tools/running/verdicts/demand_totals.h"

#include <algorithm>
#include <array>
#include <iterator>

#include "protocols/core/check.h"
#include "tools/running/verdicts/verdict.h"

namespace tools {
namespace demand_totals {
namespace {

constexpr auto kKindNames = std::to_array<std::string_view>(
    {"check", "answer", "stored_span", "fault_effect", "operation", "promise", "test", "violation", "fact"});

void KeepFirst(std::map<std::uint64_t, TargetTotals::Undecided>& runs) {
  while (runs.size() > TargetTotals::kMostKept) {
    const auto last = std::find_if(runs.rbegin(), runs.rend(), [](const auto& run) { return !run.second.is_hopeless; });
    runs.erase(std::prev(last == runs.rend() ? runs.end() : last.base()));
  }
}

}  // namespace
}  // namespace demand_totals

std::string_view NameOf(sim::Demand::Kind kind) { return demand_totals::kKindNames.at(static_cast<std::size_t>(kind)); }

std::optional<sim::Demand::Kind> DemandKindNamed(std::string_view name) {
  const auto& names = demand_totals::kKindNames;
  const auto* const found = std::ranges::find(names, name);
  if (found == names.end()) return std::nullopt;
  return static_cast<sim::Demand::Kind>(found - names.begin());
}

bool IsUndecided(const sim::Report& report) {
  return !report.as_expected && !report.violation && !report.missed && !IsUntested(report);
}

bool IsHopeless(const sim::Report& report) {
  return IsUndecided(report) && std::ranges::any_of(report.shortfalls, &sim::Shortfall::is_hopeless);
}

void TargetTotals::Add(std::uint64_t run, const sim::Report& report) {
  ++runs;
  failed += !report.as_expected && (report.violation || report.missed) ? 1 : 0;
  untested += IsUntested(report) ? 1 : 0;
  tested += IsTested(report) ? 1 : 0;
  lossless += report.needed_lossless_phase && !report.violation ? 1 : 0;
  typed += report.is_typed_seed ? 1 : 0;
  if (IsUndecided(report)) {
    ++undecided;
    typed_undecided += report.is_typed_seed ? 1 : 0;
    hopeless += IsHopeless(report) ? 1 : 0;
    exhausted += report.exhausted_events ? 1 : 0;
    first_undecided[run] = {report.seed, DoubtAbout(report), IsHopeless(report)};
    demand_totals::KeepFirst(first_undecided);
  }
  CHECK(!report.as_expected || !report.missed);
  // A run that ended early, or whose lack is excused, may meet a demand but cannot miss it.
  const bool is_excused = report.as_expected && !report.shortfalls.empty();
  const bool had_its_chance = !report.violation && report.cut_short.empty() && !is_excused;
  for (const sim::Demand& demand : report.demands) {
    // The other demands are judged run by run. That of a check is made of one run only once it is left unfinished.
    const bool is_of_invariant = demand.kind == sim::Demand::Kind::kCheck && !demand.subject.empty();
    if (demand.scope != sim::Demand::Scope::kSomeRun && !is_of_invariant) continue;
    if (demand.met > 0) Meet({demand.kind, demand.subject});
    if (demand.met == 0 && had_its_chance) Miss({demand.kind, demand.subject}, 1);
  }
}

void TargetTotals::Join(const TargetTotals& other) {
  runs += other.runs;
  failed += other.failed;
  undecided += other.undecided;
  exhausted += other.exhausted;
  untested += other.untested;
  tested += other.tested;
  lossless += other.lossless;
  hopeless += other.hopeless;
  typed += other.typed;
  typed_undecided += other.typed_undecided;
  for (const DemandName& demand : other.met) Meet(demand);
  for (const auto& [demand, times] : other.unmet) Miss(demand, times);
  first_undecided.insert(other.first_undecided.begin(), other.first_undecided.end());
  demand_totals::KeepFirst(first_undecided);
}

void TargetTotals::Meet(const DemandName& demand) {
  if (met.insert(demand).second) unmet.erase(demand);
}

void TargetTotals::Miss(const DemandName& demand, std::uint64_t times) {
  if (!met.contains(demand)) unmet[demand] += times;
}

std::uint64_t SumOf(const DemandTotals& totals, std::uint64_t TargetTotals::*count) {
  std::uint64_t sum = 0;
  for (const auto& [target, total] : totals) sum += total.*count;
  return sum;
}

}  // namespace tools
