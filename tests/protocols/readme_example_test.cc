// The example of docs/protocols/writing-a-protocol.md, compiled and checked in a storm. The page quotes the lines
// between the two markers.
#include <algorithm>
#include <fstream>
#include <map>
#include <memory>
#include <sstream>
#include <string>

#include "gtest/gtest.h"
#include "protocols/core/env.h"
#include "tests/harness/world.h"
#include "tests/paths.h"

// [quoted in docs/protocols/writing-a-protocol.md]
// The highest number. Each node stores the highest number that it has received. It periodically sends that number to a
// random node, so that all nodes learn it (anti-entropy; Demers et al., "Epidemic Algorithms", §1.3).
namespace highest {

struct Config {
  std::uint32_t nodes = 3;
  core::Between pause{std::chrono::milliseconds(20), std::chrono::milliseconds(40)};
};

struct Rumour {  // a message between nodes
  std::uint64_t number{};
};
struct Raised {  // a record on disk
  std::uint64_t number{};
};
struct Reached {  // a fact for invariants: this node's number never falls below it
  std::uint64_t number{};
};

struct Node {
  using Message = std::variant<Rumour>;
  using Record = std::variant<Raised>;
  using Fact = std::variant<Reached>;
  using Request = std::uint64_t;
  using Reply = std::uint64_t;
  enum class Timer : std::uint8_t { kGossip };
  using Config = highest::Config;
  using Env = core::Env<Node>;

  std::uint64_t number{};  // durable: changed only by Replay

  void Start(Env& env) { env.Arm(Timer::kGossip, env.config().pause); }
  void Replay(const Raised& record) { number = record.number; }

  void On(core::NodeId, const Rumour& m, Env& env) { Raise(m.number, env); }
  void On(core::RequestId id, const Request& request, Env& env) {
    Raise(request, env);
    env.Reply(id, number);  // sent only when the number is durable (output commit)
  }
  void On(Timer, Env& env) {
    const auto other = static_cast<std::uint32_t>(env.Draw(env.config().nodes));
    env.Send(core::NodeId{other}, Rumour{number});  // may go to this node itself, which is harmless
    env.Arm(Timer::kGossip, env.config().pause);
  }

  void Raise(std::uint64_t to, Env& env) {
    if (to <= number) return;  // nothing new
    Replay(Raised{to});
    env.Write(Raised{to});
    env.Announce(Reached{to});
  }

  template <class Draw>
  static Request RandomRequest(Draw&& draw, std::uint64_t) {  // generates the requests of the simulator's clients
    return draw(1'000'000);
  }
};
static_assert(core::Node<Node>);

}  // namespace highest
// [end of the quotation]

namespace readme_example_test {
namespace {

using namespace std::chrono_literals;

// Records the number that each node has announced, and counts how often a node fell below it.
struct Promises : harness::Witness<highest::Node> {
  std::map<core::NodeId, std::uint64_t> reached;
  int broken = 0;

  void OnFact(core::NodeId node, const highest::Node::Fact& fact) override {
    const std::uint64_t number = std::get<highest::Reached>(fact).number;
    broken += number <= reached[node];
    reached[node] = number;
  }
};

// Three nodes that lose power repeatedly, over links that lose packets.
sim::Plan Storm() {
  sim::Plan plan;
  plan.nodes = 3;
  plan.peer.latency = sim::Latency::Uniform(1ms, 10ms);
  plan.peer.loss = {50'000'000};
  plan.client = plan.peer;
  plan.disk.sync_latency = sim::Latency::Uniform(1ms, 5ms);
  plan.workload = {2, {5ms, 20ms}, 1s, 0};
  plan.faults = {{"crash",
                  std::nullopt,
                  sim::Latency::Uniform(50ms, 200ms),
                  sim::Latency::Uniform(20ms, 100ms),
                  {"any"},
                  {{"keeps", "synced"}}}};
  plan.storm = 20s;
  plan.settle = 5s;
  return plan;
}

struct Played {
  Promises promises;
  std::vector<std::uint64_t> numbers;  // each node's final number
};

Played Play(const sim::Plan& plan, core::Mutation mutation) {
  Played played;
  harness::World<highest::Node> world(std::make_shared<sim::Plan>(plan), {}, {3, 3}, 1, mutation);
  world.Start(played.promises);
  while (world.Step(played.promises)) {
  }
  for (const auto& host : world.hosts()) played.numbers.push_back(host.node.number);
  return played;
}

TEST(ReadmeExample, NumbersNeverFallAndAllNodesConverge) {
  const Played played = Play(Storm(), {});
  EXPECT_EQ(played.promises.broken, 0);
  EXPECT_EQ(played.promises.reached.size(), 3u);
  EXPECT_GT(played.numbers.front(), 0u);
  EXPECT_EQ(played.numbers, std::vector<std::uint64_t>(3, played.numbers.front()));
}

TEST(ReadmeExample, DetectsAMutantThatSkipsTheWrite) {
  EXPECT_GT(Play(Storm(), {.forget_record = 0}).promises.broken, 0);
}

std::string ReadFile(const std::string& path) {
  std::ifstream file(std::string(FAULTLINE_SOURCE_DIR) + "/" + path);
  std::ostringstream text;
  text << file.rdbuf();
  return text.str();
}

TEST(ReadmeExample, MatchesTheQuotationInTheReadme) {
  const std::string source = ReadFile("tests/protocols/readme_example_test.cc");
  const std::string begin = "// [quoted in docs/protocols/writing-a-protocol.md]\n";
  const std::size_t from = source.find(begin) + begin.size();
  const std::string quoted = source.substr(from, source.find("// [end of the quotation]\n") - from);
  EXPECT_NE(ReadFile("docs/protocols/writing-a-protocol.md").find("```cpp\n" + quoted + "```\n"), std::string::npos)
      << "docs/protocols/writing-a-protocol.md must quote the example as it stands here";
}

TEST(ReadmeExample, TheQuotedInvariantIsTheLedgers) {
  const std::string source = ReadFile("docs/examples/ledger/never_goes_back.cc");
  const std::size_t from = source.find("using invariants::Ruling;");
  ASSERT_NE(from, std::string::npos);
  const std::string quoted = source.substr(from, source.find("\n}  // namespace") - from);
  EXPECT_NE(ReadFile("docs/protocols/writing-a-protocol.md").find("```cpp\n" + quoted + "```\n"), std::string::npos)
      << "docs/protocols/writing-a-protocol.md must quote the ledger's invariant as it stands";
}

}  // namespace
}  // namespace readme_example_test
