#include "tools/programs/demands.h"

#include <algorithm>
#include <utility>

#include "sim/programs/plan.h"
#include "sim/programs/report.h"
#include "tools/programs/evidence.h"

namespace tools::programs {
namespace {

std::string MissingText(const sim::programs::Evidence& evidence) {
  using Kind = sim::programs::Evidence::Kind;
  if (evidence.kind == Kind::kOperatorsWork) return evidence.commonest_error;
  if (evidence.subject == kTestOperation) return "the test " + evidence.commonest_error;
  std::string text = "no " + evidence.subject + " was acknowledged";
  if (evidence.kind == Kind::kAfterHealing) text += " after healing";
  if (evidence.kind == Kind::kRollCall) text = "no " + evidence.subject + " was served after healing";
  if (evidence.kind == Kind::kMember) text = evidence.subject + " did not serve";
  return evidence.commonest_error.empty() ? text : text + "; the commonest error: " + evidence.commonest_error;
}

bool HasWorkload(const sim::programs::ProgramsReport& programs) {
  return !std::ranges::all_of(programs.evidence, &sim::programs::Evidence::is_of_faults);
}

std::string WhyIdle(const sim::Report& report) {
  const sim::programs::ProgramsReport& programs = *report.programs;
  if (std::ranges::all_of(programs.nodes, &sim::programs::NodeReport::left_early))
    return "every program exited with status 0 before any fault";
  if (!HasWorkload(programs) && programs.assertions.empty() && !programs.has_written && report.messages.sent == 0)
    return "no program sent, wrote or asserted anything, error messages aside; add workload.client or workload.test";
  return "";
}

}  // namespace

Demands DemandsOf(const sim::Plan& plan, const sim::Report& report) {
  if (!report.programs) return {};
  const auto is_aimed = [](const sim::FaultPlan& fault) { return fault.when.has_value(); };
  Demands demands{
      .why_idle = sim::programs::IsLoneTest(plan) ? "" : WhyIdle(report),
      .withstands_cuts = HasWorkload(*report.programs) && plan.nodes > 1,
      .judges_effects = true,
      .needs_effect = !plan.pooled && (plan.typed_faults > 0 || std::ranges::none_of(plan.faults, is_aimed))};
  demands.may_await_ready = report.requests && plan.programs && !plan.programs->awaits_ready &&
                            !plan.programs->attacks_first_start && plan.programs->maelstrom.empty();
  for (const sim::programs::Evidence& evidence : report.programs->evidence) {
    if (evidence.kind == sim::programs::Evidence::Kind::kUntested)
      demands.missing.push_back({.text = evidence.commonest_error, .untested = true});
    if (evidence.missing() && !evidence.is_of_faults())
      demands.missing.push_back({MissingText(evidence), evidence.kind != sim::programs::Evidence::Kind::kOperation});
  }
  return demands;
}

sim::programs::Evidence UntestedBecause(std::string why) {
  return {sim::programs::Evidence::Kind::kUntested, "faults", 1, 0, std::move(why), 1};
}

bool IsOwnFault(const sim::Plan& plan, std::uint32_t place) {
  return plan.windows ? !plan.faults.empty() : place < plan.typed_faults;
}

bool HasEarlierRules(const sim::Plan& plan) { return plan.programs->machines.front().kernel.edition < 3; }

}  // namespace tools::programs
