// Derived mutants: bugs that are generated from a protocol's types (core::Mutation). For each record type, one mutant
// does not write it. For each message type, one mutant sends it before the sync and one ignores it.
//
// These mutants test the scenarios and invariants. If a mutant survives, the scenarios are too mild, the invariants are
// too lenient, or the mutant is harmless. A harmless mutant must be listed with its reason, and must then survive.
//
// The hardest mutants send a message whose basis a crash then erases:
// * early RequestVote needs a stalled disk, a crash of the new leader and a second candidacy in the same term. Pre-vote
//   makes that very rare, so `unasked_candidacies` and `lost_collectors` turn it off.
// * early Prepare needs a duplicate of a leadership transfer to reach its target after a crash (`appointments`).
// * early HeartbeatReply needs a node that confirms a leader in its first term, loses that term in a crash, and votes
//   for another node (`first_terms`).
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <iostream>
#include <map>
#include <string>
#include <variant>
#include <vector>

#include "gtest/gtest.h"
#include "protocols/collector/collector.h"
#include "protocols/consensus/multi_paxos.h"
#include "protocols/consensus/raft.h"
#include "protocols/consensus/zab.h"
#include "protocols/core/text.h"
#include "protocols/dissemination/async_replication.h"
#include "protocols/dissemination/causal_broadcast.h"
#include "protocols/dissemination/gossip.h"
#include "protocols/dissemination/virtual_synchrony.h"
#include "protocols/machines/key_value.h"
#include "protocols/machines/span_store.h"
#include "tests/harness/in_child.h"
#include "tests/paths.h"
#include "tools/conformance/run.h"
#include "tools/running/experiment.h"

RUN_OF_PROGRAM(async_replication::Node);
RUN_OF_PROGRAM(causal_broadcast::Node);
RUN_OF_PROGRAM(gossip::Node);
RUN_OF_PROGRAM(multi_paxos::Node);
RUN_OF_PROGRAM(raft::Node);
RUN_OF_PROGRAM(virtual_synchrony::Node);
RUN_OF_PROGRAM(zab::Node);
extern template const collector::CollectorType& collector::TypeOver<raft::NodeOf<machines::SpanStore>>();

