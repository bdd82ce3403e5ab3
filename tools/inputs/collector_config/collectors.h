// Finds the collectors in the files: each has a configuration, and perhaps a manifest that says how it runs.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "tools/inputs/collector_config/findings.h"
#include "tools/inputs/collector_config/variables.h"
#include "tools/inputs/collector_config/yaml.h"

namespace tools::importing {

struct KubernetesService {
  std::string name;
  bool headless = false;
  Cursor ports{};
};

struct Collector {
  std::string name;  // of its tier
  Yaml config;
  std::string config_key{};  // the path of `config` in its document
  Variables variables{};

  std::string kind{};                           // as --kind takes it; empty: unknown
  Cursor replicas{}, memory{}, grace_period{};  // without a file: no manifest has a place for it
  std::string name_space{};
  std::vector<KubernetesService> services{};
  bool opens_receivers = false;         // the operator and the Helm chart fill in an address that others can reach
  Cursor mounts{}, volumes{};           // of its container and pod; without a file: no manifest has a place for them
  Cursor strategy{}, rolling_update{};  // of a Deployment
  std::vector<Cursor> claims{};         // of persistent volumes, and their templates
  bool has_unnamed_service = false;

  [[nodiscard]] Cursor root() const { return Cursor::Root(config, config_key); }
};

// Owns everything that collectors refer to.
struct Sources {
  YamlParser parser;
  std::deque<std::string> file_names;
  std::deque<Yaml> documents;
};

// A configuration, or a part of one, that a workload may mount.
struct ConfigFile {
  Collector collector;
  std::string file_name;  // or its key in the ConfigMap
  Cursor config_map{};    // absent: a plain file
  bool mounted = false;
};

// The names are distinct and valid for tiers, and the variables are substituted.
std::vector<Collector> FindCollectors(const ImportOptions& options, Sources& sources, Findings& findings);

// import.cc. The remaining steps of an import. It fails if `findings` already has an error.
absl::StatusOr<Imported> ImportCollectors(const std::vector<Collector>& collectors, const ImportOptions& options,
                                          Findings& findings);

// Whether a map has a section of a Collector's configuration.
bool IsConfig(const Cursor& at);
// Returns a valid name that is not in `taken`, and adds it there.
std::string UniqueName(const std::string& wish, std::vector<std::string>& taken);

// manifests.cc. Returns the operator's collectors, and the workloads that mount one of `files`. First adds the values
// of ConfigMaps to `files`.
std::vector<Collector> ReadManifests(const std::vector<Cursor>& resources, std::vector<ConfigFile>& files,
                                     YamlParser& parser, Findings& findings);
// Applies the --set arguments of a container, and notes the others that change its behaviour.
void ReadArguments(const Cursor& arguments, Collector& collector, YamlParser& parser, Findings& findings);

// helm.cc. Returns the collectors in a file of Helm values.
std::vector<Collector> ReadHelmValues(const Cursor& values, const std::string& name, YamlParser& parser,
                                      Findings& findings);

}  // namespace tools::importing
