// `size` says "met" only if it has simulated everything that could lose spans.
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
  // sizing_evidence_test.cc tests the margins of a requirement that is met.
  std::string Size(int code, const std::string& files, const std::string& options) const {
    std::string command = "size";
    for (std::size_t begin = 0, end = 0; begin < files.size(); begin = end + 1) {
      end = std::min(files.find(' ', begin), files.size());
      command += " " + Field("collectors/" + files.substr(begin, end - begin));
    }
    return Exits(code, command + " --seed 1 --ask steady " + options + (code == 0 ? " --budget 0" : ""));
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

TEST_F(Requirements, EachVerdictIsPrintedBeforeTheAnswers) {
  const std::string options = std::string(kOutage) + " --lossless kill --budget 0";
  EXPECT_THAT(Size(1, "one.yaml", options), testing::ContainsRegex("^decided: met: backend outage of 1m without loss\n"
                                                                   "decided: NOT MET: kill without loss\n.*no fault"));
  EXPECT_THAT(Size(1, "one.yaml", options + " --quiet"), Not(HasSubstr("decided:")));
}

TEST_F(Requirements, AnEarlyVerdictSaysIfThePipelineFailsWithoutAFault) {
  EXPECT_THAT(Size(1, "one.yaml", "--rate 200 --backend-latency 20s --lossless kill --budget 0"),
              testing::ContainsRegex("^decided: NOT MET: kill without loss; [^\n]* even without a fault\n"));
}

TEST_F(Requirements, ACrashHitsANodeThatCarriesSpans) {
  for (const std::string event : {"kill", "power"})
    EXPECT_THAT(Size(1, "one.yaml", "--rate 200 --applications 1 --lossless " + event), HasSubstr("NOT MET"));
}

TEST_F(Requirements, EveryExporterIsSimulated) {
  EXPECT_THAT(Size(1, "two.yaml", kOutage), AllOf(HasSubstr("2 backends"), HasSubstr("exporters.otlp/old.")));
  Size(0, "two.yaml", kSteady);
  Size(0, "two.yaml", std::string(kOutage) + " --exporter otlp/new");
  Size(1, "two.yaml", std::string(kOutage) + " --exporter otlp/old");
  EXPECT_THAT(Size(1, "two-backends.yaml", kOutage), HasSubstr("otlp/vendor.retry_on_failure.enabled: true"));
}

TEST_F(Requirements, ARouteThatIsLeftOutIsNamed) {
  Edit("two-backends.yaml", "[otlp/own, otlp/vendor]}",
       "[otlp/own]}\n    traces/2: {receivers: [otlp], exporters: [otlp/vendor]}");
  const std::string command = std::string("size two-backends.yaml --seed 1 --ask steady ") + kOutage;
  EXPECT_THAT(Exits(2, command + " --quiet"),
              HasSubstr("without loss\n  not modelled: two-backends.yaml:15: service.pipelines.traces/2"));
  EXPECT_THAT(Exits(2, command + " --format json"), HasSubstr(R"("verdict":"inconclusive","not_modelled":[)"));
  EXPECT_THAT(Size(2, "balancer.yaml", "--rate 50 --lossless restart --downtime 2s"),
              HasSubstr("describes its members"));
  Edit("zipkin.yaml", "[zipkin]}", "[datadog]}\nexporters::datadog: {retry_on_failure: {enabled: false}}");
  for (const std::string requirement : {kSteady, kOutage})
    EXPECT_THAT(Exits(2, "size zipkin.yaml --seed 1 --ask steady " + requirement), HasSubstr("exporters.datadog"));
}

TEST_F(Requirements, ACureIsOfferedOnlyIfTheEditedFilesWouldPass) {
  Edit("two-backends.yaml", "  batch:", "  batch: {metadata_keys: [tenant]}");
  EXPECT_THAT(Exits(1, std::string("size two-backends.yaml --seed 1 --ask steady ") + kOutage),
              HasSubstr("none, since a part that is not modelled could still lose spans"));
}

TEST_F(Requirements, ArgumentsOverrideTheConfiguration) {
  EXPECT_THAT(Size(1, "arguments.yaml", kOutage), HasSubstr("enabled: true  # change the --set in spec.args.set"));
  Edit("arguments.yaml", "enabled=false", "enabled=$(RETRY)");
  EXPECT_THAT(Exits(2, std::string("size arguments.yaml --seed 1 --ask steady ") + kOutage),
              HasSubstr("spec.args.set"));
}

TEST_F(Requirements, QueuebatchIsABatcher) {
  const std::string command = "size a.yaml --seed 1 --rate 200 --replicas 1 --ask outage --survives 20s --budget 0";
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
  Size(0, "agent.yaml gateway.yaml", kSteady);
  EXPECT_THAT(Size(2, "agent-tls.yaml gateway.yaml", kSteady), HasSubstr("the exporter uses TLS"));
  EXPECT_THAT(Size(2, "agent-port.yaml gateway.yaml", kSteady), HasSubstr("has that port"));
  EXPECT_THAT(Size(2, "agent.yaml loopback/gateway.yaml", kSteady), HasSubstr("localhost only"));
  Edit("gateway.yaml", "0.0.0.0:4317", "0.0.0.0:4317, tls: {cert_file: c, key_file: k}");
  const auto before_tls = [&](int code, const std::string& agent) {
    return Exits(code, "size " + Field("collectors/" + agent) + " gateway.yaml --seed 1 --ask steady " + kSteady);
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
          Faultline("size pod.yaml --rate 50 --seed 1 --ask steady --downtime 2s --budget 0 --lossless " + event).code);
    return result;
  };
  const std::string volume = "emptyDir: {medium: Memory}";
  EXPECT_EQ(codes(volume, volume), "202");
  EXPECT_EQ(codes(volume, "emptyDir: {}"), "200");
  EXPECT_EQ(codes(volume, "persistentVolumeClaim: {claimName: q}"), "000");
  EXPECT_EQ(codes("directory: /q", "directory: /queue"), "222");
}

