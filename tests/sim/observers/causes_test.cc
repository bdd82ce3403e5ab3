// The causal past of an event contains exactly the events that could have influenced it.
#include "sim/observers/causes.h"

#include <algorithm>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "protocols/consensus/raft.h"
#include "rapidcheck/gtest.h"
#include "sim/observers/causality.h"
#include "sim/run.h"
#include "tools/conformance/run.h"

RUN_OF_PROGRAM(raft::Node);

namespace sim::causes_test {
namespace {

using namespace std::chrono_literals;
using raft::Node;
using testing::ElementsAre;

// Event 1 at n0 sends a message, which event 3 delivers to n1. Event 2 is local to n2, 4 to n1, and 5 to n0.
TEST(Causes, FollowLocalOrderAndMessages) {
  CauseRecorder recorder;
  recorder.Sent(0, 7, 1);
  recorder.Happened(1, 1ms, {0});
  recorder.Happened(2, 2ms, {2});
  recorder.Delivered(0, 7);
  recorder.Happened(3, 3ms, {1});
  recorder.Happened(4, 4ms, {1});
  recorder.Happened(5, 5ms, {0});
  const std::vector<Cause> causes = recorder.Take();
  EXPECT_THAT(CausalPast(causes, 4), ElementsAre(1, 3, 4));
  EXPECT_THAT(CausalPast(causes, 5), ElementsAre(1, 5));
  EXPECT_THAT(CausalPast(causes, 2), ElementsAre(2));
}

TEST(Causes, AFaultIsAnEventAtEachOfItsVictims) {
  CauseRecorder recorder;
  recorder.Happened(1, 1ms, {0});
  recorder.Happened(2, 2ms, {1});
  recorder.Happened(3, 3ms, {1, 2});
  recorder.Happened(4, 4ms, {2});
  EXPECT_THAT(CausalPast(recorder.Take(), 4), ElementsAre(2, 3, 4));
}

Plan Stormy() {
  Plan plan;
  plan.nodes = 5;
  plan.peer.latency = plan.client.latency = plan.exporter.latency = Latency::Uniform(1ms, 10ms);
  plan.disk.sync_latency = Latency::Uniform(1ms, 5ms);
  plan.workload.clients = 2;
  plan.workload.think = {5ms, 50ms};
  plan.workload.timeout = 1s;
  plan.storm = 2s;
  plan.settle = 500ms;
  const auto often = Latency::Uniform(100ms, 500ms), lasts = Latency::Uniform(50ms, 200ms);
  for (const char* kind : {"crash", "pause", "partition"})
    plan.faults.push_back({kind, std::nullopt, often, lasts, {"any"}, {}});
  return plan;
}

Report RunPlan(std::uint64_t seed, bool causes, std::optional<FreshChoices> fresh = std::nullopt) {
  return harness::Run<Node>(Stormy(), {}, {5, 5}, {.seed = seed, .fresh = fresh, .causes = causes});
}

TEST(Causes, AreRecordedForEveryEventWithoutChangingTheRun) {
  const Report with = RunPlan(3, true), without = RunPlan(3, false);
  EXPECT_EQ(with.digest, without.digest);
  EXPECT_TRUE(without.causes.empty());
  ASSERT_EQ(with.causes.size(), with.events);
  std::uint64_t delivered = 0;
  for (std::size_t i = 0; i < with.causes.size(); ++i) {
    delivered += with.causes[i].sent_by != 0;
    EXPECT_LE(with.causes[i].sent_by, i);
  }
  // Messages that nodes send at start-up have no sending event.
  EXPECT_GT(delivered, with.messages.delivered * 9 / 10);
}

// Messages take time, so an event's causal past contains only earlier events and the event itself.
TEST(Causes, TheCausalPastContainsNoLaterEvent) {
  const Report report = RunPlan(5, true);
  for (std::uint64_t last = 1; last <= report.events; last += 97) {
    const std::vector<std::uint64_t> past = CausalPast(report.causes, last);
    ASSERT_FALSE(past.empty());
    EXPECT_EQ(past.back(), last);
    for (std::size_t i = 1; i < past.size(); ++i) EXPECT_LT(past[i - 1], past[i]);
  }
  // Early in a run, the nodes have exchanged few messages.
  EXPECT_LT(CausalPast(report.causes, 10).size(), 10u);
}

// For each event, whether a path of direct causes leads from it to `last`.
std::vector<bool> Reaching(const std::vector<Cause>& causes, std::uint64_t last) {
  std::vector<std::vector<std::uint64_t>> direct(causes.size() + 1);
  std::map<std::uint32_t, std::uint64_t> latest;
  for (std::uint64_t event = 1; event <= causes.size(); ++event) {
    for (const std::uint32_t place : causes[event - 1].places)
      direct[event].push_back(std::exchange(latest[place], event));
    direct[event].push_back(causes[event - 1].sent_by);
  }
  std::vector<bool> reaches(causes.size() + 1);
  for (std::vector<std::uint64_t> ahead{last}; !ahead.empty();) {
    const std::uint64_t event = ahead.back();
    ahead.pop_back();
    if (event == 0 || reaches[event]) continue;
    reaches[event] = true;
    ahead.insert(ahead.end(), direct[event].begin(), direct[event].end());
  }
  return reaches;
}

bool SharePlace(const Cause& a, const Cause& b) {
  return std::ranges::find_first_of(a.places, b.places) != a.places.end();
}

// Each link must start at a place that the chain has reached, and no earlier than the link before it.
bool IsChain(const std::vector<Cause>& causes, std::uint64_t from, const std::vector<std::uint64_t>& chain,
             std::uint64_t to) {
  const auto continues = [&](std::uint64_t a, std::uint64_t b) {
    return a == b || (a < b && SharePlace(causes[a - 1], causes[b - 1]));
  };
  for (const std::uint64_t link : chain) {
    const std::uint64_t sent = causes[link - 1].sent_by;
    if (!continues(from, sent != 0 ? sent : link)) return false;
    from = link;
  }
  return continues(from, to);
}

RC_GTEST_PROP(Causality, OrdersEventsAsPlainReachabilityDoes, ()) {
  const std::vector<Cause> causes = RunPlan(*rc::gen::arbitrary<std::uint64_t>(), true).causes;
  const Causality causality(causes);
  const auto between = [](std::uint64_t first, std::uint64_t last) {
    return *rc::gen::resize(100, rc::gen::inRange(first, last + 1));
  };
  for (int pair = 0; pair < 20; ++pair) {
    // Only events that are close in time can be concurrent.
    const std::uint64_t b = between(1, causes.size());
    const std::uint64_t a = between(pair % 2 == 0 || b <= 30 ? 1 : b - 30, b);
    const std::vector<bool> reaches = Reaching(causes, b);
    using clocks::Order;
    RC_TAG(a == b ? "same" : reaches[a] ? "before" : "concurrent");
    RC_ASSERT(causality.Compare(a, b) == (a == b ? Order::kEqual : reaches[a] ? Order::kBefore : Order::kConcurrent));
    RC_ASSERT(causality.Compare(b, a) == (a == b ? Order::kEqual : reaches[a] ? Order::kAfter : Order::kConcurrent));
    RC_ASSERT(!reaches[a] || IsChain(causes, a, causality.Chain(a, b), b));
    const std::vector<std::uint64_t> past = causality.PastOf({&b, 1});
    RC_ASSERT(std::ssize(past) == std::count(reaches.begin(), reaches.end(), true));
    RC_ASSERT(std::ranges::all_of(past, [&](std::uint64_t event) { return reaches[event]; }));
  }
}

TEST(Causality, AFaultJoinsThePastsOfItsVictims) {
  const std::vector<Cause> causes{{1ms, {0}}, {2ms, {1}}, {3ms, {1, 0}}, {4ms, {}}, {5ms, {0}}, {6ms, {2}, 5}};
  const Causality causality(causes);
  EXPECT_EQ(causality.Compare(1, 2), clocks::Order::kConcurrent);
  EXPECT_EQ(causality.Compare(4, 6), clocks::Order::kConcurrent);
  EXPECT_EQ(causality.Compare(6, 2), clocks::Order::kAfter);
  EXPECT_THAT(causality.Chain(2, 6), ElementsAre(3, 6));
  EXPECT_THAT(causality.Chain(1, 5), ElementsAre());
}

TEST(FreshChoices, KeepThePastAndChangeTheFuture) {
  const Report run = RunPlan(3, false), same = RunPlan(3, false, FreshChoices{400, 3}),
               other = RunPlan(3, false, FreshChoices{400, 4}), third = RunPlan(3, false, FreshChoices{400, 5});
  ASSERT_GT(run.events, 600u);
  EXPECT_EQ(same.digest, run.digest);
  EXPECT_NE(other.digest, run.digest);
  EXPECT_NE(other.digest, third.digest);
  const auto rung = [](const Report& report, std::uint64_t event) {
    for (const Checkpoint& one : report.ladder) {
      if (one.event == event) return one.digest;
    }
    return core::Fingerprint{};
  };
  ASSERT_FALSE(run.ladder.empty());
  for (const Checkpoint& one : run.ladder) {
    if (one.event > 400) break;
    EXPECT_EQ(rung(other, one.event), one.digest);
  }
}

}  // namespace
}  // namespace sim::causes_test
