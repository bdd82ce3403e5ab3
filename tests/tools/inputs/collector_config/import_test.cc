// Tests of `faultline import`. In every input, "hunter2" is a secret, and no output may contain it.
#include "tools/inputs/collector_config/import.h"

#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "scenarios/format/file.h"
#include "tests/harness/saved.h"
#include "tests/harness/workspace.h"

namespace import_test {
namespace {

using Parts = std::initializer_list<const char*>;

const char* const kManifests = FAULTLINE_SOURCE_DIR "/tests/testdata/import/manifests.yaml";
const char* const kAgent = FAULTLINE_SOURCE_DIR "/docs/examples/collector/agent.yaml";
const char* const kGateway = FAULTLINE_SOURCE_DIR "/docs/examples/collector/gateway.yaml";

void Has(const std::string& text, Parts parts, Parts absent = {}) {
  for (const char* part : parts) EXPECT_THAT(text, testing::HasSubstr(part));
  for (const char* part : absent) EXPECT_THAT(text, testing::Not(testing::HasSubstr(part)));
}

// `exporter` is on line 7.
std::string Config(const std::string& exporter, const std::string& processors = "", const std::string& order = "") {
  return absl::StrCat("receivers: {otlp: {protocols: {grpc: }}}\nprocessors: {", processors,
                      "}\nservice: {pipelines: {traces: {receivers: [otlp], processors: [", order,
                      "], exporters: [otlp]}}}\nexporters:\n  otlp:\n    endpoint: hunter2:4317\n    ", exporter, "\n");
}
std::string SendingTo(const char* endpoint) { return absl::StrReplaceAll(Config(""), {{"hunter2:4317", endpoint}}); }
std::string WithQueue(const char* size) { return Config(absl::StrCat("sending_queue:\n      queue_size: ", size)); }
std::string WithPolicies(const char* list) {
  return Config("", absl::StrCat("tail_sampling: {policies: [", list, "]}"), "tail_sampling");
}

class Import : public testing::Test, public harness::Workspace {
 protected:
  // Both streams on one line.
  std::string Printed(int code, const std::string& arguments) const {
    std::string out = absl::StrReplaceAll(Exits(code, "import " + arguments), {{"\n", " "}, {"\"", "'"}});
    absl::RemoveExtraAsciiWhitespace(&out);
    Has(out, {}, {"hunter2"});
    return out;
  }
  std::string Accepted(const std::string& yaml, const std::string& options = "") const {
    Write("c.yaml", yaml);
    return Printed(0, "c.yaml " + options);
  }
  std::string Refused(const std::string& yaml, const std::string& options = "") const {
    Write("c.yaml", yaml);
    return Printed(3, "c.yaml " + options);
  }
};

TEST_F(Import, TheExampleHoldsUntilASpanIsLost) {
  Has(Printed(0, absl::StrCat(kGateway, " ", kAgent, " --rate 20 --strict -o x.txtpb")),
      {"applications -> agent -> gateway -> backend", "not modelled: nothing", "faultline run x.txtpb"});
  Exits(0, "run x.txtpb");
  Write("x.txtpb",
        absl::StrReplaceAll(Read("x.txtpb"), {{"# faults", "faults"}, {"queue_size: 1000", "queue_size: 5"}}));
  Has(Exits(1, "run x.txtpb"), {"spans were lost"});
  Has(Exits(3, absl::StrCat("run ", kAgent)), {"`faultline import "});
}

TEST_F(Import, ManifestsSayHowCollectorsRun) {
  Has(Printed(0, kManifests),
      {"edge -> sampler -> backend", "nodes: 3 memory_mib: 1536 grace_period: '45s' max_recv_msg_size_mib: 16",
       "queue_size: 5000 num_consumers: 4 storage: 'file_storage' fsync: true", "protocol { otlp { timeout: '1s' } }",
       "edge has 2 replicas (--replicas edge=N)", "--set overrides the configuration"},
      {"new_address", "--link edge"});
  Has(Printed(0,
              absl::StrCat(kManifests,
                           " --replicas sampler=5,7 --memory 1G --grace-period 9s --kind deployment --env QUEUE=77")),
      {"nodes: 7", "nodes: 5 memory_mib: 953 grace_period: '9s' new_address: true", "queue_size: 77"});
  Has(Printed(1, absl::StrCat(kManifests, " --strict --format json")),
      {"'tiers':['edge','sampler']", "'not_modelled':[{'tier'"});
}

TEST_F(Import, ACollectorWithoutItsConfigMapIsNamed) {
  const std::string text = scenarios::ReadFile(kManifests, 1 << 20).value();
  Has(Accepted(absl::StrReplaceAll(text, {{"kind: ConfigMap", "kind: Other"}})),
      {"containers[0]: is left out, because its configuration"});
}

TEST_F(Import, APathLeadsToItsKeyAndLine) {
  const auto imported = tools::Import({{kManifests}});
  ASSERT_TRUE(imported.ok()) << imported.status();
  const auto key = [&](const char* path) {
    const tools::YamlKey found = imported->KeyOf(path).value_or(tools::YamlKey{.key = "none"});
    return absl::StrCat(found.line, " ", found.key, found.written ? "" : "?");
  };
  EXPECT_EQ(key("sampler.exporters[0].sending_queue.queue_size"),
            "28 exporters.otlphttp/store.sending_queue.queue_size");
  EXPECT_EQ(key("sampler.exporters[0].sending_queue.fsync"), "10 extensions.file_storage/queue.fsync");
  EXPECT_EQ(key("traces.tiers[1].nodes"), "40 spec.replicas");
  EXPECT_EQ(key("edge.exporters[0].protocol.otlp.sending_queue.queue_size"),
            "74 spec.config.exporters.loadbalancing.protocol.otlp.sending_queue.queue_size?");
  EXPECT_EQ(key("edge.batch.timeout"), "70 spec.config.processors.batch.timeout?");
  EXPECT_EQ(key("edge.nodes"), "0 --replicas edge=N?");
  EXPECT_EQ(key("run.seed"), "0 none?");
}

TEST_F(Import, EveryWayToSaveAFileGivesTheSameScenario) {
  const std::string text = scenarios::ReadFile(kManifests, 1 << 20).value();
  Accepted(text, "-o plain.txtpb");
  for (const auto& [name, bytes] : harness::Saved(text)) {
    Accepted(bytes, "-o saved.txtpb");
    EXPECT_EQ(Read("saved.txtpb"), Read("plain.txtpb")) << name;
  }
}

TEST_F(Import, HelmValuesAreMergedOverTheChart) {
  const std::string values =
      "{mode: deployment, replicaCount: 4, extraEnvs: [{name: P, value: '60'}], config: {processors: "
      "{memory_limiter: {limit_percentage: '${P}'}}}}";
  for (const std::string& file : {values, "subchart: " + values})
    Has(Accepted(file), {"nodes: 4 service: true", "memory_mib: 2048",
                         "limit_percentage: 60 spike_limit_percentage: 25 } batch {}", "exporter stands in"});
  Has(Refused("config: {processors: {batch: null}}"), {"batch is not defined"});
  Has(Accepted("alternateConfig:\n " + absl::StrReplaceAll(Config(""), {{"\n", "\n "}})),
      {"alternateConfig.exporters.otlp"}, {"batch"});
  Has(Refused(WithQueue("{{ .Values.hunter2 }}")), {"c.yaml:8", "helm template"});
}

TEST_F(Import, MapsAreMergedAndOtherValuesReplaced) {
  const std::string base =
      Config("sending_queue: {queue_size: 70}", "batch: {timeout: 3s}, groupbytrace: ", "groupbytrace");
  Write(
      "over.yaml",
      "exporters: {otlp: {timeout: 2s}}\nprocessors: {batch: }\nservice: {pipelines: {traces: {processors: [batch]}}}");
  Has(Accepted(base, "over.yaml"),
      {"batch {}", "timeout: '2s' sending_queue { queue_size: 70 }", "is merged over c.yaml"}, {"groupbytrace"});
  Write("whole.yaml", Config("timeout: 2s"));
  Has(Printed(0, "c.yaml+whole.yaml"), {"timeout: '2s' sending_queue { queue_size: 70 }"});
  Has(Printed(3, "over.yaml"), {"A.yaml+B.yaml"});
  Has(Accepted(Config("", "batch/a: &a {timeout: 3s, send_batch_size: 5}, batch: {timeout: 4s, <<: *a}", "batch")),
      {"send_batch_size: 5 timeout: '4s'"});
  Has(Accepted(Config("timeout: 1s\n    timeout: 2s")),
      {"timeout: '2s'", "c.yaml:8: the last value of a repeated key"});
}

TEST_F(Import, ValuesAreReadAsTheCollectorReadsThem) {
  for (const char* size : {"2_000", "0x7d0", "03720", "2e3", "2000.0", "${N}", "'${env:N}'", "${env:N:-1}",
                           "${env:M:-2000}", "${env:M:-${N}}"})
    Has(Accepted(WithQueue(size), "--env N=2000"), {"queue_size: 2000 "});
  for (const char* size : {"'2000'", "$${N}", "$N", "${N}0", "${N:-1}", "-1", "0", "1e30", "[1]", "hunter2", "${S}",
                           "${L}", "${file:hunter2}"})
    Has(Refused(WithQueue(size), "--env N=2000 --env S=hunter2 --env 'L=${L}${L}'"),
        {"c.yaml:8: exporters.otlp.sending_queue.queue_size: "});
  Has(Refused(WithQueue("${env:HOME}")), {"add --env HOME=VALUE"});
  Has(Accepted(Config("timeout: 1m${S}s"), "--env S=30"), {"timeout: '90s'"});
  Has(Accepted(Config("sending_queue: ${Q}"), "--env 'Q={queue_size: 30, batch: }'"), {"queue_size: 30 batch {}"});
  Has(Accepted(Config("sending_queue: {batch: {enabled: false}}")), {"sending_queue {}"});
  Has(Accepted(Config("retry_on_failure: {multiplier: 1.250}")), {"multiplier: '1.25'"});
}

TEST_F(Import, MistakesNameTheirKey) {
  Has(Refused(Config("", "batch/b: {send_batch_max_size: 10}", "batch/b")),
      {"c.yaml:2: processors.batch/b.send_batch_max_size: want at least"});
  Has(Refused(Config("", "batch: ", "batch, batch")), {"processors[1]: batch is listed twice"});
  Has(Refused(Config("", "", "'${S}'"), "--env S=hunter2"), {"its value is not defined under processors"});
  Has(Refused(Config("sending_queue: {storage: hunter2}")), {"service.extensions"});
  Has(Refused(Config("sending_queue: {sizer: hunter2}")), {"want one of requests, items, bytes"});
  Has(Accepted(Config("sending_queue: {queue_sise: 5, token:hunter2, hunter2}")), {"queue_sise", "queue_size"});
  for (const char* option : {"--replicas 65", "--replicas d=1", "--memory 512", "--grace-period soon", "--kind pod",
                             "--env hunter2", "--link c=d", "--pipeline d", "--exporter d", "--matches d=1%",
                             "--only d", "--slow-traces 200%", "--applications 1001", "-o c.yaml"})
    Has(Refused(Config(""), option), {"error: --"});
  EXPECT_EQ(Read("c.yaml"), Config(""));
}

TEST_F(Import, BrokenAndHugeFilesAreRefused) {
  for (const char* line :
       {"a: \"hunter2\n    b: c", "a: hunter2: b", "a: *hunter2", "a: [hunter2", "a: &a [*a]", "<<: hunter2"})
    Has(Refused(Config(line)), {"c.yaml:7: cannot read the YAML: "});
  Has(Refused("a:\n\tb: c\n"), {"c.yaml:2", "tabs"});
  Has(Refused("```yaml\na: b\n```"), {"c.yaml:1", "Markdown"});
  Has(Refused("a:\u00a0b\nc: d\n"), {"c.yaml:1", "no-break space"});
  Has(Refused(","), {"c.yaml:1"});
  Has(Refused(""), {"found no configuration"});
  Has(Refused("hunter2"), {"want a Collector's configuration"});
  Has(Refused(std::string(5000, '[')), {"64 levels"});
  Has(Refused(std::string(2 << 20, '#')), {"1 MiB"});
  std::string wide = "- &a0 " + std::string(10'000, 'x'), deep = "- &a0 x";
  for (int i = 0; i < 70; ++i) {
    absl::StrAppend(&wide, "\n- &a", i + 1, " [*a", i, ", *a", i, "]");
    absl::StrAppend(&deep, "\n- &a", i + 1, " [*a", i, "]");
  }
  Has(Refused(wide), {"64 MiB"});
  Has(Refused(deep), {"64 levels"});
}

TEST_F(Import, NamesStayText) {
  Write("a\"\n}\x1b.yaml", Config("", R"("batch/\n}\e": )", R"("batch/\n}\e")"));
  Has(Printed(0, "a*.yaml"), {"name: 'a----'", "processors.?"}, {"\x1b"});
}

TEST_F(Import, LinksAreFoundOrAskedFor) {
  Write("gateway.yaml", Config(""));
  Has(Accepted(SendingTo("https://a:hunter2@otel-gateway.${ZONE}:4317"), "gateway.yaml"), {"c -> gateway -> backend"});
  Has(Refused(SendingTo("${NEXT}"), "gateway.yaml"), {"--link c=gateway", "--only c"});
  Has(Printed(0, "c.yaml gateway.yaml --link gateway=c"), {"gateway -> c -> backend"});
  Has(Printed(0, "c.yaml gateway.yaml --only c"), {"applications -> c -> backend"});
  Has(Printed(3, "c.yaml gateway.yaml --link gateway=c,c=gateway"), {"cycle"});
  Has(Printed(0, kGateway), {"nodes: 1", "several samplers need a balancer"});
  Has(Printed(0, kAgent), {"agent -> members -> backend", "no file describes its members"});
}

TEST_F(Import, RoutesWithTheSameProcessorsAreSimulatedAndTheOthersAreNamed) {
  const std::string parts = R"(
receivers: {otlp: {protocols: {grpc: }}, otlp/ring: {protocols: {grpc: {endpoint: "${IP}:5000"}}}}
connectors: {forward: }
processors: {batch: }
exporters: {debug: , kafka: {password: hunter2}, otlp: {endpoint: a}, load_balancing: {resolver: {dns: {hostname: b, port: "5000"}}}}
service:
  pipelines:
    traces/out: {receivers: [forward], processors: [batch], exporters: [debug, kafka, otlp]}
    traces/ring: {receivers: [otlp/ring], exporters: [forward]}
)";
  Has(Accepted(parts),
      {"batch {} exporters { type: 'otlp_grpc'", "c -> backend-2", "store {}", "debug: sends no spans"});
  Has(Accepted(parts, "--exporter c=kafka"), {"max_message_bytes: 1000000", "(--exporter c=otlp)"});
  Has(Accepted(parts + "    traces: {receivers: [otlp], exporters: [otlp]}"), {"(--pipeline c=traces/ring)"},
      {"batch {}"});
  Has(Printed(0, "c.yaml --pipeline c=traces/ring"), {"batch {}"});
  Has(Accepted(parts + "    traces: {receivers: [otlp], exporters: [load_balancing]}"),
      {"c -> c-2 -> backend", "shares neither memory"});
  Has(Refused(parts + "    traces: {receivers: [forward], exporters: [forward]}"), {"cycle"});
}