TEST_F(Requirements, AFailoverIsSimulated) {
  Size(0, "failover.yaml", "--rate 50 --survives 10m");
  const std::string command = "size failover.yaml --seed 1 --ask steady --rate 50 ";
  Edit("failover.yaml", "sending_queue: {enabled: false}\n    retry_on_failure: {enabled: false}", "");
  EXPECT_THAT(Exits(1, command + "--survives 10m"), HasSubstr("otlp/main.sending_queue.enabled: false"));
  Edit("failover.yaml", "otlp/spare: {", "otlp/spare: {sending_queue: {sizer: bytes, queue_size: 10}, ");
  EXPECT_THAT(Exits(1, command + "--survives 1m"), Not(HasSubstr("otlp/main.")));
}

TEST_F(Requirements, NoCureBreaksAFailoverThatIsNotModelled) {
  Edit("failover.yaml", "failover: {", "failover: {sending_queue: {}, ");
  EXPECT_THAT(Exits(2, std::string("size failover.yaml --seed 1 --ask steady ") + kOutage),
              AllOf(HasSubstr("connectors.failover"), Not(HasSubstr("enabled: true"))));
}

TEST_F(Requirements, ARollingUpdateFollowsTheManifest) {
  Size(0, "three-replicas.yaml", "--lossless restart");
  Size(0, "three-replicas.yaml", "--lossless restart --replicas 1");
  Size(1, "three-replicas.yaml", "--lossless restart --kind host");
  for (const std::string strategy : {"{type: Recreate}", "{rollingUpdate: {maxUnavailable: 100%}}",
                                     "{rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}"}) {
    Edit("three-replicas.yaml", "replicas: 3", "replicas: 3\n  deploymentUpdateStrategy: " + strategy);
    const std::string command = "size three-replicas.yaml --seed 1 --ask steady --lossless restart --budget 0";
    Exits(strategy.find("maxSurge") == std::string::npos ? 1 : 0, command);
    Exits(1, command + " --replicas 1");
  }
}

TEST_F(Requirements, ACureRemovesEveryBatchProcessor) {
  EXPECT_THAT(Size(1, "batches.yaml", "--rate 50 --lossless kill --downtime 2s"),
              HasSubstr("processors.batch/b: remove it  # also remove processors.batch/a"));
}

TEST_F(Requirements, AKeyMayBeAPath) {
  Edit("one.yaml", "service:", "exporters::otlp::retry_on_failure::enabled: false\nservice:");
  Size(0, "one.yaml", kOutage);
  Exits(1, std::string("size one.yaml --seed 1 --ask steady ") + kOutage);
}

TEST_F(Requirements, ACrashWaitsForARareExport) {
  Exits(1, "size " + Field("collectors/one.yaml") +
               " --lossless kill --rate 40 --applications 2 --replicas 4 --downtime 2s --seeds 4..5 --ask steady");
}

