#include "tools/inputs/collector_config/routes.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"

namespace tools::importing {
namespace {

constexpr std::size_t kMostRoutes = 100;

struct TracePipeline {
  Component self;
  std::vector<Component> receivers, processors, exporters;
};

std::vector<Component> ComponentsOf(const Cursor& root, const Cursor& pipeline, const std::string& section,
                                    Findings& findings) {
  std::vector<Component> components;
  const bool processors = section == "processors";
  const std::vector<Cursor> references = findings.List(pipeline[section]);
  if (references.empty() && !processors && findings.ok())
    findings.Error(pipeline[section].where, "want at least one; if another file has them, give both as A.yaml+B.yaml");
  if (references.size() > kMostRoutes) findings.Error(pipeline[section].where, "want at most 100");
  findings.Map(root[section]);
  for (const Cursor& reference : references) {
    if (!findings.Has(reference, Yaml::Kind::kScalar, "the id of a component")) continue;
    const std::string id = reference.text();
    const Cursor own = root[section][id], connector = processors ? Cursor{} : root["connectors"][id];
    const std::string shown = reference.value->substituted ? "its value" : SafeName(id);
    if (own.Is(Yaml::Kind::kUnknown) && own.value == root[section].value) continue;
    if (own.exists() && connector.exists()) {
      findings.Error(reference.where, shown + " is also the id of a connector");
    } else if (!own.exists() && !connector.exists()) {
      findings.Error(reference.where, absl::StrCat(shown, " is not defined under ", section,
                                                   "; if another file defines it, give both as A.yaml+B.yaml"));
    } else if (!HasId(components, id)) {
      const bool batches = processors && Among(TypeOfId(id), "queuebatch queue_batch");
      components.push_back({id, batches ? "batch" : TypeOfId(id), own.exists() ? own : connector});
    } else if (processors) {
      findings.Error(reference.where, shown + " is listed twice");
    }
  }
  return components;
}

struct RouteSearch {
  Cursor connectors;
  Findings& findings;
  std::vector<TracePipeline> pipelines{};
  std::vector<Route> routes{};

  void Follow(Route route, const TracePipeline& pipeline) {
    const YamlKey& where = pipeline.self.config.where;
    if (HasId(route.pipelines, pipeline.self.id)) findings.Error(where, "its connectors form a cycle");
    if (routes.size() > kMostRoutes || route.pipelines.size() + route.processors.size() > kMostRoutes)
      findings.Error(where, "want at most 100 routes through a collector, of at most 100 steps");
    if (!findings.ok()) return;
    route.pipelines.push_back(pipeline.self);
    for (const Component& processor : pipeline.processors) route.processors.push_back(processor);
    for (const Component& exporter : pipeline.exporters) {
      const bool connects = connectors[exporter.id].exists();
      if (connects && FollowConnector(route, exporter)) continue;
      route.exporter = exporter;
      // signalfx only notes which services run on which hosts (signalfxexporter/internal/correlation).
      route.delivers = !connects && !Among(exporter.type, "debug logging nop file signalfx");
      routes.push_back(route);
    }
  }

  // Whether the connector leads to a trace pipeline.
  bool FollowConnector(Route route, const Component& connector) {
    route.connectors.push_back(connector);
    bool leads = false;
    for (const TracePipeline& next : pipelines) {
      if (!HasId(next.receivers, connector.id)) continue;
      leads = true;
      Follow(route, next);
    }
    return leads;
  }
};

}  // namespace

std::vector<Route> RoutesOf(const Collector& collector, Findings& findings) {
  const Cursor root = collector.root();
  RouteSearch search{root["connectors"], findings};
  for (const Cursor& section : findings.Map(root)) {
    if (!Among(section.value->key, "receivers processors exporters connectors extensions service"))
      findings.NotModelled(section.where, "is no section of a configuration, and is left out");
  }
  findings.Map(search.connectors);
  for (const Cursor& pipeline : findings.Map(root["service"]["pipelines"])) {
    const std::string& id = pipeline.value->key;
    if (Among(TypeOfId(id), "metrics logs profiles")) continue;
    if (TypeOfId(id) != "traces")
      findings.Error(pipeline.where, "want a pipeline of traces, metrics, logs or profiles");
    for (const Cursor& key : findings.Map(pipeline)) {
      if (!Among(key.value->key, "receivers processors exporters"))
        findings.Error(key.where, "want receivers, processors or exporters");
    }
    search.pipelines.push_back({{id, "traces", pipeline},
                                ComponentsOf(root, pipeline, "receivers", findings),
                                ComponentsOf(root, pipeline, "processors", findings),
                                ComponentsOf(root, pipeline, "exporters", findings)});
  }
  for (const TracePipeline& pipeline : search.pipelines) {
    Route route;
    for (const Component& receiver : pipeline.receivers) {
      if (!search.connectors[receiver.id].exists()) route.receivers.push_back(receiver);
    }
    if (!route.receivers.empty()) search.Follow(route, pipeline);
  }
  return std::move(search.routes);
}

std::string TypeOfId(const std::string& id) { return id.substr(0, id.find('/')); }

bool HasType(const std::vector<Component>& components, const std::string& type) {
  return std::any_of(components.begin(), components.end(), [&](const Component& one) { return one.type == type; });
}

bool HasId(const std::vector<Component>& components, const std::string& id) {
  return std::any_of(components.begin(), components.end(), [&](const Component& one) { return one.id == id; });
}

}  // namespace tools::importing
