// compare: the guarantees of each kind of read under one fault schedule, protocols added later, and the counting
// functions.
#include "tools/reports/comparing/comparison.h"

#include <algorithm>
#include <functional>
#include <sstream>
#include <string>
#include <vector>

#include "absl/strings/str_replace.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "scenarios/format/file.h"
#include "tests/harness/golden.h"
#include "tests/harness/program.h"
#include "tests/harness/regex.h"
#include "tests/harness/temporary_folder.h"
#include "tools/binding/catalog.h"
#include "tools/commands/compare_command.h"
#include "tools/running/experiment.h"
#include "tools/support/exit_code.h"

namespace tools {

void AddToCatalog(Protocol protocol);

namespace compare_test {
namespace {

using namespace std::chrono_literals;
using harness::Faultline;
using harness::Result;
using testing::HasSubstr;
using testing::Not;

std::string LineOf(const std::string& text, const std::string& label) {
  std::istringstream lines(absl::StrReplaceAll(text, {{" | ", "   "}}));  // bars separate wide columns
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with(label)) return line;
  }
  return "";
}

bool Matches(const std::string& text, const std::string& label, const std::string& pattern) {
  return std::regex_match(LineOf(text, label), std::regex(label + pattern));
}

// The protocols are listed by name, so that adding a protocol does not change these tests.
const std::string kShipped =
    "compare consistency --protocols raft,raft:reads=leader,raft:reads=follower --progress never ";

// ---- the matrix of the shipped scenario ------------------------------------------------------

TEST(Compare, OnlyReadsThroughTheLogAreLinearizableAndAllAreSequential) {
  const Result result = Faultline(kShipped + "--seeds 1..6 --verbose");
  EXPECT_EQ(result.code, 0) << "a violated consistency level is a result, not a failure";
  EXPECT_THAT(result.out, HasSubstr("  raft  "));
  EXPECT_TRUE(Matches(result.out, "  linearizable", " +0 of 6 +[1-6] of 6 +[1-6] of 6")) << result.out;
  for (const std::string weaker :
       {"sequential", "causal-convergence", "causal-memory", "causal", "pram", "writes-follow-reads",
        "monotonic-writes", "monotonic-reads", "read-your-writes", "convergence"}) {
    EXPECT_TRUE(Matches(result.out, "  " + weaker + " ", "( *0 of 6){3}")) << weaker;
  }
  EXPECT_TRUE(Matches(result.out, "runs with a violation", "( +0 of 6){3}")) << result.out;
}

// ---- without consensus ---------------------------------------------------------------------------

const std::string kNo = " +[1-4] of 4", kYes = " +0 of 4", kEither = " +[0-4] of 4.*";
const std::string kAlways = "( +100.0 %)+";

Result CompareAvailable(const std::string& protocols) {
  return Faultline("compare always_available --protocols " + protocols + " --progress never --seeds 1..4 --verbose");
}

// Gossip that transfers either all of a node's updates or none preserves causality. A node then only ever receives the
// complete state that some node once had.
TEST(Compare, GossipConvergesAndIsCausalIfItSendsAllUpdatesTogether) {
  const Result result = CompareAvailable("gossip,gossip:rumours=none:max_batch=1000000");
  EXPECT_EQ(result.code, 0);
  EXPECT_TRUE(Matches(result.out, "  sequential ", kNo + kNo)) << result.out;
  EXPECT_TRUE(Matches(result.out, "  causal ", kNo + kYes)) << result.out;
  EXPECT_TRUE(Matches(result.out, "  causal-convergence ", kNo + kYes)) << result.out;
  EXPECT_TRUE(Matches(result.out, "  convergence ", kYes + kYes)) << result.out;
  for (const std::string side : {"  majority's side ", "  minority's side "}) {
    EXPECT_TRUE(Matches(result.out, side, kAlways + kAlways)) << result.out;
  }
}

TEST(Compare, CausalBroadcastIsCausalAndNotSequential) {
  const Result result = CompareAvailable("causal_broadcast,async_replication");
  EXPECT_EQ(result.code, 0);
  EXPECT_TRUE(Matches(result.out, "  sequential ", kNo + kNo)) << result.out;
  for (const std::string consistency : {"causal", "causal-memory", "causal-convergence"}) {
    EXPECT_TRUE(Matches(result.out, "  " + consistency + " ", kYes + kEither)) << result.out;
  }
  EXPECT_TRUE(Matches(result.out, "  convergence ", kYes + kYes)) << result.out;
  for (const std::string side : {"  majority's side ", "  minority's side "}) {
    EXPECT_TRUE(Matches(result.out, side, kAlways + kAlways)) << result.out;
  }
  EXPECT_THAT(result.out, HasSubstr("causal_broadcast is not sequential with seed "));
}

TEST(Compare, EachViolationComesWithOperations) {
  const Result result = Faultline(kShipped + "--seeds 1..6");
  for (const std::string reads : {"leader", "follower"}) {
    const std::size_t begin = result.out.find("raft:reads=" + reads + " is not linearizable with seed ");
    ASSERT_NE(begin, std::string::npos) << result.out;
    const std::string told = result.out.substr(begin);
    EXPECT_TRUE(std::regex_search(told, std::regex("line [0-9]+  process [0-9]+ +read k[0-9] gave "))) << told;
    EXPECT_TRUE(std::regex_search(told, std::regex("line [0-9]+  process [0-9]+ +write k[0-9] "))) << told;
  }
  EXPECT_THAT(result.out, Not(HasSubstr("raft is not")));
}

TEST(Compare, PrintsTheCapTradeOffOfEachProtocol) {
  const Result result = Faultline(kShipped + "--seeds 1..6 --quiet");
  const std::size_t theorem = result.out.find("CAP trade-off");
  ASSERT_NE(theorem, std::string::npos);
  const std::string lines = result.out.substr(theorem);
  EXPECT_TRUE(Matches(lines, "  raft ", " *available +unavailable +linearizable")) << lines;
  EXPECT_TRUE(Matches(lines, "  raft:reads=follower", " +available +reads only +sequential")) << lines;
  EXPECT_THAT(result.out, testing::ContainsRegex("runs that diverged[ \n]+0 of 6"));
}

TEST(Compare, OutputDoesNotDependOnTheNumberOfThreads) {
  const std::string command = kShipped + "--seeds 1..6 --jobs ";
  for (const std::string format : {" --format text", " --format json"}) {
    EXPECT_EQ(Faultline(command + "1" + format).out, Faultline(command + "3" + format).out);
  }
}

// The printed commands find the same operations again.
TEST(Compare, TheCommandsBelowACounterexampleReproduceIt) {
  const harness::TemporaryFolder folder;
  const std::string histories = folder.Path("histories");
  const Result all = Faultline(kShipped + "--seeds 2..3 --histories " + histories);
  const std::string told = all.out.substr(all.out.find("raft:reads=follower is not linearizable"));
  const auto after = [&](const std::string& word) {
    const std::string line = LineOf(told, "  " + word);
    return line.substr(line.find("faultline ") + 10);
  };
  const std::string judge = after("then check");
  const std::string file = judge.substr(6, judge.find(".jsonl") + 6 - 6);
  const std::string first = *scenarios::ReadFile(file, 1 << 24);
  EXPECT_EQ(Faultline(after("save it")).code, 0);
  EXPECT_EQ(*scenarios::ReadFile(file, 1 << 24), first)
      << "the fault schedule is the same for two protocols as for three";
  const Result judged = Faultline(judge);
  EXPECT_EQ(judged.code, kUnexpected);
  EXPECT_THAT(judged.out, HasSubstr(LineOf(told, "  line "))) << told;
}

TEST(Compare, BadNamesExitWithThreeAndASpellingSuggestion) {
  EXPECT_GOLDEN("compare/arguments", harness::RefusedCommand);
}

// ---- collectors and swarms ---------------------------------------------------------------------

const std::string kCollectors =
    "compare flagship --protocols raft,raft:heartbeat=20ms:election_timeout=100ms..200ms --seeds 1..4 --progress never";

TEST(Compare, CollectorsAreComparedBySpansAndCosts) {
  const Result result = Faultline(kCollectors + " --verbose");
  EXPECT_EQ(result.code, 0) << result.out;
  EXPECT_TRUE(Matches(result.out, "longest recovery timeout", " +300 ms +200 ms")) << result.out;
  EXPECT_TRUE(Matches(result.out, "  first hop", "( +[0-9.]+ %( +[0-9.]+ m?s)?){2}")) << result.out;
  EXPECT_TRUE(Matches(result.out, "  the next commit", "( +[0-9.]+ m?s)+")) << result.out;
  EXPECT_TRUE(Matches(result.out, "bytes per commit", "( +[0-9.]+ kB){2}")) << result.out;
  EXPECT_TRUE(Matches(result.out, "spans stored on all nodes", " +[0-9, ]+")) << result.out;
  for (const std::string of_clients : {"linearizable", "no partition", "CAP trade-off", "latency", "writes"}) {
    EXPECT_THAT(result.out, Not(HasSubstr(of_clients)));
  }
}

TEST(Compare, CollectorsInJsonHaveNoHistories) {
  const Result result = Faultline(kCollectors + " --format json --jobs 3");
  EXPECT_EQ(result.out, Faultline(kCollectors + " --format json --jobs 1").out);
  for (const std::string key : {"unavailable", "healing", "costs", "spans"}) {
    EXPECT_THAT(result.out, HasSubstr("\"" + key + "\":{"));
  }
  for (const std::string key : {"consistencies", "availability", "theorem"}) {
    EXPECT_THAT(result.out, Not(HasSubstr("\"" + key + "\"")));
  }
}

// Some seeds have clients, and some have collectors. The second protocol gets the same draws as the first,
// except for one parameter.
TEST(Compare, ProtocolsShareTheSwarmConfigurationOfEachSeed) {
  const Result result =
      Faultline("compare swarm --protocols raft,raft:max_batch=1 --seeds 1..12 --verbose --progress never");
  EXPECT_LE(result.code, 2) << result.out;
  EXPECT_TRUE(Matches(result.out, "  linearizable", "( +0 of [0-9]+){2}")) << result.out;
  for (const std::string bound : {"shortest", "longest"})
    EXPECT_TRUE(Matches(result.out, bound + " recovery timeout", " +([0-9.]+ m?s) +\\1")) << result.out;
  EXPECT_TRUE(Matches(result.out, "spans emitted", " +[0-9, ]+")) << result.out;
}

// The faults of `run swarm` name Raft's facts and messages, and last for multiples of its timeout.
TEST(Compare, ASwarmGivesDifferentProtocolsTheSameStorm) {
  const auto drawn = [](const std::string& protocol, std::uint64_t seed) {
    const std::vector<std::string> sets{"cluster.protocol=" + protocol, "cluster.config.reads=strong"};
    const Experiment swarm = Prepare(scenarios::LoadScenario("swarm", sets).value(), "").value();
    return ForComparedSeed(swarm, seed).value().scenario.proto;
  };
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const scenarios::Scenario raft = drawn("raft", seed);
    const scenarios::Scenario zab = drawn("zab", seed);
    EXPECT_EQ(raft.run().duration(), zab.run().duration());
    ASSERT_EQ(raft.faults_size(), zab.faults_size());
    for (int i = 0; i < raft.faults_size(); ++i)
      EXPECT_EQ(raft.faults(i).SerializeAsString(), zab.faults(i).SerializeAsString());
  }
}

