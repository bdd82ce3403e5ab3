// Readers query the shipped backends, as a user sees it.
#include <string>

#include "gmock/gmock.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"

namespace readers_test {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

std::string Said(int status, const std::string& arguments) {
  const harness::Result result = harness::Faultline(arguments);
  EXPECT_EQ(result.code, status) << arguments << "\n" << result.out;
  return result.out;
}

TEST(Readers, ARunWithoutThemSaysNothingOfThem) {
  EXPECT_THAT(Said(0, "run region_cut --format json"),
              AllOf(Not(HasSubstr("\"queries\"")), Not(HasSubstr("TraceQueried"))));
}

TEST(Readers, ALaggingCopyGivesShortAnswersThatBreakOnlyAStatedPromise) {
  for (const char* protocol :
       {"raft", "multi_paxos", "zab", "gossip", "causal_broadcast", "virtual_synchrony", "async_replication"}) {
    const std::string run = std::string("run region_cut --set traces.readers.traces=100 --protocol ") + protocol;
    EXPECT_THAT(Said(0, run), HasSubstr("lacked an acknowledged span, the last at"));
    EXPECT_THAT(Said(1, run + " --set 'traces.readers.promise=at once'"), HasSubstr("VIOLATED  timely-answers"));
    Said(0, run + " --set traces.readers.promise=2m");
  }
}

TEST(Readers, QueryTheBackendBehindTiers) {
  EXPECT_THAT(Said(0, "run gateway_restart --set traces.readers.traces=20 --set 'traces.readers.promise=at once'"),
              HasSubstr("none lacked a span that the backend had acknowledged"));
}

TEST(Readers, FollowAShortRecordingToo) {
  EXPECT_THAT(Said(0,
                   "run ring_incidents --seed 1 --set traces.generated= --set traces.source=sdk-shop-json "
                   "--set traces.speed=100 --set traces.readers.traces=10"),
              testing::ContainsRegex("for ([3-9]|1[0-9]) of 144 traces"));
}

TEST(Readers, TheirFiguresAreCompared) {
  EXPECT_THAT(Said(0, "compare region_cut --seed 1 --protocols gossip,ring --set traces.readers.traces=50"),
              AllOf(HasSubstr("answers that lack a span"), HasSubstr("queries that fail")));
}

TEST(Readers, AStoryFollowsTheMissingSpan) {
  EXPECT_THAT(Said(0, "explain ring_incidents:cancelled_write"),
              AllOf(HasSubstr("emits the span"), HasSubstr("n1 goes down, and has not written the span"),
                    HasSubstr("answers a query without the span")));
}

// All members lose their memory at 20 s.
constexpr const char* kAllCrash =
    "run ring_incidents --set 'faults[0].kind=crash' --set 'faults[0].targets=all' --set 'faults[0].at=20s' "
    "--set run.duration=60s --set traces.generated.spans_per_second=200 ";

TEST(Readers, TheSampleCoversTheWholeLoadOfManyApplications) {
  const std::string run = std::string(kAllCrash) + "--set traces.generated.services=200 ";
  EXPECT_THAT(Said(1, run), HasSubstr("VIOLATED  timely-answers"));
  EXPECT_THAT(Said(0, "run ring_incidents --set traces.generated.spans_per_second=200 --set traces.readers.traces=50"),
              testing::ContainsRegex(" for [3-7][0-9] of "));
}

TEST(Readers, ALimitOnLossesCountsAllSpans) {
  // No member has written to its disk by then, so about 6 % of the spans are lost.
  const std::string run =
      std::string(kAllCrash) + "--set 'faults[0].at=4s' --set traces.readers.crashes=0 --set traces.readers.traces=1 ";
  EXPECT_THAT(Said(1, run + "--set expect.max_dropped=2%"), HasSubstr("VIOLATED  span-delivery"));
  EXPECT_THAT(Said(2, run + "--set expect.max_dropped=2% --set traces.readers.audited_traces=20"),
              HasSubstr("were not audited, and may be lost"));
  Said(0, run + "--set expect.max_dropped=0% --set cluster.config.ack=disk --set traces.readers.crashes=any");
}

TEST(Readers, TheHeadlineCountsTheSpansThatNoAuditHasRead) {
  const std::string run = "run ring_incidents --set expect= --set traces.readers.traces=1 ";
  const std::string budget = "--set traces.readers.audited_traces=3 ";
  EXPECT_THAT(Said(0, run + budget + "--seed 1"), testing::ContainsRegex("holds; [0-9,]+ acknowledged spans unknown"));
  EXPECT_THAT(Said(0, run + budget + "--seeds 1..2"), testing::ContainsRegex("inconclusive +[0-9,]+ [a-z ]+ unknown"));
  EXPECT_THAT(Said(0, run + "--seed 1"), Not(HasSubstr("spans unknown")));
}

// The ring with its own promise.
constexpr const char* kOwnPromise =
    "--set traces.readers.promise= --set traces.readers.crashes= --set expect= --seed 1 ";

TEST(Readers, ATableHasTheTrueCountOfLostSpansOrABound) {
  const std::string crash = std::string(kAllCrash).substr(4) + kOwnPromise;
  const auto lost = [&](const std::string& more) {
    const std::string report = Said(2, "run " + crash + more);
    return report.substr(report.find("\n  lost  "), 50);
  };
  EXPECT_EQ(lost("--set traces.readers.traces=1 --set cluster.config.flush=1m"),
            lost("--set traces.readers.traces=100000 --set cluster.config.flush=1m"));
  EXPECT_THAT(
      harness::Faultline("compare " + crash + "--protocols raft,ring --set traces.readers.audited_traces=500").out,
      AllOf(testing::ContainsRegex("spans lost +0 . +[0-9]+ or more"), HasSubstr("spans of unknown fate")));
}

TEST(Readers, ATableSaysThatLostSpansAreNotStoredAndWhyARunIsUntested) {
  const std::string crash = std::string(kAllCrash).substr(4) + kOwnPromise;
  const std::string table = harness::Faultline("sweep " + crash + "--verbose --vary cluster.config.flush=1m,2m").out;
  EXPECT_THAT(table, AllOf(HasSubstr("more nodes crashed than the promise allows"), Not(HasSubstr("had no effect")),
                           Not(testing::ContainsRegex("spans not stored +0"))));
}

TEST(Readers, ARunBeyondThePromiseNamesTheRulesThatStoppedJudging) {
  const std::string run = std::string(kAllCrash) + kOwnPromise;
  EXPECT_THAT(Said(2, run),
              AllOf(HasSubstr("not judged"), HasSubstr("timely-answers"), HasSubstr("trace-completeness")));
  EXPECT_THAT(Said(1, run + "--set 'traces.readers.promise=at once'"), HasSubstr("VIOLATED  timely-answers"));
  Said(0, run + "--set cluster.config.ack=disk");
}

TEST(Readers, AGracefulStopOfTheRingIsNoCrash) {
  const std::string run = std::string(kAllCrash) + kOwnPromise + "--set 'faults[0].kind=rolling_restart' ";
  EXPECT_THAT(Said(0, run), Not(HasSubstr("timely-answers")));
  EXPECT_THAT(Said(0, run + "--set cluster.nodes=5"), HasSubstr("timely-answers"));
}

TEST(Readers, ALapseConfirmsNoFix) {
  const harness::TemporaryFolder folder;
  const std::string seed = folder.Path("lapse.seed");
  Said(1, std::string(kAllCrash) + "--set traces.generated.spans_per_second=5 --seed 1 --save " + seed);
  const std::string replay = "replay " + seed + " --expect holds --set ";
  EXPECT_THAT(Said(2, replay + "traces.readers.crashes=0"), HasSubstr("UNDECIDED"));
  EXPECT_THAT(Said(0, replay + "cluster.config.ack=disk"), HasSubstr("FIXED"));
}

TEST(Readers, AWrongFaultPointIsRefused) {
  const std::string run =
      "run ring_incidents --seed 1 --set 'faults[0].kind=fault_point' --set 'faults[0].params.name=";
  EXPECT_THAT(Said(3, run + "ingester flushes erly'"), HasSubstr("ingester flushes early"));
  Said(0, run + "ingester flushes early'");
}

TEST(Readers, TheirPacketsAtACutLinkHideNoOutageOfExports) {
  EXPECT_THAT(Said(0, "run region_cut --protocol ring"), HasSubstr("no export was accepted for"));
}

TEST(Readers, WrongSettingsAreRefused) {
  EXPECT_THAT(Said(3, "run region_cut --set traces.readers.promise=soon"), HasSubstr("\"at once\", \"in the end\""));
  EXPECT_THAT(Said(3, "run region_cut --set traces.readers.crashes=few"), HasSubstr("want a number of nodes"));
  EXPECT_THAT(Said(3, "run region_cut --set traces.readers.first_pause=0s"), HasSubstr("want at least 1ms"));
  EXPECT_THAT(Said(3, "run finalize_spans --set traces.readers.traces=5"), HasSubstr("no store that can be queried"));
  EXPECT_THAT(Said(3, "run region_cut --protocol swim"), HasSubstr("docs/collectors/own-backend.md"));
}

}  // namespace
}  // namespace readers_test
