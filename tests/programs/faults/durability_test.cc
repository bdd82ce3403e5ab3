// Final reads, and the invariant that judges them.
#include "invariants/programs/write_ledger.h"
#include "tests/programs/faults/register_store.h"

namespace register_store {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;
using testing::StartsWith;

// One client writes once. Only a final read can notice a loss.
Trial OneWrite(const std::string& variant, const std::string& promise, const std::string& fault = "crash") {
  return {
      .server = Command("server " + variant),
      .more = Fault(fault, fault == "crash" ? Param("keeps", "synced") : ""),
      .sets = {"workload.clients=1", "workload.requests=1", "workload.reads=0%", "workload.consistency=" + promise}};
}

// The nodes do not replicate, so the clients only read.
Trial WithStalledNodes(const std::string& numbers) {
  return {.server = "command: \"sh -c 'case {{number}} in [" + numbers +
                    "]) exec sleep 999;; esac; exec \\\"$0\\\" server correct' '" GUESTS "/register_store'\"",
          .sets = {"store.nodes=3", "workload.reads=100%"}};
}

TEST(Durability, ALostWriteIsNamedUnderEveryPromise) {
  for (const std::string promise : {"linearizable", "sequential", "none"}) {
    const sim::Report report = OneWrite("no_directory_sync", promise).Run();
    EXPECT_THAT(Verdict(report),
                testing::MatchesRegex("durability: an acknowledged write is lost: c0 wrote key . = 1 "
                                      "through n0 at 0.*s, but the final read through n0 returns no value"));
    EXPECT_EQ(report.simulated > 3s, promise != "linearizable");
    const sim::Report correct = OneWrite("correct", promise).Run();
    EXPECT_EQ(Verdict(correct), "holds");
    EXPECT_EQ(Judged(correct, "durability"), 1U);
  }
}

TEST(Durability, AStaleServerMayCatchUpUnlessItIsLinearizable) {
  EXPECT_EQ(Verdict(OneWrite("lags", "none").Run()), "holds");
  EXPECT_EQ(Verdict(OneWrite("lags", "sequential").Run()), "holds");
  EXPECT_THAT(Verdict(OneWrite("lags", "linearizable").Run()), StartsWith("durability"));
}

TEST(Durability, EveryServerIsRead) {
  Trial trial = OneWrite("correct", "none");
  trial.sets.emplace_back("store.nodes=2");
  EXPECT_THAT(Verdict(trial.Run()), testing::ContainsRegex("^durability.*(n0 at.*n1|n1 at.*n0) returns no value"));
}

TEST(Durability, AWipeJustifiesALoss) {
  EXPECT_THAT(Verdict(OneWrite("correct", "linearizable", "wipe").Run()),
              testing::AllOf(StartsWith("inconclusive"), HasSubstr("n0 had a wiped disk (injected)")));
}

TEST(Durability, AKnownGapOfLinearizabilityCoversIt) {
  Trial trial = OneWrite("no_directory_sync", "linearizable");
  trial.more += " expect { known_gaps { monitor: 'linearizability' reason: 'no sync' } }";
  EXPECT_EQ(trial.Run().known_gap, "no sync");
}

TEST(Durability, ASilentServerIsNoticed) {
  EXPECT_THAT(Verdict(WithStalledNodes("2").Run()),
              testing::AllOf(StartsWith("inconclusive: n1 did not serve the final read"), HasSubstr("refused")));
  EXPECT_THAT(Verdict(WithStalledNodes("23").Run()), StartsWith("inconclusive: n1 did not serve the final read"));
}

TEST(Durability, FollowersMayRefuseIfOneServerServes) {
  Trial trial = WithStalledNodes("23");
  trial.server.replace(trial.server.find("sleep 999"), 9, R"(\"$0\" server refuses read 0)");
  EXPECT_EQ(Verdict(trial.Run()), "holds");
}

TEST(Durability, ReadsAreBoundedAndEndTheRunEarly) {
  const sim::Report report =
      Trial{.sets = {"workload.clients=1", "workload.keys=1000", "workload.reads=0%", "workload.think=1ms",
                     "cluster.disk.sync_latency=1ms", "store.recovery_timeout=30s"}}
          .Run();
  EXPECT_EQ(Judged(report, "durability"), 100U);
  EXPECT_EQ(report.simulated, 3s);
}

TEST(WriteLedger, OnlyAWriteThatEndedBeforeAnotherBeganIsStale) {
  invariants::WriteLedger ledger;
  const auto write = [&](std::uint32_t value, core::Duration began, std::optional<core::Duration> ended) {
    const core::RequestId request{core::ClientId{value}, 1};
    ledger.On(facts::Invoked{request, facts::Operation::kWrite, 0, value, {}, core::TrueTime{began}});
    if (ended) ledger.On(facts::Returned{request, {}, {}, {}, core::TrueTime{*ended}});
  };
  const auto is_stale = [&](std::optional<std::uint64_t> value) {
    return ledger.IsStale({.value = value, .asked = core::TrueTime{9s}});
  };
  write(1, 0s, std::nullopt);
  EXPECT_FALSE(is_stale(std::nullopt));
  write(2, 1s, 2s);
  write(3, 3s, 5s);
  write(4, 4s, 6s);
  write(5, 8s, 10s);
  for (const std::uint64_t value : {1, 3, 4, 5}) EXPECT_FALSE(is_stale(value)) << value;
  EXPECT_TRUE(is_stale(2));
  EXPECT_TRUE(is_stale(77));
  EXPECT_TRUE(is_stale(std::nullopt));
}

}  // namespace
}  // namespace register_store
