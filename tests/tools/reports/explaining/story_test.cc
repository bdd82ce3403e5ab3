// Stories of protocols and tiers: each is short, follows its subject, and names the cause.
#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "invariants/invariant.h"
#include "tests/harness/regex.h"
#include "tests/harness/workspace.h"
#include "tests/paths.h"
#include "tools/findings/shrinking/reduce.h"
#include "tools/reports/explaining/waterfall.h"
#include "tools/running/names.h"
#include "tools/support/number_text.h"

namespace story_test {
namespace {

using namespace std::chrono_literals;
using harness::Workspace;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

std::string Cause(const std::string& name) { return FAULTLINE_SOURCE_DIR "/tests/pictures/causes/" + name + ".seed"; }

std::string FirstMatch(const std::string& text, const std::string& pattern) {
  std::smatch match;
  EXPECT_TRUE(std::regex_search(text, match, std::regex(pattern))) << pattern << " in\n" << text;
  return match.empty() ? "" : match[1].str();
}

struct Case {
  std::string name;
  std::vector<std::string> lines;  // parts of the story, in order
};
void PrintTo(const Case& told, std::ostream* out) { *out << told.name; }

Case LostOn(const std::string& protocol) {
  return {"lost_span_" + protocol,
          {"service-0 emits the span", "n0 receives the span from service-0", "n0 acknowledges the span", "n0 crashes",
           "not synced, since cluster.disk.no_sync is set", "n0 restarts"}};
}

class Story : public testing::TestWithParam<Case> {};

TEST_P(Story, IsShortAndNamesTheCause) {
  const Workspace here;
  const std::string text = here.Exits(0, "explain --no-odds " + Cause(GetParam().name));
  const std::vector<std::string> rows = absl::StrSplit(text, '\n', absl::SkipEmpty());
  const auto begins_an_entry = [](const std::string& row) { return !row.starts_with(std::string(14, ' ')); };
  EXPECT_LE(std::ranges::count_if(rows, begins_an_entry), 30) << text;
  const std::string picture = here.Exits(0, "view --as svg -o - " + Cause(GetParam().name));
  for (const std::string& told : {text, picture}) {
    std::size_t at = 0;
    for (const std::string& line : GetParam().lines)
      ASSERT_NE(at = told.find(line, at), std::string::npos) << line << told;
  }
}

INSTANTIATE_TEST_SUITE_P(
    Each, Story,
    testing::Values(
        LostOn("raft"), LostOn("multi_paxos"), LostOn("zab"), LostOn("gossip"), LostOn("causal_broadcast"),
        Case{"lost_span_tier",
             {"gateway/0 acknowledges the span", "gateway/0 crashes",
              "gateway/0 has lost the span, which was not on its disk"}},
        Case{"stuck_span", {"acknowledges the span", "does not store the span", "cluster.config.ticks"}},
        Case{"skewed_trace", {"as the root", "its clock is", "as a child of", "before its parent; its clock is"}},
        Case{"repeated_delivery", {"n0 executes update n1:1", "n0 crashes", "no_sync", "n0 executes update n1:1"}},
        Case{"raft_stale_read",
             {"fault begins: vm_pause n0", "n1 becomes the leader of term 2", "c3 writes key 1", "c3 gets ok",
              "c10 reads key 1 at n0", "relies on its lease", "c10 gets no value"}},
        Case{"raft_votes",
             {"n1 votes for itself in term 1", "n1 loses 2 of 2 written records", "n1 votes for n0 in term 1"}},
        Case{"lease_lock_pause",
             {"n5 serves holder n4.t1.1", "fault begins: pause n4", "its lease has expired", "n5 serves holder n3.t1.1",
              "n5 serves holder n4.t1.1, and checks no token"}}),
    [](const auto& test) { return test.param.name; });

TEST(Stories, ASpanHasOneSpellingInTheReportTheStoryAndTheSeedFile) {
  const Workspace here;
  const std::string report = here.Exits(0, "run full_queues --set expect.violates=span-delivery --save a.seed");
  EXPECT_THAT(report, ContainsRegex("pause.*service-[0-9] emits the span.*service-[0-9] drops the span: "));
  const std::string story = here.Exits(0, "explain --no-odds " + Cause("lost_span_tier"));
  const std::string span = FirstMatch(story, R"(span ([0-9a-f]{16} \(service-0, op-0\)) of trace)");
  EXPECT_THAT(story, HasSubstr("the span " + span + " of the trace"));
  EXPECT_THAT(here.Exits(0, "explain --format json --no-odds " + Cause("lost_span_tier")),
              HasSubstr("the span " + span));
  here.Exits(0, "shrink --max-events 1000 -o b.seed " + Cause("lost_span_tier"));
  EXPECT_THAT(here.Read("b.seed"), ContainsRegex(R"(the span [0-9a-f]{16} \(service-0, op-0\))"));
}

TEST(Stories, NoOutputHasTheNumberOfANamedNodeOrTheStructOfACollectorsFact) {
  const Workspace here;
  for (const std::string options : {"--odds 2", "--steps --no-odds", "--verbose --no-odds"}) {
    const std::string text = here.Exits(0, "explain " + Cause("lost_span_tier") + " " + options);
    EXPECT_THAT(text, HasSubstr("gateway/0 crashes"));
    EXPECT_THAT(text, Not(ContainsRegex("[^a-z]n[0-9]|ExporterLevel|CollectorLevel|SpanAccepted")));
  }
  EXPECT_THAT(here.Exits(0, "explain --verbose --no-odds " + Cause("lost_span_tier")),
              HasSubstr("service-0 holds 1 span, and waits for an answer"));
}

TEST(Stories, OfAStuckTierFollowASpanThatItHoldsAndNotOneThatACrashLost) {
  const Workspace here;
  here.Write("stuck.txtpb", R"(traces { generated { services: 2 every: "500ms" } exporter { schedule_delay: "1s" }
                                        tiers { name: "gateway" like: "collector" batch { timeout: "5s" }
                                                exporters { latency: "8s" retry_on_failure { max_elapsed_time: "0s" } } } }
                               faults { kind: "crash" at: "3s" lasts: "1s" targets: "tier:gateway" }
                               run { duration: "10s" })");
  EXPECT_THAT(here.Exits(1, "run stuck.txtpb"),
              AllOf(HasSubstr("tiers-drain"), HasSubstr("gateway/0 still holds the span"),
                    Not(HasSubstr("has lost the span"))));
}

TEST(Stories, AWaitingSpanSaysWhereAndForWhat) {
  const Workspace here;
  here.Write("down.txtpb", R"(traces { generated { services: 1 every: "100ms" } }
                              faults { kind: "pause" at: "0s" lasts: "1m" targets: "all" }
                              run { duration: "1m" max_events: 1000 })");
  EXPECT_THAT(here.Exits(0, "explain down.txtpb"),
              ContainsRegex("pause.*service-0 still holds the span .it (waits for the answer|backs off)"));
}

TEST(Stories, ACollectorWithoutAQueueAnswersAfterTheNextHopAndKeepsNothing) {
  const Workspace here;
  here.Write("waiting.txtpb", R"(traces { generated { services: 1 every: "100ms" }
                                          tiers { name: "gateway" exporters { sending_queue { enabled: false } } } }
                                 run { duration: "150ms" })");
  const std::string told = here.Exits(0, "explain waiting.txtpb --trace 17078e1084d81e3e0b6c816c5c1a4260");
  EXPECT_THAT(told, ContainsRegex("gateway/0 gets the acknowledgement of backend.*gateway/0 acknowledges span"));
  EXPECT_THAT(told, Not(ContainsRegex("retry|drops|still holds|another copy")));
}

