// Bind: how a protocol becomes something the command line can run. One generated
// file per header of protocols/ that has a kSummary calls this with the header's NodeOf, or with its
// Node if it replicates nothing.
#pragma once

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "invariants/invariant.h"
#include "protocols/collector/collector.h"
#include "protocols/convergence/multi_value.h"
#include "protocols/convergence/replica.h"
#include "protocols/core/check.h"
#include "protocols/core/order.h"
#include "protocols/core/params.h"
#include "protocols/core/text.h"
#include "protocols/core/variants.h"
#include "protocols/machines/key_value.h"
#include "protocols/machines/span_store.h"
#include "sim/run.h"
#include "tools/catalog.h"
#include "tools/history_recorder.h"
#include "tools/parameters.h"
#include "tools/span_tally.h"

namespace tools {

void AddToCatalog(Protocol protocol);

namespace internal {

std::shared_ptr<sim::Plan> CopyPlan(const sim::Plan& plan);

// The plan's own words on the protocol; checked when the plan was prepared.
template <class Config>
absl::StatusOr<Config> MakeConfig(const sim::Plan& plan) {
  Config config;
  config.nodes = plan.nodes;
  if (absl::Status status = SetParameters(ParameterFieldsOf<Config>(), plan.config, &config); !status.ok()) {
    return status;
  }
  return config;
}

// Whose operators change no parameter that was not checked.
template <class Config>
void Revise(Config& config, const core::Parameter& parameter) {
  CHECK(SetParameter(parameter, config).ok());
}

// The longest that any node waits by itself, also once an operator has changed its parameters.
template <class Config>
core::Duration PatienceOf(const sim::Plan& plan) {
  Config config = MakeConfig<Config>(plan).value();
  core::Duration longest = config.Patience();
  for (const core::Parameter& parameter : sim::Revisions(plan)) {
    Revise(config, parameter);
    longest = std::max(longest, config.Patience());
  }
  return longest;
}

template <class Config>
std::vector<core::Parameter> DrawParameters(core::Duration round_trip, const scenarios::SwarmDraw& draw) {
  Config config;
  config.Randomize(round_trip, draw);
  return WriteParameters(ParameterFieldsOf<Config>(), &config);
}

template <class Config>
core::Needs NeedsOf(const sim::Plan& plan) {
  if constexpr (requires(const Config& config) { config.Needs(); }) {
    const absl::StatusOr<Config> config = MakeConfig<Config>(plan);
    if (config.ok()) return config->Needs();
  }
  return {};
}

// The fewest nodes that ever vote; 0: all always do.
template <class Config>
std::uint32_t ElectorateOf(const Config& config) {
  if constexpr (requires { config.Electorate(); }) {
    return config.Electorate();
  } else {
    return 0;
  }
}

template <class Node>
std::string RefusesOrder(const sim::Plan& plan, core::Order::Kind kind) {
  if constexpr (core::TakesOrders<Node>) {
    const auto config = MakeConfig<typename Node::Config>(plan);
    if (kind != core::Order::Kind::kRemove || !config.ok()) return "";
    std::uint32_t voters = plan.nodes;
    if constexpr (requires { config->InitialVoters(); }) voters = config->InitialVoters();
    const std::uint32_t least = ElectorateOf(*config) == 0 ? voters : ElectorateOf(*config);
    if (least < voters) return "";
    return absl::StrCat("no member can be removed, since at least ", least,
                        " must vote: give cluster.config.least_voters a lower value");
  } else {
    return absl::StrCat(plan.protocol,
                        " follows no such order: its members and its leader are not for operators to choose");
  }
}

template <class Node>
Vocabulary VocabularyOf() {
  constexpr auto& facts = core::kTypeNames<typename Node::Fact>;
  constexpr auto& messages = core::kTypeNames<typename Node::Message>;
  return {{facts.begin(), facts.end()}, {messages.begin(), messages.end()}};
}

inline sim::RunOptions OptionsOf(const Job& job) {
  return {.seed = job.seed,
          .record = job.record,
          .record_from_event = job.record_from_event,
          .stop = job.stop,
          .mutation = job.mutation,
          .keep_going = job.keep_going,
          .trail = job.trail,
          .whole_trail = job.whole_trail,
          .measure = job.measure,
          .causes = job.causes,
          .fresh = job.fresh};
}

// How long it may take after the storm until every client or exporter is served once. There is an election, and then
// each tries one node after the other, `ask_again` apart. Outside of the core nodes may never answer.
inline core::Duration TimeToSettle(const sim::Plan& plan, core::Duration patience, core::Duration ask_again) {
  const std::uint32_t silent = plan.core == sim::Core::kQuorum ? (plan.nodes - 1) / 2 : 0;
  return patience + (silent + 1) * ask_again;
}

// A protocol that elects leaders or takes updates at any replica is made to survive a minority. Others, such as
// two-phase commit, may block by design.
template <class Node>
constexpr bool MajorityServes() {
  if constexpr (requires { Node::kMajorityServes; }) {
    return Node::kMajorityServes;
  } else {
    return core::AlternativeOf<facts::LeaderElected, typename Node::Fact> ||
           core::AlternativeOf<facts::UpdateAcknowledged, typename Node::Fact>;
  }
}

// The protocol under client load: its key-value store, if it replicates one.
template <class Node>
absl::StatusOr<sim::Report> RunClients(const Job& job) {
  auto config = MakeConfig<typename Node::Config>(*job.plan);
  if (!config.ok()) return config.status();
  const std::vector<invariants::FactTag> silent = invariants::NotPromised(facts::PromiseOf(*config));
  const auto plan = CopyPlan(*job.plan);
  plan->electorate = ElectorateOf(*config);
  plan->may_block = !MajorityServes<Node>();
  plan->patience = PatienceOf<typename Node::Config>(*plan);
  plan->settle_needed = TimeToSettle(*plan, plan->patience, plan->workload.timeout + plan->workload.think.max);
  const sim::Shape shape{plan->nodes, plan->nodes};
  std::optional<HistoryRecorder> recorder;
  if (facts::DescribesRequests<Node> && job.history != nullptr)
    recorder.emplace(core::AlternativeOf<facts::ValueStored, typename Node::Fact>);
  Recording<invariants::Panel<Node>> panel(recorder ? &*recorder : nullptr, silent);
  sim::Report report = sim::Run<Node>(plan, *config, shape, panel, OptionsOf(job), Revise<typename Node::Config>);
  if (recorder) *job.history = recorder->Take();
  return report;
}

// Whether clients write to a store that keeps siblings.
template <class Config>
bool KeepsSiblings(const Config& config) {
  if constexpr (requires { config.conflicts; }) {
    return config.conflicts == convergence::Conflicts::kSiblings;
  } else {
    return false;
  }
}

// Over the machine that the configuration asks for.
template <template <class> class NodeOf>
absl::StatusOr<sim::Report> RunClientsOf(const Job& job) {
  using Config = typename NodeOf<machines::KeyValue>::Config;
  if constexpr (requires { Config{}.conflicts; }) {
    const auto config = MakeConfig<Config>(*job.plan);
    if (!config.ok()) return config.status();
    if (KeepsSiblings(*config)) return RunClients<NodeOf<convergence::MultiValue>>(job);
  }
  return RunClients<NodeOf<machines::KeyValue>>(job);
}

// Collectors over the protocol, fed by the job's traffic. A replay longer than
// the storm prolongs it: every recorded export is made.
template <class Node>
absl::StatusOr<sim::Report> RunCollectors(const Job& job) {
  auto plan = CopyPlan(*job.plan);
  auto substrate = MakeConfig<decltype(typename Node::Config{}.substrate)>(*plan);
  if (!substrate.ok()) return substrate.status();
  plan->electorate = ElectorateOf(*substrate);
  plan->may_block = !MajorityServes<decltype(Node::substrate)>();
  plan->patience = PatienceOf<decltype(typename Node::Config{}.substrate)>(*plan);
  plan->ask_again = collector::AskAgain(job.traffic->exporter);
  plan->settle_needed = job.traffic->exporter.schedule_delay + TimeToSettle(*plan, plan->patience, plan->ask_again);
  plan->workload.clients = 0;
  plan->storm = std::max(plan->storm, collector::ReplayLength(*job.traffic));
  auto assignment = std::make_shared<collector::Assignment>(collector::Assign(*job.traffic));
  const sim::Shape shape{plan->nodes, plan->nodes + assignment->applications()};
  const typename Node::Config config{*substrate, plan->nodes, job.traffic, assignment, plan->storm};
  // One service has nobody to call: no child is ever started.
  std::vector<invariants::FactTag> silent;
  if (job.traffic->generated.services < 2) silent.push_back(invariants::TagOf<facts::ChildStarted>());
  if (!plan->max_dropped) silent.push_back(invariants::TagOf<facts::LossesAllowed>());
  Tally<invariants::Panel<Node>> panel(silent);
  sim::Report report =
      sim::Run<Node>(plan, config, shape, panel, OptionsOf(job),
                     [](typename Node::Config& of_node, const core::Parameter& p) { Revise(of_node.substrate, p); });
  report.spans = panel.Counts();
  for (const tracing::RecordedExport& recorded : job.traffic->recorded) {
    report.spans->read += recorded.batch.spans().size();
  }
  return report;
}

}  // namespace internal

template <template <class> class NodeOf>
struct Binding {
  [[gnu::cold]] Binding(std::string_view name, std::string_view summary) {
    using Clients = NodeOf<machines::KeyValue>;
    using Collectors = collector::NodeOf<NodeOf<machines::SpanStore>>;
    using Config = typename Clients::Config;
    AddToCatalog(
        {std::string(name), std::string(summary), internal::DescribeParameters<Config>(),
         [](const sim::Plan& plan) { return internal::MakeConfig<Config>(plan).status(); },
         [](const sim::Plan& plan) { return internal::PatienceOf<Config>(plan); }, internal::DrawParameters<Config>,
         [](const sim::Plan& plan) {
           // What siblings a read is told is no value of a history.
           return facts::DescribesRequests<Clients> && !internal::KeepsSiblings(*internal::MakeConfig<Config>(plan));
         },
         internal::RunClientsOf<NodeOf>, internal::RunCollectors<Collectors>, internal::VocabularyOf<Clients>(),
         internal::VocabularyOf<Collectors>(), internal::NeedsOf<Config>, internal::RefusesOrder<Clients>});
  }
};

// It cannot carry collectors.
template <core::Node Node>
struct NodeBinding {
  [[gnu::cold]] NodeBinding(std::string_view name, std::string_view summary) {
    using Config = typename Node::Config;
    AddToCatalog({std::string(name),
                  std::string(summary),
                  internal::DescribeParameters<Config>(),
                  [](const sim::Plan& plan) { return internal::MakeConfig<Config>(plan).status(); },
                  [](const sim::Plan& plan) { return internal::PatienceOf<Config>(plan); },
                  internal::DrawParameters<Config>,
                  [](const sim::Plan&) { return facts::DescribesRequests<Node>; },
                  internal::RunClients<Node>,
                  {},
                  internal::VocabularyOf<Node>(),
                  {},
                  internal::NeedsOf<Config>,
                  internal::RefusesOrder<Node>});
  }
};

}  // namespace tools
