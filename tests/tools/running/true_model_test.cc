// The model allows the true numbers: regional applications, kept connections, rollouts, wrong clocks and late faults.
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/json.h"
#include "tests/harness/workspace.h"

namespace true_model_test {
namespace {

using harness::NumbersOf;
using testing::AllOf;
using testing::ContainsRegex;
using testing::Each;
using testing::ElementsAre;
using testing::Gt;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::SizeIs;

constexpr std::int64_t kSecond = 1'000'000'000;

class TrueModel : public testing::Test, public harness::Workspace {
 protected:
  struct Line {
    double seconds = 0;
    std::string text;
  };
  // The lines of a run's recording that contain this text.
  [[nodiscard]] std::vector<Line> Recorded(const std::string& arguments, const std::string& text) const {
    Exits(0, "run " + arguments + " --recording events.txt");
    std::vector<Line> lines;
    for (const absl::string_view line : absl::StrSplit(Read("events.txt"), '\n')) {
      if (line.find(text) == absl::string_view::npos) continue;
      const absl::string_view time = line.substr(0, line.find('s')).substr(line.find(' '));
      lines.push_back({0, std::string(line)});
      EXPECT_TRUE(absl::SimpleAtod(time, &lines.back().seconds)) << line;
    }
    return lines;
  }
  // The nodes that announce this fact between two times.
  [[nodiscard]] std::set<std::string> Announcers(const std::string& arguments, const std::string& fact, double from,
                                                 double to) const {
    std::set<std::string> nodes;
    for (const Line& line : Recorded(arguments, " announces " + fact)) {
      const std::vector<std::string> words = absl::StrSplit(line.text, ' ', absl::SkipEmpty());
      if (from < line.seconds && line.seconds < to) nodes.insert(words.at(2));
    }
    return nodes;
  }
  [[nodiscard]] std::string Json(const std::string& arguments) const {
    return Exits(0, "run " + arguments + " --format json");
  }

