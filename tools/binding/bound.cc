#include "tools/binding/bound.h"

#include <algorithm>
#include <numeric>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "invariants/answer_view.h"
#include "invariants/span_ledger.h"
#include "protocols/collector/collector.h"
#include "protocols/collector/tiers/topology.h"
#include "protocols/core/facts/member_facts.h"
#include "protocols/core/facts/range_facts.h"
#include "protocols/core/facts/witness_facts.h"
#include "scenarios/format/load.h"
#include "sim/liveness/time_bounds.h"
#include "tools/binding/applicability/exclusions.h"
#include "tools/binding/availability.h"
#include "tools/binding/backstops.h"
#include "tools/binding/collector_checker.h"
#include "tools/binding/hops.h"
#include "tools/binding/observer.h"
#include "tools/binding/readers.h"
#include "tools/binding/span_account.h"
#include "tools/binding/tallies/detection_tally.h"
#include "tools/binding/tallies/span_timer.h"
#include "tools/binding/tallies/span_waits.h"
#include "tools/binding/tallies/stale_tally.h"
#include "tools/binding/tallies/tier_tally.h"
#include "tools/binding/tallies/transaction_tally.h"
#include "tools/binding/witness/witness.h"
#include "tools/binding/workloads/workload_driver.h"
#include "tools/inputs/histories/history_recorder.h"
#include "tools/inputs/histories/workload_recorder.h"

