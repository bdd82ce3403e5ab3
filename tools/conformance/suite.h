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
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "gtest/gtest.h"
#include "protocols/core/chooser.h"
#include "protocols/core/text.h"
#include "protocols/core/wire.h"
#include "sim/engine/world.h"
#include "tools/bind.h"
#include "tools/conformance/rough_link.h"
#include "tools/conformance/run.h"
#include "tools/conformance/witness.h"

namespace conformance {

using namespace std::chrono_literals;

inline constexpr std::uint32_t kMembers = 5;
inline constexpr std::uint64_t kSeeds = 40;  // for tests that need more than one seed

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

// Stores the facts and messages that the engine passes to its observers.
template <class N>
struct Recorder : harness::Witness<N> {
  std::vector<std::string> facts;
  std::vector<typename N::Message> messages;
  bool keeps_messages = false;

  void OnFact(core::NodeId node, const typename N::Fact& fact) override { Keep(node, fact); }
  void OnEngineFact(core::NodeId node, const facts::Engine& fact) override { Keep(node, fact); }
  void OnMessage(core::NodeId, core::NodeId, const typename N::Message& message) override {
    if (keeps_messages) messages.push_back(message);
  }

 private:
  template <class Fact>
  void Keep(core::NodeId node, const Fact& fact) {
    facts.push_back(core::Text(node) + " " + core::Text(fact));
  }
};

template <class Case>
struct Suite {
  using Node = typename Case::Node;
  using Observer = Recorder<Node>;
  using World = sim::World<Node>;

  // The digest after each step from here to the end, and the facts.
  struct Course {
    std::vector<core::Fingerprint> digests;
    std::vector<std::string> facts;
    bool operator==(const Course&) const = default;
  };
  static Course RunToEnd(World& world) {
    Observer observer;
    Course course;
    while (harness::Step(world, observer)) course.digests.push_back(world.digest().state);
    course.facts = std::move(observer.facts);
    return course;
  }
  static World Started(std::uint64_t seed) {
    const Experiment<Node> experiment = Case::Prepare(kMembers);
    World world(experiment.plan, experiment.config, experiment.shape, seed);
    Observer observer;
    harness::Start(world, observer);
    return world;
  }
  static const std::vector<typename Node::Message>& Messages() {
    static const std::vector<typename Node::Message> messages = [] {
      Observer observer;
      observer.keeps_messages = true;
      for (std::uint64_t seed = 0; seed < kSeeds; ++seed) {
        World world = Started(seed);
        while (harness::Step(world, observer)) {
        }
      }
      return std::move(observer.messages);
    }();
    return messages;
  }