TEST_F(Requirements, ASpanMustFitIntoABatchOfBytes) {
  EXPECT_THAT(Size(1, "byte-batches.yaml", "--rate 100 --span-size 2000 --lossless steady"),
              AllOf(HasSubstr("too_large"), HasSubstr("sending_queue.batch.max_size: 1024")));
  Size(0, "byte-batches.yaml", "--rate 100 --span-size 900 --lossless steady");
}

TEST_F(Requirements, ARequestMustFitIntoAMessageOfKafka) {
  Size(0, "kafka.yaml", kSteady);
  EXPECT_THAT(Size(1, "kafka.yaml", std::string(kSteady) + " --span-size 10000"), HasSubstr("too_large"));
}

TEST_F(Requirements, AHeadSamplerRelievesTheQueue) {
  const std::string command = "size head-sampler.yaml --seed 1 --ask steady --rate 400 --survives 1m --budget 0";
  Size(0, "head-sampler.yaml", "--rate 400 --survives 1m");
  Edit("head-sampler.yaml", "percentage: 5", "percentage: 90");
  Exits(1, command);
  Edit("head-sampler.yaml", "percentage: 5", "percentage: 0");
  EXPECT_THAT(Exits(2, command), HasSubstr("every span was sampled out"));
}

TEST_F(Requirements, AFilterOfUnknownShareExcusesOnlyALackOfCapacity) {
  const std::string command = "size head-sampler.yaml --seed 1 --ask steady --rate 400 --budget 0 ";
  Edit("head-sampler.yaml", "[probabilistic_sampler, batch], exporters: [otlp]}",
       "[filter, batch], exporters: [otlp]}\nprocessors::filter: {traces: {span: [kind == 1]}}");
  EXPECT_THAT(Exits(2, command + "--survives 1m"), HasSubstr("--matches filter=SHARE"));
  Exits(0, command + "--survives 1m --matches filter=95%");
  Exits(1, command + "--survives 1m --matches filter=5%");
  Exits(1, command + "--lossless kill --downtime 1s");
}

TEST_F(Requirements, OtherExportersHaveTheirOwnDefaults) {
  Size(0, "zipkin.yaml", kOutage);
  Size(1, "zipkin.yaml", std::string(kSteady) + " --backend-latency 6s --budget 0");  // its timeout is 5 s
  Edit("zipkin.yaml", "[zipkin]}", "[jaeger_thrift]}\nexporters::jaeger_thrift: {}");
  EXPECT_THAT(Exits(1, std::string("size zipkin.yaml --seed 1 --ask steady ") + kOutage),
              Not(HasSubstr("enabled: true")));
  Edit("plain.yaml", ":443", ":443\n    keepalive: {time: 30s}");
  Exits(0, std::string("size plain.yaml --seed 1 --ask steady --budget 0 ") + kSteady);
}

TEST_F(Requirements, TheKnownPartOfADirectoryFindsItsVolume) {
  const std::string options = "--rate 50 --downtime 2s --lossless power";
  EXPECT_THAT(Size(2, "small-volume.yaml", options), HasSubstr("the volume queue is in memory"));
  Edit("small-volume.yaml", "{medium: Memory, sizeLimit: 1Mi}", "{}");
  Exits(0, "size small-volume.yaml --seed 1 --ask steady --budget 0 " + options);
  Edit("small-volume.yaml", "${env:ROOT:-/queue}", "${env:ROOT}/queue");
  EXPECT_THAT(Exits(2, "size small-volume.yaml --seed 1 --ask steady " + options), HasSubstr("unknown volume"));
}

TEST_F(Requirements, AVolumeMustBeWritableAndLargeEnough) {
  const std::string options = "--rate 50 --downtime 2s --env POD=a ",
                    edited = "size small-volume.yaml --seed 1 --ask steady --budget 0 " + options;
  EXPECT_THAT(Size(1, "small-volume.yaml", options + "--survives 2m"), HasSubstr("volumes[1].emptyDir.sizeLimit: 1Mi"));
  EXPECT_THAT(Size(2, "small-volume.yaml", options + "--env ROOT=/conf --lossless power"),
              HasSubstr("the volume conf is read-only"));
  Edit("small-volume.yaml", "mountPath: /queue", "mountPath: /queue, readOnly: true");
  EXPECT_THAT(Exits(2, edited + "--lossless steady"), HasSubstr("the volume queue is read-only"));
  Edit("small-volume.yaml", "1Mi", "3Mi");
  EXPECT_THAT(Exits(2, edited + "--survives 2m"), HasSubstr("may fill its volume"));
  Edit("small-volume.yaml", "1Mi", "1Gi");
  Exits(0, edited + "--survives 2m");
}

