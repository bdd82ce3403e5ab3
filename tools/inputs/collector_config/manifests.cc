// Reads Kubernetes resources: ConfigMaps, the workloads that mount them, their Services, and the resources of the
// OpenTelemetry Operator. A Secret is never read.
#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_replace.h"
#include "tools/inputs/collector_config/collectors.h"

namespace tools::importing {
namespace {

std::string ResourceName(const Cursor& resource) { return resource["metadata"]["name"].text(); }
std::string ResourceSpace(const Cursor& resource) { return resource["metadata"]["namespace"].text(); }

bool Neighbours(const Cursor& one, const Cursor& other) {
  return ResourceSpace(one).empty() || ResourceSpace(other).empty() || ResourceSpace(one) == ResourceSpace(other);
}

std::string LastPart(const std::string& path) { return path.substr(path.find_last_of("/:=") + 1); }

// The names of the files in a container's --config arguments, in order.
std::vector<std::string> ConfigArguments(const Cursor& container) {
  std::vector<std::string> names;
  std::string previous;
  for (const char* list : {"command", "args"}) {
    for (const Cursor& argument : container[list].Children()) {
      for (const std::string& word : SplitWords(argument.text())) {
        if (previous == "--config" || word.starts_with("--config=")) names.push_back(LastPart(word));
        previous = word;
      }
    }
  }
  return names;
}

bool LooksLikeCollector(const Cursor& container) {
  const std::string names = container["name"].text() + " " + container["image"].text();
  return names.find("collector") != std::string::npos || names.find("otelcol") != std::string::npos;
}

// The Collector reads `a.b=c` as one more configuration, `a::b: c` (otelcol/flags.go). Kubernetes expands $(NAME).
void ApplySet(const Cursor& argument, const std::string& assignment, Collector& collector, YamlParser& parser,
              Findings& findings) {
  const std::size_t equals = assignment.find('=');
  if (equals != std::string::npos && !absl::StrContains(assignment, "$(")) {
    Yaml text = *argument.value;
    text.block_line = 0;
    text.text = absl::StrReplaceAll(assignment.substr(0, equals), {{".", "::"}}) + ": " + assignment.substr(equals + 1);
    if (const absl::StatusOr<Yaml> set = parser.ParseScalar(text); set.ok() && set->children.size() == 1) {
      collector.config.Entry(set->children[0].key) = set->children[0];
      findings.result.overrides.push_back(argument.where);
      return findings.Modelled(argument.where, "--set overrides the configuration");
    }
  }
  findings.NotModelled(argument.where, "--set is not applied", kRiskEitherWay);
}

class ManifestReader {
 public:
  ManifestReader(const std::vector<Cursor>& resources, std::vector<ConfigFile>& files, YamlParser& parser,
                 Findings& findings)
      : resources_(resources), files_(files), parser_(parser), findings_(findings) {}

  std::vector<Collector> collectors;

  void ReadConfigMap(const Cursor& resource) {
    for (const Cursor& entry : resource["data"].Children()) {
      const std::string text = entry.text();
      const auto has = [&](const char* word) { return text.find(word) != std::string::npos; };
      if (!has("exporters") && !has("processors") && !has("receivers") && !has("pipelines")) continue;
      absl::StatusOr<Yaml> config = parser_.ParseScalar(*entry.value);
      if (!config.ok() && (has("exporters:") || has("processors:") || has("pipelines:")))
        findings_.Error(config.status());
      if (config.ok() && IsConfig(Cursor::Root(*config)))
        files_.push_back({{ResourceName(resource), *std::move(config)}, entry.value->key, resource});
    }
  }

  void ReadOperatorResource(const Cursor& resource) {
    const Cursor spec = resource["spec"], config = spec["config"];
    if (!config.set()) return findings_.Error(config.where, "is missing");
    const bool is_text = config.Is(Yaml::Kind::kScalar);
    absl::StatusOr<Yaml> parsed = is_text ? parser_.ParseScalar(*config.value) : *config.value;
    if (!parsed.ok()) return findings_.Error(parsed.status());
    Collector collector{ResourceName(resource), *std::move(parsed), is_text ? "" : config.where.key};
    collector.kind = findings_.Word(spec["mode"], "deployment daemonset statefulset sidecar").value_or("deployment");
    const Cursor least = spec["autoscaler"]["minReplicas"];
    collector.replicas = least.set() ? least : spec["replicas"];
    collector.services = {{collector.name + "-collector"}, {collector.name + "-collector-headless", true}};
    collector.opens_receivers = true;
    for (const Cursor& argument : spec["args"].Children()) {
      if (argument.value->key == "set") ApplySet(argument, argument.text(), collector, parser_, findings_);
      if (Among(argument.value->key, "feature-gates config"))
        findings_.NotModelled(argument.where, "is not applied", kRiskEitherWay);
    }
    collector.strategy = spec["deploymentUpdateStrategy"]["type"];
    collector.rolling_update = spec["deploymentUpdateStrategy"]["rollingUpdate"];
    ReadContainer(resource, spec, spec, collector);
    collectors.push_back(std::move(collector));
  }

