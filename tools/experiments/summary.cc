#include "tools/experiments/summary.h"

#include <algorithm>

#include "sim/programs/report.h"
#include "tools/tallies/tier_tally.h"
#include "tools/tallies/transaction_tally.h"
#include "tools/verdicts/verdict.h"

namespace tools {
namespace {

void Add(const sim::MonitorReport& report, const sim::Report& run, MonitorTotal& total) {
  if (report.outcome == sim::Outcome::kHolds) ++total.holds;
  if (report.outcome == sim::Outcome::kInconclusive) ++total.inconclusive;
  if (report.outcome == sim::Outcome::kViolated) {
    ++total.violated;
    if (!total.first_violated) total.explanation = report.explanation;
    if (!total.first_violated) total.first_violated = run.seed;
    if (!run.as_expected && !total.first_failed) {
      total.first_failed = run.seed;
      total.why_failed = report.explanation;
    }
  }
  if (IsWaived(run, report) && total.no_occasion++ == 0) total.why_no_occasion = report.explanation;
  total.judged += report.judged;
  total.least_judged = std::min(total.least_judged, report.judged);
}

void Add(const sim::MessageCounts& from, sim::MessageCounts& to) {
  to.sent += from.sent;
  to.delivered += from.delivered;
  to.lost += from.lost;
  to.duplicated += from.duplicated;
  to.cut += from.cut;
  to.dead += from.dead;
  to.corrupted += from.corrupted;
  to.overflowed += from.overflowed;
  to.retransmitted += from.retransmitted;
  to.held_back += from.held_back;
}

// Finds the totals of a run's names, which mostly come in the map's own order.
template <class Total>
class Cursor {
 public:
  explicit Cursor(std::map<std::string, Total>& totals) : totals_(totals), next_(totals.begin()) {}
  Total& operator[](const std::string& name) {
    if (next_ == totals_.end() || next_->first != name) next_ = totals_.try_emplace(name).first;
    return (next_++)->second;
  }

 private:
  std::map<std::string, Total>& totals_;
  typename std::map<std::string, Total>::iterator next_;
};

template <class Names>
std::size_t PlaceOf(std::string_view name, const Names& names) {
  return static_cast<std::size_t>(std::find(names.begin(), names.end(), name) - names.begin());
}

}  // namespace

void Summary::AddAmounts(const sim::Report& report) {
  ++runs;
  events += report.events;
  tools::Add(report.messages, messages);
  for (const auto& [name, times] : report.announced) {
    FactTotal& total = announced[name];
    total.times += times;
    total.runs += times > 0;
  }
  // A swarm may draw other tiers for each run, whose counts do not add up.
  if (report.tiers && !report.configuration && report.drawn.empty())
    AddTierCounts(*report.tiers, tiers ? *tiers : tiers.emplace());
  if (report.transactions)
    AddTransactionCounts(*report.transactions, transactions ? *transactions : transactions.emplace());
  if (report.spans) spans.Add(SpanTotals::Of(*report.spans));
  levels.Add(report);
}

void Summary::Add(const sim::Report& report) {
  AddAmounts(report);
  if (report.as_expected) ++as_expected;
  if (report.outcome == sim::Outcome::kInconclusive) ++inconclusive;
  if (report.outcome == sim::Outcome::kViolated) {
    ++violated;
    if (!first_violated) first_violated = report.seed;
    if (!report.as_expected && !first_unexpected) first_unexpected = report.seed;
  }
  if (!report.excused.empty()) ++excused;
  halted += report.halted;
  Cursor of_monitor(monitors);
  for (const sim::MonitorReport& monitor : report.monitors) tools::Add(monitor, report, of_monitor[monitor.name]);
  Cursor of_fault(faults);
  for (const sim::FaultReport& fault : report.faults) {
    FaultTotal& total = of_fault[fault.kind];
    total.windows += fault.windows;
    total.effects += fault.effects;
    total.spared += fault.spared;
    total.least_effects = std::min(total.least_effects, fault.effects);
  }
  for (const sim::CoverageCell& cell : report.coverage) {
    cells[cell.kind][{cell.role, cell.phase}] += cell.victims;
    const std::size_t role = PlaceOf(cell.role, sim::kRoleNames), phase = PlaceOf(cell.phase, sim::kPhaseNames);
    if (role < sim::kRoleNames.size() && phase < sim::kPhaseNames.size())
      coverage[cell.kind][role][phase] += cell.victims;
  }
  demands[""].Add(report.seed, report);
  parameters.Add(report.drawn);
  rules.Add(report);
  if (!left_out && !report.configuration) left_out = LeftOutOf(report);
  if (!report.known_gap.empty()) ++known_gaps[report.known_gap];
  core::Absorb(digests, report.digest);
  for (const sim::Note& note : report.notes) ++notes[note];
  if (report.missed && !first_missed) first_missed = report.seed;
  if (const std::string why = Unfinished(report); !why.empty() && unfinished++ == 0) why_unfinished = why;
  const sim::programs::ProgramsReport& programs = sim::programs::ReportOf(report);
  sim::AddAssertionCounts(programs.assertions, assertions);
  sim::AddAssertionCounts(report.assertions, assertions);
  if (!programs.unsupported.empty()) ++unsupported[programs.unsupported];
  for (const sim::programs::NodeReport& node : programs.nodes) {
    starts += node.starts;
    calls += node.calls;
  }
}

}  // namespace tools
