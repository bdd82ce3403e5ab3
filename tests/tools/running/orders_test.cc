// Operator actions in a scenario, and faults that target one link, a region with its clients, or the current leader.
// Each has its documented effect, is counted, and replays from a seed file. Impossible ones are refused with a reason.
#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "scenarios/format/seed_file.h"
#include "tests/harness/golden.h"
#include "tools/binding/catalog.h"
#include "tools/running/casting.h"
#include "tools/running/experiment.h"

namespace tools::orders_test {
namespace {

using testing::HasSubstr;

// A scenario with five nodes in two regions, clients in both regions, and these faults.
std::string With(const std::string& faults, const std::string& protocol = "raft", const std::string& config = "",
                 const std::string& workload = "clients: 4") {
  return absl::StrCat("cluster { protocol: \"", protocol, "\" nodes: 5 ", config,
                      R"( regions { name: "eu" nodes: 2 } regions { name: "us" nodes: 3 }
                          network { latency: "1ms..5ms" } disk { sync_latency: "1ms..5ms" } }
                          run { duration: "10s" settle: "10s" } workload { think: "5ms..20ms" timeout: "500ms" )",
                      workload, " }\n", faults);
}
const std::string kLeastThree = R"(config { key: "least_voters" value: "3" })";

absl::StatusOr<Experiment> Read(const std::string& text) {
  absl::StatusOr<scenarios::LoadedScenario> loaded =
      scenarios::ParseScenario(text, {.name = "x", .file = "x.txtpb", .folder = ""});
  if (!loaded.ok()) return loaded.status();
  return Prepare(*std::move(loaded), "");
}

sim::Report Play(const std::string& text, std::uint64_t seed = 1) {
  const absl::StatusOr<Experiment> experiment = Read(text);
  EXPECT_TRUE(experiment.ok()) << experiment.status().message();
  return Run(*experiment, {.seed = seed, .record = true}).value();
}

harness::Output Refused(const std::string& text) { return harness::Refusal(Read(text)); }

std::uint64_t Effects(const sim::Report& report, std::string_view kind) {
  for (const sim::FaultReport& fault : report.faults) {
    if (fault.kind == kind) return fault.effects;
  }
  return 0;
}

std::size_t Lines(const sim::Report& report, std::string_view with, std::string_view and_with = "") {
  return static_cast<std::size_t>(std::count_if(
      report.recording.begin(), report.recording.end(),
      [&](const std::string& line) { return line.find(with) != line.npos && line.find(and_with) != line.npos; }));
}

// Checks that the run's seed file reproduces the run.
void ExpectReplays(const std::string& text, std::uint64_t seed = 1) {
  const Experiment experiment = Read(text).value();
  const sim::Report report = Run(experiment, {.seed = seed}).value();
  const std::string file = scenarios::PrintSeedFile(scenarios::SeedFileOf(experiment.scenario, report, {}, "test"));
  absl::StatusOr<scenarios::LoadedSeed> loaded = scenarios::ParseSeedFile(file, "x.seed");
  ASSERT_TRUE(loaded.ok()) << loaded.status().message();
  const absl::StatusOr<Experiment> again = Prepare(*std::move(loaded));
  ASSERT_TRUE(again.ok()) << again.status().message();
  EXPECT_EQ(Run(*again, {.seed = seed})->digest, report.digest) << file;
}

// --- orders ------------------------------------------------------------------------------

const std::string kRemoved = R"(faults { kind: "remove_member" at: "2s" lasts: "5s" targets: "n3" })";
const std::string kAddedAgain = R"(faults { kind: "add_member" at: "7s" lasts: "2s" targets: "n3" })";

TEST(Orders, AMemberIsRemovedAndAddedAgain) {
  for (const std::string protocol : {"raft", "multi_paxos"}) {
    const std::string gone = With(kRemoved, protocol, kLeastThree);
    const sim::Report removed = Play(gone);
    EXPECT_EQ(Effects(removed, "remove_member"), 1u) << protocol;
    EXPECT_FALSE(removed.violation) << protocol;
    EXPECT_GT(Lines(removed, "MembershipAdopted", "n0 n1 n2 n4"), 3u) << protocol;
    EXPECT_GE(Lines(removed, "an operator asks", "to remove n3"), 1u) << protocol;
    ExpectReplays(gone);
    const std::string back = With(kRemoved + kAddedAgain, protocol, kLeastThree);
    const sim::Report added = Play(back);
    EXPECT_EQ(Effects(added, "add_member"), 1u) << protocol;
    EXPECT_GT(Lines(added, "MembershipAdopted", "n0 n1 n2 n3 n4"),
              Lines(removed, "MembershipAdopted", "n0 n1 n2 n3 n4"));
    ExpectReplays(back);
  }
}

TEST(Orders, AddingAnExistingMemberHasNoEffect) {
  const sim::Report report = Play(With(kAddedAgain, "raft", kLeastThree));
  EXPECT_EQ(Effects(report, "add_member"), 0u);
  EXPECT_EQ(Lines(report, "an operator asks"), 0u);
}

TEST(Orders, RemovalsStopAtTheMinimumNumberOfVoters) {
  const sim::Report report =
      Play(With(R"(faults { kind: "remove_member" at: "2s" lasts: "7s" targets: "n0" targets: "n1" targets: "n2" })",
                "raft", kLeastThree));
  EXPECT_EQ(Effects(report, "remove_member"), 2u);
  EXPECT_FALSE(report.violation);
}

TEST(Orders, AClusterOfCollectorsCanRemoveAMember) {
  const absl::StatusOr<scenarios::LoadedScenario> quiet = scenarios::LoadScenario(
      "quiet", std::vector<std::string>{"cluster.config.least_voters=3", "faults[0].kind=remove_member",
                                        "faults[0].at=2s", "faults[0].lasts=5s", "faults[0].targets=n2"});
  ASSERT_TRUE(quiet.ok()) << quiet.status().message();
  const absl::StatusOr<Experiment> experiment = Prepare(*quiet, "");
  ASSERT_TRUE(experiment.ok()) << experiment.status().message();
  const sim::Report report = tools::Run(*experiment, {.seed = 1}).value();
  EXPECT_EQ(Effects(report, "remove_member"), 1u);
  EXPECT_FALSE(report.violation);
  EXPECT_GT(report.spans->acknowledged, 0u);
  EXPECT_EQ(report.spans->stored, report.spans->acknowledged) << "the remaining members store every acknowledged span";
}

TEST(Orders, LeadershipMovesToTheTargetNode) {
  for (const std::string protocol : {"raft", "multi_paxos"}) {
    for (const std::string to : {"n0", "n1", "n2"}) {
      const std::string text =
          With(absl::StrCat(R"(faults { kind: "transfer_leadership" at: "5s" lasts: "3s" targets: ")", to, "\" }"),
               protocol);
      const sim::Report report = Play(text);
      const std::size_t asked = Lines(report, "an operator asks", "to hand over to " + to);
      EXPECT_EQ(Effects(report, "transfer_leadership"), asked > 0 ? 1u : 0u) << protocol << " " << to;
      EXPECT_GT(Lines(report, to + " announces LeaderElected"), 0u) << protocol << " " << to;
      ExpectReplays(text);
    }
  }
}

