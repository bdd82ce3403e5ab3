#include "tools/programs/binding.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <vector>

#include "sim/liveness/time_bounds.h"
#include "sim/programs/report.h"
#include "sim/results/service_levels.h"
#include "tools/binding/applicability/exclusions.h"
#include "tools/binding/audit.h"
#include "tools/binding/bound.h"
#include "tools/binding/checker.h"
#include "tools/binding/observer.h"
#include "tools/programs/computer.h"
#include "tools/programs/facts/fact_rules.h"
#include "tools/programs/maelstrom/operations.h"

namespace tools::programs {
namespace {

std::unique_ptr<Workload> MakeLoad(Setup& setup) {
  if (sim::programs::IsLoneTest(setup.plan)) return MakeLoneTestWorkload(setup);
  if (setup.job.traffic) return setup.plan.readers ? MakeStorageWorkload(setup) : MakePipelineWorkload(setup);
  if (!setup.plan.programs->maelstrom.empty()) return MakeMaelstromWorkload(setup);
  if (setup.plan.programs->has_test) return MakeTestWorkload(setup);
  if (!setup.plan.workload.model.empty()) return MakeModelClientsWorkload(setup);
  return MakeClientsWorkload(setup);
}

// It tells a first start that a fault has broken from a wrong setting.
bool ServesWithoutFaults(const Job& job) {
  if (!HasFaults(*job.plan)) return false;
  const auto control = RunWithoutFaults(job);
  return control.ok() && std::ranges::any_of(control->monitors, [](const sim::MonitorReport& monitor) {
           return invariants::HasTraits(monitor.name, invariants::kOfService) &&
                  monitor.outcome == sim::Outcome::kHolds;
         });
}

bool EndsWhenStuck(const sim::Plan& plan) {
  return plan.programs->settles_until_served && plan.workload.clients > 0 && plan.programs->maelstrom.empty() &&
         !plan.programs->services && !sim::programs::QuirksOf(plan).settles_although_stuck;
}

// An operation with only `begin` is given up when the faults end. Any other must be finished first.
bool HasLongOperations(const sim::Plan& plan) {
  const bool counts_all = sim::programs::QuirksOf(plan).waits_for_all_operations;
  return std::ranges::any_of(plan.programs->operators, [counts_all](const sim::programs::OperatorPlan& member) {
    return std::ranges::any_of(member.operations, [counts_all](const sim::programs::OperationPlan& operation) {
      return counts_all || operation.stops || !operation.end.empty();
    });
  });
}

bool IsFailure(const Fact& fact) {
  return std::holds_alternative<facts::LibraryFailed>(fact) || std::holds_alternative<facts::RestartFailed>(fact) ||
         std::holds_alternative<facts::AssertionFailed>(fact);
}

struct FirstBreach {
  Cluster& cluster;

