// Readers query the shipped backends, as a user sees it.
#include <string>

#include "gmock/gmock.h"
#include "tests/harness/program.h"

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
              testing::ContainsRegex("for ([5-9]|10) of 144 traces"));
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

TEST(Readers, ManyApplicationsTakeTurnsOverTheWholeLoad) {
  const std::string run = std::string(kAllCrash) + "--set traces.generated.services=200 ";
  EXPECT_THAT(Said(1, run), HasSubstr("VIOLATED  timely-answers"));
  EXPECT_THAT(Said(0, "run ring_incidents --set traces.generated.spans_per_second=200 --set traces.readers.traces=2"),
              HasSubstr(" for 2 of "));
}

TEST(Readers, ALossInASampleDoesNotMeetALimitOnAllSpans) {
  // No member has written to its disk by then, so about 6 % of the spans are lost.
  const std::string run = std::string(kAllCrash) + "--set 'faults[0].at=4s' --set traces.readers.crashes=0 ";
  for (const char* limit :
       {"--set expect.max_dropped=2%", "--set expect.max_dropped=100% --set expect.max_partial_traces=2%"})
    EXPECT_THAT(Said(2, run + limit + " --set traces.readers.traces=100"), HasSubstr("raise traces.readers.traces"));
  EXPECT_THAT(Said(1, run + "--set traces.readers.traces=10000 --set expect.max_dropped=2%"),
              HasSubstr("VIOLATED  span-delivery"));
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