// ---- run --history -----------------------------------------------------------------------------

TEST(RunHistory, IsDeterministicAndReadableByCheck) {
  const harness::TemporaryFolder folder;
  const std::string run = "run consistency --seed 2 --set cluster.config.reads=follower --history ";
  const Result result = Faultline(run + folder.Path("a.jsonl"));
  EXPECT_EQ(result.code, 0) << result.out;
  EXPECT_THAT(result.out, HasSubstr("check         faultline check " + folder.Path("a.jsonl") + " --consistency all"));
  EXPECT_EQ(Faultline(run + folder.Path("b.jsonl") + " --jobs 3").code, 0);
  EXPECT_EQ(*scenarios::ReadFile(folder.Path("a.jsonl"), 1 << 24),
            *scenarios::ReadFile(folder.Path("b.jsonl"), 1 << 24));
  EXPECT_EQ(Faultline("check " + folder.Path("a.jsonl") + " --consistency linearizable").code, 1);
  EXPECT_EQ(Faultline("check " + folder.Path("a.jsonl") + " --consistency sequential").code, 0);
  EXPECT_EQ(Faultline("check " + folder.Path("a.jsonl") + " --consistency convergence").code, 0);
}

TEST(RunHistory, NeedsClients) {
  const harness::TemporaryFolder folder;
  const Result result = Faultline("run flagship --history " + folder.Path("a.jsonl"));
  EXPECT_GOLDEN("compare/history_without_clients", {{"run flagship --history FILE", harness::Exited(3, result)}});
  EXPECT_EQ(folder.FileCount(), 0u);
}