  void On(core::NodeId /*node*/, const invariants::Breach& /*breach*/, core::TrueTime /*now*/) {
    if (!cluster.calls_at_violation) cluster.calls_at_violation = cluster.calls;
  }
};

invariants::Announcer AnnouncerOfPrograms(const Setup& setup) {
  invariants::Announcer announcer = AnnouncerOf(Machines::type());
  if (setup.driver) announcer.of_workload = setup.driver->invariant();
  announcer.supplied = invariants::internal::kTagsOf<SuppliedFact>;
  return announcer;
}

// Leaves the invariants of progress undecided if the run does not show that the programs are to blame.
class ProgramsChecker final : public PanelChecker {
 public:
  ProgramsChecker(HistoryRecorder* recorder, Cluster& cluster)
      : PanelChecker(AnnouncerOfPrograms(cluster.setup), cluster.setup.silent), cluster_(cluster) {
    RecordHistory(recorder);
    if (cluster.setup.driver) panel().AddObserver(cluster.setup.driver->Attach(panel()));
    for (invariants::Monitor* observer : cluster.setup.observers) panel().AddObserver(*observer);
    panel().AddObserver(breaches_);
    if (cluster.setup.audit) panel().AddObserver(cluster.setup.audit->Watch(panel()));
    if (cluster.announcements)
      cluster.fact_rules = &fact_rules_.emplace(cluster.setup, *cluster.announcements, panel());
  }
  void OnEngineFact(core::NodeId node, const facts::Engine& fact) override {
    if (std::holds_alternative<facts::Closing>(fact)) cluster_.closing = true;
    const auto* const settle = std::get_if<facts::TimeToSettle>(&fact);
    if (settle != nullptr && EndsWhenStuck(cluster_.setup.plan)) cluster_.time_to_serve = settle->needed;
    PanelChecker::OnEngineFact(node, fact);
    if (fact_rules_) fact_rules_->OnEngineFact(node, fact);
  }
  void OnFact(core::NodeId node, const core::Any& fact) override { Tell(node, core::VariantOf<Fact>(fact)); }
  // The facts of failures have only a sentence, so their details come from the cluster.
  void Tell(core::NodeId announcer, const Fact& fact) {
    const core::NodeId node = cluster_.workload.ActorOf(announcer, fact);
    if (!IsFailure(fact) || cluster_.failures.empty()) {
      panel().OnFact(node, fact.index(), core::internal::HeldBy(fact));
      if (fact_rules_) fact_rules_->OnFact(node, fact);
      return;
    }
    const std::vector<invariants::Monitor*> holding = Holding();
    panel().OnFact(node, fact.index(), core::internal::HeldBy(fact));
    for (invariants::Monitor* monitor : holding) {
      if (!monitor->violation.empty()) monitor->details = cluster_.failures.front();
    }
    cluster_.failures.pop_front();
  }
  void JudgeEnd() override {
    std::vector<std::string_view> progress = invariants::NamesWithAny(invariants::kOfHealedCore);
    std::erase_if(progress, [](std::string_view name) { return invariants::HasTraits(name, invariants::kOfLosses); });
    const bool has_clients = cluster_.setup.plan.workload.clients > 0;
    const std::string idle(cluster_.served ? cluster_.setup.evidence.NeverAcknowledged() : "operation");
    // A cluster that has taken the first write, and serves nothing in the end, has failed on its load.
    const bool has_broken = cluster_.has_first_write && EndsWhenStuck(cluster_.setup.plan) &&
                            !cluster_.setup.evidence.WasServedAfterHealing();
    // Without clients, the facts show whether the programs work.
    std::vector<std::string_view> of_work = progress;
    if (fact_rules_ && !has_clients)
      std::erase_if(of_work, [&](std::string_view name) { return fact_rules_->Has(name); });
    if (!idle.empty() && !has_broken && !(has_clients && ServesWithoutFaults(cluster_.setup.job)))
      panel().Excuse(of_work,
                     "no " + idle + " ever succeeded, so see the logs for a wrong setting or a broken first start");
    for (const auto& computer : cluster_.computers) {
      if (const std::string work = computer->UnfinishedWork(); !work.empty())
        cluster_.setup.evidence.NoteUnfinished(cluster_.disabled = work);
    }
    if (!cluster_.disabled.empty()) panel().Excuse(progress, cluster_.disabled);
    if (cluster_.disabled.empty() && !cluster_.damaged.empty())
      panel().Excuse(invariants::NamesWithAny(invariants::kOfService), cluster_.damaged);
    const std::optional<sim::ReadersPlan>& readers = cluster_.setup.plan.readers;
    if (readers && cluster_.damaged_nodes.size() > readers->most_lost_nodes.value_or(0))
      panel().Excuse(invariants::NamesWithAny(invariants::kOfHealedCore),
                     cluster_.damaged + ", beyond traces.readers.lost_nodes");
    const auto tell = [this](core::NodeId node, const Fact& fact) { Tell(node, fact); };
    for (const auto& computer : cluster_.computers) computer->EndRun(panel().now(), tell);
    cluster_.workload.AtEnd(tell);
    cluster_.workload.Witness([this](core::NodeId node, const SuppliedFact& fact) { return SupplyFact(node, fact); });
    if (const std::optional<sim::Ratio> share = cluster_.setup.plan.availability)
      tell(facts::kNobody, cluster_.setup.evidence.Successes(*share));
    if (fact_rules_) fact_rules_->AtEnd();
    PanelChecker::JudgeEnd();
  }

