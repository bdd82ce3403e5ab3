// A timeline agrees with the engine's own counts, and does not change the run.
#include "sim/observers/timeline.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "protocols/consensus/raft.h"
#include "protocols/core/state_name.h"
#include "sim/run.h"
#include "tools/conformance/run.h"

RUN_OF_PROGRAM(raft::Node);

namespace sim::timeline_test {
namespace {

using namespace std::chrono_literals;
using Fate = Timeline::Fate;
using testing::HasSubstr;

Plan Stormy() {
  Plan plan;
  plan.nodes = 5;
  plan.peer.latency = plan.client.latency = Latency::Uniform(1ms, 10ms);
  plan.disk.sync_latency = Latency::Uniform(1ms, 5ms);
  plan.workload.clients = 3;
  plan.workload.think = {5ms, 50ms};
  plan.workload.timeout = 200ms;
  plan.storm = 8s;
  plan.settle = 2s;
  const auto often = Latency::Uniform(300ms, 900ms), lasts = Latency::Uniform(100ms, 400ms);
  for (const char* kind :
       {"crash", "pause", "partition", "packet_loss", "packet_duplication", "packet_corruption", "slow_cpu"})
    plan.faults.push_back({kind, std::nullopt, often, lasts, {"any"}, {}});
  return plan;
}

Report Recorded(const Plan& plan, std::uint64_t fields_from_event = 0) {
  return harness::Run<raft::Node>(plan, {}, {5, 5},
                                  {.seed = 3, .record = true, .timeline = TimelineOptions{fields_from_event}});
}

std::string StateAt(const Timeline& timeline, Timeline::Endpoint node, std::uint64_t event) {
  std::string name;
  for (const Timeline::State& state : timeline.states) {
    if (state.node == node && state.event <= event) name = state.name;
  }
  return name;
}

TEST(Timeline, RecordsEveryEventWithoutChangingTheRun) {
  const Report with = Recorded(Stormy()), without = harness::Run<raft::Node>(Stormy(), {}, {5, 5}, {.seed = 3});
  EXPECT_EQ(with.digest, without.digest);
  EXPECT_EQ(without.timeline, nullptr);
  ASSERT_EQ(with.timeline->events.size(), with.events + 1);
  EXPECT_TRUE(std::ranges::is_sorted(with.timeline->events, {}, &Timeline::Event::time));
}

TEST(Timeline, PacketFatesMatchTheNetworkCounts) {
  const Report report = Recorded(Stormy());
  std::map<Fate, std::uint64_t> packets;
  for (const Timeline::Packet& packet : report.timeline->packets) ++packets[packet.fate];
  const MessageCounts& counts = report.messages;
  EXPECT_EQ(packets[Fate::kDelivered], counts.delivered);
  EXPECT_EQ(packets[Fate::kLost], counts.lost);
  EXPECT_EQ(packets[Fate::kCut], counts.cut);
  EXPECT_EQ(packets[Fate::kDead], counts.dead);
  // A packet whose copies are both corrupted is one loss here.
  EXPECT_THAT(packets[Fate::kCorrupted], testing::AllOf(testing::Gt(0), testing::Le(counts.corrupted)));
  EXPECT_GT(std::min({counts.lost, counts.cut, counts.dead, counts.duplicated}), 0);
}

TEST(Timeline, APacketIsDeliveredByAnEventAtItsReceiver) {
  const Report report = Recorded(Stormy());
  std::set<std::uint64_t> deliveries;
  for (const Timeline::Packet& packet : report.timeline->packets) {
    if (packet.fate != Fate::kDelivered) {
      EXPECT_FALSE(packet.text.empty());
      continue;
    }
    const Timeline::Event& event = report.timeline->events[packet.delivered];
    EXPECT_TRUE(deliveries.insert(packet.delivered).second);
    EXPECT_EQ(event.kind, Timeline::Kind::kDelivery);
    EXPECT_THAT(event.places, testing::ElementsAre(packet.to));
    EXPECT_EQ(report.causes[packet.delivered - 1].sent_by, packet.sent);
  }
}

TEST(Timeline, RequestsMatchTheClientCounts) {
  const Report report = Recorded(Stormy());
  std::map<Timeline::Ending, std::uint64_t> requests;
  for (const Timeline::Request& request : report.timeline->requests) ++requests[request.ending];
  const RequestCounts counts = report.requests.value_or(RequestCounts{});
  EXPECT_EQ(report.timeline->requests.size(), counts.sent);
  EXPECT_EQ(requests[Timeline::Ending::kAnswered], counts.answered);
  EXPECT_EQ(requests[Timeline::Ending::kRefused], counts.refused);
  EXPECT_EQ(requests[Timeline::Ending::kTimedOut], counts.timed_out);
  EXPECT_GT(std::min(counts.answered, counts.timed_out), 0);
}

TEST(Timeline, ShowsAnIsolatedLeaderAsLeaderAndACrashedNodeAsDown) {
  Plan plan = Stormy();
  plan.faults = {{"partition", 2s, std::nullopt, Latency::Uniform(1s, 1s), {"leader"}, {}},
                 {"crash", 5s, std::nullopt, Latency::Uniform(1s, 1s), {"n2"}, {}}};
  const Report report = Recorded(plan);
  const Timeline& timeline = *report.timeline;
  ASSERT_EQ(timeline.faults.size(), 2);
  const Timeline::Fault &partition = timeline.faults[0], &crash = timeline.faults[1];
  EXPECT_EQ(timeline.events[partition.during.begin].time, 2s);
  EXPECT_EQ(timeline.events[partition.during.end.value_or(0)].time, 3s);
  EXPECT_EQ(StateAt(timeline, partition.victims.at(0), partition.during.begin), "leader");
  ASSERT_EQ(timeline.cuts.size(), 1);
  EXPECT_EQ(timeline.cuts[0].during.end, partition.during.end);
  EXPECT_EQ(timeline.cuts[0].links.size(), 2 * 4);
  EXPECT_EQ(StateAt(timeline, 2, crash.during.begin), "down");
  EXPECT_EQ(StateAt(timeline, 2, crash.during.end.value_or(0)), "follower");
}

TEST(Timeline, FieldChangesBeginWithTheFullStateOfEveryNode) {
  const Report report = Recorded(Stormy(), 500);
  const Timeline& timeline = *report.timeline;
  EXPECT_EQ(timeline.changes.front().event, 500);
  EXPECT_EQ(std::ranges::count(timeline.changes, 500, &Timeline::Change::event), 5 * timeline.fields.size());
  EXPECT_THAT(timeline.fields, testing::Contains("voted_for"));
  EXPECT_THAT(timeline.events[0].lines.back(), HasSubstr("n4 announces"));
}

struct Silent {};
struct WithEnum {
  enum class Role : std::uint8_t { kBackup, kPrimary };
  Role role = Role::kPrimary;
};
struct Telling : WithEnum {
  static std::string_view StateName(int config, core::NodeId /*self*/) { return config == 1 ? "head" : "tail"; }
};

TEST(StateName, UsesTheNodesOwnStateNameOrElseItsRole) {
  EXPECT_EQ(core::StateNameOf(Telling{}, 1, {}), "head");
  EXPECT_EQ(core::StateNameOf(WithEnum{}, 1, {}), "Primary");
  EXPECT_EQ(core::StateNameOf(raft::Node{}, 1, {}), "Follower");
  EXPECT_EQ(core::StateNameOf(Silent{}, 1, {}), "");
}

}  // namespace
}  // namespace sim::timeline_test
