#include "tools/running/summary.h"

#include <algorithm>

#include "sim/programs/report.h"
#include "tools/binding/tallies/tier_tally.h"
#include "tools/binding/tallies/transaction_tally.h"
#include "tools/running/verdicts/verdict.h"

namespace tools {
namespace {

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

template <class Names>
std::size_t PlaceOf(std::string_view name, const Names& names) {
  return static_cast<std::size_t>(std::find(names.begin(), names.end(), name) - names.begin());
}

}  // namespace

void Summary::AddAmounts(const sim::Report& report) {
  RunTotals::AddAmounts(report);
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
  levels.Add(report);
}

void Summary::Add(const sim::Report& report) {
  AddAmounts(report);
  AddVerdict(report);
  if (report.outcome == sim::Outcome::kViolated) {
    if (!first_violated) first_violated = report.seed;
    if (!report.as_expected && !first_unexpected) first_unexpected = report.seed;
  }
  if (!report.excused.empty()) ++excused;
  halted += report.halted;
  for (const sim::CoverageCell& cell : report.coverage) {
    cells[cell.kind][{cell.role, cell.phase}] += cell.victims;
    const std::size_t role = PlaceOf(cell.role, sim::kRoleNames), phase = PlaceOf(cell.phase, sim::kPhaseNames);
    if (role < sim::kRoleNames.size() && phase < sim::kPhaseNames.size())
      coverage[cell.kind][role][phase] += cell.victims;
  }
  demands[""].Add(report.seed, report);
  parameters.Add(report.drawn);
  if (!left_out && !report.configuration) left_out = LeftOutOf(report);
  core::Absorb(digests, report.digest);
  for (const sim::Note& note : report.notes) ++notes[note];
  if (report.missed && !first_missed) first_missed = report.seed;
  if (const std::string why = Unfinished(report); !why.empty() && unfinished++ == 0) why_unfinished = why;
  for (const sim::programs::NodeReport& node : sim::programs::ReportOf(report).nodes) {
    starts += node.starts;
    calls += node.calls;
  }
}

}  // namespace tools
