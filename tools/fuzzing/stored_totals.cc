#include "tools/fuzzing/stored_totals.h"

#include <algorithm>
#include <optional>
#include <string>

#include "scenarios/format/printable.h"

namespace tools {
namespace stored_totals {
namespace {

using File = faultline::tools::FuzzResults;

std::string TextOf(const DemandName& demand) { return std::string(NameOf(demand.kind)) + " " + demand.subject; }

std::optional<DemandName> ParseDemand(const std::string& text) {
  const std::size_t space = text.find(' ');
  const auto kind = space == std::string::npos ? std::nullopt : DemandKindNamed(text.substr(0, space));
  if (!kind) return std::nullopt;
  return DemandName{*kind, text.substr(space + 1)};
}

void AddEarlierSpans(const File& file, DemandTotals& totals) {
  const DemandName stored{sim::Demand::Kind::kStoredSpan};
  for (const auto& lossy : file.lost_all()) totals[lossy.name()].Miss(stored, lossy.runs());
  for (const auto& passed : file.traits()) {
    if (!passed.monitor().empty()) continue;
    TargetTotals& total = totals[passed.target()];
    if (!total.unmet.contains(stored) || total.unmet[stored] < passed.runs()) total.Meet(stored);
  }
}

// An operation is named "OPERATION of TARGET". Its windows are the runs that tried it, and its effects those in which
// it succeeded.
void AddEarlierOperations(const File& file, DemandTotals& totals) {
  for (const auto& one : file.struck()) {
    if (!one.fault().starts_with(kBeforeOperation)) continue;
    const std::string name = one.fault().substr(kBeforeOperation.size());
    const std::size_t of = name.find(" of ");
    TargetTotals& total = totals[of == std::string::npos ? "" : name.substr(of + 4)];
    const DemandName demand{sim::Demand::Kind::kOperation, name.substr(0, of)};
    one.effects() > 0 ? total.Meet(demand) : total.Miss(demand, one.windows());
  }
}

// Such a file does not count its runs by target, so they are those of a target without a name.
DemandTotals EarlierTotals(const File& file) {
  DemandTotals totals;
  for (const auto& one : file.untested()) totals[one.name()].untested = one.runs();
  for (const auto& one : file.tested()) totals[one.name()].tested = one.runs();
  AddEarlierSpans(file, totals);
  AddEarlierOperations(file, totals);
  const std::uint64_t failed = file.violated() + file.missed();
  const std::uint64_t told = file.as_expected() + failed + SumOf(totals, &TargetTotals::untested);
  TargetTotals& all = totals[""];
  all.runs = file.runs();
  all.failed = failed;
  all.undecided = file.runs() - std::min(file.runs(), told);
  return totals;
}

}  // namespace
}  // namespace stored_totals

void StoreTotals(const DemandTotals& totals, faultline::tools::FuzzResults& file) {
  for (const auto& [target, total] : totals) {
    faultline::tools::Totals& stored = *file.add_totals();
    stored.set_target(target);
    stored.set_runs(total.runs);
    stored.set_failed(total.failed);
    stored.set_undecided(total.undecided);
    stored.set_exhausted(total.exhausted);
    stored.set_untested(total.untested);
    stored.set_tested(total.tested);
    stored.set_lossless(total.lossless);
    stored.set_hopeless(total.hopeless);
    stored.set_typed(total.typed);
    stored.set_typed_undecided(total.typed_undecided);
    for (const DemandName& demand : total.met) stored.add_met(stored_totals::TextOf(demand));
    for (const auto& [demand, runs] : total.unmet) {
      faultline::tools::Cell& unmet = *stored.add_unmet();
      unmet.set_name(stored_totals::TextOf(demand));
      unmet.set_runs(runs);
    }
    for (const auto& [run, first] : total.first_undecided) {
      faultline::tools::Undecided& added = *stored.add_first_undecided();
      added.set_run(run);
      added.set_seed(first.seed);
      added.set_reason(scenarios::Printable(first.reason));
      added.set_is_hopeless(first.is_hopeless);
    }
  }
}

absl::StatusOr<DemandTotals> ReadTotals(const faultline::tools::FuzzResults& file) {
  if (file.totals().empty() && file.runs() > 0) return stored_totals::EarlierTotals(file);
  absl::Status unknown = absl::InvalidArgumentError("want a known kind of demand, and its subject");
  DemandTotals totals;
  for (const faultline::tools::Totals& stored : file.totals()) {
    TargetTotals& total = totals[stored.target()];
    total = {stored.runs(),   stored.failed(),   stored.undecided(), stored.exhausted(), stored.untested(),
             stored.tested(), stored.lossless(), stored.hopeless(),  stored.typed(),     stored.typed_undecided()};
    for (const std::string& text : stored.met()) {
      const std::optional<DemandName> demand = stored_totals::ParseDemand(text);
      if (!demand) return unknown;
      total.Meet(*demand);
    }
    for (const faultline::tools::Cell& unmet : stored.unmet()) {
      const std::optional<DemandName> demand = stored_totals::ParseDemand(unmet.name());
      if (!demand) return unknown;
      total.Miss(*demand, unmet.runs());
    }
    for (const auto& first : stored.first_undecided())
      total.first_undecided[first.run()] = {first.seed(), first.reason(), first.is_hopeless()};
  }
  return totals;
}

void StoreRules(const RuleCoverage& coverage, faultline::tools::FuzzResults& file) {
  for (const auto& [name, total] : coverage.rules) {
    faultline::tools::Rule& stored = *file.add_rule();
    stored.set_monitor(name);
    stored.set_runs(total.runs);
    stored.set_judged(total.judged);
    stored.set_left_out(total.left_out);
    for (const auto& [need, runs] : total.needs) {
      faultline::tools::Cell& added = *stored.add_need();
      added.set_name(need);
      added.set_runs(runs);
    }
  }
}

RuleCoverage ReadRules(const faultline::tools::FuzzResults& file) {
  RuleCoverage coverage;
  for (const faultline::tools::Rule& stored : file.rule()) {
    RuleTotal& total = coverage.rules[stored.monitor()];
    total = {stored.runs(), stored.judged(), stored.left_out(), {}};
    for (const faultline::tools::Cell& need : stored.need()) total.needs[need.name()] = need.runs();
  }
  return coverage;
}

}  // namespace tools
