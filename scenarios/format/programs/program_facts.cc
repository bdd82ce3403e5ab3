#include "scenarios/format/programs/program_facts.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "protocols/core/membership.h"
#include "protocols/core/support/nearest.h"
#include "scenarios/format/programs/program_trust.h"
#include "sim/faults/pattern.h"
#include "sim/programs/facts.h"

namespace scenarios {
namespace program_facts {
namespace {

using faultline::scenarios::Program;
using sim::programs::FactForm;
using sim::programs::FactKind;
using sim::programs::FactsPlan;

constexpr int kMostOfList = 32;

std::optional<FactKind> ReadKind(const std::string& field, const std::string& name, FieldReader& reader) {
  if (const std::optional<FactKind> kind = sim::programs::FactNamed(name)) return kind;
  std::vector<std::string> names;
  for (const FactForm& form : sim::programs::kFactForms) {
    if (form.comes_with.empty()) names.emplace_back(form.name);
  }
  reader.Problem(field, absl::StrCat("want one of ", absl::StrJoin(names, ", "), core::DidYouMean(name, names)));
  return std::nullopt;
}

// Empty: the pattern has each required field once, and no field of another fact.
std::string ProblemOfCaptures(const FactForm& form, const std::vector<sim::Capture>& captures) {
  const auto times = [&](std::string_view name) { return std::ranges::count(captures, name, &sim::Capture::name); };
  for (const sim::Capture& capture : captures) {
    if (!form.Has(capture.name)) return "the fact " + std::string(form.name) + " has no field " + capture.name;
    if (times(capture.name) > 1) return "want {" + capture.name + "} only once";
  }
  for (const std::string_view name : form.required) {
    if (!name.empty() && times(name) == 0) return "want {" + std::string(name) + "} in the pattern";
  }
  return "";
}

void ReadLogged(const std::string& field, const Program::Logged& from, FieldReader& reader, FactsPlan& to) {
  const std::optional<FactKind> kind = ReadKind(field + ".fact", from.fact(), reader);
  if (!kind) return;
  if (*kind >= FactKind::kAppend && *kind <= FactKind::kMatch) {
    return reader.Problem(field + ".fact",
                          "a log line does not show that an entry is on disk; write this fact as a line of JSON");
  }
  if (!sim::IsPattern(from.pattern())) return reader.Problem(field + ".pattern", sim::kWantPattern);
  sim::CapturePattern pattern(from.pattern());
  if (const std::string problem = ProblemOfCaptures(FormOf(*kind), pattern.captures()); !problem.empty())
    return reader.Problem(field + ".pattern", problem);
  for (sim::Capture& capture : pattern.captures()) {
    if (capture.form == sim::Capture::Form::kWord && sim::programs::IsNumberField(capture.name))
      capture.form = sim::Capture::Form::kDecimal;
  }
  to.all.Add(*kind);
  to.logged.push_back({*kind, std::move(pattern)});
}

// Adds the facts that come with others, and checks that none lacks one that it needs.
void Complete(const std::string& field, FieldReader& reader, FactsPlan& plan) {
  const auto has = [&plan](std::string_view name) {
    const std::optional<FactKind> kind = sim::programs::FactNamed(name);
    return kind && plan.all.Has(*kind);
  };
  bool has_rules = false;
  for (std::size_t place = 0; place < sim::programs::kFactForms.size(); ++place) {
    const auto kind = static_cast<FactKind>(place);
    const FactForm& form = FormOf(kind);
    if (kind == FactKind::kId || (!form.comes_with.empty() && has(form.comes_with))) plan.written.Add(kind);
    if (!plan.all.Has(kind)) continue;
    has_rules = has_rules || kind != FactKind::kId;
    for (const std::string_view needed : {form.needs[0], form.needs[1], form.comes_with}) {
      if (!needed.empty() && !has(needed))
        reader.Problem(field, "the fact " + std::string(form.name) + " needs " + std::string(needed) + " too");
    }
  }
  const auto lacks_term = [](const sim::programs::LoggedFact& one) {
    return one.kind == FactKind::kLeader && one.pattern.captures().empty();
  };
  if (std::ranges::any_of(plan.logged, lacks_term) && !has("term"))
    reader.Problem(field, "want {term} in the pattern of leader, or the fact term too");
  if (!has_rules) reader.Problem(field, "want a fact other than id in `announces` or `logged`");
}

FactsPlan ReadBlock(const std::string& field, const Program::Facts& from, FieldReader& reader) {
  FactsPlan plan;
  if (std::max(from.announces_size(), from.logged_size()) > kMostOfList) {
    reader.Problem(field, "want at most 32 entries in each list");
    return plan;
  }
  for (int i = 0; i < from.announces_size(); ++i) {
    if (const auto kind = ReadKind(FieldReader::Element(field + ".announces", i), from.announces(i), reader)) {
      plan.written.Add(*kind);
      plan.all.Add(*kind);
    }
  }
  for (int i = 0; i < from.logged_size(); ++i)
    ReadLogged(FieldReader::Element(field + ".logged", i), from.logged(i), reader, plan);
  reader.Read(field + ".min_suspicion", from.min_suspicion(), core::ParseDuration, plan.min_suspicion);
  if (reader.status().ok()) Complete(field, reader, plan);
  if (!from.min_suspicion().empty() && !plan.all.Has(FactKind::kDeclare))
    reader.Problem(field + ".min_suspicion", "needs the fact declare");
  plan.next_above_match = from.next_above_match();
  if (plan.next_above_match && !plan.all.Has(FactKind::kMatch))
    reader.Problem(field + ".next_above_match", "needs the fact match");
  plan.saves_before_commit = from.saves_before_commit();
  if (plan.saves_before_commit && !plan.all.Has(FactKind::kCommit) && !plan.all.Has(FactKind::kApply))
    reader.Problem(field + ".saves_before_commit", "needs the fact commit or apply");
  return plan;
}

}  // namespace
}  // namespace program_facts

void ReadFacts(const faultline::scenarios::Scenario& scenario, FieldReader& reader, sim::programs::ProgramsPlan& to) {
  if (scenario.workload().client().has_facts() || scenario.workload().test().has_facts())
    reader.Problem("workload", "only a program of the cluster has `facts`");
  for (std::size_t i = 0; i < to.groups.size(); ++i) {
    const faultline::scenarios::Program& program = scenario.cluster().programs(static_cast<int>(i));
    if (!program.has_facts() || program.facts().ByteSizeLong() == 0) continue;
    const std::string field = ProgramField(static_cast<int>(i)) + ".facts";
    auto plan = std::make_shared<sim::programs::FactsPlan>(program_facts::ReadBlock(field, program.facts(), reader));
    plan->first = to.groups[i].first;
    plan->nodes = to.groups[i].nodes;
    if (to.facts) reader.Problem(field, "only one program may announce facts");
    if (program.is_test()) reader.Problem(field, "a test that runs alone has no cluster to tell of");
    if (plan->first + plan->nodes > core::Membership::kChangeable)
      reader.Problem(field, "only the first 64 nodes may announce facts");
    if (plan->all.Has(sim::programs::FactKind::kMember) && to.groups.size() > 1)
      reader.Problem(field, "with the facts of SWIM, want no other program in the cluster");
    to.facts = std::move(plan);
  }
}

bool AnnouncesFact(const faultline::scenarios::Cluster& cluster, std::string_view fact) {
  return std::ranges::any_of(cluster.programs(), [fact](const faultline::scenarios::Program& program) {
    return std::ranges::count(program.facts().announces(), fact) > 0 ||
           std::ranges::count(program.facts().logged(), fact, &faultline::scenarios::Program::Logged::fact) > 0;
  });
}

}  // namespace scenarios
