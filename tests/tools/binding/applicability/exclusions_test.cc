// The invariants that judge a run, and the reasons that its report gives for the others.
#include "tools/binding/applicability/exclusions.h"

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "gmock/gmock.h"
#include "rapidcheck/gtest.h"
#include "scenarios/format/file.h"
#include "tests/paths.h"
#include "tools/running/experiment.h"

namespace tools::exclusions_test {
namespace {

using Names = std::set<std::string>;
using testing::HasSubstr;
using testing::IsSupersetOf;

constexpr const char* kCluster = R"(
  cluster { protocol: "raft" nodes: 3 network { latency: "1ms..2ms" fifo: true } disk { sync_latency: "1ms" } }
  run { duration: "4s" }
)";
constexpr const char* kClients = R"(workload { clients: 2 think: "10ms..20ms" timeout: "3s" })";
constexpr const char* kTraces = R"(
  traces { generated { services: 2 every: "50ms" } exporter { schedule_delay: "50ms" initial_backoff: "100ms" } }
)";

sim::Report RunOf(const std::string& blocks, const std::vector<std::string>& sets = {}, std::uint64_t seed = 1) {
  auto scenario = scenarios::ParseScenario(kCluster + blocks, {.name = "x", .file = "x", .folder = ""}, sets);
  return Run(Prepare(std::move(scenario).value(), "").value(), {.seed = seed}).value();
}

Names BrokenSettings(const sim::Report& report) {
  Names names;
  for (const auto& [invariant, broken] : report.not_judged) {
    if (broken != nullptr && broken->of == sim::Assumption::Of::kSetting) names.emplace(broken->name);
  }
  return names;
}

// The invariants that made a check under some seed. A member lags at the moment of a look only by chance.
Names JudgesOf(const std::string& blocks, const std::vector<std::string>& sets) {
  Names names;
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    const sim::Report report = RunOf(blocks, sets, seed);
    EXPECT_EQ(report.violation.value_or(sim::Violation{}).explanation, "");
    for (const sim::MonitorReport& monitor : report.monitors) {
      if (monitor.judged > 0) names.insert(monitor.name);
    }
  }
  return names;
}

struct Breach {
  Names broken;  // more than one only if a stricter assumption of the same kind must break too
  std::vector<std::string> sets;
  std::string blocks = kClients;
};

std::vector<Breach> Breaches() {
  const std::string change =
      R"(faults { kind: "change_parameter" at: "1s" lasts: "1s" params { key: "set" value: "max_batch=8" } })";
  const std::string leases = "cluster.config.reads=lease";
  return {
      {{"steady_config"}, {}, kClients + change},
      {{"no_obstacle"}, {"cluster.config.election_timeout=150ms..160ms"}},
      {{"synced_disks"}, {"cluster.disk.no_sync=true"}},
      {{"protected_disks"}, {"cluster.disk.budget=unrestricted"}},
      {{"drift_within_lease"}, {leases, "cluster.clock.drift=1%"}},
      {{"lossless_members"}, {"cluster.network.loss=2%"}},
      {{"lossless_members", "light_loss"}, {"cluster.network.loss=3%", "cluster.clients.loss=0%"}},
      {{"lossless_members", "light_loss", "bounded_loss"},
       {"cluster.network.loss=80%", "cluster.clients.loss=0%", "run.settle=1s"}},
      {{"short_queues"}, {"cluster.network.bandwidth=35kB/s", "cluster.clients.bandwidth=1GB/s"}},
      {{"longest_answer_in_time"}, {"cluster.disk.sync_latency=bimodal 1ms..2ms slow 1% 20ms..30ms"}},
      {{"longest_answer_in_time", "usual_answer_in_time"}, {"cluster.network.latency=15ms"}},
      {{"longest_answer_in_time", "usual_answer_in_time", "usual_answer_within_twice"},
       {"cluster.network.latency=30ms"}},
      {{"sync_within_silence"},
       {"cluster.protocol=virtual_synchrony", "cluster.disk.sync_latency=bimodal 1ms..2ms slow 0.1% 400ms..500ms",
        "workload.timeout=10s"}},
      {{"no_orders"}, {"workload.transfers=1%"}},
      {{"light_loss_of_callers", "perfect_links_of_callers"}, {"cluster.clients.loss=3%"}},
      {{"short_queues_of_callers", "perfect_links_of_callers"}, {"cluster.clients.bandwidth=10kB/s"}},
      {{"room_for_callers"}, {"cluster.config.sessions=1"}},
      {{"answer_before_timeout"}, {"workload.timeout=100ms"}},
      {{"answer_before_timeout", "patient_callers"}, {"workload.timeout=20ms"}},
      {{"callers_move_on"}, {"workload.sticky=true"}},
      {{"not_left_out"}, {"expect.without=log-matching"}},
  };
}