namespace tools::internal {

sim::ExportTimes ExportTimesOf(const collector::Traffic& traffic) {
  const collector::ExporterConfig& exporter = traffic.exporter;
  const collector::GeneratedConfig& generated = traffic.generated;
  sim::ExportTimes times{exporter.schedule_delay, exporter.timeout + exporter.initial_backoff};
  times.timeout =
      exporter.deadline > core::Duration{} ? std::min(exporter.timeout, exporter.deadline) : exporter.timeout;
  if (generated.services > 0) times.pipeline = generated.work.max * (generated.depth + 1);
  if (generated.slow > 0) times.pipeline += generated.slow_work.max * generated.depth;
  if (generated.slow_traces > 0) times.pipeline += generated.slow_work.max;
  if (traffic.tiers.topology) times.pipeline += LongestTransit(*traffic.tiers.topology);
  return times;
}

namespace {

std::shared_ptr<sim::Plan> PlanOf(const Job& job, const Cluster& cluster, core::Duration recovery_timeout) {
  auto plan = std::make_shared<sim::Plan>(*job.plan);
  plan->electorate = cluster.electorate;
  plan->may_block = cluster.may_block;
  plan->unreplicated = cluster.unreplicated;
  plan->patience = recovery_timeout;
  plan->needs = cluster.needs;
  // An operator's change may lower a quorum.
  if (!sim::Revisions(*plan).empty()) {
    plan->needs.write_quorum.nodes = 1;
    plan->needs.read_quorum = {};
  }
  plan->elects = cluster.elects;
  plan->owes_service = cluster.owes_service;
  plan->caveats.insert(plan->caveats.end(), job.caveats.begin(), job.caveats.end());
  // Tiers send requests that carry no span, so the cluster is never known to be idle. An operator may change a timeout.
  if (cluster.needs.keeps_leader && plan->tiers.empty() && sim::Revisions(*plan).empty())
    plan->answer_within = cluster.needs.answer;
  return plan;
}

// A rule that no set of members satisfies would turn off every check of progress.
absl::Status CheckServiceRule(const sim::Plan& plan) {
  if (!plan.owes_service) return absl::OkStatus();
  std::vector<std::uint32_t> all(plan.nodes);
  std::iota(all.begin(), all.end(), 0);
  if (plan.owes_service({all})) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat("Config::OwesService of ", plan.protocol,
                                                 " is false although every node is healthy (cluster.nodes=", plan.nodes,
                                                 ")"));
}

// The core is a mere majority even for a protocol that has never claimed to survive the loss of a node.
void HintAtServiceRule(sim::Plan& plan) {
  const bool has_claim = !plan.may_block || plan.owes_service || plan.electorate != 0 || plan.unreplicated != 0;
  if (has_claim || plan.core != sim::Core::kQuorum) return;
  plan.caveats.push_back(
      {sim::Caveat::Kind::kHint, invariants::NamesWithAny(invariants::kOfStandstill),
       "run.core may heal only a majority; a protocol that needs more declares Config::OwesService"});
}

std::string RefusesOrder(const BoundProtocol& bound, const sim::Plan& plan, core::Order::Kind kind) {
  const core::NodeType* const type = bound.of_clients;
  if (kind == core::Order::Kind::kAdd && type != nullptr && type->gets_new_disks()) return "";
  if (type == nullptr || !type->takes_orders) {
    return absl::StrCat(plan.protocol, " accepts no such command: an operator cannot choose its members or its leader");
  }
  if (kind != core::Order::Kind::kRemove || !bound.config.check(plan).ok()) return "";
  const Cluster cluster = bound.config.cluster(plan);
  const std::uint32_t least = cluster.electorate == 0 ? cluster.initial_voters : cluster.electorate;
  if (least < cluster.initial_voters) return "";
  return absl::StrCat("no member can be removed, since at least ", least,
                      " must vote: give cluster.config.least_voters a lower value");
}

bool IsOnlyForWitness(std::string_view fact) {
  return std::ranges::count(core::kTypeNames<facts::OnlyForWitness>, fact) > 0;
}

// Those facts come last in a collector's list. A user's protocol may have its own of the same names.
Vocabulary VocabularyWith(const core::NodeType& type, core::NodeType::Names facts, core::NodeType::Names messages) {
  constexpr auto& kHidden = core::kTypeNames<facts::OnlyForWitness>;
  if (facts.size() > kHidden.size() && std::ranges::equal(facts.last(kHidden.size()), kHidden))
    facts = facts.first(facts.size() - kHidden.size());
  if (!facts.empty() && facts.back() == core::TypeName<facts::UpdatesKnown>())  // see range_facts.h
    facts = facts.first(facts.size() - 1);
  return {{facts.begin(), facts.end()},
          {messages.begin(), messages.end()},
          {type.states.begin(), type.states.end()},
          {},
          type.probes};
}

std::vector<const FactType*> AddressesOf(std::span<const FactType> types) {
  std::vector<const FactType*> addresses;
  for (const FactType& type : types) addresses.push_back(&type);
  return addresses;
}

void Exclude(const KindOfRun& kind, sim::Plan& plan) {
  plan.exclusions = ExclusionsOf(plan, kind);
  plan.provisional = ProvisionalExclusionsOf(plan);
}

// No invariant applies to a run in which these are silent.
std::vector<invariants::FactTag> FactOfEachInvariant() {
  std::vector<invariants::FactTag> facts;
  for (const invariants::Invariant& invariant : invariants::Catalogue()) {
    if (const auto own = invariant.make()->Facts(); !own.empty()) facts.push_back(own.front());
  }
  return facts;
}

// The report counts spans from the backend's point of view, including those dropped in any tier on the way.
using TallyObserver =
    Observer<TransactionTally, std::variant<facts::TransactionBegun, facts::CommitRecorded, facts::TransactionPrepared,
                                            facts::ParticipantBlocked, facts::TransactionFinished,
                                            facts::ParticipantRecovered, facts::Crashed>>;
using WorkloadObserver =
    Observer<WorkloadRecorder,
             std::variant<facts::ResourceAccessed, facts::AccessRefused, facts::TransferBegun, facts::AuditBegun,
                          facts::BalancesRead, facts::CommitAnswered, facts::TransactionAborted, facts::SagaBegun,
                          facts::OrchestratorRecovered, facts::StepApplied, facts::StepCompensated, facts::SagaEnded,
                          facts::PartyArrived, facts::PartyCounted, facts::PartyPassed, facts::PartyGaveUp>>;

// One client makes them all, one after the other. The probes follow, and need their usual time.
core::Duration MakeTimeForFinalReads(sim::Plan& plan) {
  const core::Duration time = 2 * plan.settle_needed + std::chrono::seconds(10);
  plan.settle_needed += time;
  return time;
}

bool DescribesRequests(const WorldOfClients& world) { return world.type->clients.describe_request != nullptr; }

bool DeclaresDeaths(const core::NodeType& type) {
  return type.PlaceOf<facts::MemberDeclaredDead>() || type.PlaceOf<facts::ViewInstalled>();
}

// Gives the panel the bounds of the run's guarantees. Their facts are the last of `run.supplied`.
void SupplyPromises(const PreparedRun& run, invariants::Panel& panel) {
  const std::size_t first = run.supplied.size() - std::variant_size_v<Bounds>;
  for (const Bounds& bounds : BoundsOf(*run.plan))
    std::visit([&](const auto& fact) { panel.OnSupplied(facts::kNobody, first + bounds.index(), &fact); }, bounds);
}

struct ClientsRun : PreparedRun {
  HistoryRecorder* recorder = nullptr;
  std::vector<invariants::Monitor*> observers{};
  WorkloadDriver* driver = nullptr;  // for nodes that take core::ClientCall
};

sim::Report PlayClients(const WorldOfClients& world, const ClientsRun& run) {
  invariants::Announcer announcer = AnnouncerOf(*world.type);
  if (run.driver != nullptr) announcer.of_workload = run.driver->invariant();
  announcer.supplied = run.supplied;
  PanelChecker checker(announcer, run.silent);
  checker.TakeCallsFrom(run.driver);
  if (run.driver == nullptr) checker.RecordHistory(run.recorder);
  for (invariants::Monitor* observer : run.observers) checker.panel().AddObserver(*observer);
  SupplyPromises(run, checker.panel());
  return sim::Run(run.plan, {world.type, world.config.make(*run.plan), run.shape, world.config.revise}, checker,
                  run.options);
}

// Runs the protocol, and also counts its transactions and deaths and records its workload's history, if it has those.
sim::Report PlayObserved(const Job& job, const WorldOfClients& world, ClientsRun& run) {
  TransactionTally tally;
  TallyObserver counting({&tally});
  const bool commits = world.type->PlaceOf<facts::TransactionPrepared>().has_value();
  if (commits) run.observers.push_back(&counting);
  const std::string_view workload = WorkloadOf(world.type->fact_tags);
  WorkloadRecorder recorder(workload);
  WorkloadObserver recording({&recorder});
  const bool records = job.options.history != nullptr && !workload.empty();
  if (records) run.observers.push_back(&recording);
  DetectionTally detection(*run.plan);
  Observer<DetectionTally, DetectionTally::Facts> detecting({&detection});
  const bool detects = job.options.has_measures && DeclaresDeaths(*world.type);
  if (detects) run.observers.push_back(&detecting);
  StaleTally stale;
  Observer<StaleTally, StaleTally::Facts> reading({&stale});
  if (DescribesRequests(world)) run.observers.push_back(&reading);
  if (job.options.span_observer != nullptr) run.observers.push_back(job.options.span_observer);
  sim::Report report = PlayClients(world, run);
  run.observers.clear();
  if (commits) report.transactions = tally.Counts(core::TrueTime{report.simulated});
  if (report.levels) report.levels->stale_reads = stale.stale_reads();
  if (records) *job.options.history = {recorder.Take(), {}};
  if (detects) report.measures = std::make_shared<sim::Measures>(detection.Counts(report.windows));
  return report;
}

absl::StatusOr<sim::Report> PlayJudged(const Job& job, const WorldOfClients& world, ClientsRun& run) {
  if (!run.plan->availability) return PlayObserved(job, world, run);
  AvailabilityJudge judge;
  Observer<AvailabilityJudge, AvailabilityJudge::Facts> judging({&judge});
  run.observers.push_back(&judging);
  run.options.keep_going |= run.plan->until == kAvailability;
  sim::Report report = PlayObserved(job, world, run);
  if (absl::Status status = judge.Finish(*run.plan, report); !status.ok()) return status;
  return report;
}

absl::StatusOr<sim::Report> RunWithClients(const Job& job, const WorldOfClients& world) {
  if (absl::Status status = world.config.check(*job.plan); !status.ok()) return status;
  const Cluster cluster = world.config.cluster(*job.plan);
  const auto plan = PlanOf(job, cluster, world.config.patience(*job.plan));
  if (absl::Status status = CheckServiceRule(*plan); !status.ok()) return status;
  HintAtServiceRule(*plan);
  // A failure detector has no leader to keep, but owes its accuracy on the same timely network.
  if (world.type->PlaceOf<facts::MemberAccused>() && !plan->elects && sim::Revisions(*plan).empty())
    plan->answer_within = cluster.needs.answer;
  plan->settle_needed = sim::SettleNeeded(*plan);
  std::vector<invariants::FactTag> unstated = invariants::NotPromised(cluster.promise);
  unstated.insert(unstated.end(), cluster.silent.begin(), cluster.silent.end());
  if (!DescribesRequests(world)) {
    for (const invariants::FactTag fact : core::internal::kTagsOf<BoundsOfCallers>) unstated.push_back(fact);
  }
  Exclude({.unstated = unstated, .has_model = world.type->clients.takes_calls}, *plan);
  ClientsRun run{
      {plan, {plan->nodes, plan->nodes}, job.options, SilentFacts(plan->exclusions), core::internal::kTagsOf<Bounds>}};
  std::optional<WorkloadDriver> driver;
  if (world.type->clients.takes_calls)
    run.driver = &driver.emplace(*plan, WorkloadDriver::Options{.time_for_reads = MakeTimeForFinalReads(*plan)});
  std::optional<HistoryRecorder> recorder;
  if (DescribesRequests(world) && job.options.history != nullptr && WorkloadOf(world.type->fact_tags).empty())
    run.recorder = &recorder.emplace(world.type->PlaceOf<facts::ValueStored>().has_value());
  absl::StatusOr<sim::Report> report = PlayJudged(job, world, run);
  if (!report.ok()) return report;
  DropIdleBackstops(*plan, *report);
  if (recorder) *job.options.history = recorder->Take();
  if (driver) driver->Finish(*report, job.options.history);
  return report;
}

void FinishTimer(const SpanTally& tally, const invariants::LogViews& logs, core::TrueTime now,
                 const CollectorsRun& run) {
  if (run.timer == nullptr) return;
  if (logs.answers() != nullptr && run.plan->needs.answers)
    run.timer->CountUnreturned(logs.answers()->NeverReturned(), logs.answers()->Unknown());
  run.timer->Finish(tally.LostSpans(logs.ledger()), logs.ledger().index(), now, *run.timed);
  if (run.waits != nullptr) run.waits->Finish(logs.ledger().index(), *run.timed);
}

void CountSpans(const SpanTally& tally, const invariants::LogViews& logs, const CollectorsRun& run) {
  *run.spans = tally.Counts(logs);
  if (run.tiers != nullptr) *run.tier_counts = run.tiers->Counts(logs.ledger());
  if (run.spans_after_loss != nullptr) *run.spans_after_loss = tally.CountsIfUnheldAreLost(logs);
  for (const tracing::RecordedExport& recorded : run.traffic->recorded)
    run.spans->read += recorded.batch.spans().size();
}

// Adds `queries` to `run.timed`. A hidden store has lost the spans that the audit misses.
void CountAnswers(const SpanTally& tally, const invariants::LogViews& logs, core::TrueTime now,
                  const CollectorsRun& run) {
  if (logs.answers() == nullptr || run.timed == nullptr) return;
  run.timed->queries = QueryCountsOf(*logs.answers(), logs.ledger().index(), now);
  if (!run.plan->needs.answers) return;
  const std::uint64_t read = run.spans->read;
  *run.spans = tally.CountsByAnswers(logs);
  run.spans->read = read;
  if (run.tiers != nullptr) run.tier_counts->traces = run.tiers->CountsByAnswers(logs);
}

}  // namespace