// The old timeout is 150ms to 300ms: with ten seconds n1 never campaigns first.
TEST(Orders, AParameterChangesWithARestart) {
  const std::string before = R"(faults { kind: "crash" every: "1s" lasts: "500ms" targets: "leader" })";
  const std::string text =
      With(before + R"(faults { kind: "change_parameter" at: "1ms" lasts: "1ms" targets: "n1" targets: "n2"
                       params { key: "set" value: "election_timeout=9s..10s" } })");
  const sim::Report changed = Play(text);
  EXPECT_EQ(Effects(changed, "change_parameter"), 2u);
  EXPECT_EQ(Lines(changed, "gets election_timeout=9s..10s"), 2u);
  const auto elected = [](const sim::Report& report) {
    return Lines(report, "n1 announces LeaderElected") + Lines(report, "n2 announces LeaderElected");
  };
  EXPECT_EQ(elected(changed), 0u);
  EXPECT_GT(elected(Play(With(before))), 0u);
  ExpectReplays(text);
}

// An operator makes n2 answer reads locally, for speed. n2 keeps doing so while it is cut off.
TEST(Orders, AnUnsafeParameterChangeViolatesLinearizability) {
  const std::string cut = R"(faults { kind: "partition" at: "4s" lasts: "5s" targets: "n2" })";
  const std::string change = R"(faults { kind: "change_parameter" at: "2s" lasts: "100ms" targets: "n2"
                                         params { key: "set" value: "reads=follower" } })";
  std::uint64_t stale = 0;
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    const std::string stay = "clients: 10 keys: 2 sticky: true";
    const sim::Report report = Play(With(cut + change, "raft", "", stay), seed);
    stale += report.violation && report.violation->monitor == "linearizability";
    EXPECT_FALSE(Play(With(cut, "raft", "", stay), seed).violation);
  }
  EXPECT_GT(stale, 0u);
}