TEST(Exclusions, NameTheAssumptionsThatARunBreaks) {
  EXPECT_THAT(BrokenSettings(RunOf(kClients)), testing::IsEmpty());
  EXPECT_THAT(BrokenSettings(RunOf(kTraces)), testing::IsEmpty());
  for (const auto& [broken, sets, blocks] : Breaches())
    EXPECT_EQ(BrokenSettings(RunOf(blocks, sets)), broken) << absl::StrJoin(sets, " ");
}

// No shipped protocol lacks a recovery timeout, no scenario may state such a drift, and messages-per-request applies
// without kOnceInOrder. The others are of the kind of run.
TEST(Exclusions, NameThoseThatNoBriefReportShows) {
  sim::Plan plan;
  plan.nodes = 3;
  plan.needs.answer = plan.needs.heartbeat = std::chrono::seconds(1);
  plan.needs.keeps_leader = plan.needs.is_prompt = true;
  plan.needs.catch_up_batch = 1;
  const auto breaks = [&](const sim::Assumption& assumption) {
    return std::ranges::count(ExclusionsOf(plan, {}), &assumption, &sim::Exclusion::broken) > 0;
  };
  EXPECT_TRUE(breaks(sim::kKnownRecoveryTimeout));
  EXPECT_TRUE(breaks(sim::kCallers));
  for (const sim::Assumption* met : {&sim::kOnceInOrder, &sim::kSmallDrift, &sim::kNoTiers, &sim::kDirectCallers})
    EXPECT_FALSE(breaks(*met));
  plan.patience = std::chrono::seconds(1);
  plan.peer.duplicate = {1};
  plan.workload.clients = 1;
  plan.tiers.emplace_back();
  plan.clock.max_drift_ppb = sim::Ratio::kBillion / 10 + 1;
  EXPECT_FALSE(breaks(sim::kKnownRecoveryTimeout));
  EXPECT_FALSE(breaks(sim::kCallers));
  for (const sim::Assumption* broken : {&sim::kOnceInOrder, &sim::kSmallDrift, &sim::kNoTiers, &sim::kDirectCallers})
    EXPECT_TRUE(breaks(*broken));
}

TEST(Exclusions, EachAssumptionHasATestAndAReason) {
  Names tested{"known_recovery_timeout", "callers", "once_in_order", "small_drift", "no_tiers", "direct_callers"};
  for (const Breach& breach : Breaches()) tested.insert(breach.broken.begin(), breach.broken.end());
  for (const Guarantee& guarantee : Guarantees()) {
    for (const sim::Assumption* assumption : guarantee.assumes) {
      EXPECT_THAT(tested, testing::Contains(assumption->name));
      EXPECT_TRUE(assumption->why.ends_with('.')) << assumption->name;
    }
  }
}

TEST(Exclusions, AnInvariantThatIsRequiredSaysWhatItNeeds) {
  const auto explanation = [](const std::string& name, const std::string& set) {
    const sim::Report report = RunOf(kClients, {"expect.holds=" + name, set});
    return std::ranges::find(report.monitors, name, &sim::MonitorReport::name)->explanation;
  };
  EXPECT_EQ(explanation("stable-leader", "cluster.network.loss=1%"),
            "not applicable: it needs links between members without cluster.network.loss, loss_burst, corrupt or a "
            "queue that drops");
  EXPECT_THAT(explanation("member-catches-up", "cluster.network.bandwidth=20kB/s"),
              HasSubstr("not applicable: it needs a cluster.network.bandwidth so far above the load"));
  EXPECT_EQ(explanation("leader-kept", "cluster.config.pre_vote=off"),
            "not applicable: it needs a protocol that promises it with these parameters");
}

TEST(Guarantees, JudgeCollectorsAsTheyDoClients) {
  const std::string partition = R"(faults { kind: "partition" at: "1s" lasts: "1s" targets: "minority" })";
  for (const std::string& load : {std::string(kClients), std::string(kTraces)}) {
    for (const char* setting :
         {"cluster.nodes=3", "cluster.nodes=70", "cluster.network.loss=2%", "cluster.network.bandwidth=1GB/s"}) {
      EXPECT_THAT(JudgesOf(load + partition, {setting}),
                  IsSupersetOf({"member-catches-up", "member-serves", "no-hanging-request"}))
          << setting << load;
      EXPECT_THAT(JudgesOf(load + partition, {setting, "cluster.protocol=gossip"}),
                  IsSupersetOf({"member-learns", "bounded-repeats", "minority-serves"}))
          << setting << load;
    }
    EXPECT_THAT(JudgesOf(load, {}), IsSupersetOf({"leader-under-load", "served-share", "messages-per-request"}))
        << load;
    EXPECT_THAT(JudgesOf(load, {"cluster.network.bandwidth=1GB/s"}),
                IsSupersetOf({"leader-under-load", "stable-leader"}))
        << load;
  }
}