TEST(Stories, EachCopyHasItsDestination) {
  const Workspace here;
  here.Write("two.txtpb", R"(traces { generated { services: 1 every: "100ms" }
                                      tiers { name: "gateway" exporters { endpoint: "backend" }
                                              exporters { endpoint: "archive" retry_on_failure { enabled: false } } }
                                      tiers { name: "archive" store {} } }
                             faults { kind: "pause" at: "0s" lasts: "10s" targets: "tier:archive" }
                             run { duration: "10s" })");
  EXPECT_THAT(
      here.Exits(0, "explain two.txtpb --trace 17078e1084d81e3e0b6c816c5c1a4260"),
      ContainsRegex("acknowledgement of backend.*it keeps another copy for archive.*drops span [0-9a-f]+ for archive"));
}

TEST(Stories, MembersThatShareAQueuesFileAreNotRefused) {
  const Workspace here;
  here.Write("shared.txtpb", R"(
      traces { generated { services: 1 every: "100ms" }
               tiers { name: "balancer" like: "collector" batch {}
                       exporters { type: "loadbalancing" endpoint: "gateway"
                                   protocol { otlp { sending_queue { storage: "file_storage" } } } } }
               tiers { name: "gateway" nodes: 2 } }
      run { duration: "1s" })");
  EXPECT_THAT(here.Exits(0, "explain shared.txtpb"), testing::AllOf(ContainsRegex("drops the span: .* share a file"),
                                                                    Not(ContainsRegex("for good|permanent"))));
}