  void ReadWorkload(const Cursor& resource) {
    const Cursor pod = resource["spec"]["template"];
    for (const Cursor& container : Each(pod["spec"]["containers"])) {
      Collector collector{ResourceName(resource), {}};
      for (ConfigFile* file : ConfigsOf(resource, pod["spec"], container)) {
        if (!Afford(file->collector.config.Bytes())) return;
        MergeYaml(collector.config, file->collector.config);
        file->mounted = true;
      }
      if (collector.config.kind == Yaml::Kind::kNull) continue;
      collector.kind = absl::AsciiStrToLower(resource["kind"].text());
      collector.replicas = resource["spec"]["replicas"];
      for (const Cursor& scaler : Near(resource, "HorizontalPodAutoscaler")) {
        if (scaler["spec"]["scaleTargetRef"]["name"].text() == collector.name)
          collector.replicas = scaler["spec"]["minReplicas"];
      }
      ReadServices(resource, pod["metadata"]["labels"], collector);
      ReadContainer(resource, pod["spec"], container, collector);
      collector.strategy = resource["spec"]["strategy"]["type"];
      collector.rolling_update = resource["spec"]["strategy"]["rollingUpdate"];
      for (const char* list : {"command", "args"}) ReadArguments(container[list], collector, parser_, findings_);
      collectors.push_back(std::move(collector));
      return;  // another container with the same volume is a helper
    }
    for (const Cursor& container : Each(pod["spec"]["containers"])) {
      if (LooksLikeCollector(container))
        findings_.NotModelled(container.where, "is left out, because its configuration is not among the files",
                              kNoRisk);
    }
  }

 private:
  struct Mounted {
    std::string name;
    ConfigFile* file;
  };

  // Searches count against the limit on memory too, which bounds their time.
  bool Afford(std::size_t bytes) {
    if (parser_.Afford(bytes)) return true;
    findings_.Error({}, "the manifests refer to one another too often: import fewer resources");
    return false;
  }
  bool AffordSteps(std::size_t steps) { return Afford(32 * steps); }
  std::vector<Cursor> Each(const Cursor& list) {
    return list.exists() && AffordSteps(list.value->children.size()) ? list.Children() : std::vector<Cursor>{};
  }
  std::vector<Cursor> Near(const Cursor& resource, const char* kind) {
    std::vector<Cursor> found;
    if (!AffordSteps(resources_.size())) return found;
    for (const Cursor& other : resources_) {
      if (other["kind"].text() == kind && Neighbours(resource, other)) found.push_back(other);
    }
    return found;
  }
  Cursor DataOf(const Cursor& resource, const Cursor& reference) {
    if (!reference.set()) return {};
    for (const Cursor& map : Near(resource, "ConfigMap")) {
      if (ResourceName(map) == reference["name"].text()) return map["data"];
    }
    return {};
  }

  void AddMounted(const Cursor& resource, const Cursor& mount, const Cursor& reference, std::vector<Mounted>& mounted) {
    if (!reference.set() || !AffordSteps(files_.size())) return;
    for (ConfigFile& file : files_) {
      if (ResourceName(file.config_map) != reference["name"].text() || !Neighbours(resource, file.config_map)) continue;
      std::string path = reference["items"].set() ? "" : file.file_name;
      for (const Cursor& item : Each(reference["items"])) {
        if (item["key"].text() == file.file_name) path = item["path"].text();
      }
      if (mount["subPath"].set()) path = mount["subPath"].text() == path ? mount["mountPath"].text() : "";
      if (!path.empty()) mounted.push_back({LastPart(path), &file});
    }
  }

