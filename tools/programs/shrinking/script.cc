#include "tools/programs/shrinking/script.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "invariants/traits.h"
#include "scenarios/format/seed_file.h"
#include "sim/faults/pattern.h"
#include "sim/programs/plan.h"
#include "sim/programs/report.h"
#include "tools/findings/failure.h"
#include "tools/findings/shrinking/calls.h"

namespace tools::scripts {
namespace {

using core::Duration;
using sim::programs::Action;
using sim::programs::Moment;

// A fault at a fixed time counts as following an action that is at most this old.
constexpr Duration kRecentAction = std::chrono::milliseconds(20);
// A landmark is at most this old, and happens at most once for so many writes.
constexpr Duration kRecentLandmark = std::chrono::milliseconds(100);
constexpr std::ptrdiff_t kWritesOfALandmark = 4;
// The storm outlasts the violation by this, since a smaller version may fail a little later.
constexpr Duration kSpareTime = std::chrono::milliseconds(500);

// A history names the key 3 "k3".
std::uint32_t NumberOfKey(std::string_view name) {
  std::uint32_t number = 0;
  if (name.starts_with('k')) std::from_chars(name.data() + 1, name.data() + name.size(), number);
  return number;
}

scenarios::SeedFile FrameOf(scenarios::SeedFile file, const sim::Plan& plan, const sim::Report& report) {
  file.clear_windows();
  file.clear_requests();
  file.clear_expected();
  file.clear_rate();
  scenarios::Scenario& scenario = *file.mutable_scenario();
  scenario.clear_faults();
  if (!scenario.cluster().kernel().file_system().empty() || !report.programs->file_system.empty()) {
    const auto model = static_cast<std::size_t>(plan.programs->machines.front().kernel.file_system);
    scenario.mutable_cluster()->mutable_kernel()->set_file_system(std::string(sim::programs::kDiskModelNames[model]));
  }
  scenario.mutable_cluster()->set_nodes(plan.nodes);
  if (plan.workload.clients > 0) scenario.mutable_workload()->set_clients(plan.workload.clients);
  scenario.mutable_run()->clear_warm_up();
  scenario.mutable_run()->clear_quiet();
  // A trial ends at this violation, and needs to pass no other unless this run has.
  const std::string& violated = report.violation->monitor;
  if (invariants::HasTraits(violated, invariants::kBackstop)) scenario.mutable_run()->set_until(violated);
  if (scenario.run().until() != violated) scenario.mutable_run()->clear_until();
  const bool may_pass_a_gap = !scenario.expect().known_gaps().empty() && report.known_gap.empty();
  if (!may_pass_a_gap) scenario.mutable_run()->clear_keep_going();
  return file;
}

void AddCalls(const sim::Report& report, const consistency::History& history, Script& script) {
  for (const sim::SentRequest& sent : report.sent) {
    const core::RequestId id{core::ClientId{sent.client}, sent.sequence};
    if (sent.at <= report.violation->time)
      script.requests.push_back({sent, true, std::ranges::count(report.violation->details.requests, id) > 0});
  }
  for (const consistency::Operation& seen : history.operations) {
    if (seen.outcome == consistency::Outcome::kOk) script.ready = std::min(script.ready, Duration{seen.returned_ns});
  }
}

// The history begins with the storm's requests, in the same order.
void AddRequests(const sim::Report& report, const consistency::History& history, Script& script) {
  for (std::size_t i = 0; i < report.sent.size() && report.sent[i].at <= report.violation->time; ++i) {
    Request& request = script.requests.emplace_back(Request{report.sent[i]});
    if (i >= history.operations.size()) continue;
    const consistency::Operation& seen = history.operations[i];
    const bool reads = seen.function == consistency::Function::kRead;
    request.operation = reads ? Request::Operation::kRead : Request::Operation::kWrite;
    request.key = NumberOfKey(history.keys[seen.key]);
    request.answered = seen.outcome == consistency::Outcome::kOk;
    request.violates = Duration{seen.returned_ns} == report.violation->time;
    if (request.answered) script.ready = std::min(script.ready, Duration{seen.returned_ns});
  }
}

bool Counts(const sim::Trigger& trigger, const Moment& moment) {
  return trigger.what == sim::programs::kActionNames[static_cast<std::size_t>(moment.action)] &&
         (!trigger.node || core::Number(*trigger.node) == moment.node) &&
         sim::MatchesPattern(trigger.pattern, moment.text);
}

bool Follows(const Fault& fault, const Moment& moment) {
  if (fault.when) return moment.time + fault.when->after == fault.begin && Counts(*fault.when, moment);
  return moment.action < Action::kReplied && moment.time < fault.begin && fault.begin - moment.time <= kRecentAction &&
         fault.Hits(core::NodeId{moment.node});
}

sim::Trigger TriggerAt(const Moment& moment, Duration begin) {
  // In a shorter run, other lines are rare.
  const Action action = moment.action == Action::kLoggedRarely ? Action::kLogged : moment.action;
  sim::Trigger trigger;
  trigger.what = sim::programs::kActionNames[static_cast<std::size_t>(action)];
  if (!moment.text.empty()) trigger.pattern = sim::ShapeOf(moment.text);
  trigger.node = core::NodeId{moment.node};
  trigger.after = begin - moment.time;
  return trigger;
}

void FindAction(const std::vector<Moment>& moments, const Script& script, Fault& fault) {
  const auto found = std::find_if(moments.rbegin(), moments.rend(), [&](const Moment& m) { return Follows(fault, m); });
  if (found == moments.rend()) return;
  sim::Trigger& trigger = fault.action.emplace(TriggerAt(*found, fault.begin));
  const Duration since = StimulusOf(script, fault);
  trigger.occurrence = static_cast<std::uint32_t>(
      std::count_if(found, moments.rend(), [&](const Moment& m) { return m.time >= since && Counts(trigger, m); }));
}

// The latest one is best, since delays vary between runs.
void FindLandmark(const std::vector<Moment>& moments, const Script& script, Fault& fault) {
  const auto is_candidate = [&](const Moment& moment) {
    const core::NodeId node{moment.node};
    return moment.action != Action::kStarted && moment.action < Action::kReplied && moment.time <= fault.begin &&
           fault.Hits(node) && node == script.failed.value_or(node);
  };
  const auto writes = std::ranges::count_if(script.requests, [&](const Request& request) {
    return request.may_write() && request.answered && request.at <= fault.begin;
  });
  std::set<std::pair<std::string, std::string>> seen;
  for (auto moment = moments.rbegin(); moment != moments.rend() && moment->time + kRecentLandmark >= fault.begin;
       ++moment) {
    // Unrelated steps sync the same folder, and the pattern "." matches most files.
    if (!is_candidate(*moment) || moment->text == ".") continue;
    const sim::Trigger trigger = TriggerAt(*moment, fault.begin);
    if (!seen.emplace(trigger.what, trigger.pattern).second) continue;
    const auto is_alike = [&](const Moment& other) { return other.time >= script.ready && Counts(trigger, other); };
    if (std::count_if(moment + 1, moments.rend(), is_alike) * kWritesOfALandmark > writes) continue;
    fault.landmark = trigger;
    return;
  }
}

void AddFaults(const sim::Report& report, Script& script) {
  for (const sim::FaultWindow& window : report.windows) {
    if (window.begin > report.violation->time) continue;
    const auto later = std::ranges::upper_bound(script.faults, window.begin, {}, &Fault::begin);
    script.faults.insert(later, Fault{window})->end = std::min(window.end, script.storm);
  }
  for (Fault& fault : script.faults) {
    FindAction(report.programs->moments, script, fault);
    if (fault.is_crash()) FindLandmark(report.programs->moments, script, fault);
    for (const Moment& moment : report.programs->moments) {
      if (moment.action == Action::kLeaderElected && moment.time <= fault.begin)
        fault.leader = core::NodeId{moment.node};
    }
  }
  if (!script.faults.empty()) script.first_leader = script.faults.front().leader;
}

// A seed file's times count from the storm's beginning, which an edit may move.
void CountFromStorm(sim::Report& report, consistency::History& history) {
  const Duration began = report.programs->storm_began;
  report.programs = std::make_shared<sim::programs::ProgramsReport>(*report.programs);
  std::erase_if(report.programs->moments,
                [began](const Moment& one) { return one.time < began && one.action != Action::kLeaderElected; });
  for (Moment& moment : report.programs->moments) moment.time -= began;
  for (sim::FaultWindow& window : report.windows) sim::programs::Shift(window, -began);
  for (sim::SentRequest& request : report.sent) request.at -= began;
  for (consistency::Operation& operation : history.operations) {
    if (operation.returned_ns >= 0)
      operation.returned_ns = std::max<std::int64_t>(operation.returned_ns - began.count(), 0);
  }
  sim::Violation& violation = *report.violation;
  violation.time = std::max(violation.time - began, Duration{});
  if (violation.details.cause_at) *violation.details.cause_at -= began;
}

// A kill is the plainest crash, and a power failure that keeps random changes is the least plain.
std::size_t DetailsOf(const Fault& fault) {
  constexpr std::size_t kOfRandomLoss = 2;
  std::size_t details = fault.nodes.size(), of_loss = fault.is_crash() ? kOfRandomLoss : 0;
  for (const core::Parameter& parameter : fault.params) {
    if (parameter.key != "keeps") {
      ++details;
    } else if (parameter.value != "random") {
      of_loss = parameter.value == "all" ? 0 : 1;
    }
  }
  return details + of_loss;
}

}  // namespace

bool Fault::is_crash() const {
  const sim::FaultTraits& traits = sim::TraitsOf(kind);
  if (traits.stop != sim::FaultTraits::Stop::kPowerFailure || traits.stops_in_window) return false;
  const sim::FaultKind& own = *sim::FaultKinds()[static_cast<std::size_t>(sim::FindFaultKind(kind))];
  return std::ranges::count(own.parameters, "keeps", &sim::FaultParameter::name) > 0;
}

bool Fault::Hits(core::NodeId node) const { return std::find(nodes.begin(), nodes.end(), node) != nodes.end(); }

Script ScriptOf(const scenarios::SeedFile& file, const sim::Plan& plan, sim::Report report,
                consistency::History history) {
  CountFromStorm(report, history);
  const sim::Violation& violation = *report.violation;
  const Duration enough = std::chrono::ceil<std::chrono::milliseconds>(violation.time + kSpareTime);
  Script script{FrameOf(file, plan, report), report.seed, std::min(plan.storm, enough)};
  if (Failure{violation.monitor}.IsWrongRead()) {
    script.key = violation.details.key;
  } else if (violation.node && core::Number(*violation.node) < plan.nodes) {
    script.failed = violation.node;
    script.doomed = violation.details.cause_at.value_or(Duration::max());
  }
  (plan.workload.model.empty() ? AddRequests : AddCalls)(report, history, script);
  AddFaults(report, script);
  return script;
}

scenarios::SeedFile FileOf(const Script& script) {
  scenarios::SeedFile file = script.frame;
  file.set_seed(std::to_string(script.seed));
  file.mutable_scenario()->mutable_run()->set_duration(core::FormatDuration(script.storm));
  scenarios::LoadedScenario scenario;
  scenario.plan.workload.sent.emplace(script.requests.begin(), script.requests.end());
  sim::Report report;
  report.windows.assign(script.faults.begin(), script.faults.end());
  const scenarios::SeedFile parts = scenarios::SeedFileOf(scenario, report, {}, "");
  *file.mutable_windows() = parts.windows();
  if (file.scenario().workload().clients() > 0) *file.mutable_requests() = parts.requests();
  return file;
}

Duration LastWriteBy(const Script& script, Duration time) {
  Duration last{};
  for (const Request& request : script.requests) {
    if (request.may_write() && request.at <= time) last = request.at;
  }
  return last;
}

Duration LastRestartBy(const Script& script, Duration time) {
  Duration last{};
  for (const Fault& fault : script.faults) {
    const bool restarts = fault.restarts() && !sim::TraitsOf(fault.kind).stops_in_window;
    if (restarts && fault.begin < time && fault.end <= time) last = std::max(last, fault.end);
  }
  return last;
}

Duration StimulusOf(const Script& script, const Fault& fault) {
  const Duration time = fault.begin - fault.action->after;
  const std::optional<Action> action = sim::programs::ActionNamed(fault.action->what);
  if (action == Action::kStarted || action == Action::kRecovering) return LastRestartBy(script, time);
  return std::max(LastRestartBy(script, time), LastWriteBy(script, time));
}

Size SizeOf(const Script& script) {
  const scenarios::SeedFileSize frame = scenarios::SizeOf(script.frame);
  Size size{script.faults.size(), script.requests.size(), frame.nodes, frame.clients, frame.settings, script.storm};
  for (const Fault& fault : script.faults) size.details += DetailsOf(fault);
  for (const Request& request : script.requests)
    size.details +=
        request.call ? request.call->steps.size() + (SimplerCalls(script.frame, *request.call).empty() ? 0 : 1) : 0;
  return size;
}

}  // namespace tools::scripts
