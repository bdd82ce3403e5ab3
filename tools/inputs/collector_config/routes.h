// A route is one way of a span through a collector: from a receiver, through pipelines and connectors, to an exporter.
#pragma once

#include <string>
#include <vector>

#include "tools/inputs/collector_config/collectors.h"
#include "tools/inputs/collector_config/vendors.h"

namespace tools::importing {

inline constexpr const char* kModelledProcessors = "memory_limiter groupbytrace tail_sampling batch";

struct Component {
  std::string id;    // TYPE or TYPE/NAME
  std::string type;  // the processor `queuebatch` counts as `batch`, which it replaces
  Cursor config;

  [[nodiscard]] bool balances() const { return Among(type, "loadbalancing load_balancing"); }
  [[nodiscard]] bool takes_turns() const { return Among(type, "roundrobin round_robin"); }
  [[nodiscard]] Cursor queue() const { return config[QueueKeyOf(type)]; }  // of an exporter
};

struct Route {
  std::vector<Component> pipelines, receivers, processors, connectors;
  Component exporter;
  bool delivers = false;  // false: the exporter only logs, or is a connector to another signal
};

// Also reports the mistakes in trace pipelines that a Collector refuses (otelcol/config.go, Validate).
std::vector<Route> RoutesOf(const Collector& collector, Findings& findings);

std::string TypeOfId(const std::string& id);
bool HasType(const std::vector<Component>& components, const std::string& type);
bool HasId(const std::vector<Component>& components, const std::string& id);

}  // namespace tools::importing