TEST_F(Requirements, AServiceSendsOnlyToReadyPods) {
  for (const char* replicas : {"1", "2", "3"}) {
    Exits(0, "size " + Field("collectors/surge.yaml") +
                 " --rate 100 --ask steady --lossless restart --downtime 2s --budget 0 --replicas " + replicas);
  }
}

TEST_F(Requirements, ARoundRobinDividesTheLoad) {
  Size(0, "halves.yaml", "--replicas 1 --rate 100 --survives 30s");
  Size(1, "halves.yaml", "--replicas 1 --rate 200 --survives 30s --budget 0");
}

TEST_F(Requirements, ARoundRobinMayLeadNowhere) {
  Edit("halves.yaml", "[otlp/b]}", "[debug]}\nexporters::debug: {}");
  EXPECT_THAT(Exits(2, std::string("size halves.yaml --seed 1 --ask steady ") + kSteady), HasSubstr("gets its turn"));
}

TEST_F(Requirements, AnOutageHitsARareBatch) {
  Edit("plain.yaml", "batch: {}", "batch: {timeout: 30s}\nexporters::otlp::retry_on_failure::enabled: false");
  Exits(1, "size plain.yaml --seed 1 --ask steady --rate 20 --survives 2s --budget 0");
}

TEST_F(Requirements, ABackendMustAnswerWithinTheTimeout) {
  Edit("plain.yaml", "batch: {}", "batch: {timeout: 10s}");
  EXPECT_THAT(Exits(1, std::string("size plain.yaml --seed 1 --ask steady --backend-latency 6s ") + kSteady),
              HasSubstr("exporters.otlp.timeout: 13s"));
}

TEST_F(Requirements, ARolloutMayLeaveOneReplicaWithAllSenders) {
  Edit("surge.yaml", "example:4317\"", "example:4317\", sending_queue: {num_consumers: 1}");
  const std::string command =
      "size surge.yaml --seed 1 --ask steady --rate 100 --kind statefulset --backend-latency 800ms --budget 0 "
      "--lossless ";
  Exits(0, command + "steady");
  EXPECT_THAT(Exits(1, command + "restart"), HasSubstr("grows by"));
}

TEST_F(Requirements, AGapExcusesOnlyTheCasesThatItConcerns) {
  Edit("zipkin.yaml", "/spans", "/spans\n    wait_for_ready: true");
  Exits(2, std::string("size zipkin.yaml --seed 1 --ask steady --budget 0 ") + kOutage);
  Exits(1, "size zipkin.yaml --seed 1 --ask steady --budget 0 --rate 50 --lossless kill");
}

TEST_F(Requirements, ACrashWaitsForSpansInMemory) {
  const std::string options = " --ask steady --rate 50 --replicas 1 --downtime 2s --budget 0 --lossless kill";
  Write("turns.txtpb", R"(traces { generated { services: 1 } tiers { name: "a"
      exporters { sending_queue { storage: "file_storage" } } exporters { alternates: true } } })");
  for (const std::string seed : {"1", "2", "3", "4"})
    Exits(1, "size turns.txtpb --ask steady --rate 50 --downtime 2s --budget 0 --lossless kill --seed " + seed);
  EXPECT_THAT(Exits(1, "size " + Field("collectors/failover.yaml") + options), HasSubstr("crash at"));
}

TEST_F(Requirements, AStandbyMustBeAnsweredWithinItsTimeout) {
  Edit("failover.yaml", "otlp/spare: {", "otlp/spare: {timeout: 1s, ");
  EXPECT_THAT(
      Exits(1, std::string("size failover.yaml --seed 1 --ask steady --budget 0 --backend-latency 1500ms ") + kOutage),
      HasSubstr("otlp/spare.timeout"));
}

TEST_F(Requirements, APeakWaitsForTheBatchOfAQueue) {
  Edit("plain.yaml", ":443", ":443\n    sending_queue: {batch: {flush_timeout: 60s, min_size: 20000}}");
  Exits(1, "size plain.yaml --seed 1 --ask steady --rate 50 --replicas 1 --peak 250 --budget 0");
}

}  // namespace
}  // namespace requirements_test
