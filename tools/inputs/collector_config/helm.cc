// Reads values for the Helm chart opentelemetry-collector, also as a subchart.
//
// The chart has a configuration of its own, so a user's `config` need not be complete. `alternateConfig` replaces both
// (opentelemetry-helm-charts at dd5665c06f: values.yaml and templates/_config.tpl).
#include <utility>

#include "tools/inputs/collector_config/collectors.h"

namespace tools::importing {
namespace {

// The part of the chart's defaults that concerns traces.
constexpr const char* kChartConfig = R"(
receivers: {otlp: {protocols: {grpc: {}, http: {}}}, jaeger: {}, zipkin: {}}
processors: {batch: {}, memory_limiter: {check_interval: 5s, limit_percentage: 80, spike_limit_percentage: 25}}
exporters: {debug: {}}
service:
  pipelines:
    traces: {receivers: [otlp, jaeger, zipkin], processors: [memory_limiter, batch], exporters: [debug]}
)";

// In Helm, null removes a default.
void RemoveNulled(Yaml& merged, const Yaml& defaults) {
  std::erase_if(merged.children, [&](const Yaml& child) {
    return child.kind == Yaml::Kind::kNull && defaults.Find(child.key) != nullptr;
  });
  for (Yaml& child : merged.children) {
    if (const Yaml* below = defaults.Find(child.key)) RemoveNulled(child, *below);
  }
}

Yaml OverChartConfig(const Cursor& config, YamlParser& parser, Findings& findings) {
  const absl::StatusOr<Yaml> defaults = parser.ParseScalar({.text = kChartConfig});
  if (!defaults.ok()) {
    findings.Error(defaults.status());
    return {};
  }
  Yaml merged = *defaults;
  if (config.set()) MergeYaml(merged, *config.value);
  RemoveNulled(merged, *defaults);
  findings.Assumed(config.where, "is merged over the defaults of the Helm chart opentelemetry-collector");
  return merged;
}

// A preset defines a processor that pipelines may name.
void AddPreset(const Cursor& preset, const char* names, Yaml& config, Findings& findings) {
  if (!findings.Flag(preset["enabled"]).value_or(false) || !Cursor::Root(config)["processors"].Is(Yaml::Kind::kMap))
    return;
  for (const std::string& name : SplitWords(names)) config.Entry("processors").Entry(name);
  findings.Ignored(preset.where, "only edits spans");
}

bool IsChart(const Cursor& values) { return IsConfig(values["config"]) || IsConfig(values["alternateConfig"]); }

Collector ReadChart(const Cursor& values, const std::string& name, YamlParser& parser, Findings& findings) {
  const bool alternate = IsConfig(values["alternateConfig"]);
  const Cursor config = values[alternate ? "alternateConfig" : "config"];
  Collector collector{name, alternate ? *config.value : OverChartConfig(config, parser, findings), config.where.key};
  if (!config.set()) {
    collector.config.file = values.value->file;
    collector.config.line = values.value->line;
  }
  if (const Cursor existing = values["configMap"]["existingName"]; !existing.text().empty())
    findings.Error(existing.where,
                   "the chart ignores `config`: import that ConfigMap and the output of `helm template`");
  AddPreset(values["presets"]["kubernetesAttributes"], "k8sattributes k8s_attributes", collector.config, findings);
  AddPreset(values["presets"]["resourceDetection"], "resourcedetection/env", collector.config, findings);
  collector.kind = findings.Word(values["mode"], "deployment daemonset statefulset").value_or("");
  const bool scales = findings.Flag(values["autoscaling"]["enabled"]).value_or(false);
  collector.replicas = scales ? values["autoscaling"]["minReplicas"] : values["replicaCount"];
  collector.memory = values["resources"]["limits"]["memory"];
  collector.grace_period = values["terminationGracePeriodSeconds"];
  collector.opens_receivers = !alternate;
  collector.mounts = values["extraVolumeMounts"];
  collector.volumes = values["extraVolumes"];
  collector.claims = values["statefulset"]["volumeClaimTemplates"].Children();
  collector.has_unnamed_service = values["service"]["enabled"].text() != "false";
  for (const Cursor& variable : values["extraEnvs"].Children()) {
    if (variable["value"].Is(Yaml::Kind::kScalar))
      collector.variables[variable["name"].text()] = variable["value"].text();
  }
  // Otherwise the Service is named after the release, which the values do not know.
  if (const std::string full = values["fullnameOverride"].text(); !full.empty()) {
    collector.name = full;
    collector.services.push_back({full, values["service"]["clusterIP"].text() == "None"});
  }
  collector.strategy = values["rollout"]["strategy"];
  collector.rolling_update = values["rollout"]["rollingUpdate"];
  ReadArguments(values["command"]["extraArgs"], collector, parser, findings);
  return collector;
}

}  // namespace

std::vector<Collector> ReadHelmValues(const Cursor& values, const std::string& name, YamlParser& parser,
                                      Findings& findings) {
  if (IsChart(values) || Among(values["mode"].text(), "deployment daemonset statefulset"))
    return {ReadChart(values, name, parser, findings)};
  std::vector<Collector> collectors;
  for (const Cursor& subchart : values.Children()) {
    if (!IsChart(subchart) || subchart["enabled"].text() == "false") continue;
    if (subchart["mode"].exists() || subchart.value->key == "opentelemetry-collector") {
      collectors.push_back(ReadChart(subchart, subchart.value->key, parser, findings));
    } else {
      findings.Error(subchart.where, "the defaults of this chart are unknown: import the output of `helm template`");
    }
  }
  return collectors;
}

}  // namespace tools::importing