sim::Report PlayCollectors(const CollectorsRun& run) {
  const sim::Plan& plan = *run.plan;
  const Configuration& substrate = run.world.config;
  invariants::Announcer announcer = AnnouncerOf(*run.world.type);
  announcer.has_tiers = run.tiers != nullptr;
  announcer.supplied = run.supplied;
  CollectorChecker checker(announcer, run.silent, {run.tiers, run.timer, run.waits, run.witness});
  invariants::Panel& panel = checker.panel();
  if (run.transactions != nullptr && run.world.type->PlaceOf<facts::TransactionPrepared>())
    panel.AddObserver(*run.transactions);
  if (run.observer != nullptr) panel.AddObserver(*run.observer);
  if (run.audit != nullptr) panel.AddObserver(run.audit->Watch(panel));
  SupplyPromises(run, panel);
  collector::Config config{substrate.make(plan), plan.nodes, run.traffic, run.assignment, plan.storm, run.reading};
  const auto revise = [&substrate](core::Any& of_node, const core::Parameter& parameter) {
    substrate.revise(of_node.As<collector::Config>().substrate, parameter);
  };
  sim::Report report =
      sim::Run(run.plan, {run.world.type, core::Any::Of(std::move(config)), run.shape, revise}, checker, run.options);
  CountSpans(checker.tally(), panel.logs(), run);
  CountAnswers(checker.tally(), panel.logs(), panel.now(), run);
  FinishTimer(checker.tally(), panel.logs(), panel.now(), run);
  return report;
}