// ---- protocols added later -----------------------------------------------------------------------

using RunJob = std::function<absl::StatusOr<sim::Report>(const Job&)>;

// Registers Raft under another name, with its report changed.
void Join(const std::string& name, const std::function<void(const Job&, sim::Report&)>& change) {
  Protocol protocol = Catalog().find("raft")->second;
  protocol.name = name;
  protocol.run = [change, run = RunJob(protocol.run)](const Job& job) {
    absl::StatusOr<sim::Report> report = run(job);
    if (report.ok()) change(job, *report);
    return report;
  };
  AddToCatalog(std::move(protocol));
}

struct Outcome {
  int code;
  std::string out;
};

Outcome Compared(const std::vector<std::string>& protocols) {
  CompareOptions options;
  options.scenario = "consistency";
  options.protocols = protocols;
  options.seeds = SeedRange{1, 2};
  options.output.progress = false;
  options.output.color = Color::kNever;
  testing::internal::CaptureStdout();
  testing::internal::CaptureStderr();
  const int code = CompareCommand(options);
  const std::string out = testing::internal::GetCapturedStdout();
  return {code, out + testing::internal::GetCapturedStderr()};
}

// The output fits whichever invariants are violated, and however long the names are.
TEST(Compare, FitsATerminal) {
  const harness::TemporaryFolder folder;
  const std::string path = folder.Path("lost.txtpb");
  ASSERT_TRUE(
      scenarios::WriteFile(path,
                           "cluster { protocol: \"raft\" nodes: 5 disk { sync_latency: \"1m\" no_sync: true } }\n"
                           "workload { clients: 3 think: \"20ms..50ms\" timeout: \"1s\" }\n"
                           "faults { kind: \"crash\" at: \"2s\" lasts: \"500ms\" targets: \"all\" }\n"
                           "run { duration: \"5s\" settle: \"10s\" }\n")
          .ok());
  const std::string named = "raft:heartbeat=20ms:election_timeout=100ms..200ms:reads=index:max_batch=64";
  const Result result = Faultline("compare " + path + " --protocols raft," + named + " --seeds 1..2 --progress never");
  EXPECT_EQ(result.code, kUnexpected);
  EXPECT_TRUE(Matches(result.out, "runs with a violation", "( +2 of 2){2}")) << result.out;
  EXPECT_THAT(result.out, HasSubstr("violated  raft  "));
  std::istringstream lines(result.out.substr(0, result.out.find(" is not ")));
  for (std::string line; std::getline(lines, line);) EXPECT_LE(line.size(), 80u) << line;
}

