// The trail omits no change, does not affect the run, and stays short.
#include "sim/observers/trail.h"

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "protocols/consensus/raft.h"
#include "sim/run.h"
#include "tests/harness/world.h"
#include "tools/conformance/run.h"

RUN_OF_PROGRAM(raft::Node);

namespace sim::trail_test {
namespace {

using namespace std::chrono_literals;
using raft::Node;

Latency Uniform(core::Duration min, core::Duration max) {
  Latency latency;
  latency.shape = Latency::Shape::kUniform;
  latency.min = min;
  latency.max = max;
  return latency;
}

// Nodes crash, pause and lose their leader, all within a second.
Plan Stormy(core::Duration storm) {
  Plan plan;
  plan.name = "test";
  plan.protocol = "raft";
  plan.nodes = 3;
  plan.peer.latency = plan.client.latency = plan.exporter.latency = Uniform(1ms, 10ms);
  plan.disk.sync_latency = Uniform(1ms, 5ms);
  plan.workload.clients = 2;
  plan.workload.think = {5ms, 50ms};
  plan.workload.timeout = 1s;
  plan.storm = storm;
  plan.settle = 500ms;
  plan.core = Core::kQuorum;
  for (const char* kind : {"crash", "pause", "partition", "clock_step"}) {
    plan.faults.push_back({kind, std::nullopt, Uniform(100ms, 500ms), Uniform(50ms, 200ms), {"any"}, {}});
  }
  return plan;
}

harness::World<Node> MakeWorld(const Plan& plan, std::uint64_t seed) {
  raft::Config config;
  config.nodes = plan.nodes;
  return harness::World<Node>(std::make_shared<Plan>(plan), config, Shape{plan.nodes, plan.nodes}, seed);
}

Report RunPlan(const Plan& plan, std::uint64_t seed, bool trail) {
  raft::Config config;
  config.nodes = plan.nodes;
  return harness::Run<Node>(plan, config, {plan.nodes, plan.nodes}, {.seed = seed, .trail = trail});
}

// The final value of each node's fields according to the trail's changes alone: "n3 term" to "t7".
std::map<std::string, std::string> LastValues(const Trail& trail) {
  std::map<std::string, std::string> last;
  for (const std::string& change : trail.changes) {
    const std::size_t node = change.find('n'), equals = change.find('=');
    last[change.substr(node, equals - node)] = change.substr(equals + 1);
  }
  return last;
}

std::vector<std::string> ValuesOf(const Node& node, const std::vector<internal::Field>& fields) {
  const core::WithoutFieldNames as_in_trails;
  std::vector<const void*> places;
  internal::FindFields(core::StructTypeOf<Node>::kValue, &node, places);
  std::vector<std::string> values;
  for (std::size_t i = 0; i < fields.size(); ++i) values.push_back(internal::Brief(fields[i], places[i]));
  return values;
}

// This fails if an event changes a node that the world does not report as touched.
TEST(Trail, ApplyingAllChangesGivesTheFinalStateOfEveryNode) {
  std::uint64_t events = 0, crashes = 0;
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    harness::World<Node> world = MakeWorld(Stormy(1s), seed);
    TrailRecorder recorder(world);
    harness::Start(world);
    recorder.Note(world);
    while (harness::Step(world)) recorder.Note(world);
    const Trail trail = recorder.Take();
    events += world.events();
    ASSERT_EQ(trail.changes_until, world.events());
    ASSERT_EQ(trail.marks.size(), world.events());
    for (const ActiveFault& fault : world.windows()) crashes += fault.window.kind == "crash";

    const Node nothing{};
    std::vector<internal::Field> fields;
    internal::DescribeFields("", *world.type().fields, fields);
    const std::vector<std::string> empty = ValuesOf(nothing, fields);
    const std::map<std::string, std::string> last = LastValues(trail);
    for (std::uint32_t node = 0; node < world.hosts().size(); ++node) {
      const std::vector<std::string> values = ValuesOf(world.hosts()[node].node, fields);
      for (std::size_t i = 0; i < fields.size(); ++i) {
        const auto told = last.find(core::Text(core::NodeId{node}) + " " + fields[i].name);
        EXPECT_EQ(told == last.end() ? empty[i] : told->second, values[i])
            << "n" << node << " " << fields[i].name << ", seed " << seed;
      }
    }
  }
  EXPECT_GT(events, 2000u);
  EXPECT_GT(crashes, 0u);
}

TEST(Trail, IsRecordedOnlyOnRequestAndDoesNotChangeTheRun) {
  const Report without = RunPlan(Stormy(1s), 7, false);
  const Report with = RunPlan(Stormy(1s), 7, true);
  EXPECT_EQ(without.digest, with.digest);
  EXPECT_EQ(without.trail, Trail{});
  EXPECT_EQ(with.trail, RunPlan(Stormy(1s), 7, true).trail);
  EXPECT_EQ(with.trail.marks.size(), with.events);
  EXPECT_NE(with.trail.marks, RunPlan(Stormy(1s), 8, true).trail.marks);
}

TEST(Trail, StaysShortHoweverLongTheRun) {
  const Report report = RunPlan(Stormy(120s), 1, true);
  ASSERT_GT(report.events, Trail::kMostMarks);
  EXPECT_EQ(report.trail.marks.size(), Trail::kMostMarks);
  std::size_t bytes = 0;
  for (const std::string& change : report.trail.changes) bytes += change.size();
  EXPECT_LE(bytes, Trail::kMostChangeBytes);
  EXPECT_GT(bytes, Trail::kMostChangeBytes * 9 / 10);
  EXPECT_GT(report.trail.changes_until, 1000u);
}

TEST(Trail, LongListsShowTheirEnd) {
  std::vector<int> list;
  for (int i = 0; i < 100; ++i) list.push_back(i);
  const core::FieldType type = core::FieldTypeOf<std::vector<int>>("list");
  const internal::Field field{"list", type.fingerprint, type.append, type.is_list};
  const std::string brief = internal::Brief(field, &list);
  EXPECT_EQ(brief.substr(0, brief.size() - 8), "[... 91 92 93 94 95 96 97 98 99]#");
  list[0] = 1;
  EXPECT_NE(internal::Brief(field, &list), brief);
}

}  // namespace
}  // namespace sim::trail_test
