// Five lines of scenario, with the defaults for everything else, give a true answer about traces.
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/regex.h"
#include "tests/harness/workspace.h"

namespace first_scenario_test {
namespace {

using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

std::string Found(const std::string& pattern, const std::string& text) {
  std::smatch match;
  EXPECT_TRUE(std::regex_search(text, match, std::regex(pattern))) << pattern << " in\n" << text;
  return match.empty() ? "0" : match[1].str();
}
std::uint64_t Number(const std::string& name, const std::string& json) {
  return std::stoull(Found("\"" + name + "\":\"([0-9]+)\"", json));
}
std::string FirstLine(const std::string& text) { return text.substr(0, text.find('\n')); }

class FirstScenario : public testing::Test, public harness::Workspace {
 protected:
  // Without TCP, a lost export costs a timeout, which outlasts the least time to settle.
  FirstScenario() {
    std::filesystem::copy_file(Field("first.txtpb"), Path("over_tcp.txtpb"));
    std::string text = Read("over_tcp.txtpb");
    Write("first.txtpb", text.insert(text.find("generated"), R"(transport: "messages" )"));
  }

  [[nodiscard]] std::string Json(int code, const std::string& options) const {
    return Exits(code, "run first.txtpb --format json " + options);
  }
  [[nodiscard]] std::string Digest(int code, const std::string& options) const {
    return Found(R"re("digest":"([0-9a-f]+)")re", Json(code, options));
  }
};

constexpr const char* kSmallQueue = " --set traces.exporter.max_queue=8 --set traces.exporter.max_batch=8";
constexpr const char* kCalm = " --set faults= --set cluster.network.loss=0%";
constexpr const char* kWrongClock = " --protocol causal_broadcast --set cluster.config.ticks=deliveries";
constexpr std::uint64_t kSecond = 1'000'000'000;

TEST_F(FirstScenario, FuzzSaysWhatItLeftUntriedUnlessItExplores) {
  EXPECT_THAT(Exits(0, "fuzz first.txtpb --runs 2 --verbose"),
              AllOf(HasSubstr("only the seed changed"), ContainsRegex("kinds of faults: [a-z_ ]* disk_full ")));
  EXPECT_THAT(Exits(0, "fuzz first.txtpb --runs 2 --format json"), HasSubstr(R"("untried_faults":["bandwidth",)"));
  const std::string explored = Exits(0, "fuzz first.txtpb --runs 40 --explore");
  EXPECT_THAT(explored, Not(HasSubstr("untried")));
  EXPECT_GT(std::stoi(Found("of ([0-9]+) kinds", explored)), 20);
}

TEST_F(FirstScenario, CountsWholePartialAndLostTracesApart) {
  const std::string json = Json(0, kSmallQueue);
  const std::string fates = json.substr(json.rfind(R"("traces":{)"));
  EXPECT_GT(std::min({Number("whole", fates), Number("partial", fates), Number("lost", fates)}), 0U);
  EXPECT_EQ(Number("partial", fates) + Number("lost", fates), Number("incomplete_traces", json));
  EXPECT_EQ(Number("whole", fates) + Number("incomplete_traces", json), Number("traces", json));
}

TEST_F(FirstScenario, WithoutFsyncAPowerFailureLosesSecondsOfWrites) {
  Write("off.txtpb", R"(cluster { protocol: "zab" nodes: 5 } workload { requests: 5 think: "1s" }
                        faults { kind: "crash" at: "12s" lasts: "1s" targets: "all" })");
  EXPECT_THAT(Exits(0, "run off.txtpb --set cluster.disk.no_sync=true --format json"),
              HasSubstr("only the last 10ms of writes"));
  EXPECT_THAT(Exits(1, "run off.txtpb --set cluster.disk.write_back=30s --format json"),
              Not(HasSubstr("only the last")));
  Exits(0, "run off.txtpb --set cluster.disk.write_back=2s");
}

// --- the time to settle ---

TEST_F(FirstScenario, IsDecidedByDefault) {
  EXPECT_THAT(Exits(0, "fuzz first.txtpb --runs 40"), HasSubstr("40 as expected  0 violated  0 inconclusive"));
  EXPECT_THAT(Exits(2, "fuzz first.txtpb --runs 40 --set run.settle=10s"), HasSubstr("31 inconclusive"));
  Exits(0, "run first.txtpb --seeds 1..20");
  Exits(0, "run over_tcp.txtpb --seeds 1..20");
  Exits(0, "run first.txtpb --seeds 1..20 --set traces= --set workload.clients=2 --set workload.timeout=30s");
}

TEST_F(FirstScenario, ARunThatIsDecidedAfterTenSecondsEndsThen) {
  EXPECT_EQ(Digest(0, kCalm), "ffc143bc81074d19d3b848d6ce3d3f7e");  // as in commit 92c520c9
  EXPECT_EQ(Digest(0, kCalm), Digest(0, std::string(kCalm) + " --set run.settle=10s"));
  // Pending work that the scenario does not ask about decides nothing.
  Exits(2, "run first.txtpb --set run.settle=10s");
  EXPECT_EQ(Number("simulated_ns", Json(0, "--set 'expect.holds[0]=election-safety'")), 40 * kSecond);
}

TEST_F(FirstScenario, ALongerRunEndsSoonAfterItsWorkAndReplays) {
  const std::uint64_t simulated = Number("simulated_ns", Json(0, "--save long.seed"));
  EXPECT_GT(simulated, 40 * kSecond);
  EXPECT_LE(simulated, 110 * kSecond);
  EXPECT_THAT(Exits(0, "replay long.seed"), HasSubstr("REPRODUCED"));
  Exits(0, "view long.seed");
}

TEST_F(FirstScenario, WorkThatNeverEndsIsAViolationAtTheBound) {
  const std::string never = " --set faults= --set cluster.exports.loss=100% --set traces.exporter.give_up=never";
  const std::string json = Json(1, "--set run.until=trace-completeness" + never);
  const std::string advice =
      Found("run.settle=([0-9]+)s", Json(2, "--set run.settle=10s --set run.duration=1s" + never));
  EXPECT_GE(Number("simulated_ns", json), (30 + std::stoull(advice)) * kSecond);
}

TEST_F(FirstScenario, ALargeGossipClusterChecksQuiescence) {
  const std::string run = "run first.txtpb --protocol gossip --set cluster.nodes=500 --set run.duration=10s --verbose";
  EXPECT_THAT(Exits(0, run), AllOf(ContainsRegex("quiescence +holds"), Not(HasSubstr("inconclusive"))));
  EXPECT_THAT(Exits(2, run + kCalm + " --set run.settle=5s"), ContainsRegex("quiescence +inconclusive.*run.settle="));
}

// --- lost spans ---

TEST_F(FirstScenario, EveryReportTellsTheLostSpans) {
  const std::string lossy = std::string("first.txtpb --set run.settle=216s") + kSmallQueue;
  const std::string json = Exits(0, "run --format json " + lossy);
  EXPECT_THAT(json, HasSubstr(R"("lost":"658","incomplete_traces":")"));
  const std::string losses = "no acknowledged span lost, 658 unacknowledged; " +
                             std::to_string(Number("incomplete_traces", json)) + " traces incomplete";
  const std::string text = Exits(0, "run --verbose --junit run.xml " + lossy);
  EXPECT_THAT(FirstLine(text), HasSubstr("holds; " + losses));
  EXPECT_THAT(text,
              AllOf(ContainsRegex("trace-completeness +holds[^\n]*" + losses), HasSubstr("expect.max_dropped=0%")));
  EXPECT_THAT(Read("run.xml"), AllOf(HasSubstr("lost no acknowledged span; in all, 658 of 1,116 spans"),
                                     HasSubstr("expect.max_dropped=0%")));
  Exits(1, "run --set expect.max_dropped=0% " + lossy);

  const std::string total =
      "allowed: " + Found("([0-9][0-9,]*) unacknowledged", FirstLine(Exits(0, "run --seeds 1..3 " + lossy)));
  EXPECT_THAT(Exits(0, "fuzz --runs 3 --junit fuzz.xml " + lossy), HasSubstr(total));
  EXPECT_THAT(Read("fuzz.xml"), HasSubstr("in 3 runs"));
  EXPECT_THAT(Exits(0, "merge found"), HasSubstr(total));
  EXPECT_THAT(Exits(0, "fuzz --runs 1 --corpus one --format json " + lossy), HasSubstr(R"("lost":"658")"));
}

TEST_F(FirstScenario, SampledAndStoredSpansAreNotLost) {
  EXPECT_THAT(Json(0, ""), HasSubstr(R"("lost":"0","incomplete_traces":"0")"));
  const std::string sampled =
      Json(0, "--set 'traces.tiers[0].name=g' --set g.tail_sampling.policies.probabilistic=10%" + std::string(kCalm));
  EXPECT_THAT(sampled,
              AllOf(HasSubstr(R"("dropped":{"sampled_out")"), HasSubstr(R"("lost":"0","incomplete_traces":"0")")));
  // The exports arrive, and their exporters give up before the answers do.
  const std::string hasty = Json(0, "--set traces.exporter.deadline=1ms --protocol gossip" + std::string(kCalm));
  EXPECT_THAT(hasty, AllOf(HasSubstr(R"("dropped":{"gave_up")"), HasSubstr(R"("lost":"0","incomplete_traces":"0")")));
}

TEST_F(FirstScenario, TheFlagshipAllowsNoLoss) {
  EXPECT_THAT(Exits(1, std::string("run flagship") + kSmallQueue), HasSubstr("VIOLATED  span-delivery"));
  Exits(0, "run lossy_links --set traces= --set workload.clients=2");
}

// --- outages ---

TEST_F(FirstScenario, AnExportersBackOffIsNoOutage) {
  EXPECT_THAT(Exits(0, std::string("run first.txtpb") + kCalm), Not(HasSubstr("outage")));
  EXPECT_LT(Number("longest_outage_ns", Json(0, kCalm)), kSecond / 4);
  for (const std::string kind : {"crash", "pause"}) {
    const std::string down = kCalm + (" --set 'faults[0].kind=" + kind) +
                             "' --set 'faults[0].at=5s' --set 'faults[0].lasts=20s' --set 'faults[0].targets=all'";
    EXPECT_GT(Number("longest_outage_ns", Json(0, down)), 15 * kSecond) << kind;
    EXPECT_THAT(Exits(0, "run first.txtpb" + down), HasSubstr("outage"));
  }
}

// --- timestamps ---

TEST_F(FirstScenario, CountsAndForbidsChildrenBeforeTheirParents) {
  const std::string json = Json(0, "");
  EXPECT_GT(Number("early_children", json), 0U);
  EXPECT_LT(Number("early_children", json), Number("children", json));
  EXPECT_EQ(Number("children", json), Number("emitted", json) - Number("traces", json));
  EXPECT_EQ(Number("early_children", Json(0, "--set cluster.clock= --set faults=")), 0U);

  const std::uint64_t most = Number("most_early_ns", json);
  EXPECT_THAT(Exits(0, "run first.txtpb --verbose --set expect.max_clock_skew=" + std::to_string(most) + "ns"),
              ContainsRegex("timestamp-causality +holds"));
  Exits(1, "run first.txtpb --set expect.max_clock_skew=" + std::to_string(most - 1) + "ns");
  EXPECT_THAT(
      Exits(1, "run first.txtpb --set expect.max_clock_skew=100ms"),
      ContainsRegex(
          "starts at -?[0-9.]+s and its parent on service-[0-9] at -?[0-9.]+s; the clock of service-[0-9] was off by "
          "-?[0-9.]+s and that of service-[0-9] by -?[0-9.]+s; expect.max_clock_skew allows 100ms"));
  Exits(3, "run consistency --set expect.max_clock_skew=0s");
}

TEST_F(FirstScenario, ARecordedChildMayArriveBeforeItsParent) {
  const auto line = [](const std::string& id, const std::string& parent, const std::string& start) {
    return R"({"resourceSpans":[{"scopeSpans":[{"spans":[{"traceId":"0102030405060708090a0b0c0d0e0f10","spanId":")" +
           id + R"(","parentSpanId":")" + parent + R"(","name":"a","startTimeUnixNano":"1767225600)" + start +
           R"(","endTimeUnixNano":"1767225601000000000"}]}]}]})" + "\n";
  };
  Write("t.jsonl", line("0000000000000002", "0000000000000001", "100000000") +
                       line("0000000000000001", "", "300000000") +
                       line("0000000000000003", "0000000000000001", "400000000"));
  const std::string recorded = "--traces t.jsonl --set traces.generated= --set faults=";
  EXPECT_THAT(Json(0, recorded), HasSubstr(R"("children":"2","early_children":"1","most_early_ns":"200000000")"));
  EXPECT_THAT(Json(1, recorded + " --set expect.max_clock_skew=0s"), HasSubstr("offsets of their clocks are unknown"));
}

