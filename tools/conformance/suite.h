// Conformance: the requirements that the simulator places on every protocol, whatever the protocol guarantees to its
// users. `FAULTLINE_CONFORMANCE(Name, Case)`, at the end of this file, instantiates them as GoogleTest tests;
// docs/protocols/writing-a-protocol.md shows how.
//
// * The same seed gives the same run.
// * A copy of a running world continues like the original and does not affect it.
// * Every delivered message survives encoding and decoding.
// * A corrupted message is rejected or decodes as another message. It never causes a crash.
// * Replaying the journal after any step restores the state that the node declares durable.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "protocols/core/text.h"
#include "tools/bind.h"
#include "tools/conformance/checks.h"
#include "tools/conformance/rough_link.h"
#include "tools/conformance/run.h"

namespace conformance {

using namespace std::chrono_literals;

// A plan with frequent faults of links, disks, processes and clocks.
inline sim::Plan Storm(std::uint32_t members) {
  sim::Plan plan;
  plan.name = "conformance";
  plan.nodes = members;
  plan.peer = plan.client = plan.exporter = harness::RoughLink();
  plan.disk.sync_latency = sim::Latency::Uniform(1ms, 5ms);
  plan.disk.torn = {500'000'000};
  plan.clock = {1s, 200'000};
  plan.faults.push_back(
      {"crash", {}, sim::Latency::Uniform(700ms, 1500ms), sim::Latency::Uniform(100ms, 500ms), {"leader"}, {}});
  plan.faults.push_back(
      {"crash", {}, sim::Latency::Uniform(700ms, 1500ms), sim::Latency::Uniform(100ms, 500ms), {"any"}, {}});
  plan.faults.push_back(
      {"partition", {}, sim::Latency::Uniform(700ms, 1500ms), sim::Latency::Uniform(300ms, 700ms), {"minority"}, {}});
  plan.faults.push_back(
      {"pause", {}, sim::Latency::Uniform(700ms, 1500ms), sim::Latency::Uniform(100ms, 500ms), {"any"}, {}});
  plan.faults.push_back(
      {"clock_step", {}, sim::Latency::Uniform(1s, 2s), sim::Latency::Uniform(100ms, 500ms), {"any"}, {}});
  plan.storm = 6s;
  plan.settle = 15s;
  plan.core = sim::Core::kQuorum;
  return plan;
}

template <class N>
struct Experiment {
  std::shared_ptr<const sim::Plan> plan;
  typename N::Config config;
  sim::Shape shape;
};

// A case of the suite: a node under clients, in its default configuration. Derive from it to change something.
template <class N>
struct WithClients {
  using Node = N;
  static Experiment<Node> Prepare(std::uint32_t members) {
    sim::Plan plan = Storm(members);
    plan.workload.clients = 4;
    plan.workload.think = {10ms, 50ms};
    plan.workload.timeout = 500ms;
    typename Node::Config config;
    config.nodes = members;
    plan.electorate = tools::internal::ElectorateOf(config);
    if constexpr (requires { config.Unreplicated(); }) plan.unreplicated = config.Unreplicated();
    plan.may_block = !tools::internal::MajorityServes<Node>();
    if constexpr (requires { config.OwesService(core::Healthy{}); })
      plan.owes_service = [config](const core::Healthy& healthy) { return config.OwesService(healthy); };
    return {std::make_shared<sim::Plan>(plan), config, sim::Shape{members, members}};
  }
};

// The facts that no node announces in this configuration.
template <class Config>
std::vector<invariants::FactTag> SilentUnder(const Config& config) {
  std::vector<invariants::FactTag> silent = invariants::NotPromised(facts::PromiseOf(config));
  const auto silence = [&]<class F>(const F&) { silent.push_back(invariants::TagOf<F>()); };
  if constexpr (requires { config.ForEachSilentFact(silence); }) config.ForEachSilentFact(silence);
  return silent;
}

template <class N>
Trial TrialOf(const Experiment<N>& experiment) {
  Trial trial{experiment.plan, harness::NodesOf<N>(experiment.config, experiment.shape),
              SilentUnder(experiment.config)};
  if constexpr (requires(const N& node) { node.DurableFingerprint(); })
    trial.durable = [](const core::AnyNode& node) { return core::NodeAs<N>(node).DurableFingerprint(); };
  return trial;
}
inline Trial TrialOf(Trial trial) { return trial; }

template <class Case>
Checks ChecksOf() {
  return Checks([](std::uint32_t members) {
    Trial trial = TrialOf(Case::Prepare(members));
    if constexpr (requires { Case::kNeverSent; }) trial.never_sent += Case::kNeverSent;
    if constexpr (requires { Case::kFewestReplays; }) trial.fewest_replays = Case::kFewestReplays;
    return trial;
  });
}

template <class Case>
class Conformance : public testing::Test {};

struct CaseNames {
  template <class Case>
  static std::string GetName(int) {
    return std::string(core::TypeName<Case>());
  }
};
TYPED_TEST_SUITE_P(Conformance);

TYPED_TEST_P(Conformance, SameSeedSameRun) {
  for (const std::uint64_t seed : {1, 2}) EXPECT_EQ(ChecksOf<TypeParam>().RunsDiffer(seed), "");
}

TYPED_TEST_P(Conformance, AForkGoesOnLikeTheOriginalAndDoesNotDisturbIt) {
  const Checks checks = ChecksOf<TypeParam>();
  if (checks.type().is_copyable) {
    EXPECT_EQ(checks.ForkDiffers(3), "");
  } else {
    EXPECT_TRUE(checks.type().is_process) << "only a process may be impossible to copy";
  }
}

TYPED_TEST_P(Conformance, ReplayRestoresWhatIsDurable) {
  const Checks checks = ChecksOf<TypeParam>();
  if (!checks.has_durable_state()) GTEST_SKIP() << "the node has no DurableFingerprint() to compare";
  EXPECT_EQ(checks.ReplayDiffers(5), "");
}

TYPED_TEST_P(Conformance, OtherSeedsOtherRuns) { ChecksOf<TypeParam>().ExpectOtherSeedsOtherRuns(); }
TYPED_TEST_P(Conformance, EveryInvariantHoldsInTheStorm) { ChecksOf<TypeParam>().ExpectEveryInvariantHolds(); }
TYPED_TEST_P(Conformance, TheStormShowsEveryMessageThereIs) { ChecksOf<TypeParam>().ExpectEveryMessageIsDelivered(); }
TYPED_TEST_P(Conformance, EveryMessageHasAText) { ChecksOf<TypeParam>().ExpectEveryMessageHasAText(); }
TYPED_TEST_P(Conformance, EveryMessageSurvivesTheWire) { ChecksOf<TypeParam>().ExpectEveryMessageSurvivesTheWire(); }
TYPED_TEST_P(Conformance, NoBeginningOfAMessageIsAMessage) { ChecksOf<TypeParam>().ExpectNoBeginningIsAMessage(); }
TYPED_TEST_P(Conformance, AMutilatedMessageIsRefusedOrAnotherMessage) {
  ChecksOf<TypeParam>().ExpectMutilatedMessagesAreRefusedOrOthers();
}

REGISTER_TYPED_TEST_SUITE_P(Conformance, SameSeedSameRun, OtherSeedsOtherRuns,
                            AForkGoesOnLikeTheOriginalAndDoesNotDisturbIt, ReplayRestoresWhatIsDurable,
                            EveryInvariantHoldsInTheStorm, TheStormShowsEveryMessageThereIs, EveryMessageHasAText,
                            EveryMessageSurvivesTheWire, NoBeginningOfAMessageIsAMessage,
                            AMutilatedMessageIsRefusedOrAnotherMessage);

// Checks that a protocol's declarations are true.
template <class Case>
class Declarations : public testing::Test {};
TYPED_TEST_SUITE_P(Declarations);

TYPED_TEST_P(Declarations, EveryFactIsAnnounced) { ChecksOf<TypeParam>().ExpectEveryFactIsAnnounced(); }

TYPED_TEST_P(Declarations, EveryDefaultIsWithinItsRange) {
  using Config = typename TypeParam::Node::Config;
  Config config;
  for (const tools::Parameter& parameter : tools::internal::DescribeParameters<Config>()) {
    const absl::Status set = tools::internal::SetParameter({parameter.name, parameter.fallback}, config);
    EXPECT_TRUE(set.ok()) << "the default of " << parameter.name << ": " << set.message();
  }
}

REGISTER_TYPED_TEST_SUITE_P(Declarations, EveryFactIsAnnounced, EveryDefaultIsWithinItsRange);

// A program need not have both suites.
GTEST_ALLOW_UNINSTANTIATED_PARAMETERIZED_TEST(Conformance);
GTEST_ALLOW_UNINSTANTIATED_PARAMETERIZED_TEST(Declarations);

}  // namespace conformance

// Outside all namespaces: FAULTLINE_CONFORMANCE(Ledger, conformance::WithClients<ledger::Node>)
#define FAULTLINE_CONFORMANCE(NAME, ...)                                      \
  namespace conformance {                                                     \
  using NAME##Cases = testing::Types<__VA_ARGS__>;                            \
  INSTANTIATE_TYPED_TEST_SUITE_P(NAME, Conformance, NAME##Cases, CaseNames);  \
  INSTANTIATE_TYPED_TEST_SUITE_P(NAME, Declarations, NAME##Cases, CaseNames); \
  }
