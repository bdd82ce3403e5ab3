#include "tools/inputs/collector_config/collectors.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "scenarios/format/file.h"
#include "scenarios/format/text.h"
#include "scenarios/scenario.pb.h"

namespace tools::importing {
namespace {

constexpr std::size_t kMostCollectors = 64;

std::vector<Yaml> ReadDocuments(const std::string& file, Sources& sources, Findings& findings) {
  findings.result.files.push_back(file);
  const absl::StatusOr<std::string> text = scenarios::ReadTextFile(file, kMostYamlBytes);
  if (!text.ok()) {
    findings.Error(text.status());
    return {};
  }
  auto documents = sources.parser.ParseFile(*text, sources.file_names.emplace_back(scenarios::Printable(file)));
  if (documents.ok()) return *std::move(documents);
  findings.Error(documents.status());
  return {};
}

std::vector<std::string> FilesOf(const std::string& argument) {
  std::error_code ignored;
  if (argument.find('+') == std::string::npos || std::filesystem::exists(argument, ignored)) return {argument};
  return absl::StrSplit(argument, '+');
}

std::vector<Yaml> ReadMerged(const std::vector<std::string>& files, Sources& sources, Findings& findings) {
  if (files.size() == 1) return ReadDocuments(files[0], sources, findings);
  Yaml merged;
  for (const std::string& file : files) {
    const std::vector<Yaml> documents = ReadDocuments(file, sources, findings);
    if (documents.size() > 1) findings.Error({file}, "has several documents, so + cannot merge it");
    if (!documents.empty()) MergeYaml(merged, documents[0]);
  }
  return {merged};
}

// agent/config.yaml is named after its folder.
std::string NameOfFile(const std::filesystem::path& file) {
  const std::string stem = file.stem().string(), folder = file.parent_path().filename().string();
  return Among(stem, "config values") && !folder.empty() && folder[0] != '.' ? folder : stem;
}

struct Contents {
  std::vector<Cursor> resources;
  std::vector<ConfigFile> files;
  std::vector<Collector> collectors;
};

void Classify(const Cursor& document, const std::filesystem::path& file, Contents& to, YamlParser& parser,
              Findings& findings) {
  const std::string kind = document["kind"].text();
  if (kind.ends_with("List")) {
    for (const Cursor& item : findings.List(document["items"])) to.resources.push_back(item);
  } else if (!kind.empty() && (document["metadata"].exists() || kind == "Kustomization")) {
    to.resources.push_back(document);
  } else if (IsConfig(document)) {
    to.files.push_back({{NameOfFile(file), *document.value}, file.filename().string()});
  } else {
    std::vector<Collector> found = ReadHelmValues(document, NameOfFile(file), parser, findings);
    if (found.empty() && findings.ok())
      findings.Error(document.where,
                     "want a Collector's configuration, values of the chart opentelemetry-collector, or Kubernetes "
                     "resources as `helm template` prints them");
    for (Collector& collector : found) to.collectors.push_back(std::move(collector));
  }
}

bool StandsAlone(const Collector& collector) {
  const Cursor root = collector.root();
  const std::vector<Cursor> pipelines = root["service"]["pipelines"].Children();
  return root["receivers"].set() && root["exporters"].set() && !pipelines.empty() &&
         std::all_of(pipelines.begin(), pipelines.end(),
                     [](const Cursor& pipeline) { return pipeline["receivers"].set() && pipeline["exporters"].set(); });
}

void AddUnmounted(std::vector<ConfigFile>& files, std::vector<Collector>& collectors, Findings& findings) {
  const ConfigFile* previous = nullptr;
  for (ConfigFile& file : files) {
    if (file.mounted) continue;
    const bool beside = previous != nullptr && previous->config_map.value == file.config_map.value;
    if (beside && !(StandsAlone(collectors.back()) && StandsAlone(file.collector))) {
      findings.Assumed(file.collector.root().where,
                       "is merged over " + collectors.back().root().where.file + ", because one of them is incomplete");
      MergeYaml(collectors.back().config, file.collector.config);
    } else {
      collectors.push_back(std::move(file.collector));
    }
    previous = &file;
  }
}

// The Collector reads the top-level key `a::b` as `b` within `a` (confmap, NewFromStringMap).
void ExpandKeyPaths(Yaml& config) {
  const auto is_path = [](const Yaml& child) { return child.key.find("::") != std::string::npos; };
  std::vector<Yaml> paths;
  std::ranges::copy_if(config.children, std::back_inserter(paths), is_path);
  for (Yaml& value : paths) {
    const std::string path = value.key;
    std::vector<std::string> keys = absl::StrSplit(path, "::");
    if (keys.size() > kMostDepth) continue;
    for (; !keys.empty(); keys.pop_back()) {
      value.key = keys.back();
      Yaml map{.kind = Yaml::Kind::kMap, .file = value.file, .line = value.line};
      map.children.push_back(std::move(value));
      value = std::move(map);
    }
    std::erase_if(config.children, [&](const Yaml& child) { return child.key == path; });
    MergeYaml(config, value);
  }
}

Variables GivenVariables(const ImportOptions& options, Findings& findings) {
  Variables variables;
  for (const std::string& typed : options.env) {
    const std::string name = typed.substr(0, typed.find('='));
    if (name == typed || !IsVariableName(name)) {
      findings.Error({.key = "--env"}, "want NAME=VALUE");
    } else {
      variables[name] = typed.substr(name.size() + 1);
    }
  }
  return variables;
}

}  // namespace

bool IsConfig(const Cursor& at) {
  if (!at.Is(Yaml::Kind::kMap)) return false;
  for (const char* section : {"receivers", "processors", "exporters", "connectors", "extensions"}) {
    if (at[section].exists() && !at[section].Is(Yaml::Kind::kList)) return true;
  }
  return at["service"]["pipelines"].exists() || at["service"]["telemetry"].exists();
}

std::string UniqueName(const std::string& wish, std::vector<std::string>& taken) {
  std::string base = wish.substr(0, 36);
  std::replace_if(
      base.begin(), base.end(), [](unsigned char c) { return !absl::ascii_isalnum(c) && c != '_'; }, '-');
  base.erase(0, base.find_first_not_of('-'));
  if (base.empty()) base = "unnamed";
  std::string name = base;
  for (int number = 2; std::count(taken.begin(), taken.end(), name) > 0; ++number)
    name = base + "-" + std::to_string(number);
  return taken.emplace_back(name);
}

std::vector<Collector> FindCollectors(const ImportOptions& options, Sources& sources, Findings& findings) {
  Contents contents;
  for (const std::string& argument : options.files) {
    const std::vector<std::string> files = FilesOf(argument);
    std::vector<Yaml> documents = ReadMerged(files, sources, findings);
    if (documents.empty()) findings.Ignored({scenarios::Printable(argument)}, "is empty");
    if (!findings.ok()) continue;
    for (Yaml& document : documents)
      Classify(Cursor::Root(sources.documents.emplace_back(std::move(document))), files[0], contents, sources.parser,
               findings);
  }
  std::vector<Collector> collectors = ReadManifests(contents.resources, contents.files, sources.parser, findings);
  for (Collector& collector : contents.collectors) collectors.push_back(std::move(collector));
  AddUnmounted(contents.files, collectors, findings);
  if (collectors.size() > kMostCollectors) findings.Error({}, "the files have more than 64 collectors");
  if (!findings.ok()) return {};
  if (collectors.empty())
    findings.Error({Commas(options.files)}, "found no configuration of a Collector; add its file or ConfigMap");
  for (const YamlKey& key : sources.parser.repeated_keys)
    findings.Assumed(key, "the last value of a repeated key, which a Collector refuses in its own file");

  // A path of --set could not begin with a tier that is named like a field.
  std::vector<std::string> reserved = scenarios::FieldNames(*faultline::scenarios::Scenario::descriptor());
  reserved.insert(reserved.end(), {"backend", "application"});
  std::vector<std::string> names = reserved;
  const Variables given = GivenVariables(options, findings);
  for (Collector& collector : collectors) {
    const bool clashes = std::count(reserved.begin(), reserved.end(), collector.name) > 0;
    collector.name = UniqueName(collector.name + (clashes ? "-collector" : ""), names);
    for (const auto& [name, value] : given) collector.variables[name] = value;
    ExpandKeyPaths(collector.config);
    Substitute(collector.config, collector.variables, sources.parser);
  }
  if (options.only.empty()) return collectors;
  names.erase(names.begin(), names.begin() + static_cast<std::ptrdiff_t>(reserved.size()));
  for (const std::string& name : options.only) CheckOptionNames("--only", {name + "="}, names, findings);
  std::erase_if(collectors, [&](const Collector& collector) {
    return std::count(options.only.begin(), options.only.end(), collector.name) == 0;
  });
  return collectors;
}

}  // namespace tools::importing
