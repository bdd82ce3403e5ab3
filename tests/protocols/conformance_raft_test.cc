// Conformance of Raft, and of collectors over it.
#include <memory>

#include "gtest/gtest.h"
#include "protocols/collector/tiers/topology.h"
#include "protocols/consensus/raft.h"
#include "protocols/machines/span_store.h"
#include "tests/protocols/conformance.h"

RUN_OF_PROGRAM(raft::Node);
COLLECTORS_OF_PROGRAM(raft::NodeOf<machines::SpanStore>);

namespace conformance {

using namespace std::chrono_literals;

template <>
struct Tightened<raft::Config> {
  static void Apply(raft::Config& config) { TightenSnapshots(config); }
};

namespace {

// Raft by itself, with clients.
struct RaftWithClients {
  using Node = raft::Node;
  static Experiment<Node> Prepare(std::uint32_t members) {
    sim::Plan plan = Storm(members);
    AddClients(plan);
    plan.workload.mix.changes = plan.workload.mix.transfers = {20'000'000};
    raft::Config config;
    config.nodes = members;
    config.reads = raft::Reads::kIndex;
    Tightened<raft::Config>::Apply(config);
    return {std::make_shared<sim::Plan>(plan), config, sim::Shape{members, members}};
  }
};

struct CollectorsOverRaft : Collectors<raft::NodeOf<machines::SpanStore>> {
  static constexpr std::size_t kNeverSent = 3;  // no transfers or reads: TimeoutNow, ReadIndex, ReadIndexReply
};

// Adds two assemblers in front of the collectors. The assemblers crash too.
struct TiersOverRaft : CollectorsOverRaft {
  static Trial Prepare(std::uint32_t members) {
    Trial trial = CollectorsOverRaft::Prepare(members);
    auto& config = trial.nodes.config.As<collector::Config>();
    collector::tiers::Tier tier;
    tier.nodes = {members, 2};
    tier.destinations = facts::kBackend;
    tier.assemble = {.quiet = 300ms, .timeout = 1s, .fetch_timeout = 200ms, .policies = {.latency = 0s}};
    tier.exporters = {
        {{0, members}, facts::kBackend, {.persistent = true, .timeout = 500ms, .retry = {true, 100ms, 400ms}}}};
    auto traffic = std::make_shared<collector::Traffic>(*config.traffic);
    traffic->tiers = {std::make_shared<collector::tiers::Topology>(collector::tiers::Topology{{0, members}, {tier}}), 2,
                      2};
    config.traffic = traffic;
    auto plan = std::make_shared<sim::Plan>(*trial.plan);
    plan->tiers = {{"assembler", members, 2}};
    plan->faults.push_back(plan->faults.front());
    plan->faults.back().targets = {"tier:assembler/any"};
    trial.plan = plan;
    trial.nodes.shape.nodes += 2;
    trial.never_sent -= 2;
    return trial;
  }
};

using RaftCases = testing::Types<RaftWithClients, CollectorsOverRaft, TiersOverRaft>;
INSTANTIATE_TYPED_TEST_SUITE_P(Raft, Conformance, RaftCases, CaseNames);

}  // namespace
}  // namespace conformance