absl::StatusOr<sim::Report> RunWithCollectors(const Job& job, const WorldOfCollectors& world) {
  if (absl::Status status = world.config.check(*job.plan); !status.ok()) return status;
  const Cluster cluster = world.config.cluster(*job.plan);
  const auto plan = PlanOf(job, cluster, world.config.patience(*job.plan));
  CompleteReaders(*plan);
  if (absl::Status status = CheckLimitOnDelays(*plan); !status.ok()) return status;
  if (absl::Status status = CheckServiceRule(*plan); !status.ok()) return status;
  plan->ask_again = collector::AskAgain(job.traffic->exporter);
  plan->exports = ExportTimesOf(*job.traffic);
  plan->workload.clients = 0;
  plan->hops = HopsOf(*job.traffic, *plan);
  plan->settle_needed = sim::SettleNeeded(*plan);
  MakeTimeForAudit(*plan);
  const auto& topology = job.traffic->tiers.topology;
  plan->storm = std::max(plan->storm, collector::ReplayLength(*job.traffic));
  const auto assignment = std::make_shared<collector::Assignment>(collector::Assign(*job.traffic));
  const sim::Shape shape{plan->nodes, plan->nodes + job.traffic->tiers.nodes + assignment->applications()};
  sim::SpanCounts spans;
  plan->exports.applications = assignment->applications();
  Exclude({.traffic = job.traffic.get(), .unstated = cluster.silent}, *plan);
  CollectorsRun run{{plan, shape, job.options, SilentFacts(plan->exclusions), core::internal::kTagsOf<Bounds>},
                    world,
                    job.traffic,
                    assignment,
                    &spans};
  run.reading = ReadingOf(*plan, *job.traffic, *assignment);
  const std::unique_ptr<TraceAudit> audit = AuditOf(*plan, job.options.seed, run.reading.get());
  run.audit = audit.get();
  if (audit) run.options.asks_for_time = [&audit] { return audit->AsksForTime(); };
  std::optional<sim::SpanCounts> spans_after_loss;
  run.spans_after_loss = &spans_after_loss;
  std::optional<TierTally> tiers;
  sim::TierCounts tier_counts;
  if (topology) {
    run.tier_counts = &tier_counts;
    run.tiers = &tiers.emplace(*topology);
  }
  if (!job.options.has_invariants) {
    run.silent = FactOfEachInvariant();
    plan->exclusions = plan->provisional = {};
  }
  TransactionTally transactions;
  TallyObserver counting({&transactions});
  run.transactions = &counting;
  run.observer = job.options.span_observer;
  std::optional<witness::Witness> witness;
  if (job.options.has_witness) {
    run.witness = &witness.emplace(*job.traffic, *assignment, plan->nodes, world.type->fact_tags);
    run.supplied = core::internal::kTagsOf<core::JoinVariants<witness::Supplied, Bounds>>;
  }
  const SpanTimer::Backend backend = TimedBackendOf(*job.traffic, *plan);
  SpanWaits waits(*plan, backend.destination, job.options.told_span);
  SpanTimer timer(*plan, backend, job.options.service_observer, &waits);
  run.timer = &timer;
  run.options.export_observer = run.waits = &waits;
  sim::ServiceLevels timed;
  run.timed = &timed;
  sim::Report report = world.play(run);
  report.levels->delays = std::move(timed.delays);
  report.levels->late_spans = timed.late_spans;
  report.levels->waits = std::move(timed.waits);
  report.levels->told_wait = std::move(timed.told_wait);
  report.levels->queries = std::move(timed.queries);
  if (!plan->readers) report.announced.resize(report.announced.size() - std::variant_size_v<facts::OfReaders>);
  if (plan->protocol == scenarios::kPlainBackend) report.levels->stored_bytes.reset();  // its store is not simulated
  DropIdleBackstops(*plan, report);
  if (const auto counts = transactions.Counts(core::TrueTime{report.simulated}); counts.begun > 0)
    report.transactions = counts;
  report.spans = std::move(spans);
  CountLossesOfCluster(*plan, std::move(spans_after_loss), report);
  if (tiers) {
    if (witness) witness->CountEarlyDecisions(tier_counts);
    ReportTiers(tier_counts, report);
    std::erase_if(report.announced, [](const auto& fact) { return IsOnlyForWitness(fact.first); });
  } else {
    std::erase_if(report.announced, [](const auto& fact) {
      return std::ranges::count(core::kTypeNames<facts::OfTiers>, fact.first) > 0;
    });
  }
  if (job.options.has_invariants) JudgeLimitsOnSpans(*plan, report);
  return report;
}

