// The answers of `size`, as an operator gets them: read a cure, write it into the YAML, and ask again.
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/workspace.h"

namespace sizing_test {
namespace {

using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

// The word after the last `label`.
std::string After(const std::string& label, const std::string& text) {
  const std::size_t found = text.rfind(label);
  EXPECT_NE(found, std::string::npos) << label << " is not in\n" << text;
  if (found == std::string::npos) return "";
  const std::size_t begin = found + label.size();
  return text.substr(begin, text.find_first_of(" \n\"", begin) - begin);
}

class Sizing : public testing::Test, public harness::Workspace {
 protected:
  // The exporter is on line 3. `processor` is "NAME: {...}".
  void Configure(const std::string& exporter, const std::string& processor = "",
                 const std::string& storage = "") const {
    Write("c.yaml",
          "receivers: {otlp: {protocols: {grpc: {}}}}\nprocessors: {" + processor +
              "}\nexporters: {otlp/out: {endpoint: 'traces.example.com:4317', " + exporter +
              "}}\nextensions: {file_storage: {" + storage +
              "}}\nservice: {extensions: [file_storage], pipelines: {traces: {receivers: [otlp], processors: [" +
              processor.substr(0, processor.find(':')) + "], exporters: [otlp/out]}}}\n");
  }
  static std::string Sampler(const std::string& traces) {
    return "tail_sampling: {decision_wait: 8s, num_traces: " + traces + ", policies: [{name: a, type: always_sample}]}";
  }
  std::string Ask(int code, const std::string& options) const {
    return Exits(code, "size c.yaml --rate 20 " + options);
  }
  static std::string Example() {
    const std::string folder = FAULTLINE_SOURCE_DIR "/docs/examples/collector/";
    return "size " + folder + "agent.yaml " + folder + "gateway.yaml ";
  }
};

TEST_F(Sizing, TheSuggestedQueueSurvivesTheOutage) {
  Configure("sending_queue: {queue_size: 30}", Sampler("1000"));
  const std::string text = Ask(1, "--ask outage --survives 1m");
  EXPECT_THAT(text, AllOf(HasSubstr("c.yaml:3 exporters.otlp/out.sending_queue.queue_size: 30\n"),
                          HasSubstr("NOT MET: backend outage of 1m"), HasSubstr("processor speed")));
  EXPECT_EQ(Ask(0, "--quiet --ask outage --survives " + After("no loss at ", text)), "");
  Configure("sending_queue: {queue_size: " + After("queue_size: ", text) + "}", Sampler("1000"));
  Ask(0, "--ask outage --survives 1m");
}

TEST_F(Sizing, ACureMayNeedSeveralKeys) {
  Configure("sending_queue: {queue_size: 30}, retry_on_failure: {max_elapsed_time: 30s}", Sampler("1000"));
  const std::string text = Ask(1, "--ask outage --survives 1m");
  Configure("sending_queue: {queue_size: " + After("queue_size: ", text) +
                "}, retry_on_failure: {max_elapsed_time: " + After("max_elapsed_time: ", text) + "}",
            Sampler("1000"));
  Ask(0, "--ask outage --survives 1m");
}

TEST_F(Sizing, TheSuggestedSamplerBearsThePeak) {
  Configure("", Sampler("100"));
  const std::string text = Ask(1, "--ask peak --peak 200");
  EXPECT_THAT(text, HasSubstr("c.yaml:2 processors.tail_sampling.num_traces: 100\n"));
  Configure("", Sampler(After("num_traces: ", text)));
  Ask(0, "--ask peak --peak 200");
}

TEST_F(Sizing, AKillNeedsStorageAndAPowerFailureAlsoNeedsFsync) {
  const std::string options = "--ask steady --downtime 1s --lossless ";
  Configure("");
  EXPECT_THAT(Ask(1, options + "kill"),
              AllOf(HasSubstr("sending_queue.storage: file_storage"), Not(HasSubstr("fsync"))));
  Configure("sending_queue: {storage: file_storage}");
  Ask(0, options + "kill,restart");
  EXPECT_THAT(Ask(1, options + "power"), HasSubstr("c.yaml:4 extensions.file_storage.fsync: true"));
  Configure("sending_queue: {storage: file_storage}", "", "fsync: true");
  Ask(0, options + "power");
}

TEST_F(Sizing, ALossWithoutAFaultMissesEveryRequirement) {
  Configure("", Sampler("5"));
  EXPECT_THAT(Ask(1, "--ask peak --peak 20"), AllOf(HasSubstr("evicted at c"), HasSubstr("presume this fix")));
}

TEST_F(Sizing, SaysWhatNoSettingCuresAndSuggestsOnlyRealKeys) {
  EXPECT_THAT(Exits(1, Example() + "--rate 30 --ask kill,scale-out --lossless restart"),
              AllOf(HasSubstr("none, since pending traces are only in memory; with ["),
                    HasSubstr("none, since a new node takes over"), HasSubstr("500 bytes a span"),
                    Not(ContainsRegex("hand_over|reroute|new_address|exporters\\["))));
}

TEST_F(Sizing, LargeSpansNeedSmallerBatches) {
  const std::string options = "--span-size 40000 --replicas 1 --seed 1 --ask steady --lossless steady";
  Configure("", "batch: {timeout: 10s}");
  const std::string size = After("send_batch_max_size: ", Ask(1, options));
  Configure("", "batch: {timeout: 10s, send_batch_size: " + size + ", send_batch_max_size: " + size + "}");
  Ask(0, options);
}

TEST_F(Sizing, GivesNoAdviceOnATierWithoutAFile) {
  EXPECT_THAT(Exits(0, "size " FAULTLINE_SOURCE_DIR "/docs/examples/collector/agent.yaml --rate 10 --ask kill,outage"),
              AllOf(HasSubstr("no file describes this tier"), Not(HasSubstr("exporters["))));
}

TEST_F(Sizing, DoesNotDependOnThreads) {
  Configure("sending_queue: {queue_size: 20}", Sampler("1000"));
  EXPECT_EQ(Ask(0, "--format json --progress never --jobs 1"), Ask(0, "--format json --progress never --jobs 3"));
}

TEST_F(Sizing, SavedVariantsRepeatTheRuns) {
  Configure("sending_queue: {queue_size: 20}", Sampler("1000"));
  const std::string text = Ask(0, "--replicas 1 --ask outage --seed 7 --save runs.txtpb");
  EXPECT_THAT(Faultline("run " + After(" view ", text)).out, HasSubstr(After("loses ", text) + " lost at c"));
  EXPECT_THAT(Exits(0, "run runs.txtpb:outage_changed"), Not(HasSubstr("lost at")));
}

TEST_F(Sizing, SpansInFlightProveNothing) {
  Write("s.txtpb", R"(cluster { exports { loss: "100%" } }
                      traces { generated { services: 1 every: "1s" } exporter { give_up: "never" } tiers { name: "run" } })");
  EXPECT_THAT(Exits(2, "size s.txtpb --survives 1s"), AllOf(HasSubstr("still in flight"), Not(HasSubstr("no loss"))));
  EXPECT_THAT(Exits(0, "size s.txtpb --set cluster="), HasSubstr("run.exporters[0].sending_queue.storage="));
  EXPECT_THAT(Exits(2, "size s.txtpb --set run.max_events=50"), HasSubstr("cut short"));
}

TEST_F(Sizing, ARequirementThatWasNotSimulatedIsNotMet) {
  Configure("");
  Ask(2, "--ask steady --lossless scale-out");
  Configure("", "tail_sampling: {decision_wait: 1s}");
  EXPECT_THAT(Ask(2, "--survives 1s"), HasSubstr("every span was sampled out"));
}

TEST_F(Sizing, AnInterruptionGivesNoVerdict) {
  const harness::Result result =
      harness::Shell("timeout --foreground --preserve-status -s INT 1 " FAULTLINE_PROGRAM " " + Example() +
                     "--jobs 1 --rate 20000 --survives 1h");
  EXPECT_EQ(result.code, 130);
  EXPECT_THAT(result.out, AllOf(HasSubstr("interrupted after"), Not(HasSubstr("of 60m"))));
}

TEST_F(Sizing, RefusesBadOptions) {
  Configure("");
  for (const char* options :
       {"--survives 0s", "--survives 13h", "--survives soon", "--peak 1000001", "--ask all", "--lossless peak",
        "--vary c.nodes=1,2", "--seeds 1..1001", "--save c.yaml", "--set traces.tiers=", "missing.yaml", "--budget -1",
        "--backend-latency 50", "--backend-latency 2h"}) {
    Ask(3, options);
  }
  Exits(3, "size quiet");
  Exits(3, "size gateway_restart --replicas 2");
  EXPECT_THAT(Exits(3, "size gateway_restart --set traces.source=sdk-shop-json"), HasSubstr("add --rate"));
}

}  // namespace
}  // namespace sizing_test