  const std::string cut_region_ = Field("cut-region.txtpb");
  const std::string regional_ = cut_region_ + " --set traces.exporter.regional=true";
  const std::string silent_backend_ = Field("silent-backend.txtpb");
};

// --- regions ---

// The applications are n5 to n8, and every second one is in ap.
TEST_F(TrueModel, RegionalApplicationsExportWhileTheirRegionIsCutOff) {
  const std::string everywhere = " --set traces.generated.spans_per_second=20 --set traces.generated.every=";
  EXPECT_THAT(Announcers(regional_ + everywhere, "SpanConfirmed", 10, 20), ElementsAre("n5", "n6", "n7", "n8"));
  EXPECT_THAT(Announcers(cut_region_ + everywhere, "SpanConfirmed", 10, 20), Not(SizeIs(4)));
}

TEST_F(TrueModel, RegionalApplicationsUseTheFirstTierOfTheirRegion) {
  Write("s.txtpb", R"(
    cluster { protocol: "gossip" nodes: 2 regions { name: "eu" nodes: 1 } regions { name: "ap" nodes: 1 } }
    traces { generated { services: 4 spans_per_second: 20 } exporter { schedule_delay: "500ms" regional: true }
             tiers { name: "gateway" nodes: 3 } }
    faults { kind: "crash" at: "5s" lasts: "20s" targets: "tier:gateway/ap" })");
  EXPECT_THAT(Announcers("s.txtpb", "SpanConfirmed", 10, 20), ElementsAre("n5", "n7"));
  EXPECT_THAT(Exits(3, "run s.txtpb --set gateway.nodes=1 --set faults="), HasSubstr("each region needs a node"));
}

TEST_F(TrueModel, RegionalApplicationsNeedANodeInEachRegion) {
  EXPECT_THAT(Exits(3, "run " + regional_ + " --set cluster.regions= --set faults="), HasSubstr("has no regions"));
  EXPECT_THAT(Exits(3, "run " + regional_ + " --set 'cluster.regions[2].name=us'"), HasSubstr("\"us\" has no node"));
}

TEST_F(TrueModel, ARegionWithoutALivingNodeIsNoBugOfTheProtocol) {
  const harness::Result result =
      Faultline("run " + regional_ + " --protocol raft --set faults= --set run.duration=3s --set run.core=quorum " +
                "--set traces.exporter.give_up=never --seeds 1..20 --format json");
  EXPECT_THAT(result.out, Not(HasSubstr("\"verdict\":\"violated\"")));
  EXPECT_THAT(result.out, HasSubstr("a region may have no node left"));
}

TEST_F(TrueModel, ASwarmLeavesEachRegionANode) {
  for (const std::string more : {"", " --set swarm.tiers=true"})
    Exits(0, "fuzz " + regional_ + " --set cluster.protocol=raft --set faults= --explore --runs 30" + more);
}

TEST_F(TrueModel, ANoteNamesTheSettingThatHidesTheCostOfACutRegion) {
  EXPECT_THAT(Exits(0, "run " + cut_region_), HasSubstr("traces.exporter.regional"));
  EXPECT_THAT(Exits(0, "run " + regional_), Not(ContainsRegex("note .*(regional|own_clients): ")));
  const std::string without = cut_region_ + " --set 'faults[0].params='";
  EXPECT_THAT(Exits(0, "run " + without), HasSubstr("faults[0].params.own_clients"));
  EXPECT_THAT(Exits(0, "run " + without + " --set 'faults[0].targets=n4'"), Not(HasSubstr("own_clients")));
}

// --- kept connections ---

// The seconds from the start of a partition until a call succeeds were measured on Linux; see docs/reference/model.md.
TEST_F(TrueModel, ExportsResumeAfterAPartitionAsOnLinux) {
  struct Row {
    int partition;
    double http, grpc;
  };
  const std::string calls = " --set 'gateway.exporters[0].timeout=5s' --set traces.generated.every=200ms" +
                            std::string(" --set 'gateway.exporters[0].retry_on_failure.enabled=false'");
  for (const Row row : {Row{15, 15.1, 26.8}, Row{30, 30.0, 54.7}, Row{60, 60.1, 108.1}, Row{120, 120.1, 214.6},
                        Row{230, 230.2, 336.6}}) {
    for (const auto& [type, measured] : {std::pair("otlp_http", row.http), std::pair("otlp_grpc", row.grpc)}) {
      const std::string arguments = absl::StrCat(silent_backend_, calls, " --set 'gateway.exporters[0].type=", type,
                                                 "' --set 'faults[0].lasts=", row.partition,
                                                 "s' --set run.duration=", static_cast<int>(measured * 1.2) + 5, "s");
      std::vector<Line> stored = Recorded(arguments, "n0 announces SpanStored");
      std::erase_if(stored, [](const Line& line) { return line.seconds < 6; });
      ASSERT_THAT(stored, Not(IsEmpty())) << arguments;
      EXPECT_NEAR(stored.front().seconds - 5, measured, 0.15 * measured) << arguments;
    }
  }
}

TEST_F(TrueModel, ASilentConnectionOfGrpcOutlastsTheRetries) {
  const std::string lossless = "run " + silent_backend_ + " --set expect.max_dropped=0% --seeds 1..3";
  EXPECT_THAT(Exits(1, lossless), HasSubstr("gave_up"));
  Exits(0, lossless + " --set 'gateway.exporters[0].type=otlp_http'");
  Exits(0, lossless + " --set 'faults[0].lasts=2m' --set run.duration=125s");  // the run waits for the connection
}

TEST_F(TrueModel, ASeedFileKeepsTheEditionOfItsModel) {
  Exits(0, "run " + silent_backend_ + " --save new.seed");
  EXPECT_THAT(Exits(0, "replay new.seed"), HasSubstr("REPRODUCED"));
  EXPECT_THAT(Exits(0, "replay " + Field("silent-backend-0.4.0.seed")), HasSubstr("REPRODUCED"));
  Write("later.seed", absl::StrReplaceAll(Read("new.seed"), {{"model: 4", "model: 5"}}));
  EXPECT_THAT(Exits(3, "replay later.seed"), HasSubstr("newer than this program"));
}

// --- faults ---

TEST_F(TrueModel, ARollingRestartIsOneBlock) {
  Write("s.txtpb", R"(
    cluster { protocol: "raft" nodes: 3 } expect { max_dropped: "0%" }
    traces { generated { services: 2 every: "200ms" } tiers { name: "gateway" nodes: 4 } }
    faults { kind: "rolling_restart" at: "2s" lasts: "24s" })");
  EXPECT_THAT(NumbersOf(Json("s.txtpb --save s.seed"), "effects"), ElementsAre(3));
  EXPECT_THAT(Exits(0, "replay s.seed"), HasSubstr("REPRODUCED"));
  EXPECT_THAT(Announcers("s.txtpb --set 'faults[0].targets=tier:gateway'", "CollectorDrained", 1, 26), SizeIs(4));
}

TEST_F(TrueModel, BothFollowersCrashUnderEverySeed) {
  const std::string json = Json(Field("two-followers.txtpb") + " --set run.duration=8s --seeds 1..20");
  EXPECT_THAT(NumbersOf(json, "effects"), AllOf(Not(IsEmpty()), Each(testing::AnyOf(2, 40))));
}

TEST_F(TrueModel, AClockCanBeWrongByYears) {
  Write("s.txtpb", R"(
    cluster { protocol: "gossip" nodes: 3 } traces { generated { services: 3 every: "200ms" } } run { duration: "5s" }
    faults { kind: "clock_step" at: "1s" lasts: "2s" targets: "service-1" params { key: "by" value: "-30y" } })");
  EXPECT_THAT(NumbersOf(Json("s.txtpb --save s.seed"), "most_early_ns").at(0) / kSecond / 86'400,
              testing::AnyOf(30 * 365 - 1, 30 * 365));
  EXPECT_THAT(Exits(0, "replay s.seed"), HasSubstr("REPRODUCED"));
  EXPECT_THAT(NumbersOf(Json("s.txtpb --set faults= --set cluster.clock.offset=50y --seeds 1..5"), "emitted"),
              AllOf(Not(IsEmpty()), Each(Gt(0))));
  EXPECT_THAT(Exits(3, "run s.txtpb --set cluster.clock.offset=51y"), HasSubstr("want at most 50y"));
  EXPECT_THAT(Exits(3, "run s.txtpb --set cluster.clock.offset=21y"), HasSubstr("off by 51y"));
}

TEST_F(TrueModel, TheDefaultFaultPhaseGrowsToHoldALateFault) {
  Write("s.txtpb", R"(cluster { protocol: "raft" nodes: 3 } workload { clients: 1 think: "500ms" }
                      faults { kind: "crash" at: "2m" lasts: "10s" })");
  EXPECT_THAT(NumbersOf(Json("s.txtpb --save s.seed"), "storm_ns"), ElementsAre(130 * kSecond));
  EXPECT_THAT(Exits(0, "replay s.seed"), HasSubstr("REPRODUCED"));
  EXPECT_THAT(NumbersOf(Json("s.txtpb --set 'faults[0].at=25s'"), "storm_ns"), ElementsAre(35 * kSecond));
  EXPECT_THAT(NumbersOf(Json("s.txtpb --set 'faults[0].at=15s'"), "storm_ns"), ElementsAre(30 * kSecond));
  EXPECT_THAT(Exits(3, "run s.txtpb --set run.duration=1m"), HasSubstr("run.duration"));
}

// --- pipelines ---

TEST_F(TrueModel, AStoreMayBeTheOnlyDestination) {
  const std::string ingesters = Field("ingesters.txtpb") + " --set run.duration=5s --set expect.max_dropped=0%";
  EXPECT_THAT(Exits(0, "run " + ingesters), ContainsRegex("ingester: [1-9][0-9,]* stored, 0 sampled out, 0 lost"));
  const std::string json = Json(ingesters);
  EXPECT_THAT(NumbersOf(json, "stored"), Each(NumbersOf(json, "emitted").at(0)));
  Exits(0, "run " + ingesters + " --protocol raft --set expect.availability=99%");
  Exits(0, "view " + ingesters + " --output page.html");
}

TEST_F(TrueModel, JaegersExporterHasNoQueueUnlessItsOwnKeyAddsOne) {
  const std::string ask = " --rate 50 --ask outage --survives 20s --budget 0 --seeds 1..1";
  EXPECT_THAT(Exits(1, "size " + Field("collectors/jaeger.yaml") + ask), HasSubstr("NOT MET"));
  const auto write = [&](const std::string& exporter, const std::string& settings) {
    Write("c.yaml",
          absl::StrCat("receivers: {otlp: {protocols: {grpc: }}}\nexporters: {", exporter, ": {", settings,
                       "}}\nservice: {pipelines: {traces: {receivers: [otlp], exporters: [", exporter, "]}}}"));
  };
  write("jaeger_storage_exporter", "queue: {num_consumers: 10, queue_size: 900}, retry_on_failure: {enabled: true}");
  EXPECT_THAT(Exits(0, "size c.yaml" + ask), HasSubstr("no loss at 20s"));
  write("unheard_of", "");
  EXPECT_THAT(Exits(2, "size c.yaml" + ask), AllOf(HasSubstr("loss unknown"), Not(HasSubstr("no loss"))));
}

}  // namespace
}  // namespace true_model_test