  std::vector<ConfigFile*> ConfigsOf(const Cursor& resource, const Cursor& pod, const Cursor& container) {
    std::vector<Mounted> mounted;
    for (const Cursor& mount : Each(container["volumeMounts"])) {
      for (const Cursor& volume : Each(pod["volumes"])) {
        if (volume["name"].text() != mount["name"].text()) continue;
        AddMounted(resource, mount, volume["configMap"], mounted);
        for (const Cursor& source : Each(volume["projected"]["sources"]))
          AddMounted(resource, mount, source["configMap"], mounted);
      }
    }
    ConfigFile* const only = mounted.size() == 1 ? mounted[0].file : nullptr;
    const std::vector<std::string> names = ConfigArguments(container);
    if (!AffordSteps((names.size() + 1) * (files_.size() + mounted.size()))) return {};
    // Kustomize and `kubectl create configmap` make a ConfigMap from a plain file.
    for (ConfigFile& file : files_) {
      if (!file.config_map.exists()) mounted.push_back({file.file_name, &file});
    }
    std::vector<ConfigFile*> configs;
    for (const std::string& name : names) {
      const auto found =
          std::find_if(mounted.begin(), mounted.end(), [&](const Mounted& one) { return one.name == name; });
      if (found != mounted.end()) configs.push_back(found->file);
    }
    if (configs.empty() && only != nullptr) configs.push_back(only);
    if (!configs.empty() && configs.size() < names.size())
      findings_.NotModelled(container.where, "a --config argument names a configuration that is not among the files",
                            kRiskEitherWay);
    return configs;
  }

  void ReadServices(const Cursor& resource, const Cursor& labels, Collector& collector) {
    for (const Cursor& service : Near(resource, "Service")) {
      const Cursor spec = service["spec"];
      const std::vector<Cursor> selector = Each(spec["selector"]);
      const auto matches = [&](const Cursor& label) { return labels[label.value->key].text() == label.text(); };
      if (!selector.empty() && std::all_of(selector.begin(), selector.end(), matches))
        collector.services.push_back({ResourceName(service), spec["clusterIP"].text() == "None", spec["ports"]});
    }
  }

  void ReadContainer(const Cursor& resource, const Cursor& pod, const Cursor& container, Collector& collector) {
    collector.name_space = ResourceSpace(resource);
    collector.memory = container["resources"]["limits"]["memory"];
    collector.grace_period = pod["terminationGracePeriodSeconds"];
    collector.mounts = container["volumeMounts"];
    collector.volumes = pod["volumes"];
    collector.claims = Each(resource["spec"]["volumeClaimTemplates"]);
    for (const Cursor& claim : Near(resource, "PersistentVolumeClaim")) collector.claims.push_back(claim);
    const auto define = [&](const std::string& name, const Cursor& value) {
      collector.variables.erase(name);
      if (value.Is(Yaml::Kind::kScalar) && Afford(name.size() + value.value->Bytes()))
        collector.variables[name] = value.text();
    };
    for (const Cursor& source : Each(container["envFrom"])) {
      for (const Cursor& entry : Each(DataOf(resource, source["configMapRef"])))
        define(source["prefix"].text() + entry.value->key, entry);
    }
    for (const Cursor& variable : Each(container["env"])) {
      const Cursor reference = variable["valueFrom"]["configMapKeyRef"];
      define(variable["name"].text(),
             reference.set() ? DataOf(resource, reference)[reference["key"].text()] : variable["value"]);
    }
  }

  const std::vector<Cursor>& resources_;
  std::vector<ConfigFile>& files_;
  YamlParser& parser_;
  Findings& findings_;
};

}  // namespace

void ReadArguments(const Cursor& arguments, Collector& collector, YamlParser& parser, Findings& findings) {
  constexpr std::string_view kSet = "--set=";
  std::string previous;
  for (const Cursor& argument : arguments.Children()) {
    const std::string text = argument.text();
    if (std::exchange(previous, text) == "--set") {
      ApplySet(argument, text, collector, parser, findings);
    } else if (text.starts_with(kSet)) {
      ApplySet(argument, text.substr(kSet.size()), collector, parser, findings);
    } else if (text != "--set") {
      for (const std::string flag : {"--set", "--feature-gates"}) {  // also within a shell's command
        if (absl::StrContains(text, flag))
          findings.NotModelled(argument.where, flag + " is not applied", kRiskEitherWay);
      }
    }
  }
}

std::vector<Collector> ReadManifests(const std::vector<Cursor>& resources, std::vector<ConfigFile>& files,
                                     YamlParser& parser, Findings& findings) {
  ManifestReader reader(resources, files, parser, findings);
  for (const Cursor& resource : resources) {
    if (resource["kind"].text() == "ConfigMap") reader.ReadConfigMap(resource);
  }
  for (const Cursor& resource : resources) {
    const std::string kind = resource["kind"].text();
    if (kind == "OpenTelemetryCollector") reader.ReadOperatorResource(resource);
    if (Among(kind, "Deployment DaemonSet StatefulSet")) reader.ReadWorkload(resource);
  }
  return std::move(reader.collectors);
}

}  // namespace tools::importing
