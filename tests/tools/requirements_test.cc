// `sweep` says "met" only if it has simulated everything that could lose spans.
#include <algorithm>
#include <filesystem>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/workspace.h"

namespace requirements_test {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

class Requirements : public testing::Test, public harness::Workspace {
 protected:
  std::string Sweep(int code, const std::string& files, const std::string& options) const {
    std::string command = "sweep";
    for (std::size_t begin = 0, end = 0; begin < files.size(); begin = end + 1) {
      end = std::min(files.find(' ', begin), files.size());
      command += " " + Field("collectors/" + files.substr(begin, end - begin));
    }
    return Exits(code, command + " --seed 1 --ask steady " + options);
  }
  // A copy of one of those files, with one change.
  void Edit(const std::string& file, const std::string& from, const std::string& to) const {
    std::filesystem::copy_file(Field("collectors/" + file), Path(file),
                               std::filesystem::copy_options::overwrite_existing);
    std::string text = Read(file);
    ASSERT_NE(text.find(from), std::string::npos) << from;
    Write(file, text.replace(text.find(from), from.size(), to));
  }
};

constexpr const char* kSteady = "--rate 50 --lossless steady";
constexpr const char* kOutage = "--rate 50 --survives 1m";

TEST_F(Requirements, ACrashHitsANodeThatCarriesSpans) {
  for (const std::string event : {"kill", "power"})
    EXPECT_THAT(Sweep(1, "one.yaml", "--rate 200 --applications 1 --lossless " + event), HasSubstr("NOT MET"));
}

TEST_F(Requirements, EveryExporterIsSimulated) {
  EXPECT_THAT(Sweep(1, "two.yaml", kOutage), AllOf(HasSubstr("2 backends"), HasSubstr("exporters.otlp/old.")));
  Sweep(0, "two.yaml", kSteady);
  Sweep(0, "two.yaml", std::string(kOutage) + " --exporter otlp/new");
  Sweep(1, "two.yaml", std::string(kOutage) + " --exporter otlp/old");
  EXPECT_THAT(Sweep(1, "two-backends.yaml", kOutage), HasSubstr("otlp/vendor.retry_on_failure.enabled: true"));
}

TEST_F(Requirements, ARouteThatIsLeftOutIsNamed) {
  Edit("two-backends.yaml", "[otlp/own, otlp/vendor]}",
       "[otlp/own]}\n    traces/2: {receivers: [otlp], exporters: [otlp/vendor]}");
  const std::string command = std::string("sweep two-backends.yaml --seed 1 --ask steady ") + kOutage;
  EXPECT_THAT(Exits(2, command + " --quiet"),
              HasSubstr("without loss\n  not modelled: two-backends.yaml:15: service.pipelines.traces/2"));
  EXPECT_THAT(Exits(2, command + " --format json"), HasSubstr(R"("verdict":"inconclusive","not_modelled":[)"));
  EXPECT_THAT(Sweep(2, "balancer.yaml", "--rate 50 --lossless restart --downtime 2s"),
              HasSubstr("describes its members"));
  Sweep(2, "kafka.yaml", kSteady);
}

TEST_F(Requirements, ACureIsOfferedOnlyIfTheEditedFilesWouldPass) {
  Edit("two-backends.yaml", "  batch:", "  batch: {metadata_keys: [tenant]}");
  EXPECT_THAT(Exits(1, std::string("sweep two-backends.yaml --seed 1 --ask steady ") + kOutage),
              HasSubstr("none, since a part that is not modelled could still lose spans"));
}

TEST_F(Requirements, ArgumentsOverrideTheConfiguration) {
  EXPECT_THAT(Sweep(1, "arguments.yaml", kOutage), HasSubstr("enabled: true  # change the --set in spec.args.set"));
  Edit("arguments.yaml", "enabled=false", "enabled=$(RETRY)");
  EXPECT_THAT(Exits(2, std::string("sweep arguments.yaml --seed 1 --ask steady ") + kOutage),
              HasSubstr("spec.args.set"));
}

TEST_F(Requirements, QueuebatchIsABatcher) {
  const std::string command = "sweep a.yaml --seed 1 --rate 200 --replicas 1 --ask outage --survives 20s";
  for (const std::string processors : {"tail_sampling", "tail_sampling, queuebatch"}) {
    Write("a.yaml", R"(
receivers: {otlp: {protocols: {grpc: }}}
processors: {queuebatch: , tail_sampling: {decision_wait: 1s, policies: [{name: all, type: always_sample}]}}
exporters: {otlp: {endpoint: a, sending_queue: {queue_size: 100}}}
service: {pipelines: {traces: {receivers: [otlp], exporters: [otlp], processors: [)" +
                        processors + "]}}}");
    Exits(processors.ends_with("queuebatch") ? 0 : 1, command);
  }
}

TEST_F(Requirements, EachLinkMustBeAbleToConnect) {
  Sweep(0, "agent.yaml gateway.yaml", kSteady);
  EXPECT_THAT(Sweep(2, "agent-tls.yaml gateway.yaml", kSteady), HasSubstr("the exporter uses TLS"));
  EXPECT_THAT(Sweep(2, "agent-port.yaml gateway.yaml", kSteady), HasSubstr("has that port"));
  EXPECT_THAT(Sweep(2, "agent.yaml loopback/gateway.yaml", kSteady), HasSubstr("localhost only"));
  Edit("gateway.yaml", "0.0.0.0:4317", "0.0.0.0:4317, tls: {cert_file: c, key_file: k}");
  const auto before_tls = [&](int code, const std::string& agent) {
    return Exits(code, "sweep " + Field("collectors/" + agent) + " gateway.yaml --seed 1 --ask steady " + kSteady);
  };
  EXPECT_THAT(before_tls(2, "agent.yaml"), HasSubstr("the receiver uses TLS"));
  before_tls(0, "agent-tls.yaml");
}

TEST_F(Requirements, TheQueuesDirectoryMustOutlastTheEvent) {
  const auto codes = [&](const std::string& from, const std::string& to) {
    Edit("pod.yaml", from, to);
    std::string result;
    for (const std::string event : {"restart", "kill", "power"})
      result += std::to_string(
          Faultline("sweep pod.yaml --rate 50 --seed 1 --ask steady --downtime 2s --lossless " + event).code);
    return result;
  };
  const std::string volume = "emptyDir: {medium: Memory}";
  EXPECT_EQ(codes(volume, volume), "202");
  EXPECT_EQ(codes(volume, "emptyDir: {}"), "200");
  EXPECT_EQ(codes(volume, "persistentVolumeClaim: {claimName: q}"), "000");
  EXPECT_EQ(codes("directory: /q", "directory: /queue"), "222");
}

TEST_F(Requirements, AFailoverIsSimulated) {
  Sweep(0, "failover.yaml", "--rate 50 --survives 10m");
  const std::string command = "sweep failover.yaml --seed 1 --ask steady --rate 50 ";
  Edit("failover.yaml", "sending_queue: {enabled: false}\n    retry_on_failure: {enabled: false}", "");
  EXPECT_THAT(Exits(1, command + "--survives 10m"), HasSubstr("otlp/main.sending_queue.enabled: false"));
  Edit("failover.yaml", "otlp/spare: {", "otlp/spare: {sending_queue: {sizer: bytes, queue_size: 10}, ");
  EXPECT_THAT(Exits(1, command + "--survives 1m"), Not(HasSubstr("otlp/main.")));
}

TEST_F(Requirements, NoCureBreaksAFailoverThatIsNotModelled) {
  Edit("failover.yaml", "failover: {", "failover: {sending_queue: {}, ");
  EXPECT_THAT(Exits(2, std::string("sweep failover.yaml --seed 1 --ask steady ") + kOutage),
              AllOf(HasSubstr("connectors.failover"), Not(HasSubstr("enabled: true"))));
}

TEST_F(Requirements, ARollingUpdateFollowsTheManifest) {
  Sweep(0, "three-replicas.yaml", "--lossless restart");
  Sweep(0, "three-replicas.yaml", "--lossless restart --replicas 1");
  Sweep(1, "three-replicas.yaml", "--lossless restart --kind host");
  for (const std::string strategy : {"{type: Recreate}", "{rollingUpdate: {maxUnavailable: 100%}}",
                                     "{rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}"}) {
    Edit("three-replicas.yaml", "replicas: 3", "replicas: 3\n  deploymentUpdateStrategy: " + strategy);
    const std::string command = "sweep three-replicas.yaml --seed 1 --ask steady --lossless restart";
    Exits(strategy.find("maxSurge") == std::string::npos ? 1 : 0, command);
    Exits(1, command + " --replicas 1");
  }
}

TEST_F(Requirements, ACureRemovesEveryBatchProcessor) {
  EXPECT_THAT(Sweep(1, "batches.yaml", "--rate 50 --lossless kill --downtime 2s"),
              HasSubstr("processors.batch/b: remove it  # also remove processors.batch/a"));
}

TEST_F(Requirements, AKeyMayBeAPath) {
  Edit("one.yaml", "service:", "exporters::otlp::retry_on_failure::enabled: false\nservice:");
  Sweep(0, "one.yaml", kOutage);
  Exits(1, std::string("sweep one.yaml --seed 1 --ask steady ") + kOutage);
}

}  // namespace
}  // namespace requirements_test