TEST(Stories, AStepHasItsMessageAndItsEffects) {
  const Workspace here;
  EXPECT_THAT(
      here.Exits(0, "explain --no-odds " + Cause("raft_votes")),
      AllOf(ContainsRegex("n1 restarts\n +the restart has changed [^\n]*voted_for: n1 -> -"),
            ContainsRegex("voted_for: - -> n0; sends Vote\\{t1 granted\\} to n0"),  // only the violating step has them
            Not(ContainsRegex("sends Vote.*sends Vote")), Not(HasSubstr("sends RequestVote"))));
  EXPECT_THAT(
      here.Exits(0, "explain --no-odds --format json " + Cause("raft_votes")),
      ContainsRegex("n1 hears from n0: RequestVote[^}]*}[^}]*voted_for: - -> n0; sends Vote.t1 granted. to n0"));
  EXPECT_THAT(here.Exits(0, "explain --no-odds --format json " + Cause("lease_lock_pause")),
              ContainsRegex("n5 hears from n4: Access[^\\[]*after a sync, sends AccessReply.*n5 serves"));
  EXPECT_THAT(here.Exits(0, "explain --no-odds " + Cause("stuck_span")),
              ContainsRegex("n0 has been up since[^\n]*(\n {25}[^\n]*)*pending:[ \n]+.n1:1"));
}

TEST(Stories, TheLastSnapshotAndCheckpointAreTold) {
  const Workspace here;
  here.Write("lie.txtpb", R"(cluster { protocol: "raft" nodes: 1 config { key: "snapshot_every" value: "2" }
                                       disk { budget: "unrestricted" } }
                             workload { clients: 1 }
                             faults { kind: "sync_lie" at: "1s" lasts: "1s" targets: "all" }
                             faults { kind: "crash" at: "1.2s" lasts: "10ms" targets: "all"
                                      params { key: "keeps" value: "synced" } })");
  EXPECT_THAT(here.Exits(0, "explain lie.txtpb"),
              ContainsRegex("n0 has a durable checkpoint.*n0 crashes.*n0 restores a snapshot"));
}

TEST(Stories, ABallotHasOneSpelling) {
  const Workspace here;
  for (const std::string options : {"", " --steps"}) {
    EXPECT_THAT(here.Exits(0, "explain --no-odds " + Cause("multi_paxos_no_sync") + options),
                testing::AllOf(HasSubstr("b1.n0"), Not(ContainsRegex("(term|ballot) [0-9]|[ {]t[0-9]"))));
  }
}

TEST(Stories, AShrunkFileNamesItsLoadAndTiersAndGetsNoAdviceToShrink) {
  const std::string told = Workspace().Exits(0, "explain --odds 1 " + Cause("lost_span_tier"));
  EXPECT_THAT(told, ContainsRegex("necessary.*load +generated . services: 1.*tier +name: .gateway. durable: true"));
  EXPECT_THAT(told, Not(HasSubstr("shrink")));
}