TEST_F(Import, ProcessorsThatTheModelLacksAreNamed) {
  Has(Accepted(
          Config("",
                 "batch: , tail_sampling: , memory_limiter: {check_interval: 1s, limit_mib: 99}, mine: , resource: , "
                 "filter: {traces: {span: [kind == 1]}}",
                 "batch, filter, mine, resource, tail_sampling, memory_limiter")),
      {"batch: is left out", "filter: drops spans", "mine: an unknown processor", "resource: only edits",
       "memory_limiter: runs first here", "drops every trace"},
      {"batch {"});
}

TEST_F(Import, PoliciesKeepTheirShapeButNotTheirValues) {
  Has(Accepted(WithPolicies(R"(
    {name: a, type: and, and: {and_sub_policy: [
      {name: vip, type: string_attribute, string_attribute: {key: k, values: [hunter2]}},
      {name: n, type: not, not: {not_sub_policy: {name: s, type: span_count, span_count: {min_spans: 2}}}}]}},
    {name: rest, type: string_attribute, string_attribute: {key: k, values: [hunter2], invert_match: true}},
    {name: d, type: drop, drop: {drop_sub_policy: [{name: o, type: ottl_condition, ottl_condition: {span: [hunter2]}}]}},
    {name: c, type: composite, composite: {max_total_spans_per_second: 9, rate_allocation: [{policy: p, percent: 40}],
      composite_sub_policy: [{name: p, type: probabilistic, probabilistic: {sampling_percentage: 12.5, hash_salt: hunter2}}]}})"),
               "--matches vip=3%,rest=3%"),
      {"matches: '3%' values: 'condition-1'", "invert_match: true values: 'condition-1'",
       "type: 'not' sub_policy { name: 's' type: 'span_count' min_spans: 2 }", "(--matches o=SHARE)",
       "sampling_percentage: '12.5' hash_salt: 'salt-1' percent: 40"});
  Has(Refused(WithPolicies("{name: a, type: hunter2}")), {"policies[0].type: want one of"});
}

