// Bind: makes a protocol available to the command line. A file is generated for each header under protocols/ that has a
// kSummary. It instantiates Binding with the header's NodeOf, or NodeBinding with its Node if the protocol replicates
// nothing. A tracing backend uses bind_backend.h.
//
// A binding compiles only the node and its tables (protocols/core/erased/README.md), and no part of the simulator.
#pragma once

#include <algorithm>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "invariants/invariant.h"
#include "protocols/collector/collector.h"
#include "protocols/convergence/multi_value.h"
#include "protocols/convergence/replica.h"
#include "protocols/core/check.h"
#include "protocols/core/facts/coordination_facts.h"
#include "protocols/core/healthy.h"
#include "protocols/core/order.h"
#include "protocols/core/params.h"
#include "protocols/core/state_name.h"
#include "protocols/core/text.h"
#include "protocols/core/variants.h"
#include "protocols/machines/key_value.h"
#include "protocols/machines/span_store.h"
#include "sim/engine/nodes.h"
#include "tools/binding/bound.h"
#include "tools/binding/catalog.h"
#include "tools/binding/parameters.h"
#include "tools/support/optimisation.h"

namespace tools {

namespace internal {

// Validates the plan's protocol parameters.
template <class Config>
absl::Status CheckConfig(const sim::Plan& plan) {
  Config config;
  absl::Status status = SetParameters(ParameterFieldsOf<Config>(), plan.config, &config);
  if constexpr (requires { std::string_view(config.WhyInvalid()); }) {
    config.nodes = plan.nodes;
    const std::string why(config.WhyInvalid());
    if (status.ok() && !why.empty()) return absl::InvalidArgumentError(why);
  }
  return status;
}

// The plan must have passed CheckConfig.
template <class Config>
[[gnu::noinline]] Config ConfigOf(const sim::Plan& plan) {
  Config config;
  config.nodes = plan.nodes;
  CHECK(SetParameters(ParameterFieldsOf<Config>(), plan.config, &config).ok());
  return config;
}

// Applies an operator's parameter change. All such changes were validated before the run.
template <class Config>
void Revise(Config& config, const core::Parameter& parameter) {
  CHECK(SetParameter(parameter, config).ok());
}

// The recovery timeout: the longest that any node waits before it acts, over all of the operator's parameter changes.
template <class Config>
[[gnu::cold]] core::Duration LongestRecoveryTimeout(const sim::Plan& plan) {
  Config config = ConfigOf<Config>(plan);
  core::Duration longest = config.RecoveryTimeout();
  for (const core::Parameter& parameter : sim::Revisions(plan)) {
    Revise(config, parameter);
    longest = std::max(longest, config.RecoveryTimeout());
  }
  return longest;
}

template <class Config>
[[gnu::cold]] std::vector<core::Parameter> DrawParameters(core::Duration round_trip, const scenarios::SwarmDraw& draw) {
  Config config;
  config.Randomize(round_trip, draw);
  return WriteParameters(ParameterFieldsOf<Config>(), &config);
}

template <class Config>
core::Needs NeedsOf(const sim::Plan& plan) {
  if constexpr (requires(const Config& config) { config.Needs(); }) {
    if (CheckConfig<Config>(plan).ok()) return ConfigOf<Config>(plan).Needs();
  }
  return {};
}

// The smallest number of voters at any time; 0: all nodes always vote.
template <class Config>
std::uint32_t ElectorateOf(const Config& config) {
  if constexpr (requires { config.Electorate(); }) {
    return config.Electorate();
  } else {
    return 0;
  }
}

template <class Config>
std::uint32_t InitialVotersOf(const Config& config) {
  if constexpr (requires { config.InitialVoters(); }) {
    return config.InitialVoters();
  } else {
    return config.nodes;
  }
}

// A protocol that elects leaders or accepts updates at any replica is meant to survive the failure of a minority.
// Others, such as two-phase commit, may block by design.
template <class Node>
constexpr bool MajorityServes() {
  if constexpr (requires { Node::kMajorityServes; }) {
    return Node::kMajorityServes;
  } else {
    return core::AlternativeOf<facts::LeaderElected, typename Node::Fact> ||
           core::AlternativeOf<facts::UpdateAcknowledged, typename Node::Fact>;
  }
}

// If an operator changes parameters, service is owed only where each of the configurations owes it.
template <class Config>
sim::ServiceRule ServiceRuleOf(const Config& config, [[maybe_unused]] const sim::Plan& plan) {
  if constexpr (requires { config.OwesService(core::Healthy{}); }) {
    std::vector<Config> configs{config};
    for (const core::Parameter& parameter : sim::Revisions(plan))
      Revise(configs.emplace_back(configs.back()), parameter);
    return [configs](const core::Healthy& healthy) {
      return std::ranges::all_of(configs, [&](const Config& one) { return one.OwesService(healthy); });
    };
  } else {
    static_assert(
        !requires { &Config::OwesService; }, "want `bool OwesService(const core::Healthy&) const`");
    return {};
  }
}

template <class Node, class Config>
[[gnu::cold]] Cluster ClusterOf(const sim::Plan& plan) {
  const auto config = ConfigOf<Config>(plan);
  Cluster cluster{.electorate = ElectorateOf(config),
                  .initial_voters = InitialVotersOf(config),
                  .may_block = !MajorityServes<Node>(),
                  .promise = facts::PromiseOf(config)};
  if constexpr (requires { config.Unreplicated(); }) cluster.unreplicated = config.Unreplicated();
  if constexpr (requires { config.Needs(); }) cluster.needs = config.Needs();
  cluster.elects = core::AlternativeOf<facts::LeaderElected, typename Node::Fact>;
  if constexpr (requires { config.election_timeout; }) cluster.elects = true;
  const auto silence = [&]<class F>(const F&) { cluster.silent.push_back(invariants::TagOf<F>()); };
  if constexpr (requires { config.ForEachSilentFact(silence); }) config.ForEachSilentFact(silence);
  cluster.owes_service = ServiceRuleOf(config, plan);
  bool is_steady = false;
  if constexpr (requires { config.SteadyUnderLoad(); }) is_steady = config.SteadyUnderLoad();
  if (!is_steady) silence(facts::Calm{});
  return cluster;
}

// A derived Config is cut down to the node's own.
template <class Own, class Config>
core::Any MakeConfig(const sim::Plan& plan) {
  return core::Any::Of(Own(ConfigOf<Config>(plan)));
}
template <class Config>
void ReviseAny(core::Any& config, const core::Parameter& parameter) {
  Revise(config.As<Config>(), parameter);
}

template <class Node, class Config = typename Node::Config>
inline constexpr Configuration kConfiguration{CheckConfig<Config>, LongestRecoveryTimeout<Config>,
                                              ClusterOf<Node, Config>, MakeConfig<typename Node::Config, Config>,
                                              ReviseAny<typename Node::Config>};

// The protocol under client load: its key-value store, if it replicates one.
template <class Node, class Config = typename Node::Config>
WorldOfClients ClientsOver(const sim::Plan& /*plan*/) {
  return {kConfiguration<Node, Config>, &sim::TypeOfNode<Node>()};
}

template <class Substrate>
WorldOfCollectors CollectorsOver() {
  return {kConfiguration<Substrate>, &collector::TypeOver<Substrate>()};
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

// Clients of the state machine that the configuration selects.
template <template <class> class NodeOf>
WorldOfClients ClientsOverMachine(const sim::Plan& plan) {
  using Config = typename NodeOf<machines::KeyValue>::Config;
  if constexpr (requires { Config{}.conflicts; }) {
    if (CheckConfig<Config>(plan).ok() && KeepsSiblings(ConfigOf<Config>(plan)))
      return ClientsOver<NodeOf<convergence::MultiValue>>(plan);
  }
  return ClientsOver<NodeOf<machines::KeyValue>>(plan);
}

template <class Config>
concept KnownBad = Config::kKnownBad;

template <class Config>
constexpr std::optional<std::string_view> ComparedOf() {
  if constexpr (requires { std::string_view(Config::kComparedParameter); }) {
    return Config::kComparedParameter;
  } else {
    return std::nullopt;
  }
}

// A protocol without collectors.
template <class Node, class Config = typename Node::Config>
BoundProtocol Bound() {
  return {.parameters = DescribeParameters<Config>,
          .config = kConfiguration<Node, Config>,
          .draw_config = DrawParameters<Config>,
          .needs = NeedsOf<Config>,
          .histories = [](const sim::Plan&) { return facts::DescribesRequests<Node> || core::ServesCalls<Node>; },
          .of_clients = &sim::TypeOfNode<Node>(),
          .clients = ClientsOver<Node, Config>,
          .known_bad = KnownBad<Config>,
          .compared = ComparedOf<Config>(),
          .fact_types = kFactTypes<typename Node::Fact>};
}

}  // namespace internal

template <template <class> class NodeOf>
struct Binding {
  Binding(std::string_view name, std::string_view summary, Origin origin = Origin::kUser) {
    using Clients = NodeOf<machines::KeyValue>;
    using Substrate = NodeOf<machines::SpanStore>;
    internal::BoundProtocol bound = internal::Bound<Clients>();
    bound.histories = [](const sim::Plan& plan) {
      // A read that returns several siblings cannot be expressed in a history.
      return facts::DescribesRequests<Clients> &&
             !internal::KeepsSiblings(internal::ConfigOf<typename Clients::Config>(plan));
    };
    bound.clients = internal::ClientsOverMachine<NodeOf>;
    bound.collectors = internal::CollectorsOver<Substrate>();
    bound.span_fact_types = kFactTypes<typename Substrate::Fact>;
    bound.has_log = core::AlternativeOf<facts::EntryApplied, typename Substrate::Fact>;
    internal::has_unoptimised_protocol |= origin == Origin::kUser && !FAULTLINE_IS_OPTIMISED;
    internal::AddBound(name, summary, bound, origin);
  }
};

// Binds a protocol that replicates no state machine. A `Config` derived from the node's own defines another protocol
// with the same node. It carries collectors only with a `Backend`: a node whose requests are exports.
template <core::Node Node, class Config = typename Node::Config, class Backend = void>
struct NodeBinding {
  NodeBinding(std::string_view name, std::string_view summary, Origin origin = Origin::kUser) {
    internal::BoundProtocol bound = internal::Bound<Node, Config>();
    if constexpr (!std::is_void_v<Backend>) bound.collectors = internal::CollectorsOver<Backend>();
    internal::has_unoptimised_protocol |= origin == Origin::kUser && !FAULTLINE_IS_OPTIMISED;
    internal::AddBound(name, summary, bound, origin);
  }
};

}  // namespace tools
