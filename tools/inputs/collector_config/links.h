// Links: finds the collector to which each route leads, by its options, Services and names.
#pragma once

#include <string>
#include <vector>

#include "tools/inputs/collector_config/routes.h"

namespace tools::importing {

// A route, and the collector that it leads to.
struct Edge {
  const Collector* from;
  Route route;
  const Collector* to = nullptr;  // null: a backend
  bool wanted = true;             // by --pipeline and --exporter
  bool certain = false;           // `to` is from --link or a Service
  bool taken = false;             // by a tier

  [[nodiscard]] bool open() const { return wanted && route.delivers && !certain && to == nullptr; }
};

struct Links {
  std::vector<Edge> edges;
  const Collector* head = nullptr;  // the only one to which no other exports; null after an error
  std::vector<std::string> names;   // of the collectors with traces
};

Links FindLinks(const std::vector<Collector>& collectors, const ImportOptions& options, Findings& findings);

void RefuseCycle(Findings& findings);

}  // namespace tools::importing