TEST_F(Import, AVendorsExporterHasItsOwnDefaults) {
  const auto of = [this](const std::string& type, const std::string& keys) {
    return Accepted(absl::StrReplaceAll(
        Config(keys), {{"exporters: [otlp]", "exporters: [" + type + "]"}, {"\n  otlp:", "\n  " + type + ":"}}));
  };
  Has(of("sumologic", ""), {"enabled: false", "max_elapsed_time: '1h'", "max_interval: '5m'"});
  Has(of("sumologic", "sending_queue: {queue_size: 5000}"), {"queue_size: 5000"}, {"enabled: false", "min_size"});
  Has(of("sumologic", "sending_queue: {batch: {flush_timeout: 1s}}"), {"min_size: 1024", "max_size: 2048"});
  Has(of("jaeger", ""), {"queue_size: 5000"});
}

TEST_F(Import, AConfigurationOfAlloyIsNamedAsSuch) {
  Write("gateway.alloy", "// The gateway.\notelcol.receiver.otlp \"in\" {\n  grpc {}\n}\n");
  for (const std::string command : {"import", "size --rate 100", "run"})
    EXPECT_THAT(Exits(3, command + " gateway.alloy"), testing::HasSubstr("Grafana Alloy"));
}

}  // namespace
}  // namespace import_test