TEST(Stories, APictureHasPlainColoursAndAnArrowForEachMessage) {
  const std::string picture = Workspace().Exits(0, "view --as svg -o - " + Cause("raft_votes"));
  EXPECT_THAT(picture, Not(HasSubstr("var(")));
  EXPECT_THAT(picture, ContainsRegex(
                           "x=.112.[^\n]*>n0<.*x=.176.[^\n]*>n1<.*n1 hears from n0[^\n]*\n<path[^\n]*M112 [0-9]+H172"));
}

TEST(Names, TheBlamedNodesAreThePartsOfARulingOrElseTheWordsOfItsSentence) {
  const auto monitor = invariants::Find("vote-once")->make();
  monitor->Count(invariants::Ruling::Broken(core::NodeId{2}, " read the key n7").With({.key = 7}));
  sim::Violation violation;
  violation.explanation = monitor->violation;
  EXPECT_THAT(tools::NodesOf(violation), testing::ElementsAre(core::NodeId{2}, core::NodeId{7}));
  violation.details = monitor->details;
  EXPECT_THAT(tools::NodesOf(violation), testing::ElementsAre(core::NodeId{2}));
}

TEST(Questions, ATraceOrASpanOfARunThatHolds) {
  const Workspace here;
  const std::string trace = FirstMatch(here.Exits(0, "explain flagship"), "--trace ([0-9a-f]{32}) follows");
  const std::string told = here.Exits(0, "explain flagship --trace " + trace);
  EXPECT_THAT(told, ContainsRegex("stored; stamped [0-9.]+ s before its parent"));
  EXPECT_THAT(told, Not(HasSubstr("MISSING")));
  const std::string span = FirstMatch(told, R"(\n +([0-9a-f]{16}) \(service)");
  EXPECT_THAT(here.Exits(0, "explain flagship --span " + span),
              ContainsRegex("emits the span.*stores the span.*acknowledges the span.*forgets the span"));
  EXPECT_THAT(here.Exits(0, "explain flagship --format json --span " + span),
              ContainsRegex(R"("trace":."id":")" + trace + R"(","spans":.."id":")" + span));
}

TEST(Questions, ARecordedSpanHasItsOwnServiceAndName) {
  const Workspace here;
  here.Write("t.json", R"({"resourceSpans":[
    {"resource":{"attributes":[{"key":"service.name","value":{"stringValue":"shop"}}]},"scopeSpans":[{"spans":[
      {"traceId":"000000000000000000000000000000aa","spanId":"0000000000000001","name":"GET n0",
       "startTimeUnixNano":"1700000001000000000","endTimeUnixNano":"1700000002000000000"}]}]},
    {"resource":{"attributes":[{"key":"service.name","value":{"stringValue":"db"}}]},"scopeSpans":[{"spans":[
      {"traceId":"000000000000000000000000000000aa","spanId":"0000000000000002","parentSpanId":"0000000000000001",
       "name":"SELECT","startTimeUnixNano":"1700000000750000000","endTimeUnixNano":"1700000001500000000"},
      {"traceId":"000000000000000000000000000000aa","spanId":"0000000000000003","parentSpanId":"0000000000000009",
       "name":"lost child","startTimeUnixNano":"1700000001000000000","endTimeUnixNano":"1700000001500000000"}]}]}]})");
  const std::string told = here.Exits(0, "explain quiet --traces t.json --trace 000000000000000000000000000000AA");
  EXPECT_THAT(told, ContainsRegex("0000000000000001 .shop, GET n0. +0.250 s +1.000 s +stored\n"));
  EXPECT_THAT(told, ContainsRegex("  0000000000000002 .db, SELECT.[^\n]*stamped 0.250 s before its parent"));
  EXPECT_THAT(told, ContainsRegex("lost child[^\n]*its parent was never emitted"));
}

TEST(Questions, ARunThatHoldsWithLossesTellsOfItsFirstLostSpan) {
  const Workspace here;
  const std::string run = "full_queues --set expect=";
  const std::string span = FirstMatch(here.Exits(0, "explain " + run), "nothing is violated.*\n +span ([0-9a-f]{16})");
  EXPECT_THAT(here.Exits(0, "explain " + run + " --span " + span), HasSubstr("MISSING: dropped by service-"));
}

