#include "tools/programs/refusals.h"

#include <algorithm>
#include <initializer_list>
#include <set>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "sim/faults/fault.h"
#include "sim/faults/pattern.h"
#include "sim/faults/targets.h"
#include "sim/programs/facts.h"
#include "sim/programs/moment.h"
#include "sim/programs/plan.h"
#include "tools/programs/messages.h"

namespace tools::programs {
namespace {

using sim::programs::RolePatterns;

bool IsAmong(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::count(words, word) > 0;
}

// Empty: the kind applies.
std::string WhyKindIsRefused(std::string_view kind, bool has_traces) {
  const sim::FaultTraits& traits = sim::TraitsOf(kind);
  return traits.needs_traces && !has_traces ? "the scenario has no `traces`" : std::string(traits.not_for_programs);
}

bool HasPatterns(const sim::Plan& plan, std::vector<std::string> RolePatterns::*role) {
  return std::ranges::any_of(plan.programs->groups, [role](const auto& group) { return !(group.roles.*role).empty(); });
}

bool Announces(const sim::Plan& plan, sim::programs::FactKind kind) {
  return plan.programs->facts && plan.programs->facts->all.Has(kind);
}

bool KnowsLeader(const sim::Plan& plan) {
  return HasPatterns(plan, &RolePatterns::leader) || Announces(plan, sim::programs::FactKind::kLeader);
}

const char* WhyTriggerIsRefused(const sim::Trigger& trigger, const sim::Plan& plan) {
  using sim::programs::Action;
  const std::optional<Action> action = sim::programs::ActionNamed(trigger.what);
  const auto matches = [&](std::string_view text) { return sim::MatchesPattern(trigger.pattern, text); };
  if (action && trigger.node && core::Number(*trigger.node) >= plan.nodes) return "that node is no member";
  if (action == Action::kStarted && !matches("")) return "a start has no text to match";
  if (action == Action::kReplied && !matches("read") && !matches("write")) return "a reply is to a 'read' or a 'write'";
  if (action == Action::kLeaderElected && !KnowsLeader(plan)) return "none has `roles`";
  if (!action && !plan.programs->facts && std::ranges::count(core::kTypeNames<AnnouncedFact>, trigger.what) > 0)
    return "none has `facts`";
  return nullptr;
}

const char* WhyTargetIsRefused(std::string_view target, const sim::Plan& plan, bool has_traces) {
  if (IsAmong(target, {"leader", sim::kCurrentLeader, "follower"}) && !KnowsLeader(plan))
    return "their roles are unknown; add `roles`, or use any, minority, a program's name or a node like n0";
  const bool has_votes = Announces(plan, sim::programs::FactKind::kVote);
  if (target == "candidate" && !has_votes && !HasPatterns(plan, &RolePatterns::candidate))
    return "none has `roles.candidate`";
  if (target == "in_doubt" || (target == "voter" && !has_votes) ||
      (target == "shortest_log" && !Announces(plan, sim::programs::FactKind::kAppend)))
    return "their votes and logs are unknown";
  if (target == "application" && plan.programs->services) return "they make their own spans; use a program's name";
  if (target == "application" && !has_traces) return "the scenario has no `traces`";
  return nullptr;
}

// Empty: the fault names an operation or a variable that some member has.
std::string WhyNameIsUnknown(const std::string& kind, const std::vector<core::Parameter>& params,
                             const sim::Plan& plan) {
  const int place = sim::FindFaultKind(kind);
  if (place < 0 || plan.programs->operators.empty()) return "";
  if (const auto change = sim::SettingOf(*sim::FaultKinds()[static_cast<std::size_t>(place)], params)) {
    const auto has_it = [&](const auto& group) { return plan.programs->revise(group.first, {*change}).ok(); };
    return std::ranges::any_of(plan.programs->groups, has_it)
               ? ""
               : "want `set` with a program's variable and one of its `values`, as KEY=VALUE";
  }
  const auto files = std::ranges::find(params, "files", &core::Parameter::key);
  if (files != params.end() && !sim::IsPattern(files->value)) return sim::kWantPattern;
  if (kind != "operation") return "";
  std::set<std::string> names;
  for (const sim::programs::OperatorPlan& member : plan.programs->operators) {
    for (const sim::programs::OperationPlan& operation : member.operations) names.insert(operation.name);
  }
  const auto name = std::ranges::find(params, "name", &core::Parameter::key);
  if (name != params.end() && names.contains(name->value)) return "";
  return names.empty() ? "no program has `operations`"
                       : "want the `name` of an operation: " + absl::StrJoin(names, ", ");
}

void RefuseField(const std::string& path, const std::string& what, const char* why,
                 std::vector<RefusedField>& refused) {
  if (why != nullptr) refused.push_back({path, absl::StrCat(what, " does not apply to programs: ", why)});
}

template <class Fault>
void RefuseFaults(const std::string& list, const std::vector<Fault>& faults, const sim::Plan& plan, bool has_traces,
                  std::vector<RefusedField>& refused) {
  const bool has_store = sim::programs::HasObjectStore(plan);
  for (std::size_t i = 0; i < faults.size(); ++i) {
    const std::string path = absl::StrCat(list, "[", i, "]");
    const bool refuses_requests = faults[i].kind == "export_refusal";
    if (const std::string why = WhyKindIsRefused(faults[i].kind, has_traces || (refuses_requests && has_store));
        !why.empty())
      RefuseField(path + ".kind", faults[i].kind, why.c_str(), refused);
    if (refuses_requests && plan.readers && !has_store)
      RefuseField(path + ".kind", faults[i].kind, "they give their own answers, and have no object store", refused);
    if (const std::string why = WhyNameIsUnknown(faults[i].kind, faults[i].params, plan); !why.empty())
      refused.push_back({path + ".params", why});
    if (faults[i].when)
      RefuseField(path + ".when", "this trigger", WhyTriggerIsRefused(*faults[i].when, plan), refused);
    for (const std::string& target : faults[i].targets) {
      RefuseField(path + ".targets", target, WhyTargetIsRefused(target, plan, has_traces), refused);
      if (refuses_requests && has_store && target != "tier:s3")
        RefuseField(path + ".targets", faults[i].kind, "they give their own answers; use the target s3", refused);
      if (refuses_requests && !has_store && !plan.readers && target != "backend")
        RefuseField(path + ".targets", faults[i].kind, "they give their own answers; use the target backend", refused);
    }
  }
}

}  // namespace

std::vector<RefusedField> RefusedFields(const sim::Plan& plan, bool has_traces, const std::string& prefix) {
  std::vector<RefusedField> refused;
  has_traces = has_traces || plan.programs->services;
  RefuseFaults(prefix + "faults", plan.faults, plan, has_traces, refused);
  if (plan.windows) RefuseFaults("windows", *plan.windows, plan, has_traces, refused);

  const auto refuse_if = [&](bool is_set, const char* field, const char* why) {
    if (is_set) RefuseField(prefix + field, "this setting", why, refused);
  };
  const sim::DiskPlan usual;
  constexpr const char* kHaveFiles = "cluster.kernel.file_system decides what a power failure leaves";
  refuse_if(plan.disk.order != usual.order, "cluster.disk.order", kHaveFiles);
  refuse_if(plan.disk.persist != usual.persist, "cluster.disk.persist", kHaveFiles);
  refuse_if(plan.disk.torn != usual.torn, "cluster.disk.torn", kHaveFiles);
  refuse_if(!plan.disk.sync, plan.disk.write_back.count() > 0 ? "cluster.disk.write_back" : "cluster.disk.no_sync",
            "they decide when to sync");
  refuse_if(plan.clock.uncertainty.count() != 0, "cluster.clock.uncertainty", "their clocks have no error bounds");
  refuse_if(plan.workload.mix.changes != sim::Ratio{}, "workload.changes", "declare it in a program's `operations`");
  refuse_if(plan.workload.mix.transfers != sim::Ratio{}, "workload.transfers",
            "declare it in a program's `operations`");
  refuse_if(plan.serve_within.count() != 0, "run.serve_within", "majority-serves is not checked");
  refuse_if(plan.max_pending != 0, "run.max_pending", "bounded-queues is not checked");
  return refused;
}

}  // namespace tools::programs