// --- a missing span and its cause ---

TEST_F(FirstScenario, AMissingSpanIsFoundInTimeAndShrinksToItsCause) {
  const std::string bug = std::string(kWrongClock) + " --set 'run.settle=20 timeouts'";
  const std::string json = Json(1, bug);
  EXPECT_LT(Number("time_ns", json), 60 * kSecond);
  EXPECT_THAT(json, AllOf(HasSubstr("does not hold the acknowledged span"), Not(HasSubstr("cluster.network.loss"))));
  EXPECT_LT(Number("time_ns", Json(1, bug + " --set faults= --set run.duration=10m")), 40 * kSecond);

  EXPECT_THAT(Exits(1, "fuzz first.txtpb" + bug), AllOf(HasSubstr(" -> 0 faults"), Not(HasSubstr("necessary"))));
  const std::string smallest = Read("found/latest/smallest.seed");
  EXPECT_THAT(smallest.substr(0, smallest.find("\nsearch {")), Not(HasSubstr("loss:")));
  EXPECT_LE(std::stoull(Found(R"re(event: "([0-9]+)")re", smallest)), 500U);
}

TEST_F(FirstScenario, AFaultThatOnlyTheShrunkLoadNeedsIsNotNecessary) {
  const std::string seed = FAULTLINE_SOURCE_DIR "/tests/stored/92c520c9/seeds/needless_fault.seed";
  EXPECT_THAT(Exits(0, "shrink " + seed + " -o small.seed --max-events 1"),
              AllOf(HasSubstr("avoidable"), Not(HasSubstr("necessary"))));
}

