// Conformance of the coordination protocols.
#include <cstdint>
#include <memory>

#include "gtest/gtest.h"
#include "protocols/coordination/barrier.h"
#include "protocols/coordination/batch_collectors.h"
#include "protocols/coordination/fenced_lock.h"
#include "protocols/coordination/redlock.h"
#include "protocols/coordination/saga.h"
#include "protocols/coordination/two_phase_commit.h"
#include "tests/protocols/conformance.h"

RUN_OF_PROGRAM(barrier::Node);
RUN_OF_PROGRAM(batch_collectors::Node);
RUN_OF_PROGRAM(fenced_lock::Node);
RUN_OF_PROGRAM(redlock::Node);
RUN_OF_PROGRAM(saga::Node);
RUN_OF_PROGRAM(two_phase_commit::Node);

namespace conformance {
namespace {

using namespace std::chrono_literals;
using coordination::Consensus;

template <class Node>
Experiment<Node> Coordinating(std::uint32_t members, typename Node::Config config) {
  sim::Plan plan = Storm(members);
  plan.workload = {4, {10ms, 50ms}, 2s, 0};
  plan.workload.mix.reads = {100'000'000};
  config.nodes = members;
  if constexpr (requires { config.snapshot_every; }) config.snapshot_every = 20;
  if constexpr (requires { config.Electorate(); }) plan.electorate = config.Electorate();
  plan.unreplicated = config.Unreplicated();
  plan.settle_needed = config.RecoveryTimeout() + plan.workload.timeout;
  return {std::make_shared<sim::Plan>(plan), config, sim::Shape{members, members}};
}

// Each consensus protocol underlies at least one case, so that all their messages are sent.
struct FencedLockOverZab {
  using Node = fenced_lock::Node;
  static Experiment<Node> Prepare(std::uint32_t members) {
    fenced_lock::Config config;
    config.consensus = Consensus::kZab;
    return Coordinating<Node>(members, config);
  }
};

struct BarrierOverMultiPaxos {
  using Node = barrier::Node;
  static Experiment<Node> Prepare(std::uint32_t members) {
    barrier::Config config;
    config.consensus = Consensus::kMultiPaxos;
    return Coordinating<Node>(members, config);
  }
};

struct BatchCollectorsOverRaft {
  using Node = batch_collectors::Node;
  static Experiment<Node> Prepare(std::uint32_t members) { return Coordinating<Node>(members, {}); }
};

struct LocalCommit {
  using Node = two_phase_commit::Node;
  static constexpr std::size_t kNeverSent = 3;  // the coordination service's messages
  static Experiment<Node> Prepare(std::uint32_t members) { return Coordinating<Node>(members, {}); }
};

struct Sagas {
  using Node = saga::Node;
  static Experiment<Node> Prepare(std::uint32_t members) {
    saga::Config config;
    config.checkpoint_every = 50;
    return Coordinating<Node>(members, config);
  }
};

using CoordinationCases =
    testing::Types<FencedLockOverZab, BarrierOverMultiPaxos, BatchCollectorsOverRaft, LocalCommit, Sagas>;
INSTANTIATE_TYPED_TEST_SUITE_P(Coordination, Conformance, CoordinationCases, CaseNames);

// Redlock violates its invariant, but must conform to the simulator's rules like any other protocol.
struct Redlock {
  using Node = redlock::Node;
  static constexpr std::uint64_t kFewestReplays = 20;
  static Experiment<Node> Prepare(std::uint32_t members) { return Coordinating<Node>(members, {}); }
};

TEST(ConformanceOfRedlock, ItIsDeterministicForksAndRecovers) {
  EXPECT_EQ(ChecksOf<Redlock>().RunsDiffer(1), "");
  EXPECT_EQ(ChecksOf<Redlock>().ForkDiffers(3), "");
  EXPECT_EQ(ChecksOf<Redlock>().ReplayDiffers(5), "");
}

}  // namespace
}  // namespace conformance