// An invariant that is in neither list must lack a fact of the node's type, or a promise of the protocol.
RC_GTEST_PROP(Exclusions, EachInvariantIsInTheReportOrHasAReason, ()) {
  const auto protocol = *rc::gen::element<std::string>("raft", "multi_paxos", "zab", "gossip", "causal_broadcast",
                                                       "virtual_synchrony", "async_replication");
  const auto swarm = *rc::gen::element<std::string>("swarm", "tier_swarm");
  const auto seed = *rc::gen::resize(rc::kNominalSize, rc::gen::arbitrary<std::uint32_t>());
  const std::vector<std::string> sets{"cluster.protocol=" + protocol, "run.max_events=2000"};
  Experiment drawn = ForSeed(Prepare(scenarios::LoadScenario(swarm, sets).value(), "").value(), seed).value();
  const sim::Report report = tools::Run(drawn, {.seed = seed}).value();
  RC_PRE(!report.violation);
  std::vector<std::string>& absent = drawn.scenario.plan.holds;
  for (const invariants::Invariant& invariant : invariants::Catalogue()) {
    const bool is_listed = std::ranges::count(report.monitors, invariant.name, &sim::MonitorReport::name) > 0;
    const bool has_reason = std::ranges::count(report.not_judged, invariant.name, &sim::NotJudged::invariant) > 0;
    RC_ASSERT(!is_listed || !has_reason);
    if (!is_listed && !has_reason && invariant.name != "no-crash") absent.emplace_back(invariant.name);
  }
  const sim::Report demanded = tools::Run(drawn, {.seed = seed}).value();
  for (const std::string& name : absent) {
    const auto monitor = std::ranges::find(demanded.monitors, name, &sim::MonitorReport::name);
    RC_ASSERT(monitor != demanded.monitors.end());
    const std::string why = name + ": " + monitor->explanation;
    RC_ASSERT(why.starts_with(name + ": not applicable: "));
    RC_ASSERT(why.find("it needs") == std::string::npos ||
              why.find("a protocol that promises it") != std::string::npos);
  }
}

std::string TablesOfManual() {
  std::string rules = "| invariant | assumptions |\n| --- | --- |\n";
  std::map<std::string_view, const sim::Assumption*> all;
  for (const Guarantee& guarantee : Guarantees()) {
    for (const sim::Assumption* assumption : guarantee.assumes) all[assumption->name] = assumption;
  }
  for (const invariants::Invariant& invariant : invariants::Catalogue()) {
    std::vector<std::string> names;
    for (const sim::Assumption* assumption : AssumptionsOf(invariant)) names.emplace_back(assumption->name);
    if (!names.empty() && invariant.shipped)
      absl::StrAppend(&rules, "| `", std::string(invariant.name), "` | `", absl::StrJoin(names, "`, `"), "` |\n");
  }
  std::string text = "\n| assumption | the run needs | why |\n| --- | --- | --- |\n";
  for (const auto& [name, assumption] : all)
    text += "| `" + std::string(name) + "` | " + std::string(assumption->need) + " | " + std::string(assumption->why) +
            " |\n";
  return text + "\n" + rules + "\n";
}

// FAULTLINE_REWRITE_GOLDEN=1 writes them.
TEST(Guarantees, AreInTheManual) {
  const std::string path = FAULTLINE_SOURCE_DIR "/docs/development/liveness.md",
                    marker = "<!-- table:assumptions -->\n";
  std::string page = scenarios::ReadFile(path, std::size_t{1} << 20).value();
  const std::size_t begin = page.find(marker) + marker.size(), end = page.find("<!-- end -->", begin);
  ASSERT_NE(end, std::string::npos);
  if (std::getenv("FAULTLINE_REWRITE_GOLDEN") != nullptr) {
    ASSERT_TRUE(scenarios::WriteFile(path, page.replace(begin, end - begin, TablesOfManual())).ok());
  } else {
    EXPECT_EQ(page.substr(begin, end - begin), TablesOfManual());
  }
}

}  // namespace
}  // namespace tools::exclusions_test