TEST(Compare, DefaultsToProtocolsWithSimilarGuarantees) {
  const auto heading = [](const std::string& scenario) {
    const Result result = Faultline("compare " + scenario + " --quiet --progress never");
    return result.out.substr(result.out.find("CAP trade-off"));
  };
  const std::string agreeing = heading("consistency --set run.duration=1s");
  for (const std::string name : {"raft:reads=strong", "raft:reads=follower", "multi_paxos", "zab"})
    EXPECT_THAT(agreeing, HasSubstr("\n  " + name + " "));
  for (const std::string other : {"gossip", "swim", "ntp", "zab:"}) EXPECT_THAT(agreeing, Not(HasSubstr(other)));
  const std::string available = heading("always_available --set run.duration=1s");
  for (const std::string name : {"causal_broadcast", "gossip", "async_replication"})
    EXPECT_THAT(available, HasSubstr("\n  " + name + " "));
  for (const std::string other : {"raft", "swim", "ntp"}) EXPECT_THAT(available, Not(HasSubstr(other)));
}

TEST(Compare, ANewlyRegisteredProtocolIsComparedByDefaultAndByName) {
  Join("later", [](const Job&, sim::Report&) {});
  const Outcome named = Compared({"raft", "later:reads=follower:heartbeat=40ms"});
  EXPECT_EQ(named.code, kAsExpected) << named.out;
  EXPECT_TRUE(Matches(named.out, "  linearizable", " +0 of 2 +2 of 2")) << named.out;
  const Outcome all = Compared({});
  for (const std::string name : {"later ", "raft:reads=strong", "raft:reads=follower"}) {
    EXPECT_THAT(all.out, HasSubstr(name));
  }
}