  // Checks that a faulty protocol could fail. Each returns the first problem; empty: none.
  static std::string RunsDiffer(std::uint64_t seed);
  static std::string ForkDiffers(std::uint64_t seed);
  static std::string ReplayDiffers(std::uint64_t seed);
};

template <class Case>
std::string Suite<Case>::RunsDiffer(std::uint64_t seed) {
  World world = Started(seed);
  const Course course = RunToEnd(world);
  World again = Started(seed);
  return RunToEnd(again) == course ? "" : "seed " + std::to_string(seed) + " gives two different runs";
}

// Forks, and forks of forks, run to their end while the original is paused. The original must then take the same steps
// as a world that was never forked.
template <class Case>
std::string Suite<Case>::ForkDiffers(std::uint64_t seed) {
  World undisturbed = Started(seed);
  const Course expected = RunToEnd(undisturbed);
  World world = Started(seed);
  Observer observer;
  const std::size_t stride = expected.digests.size() / 20;
  for (std::size_t step = 0; step < expected.digests.size(); ++step) {
    const std::string where = " after step " + std::to_string(step);
    if (step % stride == 0) {
      World fork = world;
      World fork_of_fork = fork;
      const Course course = RunToEnd(fork);
      const auto rest = expected.digests.begin() + static_cast<std::ptrdiff_t>(step);
      if (course.digests != std::vector(rest, expected.digests.end())) return "the fork differs" + where;
      if (RunToEnd(fork_of_fork) != course) return "the fork of the fork differs" + where;
    }
    if (!harness::Step(world, observer)) return "the original ends" + where;
    if (world.digest().state != expected.digests[step]) return "the original differs" + where;
  }
  return observer.facts == expected.facts ? "" : "the original announces other facts";
}

// Checks at every step of a storm with crashes: if the power failed now and the disk kept every write, the node would
// recover exactly its durable fields.
template <class Case>
std::string Suite<Case>::ReplayDiffers(std::uint64_t seed) {
  World world = Started(seed);
  Observer observer;
  std::map<std::size_t, std::pair<std::size_t, core::Fingerprint>> checked;  // by node
  std::uint64_t replays = 0;
  while (harness::Step(world, observer)) {
    for (std::size_t i = 0; i < world.physics().members; ++i) {
      const sim::Process& process = world.physics().processes[i];
      if (!process.up() || process.start_due) continue;  // it has not read its disk yet
      const auto& host = world.hosts()[i];
      const std::pair now{host.written(), host.node.DurableFingerprint()};
      if (checked.count(i) > 0 && checked[i] == now) continue;  // the step was another node's, or wrote nothing
      checked[i] = now;
      auto copy = host;
      copy.Crash(copy.written());
      copy.Recover();
      ++replays;
      if (copy.node.DurableFingerprint() == now.second) continue;
      return "n" + std::to_string(i) + " recovers a different durable state after event " +
             std::to_string(world.events());
    }
  }
  std::uint64_t fewest = 100;
  if constexpr (requires { Case::kFewestReplays; }) fewest = Case::kFewestReplays;
  return replays > fewest ? "" : "too few replays";
}

template <class Case>
class Conformance : public testing::Test, public Suite<Case> {};

struct CaseNames {
  template <class Case>
  static std::string GetName(int) {
    return std::string(core::TypeName<Case>());
  }
};
TYPED_TEST_SUITE_P(Conformance);

TYPED_TEST_P(Conformance, SameSeedSameRun) {
  for (const std::uint64_t seed : {1, 2}) EXPECT_EQ(TestFixture::RunsDiffer(seed), "");
}

TYPED_TEST_P(Conformance, OtherSeedsOtherRuns) {
  std::set<core::Fingerprint> digests;
  for (std::uint64_t seed = 0; seed < kSeeds; ++seed) {
    auto world = TestFixture::Started(seed);
    digests.insert(TestFixture::RunToEnd(world).digests.back());
  }
  EXPECT_EQ(digests.size(), kSeeds);
}

TYPED_TEST_P(Conformance, AForkGoesOnLikeTheOriginalAndDoesNotDisturbIt) {
  if constexpr (std::copyable<typename TestFixture::Node>) {
    EXPECT_EQ(TestFixture::ForkDiffers(3), "");
  } else {
    EXPECT_FALSE(std::is_copy_constructible_v<typename TestFixture::World>);
  }
}

TYPED_TEST_P(Conformance, ReplayRestoresWhatIsDurable) {
  if constexpr (requires(const typename TestFixture::Node& node) { node.DurableFingerprint(); }) {
    EXPECT_EQ(TestFixture::ReplayDiffers(5), "");
  } else {
    GTEST_SKIP() << "the node has no DurableFingerprint() to compare";
  }
}

// Includes clusters of even size, where half is not a majority.
TYPED_TEST_P(Conformance, EveryInvariantHoldsInTheStorm) {
  using Node = typename TestFixture::Node;
  for (std::uint32_t members = 1; members <= 6; ++members) {
    const Experiment<Node> experiment = TypeParam::Prepare(members);
    for (std::uint64_t seed = 0; seed < kSeeds; ++seed) {
      const sim::Report report = harness::Run<Node>(*experiment.plan, experiment.config, experiment.shape,
                                                    {.seed = seed}, SilentUnder(experiment.config));
      ASSERT_FALSE(report.violation) << members << " members, seed " << seed << ": " << report.violation->monitor
                                     << ": " << report.violation->explanation;
      EXPECT_EQ(report.cut_short, "");
    }
  }
}

TYPED_TEST_P(Conformance, TheStormShowsEveryMessageThereIs) {
  std::set<std::string_view> seen;
  for (const auto& message : TestFixture::Messages()) {
    seen.insert(std::visit([](const auto& m) { return core::TypeName<std::decay_t<decltype(m)>>(); }, message));
  }
  std::size_t expected = std::variant_size_v<typename TestFixture::Node::Message>;
  if constexpr (requires { TypeParam::kNeverSent; }) expected -= TypeParam::kNeverSent;
  // TierMessage and DecisionsLogged: conformance_raft_test.cc has a case with tiers.
  if constexpr (requires { requires !TypeParam::kHasTiers; }) expected -= 2;
  // TraceQuery and TraceAnswer: the storm has no readers.
  if constexpr (requires { TestFixture::Node::kHasReaders; }) expected -= 2;
  EXPECT_EQ(seen.size(), expected) << core::Text(seen) << ": a message that is never delivered is never tested";
}

TYPED_TEST_P(Conformance, EveryMessageHasAText) {
  for (const auto& message : TestFixture::Messages()) ASSERT_FALSE(core::Text(message).empty());
}

TYPED_TEST_P(Conformance, EveryMessageSurvivesTheWire) {
  for (const auto& message : TestFixture::Messages()) {
    typename TestFixture::Node::Message read;
    ASSERT_TRUE(core::FromWire(core::ToWire(message), read)) << core::Text(message);
    ASSERT_EQ(core::FingerprintOf(read), core::FingerprintOf(message)) << core::Text(message);
  }
}

// A few encoded messages of each type, including the longest.
template <class Message>
std::vector<std::string> Samples(const std::vector<Message>& messages) {
  constexpr std::size_t kOfEach = 4;
  std::map<std::size_t, std::map<std::size_t, std::string>> by_size;  // by type
  for (const Message& message : messages) {
    std::string bytes = core::ToWire(message);
    auto& kept = by_size[message.index()];
    kept[bytes.size()] = std::move(bytes);
    if (kept.size() > kOfEach) kept.erase(kept.begin());
  }
  std::vector<std::string> samples;
  for (auto& [type, kept] : by_size) {
    for (auto& [size, bytes] : kept) samples.push_back(std::move(bytes));
  }
  return samples;
}

TYPED_TEST_P(Conformance, NoBeginningOfAMessageIsAMessage) {
  for (const std::string& bytes : Samples(TestFixture::Messages())) {
    for (std::size_t size = 0; size < bytes.size(); ++size) {
      typename TestFixture::Node::Message read;
      ASSERT_FALSE(core::FromWire(std::string_view(bytes).substr(0, size), read)) << size << " of " << bytes.size();
    }
  }
}

TYPED_TEST_P(Conformance, AMutilatedMessageIsRefusedOrAnotherMessage) {
  const std::vector<std::string> samples = Samples(TestFixture::Messages());
  core::Seeded seeded(1);
  std::uint64_t occurrence = 0;
  const auto draw = [&](std::uint64_t bound) {
    return seeded.Choose({core::Purpose::kNode, 0, 0, occurrence++}, bound);
  };
  std::uint64_t refused = 0;
  constexpr int kMutations = 1000;
  for (int i = 0; i < kMutations; ++i) {
    std::string bytes = samples[draw(samples.size())];
    for (std::uint64_t changes = draw(3) + 1; changes > 0; --changes) {
      const std::uint64_t at = draw(bytes.size());
      switch (draw(3)) {
        case 0:
          bytes[at] = static_cast<char>(draw(256));
          break;
        case 1:
          bytes.insert(at, 1, static_cast<char>(draw(256)));
          break;
        default:
          if (bytes.size() > 1) bytes.erase(at, 1);
      }
    }
    typename TestFixture::Node::Message read, again;
    if (!core::FromWire(bytes, read)) {
      ++refused;
      continue;
    }
    EXPECT_FALSE(core::Text(read).empty());
    ASSERT_TRUE(core::FromWire(core::ToWire(read), again));
    EXPECT_EQ(core::FingerprintOf(again), core::FingerprintOf(read));
  }
  EXPECT_GT(refused, 100u);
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

// An invariant is enabled as soon as its facts are declared. If one of them is never announced, the invariant checks
// nothing or reports false violations.
TYPED_TEST_P(Declarations, EveryFactIsAnnounced) {
  using Node = typename TypeParam::Node;
  std::map<std::string, std::uint64_t> announced;
  for (std::uint64_t seed = 0; seed < kSeeds; ++seed) {
    auto world = Suite<TypeParam>::Started(seed);
    while (harness::Step(world)) continue;
    for (const auto& [fact, times] : world.Announced()) announced[fact] += times;
  }
  if constexpr (core::ProcessNode<Node>) announced.erase("LibraryFailed");
  for (const auto& [fact, times] : announced) EXPECT_GT(times, 0U) << fact << " is declared and never announced";
}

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