// No fault is aimed at readers, so a run's draws are the same with and without them.
Vocabulary VocabularyOf(const collector::CollectorType& type) {
  return VocabularyWith(
      type, type.fact_names.first(type.fact_names.size() - std::variant_size_v<facts::OfReaders>),
      type.message_names.first(type.message_names.size() - std::variant_size_v<collector::ReaderMessage>));
}

Protocol CatalogEntryOf(std::string_view name, std::string_view summary, const BoundProtocol& bound, Origin origin) {
  Protocol entry;
  entry.name = name;
  entry.summary = summary;
  entry.parameters = bound.parameters();
  entry.check = bound.config.check;
  entry.patience = bound.config.patience;
  entry.draw_config = bound.draw_config;
  entry.histories = bound.histories;
  if (const core::NodeType* const type = bound.of_clients) {
    entry.run = [world_of = bound.clients](const Job& job) { return RunWithClients(job, world_of(*job.plan)); };
    entry.of_clients = VocabularyWith(*type, type->fact_names, type->message_names);
    entry.workload = WorkloadOf(type->fact_tags);
    entry.commits = type->PlaceOf<facts::Committed>().has_value();
    entry.takes_calls = type->clients.takes_calls;
  }
  if (const collector::CollectorType* const type = bound.collectors.type) {
    entry.collect = [world = bound.collectors](const Job& job) { return RunWithCollectors(job, world); };
    entry.of_collectors = VocabularyOf(*type);
    entry.answers_queries = type->substrate.answers_queries();
  }
  entry.needs = bound.needs;
  entry.refuses = [bound](const sim::Plan& plan, core::Order::Kind kind) { return RefusesOrder(bound, plan, kind); };
  entry.known_bad = bound.known_bad;
  entry.origin = origin;
  // The usual names of such a parameter.
  entry.compared = bound.compared.value_or(entry.workload.empty() ? "reads" : "decision");
  entry.has_log = bound.has_log;
  entry.fact_types = AddressesOf(bound.fact_types);
  entry.span_fact_types = AddressesOf(bound.span_fact_types);
  entry.silent = [config = bound.config](const sim::Plan& plan) { return config.cluster(plan).silent; };
  return entry;
}

void AddBound(std::string_view name, std::string_view summary, const BoundProtocol& bound, Origin origin) {
  AddToCatalog(CatalogEntryOf(name, summary, bound, origin));
}

}  // namespace tools::internal
