#include "tools/running/validation.h"

#include <algorithm>
#include <chrono>
#include <string_view>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "invariants/consistency/check.h"
#include "invariants/workloads/workload.h"
#include "protocols/collector/tiers/topology.h"
#include "protocols/core/text.h"
#include "protocols/tracing/span_ref.h"
#include "scenarios/format/field_guide.h"
#include "scenarios/format/meaning.h"
#include "scenarios/program_name.h"
#include "sim/faults/fault.h"
#include "sim/faults/targets.h"
#include "sim/programs/plan.h"
#include "tools/binding/registries.h"
#include "tools/running/clock_errors.h"
#include "tools/running/orders.h"

namespace tools::internal {
namespace {

constexpr std::size_t kMostProblems = 100;

template <class Entry>
std::vector<scenarios::Described> DescribedBy(const std::vector<Entry>& entries, std::string Entry::*description) {
  std::vector<scenarios::Described> described;
  described.reserve(entries.size());
  for (const Entry& entry : entries) described.push_back({entry.name, entry.*description});
  return described;
}

// An unknown kind may be a parameter of a fault, a field, or the subject of a shipped scenario.
std::string OtherPlacesOf(const std::string& name, const std::vector<FaultEntry>& kinds) {
  constexpr std::size_t kMostOfEach = 2;
  std::vector<scenarios::Described> parameters, fields, shipped;
  for (const FaultEntry& kind : kinds) {
    for (const Parameter& one : kind.parameters)
      parameters.push_back({one.name, one.help, absl::StrCat("the parameter ", one.name, " of the fault ", kind.name)});
  }
  for (const scenarios::FieldEntry& field : scenarios::AllFields())
    fields.push_back({std::string(field.field->name()), field.description, "the field " + field.path});
  for (const std::string& scenario : scenarios::ShippedScenarios())
    shipped.push_back({scenario, "", absl::StrCat("`", scenarios::ProgramName(), " list ", scenario, "`")});
  std::string text;
  for (const auto* places : {&parameters, &fields, &shipped}) {
    std::vector<scenarios::Described> bare = *places;
    for (scenarios::Described& place : bare) place.context.clear();
    for (const std::size_t best : scenarios::ClosestInMeaning(name, bare, kMostOfEach)) {
      const scenarios::Described& place = (*places)[best];
      absl::StrAppend(&text, "\n  see ", place.context, place.description.empty() ? "" : ": ", place.description);
    }
  }
  return text;
}

// Collects errors: unknown names, each with the closest known name, and invalid values.
class NameCheck {
 public:
  explicit NameCheck(const scenarios::Locations& where) : where_(where) {}

  void Check(const std::string& path, const std::string& what, const std::string& name,
             const std::vector<std::string>& known) {
    for (const std::string& candidate : known) {
      if (candidate == name) return;
    }
    std::vector<scenarios::Described> candidates;
    candidates.reserve(known.size());
    for (const std::string& candidate : known) candidates.push_back({candidate});
    Refuse(path, what, name, candidates);
  }
  void Refuse(const std::string& path, const std::string& what, const std::string& name,
              const std::vector<scenarios::Described>& known) {
    constexpr std::size_t kMostListed = 24;
    std::string choice = scenarios::DidYouMeanOneOf(name, known);
    const bool lists_all = choice.empty() && !known.empty() && known.size() <= kMostListed;
    if (lists_all) {
      choice = "; want one of " + absl::StrJoin(Names(known), ", ");
    } else if (choice.empty() && (what == "fault" || what == "invariant")) {
      choice = "; see `" + scenarios::ProgramName() + " list " + what + "s`";
    }
    const std::size_t earlier = problems_.size();
    Add(path, absl::NotFoundError("no " + what + " \"" + name + "\"" + choice));
    if (problems_.size() == earlier) return;
    problems_.back() += lists_all && !known.front().description.empty() ? scenarios::MeaningLines(known)
                                                                        : scenarios::MeaningsOfClosest(name, known);
  }
  // A guess such as "asymmetric_partition" or "leader_crash" may also name a parameter or a target.
  void RefuseKind(const std::string& path, const std::string& name, const std::vector<FaultEntry>& kinds) {
    std::vector<scenarios::Described> known, parameters;
    known.reserve(kinds.size());
    for (const FaultEntry& kind : kinds) known.push_back({kind.name, kind.summary});
    const std::size_t earlier = problems_.size();
    Refuse(path, "fault", name, known);
    const auto is_typo = [&](const FaultEntry& kind) { return scenarios::IsTypo(name, kind.name); };
    if (problems_.size() == earlier || std::ranges::any_of(kinds, is_typo)) return;
    std::string& text = problems_.back();
    for (const std::size_t best : scenarios::ClosestInMeaning(name, known, 1)) {
      for (const Parameter& one : kinds[best].parameters)
        parameters.push_back({"params { key: \"" + one.name + "\" value: \"" + one.fallback + "\" }", one.help});
      if (!parameters.empty()) text += "\n  " + kinds[best].name + " takes:" + scenarios::MeaningLines(parameters);
    }
    if (scenarios::ClosestInMeaning(name, known, 1).empty()) text += OtherPlacesOf(name, kinds);
    for (const sim::Target& target : sim::Targets()) {
      if (absl::StrContains("_" + name + "_", "_" + std::string(target.name) + "_"))
        text += "\n  any kind is aimed with `targets: \"" + std::string(target.name) + "\"`";
    }
    text += "\n  all kinds: " + absl::StrJoin(Names(known), ", ");
  }
  void Add(const std::string& path, const absl::Status& status) {
    if (!status.ok() && problems_.size() < kMostProblems)
      problems_.push_back(where_.Error(path, std::string(status.message())));
  }
  std::size_t problems() const { return problems_.size(); }
  absl::Status status() const {
    return problems_.empty() ? absl::OkStatus() : absl::InvalidArgumentError(absl::StrJoin(problems_, "\n"));
  }