// The first protocol's run draws the victims. The others get the same victims at the same times, whichever node leads
// there.
TEST(Compare, AllProtocolsGetTheFaultScheduleOfTheFirst) {
  std::vector<core::List<core::NodeId>> victims[2];
  for (const bool second : {false, true}) {
    Join(second ? "second" : "first", [&, second](const Job& job, sim::Report& report) {
      EXPECT_EQ(job.plan->windows.has_value(), second || !victims[0].empty());
      if (job.options.history == nullptr || job.options.seed != 1) return;
      for (const sim::FaultWindow& window : report.windows) victims[second].push_back(window.nodes);
    });
  }
  CompareOptions options;
  options.scenario = "consistency";
  options.protocols = {"first", "second:election_timeout=400ms..500ms"};
  options.seeds = SeedRange{1, 1};
  options.output.progress = false;
  testing::internal::CaptureStdout();
  EXPECT_EQ(CompareCommand(options), kAsExpected);
  testing::internal::GetCapturedStdout();
  EXPECT_GT(victims[0].size(), 20u);
  EXPECT_EQ(victims[0], victims[1]);
}

TEST(Compare, NondeterminismExitsWithFour) {
  std::uint64_t runs = 0;
  Join("moody", [&](const Job&, sim::Report& report) { report.digest = core::FingerprintOf(++runs); });
  const Outcome outcome = Compared({"raft", "moody"});
  EXPECT_EQ(outcome.code, kNotDeterministic);
  EXPECT_THAT(outcome.out, HasSubstr("not deterministic: moody gave two digests for seed 1"));
}

TEST(Compare, AViolatedInvariantIsNamedAndExitsWithOne) {
  Join("broken", [](const Job& job, sim::Report& report) {
    if (job.options.seed != 2) return;
    report.monitors[0].outcome = sim::Outcome::kViolated;
    report.monitors[0].explanation = "n1 forgot";
    report.violation = sim::Violation{report.monitors[0].name, 7, 1s, core::NodeId{1}, "n1 forgot"};
  });
  const Outcome outcome = Compared({"raft", "broken"});
  EXPECT_EQ(outcome.code, kUnexpected);
  EXPECT_THAT(outcome.out,
              HasSubstr("violated  broken  acknowledged-is-durable  1 of 2 runs, first seed 2: n1 forgot"));
  EXPECT_TRUE(Matches(outcome.out, "runs with a violation", " +0 of 2 +1 of 2")) << outcome.out;
}

TEST(Compare, TheDefaultSampleRefutesReadsAtTheLeader) {
  const std::string out = Faultline("compare consistency --protocols raft,raft:reads=leader --quiet").out;
  EXPECT_TRUE(Matches(out, "  linearizable", " +0 of 20 +[1-9][0-9]? of 20")) << out;
  EXPECT_THAT(out, Not(testing::ContainsRegex("yes|holds")));
}

TEST(Compare, AgreesWithRunAboutAnInconclusiveRun) {
  const std::string words = " quiet --set expect.holds=leader-completeness --seeds 1..3";
  EXPECT_EQ(Faultline("run" + words).code, kInconclusive);
  const Result compared = Faultline("compare --protocols raft" + words);
  EXPECT_EQ(compared.code, kInconclusive);
  EXPECT_THAT(compared.out, HasSubstr("of 3 runs, first seed "));
}