TEST(Questions, TwoEventsAreOrderedOrConcurrent) {
  const Workspace here;
  const auto ask = [&](const std::string& events) {
    return here.Exits(0, "explain " + Cause("raft_votes") + " " + events);
  };
  EXPECT_THAT(ask("--event 7,10"),
              ContainsRegex("event 7 happened before event 10, by this chain:\n +10 .*sent at event 7"));
  EXPECT_THAT(ask("--event 10 --event 7"), HasSubstr("event 10 happened after event 7"));
  EXPECT_THAT(ask("--event 5,6"), HasSubstr("event 5 happened before event 6, at the same node"));
  EXPECT_THAT(ask("--event 6,7"), HasSubstr("concurrent "));
  EXPECT_THAT(ask("--event 6,7 --format json"), HasSubstr(R"("order":"concurrent","chain":[])"));
  EXPECT_THAT(ask("--event 7"), ContainsRegex("earlier events happened before event 7.*n0 votes for itself"));
  EXPECT_THAT(ask("--event 7 --steps"), Not(ContainsRegex("crashes|VIOLATED")));
}

TEST(Questions, BadOnesAreRefused) {
  const Workspace here;
  EXPECT_THAT(here.Exits(3, "explain flagship --span 12"), HasSubstr("--span: want 16 hexadecimal digits"));
  EXPECT_THAT(here.Exits(3, "view flagship --span 0000000000000001"), HasSubstr("its first trace is "));
  EXPECT_THAT(here.Exits(3, "explain consistency --span 0000000000000001"), HasSubstr("no spans or traces"));
  EXPECT_THAT(here.Exits(3, "explain flagship --event 99999999"), HasSubstr("there is no event"));
  for (const std::string events : {"0", "x", "1,2,3", "1 --span 0000000000000001"})
    EXPECT_THAT(here.Exits(3, "explain flagship --event " + events), HasSubstr("--event"));
  EXPECT_THAT(here.Exits(3, "explain --seed 2 " + Cause("raft_votes")), HasSubstr("a seed file has its own"));
}

TEST(Waterfall, SpansThatAreEachOthersParentsAreAllShownOnce) {
  tools::Waterfall waterfall{"t", {{.id = 1, .parent = 2}, {.id = 2, .parent = 1}, {.id = 3, .parent = 3}}};
  Arrange(waterfall);
  EXPECT_EQ(waterfall.spans.size(), 3U);
}

TEST(Names, ReplaceOnlyWholeWordsOfNamedNodes) {
  EXPECT_EQ(tools::WithNodeNames("n0->n1 [n1] n10 in1 n1x n", {"", "gateway/0"}),
            "n0->gateway/0 [gateway/0] n10 in1 n1x n");
}

TEST(Numbers, AreRoundedForPeople) {
  EXPECT_EQ(scenarios::RoundedWindow(3'537'410'226ns, 3'635'410'226ns), "3.537s..3.635s");
  EXPECT_EQ(scenarios::RoundedWindow(1s, 1'000'250'001ns), "1s..1.00025s");
  EXPECT_EQ(tools::RateText(1200, 1), "1,200/s");
  EXPECT_EQ(tools::RateText(3, 10), "18/min");
  EXPECT_EQ(tools::RateText(1, 100'000), "1/h");
}

TEST(Hints, ASlowDiskIsNotBlamedIfNoAnswerWaitsForIt) {
  const std::string run = "run " + Workspace::Field("first.txtpb") +
                          " --set cluster.disk.no_sync=true --set cluster.disk.sync_latency=1m --set faults="
                          " --set faults[0].kind=crash --set faults[0].at=12s --set faults[0].lasts=1s"
                          " --set faults[0].targets=all --set faults[0].params.keeps=synced";
  EXPECT_THAT(Workspace().Exits(1, run),
              testing::AllOf(HasSubstr("the last copy"), Not(HasSubstr("election_timeout"))));
}

}  // namespace
}  // namespace story_test