namespace {

constexpr std::uint32_t kMostRuns = 1500;     // the limit for killing a mutant
constexpr std::uint32_t kSurvivedRuns = 120;  // a harmless mutant must survive this many

// Why a mutant is harmless. `changes_nothing`: its runs are identical to those of the original.
struct Excuse {
  std::string reason;
  bool changes_nothing = false;
};

// Keyed by the mutant's name, or by family and name if the reason holds only for that family.
const std::map<std::string, Excuse> kHarmless = {
    {"nothing", {"no bug is planted, and the scenarios pass", true}},
    // Messages that never wait for a sync.
    {"early Append", {"never waits for a sync: a leader may replicate entries that are not yet on its own disk", true}},
    {"early Accept", {"never waits for a sync: a leader may propose values that are not yet on its own disk", true}},
    {"early Heartbeat", {"never waits for a sync: the leader's term or ballot was on disk before its election", true}},
    {"early Ping", {"never waits for a sync: it only shows that the sender is alive", true}},
    {"early Pong", {"never waits for a sync: it reports receipt, not durability", true}},
    {"early Export", {"an application writes no records, so its exports never wait for a sync", true}},
    {"early Call", {"an application writes no records, so its calls never wait for a sync", true}},
    {"early TraceQuery", {"an application writes no records, so its queries never wait for a sync", true}},
    {"zab early Propose", {"only retransmissions wait for a sync; the leader counts its own copy after LOGGED"}},
    // Messages that promise nothing.
    {"early Propose", {"forwards a client's request and promises nothing"}},
    {"early Forward", {"forwards a client's request and promises nothing"}},
    {"early Refused", {"promises nothing: the client is told that the outcome is unknown"}},
    {"early Suspect", {"a request, which promises nothing"}},
    {"early CatchUp", {"a request, which promises nothing"}},
    {"early ReadIndex", {"a request, which promises nothing"}},
    {"early Sync", {"a request, which promises nothing"}},
    {"early SuspectReply", {"promises nothing, and a majority has on disk the slots that it reports as chosen"}},
    {"early Nack", {"only names a ballot to exceed, and any node may exceed any ballot"}},
    {"early TimeoutNow",
     {"a node may campaign at any time, and the term was on the leader's disk before it was elected"}},
    {"early TakeOver", {"a node may campaign at any time, and the ballot was on the leader's disk before it led"}},
    {"early Notification", {"the election is only a hint: ACKEPOCH reports the history again, after the sync"}},
    {"early Closed", {"closes a connection, which only causes another election"}},
    {"early FollowerInfo",
     {"a crash may undo its connection id, but all other messages with that id wait for the sync, so the next id "
      "works"}},
    {"early LeaderInfo",
     {"a crash may undo the proposed epoch, but then no message that relies on the promises has been sent"}},
    {"early Diff",
     {"based on entries that were on the leader's disk when LEADERINFO was sent, or were broadcast since"}},
    {"early Trunc",
     {"removes only entries outside the leader's history, which has all committed entries and was on disk before "
      "LEADERINFO"}},
    {"early NewLeader",
     {"a follower acknowledges the epoch only when it is on disk, and the leader counts itself only after LOGGED"}},
    {"collector early HeartbeatReply", {"only reads rely on this confirmation, and a span store has no reads"}},
    // Messages about data that is already durable on other nodes.
    {"early InstallSnapshot",
     {"a snapshot holds only committed entries, which a majority has on disk with or without the sender"}},
    {"early Snap", {"a snapshot holds only committed entries, which a quorum has on disk with or without the sender"}},
    {"early Learn", {"a majority has the chosen values on disk, with or without the sender"}},
    {"early UpToDate", {"a quorum has the committed transactions on disk, with or without the leader"}},
    {"early Commit", {"a quorum has the committed transactions on disk, with or without the leader"}},
    {"early Inform",
     {"observers get only committed transactions, which a quorum has on disk with or without the leader"}},
    {"early ReadIndexReply",
     {"other nodes have confirmed the leadership, and the requester waits until it has applied the index"}},
    {"early Synced",
     {"other nodes have confirmed the leadership, and the requester waits until it has applied the index"}},
    {"early TraceAnswer", {"an answer holds only committed spans, which a majority has on disk"}},
    {"early SnapshotDue",
     {"a checkpoint follows the records that it summarises, so it cannot survive a crash without them"}},
    // Mutants that only cost time or space.
    {"ignore SnapshotDue", {"costs space: no snapshot is taken, and logs keep all entries"}},
    {"raft ignore Refused", {"costs time: the next term, or the client's own timeout, has the same effect"}},
    {"multi_paxos ignore Refused", {"costs time: the next ballot, or the client's own timeout, has the same effect"}},
    {"collector ignore Refused", {"costs time: the next term, or the exporter's own timeout, has the same effect"}},
    {"zab ignore Refused",
     {"costs time: a leader refuses when its epoch is exhausted, and soon closes all connections"}},
    {"ignore TakeOver",
     {"costs time: the leader continues if its successor does not lead soon, or the followers time out"}},
    {"ignore Closed", {"costs time: a closed connection falls silent and times out"}},
    // Protocols without consensus, where the same information also arrives by another path.
    {"early Probe", {"a request, which promises nothing: Syn reports the known updates"}},
    {"gossip forget Checkpoint", {"costs space: the journal holds the same state in more records"}},
    {"gossip forget Known", {"versions on disk supersede these updates, and peers report their names again"}},
    {"gossip ignore Ack2", {"costs time: updates that were not pushed are pulled later"}},
    {"gossip ignore Rumour", {"costs time: anti-entropy delivers the updates later"}},
    {"causal_broadcast forget Checkpoint", {"costs space: the journal holds the same state in more records"}},
    {"causal_broadcast forget Stable", {"costs space: stable updates are retained again"}},
    {"causal_broadcast ignore Data", {"costs time: missing updates are requested"}},
    {"causal_broadcast ignore Delivered", {"costs space and time: Ask and Missing also report progress"}},
    {"async_replication forget Checkpoint", {"costs space: the journal holds the same state in more records"}},
    {"async_replication forget Known",
     {"versions on disk supersede these updates, and peers report their names again"}},
    {"async_replication ignore Ack2", {"costs time: updates that were not pushed are pulled later"}},
    {"async_replication ignore Batch", {"costs time: repair delivers the updates later"}},
    {"virtual_synchrony forget Stable", {"costs space: stable updates are retained again"}},
    {"virtual_synchrony forget Checkpoint", {"costs space: the journal holds the same state in more records"}},
    {"virtual_synchrony early Join", {"says only that the sender is alive and outside a view"}},
    {"virtual_synchrony early Flush",
     {"the proposal waits for the promise's sync, so a ballot that is reused after a crash had no proposal yet"}},
    {"virtual_synchrony early Propose", {"the state that it depends on has been on disk since its Flush was sent"}},
    {"virtual_synchrony early Refused",
     {"promises nothing: at worst the coordinator picks a higher ballot than necessary"}},
    {"virtual_synchrony early Install", {"a majority has the decided view on disk"}},
    {"virtual_synchrony early Fetch", {"a request, which promises nothing"}},
    {"virtual_synchrony early State", {"the initial state of a view is already decided"}},
    {"virtual_synchrony ignore Multicast", {"costs time: missing updates are requested"}},
    {"virtual_synchrony ignore Delivered", {"costs space and time: Ask and Missing also report progress"}},
    {"forget QueuesEmptied", {"costs space: the journal keeps requests that have left their queues"}},
    {"early DecisionsLogged", {"reports committed decisions, which a majority has on disk"}},
    {"early TierMessage",
     {"only a shard handover must wait for a sync, in case of a crash; a crash loses a sampler's decisions anyway"}},
    // Messages that collectors never send.
    {"collector early TimeoutNow", {"never sent: no operator transfers the collectors' leadership", true}},
    {"collector ignore TimeoutNow", {"never sent: no operator transfers the collectors' leadership", true}},
    {"collector early ReadIndex", {"never sent: collectors serve no reads", true}},
    {"collector ignore ReadIndex", {"never sent: collectors serve no reads", true}},
    {"collector early ReadIndexReply", {"never sent: collectors serve no reads", true}},
    {"collector ignore ReadIndexReply", {"never sent: collectors serve no reads", true}},
    {"collector early ExportRefused", {"never sent: these collectors are not configured to refuse exports", true}},
    {"collector ignore ExportRefused", {"never sent: these collectors are not configured to refuse exports", true}},
};

// A protocol to mutate, and the scenarios that its mutants run in.
struct Family {
  std::string name;
  std::string protocol;
  std::vector<std::string> scenarios;  // files in the protocol's folder here, or in this one
};

const Family kRaft{"raft",
                   "raft",
                   {"elections", "divided_logs", "unasked_candidacies", "patient_clients", "patient_readers",
                    "left_behind", "transferred_leases", "first_terms"}};
const Family kMultiPaxos{"multi_paxos",
                         "multi_paxos",
                         {"elections", "many_candidates", "lost_candidacies", "patient_clients", "patient_readers",
                          "left_behind", "memberships", "appointments", "first_terms"}};
const Family kZab{"zab",
                  "zab",
                  {"reigns_cut_short", "short_elections", "broken_snapshots", "patient_clients", "patient_readers",
                   "slow_observers", "tiny_epochs", "left_behind"}};
const Family kCollector{
    "collector", "raft", {"collectors", "lost_collectors", "patient_exporters", "left_behind_collectors"}};
const Family kTiers{"tiers", "raft", {"assemblers", "ring_rebalance"}};
const Family kReaders{"readers", "raft", {"queried_collectors"}};
const Family kGossip{"gossip", "gossip", {"small_batches", "digests_first", "lost_writers", "standing_clocks"}};
const Family kCausalBroadcast{
    "causal_broadcast", "causal_broadcast", {"small_batches", "lost_writers", "standing_clocks"}};
const Family kAsyncReplication{
    "async_replication", "async_replication", {"small_batches", "digests_first", "lost_writers", "standing_clocks"}};

const Family kVirtualSynchrony{"virtual_synchrony", "virtual_synchrony", {"put_out", "small_batches", "lost_writers"}};

struct Mutant {
  std::string name;
  core::Mutation mutation;
  Family family;
};

// By default GoogleTest prints the bytes, which include addresses and would change the test names in every run.
void PrintTo(const Mutant& mutant, std::ostream* out) { *out << mutant.family.name << " " << mutant.name; }

// Null if the mutant is not listed as harmless, and so must be killed.
const Excuse* ExcuseFor(const Mutant& mutant) {
  for (const std::string& name : {mutant.family.name + " " + mutant.name, mutant.name}) {
    const auto excuse = kHarmless.find(name);
    if (excuse != kHarmless.end()) return &excuse->second;
  }
  return nullptr;
}

void AddMutants(const core::NodeType& type, const Family& family, std::vector<Mutant>& mutants) {
  const auto add = [&](const std::string& name, core::Mutation mutation) {
    mutants.push_back({name, mutation, family});
  };
  const std::vector<std::string> records(type.record_names.begin(), type.record_names.end());
  const std::vector<std::string> messages(type.message_names.begin(), type.message_names.end());
  add("nothing", {});
  for (int i = 0; i < static_cast<int>(records.size()); ++i) add("forget " + records[i], {.forget_record = i});
  for (int i = 0; i < static_cast<int>(messages.size()); ++i) add("early " + messages[i], {.early_message = i});
  for (int i = 0; i < static_cast<int>(messages.size()); ++i) add("ignore " + messages[i], {.ignore_message = i});
}

std::vector<Mutant> AllMutants() {
  std::vector<Mutant> mutants;
  AddMutants(sim::TypeOfNode<raft::Node>(), kRaft, mutants);
  AddMutants(sim::TypeOfNode<multi_paxos::Node>(), kMultiPaxos, mutants);
  AddMutants(sim::TypeOfNode<zab::Node>(), kZab, mutants);
  AddMutants(sim::TypeOfNode<gossip::Node>(), kGossip, mutants);
  AddMutants(sim::TypeOfNode<causal_broadcast::Node>(), kCausalBroadcast, mutants);
  AddMutants(sim::TypeOfNode<async_replication::Node>(), kAsyncReplication, mutants);
  AddMutants(sim::TypeOfNode<virtual_synchrony::Node>(), kVirtualSynchrony, mutants);
  AddMutants(collector::TypeOver<raft::NodeOf<machines::SpanStore>>(), kCollector, mutants);
  for (Mutant& mutant : mutants) {
    if (mutant.name.find(" Tier") != std::string::npos || mutant.name.ends_with("DecisionsLogged") ||
        mutant.name.ends_with("QueuesEmptied"))
      mutant.family = kTiers;
    if (mutant.name.ends_with("TraceQuery") || mutant.name.ends_with("TraceAnswer")) mutant.family = kReaders;
  }
  return mutants;
}

// Looks for the scenario in the protocol's folder, then in this folder, then among the shipped scenarios. The family's
// protocol overrides the scenario's.
tools::Experiment Load(const Family& family, const std::string& scenario) {
  const std::filesystem::path here = std::filesystem::path(FAULTLINE_SOURCE_DIR) / "tests/mutants";
  const std::filesystem::path own = here / family.protocol / (scenario + ".txtpb");
  const std::string file = exists(own) ? own : here / "scenarios" / (scenario + ".txtpb");
  const std::vector<std::string> sets{"cluster.protocol=" + family.protocol};
  return tools::Prepare(scenarios::LoadScenario(std::filesystem::exists(file) ? file : scenario, sets).value(), "")
      .value();
}

sim::Report RunMutant(const tools::Experiment& experiment, std::uint64_t seed, const core::Mutation& mutation) {
  const auto& run = experiment.traffic ? experiment.protocol->collect : experiment.protocol->run;
  return run({&experiment.scenario.plan, experiment.traffic, {.seed = seed, .mutation = mutation}}).value();
}

// The result of a hunt. The runs take place in a child process, because a failed CHECK ends the process.
struct Hunt {
  std::uint32_t runs = 0;  // including the last one
  bool ended = false;      // false if a CHECK failed
  char monitor[64] = {};   // the violated invariant, or empty
};

// Runs all scenarios with seed 1, then with seed 2, and so on.
void MakeRuns(const Mutant& mutant, const std::vector<tools::Experiment>& experiments, std::uint32_t most, Hunt& hunt) {
  while (hunt.runs < most && hunt.monitor[0] == '\0') {
    const tools::Experiment& experiment = experiments[hunt.runs % experiments.size()];
    const std::uint64_t seed = 1 + hunt.runs / experiments.size();
    ++hunt.runs;
    const sim::Report report = RunMutant(experiment, seed, mutant.mutation);
    if (report.violation) {
      std::snprintf(hunt.monitor, sizeof(hunt.monitor), "%s", report.violation->monitor.c_str());
    }
  }
  hunt.ended = true;
}

Hunt HuntDown(const Mutant& mutant, const std::vector<tools::Experiment>& experiments, std::uint32_t most) {
  return harness::InChild<Hunt>([&](Hunt& hunt) { MakeRuns(mutant, experiments, most, hunt); }).notes;
}

class DerivedMutant : public testing::TestWithParam<Mutant> {};

// One row of the table of results.
std::string Row(const Mutant& mutant, const Hunt& hunt, const std::string& killer, const Excuse* excuse) {
  const std::vector<std::string>& scenarios = mutant.family.scenarios;
  const std::string& last = scenarios[(hunt.runs - 1) % scenarios.size()];
  return "| " + mutant.family.name + " | " + mutant.name + " | " +
         (killer.empty() ? "nobody | |" : killer + " | " + last + " |") + " " + std::to_string(hunt.runs) + " | " +
         (excuse != nullptr ? excuse->reason + " |" : "|");
}

TEST_P(DerivedMutant, IsKilledUnlessListedAsHarmless) {
  const Mutant& mutant = GetParam();
  std::vector<tools::Experiment> experiments;
  for (const std::string& scenario : mutant.family.scenarios) experiments.push_back(Load(mutant.family, scenario));
  const Excuse* excuse = ExcuseFor(mutant);
  const Hunt hunt = HuntDown(mutant, experiments, excuse != nullptr ? kSurvivedRuns : kMostRuns);
  const std::string killer = hunt.ended ? hunt.monitor : "CHECK";
  std::cout << Row(mutant, hunt, killer, excuse) << "\n";
  EXPECT_EQ(killer.empty(), excuse != nullptr) << "a mutant must survive if and only if kHarmless lists it";
  if (excuse == nullptr || !excuse->changes_nothing) return;
  for (const tools::Experiment& experiment : experiments) {
    EXPECT_EQ(RunMutant(experiment, 1, mutant.mutation).digest, RunMutant(experiment, 1, {}).digest);
  }
}

INSTANTIATE_TEST_SUITE_P(All, DerivedMutant, testing::ValuesIn(AllMutants()), [](const auto& info) {
  std::string name = info.param.family.name + "_" + info.param.name;
  std::replace(name.begin(), name.end(), ' ', '_');
  return name;
});

// An entry for a mutant that no longer exists would mislead the reader.
TEST(DerivedMutants, EveryHarmlessEntryNamesAnExistingMutant) {
  const std::vector<Mutant> mutants = AllMutants();
  for (const auto& [name, excuse] : kHarmless) {
    const auto is_its = [&excuse = excuse](const Mutant& mutant) { return ExcuseFor(mutant) == &excuse; };
    EXPECT_TRUE(std::any_of(mutants.begin(), mutants.end(), is_its)) << name;
  }
}

}  // namespace
