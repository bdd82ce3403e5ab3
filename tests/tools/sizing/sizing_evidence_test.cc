// The evidence for "met", and its limits: growing queues, margins, budgets and known defects.
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <random>
#include <string>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/workspace.h"
#include "tools/sizing/backlog.h"

namespace sizing_evidence_test {
namespace {

using namespace std::chrono_literals;
using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

// The first number of this name after `from`, in JSON.
std::string NumberAfter(const std::string& from, const std::string& name, const std::string& json) {
  const std::size_t begin = json.find_first_of("0123456789", json.find("\"" + name + "\"", json.find(from)));
  EXPECT_NE(begin, std::string::npos) << from << " " << name << " is not in\n" << json;
  return begin == std::string::npos ? "0" : json.substr(begin, json.find_first_not_of("0123456789", begin) - begin);
}

class SizingEvidence : public testing::Test, public harness::Workspace {
 protected:
  std::string Size(int code, const std::string& file, const std::string& options) const {
    return Exits(code, "size " + Field("collectors/" + file) + " --ask steady --seed 1 " + options);
  }
};

std::uint64_t GrowthOf(std::uint64_t spans_per_second, std::uint64_t busy_workers) {
  tools::sizing::Backlog backlog(0s, 60s, 2);
  for (std::uint64_t second = 0; second < 60; ++second)
    backlog.Set(std::chrono::seconds(second), 40 + second * spans_per_second + second % 5 * 10, busy_workers);
  return backlog.TrendUntil(60s).growth;
}

TEST(Backlog, GrowsOnlyIfItRisesWhileAllWorkersAreBusy) {
  EXPECT_NEAR(static_cast<double>(GrowthOf(5, 2)), 300, 1);
  EXPECT_EQ(GrowthOf(0, 2), 0U);
  EXPECT_EQ(GrowthOf(5, 1), 0U);
}

TEST_F(SizingEvidence, ABackendOnTheInternetIsFar) {
  EXPECT_THAT(Size(1, "far-backend.yaml", "--rate 2000 --lossless steady --budget 0"), HasSubstr("answers after 50ms"));
  EXPECT_THAT(Size(0, "zipkin.yaml", "--rate 20"), HasSubstr("inside the cluster"));
}

TEST_F(SizingEvidence, AQueueThatGrowsIsNotSteady) {
  EXPECT_THAT(Size(1, "far-backend.yaml", "--rate 820 --lossless steady --set cluster.exports.latency=25ms --budget 0"),
              AllOf(HasSubstr("the queue of exporters.otlp at far-backend grows"), Not(HasSubstr("links take"))));
  EXPECT_THAT(Size(1, "far-backend.yaml", "--rate 43 --backend-latency 1s --lossless steady"),
              AllOf(HasSubstr("no loss yet"), HasSubstr("grows by"), HasSubstr("num_consumers: 40")));
  Size(0, "far-backend.yaml", "--rate 36 --backend-latency 1s --lossless steady --budget 0");
}

TEST_F(SizingEvidence, ASamplerThatWillBlockIsNotSteady) {
  Write("s.txtpb", "traces { tiers { name: 'a' tail_sampling { decision_wait: '1s' block_on_overflow: true } } }");
  EXPECT_THAT(Exits(1, "size s.txtpb --rate 20 --ask steady --lossless steady"), HasSubstr("sampled_cache_size"));
}

TEST_F(SizingEvidence, WantedTracesThatAreDroppedAreCounted) {
  EXPECT_THAT(Size(0, "slow-traces.yaml", "--rate 50 --slow-traces 10% --lossless steady --budget 1"),
              AllOf(ContainsRegex("drops [1-9][0-9]+ traces that its policies want.*decision_wait: 5s"),
                    HasSubstr("with [1]: no loss\n")));
}

TEST_F(SizingEvidence, EachMarginHasARunOnBothSides) {
  const std::string options = "--rate 40 --replicas 1 --lossless steady ";
  const std::string json = Size(0, "byte-batches.yaml", options + "--format json");
  for (const auto& [side, code] : {std::pair("holds", 0), std::pair("fails", 1)}) {
    Size(code, "byte-batches.yaml", options + "--budget 0 --span-size " + NumberAfter("span_size", side, json));
    Size(code, "byte-batches.yaml",
         options + "--budget 0 --backend-latency " + NumberAfter("backend_latency_ms", side, json) + "ms");
  }
}

TEST_F(SizingEvidence, ARequirementNeedsNoSearch) {
  const std::string json = Size(0, "plain.yaml", "--rate 50 --survives 1m --budget 0 --format json");
  EXPECT_EQ(NumberAfter("outage", "holds", json), "60");
  EXPECT_THAT(json, AllOf(HasSubstr("budget_ended"), Not(HasSubstr("margins"))));
  // The first loss decides, long before the outage ends.
  const std::string missed = Size(1, "plain.yaml", "--rate 50 --survives 12h --budget 0 --format json");
  EXPECT_LT(std::stoi(NumberAfter("outage", "emitted", missed)), 50 * 600);
}

TEST_F(SizingEvidence, KnownDefectsStandBesideARequirementThatIsMet) {
  const std::string options = "--rate 50 --downtime 2s --budget 0 --lossless ";
  EXPECT_THAT(Size(0, "pod.yaml", options + "kill"), ContainsRegex("Collector 0.156.0 at .*Recovery loses requests"));
  EXPECT_THAT(Size(0, "pod.yaml", options + "steady"), Not(HasSubstr("known defect")));
}

// A pipeline whose capacities are close to its load.
struct Pipeline {
  std::string yaml, options;
  int replicas;
};

Pipeline DrawPipeline(std::uint64_t seed) {
  std::mt19937_64 dice(seed);
  std::string text;
  const auto add = [&](std::initializer_list<const char*> choices) {
    text += choices.begin()[dice() % choices.size()];
  };
  text =
      "receivers: {otlp: {protocols: {grpc: }}}\nextensions: {file_storage: {fsync: true}}\nprocessors:\n"
      "  memory_limiter: {check_interval: 1s, limit_mib: 1}\n  probabilistic_sampler: {sampling_percentage: 20}\n"
      "  tail_sampling: {decision_wait: 3s, policies: [{name: a, type: always_sample}], ";
  add({"", "", "num_traces: 60", "num_traces: 1500, block_on_overflow: true"});
  text += "}\n  batch: {";
  add({"", "send_batch_size: 8, send_batch_max_size: 8"});
  text += "}\nexporters: {otlp: {endpoint: a, sending_queue: {";
  add({"", "", "storage: file_storage, ", "storage: file_storage, ", "wait_for_result: true, ", "enabled: false, "});
  add({"", "", "block_on_overflow: true, "});
  add({"", "num_consumers: 1, ", "num_consumers: 2, "});
  add({"", "queue_size: 4", "queue_size: 40", "sizer: items, queue_size: 200"});
  text +=
      "}}}\nservice: {extensions: [file_storage], pipelines: {traces: {receivers: [otlp], exporters: [otlp], "
      "processors: [";
  add({"", "", "memory_limiter", "probabilistic_sampler", "batch", "memory_limiter, batch", "tail_sampling",
       "tail_sampling, batch"});
  Pipeline pipeline{text + "]}}}\n", "", 1 + static_cast<int>(dice() % 3)};
  absl::StrAppend(&pipeline.options, " --replicas ", pipeline.replicas, " --rate ", 10 + dice() % 40);
  absl::StrAppend(&pipeline.options, " --applications ", 1 + dice() % 6);
  absl::StrAppend(&pipeline.options, " --backend-latency ", dice() % 400, "ms");
  return pipeline;
}

// `run` judges the imported scenario with its invariants and the witness, and uses nothing of `size`.
TEST_F(SizingEvidence, MetImpliesNoLossInALongerRunOrWithAnotherVictim) {
  const char* const wanted = std::getenv("FAULTLINE_PIPELINES");
  const int pipelines = wanted != nullptr ? std::stoi(wanted) : 20;
  int steady = 0, killed = 0;
  for (int seed = 0; seed < pipelines; ++seed) {
    const auto [yaml, options, replicas] = DrawPipeline(seed);
    SCOPED_TRACE(yaml + options);
    Write("c.yaml", yaml);
    const std::string size = "size c.yaml --ask steady --seed 1 --budget 0 --downtime 2s" + options;
    const int code = Faultline(size + " --lossless steady").code;
    ASSERT_LT(code, 3);
    if (code != 0) continue;
    ++steady;
    const std::string scenario = absl::StrCat("s", seed, ".txtpb");
    Exits(0, absl::StrCat("import c.yaml -o ", scenario, options));
    Exits(0, "run " + scenario + " --seed 1 --set run.duration=307s");
    if (Faultline(size + " --lossless kill").code != 0) continue;
    ++killed;
    for (int victim = 0; victim < replicas; ++victim) {
      // Every application exports while the victim is cut off.
      Write(
          "kill.txtpb",
          absl::StrCat(
              Read(scenario), "faults { kind: 'partition' at: '20s' lasts: '6s' targets: 'tier:c/", victim,
              "' params { key: 'with' value: 'n0' } }\nfaults { kind: 'crash' at: '25s' lasts: '2s' targets: 'tier:c/",
              victim, "' params { key: 'keeps' value: 'all' } }"));
      EXPECT_THAT(Faultline("run kill.txtpb --seed 1").out,
                  AllOf(HasSubstr(" stored"), Not(ContainsRegex("lost at c"))));
    }
  }
  RecordProperty("steady", steady);
  RecordProperty("killed", killed);
  EXPECT_THAT(killed, AllOf(testing::Gt(0), testing::Lt(steady)));
  EXPECT_LT(steady, pipelines);
}

}  // namespace
}  // namespace sizing_evidence_test