 private:
  std::vector<invariants::Monitor*> Holding() {
    std::vector<invariants::Monitor*> holding;
    for (const auto& seat : panel().seats()) {
      if (seat.monitor->violation.empty()) holding.push_back(seat.monitor.get());
    }
    return holding;
  }
  invariants::Monitor* SupplyFact(core::NodeId node, const SuppliedFact& fact) {
    const std::vector<invariants::Monitor*> holding = Holding();
    std::visit([&](const auto& one) { panel().OnSupplied(node, fact.index(), &one); }, fact);
    const auto violated =
        std::ranges::find_if(holding, [](const auto* monitor) { return !monitor->violation.empty(); });
    return violated == holding.end() ? nullptr : *violated;
  }

  Cluster& cluster_;
  std::optional<FactRules> fact_rules_;
  FirstBreach first_breach_{cluster_};
  tools::Observer<FirstBreach, std::variant<invariants::Breach>> breaches_{{&first_breach_}};
};

// Programs report no log versions, which the session guarantees need. The rules on vitals assume a known protocol.
Setup DefaultSetup(const Job& job, sim::Plan& plan) {
  using invariants::TagOf;
  plan.patience = plan.programs->recovery_timeout;
  plan.may_block = plan.elects = true;
  plan.independent_windows = true;
  plan.knows_convergence = false;
  const sim::programs::GroupPlan& servers = plan.programs->groups[plan.programs->served_by];
  plan.servers = {servers.first, servers.nodes};
  plan.caveats.insert(plan.caveats.end(), job.caveats.begin(), job.caveats.end());
  Setup setup{job, plan, static_cast<std::uint32_t>(plan.programs->machines.size())};
  setup.silent = {TagOf<facts::SessionGuaranteesPromised>(), TagOf<facts::Vitals>()};
  for (const invariants::FactTag fact : invariants::internal::kTagsOf<Fact>) setup.silent.push_back(fact);
  for (const invariants::FactTag fact : invariants::internal::kTagsOf<SuppliedFact>) setup.silent.push_back(fact);
  setup.Announces<facts::LibraryStarted, facts::LibraryFailed, facts::DiskBetrayed, facts::RestartSucceeded,
                  facts::RestartFailed, facts::AssertionHeld, facts::AssertionFailed>();
  if (plan.availability) setup.Announces<facts::SuccessesCounted>();
  if (plan.programs->facts) SelectFactRules(setup);
  return setup;
}

void CompleteSetup(Setup& setup) {
  sim::Plan& plan = setup.plan;
  // The recovery timeout is a generous bound, which would hide outages that clients notice.
  if (plan.workload.clients > 0) plan.normal_gap = std::min(plan.patience, plan.workload.timeout);
  core::Duration recovery = sim::SettleNeeded(plan) + kRestartDelay;
  // The storm may end in the middle of an operation, or of a first start.
  if (HasLongOperations(plan)) recovery *= 3;
  if (plan.programs->attacks_first_start) recovery += plan.programs->ready_timeout / 2;
  plan.settle_needed = HasFaults(plan) ? recovery + LongestTcpBackOff(plan) : recovery;
  // The factor allows for faults whose effects outlast the storm.
  if (plan.programs->settles_until_served) plan.settle = 2 * recovery + LongestTcpBackOff(plan) + setup.time_to_drain;
  const std::vector<invariants::FactTag> unstated = invariants::NotPromised(setup.promise);
  plan.exclusions = ExclusionsOf(plan, {.unstated = unstated});
  plan.provisional = ProvisionalExclusionsOf(plan);
  for (const invariants::FactTag fact : SilentFacts(plan.exclusions)) setup.silent.push_back(fact);
  if (plan.workload.model.empty()) return;
  // Maelstrom's transactions have no final reads, so its nodes need never share their writes. A lone node
  // has nobody to share them with, and must keep them.
  const bool is_kafka = plan.programs->maelstrom == "kafka";
  setup.driver = std::make_unique<WorkloadDriver>(
      plan,
      WorkloadDriver::Options{TimeForFinalReads(plan), LongestTcpBackOff(plan),
                              is_kafka || plan.programs->maelstrom.empty() || plan.nodes == 1, is_kafka,
                              plan.programs->maelstrom.empty() && !sim::programs::QuirksOf(plan).final_reads_ask_once});
}

// The reports of the nodes and invariants count these facts.
void DropCountedFacts(sim::Report& report) {
  for (const char* prefix :
       {"Library", "Restart", "Assertion", "Final", "DiskBetrayed", "MessagesCounted", "SpreadMeasured",
        "SuccessesCounted", "ViewRecovered", "LogComplete", "PromisesRecovered", "FactImpossible"})
    std::erase_if(report.announced, [&](const auto& fact) { return fact.first.starts_with(prefix); });
}

bool IsAddressSanitizer(const sim::programs::Inputs::value_type& input) {
  return input.second.is_code && input.first.second.find("/libasan.so") != std::string::npos;
}

// Nobody asks for service before the cluster is ready, so that time is no part of a share of availability.
void LeaveOutSetUp(core::Duration storm_began, sim::Report& report) {
  if (!report.service || !report.levels) return;
  const auto shorten = [storm_began](auto& level) {
    level.storm = std::max(level.storm - storm_began, level.unserved);
  };
  shorten(*report.service);
  std::ranges::for_each(report.levels->services, shorten);
}

void ReportPrograms(Cluster& cluster, sim::Report& report) {
  report.programs = std::make_shared<sim::programs::ProgramsReport>();
  report.programs->unsupported = cluster.unsupported;
  if (cluster.has_its_answer && report.violation) report.cut_short.clear();
  report.programs->ended_early = cluster.has_its_answer && !report.violation;
  report.programs->moments = cluster.moments.Take();
  const sim::programs::ProgramsPlan& plan = *cluster.setup.plan.programs;
  report.programs->client_machines =
      static_cast<std::uint32_t>(plan.machines.size()) - FirstClientOf(cluster.setup.plan);
  report.programs->storm_began = cluster.storm_began;
  LeaveOutSetUp(cluster.storm_began, report);
  report.programs->has_written = cluster.has_written;
  report.programs->attacked_first_start = plan.attacks_first_start;
  if (cluster.lost_unsynced)
    report.programs->file_system =
        sim::programs::kDiskModelNames[static_cast<std::size_t>(plan.machines.front().kernel.file_system)];
  for (const auto& computer : cluster.computers) computer->AddTo(report);
  AddInputs(cluster.setup.inputs_of_controls, report.programs->inputs);
  report.programs->stalls = std::move(cluster.stalls);
  if (std::ranges::any_of(report.programs->inputs, IsAddressSanitizer))
    report.notes.push_back(
        {"cluster.programs", "AddressSanitizer runs without its search for leaks, which needs ptrace"});
  for (std::size_t fact = report.announced.size(); fact-- > 0;) {
    if (std::ranges::count(cluster.setup.silent, invariants::internal::kTagsOf<Fact>[fact]) > 0)
      report.announced.erase(report.announced.begin() + static_cast<std::ptrdiff_t>(fact));
  }
  DropCountedFacts(report);
  report.programs->assertions = cluster.assertions;
  report.programs->evidence = cluster.setup.evidence.Evidence();
  report.programs->ended_untested = !cluster.untested.empty();
  if (!cluster.untested.empty()) report.programs->evidence.push_back(UntestedBecause(cluster.untested));
  cluster.operations.AddTotals(report.programs->evidence);
  if (!report.violation && !sim::programs::QuirksOf(cluster.setup.plan).accepts_untried_operations)
    cluster.operations.AddShortfalls(report.programs->evidence);
  cluster.workload.Finish(report);
  if (cluster.fact_rules != nullptr) cluster.fact_rules->Finish(report);
  if (report.violation && report.violation->stack.empty()) report.violation->stack = report.violation->details.stack;
}

absl::StatusOr<sim::Report> RunPrograms(const Job& job) try {
  if (!job.plan->programs) return absl::InvalidArgumentError("the scenario has no cluster.programs");
  const auto plan = std::make_shared<sim::Plan>(*job.plan);
  if (const auto& listed = plan->programs->machines.front().threads.listed; listed && listed->seed != job.options.seed)
    sim::programs::ListStalls(nullptr, *plan);
  Setup setup = DefaultSetup(job, *plan);
  const std::unique_ptr<Workload> workload =
      plan->programs->services ? MakeServicesWorkload(setup, MakeLoad) : MakeLoad(setup);
  CompleteSetup(setup);

  Cluster cluster{setup, *workload};
  if (plan->programs->facts)
    cluster.announcements.emplace(*plan->programs->facts, plan->programs->machines.front().kernel);
  for (std::uint32_t node = 0; node < setup.nodes; ++node)
    cluster.computers.push_back(std::make_unique<Computer>(cluster, node));
  HistoryRecorder recorder(/*stores_told=*/false);
  ProgramsChecker checker(job.options.history != nullptr ? &recorder : nullptr, cluster);
  sim::RunOptions options = job.options;
  if (setup.audit) options.asks_for_time = [&setup] { return setup.audit->AsksForTime(); };
  Machines machines(cluster);
  sim::Report report = sim::Run(
      plan, {&Machines::type(), core::Any::Of(Node::Config{&cluster}), {plan->nodes, setup.nodes}, {}, &machines},
      checker, options);
  cluster.EndCapture();
  if (!cluster.error.ok()) return cluster.error;
  if (job.options.history != nullptr) *job.options.history = recorder.Take();
  if (setup.driver) setup.driver->Finish(report, job.options.history);
  ReportPrograms(cluster, report);
  return report;
} catch (const Misconfigured& reason) {
  return absl::InvalidArgumentError(reason.what());
}

}  // namespace

absl::StatusOr<sim::Report> RunWithoutFaults(const Job& job) {
  sim::Plan calm = *job.plan;
  calm.faults.clear();
  calm.windows.reset();
  const core::CheckContext context = core::ThisThreadsCheckContext();
  auto control = RunPrograms({&calm, job.traffic, {.seed = job.options.seed, .stop = job.options.stop}});
  core::ThisThreadsCheckContext() = context;
  return control;
}

absl::StatusOr<sim::Report> RunCalmly(Setup& setup, std::uint64_t seed) {
  sim::Plan plan = *setup.job.plan;
  const auto programs = std::make_shared<sim::programs::ProgramsPlan>(*plan.programs);
  programs->is_control = true;
  for (sim::programs::MachinePlan& machine : programs->machines) machine.threads = {};
  plan.programs = programs;
  auto control = RunWithoutFaults({&plan, setup.job.traffic, {.seed = seed, .stop = setup.job.options.stop}});
  if (!control.ok()) return control;
  // They come after all uses by the run itself.
  for (auto& [place, input] : control->programs->inputs) {
    input.found.event = UINT64_MAX;
    if (input.read) input.read->event = UINT64_MAX;
  }
  AddInputs(control->programs->inputs, setup.inputs_of_controls);
  return control;
}

Protocol DescribePrograms() {
  // The election of a leader is an action, and programs announce neither of the other two.
  std::vector<std::string> facts(core::kTypeNames<Fact>.begin(), core::kTypeNames<Fact>.end());
  for (const char* name : {"LeaderElected", "SnapshotTaken", "MembershipAdopted"}) std::erase(facts, name);
  const auto& messages = core::kTypeNames<Message>;
  Protocol entry;
  entry.name = sim::programs::kProtocol;
  entry.check = [](const sim::Plan&) { return absl::OkStatus(); };  // see refusals.h
  entry.patience = [](const sim::Plan& plan) {
    return plan.programs ? plan.programs->recovery_timeout : core::Duration{};
  };
  entry.draw_config = [](core::Duration, const scenarios::SwarmDraw&) { return std::vector<core::Parameter>(); };
  entry.histories = [](const sim::Plan& plan) {
    const maelstrom::WorkloadKind* workload = maelstrom::WorkloadOf(plan);
    return workload == nullptr || !workload->model.empty();
  };
  entry.run = entry.collect = RunPrograms;
  const auto& actions = sim::programs::kActionNames;
  entry.of_clients =
      entry.of_collectors = {facts, {messages.begin(), messages.end()}, {}, {actions.begin(), actions.end()}};
  entry.origin = Origin::kShipped;
  entry.takes_calls = true;
  return entry;
}

}  // namespace tools::programs
