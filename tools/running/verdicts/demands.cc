#include "tools/running/verdicts/demands.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "sim/programs/plan.h"
#include "sim/programs/report.h"

namespace tools::verdicts {
namespace {

// A swarm aims some faults at events that it cannot know to occur. If it drew all faults, they may all miss.
bool MustStrike(const sim::Plan& plan) {
  const auto is_aimed = [](const sim::FaultPlan& fault) { return fault.when.has_value(); };
  return plan.needs_effect && !plan.faults.empty() &&
         (plan.typed_faults > 0 || std::ranges::none_of(plan.faults, is_aimed));
}

}  // namespace

std::string SubjectOfFault(const sim::Plan& plan, std::size_t place) {
  return absl::StrCat("faults[", place, "] (", plan.faults[place].kind, ")");
}

std::vector<sim::Demand> DemandsOf(const sim::Plan& plan) {
  using enum sim::Demand::Kind;
  using enum sim::Demand::Scope;
  std::vector<sim::Demand> demands;
  const auto demand = [&demands](sim::Demand::Kind kind, std::string_view subject, sim::Demand::Scope scope) {
    demands.push_back({kind, std::string(subject), scope});
  };
  const bool is_lone_test = sim::programs::IsLoneTest(plan);
  if (is_lone_test || (plan.programs && plan.programs->has_test))
    demand(kTest, sim::programs::kTestOperation, kEachRun);
  if (plan.programs) demand(kAnswer, kEach, kEachRun);

  const sim::Demand::Scope of_checks = plan.pooled ? kSomeRun : kEachRun;
  if (plan.holds.empty()) demand(kCheck, kEach, of_checks);
  for (const std::string& name : plan.holds) {
    if (std::ranges::count(plan.without, name) == 0) demand(kCheck, name, of_checks);
  }
  if (!plan.violates.empty()) {
    plan.violates_in_some_run ? demand(kViolation, plan.violates, kSomeRun) : demand(kCheck, plan.violates, kEachRun);
  }
  demand(kCheck, "", kEachRun);

  demand(kAnswer, kRequests, kEachRun);
  demand(kAnswer, kEachKindOfRequest, kSomeRun);
  if (plan.programs && !is_lone_test) demand(kAnswer, kOutput, kEachRun);
  demand(kStoredSpan, "", kEachRun);
  demand(kStoredSpan, "", kSomeRun);
  if (plan.is_typed_seed) demand(kStoredSpan, kAsTyped, kSomeRun);

  if (plan.programs) demand(kOperation, "", kTestedRun);
  if (plan.programs) demand(kOperation, kEach, kSomeRun);
  if (plan.programs && plan.programs->facts) demand(kFact, kEach, kSomeRun);
  if (MustStrike(plan) && !plan.pooled) demand(kFaultEffect, "", kTestedRun);
  const std::size_t typed = plan.windows ? 0 : std::min<std::size_t>(plan.faults.size(), plan.typed_faults);
  for (std::size_t place = 0; place < typed && plan.needs_effect; ++place)
    demand(kFaultEffect, SubjectOfFault(plan, place), kSomeRun);
  demand(kPromise, "", kTestedRun);
  return demands;
}

}  // namespace tools::verdicts
