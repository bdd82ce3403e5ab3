// The invariants that judge the fault phase: the runs that they check, and the faults that excuse a node.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "gmock/gmock.h"
#include "invariants/invariant.h"
#include "invariants/liveness/linked.h"
#include "protocols/core/facts/export_facts.h"
#include "protocols/core/facts/member_facts.h"
#include "sim/liveness/disturbances.h"
#include "sim/liveness/time_bounds.h"
#include "tools/binding/applicability/exclusions.h"
#include "tools/running/experiment.h"

namespace tools::promises_test {
namespace {

using core::NodeId;
using core::TrueTime;
using std::chrono_literals::operator""s;
using testing::HasSubstr;

// n4 is down throughout, so the cluster is never calm. n3 is cut off for a while.
constexpr const char* kNeverCalm = R"(
  cluster { nodes: 5 network { latency: "1ms..2ms" } disk { sync_latency: "1ms" } }
  workload { clients: 4 think: "10ms..20ms" timeout: "3s" roaming: true }
  faults { kind: "crash" at: "0s" lasts: "30s" targets: "n4" }
  faults { kind: "partition" at: "2s" lasts: "2s" targets: "n3" }
  run { duration: "30s" }
)";

// The checks of an invariant that holds; 0 if the report leaves it out.
std::uint64_t ChecksOf(const std::string& name, const std::string& protocol, std::vector<std::string> sets = {}) {
  sets.push_back("cluster.protocol=" + protocol);
  auto scenario = scenarios::ParseScenario(kNeverCalm, {.name = "x", .file = "x", .folder = ""}, sets);
  const sim::Report report = Run(Prepare(std::move(scenario).value(), "").value(), {.seed = 1}).value();
  EXPECT_EQ(report.violation.value_or(sim::Violation{}).explanation, "") << protocol;
  const auto monitor = std::ranges::find(report.monitors, name, &sim::MonitorReport::name);
  return monitor == report.monitors.end() ? 0 : monitor->judged;
}

TEST(Promises, AreCheckedWhileANodeIsDown) {
  for (const auto& [name, protocol] : {std::pair{"member-catches-up", "raft"},
                                       {"member-catches-up", "multi_paxos"},
                                       {"no-hanging-request", "raft"},
                                       {"latest-read", "async_replication"},
                                       {"swim-detection-time", "swim"},
                                       {"live-session-kept", "barrier"}})
    EXPECT_GT(ChecksOf(name, protocol), 0) << name << " " << protocol;
  EXPECT_GT(ChecksOf("member-catches-up", "zab", {"cluster.config.max_batch=1", "cluster.config.max_inflight=1"}), 0);
  EXPECT_GT(ChecksOf("member-catches-up", "raft", {"cluster.network.latency=10ms..20ms"}), 0);
  EXPECT_GT(ChecksOf("member-learns", "gossip", {"cluster.config.rumours=none"}), 0);
  EXPECT_GT(ChecksOf("view-follows-health", "virtual_synchrony",
                     {"cluster.config.acks=2", "cluster.config.smallest=3", "cluster.config.pause=20ms"}),
            0);
  EXPECT_GT(ChecksOf("siblings-read", "gossip", {"cluster.config.conflicts=siblings"}), 0);
  EXPECT_GT(ChecksOf("prompt-transfer", "raft", {"workload.transfers=10%"}), 0);
}

TEST(Promises, LossOnlyWidensABoundButAQueueLeavesNone) {
  for (const auto& [name, protocol] :
       {std::pair{"member-catches-up", "raft"}, {"member-learns", "gossip"}, {"swim-detection-time", "swim"}}) {
    EXPECT_GT(ChecksOf(name, protocol, {"cluster.network.loss=10%"}), 0) << name;
    EXPECT_GT(ChecksOf(name, protocol, {"cluster.network.bandwidth=100MB/s"}), 0) << name;
    EXPECT_EQ(ChecksOf(name, protocol, {"cluster.network.bandwidth=2kB/s", "workload.think=1s", "run.settle=1s"}), 0)
        << name;
  }
}

std::string ViolationOf(const std::string& text, std::uint64_t seed = 1) {
  auto scenario = scenarios::ParseScenario(text, {.name = "x", .file = "x", .folder = ""}, {});
  const sim::Report report = Run(Prepare(std::move(scenario).value(), "").value(), {.seed = seed}).value();
  return report.violation.value_or(sim::Violation{}).explanation;
}

// A joiner learns no update until it has fetched them all.
TEST(Promises, AllowForALongTransferOfTheState) {
  for (const std::string duration : {"23s", "60s"}) {
    EXPECT_EQ(ViolationOf(R"(cluster { protocol: "virtual_synchrony" nodes: 5 config { key: "max_batch" value: "1" } }
                             workload { clients: 10 keys: 5000 }
                             faults { kind: "crash" at: "3s" lasts: "20s" targets: "n2" }
                             run { duration: ")" +
                          duration + "\" }"),
              "");
  }
}

TEST(MemberCatchesUp, EvenIfATransferOutlastsSeveralSnapshots) {
  for (const std::string protocol : {"raft", "multi_paxos", "zab"}) {
    EXPECT_EQ(
        ViolationOf(R"(cluster { protocol: ")" + protocol + R"(" nodes: 3 config { key: "snapshot_every" value: "100" }
                               config { key: "snapshot_keep" value: "10" } config { key: "snapshot_chunk" value: "4" } }
                             workload { clients: 10 keys: 400 reads: "10%" }
                             faults { kind: "crash" at: "8s" lasts: "3s" targets: "n2" }
                             run { duration: "50s" })"),
        "")
        << protocol;
  }
}

TEST(Promises, AreNotAssumedOfAProtocolThatStatesNone) {
  sim::Plan plan;
  plan.nodes = 3;
  plan.patience = 1s;
  plan.exclusions = ExclusionsOf(plan, {});
  EXPECT_THAT(BoundsOf(plan), testing::IsEmpty());
  plan.needs.catch_up_batch = 1;
  plan.exclusions = ExclusionsOf(plan, {});
  EXPECT_THAT(BoundsOf(plan), testing::SizeIs(1));
}

// ceil(ln 1e-9 / ln(1 - (1 - loss)^4))
TEST(AttemptsUnderLoss, MakeBadLuckRarerThanOneInABillion) {
  for (const auto& [percent, attempts] : {std::pair{0U, 1U}, {1U, 7U}, {10U, 20U}, {100U, 0U}}) {
    sim::LinkPlan link;
    link.loss = {percent * (sim::Ratio::kBillion / 100)};
    EXPECT_EQ(sim::AttemptsUnderLoss(link), attempts) << percent;
  }
}

TEST(Disturbances, CountForTheirOwnNodeUntilTheirAftermathEnds) {
  sim::Disturbances disturbances(2);
  disturbances.NoteEndpoint(0, true, TrueTime{1s});
  EXPECT_EQ(disturbances.UndisturbedSince(0), TrueTime::max());
  disturbances.NoteAftermath(0, TrueTime{5s});
  for (const std::uint32_t node : {0, 1}) disturbances.NoteEndpoint(node, false, TrueTime{2s});
  EXPECT_EQ(disturbances.UndisturbedSince(0), TrueTime{5s});
  EXPECT_EQ(disturbances.UndisturbedSince(1), TrueTime{});
}

TEST(Disturbances, KnowTheLastLossOfALinkOfANodeAndOfAll) {
  constexpr std::uint32_t kAny = core::Number(facts::kNobody);
  for (const std::uint32_t endpoints : {4, 300}) {
    sim::Disturbances disturbances(endpoints);
    disturbances.NoteLoss(1, 0, TrueTime{1s});
    disturbances.NoteLoss(1, 2, TrueTime{2s});
    disturbances.NoteEndpoint(1, true, TrueTime{3s});
    EXPECT_EQ(disturbances.LostAt(0, 1), TrueTime{1s});
    EXPECT_EQ(disturbances.LostAt(1, 3), TrueTime::min());
    EXPECT_EQ(disturbances.LostAt(0, kAny), TrueTime{1s});
    EXPECT_EQ(disturbances.LostAt(kAny, 1), TrueTime{2s});
    EXPECT_EQ(disturbances.LostAt(kAny, kAny), TrueTime{2s});
  }
}

// The application n3 exports to n0, which lets each attempt time out after a new epoch. One link has just lost a
// packet.
std::string ViolationOfExports(const char* name, std::uint32_t lossy_a, std::uint32_t lossy_b) {
  const auto monitor = invariants::Find(name)->make();
  invariants::Story story(*monitor);
  story(0, facts::RefusalsPromised{1s});
  story(0, facts::AnswersPromised{1s, 1s});
  story(0, facts::MinorityServes{});
  story(3, facts::ExportSent{{.request = {}, .function = facts::Operation::kWrite, .at = TrueTime{5s}}});
  story(3, facts::ExportServed{});
  for (TrueTime sent{10s}; sent < TrueTime{40s}; sent += 10s) {
    story(3, facts::ExportSent{{.request = {}, .function = facts::Operation::kWrite, .at = sent}});
    story.At(sent.time_since_epoch() + 2s);
    if (name == std::string("prompt-refusal")) story(0, facts::EpochEntered{{2}});
    story.At(sent.time_since_epoch() + 9s);
    story(3, facts::ExportFailed{{.request = {}, .at = sent + 9s}});
    facts::Health health = invariants::AllHealthy(4);
    health.lost_at = [&](NodeId a, NodeId b) {
      const auto is_end = [&](NodeId node) {
        return node == facts::kNobody || node == NodeId{lossy_a} || node == NodeId{lossy_b};
      };
      return is_end(a) && is_end(b) ? sent : TrueTime::min();
    };
    story(0, health);
  }
  return monitor->violation;
}

TEST(RulesForCallers, JudgeExportsAndExcuseOnlyALossThatMayHaveHitThem) {
  for (const char* name : {"prompt-refusal", "no-hanging-request", "minority-serves"}) {
    EXPECT_THAT(ViolationOfExports(name, 1, 2), HasSubstr("n0 ")) << name;
    EXPECT_EQ(ViolationOfExports(name, 0, 3), "") << name;
  }
  EXPECT_EQ(ViolationOfExports("no-hanging-request", 0, 1), "");
  EXPECT_NE(ViolationOfExports("prompt-refusal", 0, 1), "");
}

// Of three members, this one has had a fault until 2 s.
facts::Health DisturbedUntilRecently(std::uint32_t victim) {
  facts::Health health = invariants::AllHealthy(3);
  health.undisturbed_since = [victim](NodeId node) { return node == NodeId{victim} ? TrueTime{2s} : TrueTime{}; };
  return health;
}

// n1 applies nothing for 4 s, and has 3 s.
std::string ViolationOfLag(const facts::Health& health, bool has_compacted = false) {
  const auto monitor = invariants::Find("member-catches-up")->make();
  invariants::Story story(*monitor);
  story(0, facts::CatchUpPromised{.recovery = 1s, .within = 2s, .round = 1s, .batch = 8, .snapshots = 1s});
  story(0, facts::MembershipAdopted{{}, core::Membership::Of(3, 3)});
  story(0, facts::LeaderElected{{1}});
  for (const std::uint32_t node : {0, 2}) story(node, facts::EntryApplied{{1}, {1}, {}});
  if (has_compacted) story(0, facts::SnapshotTaken{{1}, {1}, {}});
  story(0, invariants::AllHealthy(3));
  story.At(4s);
  story(0, facts::EntryApplied{{2}, {1}, {}});
  story(0, health);
  return monitor->violation;
}

TEST(MemberCatchesUp, IsExcusedOnlyByItsOwnFaultsItsLeadersAndASnapshot) {
  EXPECT_THAT(ViolationOfLag(DisturbedUntilRecently(2)), HasSubstr("n1 has applied up to i0"));
  EXPECT_EQ(ViolationOfLag(DisturbedUntilRecently(1)), "");
  EXPECT_EQ(ViolationOfLag(DisturbedUntilRecently(0)), "");
  EXPECT_EQ(ViolationOfLag(DisturbedUntilRecently(2), true), "");
}

// n1 applies nothing for 4 s. It has 30 s, or 2 s in which it loses no packet.
std::string ViolationOfLagAfterLoss(std::uint32_t loser, core::Duration lost_at) {
  const auto monitor = invariants::Find("member-catches-up")->make();
  invariants::Story story(*monitor);
  story(0, facts::CatchUpPromised{.recovery = 1s, .within = 30s, .batch = 8, .lossless_within = 2s});
  story(0, facts::MembershipAdopted{{}, core::Membership::Of(3, 3)});
  story(0, facts::LeaderElected{{1}});
  for (const std::uint32_t node : {0, 2}) story(node, facts::EntryApplied{{1}, {1}, {}});
  facts::Health health = invariants::AllHealthy(3);
  story(0, health);
  story.At(4s);
  story(0, facts::EntryApplied{{2}, {1}, {}});
  health.lost_at = [=](NodeId a, NodeId b) {
    const bool has_lost = std::minmax(a, b) == std::minmax(NodeId{loser}, NodeId{2});
    return has_lost ? core::TrueTime{lost_at} : core::TrueTime::min();
  };
  story(0, health);
  return monitor->violation;
}

TEST(MemberCatchesUp, OnLossyLinksHasTheLosslessBoundFromItsOwnLastLoss) {
  EXPECT_THAT(ViolationOfLagAfterLoss(1, 1s),
              HasSubstr("3.000000s ago, and no fault or lost packet has affected either"));
  EXPECT_EQ(ViolationOfLagAfterLoss(1, 3s), "");
  EXPECT_THAT(ViolationOfLagAfterLoss(0, 3s), HasSubstr("4.000000s ago, and no fault has affected either"));
}

std::string ViolationOfAccusation(const facts::Health& health) {
  const auto monitor = invariants::Find("swim-no-false-suspicion")->make();
  invariants::Story story(*monitor);
  story(0, facts::DetectionPromised{.probe = 2s});
  story.At(3s);
  story(0, facts::MemberAccused{NodeId{1}, {0}});
  story(0, health);
  return monitor->violation;
}

TEST(SwimNoFalseSuspicion, IsExcusedOnlyByAFaultOfEitherMemberDuringTheProbe) {
  EXPECT_THAT(ViolationOfAccusation(DisturbedUntilRecently(2)), HasSubstr("n0 accused n1"));
  for (const std::uint32_t victim : {0, 1}) EXPECT_EQ(ViolationOfAccusation(DisturbedUntilRecently(victim)), "");
}

// n0 believes for 7 s that n1 is alive, although its own link to n1 is cut.
std::string ViolationOfBelief(bool has_helper) {
  const auto monitor = invariants::Find("swim-detection-time")->make();
  invariants::Story story(*monitor);
  story(0, facts::DetectionPromised{1s, 1s, 1s});
  facts::Health health = invariants::AllHealthy(3);
  health.is_cut = [=](NodeId from, NodeId to) { return to == NodeId{1} && (from == NodeId{0} || !has_helper); };
  story.At(7s);
  story(0, health);
  return monitor->violation;
}

TEST(SwimDetectionTime, CountsAMemberAsSilentOnlyIfNoHelperReachesIt) {
  EXPECT_THAT(ViolationOfBelief(false), HasSubstr("n0 still believes that n1 is alive"));
  EXPECT_EQ(ViolationOfBelief(true), "");
}

}  // namespace
}  // namespace tools::promises_test