TEST_F(FirstScenario, ASettingIsBlamedOnlyIfItIsTheCause) {
  const std::string hasty = " --set cluster.config.election_timeout=2ms..4ms --set cluster.config.heartbeat=1ms";
  EXPECT_THAT(Exits(1, "run first.txtpb --set run.duration=2s --set traces= --set workload.clients=1" + hasty),
              AllOf(HasSubstr("election_timeout is too short"), Not(HasSubstr("cluster.network.loss"))));
  EXPECT_THAT(Exits(1, "run first.txtpb --set cluster.network.loss=100%"), HasSubstr("cluster.network.loss loses"));
  const std::string fault =
      " --set expect.max_dropped=0% --set 'faults[0].kind=crash' --set 'faults[0].targets=application'";
  EXPECT_THAT(Exits(1, "run first.txtpb" + fault),
              AllOf(HasSubstr("crashed with"), Not(HasSubstr("cluster.network.loss"))));
}

TEST_F(FirstScenario, AnExploredRunGetsTheTimeToSettleThatItNeeds) {
  Exits(0, "fuzz first.txtpb --explore --seed 20270102000002 --runs 1");
}

// --- CI ---

// The commands of the manual and of the workflow, with a few runs in place of minutes.
// The recipes take their seeds from the date, which must not decide this test.
TEST_F(FirstScenario, TheRecipesForCiFuzzFromTheFirstDay) {
  const auto play = [this](const std::string& page, const std::string& pick) {
    return harness::Shell(
        "cd " + path().string() + " && rm -rf found && export PROGRAM=" FAULTLINE_PROGRAM " && sed -n '" + pick +
        "' " FAULTLINE_SOURCE_DIR "/docs/" + page +
        " | sed 's/--for [0-9a-z]*/--runs 3/; s/$(date[^)]*)/20270101/g; s/faultline /$PROGRAM /g' | sh -e");
  };
  const auto both = [&](int code, const std::string& said) {
    for (const harness::Result& result : {play("guides/ci.md", "/^faultline replay tests/p"),
                                          play("examples/github-workflow.yml", R"(s/.*run: \(\$PROGRAM\)/\1/p)")}) {
      EXPECT_EQ(result.code, code) << result.out;
      EXPECT_THAT(result.out, HasSubstr(said));
    }
  };
  both(0, "3 as expected");
  std::filesystem::create_directories(Path("tests/seeds"));
  both(0, "3 as expected");
  Exits(1, std::string("run first.txtpb --save tests/seeds/bug.seed") + kWrongClock);
  both(1, "failed the check --expect holds");
  Exits(3, "replay missing.seed --allow-empty");
  Exits(3, "replay missing");
}

}  // namespace
}  // namespace first_scenario_test
