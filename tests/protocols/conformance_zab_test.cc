// Conformance of ZAB, and of collectors over it.
#include <memory>

#include "gtest/gtest.h"
#include "protocols/consensus/zab.h"
#include "protocols/machines/span_store.h"
#include "tests/protocols/conformance.h"

RUN_OF_PROGRAM(zab::Node);
COLLECTORS_OF_PROGRAM(zab::NodeOf<machines::SpanStore>);

namespace conformance {

using namespace std::chrono_literals;

// Provokes exhausted epochs and snapshot transfers, and adds an observer. Followers time out on leaders that continue
// to log transactions that no other server has.
template <>
struct Tightened<zab::Config> {
  static void Apply(zab::Config& config) {
    config.tick = 25ms;
    config.sync_limit = 3;
    config.observers = 1;
    config.counter_limit = 10;
    config.snapshot_every = 10;
    config.snapshot_keep = 2;
    config.snapshot_chunk = 2;
  }
};

namespace {

// ZAB by itself, with clients whose reads sync with the leader first.
struct ZabWithClients {
  using Node = zab::Node;
  static Experiment<Node> Prepare(std::uint32_t members) {
    sim::Plan plan = Storm(members);
    AddClients(plan);
    zab::Config config;
    config.nodes = members;
    config.reads = zab::Reads::kSync;
    Tightened<zab::Config>::Apply(config);
    plan.electorate = config.Electorate();
    return {std::make_shared<sim::Plan>(plan), config, sim::Shape{members, members}};
  }
};

struct CollectorsOverZab : Collectors<zab::NodeOf<machines::SpanStore>> {
  static constexpr std::size_t kNeverSent = 2;  // a span store has no reads: Sync, Synced
};

using ZabCases = testing::Types<ZabWithClients, CollectorsOverZab>;
INSTANTIATE_TYPED_TEST_SUITE_P(Zab, Conformance, ZabCases, CaseNames);

}  // namespace
}  // namespace conformance
