// Conformance of Multi-Paxos, and of collectors over it.
#include <memory>

#include "gtest/gtest.h"
#include "protocols/consensus/multi_paxos.h"
#include "protocols/machines/span_store.h"
#include "tests/protocols/conformance.h"

RUN_OF_PROGRAM(multi_paxos::Node);
COLLECTORS_OF_PROGRAM(multi_paxos::NodeOf<machines::SpanStore>);

namespace conformance {

using namespace std::chrono_literals;

template <>
struct Tightened<multi_paxos::Config> {
  static void Apply(multi_paxos::Config& config) { TightenSnapshots(config); }
};

namespace {

// Multi-Paxos by itself, with clients and operators.
struct MultiPaxosWithClients {
  using Node = multi_paxos::Node;
  static Experiment<Node> Prepare(std::uint32_t members) {
    sim::Plan plan = Storm(members);
    AddClients(plan);
    plan.workload.mix.changes = {10'000'000};
    plan.workload.mix.transfers = {10'000'000};
    multi_paxos::Config config;
    config.nodes = members;
    config.alpha = 8;
    config.reads = multi_paxos::Reads::kIndex;
    config.snapshot_every = 20;
    config.snapshot_keep = 5;
    config.snapshot_chunk = 4;
    return {std::make_shared<sim::Plan>(plan), config, sim::Shape{members, members}};
  }
};

struct CollectorsOverMultiPaxos : Collectors<multi_paxos::NodeOf<machines::SpanStore>> {
  static constexpr std::size_t kNeverSent = 3;  // TakeOver, ReadIndex, ReadIndexReply
};

using MultiPaxosCases = testing::Types<MultiPaxosWithClients, CollectorsOverMultiPaxos>;
INSTANTIATE_TYPED_TEST_SUITE_P(MultiPaxos, Conformance, MultiPaxosCases, CaseNames);

}  // namespace
}  // namespace conformance