TEST(Compare, ARunThatIsCutShortExitsWithTwo) {
  Join("long", [](const Job&, sim::Report& report) { report.cut_short = "budget of 7 events"; });
  EXPECT_EQ(Compared({"raft", "long"}).code, kInconclusive);
}

// ---- counting --------------------------------------------------------------------------------------

sim::FaultWindow Window(core::Duration begin, core::Duration end, std::vector<std::uint32_t> nodes,
                        const std::vector<core::Parameter>& params = {}) {
  sim::FaultWindow window;
  window.kind = "partition";
  window.begin = begin;
  window.end = end;
  for (const std::uint32_t node : nodes) window.nodes.push_back(core::NodeId{node});
  window.params = params;
  return window;
}

TEST(PartitionsOfARun, SayOnWhichSideANodeIs) {
  const Partitions partitions({Window(1s, 2s, {3}), Window(3s, 4s, {0, 1, 2}, {{"shape", "uniform_size"}})}, 5);
  EXPECT_EQ(partitions.windows(), 2u);
  EXPECT_EQ(partitions.PlaceOf(core::NodeId{3}, 999ms), Place::kWhole);
  EXPECT_EQ(partitions.PlaceOf(core::NodeId{3}, 1s), Place::kMinority);
  EXPECT_EQ(partitions.PlaceOf(core::NodeId{0}, 1s), Place::kMajority);
  EXPECT_EQ(partitions.PlaceOf(core::NodeId{3}, 2s), Place::kWhole);
  EXPECT_EQ(partitions.PlaceOf(core::NodeId{0}, 3s), Place::kMajority);
  EXPECT_EQ(partitions.PlaceOf(core::NodeId{4}, 3s), Place::kMinority);
}

TEST(PartitionsOfARun, ANodeMustBeInTheMajorityOfEveryOverlappingPartition) {
  const Partitions partitions({Window(1s, 3s, {3}), Window(2s, 4s, {0})}, 5);
  EXPECT_EQ(partitions.PlaceOf(core::NodeId{3}, 2s), Place::kMinority);
  EXPECT_EQ(partitions.PlaceOf(core::NodeId{0}, 2s), Place::kMinority);
  EXPECT_EQ(partitions.PlaceOf(core::NodeId{1}, 2s), Place::kMajority);
}

TEST(PartitionsOfARun, HalfOfAnEvenClusterIsNoMajority) {
  const Partitions partitions({Window(1s, 2s, {0, 1}, {{"shape", "halves"}})}, 4);
  EXPECT_EQ(partitions.PlaceOf(core::NodeId{0}, 1s), Place::kMinority);
  EXPECT_EQ(partitions.PlaceOf(core::NodeId{3}, 1s), Place::kMinority);
}

TEST(PartitionsOfARun, PartitionsWithoutTwoClearSidesAreLeftOut) {
  for (const core::Parameter& odd : {core::Parameter{"shape", "bridge"},
                                     {"shape", "majorities_ring"},
                                     {"shape", "random_edges"},
                                     {"direction", "in"},
                                     {"outsiders", "true"}}) {
    const Partitions partitions({Window(1s, 2s, {0}, {odd})}, 5);
    EXPECT_EQ(partitions.windows(), 0u);
    EXPECT_EQ(partitions.left_out(), 1u);
    EXPECT_EQ(partitions.PlaceOf(core::NodeId{4}, 1s), std::nullopt) << odd.value;
    EXPECT_EQ(partitions.PlaceOf(core::NodeId{4}, 2s), Place::kWhole);
  }
}

TEST(ServedAt, ComparesASideWithTheWholeNetwork) {
  Availability availability;
  const auto place = [](Place p) { return static_cast<std::size_t>(p); };
  EXPECT_EQ(ServedAt(availability, Place::kMinority), Served::kUntested);
  availability.reads = {{{80, 100}, {40, 100}, {39, 100}}};
  availability.writes = {{{60, 100}, {90, 100}, {30, 100}}};
  EXPECT_EQ(ServedAt(availability, Place::kMajority), Served::kAll);
  EXPECT_EQ(ServedAt(availability, Place::kMinority), Served::kWrites);
  availability.writes[place(Place::kMinority)] = {0, 100};
  EXPECT_EQ(ServedAt(availability, Place::kMinority), Served::kNothing);
}