TEST(Orders, UnsupportedOrInvalidCommandsAreRefusedWithTheReason) {
  const auto change = [](const std::string& set) {
    return With("faults { kind: \"change_parameter\" at: \"1s\" params { key: \"set\" value: \"" + set + "\" } }");
  };
  EXPECT_GOLDEN("orders/unsupported",
                {{"remove_member in zab", Refused(With(kRemoved, "zab"))},
                 {"remove_member in swim", Refused(With(kRemoved, "swim"))},
                 {"remove_member without least_voters", Refused(With(kRemoved))},
                 {"change_parameter with a misspelt name", Refused(change("election_timeuot=1s"))},
                 {"change_parameter with a bad value", Refused(change("election_timeout=soon"))},
                 {"change_parameter without a value", Refused(change("election_timeout"))},
                 {"change_parameter without a parameter", Refused(change(""))}});
}

TEST(Orders, AScenarioWithCommandsSkipsProtocolsThatDoNotSupportThem) {
  const scenarios::LoadedScenario scenario =
      scenarios::ParseScenario(With(kRemoved, "raft", kLeastThree), {.name = "x", .file = "x", .folder = ""}).value();
  EXPECT_EQ(WhyNotPlayedBy(Catalog().at("raft"), scenario), "");
  EXPECT_THAT(WhyNotPlayedBy(Catalog().at("gossip"), scenario), HasSubstr("accepts no such command"));
}

// --- one link, one region with its clients, the current leader -----------------------------------

// Whether a message from `from` was delivered to `to`.
bool Heard(const sim::Report& report, const std::string& from, const std::string& to, std::string_view since) {
  const std::string arrow = to + " hears from " + from + ":";
  const std::string other = from + "->" + to + " ";
  return std::any_of(report.recording.begin(), report.recording.end(), [&](const std::string& line) {
    const std::size_t space = line.find(' ');
    const std::string_view time = std::string_view(line).substr(space + 1);
    return time.substr(0, since.size()) == since && (line.find(arrow) != line.npos || line.find(other) != line.npos);
  });
}

TEST(OneLink, LosesEverythingInOneDirection) {
  for (const std::string fault :
       {R"(faults { kind: "packet_loss" at: "2s" lasts: "8s" targets: "n2" params { key: "chance" value: "100%" })",
        R"(faults { kind: "partition" at: "2s" lasts: "8s" targets: "n2")"}) {
    const std::string text =
        With(fault + R"( params { key: "direction" value: "out" } params { key: "with" value: "n0" } })");
    const sim::Report report = Play(text);
    EXPECT_TRUE(Heard(report, "n2", "n0", "1.")) << "the link works before the fault";
    EXPECT_FALSE(Heard(report, "n2", "n0", "5."));
    EXPECT_TRUE(Heard(report, "n0", "n2", "5.") || Heard(report, "n1", "n2", "5."));
    EXPECT_FALSE(report.violation);
    ExpectReplays(text);
  }
}

