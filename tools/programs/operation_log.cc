#include "tools/programs/operation_log.h"

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "tools/programs/own_faults.h"

namespace tools::programs {
namespace {

std::string WhyLeftOut(const OperationLog::Turn& turn) {
  using Fate = OperationLog::Fate;
  if (turn.fate == Fate::kSkipped) return "the fault phase ended first; raise run.duration, or shorten `lasts`";
  if (turn.fate == Fate::kUndeclared) return "only another program has it";
  if (turn.fate == Fate::kGivenUp) return turn.error;
  return turn.is_after_test ? "the test ended first" : "";
}

// "n1, n2: the storm ended first". Empty: the window has reached every victim whose program has the operation.
std::string VictimsLeftOut(const std::vector<const OperationLog::Turn*>& window) {
  const auto is_declared = [](const OperationLog::Turn* turn) { return turn->fate != OperationLog::Fate::kUndeclared; };
  const bool has_victim = std::ranges::any_of(window, is_declared);
  std::map<std::string, std::set<std::uint32_t>> nodes_by_reason;
  for (const OperationLog::Turn* turn : window) {
    if (is_declared(turn) || !has_victim) nodes_by_reason[WhyLeftOut(*turn)].insert(turn->node);
  }
  nodes_by_reason.erase("");
  std::string text;
  for (const auto& [reason, nodes] : nodes_by_reason)
    absl::StrAppend(&text, text.empty() ? "n" : "; and n", absl::StrJoin(nodes, ", n"), ": ", reason);
  return text;
}

}  // namespace

void OperationLog::AddTotals(std::vector<sim::programs::Evidence>& evidence) const {
  std::map<std::string, sim::programs::Evidence> totals;
  for (const Turn& turn : turns) {
    if (turn.fate == Fate::kUndeclared) continue;
    sim::programs::Evidence& total = totals[turn.operation];
    total.kind = sim::programs::Evidence::Kind::kOperated;
    total.subject = turn.operation;
    ++total.tried;
    if (turn.fate == Fate::kDone) ++total.shown;
    if (turn.fate != Fate::kGivenUp) continue;
    ++total.times_of_error;
    total.commonest_error = turn.error;
  }
  for (const auto& [name, total] : totals) evidence.push_back(total);
}

void OperationLog::AddShortfalls(std::vector<sim::programs::Evidence>& evidence) const {
  std::vector<sim::programs::Evidence> totals;
  AddTotals(totals);
  std::set<std::string> failed;
  for (const sim::programs::Evidence& total : totals) {
    if (total.shown > 0 || total.times_of_error == 0) continue;
    failed.insert(total.subject);
    evidence.push_back(
        UntestedBecause(absl::StrCat("the operation ", total.subject, " never succeeded: ", total.commonest_error)));
  }
  std::map<std::uint32_t, std::map<std::uint32_t, std::vector<const Turn*>>> own_faults;
  for (const Turn& turn : turns) {
    if (turn.is_own && !failed.contains(turn.operation)) own_faults[turn.fault][turn.ordinal].push_back(&turn);
  }
  for (const auto& [fault, windows] : own_faults) {
    if (std::ranges::any_of(windows, [](const auto& window) { return VictimsLeftOut(window.second).empty(); }))
      continue;
    const std::vector<const Turn*>& first = windows.begin()->second;
    evidence.push_back(
        UntestedBecause(absl::StrCat("the operation ", first.front()->operation, " left out ", VictimsLeftOut(first))));
  }
}

}  // namespace tools::programs