sim::Report Measured(std::optional<core::Duration> healed, std::optional<core::Duration> everywhere,
                     std::uint32_t waiting) {
  sim::Report report;
  report.effort.emplace();
  report.effort->patience = 1s;
  report.effort->storm = 10s;
  report.effort->healed_after = healed;
  report.effort->healed_everywhere_after = everywhere;
  report.effort->waiting = waiting;
  return report;
}

TEST(HealingOfRuns, IsMeasuredOnlyWhereProgressWasRequired) {
  Measures all;
  all.Add(Measure({}, Measured(2s, 3s, 0), nullptr));
  all.Add(Measure({}, Measured(4s, std::nullopt, 0), nullptr));
  all.Add(Measure({}, Measured(std::nullopt, std::nullopt, 1), nullptr));
  all.Add(Measure({}, Measured(std::nullopt, std::nullopt, 0), nullptr));
  sim::Report excused = Measured(std::nullopt, std::nullopt, 1);
  excused.excused = "no majority has an intact disk";
  all.Add(Measure({}, excused, nullptr));
  EXPECT_EQ(all.healing.committed.count(), 2u);
  EXPECT_EQ(all.healing.committed.Longest(), 4s);
  EXPECT_EQ(all.healing.everywhere.Median(), 3s);
  EXPECT_EQ(all.healing.not_yet, 1u);
  EXPECT_EQ(all.healing.not_everywhere, 2u);
  EXPECT_EQ(all.healing.not_needed, 1u);
  EXPECT_EQ(all.lapses.storm, 50s);
  EXPECT_EQ(all.with_clients + all.with_spans, 0u);
}

TEST(SpreadOfTimes, HasTheLowerMedianAndTheLongest) {
  Spread spread;
  EXPECT_EQ(spread.Median(), 0s);
  for (const core::Duration time : {4ms, 1ms, 9ms, 2ms}) spread.Add(time);
  EXPECT_EQ(spread.count(), 4u);
  EXPECT_EQ(spread.Median(), 2ms);
  EXPECT_EQ(spread.Longest(), 9ms);
}

Play Refuted(std::uint64_t seed, std::vector<std::uint32_t> operations) {
  Play play;
  play.report.seed = seed;
  play.judgements.resize(consistency::Consistencies().size());
  for (consistency::Judgement& judgement : play.judgements) judgement.verdict = consistency::Verdict::kHolds;
  for (const std::size_t strongest : {0u, 1u}) {
    play.judgements[strongest].verdict = consistency::Verdict::kViolated;
    play.judgements[strongest].counterexample = consistency::Counterexample{operations, {}, {"why"}};
  }
  return play;
}

TEST(ExitCodeOfAComparison, IsInconclusiveWithoutRuns) {
  Comparison comparison;
  comparison.standings.emplace_back();
  EXPECT_EQ(ExitCodeOf(comparison), kInconclusive);
}

TEST(Exhibits, KeepTheFirstSmallestCounterexampleAndMergeDuplicates) {
  Comparison comparison;
  comparison.standings.emplace_back();
  comparison.standings[0].Add(Refuted(4, {1, 2, 3, 4}));
  comparison.standings[0].Add(Refuted(5, {7, 8, 9}));
  comparison.standings[0].Add(Refuted(6, {1, 2, 3}));
  std::vector<Exhibit> exhibits = Exhibits(comparison);
  ASSERT_EQ(exhibits.size(), 1u);
  EXPECT_EQ(exhibits[0].example->seed, 5u);
  EXPECT_EQ(exhibits[0].refuted,
            (std::vector{consistency::Consistency::kLinearizable, consistency::Consistency::kSequential}));
  Play apart = Refuted(7, {1, 2});
  apart.judgements[1].counterexample->operations = {1, 2, 3, 4, 5};
  comparison.standings[0].Add(std::move(apart));
  EXPECT_EQ(Exhibits(comparison).size(), 2u);
}

}  // namespace
}  // namespace compare_test
}  // namespace tools