TEST(OneLink, ItsOtherEndIsOneTarget) {
  const auto with = [](const std::string& place) {
    return Read(
        With(R"(faults { kind: "partition" at: "2s" targets: "n2" params { key: "with" value: ")" + place + "\" } }"));
  };
  EXPECT_EQ(with("zone:eu").status(), absl::OkStatus());
  EXPECT_GOLDEN("orders/link", [&](const std::string& place) { return harness::Refusal(with(place)); });
}

// Clients 0 and 2 are in eu, with n0 and n1.
TEST(OwnClients, ClientsOfAPartitionedRegionReachOnlyItsNodes) {
  const std::string text = With(
      R"(faults { kind: "partition" at: "2s" lasts: "8s" targets: "zone:eu" params { key: "own_clients" value: "true" } })");
  const sim::Report report = Play(text);
  const auto asked = [&](const std::string& client, const std::string& node) {
    return std::any_of(report.recording.begin(), report.recording.end(), [&](const std::string& line) {
      const std::string_view time = std::string_view(line).substr(line.find(' ') + 1);
      return time[0] >= '3' && time[1] == '.' && line.find(" " + client + "#") != line.npos &&
             line.find("->" + node + " ") != line.npos;
    });
  };
  for (const std::string client : {"c0", "c2"}) {
    EXPECT_TRUE(asked(client, "n0") || asked(client, "n1")) << client;
    for (const std::string node : {"n2", "n3", "n4"}) EXPECT_FALSE(asked(client, node)) << client << " " << node;
  }
  for (const std::string client : {"c1", "c3"}) {
    EXPECT_TRUE(asked(client, "n2") || asked(client, "n3") || asked(client, "n4")) << client;
    for (const std::string node : {"n0", "n1"}) EXPECT_FALSE(asked(client, node)) << client << " " << node;
  }
  EXPECT_GT(Effects(report, "partition"), 0u);
  ExpectReplays(text);
}

TEST(CurrentLeader, TheFaultMovesToEachNewLeader) {
  const auto crashed = [](const sim::Report& report) {
    std::set<std::string> nodes;
    for (const char* node : {"n0", "n1", "n2", "n3", "n4"}) {
      if (Lines(report, absl::StrCat(node, " crashes")) > 0) nodes.insert(node);
    }
    return nodes.size();
  };
  const auto crash = [](const std::string& whom) {
    return With(R"(faults { kind: "crash" at: "2s" lasts: "6s" targets: ")" + whom + "\" }");
  };
  const sim::Report once = Play(crash("leader"));
  const sim::Report again = Play(crash("current_leader"));
  EXPECT_EQ(crashed(once), 1u);
  EXPECT_GT(crashed(again), 1u);
  EXPECT_GT(Effects(again, "crash"), 5u);
  EXPECT_GT(Lines(again, "fault crash moves to"), 5u);
  ASSERT_EQ(again.windows.size(), 1u);
  EXPECT_EQ(again.windows[0].nodes.size(), crashed(again)) << "the window lists every node that crashed";
  for (std::uint64_t seed = 1; seed <= 5; ++seed) ExpectReplays(crash("current_leader"), seed);
  EXPECT_GOLDEN("orders/current_leader",
                {{"crash the current leader of gossip",
                  Refused(With(R"(faults { kind: "crash" at: "2s" targets: "current_leader" })", "gossip"))}});
}

// --- several victims -------------------------------------------------------------------------------

TEST(Targets, EachNeedsItsOwnField) {
  EXPECT_GOLDEN("orders/targets",
                {{"two nodes in one string",
                  Refused(With(R"(faults { kind: "partition" at: "5s" lasts: "5s" targets: "n2 n3" })"))}});
  const sim::Report report =
      Play(With(R"(faults { kind: "partition" at: "5s" lasts: "5s" targets: "n2" targets: "n3" })"));
  EXPECT_EQ(report.windows[0].nodes.size(), 2u);
}

}  // namespace
}  // namespace tools::orders_test