 private:
  const scenarios::Locations& where_;
  std::vector<std::string> problems_;
};

// These lists are cached, because a swarm needs them for every run.
const std::vector<std::string>& ProtocolNames() {
  static const std::vector<std::string> names = [] {
    std::vector<std::string> all;
    for (const auto& [name, protocol] : Catalog()) all.push_back(name);
    return all;
  }();
  return names;
}
const std::vector<FaultEntry>& KnownFaults() {
  static const std::vector<FaultEntry> faults = Faults();
  return faults;
}
const std::vector<std::string>& MonitorNames() {
  static const std::vector<std::string> names = Names(Invariants());
  return names;
}

void CheckParameters(NameCheck& check, const std::string& path, const std::string& owner,
                     const std::vector<core::Parameter>& given, const std::vector<Parameter>& known) {
  for (const core::Parameter& parameter : given) {
    if (std::ranges::find(known, parameter.key, &Parameter::name) != known.end()) continue;
    check.Refuse(absl::StrCat(path, ".", parameter.key), "parameter of " + owner, parameter.key,
                 DescribedBy(known, &Parameter::help));
  }
}

// A fault's trigger must be a fact or message of this protocol. A trigger with a sender must be a message, since a fact
// belongs to a single node.
template <class Faults>
void CheckTriggers(NameCheck& check, const std::string& list, const Faults& faults, const Vocabulary& known,
                   const Overrides& ways) {
  if (std::ranges::none_of(faults, [](const auto& fault) { return fault.when.has_value(); })) return;
  std::vector<std::string> all = known.facts;
  all.insert(all.end(), known.messages.begin(), known.messages.end());
  all.insert(all.begin(), known.actions.begin(), known.actions.end());
  for (std::size_t i = 0; i < faults.size(); ++i) {
    if (!faults[i].when) continue;
    const bool message = faults[i].when->from.has_value();
    const std::vector<std::string>& names = message ? known.messages : all;
    const auto path = [&] { return list + "[" + std::to_string(i) + "].when"; };
    if (sim::FindTriggerName(*faults[i].when, names) == names.end()) {
      check.Check(path(), message ? "message" : std::string(ways.trigger_noun), faults[i].when->what, names);
    } else if (!faults[i].when->pattern.empty() && std::ranges::count(known.actions, faults[i].when->what) == 0) {
      check.Add(path(), absl::InvalidArgumentError("only an action of programs can have a pattern"));
    }
  }
}

// A fault may be limited to one type of the protocol's messages.
template <class Faults>
void CheckMessages(NameCheck& check, const std::string& list, const Faults& faults, const Vocabulary& known) {
  for (std::size_t i = 0; i < faults.size(); ++i) {
    for (const auto& [key, value] : faults[i].params) {
      if (key != sim::kMessageParameter.name || value.empty() || value == sim::kAnyMessage) continue;
      check.Check(absl::StrCat(list, "[", i, "].params.", key), "message", value, known.messages);
    }
  }
}

// A seed file may name a point that a fix has removed.
void CheckFaultPoints(NameCheck& check, const std::string& list, const std::vector<sim::FaultPlan>& faults,
                      const Vocabulary& known) {
  for (std::size_t i = 0; i < faults.size() && known.probes != nullptr; ++i) {
    if (faults[i].kind != sim::kFaultPointKind) continue;
    const auto name = std::ranges::find(faults[i].params, sim::kFaultPointName, &core::Parameter::key);
    const std::vector<std::string> points = known.FaultPoints();
    if (points.empty()) {
      check.Add(absl::StrCat(list, "[", i, "].kind"), absl::NotFoundError("these nodes never call env.FaultPoint"));
    } else {
      check.Check(absl::StrCat(list, "[", i, "].params.name"), "fault point",
                  name == faults[i].params.end() ? "" : name->value, points);
    }
  }
}

template <class Faults>
void CheckStates(NameCheck& check, const std::string& list, const Faults& faults, const Vocabulary& known) {
  for (std::size_t i = 0; i < faults.size(); ++i) {
    const auto check_target = [&](const std::string& field, const std::string& target) {
      const std::optional<std::string> state = sim::StateOfTarget(target);
      if (!state) return;
      const std::string path = absl::StrCat(list, "[", i, "].", field);
      if (known.states.empty()) {
        check.Add(path, absl::NotFoundError("these nodes declare no kStateNames; see `faultline list targets`"));
      } else {
        check.Check(path, "state", *state, known.states);
      }
    };
    for (std::size_t place = 0; place < faults[i].targets.size(); ++place)
      check_target(absl::StrCat("targets[", place, "]"), faults[i].targets[place]);
    for (const auto& [key, value] : faults[i].params) {
      if (key == sim::kWithParameter.name) check_target("params." + key, value);
    }
  }
}

// Reports each value that cannot be parsed. If all can, reports values that are inconsistent with each other.
void CheckConfig(NameCheck& check, const std::string& path, const Protocol& protocol, const sim::Plan& plan) {
  if (!protocol.check) return;
  absl::Status status = protocol.check(plan);
  if (status.ok()) return;
  sim::Plan rest = plan;
  bool read = true;
  for (const core::Parameter& parameter : plan.config) {
    const std::string about = "cluster.config." + parameter.key + ": ";
    const std::string problem(status.message());
    if (!problem.starts_with(about)) continue;
    read = false;
    check.Add(path + "." + parameter.key, absl::InvalidArgumentError(problem.substr(about.size())));
    std::erase(rest.config, parameter);
    status = protocol.check(rest);
  }
  if (read) check.Add(path, status);
}

// Checks each target and parameter separately, so that every error is reported.
void CheckFault(NameCheck& check, const std::string& path, const sim::FaultPlan& fault, const sim::Plan& plan) {
  if (sim::CheckFault(fault, plan.nodes, plan.regions, plan.tiers).ok()) return;
  sim::FaultPlan part = fault;
  part.targets.clear();
  part.params.clear();
  check.Add(path, sim::CheckFault(part, plan.nodes, plan.regions, plan.tiers));
  for (std::size_t i = 0; i < fault.targets.size(); ++i)
    check.Add(absl::StrCat(path, ".targets[", i, "]"),
              sim::CheckTarget(fault.targets[i], plan.nodes, plan.regions, plan.tiers));
  const auto kind = static_cast<std::size_t>(sim::FindFaultKind(fault.kind));
  for (const core::Parameter& parameter : fault.params) {
    const std::string about = parameter.key + ": ";
    absl::Status status = sim::CheckParameters(*sim::FaultKinds()[kind], {parameter});
    if (status.ok())
      status = sim::CheckPlaces(*sim::FaultKinds()[kind], {parameter}, plan.nodes, plan.regions, plan.tiers);
    const std::string problem(status.message());
    if (problem.empty()) continue;
    check.Add(path + ".params." + parameter.key,
              absl::InvalidArgumentError(problem.substr(problem.starts_with(about) ? about.size() : 0)));
  }
}

void CheckCalls(NameCheck& check, const sim::WorkloadPlan& plan, const invariants::workloads::Workload* workload) {
  const auto is_foreign = [&](core::ClientCall::Function function) {
    return workload == nullptr || std::ranges::count(workload->functions, function) == 0;
  };
  for (std::size_t place = 0; plan.sent && place < plan.sent->size(); ++place) {
    const std::optional<core::ClientCall>& call = (*plan.sent)[place].call;
    if (!call) continue;
    const bool lacks_steps =
        !call->has_steps() && workload != nullptr && consistency::HasTransactions(workload->model());
    if (is_foreign(call->function) || lacks_steps ||
        std::ranges::any_of(call->steps, is_foreign, &core::ClientCall::Step::function))
      check.Add(absl::StrCat("requests.request[", place, "].call"),
                absl::InvalidArgumentError("workload.model has no such operation"));
  }
}

void CheckWorkload(NameCheck& check, const std::string& path, const Protocol& protocol, const sim::WorkloadPlan& plan) {
  const invariants::workloads::Workload* const workload = invariants::workloads::FindWorkload(plan.model);
  std::vector<std::string> models;
  for (const invariants::workloads::Workload& one : invariants::workloads::Workloads()) models.emplace_back(one.name);
  if (plan.model.empty()) {
    if (protocol.takes_calls && protocol.ways.has_handlers)
      check.Add(path + ".model", absl::InvalidArgumentError(protocol.name + " takes core::ClientCall, so want one of " +
                                                            absl::StrJoin(models, ", ")));
  } else if (!protocol.takes_calls) {
    check.Add(
        path + ".model",
        absl::InvalidArgumentError(
            protocol.name + " has requests of its own; a model needs programs, or a node that takes core::ClientCall"));
  } else {
    check.Check(path + ".model", "model", plan.model, models);
  }
  if (workload != nullptr && !plan.consistency.empty())
    check.Check(path + ".consistency", "consistency", plan.consistency,
                {workload->consistencies.begin(), workload->consistencies.end()});
  if (plan.lease != core::Duration{} && plan.consistency != "lease")
    check.Add(path + ".lease", absl::InvalidArgumentError("only locks with the consistency \"lease\" have one"));
  CheckCalls(check, plan, workload);
}

void CheckReaders(NameCheck& check, const std::string& prefix, const Protocol& protocol,
                  const scenarios::LoadedScenario& scenario) {
  if (!scenario.traces || !scenario.plan.readers || scenario.plan.programs) return;
  const auto& topology = scenario.traces->topology;
  if (!protocol.answers_queries) {
    check.Add(prefix + "traces.readers",
              absl::InvalidArgumentError(protocol.name + " has no store that can be queried"));
  } else if (topology && topology->MainDestination() != facts::kBackend) {
    check.Add(prefix + "traces.readers",
              absl::InvalidArgumentError("readers query the backend, and no tier exports to it"));
  }
}

// `judge` is called only for faults whose names are valid.
template <class Faults, class Judge>
void CheckFaults(NameCheck& check, const std::string& list, const Faults& faults, const std::vector<FaultEntry>& known,
                 const Judge& judge) {
  for (std::size_t i = 0; i < faults.size(); ++i) {
    const std::string path = list + "[" + std::to_string(i) + "]";
    const std::size_t before = check.problems();
    const auto entry = std::ranges::find(known, faults[i].kind, &FaultEntry::name);
    if (entry == known.end()) {
      check.RefuseKind(path + ".kind", faults[i].kind, known);
      continue;
    }
    CheckParameters(check, path + ".params", entry->name, faults[i].params, entry->parameters);
    if (check.problems() == before) judge(path, faults[i]);
  }
}

}  // namespace

absl::Status CheckNames(const scenarios::LoadedScenario& scenario, const std::string& prefix) {
  const sim::Plan& plan = scenario.plan;
  NameCheck check(scenario.where);
  const Protocol* const protocol = FindProtocol(plan.protocol);
  if (protocol == nullptr) {
    check.Check(prefix + "cluster.protocol", "protocol", plan.protocol, ProtocolNames());
  } else {
    const std::size_t before = check.problems();
    CheckParameters(check, prefix + "cluster.config", plan.protocol, plan.config, protocol->parameters);
    if (check.problems() == before) CheckConfig(check, prefix + "cluster.config", *protocol, plan);
    CheckWorkload(check, prefix + "workload", *protocol, plan.workload);
    CheckReaders(check, prefix, *protocol, scenario);
    const Vocabulary& known = scenario.traces ? protocol->of_collectors : protocol->of_clients;
    CheckTriggers(check, prefix + "faults", plan.faults, known, protocol->ways);
    if (plan.windows) CheckTriggers(check, "windows", *plan.windows, known, protocol->ways);
    CheckMessages(check, prefix + "faults", plan.faults, known);
    if (plan.windows) CheckMessages(check, "windows", *plan.windows, known);
    CheckFaultPoints(check, prefix + "faults", plan.faults, known);
    CheckStates(check, prefix + "faults", plan.faults, known);
    if (plan.windows) CheckStates(check, "windows", *plan.windows, known);
  }
  const auto refuse = protocol == nullptr ? nullptr : protocol->ways.refuse;
  if (refuse != nullptr) {
    for (const auto& [path, reason] : refuse(plan, scenario.traces.has_value(), prefix))
      check.Add(path, absl::InvalidArgumentError(reason));
  }
  const auto check_order = [&](const std::string& path, const auto& fault) {
    if (protocol == nullptr || refuse != nullptr) return;
    const Vocabulary& known = scenario.traces ? protocol->of_collectors : protocol->of_clients;
    const OrderProblem problem = CheckOrder(*protocol, known, plan, fault.kind, fault.targets, fault.params);
    if (!problem.field.empty()) check.Add(path + "." + problem.field, absl::InvalidArgumentError(problem.text));
  };
  CheckFaults(check, prefix + "faults", plan.faults, KnownFaults(),
              [&](const std::string& path, const sim::FaultPlan& fault) {
                CheckFault(check, path, fault, plan);
                check_order(path, fault);
              });
  if (plan.windows) {
    CheckFaults(
        check, "windows", *plan.windows, KnownFaults(), [&](const std::string& path, const sim::FaultWindow& window) {
          const auto kind = static_cast<std::size_t>(sim::FindFaultKind(window.kind));
          check.Add(path + ".params", sim::CheckParameters(*sim::FaultKinds()[kind], window.params));
          check.Add(path + ".params",
                    sim::CheckPlaces(*sim::FaultKinds()[kind], window.params, plan.nodes, plan.regions, plan.tiers));
          for (const std::string& target : window.targets)
            check.Add(path + ".targets", sim::CheckTarget(target, plan.nodes, plan.regions, plan.tiers));
          check_order(path, window);
        });
  }
  if (const std::optional<ClockErrorExcess> excess = ExcessOfClockErrors(plan)) {
    check.Add((excess->field.starts_with("windows") ? "" : prefix) + excess->field,
              absl::InvalidArgumentError(absl::StrCat(
                  "offsets and steps that overlap may put a clock off by ", core::FormatDuration(excess->sum),
                  "; want at most ", core::FormatDuration(excess->most), ", so that its date stays after 1970")));
  }
  const std::vector<std::string>& monitors = MonitorNames();
  for (std::size_t i = 0; i < plan.without.size(); ++i)
    check.Check(prefix + "expect.without[" + std::to_string(i) + "]", "invariant", plan.without[i], monitors);
  for (std::size_t i = 0; i < plan.holds.size(); ++i) {
    check.Check(prefix + "expect.holds[" + std::to_string(i) + "]", "invariant", plan.holds[i], monitors);
  }
  if (!plan.violates.empty()) check.Check(prefix + "expect.violates", "invariant", plan.violates, monitors);
  if (!plan.until.empty()) check.Check(prefix + "run.until", "invariant", plan.until, monitors);
  const auto check_gaps = [&](const std::string& field, const auto& gaps) {
    for (int i = 0; i < gaps.size(); ++i)
      check.Check(prefix + field + "[" + std::to_string(i) + "].monitor", "invariant", gaps[i].monitor(), monitors);
  };
  check_gaps("expect.known_gaps", scenario.proto.expect().known_gaps());
  check_gaps("expect.sooner", scenario.proto.expect().sooner());
  return scenarios::Together(scenario.where, {check.status()});
}

absl::Status CheckLosses(const scenarios::LoadedScenario& scenario) {
  constexpr std::string_view kRule = "span-delivery";
  const sim::Plan& plan = scenario.plan;
  const bool named =
      plan.violates == kRule || std::find(plan.holds.begin(), plan.holds.end(), kRule) != plan.holds.end();
  const bool may_have_spans = scenario.traces || scenario.proto.has_swarm() || sim::programs::HasServices(plan);
  if (plan.max_clock_skew && !may_have_spans) {
    return absl::InvalidArgumentError(
        scenario.where.Error("expect.max_clock_skew", "without a `traces` block there are no spans to stamp"));
  }
  if ((plan.max_partial_traces || plan.max_duplicated) && (!scenario.traces || plan.programs)) {
    return absl::InvalidArgumentError(
        scenario.where.Error(plan.max_duplicated ? "expect.max_duplicated" : "expect.max_partial_traces",
                             "it needs a `traces` block, and simulated collectors instead of programs"));
  }
  if (plan.max_delay && (!scenario.traces || plan.programs)) {
    return absl::InvalidArgumentError(scenario.where.Error(
        "expect.max_delay", "it needs a `traces` block, and simulated collectors instead of programs"));
  }
  if (plan.downstream_availability && (plan.tiers.empty() || plan.programs)) {
    return absl::InvalidArgumentError(scenario.where.Error(
        "expect.downstream_availability",
        "without `traces.tiers` there is only one hop, and expect.availability limits its outages"));
  }
  std::string problem;
  if (named && !plan.max_dropped)
    problem = "span-delivery judges this share of spans: \"0%\" allows none to be dropped";
  if (plan.max_dropped && !may_have_spans) problem = "without a `traces` block there are no spans to drop";
  if (problem.empty()) return absl::OkStatus();
  return absl::InvalidArgumentError(scenario.where.Error("expect.max_dropped", problem));
}

absl::Status CheckVictims(const Experiment& experiment) {
  const sim::Plan& plan = experiment.scenario.plan;
  if (!experiment.traffic || !plan.windows) return absl::OkStatus();
  const std::uint32_t applications = collector::Assign(*experiment.traffic).applications();
  const std::uint32_t first = sim::programs::FirstApplicationOf(plan) + experiment.traffic->tiers.nodes;
  for (std::size_t i = 0; i < plan.windows->size(); ++i) {
    for (const core::NodeId node : (*plan.windows)[i].nodes) {
      if (core::Number(node) < first + applications) continue;
      return absl::InvalidArgumentError(experiment.scenario.where.Error(
          absl::StrCat("windows[", i, "].nodes"),
          absl::StrCat("no node ", core::Text(node), " in a cluster of ", plan.nodes, " with ", applications,
                       applications == 1 ? " application" : " applications")));
    }
  }
  return absl::OkStatus();
}

absl::Status CheckEnvelopes(const Experiment& experiment) {
  constexpr std::uint64_t kMostBytes = std::uint64_t{1} << 30;
  if (!experiment.traffic || !experiment.traffic->tiers.topology) return absl::OkStatus();
  std::uint64_t bytes = 0;
  for (const tracing::RecordedExport& recorded : experiment.traffic->recorded) {
    for (const tracing::SpanRef& span : tracing::Split(recorded.batch)) bytes += span.envelope_size();
  }
  if (bytes <= kMostBytes) return absl::OkStatus();
  return absl::InvalidArgumentError(
      "too many traces for tiers: with a copy for each span, their resources take over 1 GiB; replay fewer");
}

absl::Status CheckRecordingLength(const Experiment& experiment) {
  constexpr auto kLongestStorm = std::chrono::hours(24);
  const auto recurs = [](const sim::FaultPlan& fault) { return fault.every.has_value(); };
  if (!experiment.traffic || std::ranges::none_of(experiment.scenario.plan.faults, recurs)) return absl::OkStatus();
  const auto length = std::chrono::ceil<std::chrono::hours>(collector::ReplayLength(*experiment.traffic));
  if (length <= kLongestStorm) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat(
      "traces.speed: the recording takes ", length.count(), "h to replay, and faults may recur for at most 24h; ",
      "raise traces.speed (up to 1000), or leave out the spans that are far from the others"));
}

absl::Status CheckDefaults(const Protocol& protocol) {
  sim::Plan plan;
  for (const Parameter& parameter : protocol.parameters) plan.config.push_back({parameter.name, parameter.fallback});
  const absl::Status status = protocol.check(plan);
  if (status.ok()) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrCat("a default of the protocol ", protocol.name, " is outside its range: ", status.message()));
}

}  // namespace tools::internal
