// Connects the programs of a run to the backend, according to the configurations of its Collectors.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/plan.h"
#include "sim/report.h"
#include "tools/inputs/collector_config/running.h"
#include "tools/programs/collectors/export_link.h"

namespace tools::programs {

struct Connections {
  std::vector<std::optional<CollectorOutline>> collectors;  // by member
  std::vector<OtlpReceiver> receivers;                      // of the spans that enter the pipeline; may be empty
  std::vector<std::uint16_t> backend_ports;
  std::vector<sim::Note> notes;
  core::Duration wait{};  // for which the Collectors may hold a span, one after another

  // For each member and the backend: whether it is a Collector, has an `otlp_port` or is the backend.
  [[nodiscard]] std::vector<bool> TakersOfOtlp() const;
};

// Adds faultline's backend to the plan, unless the programs store the spans. It gets each host name that a Collector
// exports to, and that no node has. Services get OTEL_EXPORTER_OTLP_ENDPOINT.
Connections Connect(sim::Plan& plan);

// The error that the members have logged most often, as a note. Nothing: they have logged none.
std::optional<sim::Note> CommonestError(const sim::Report& report);

}  // namespace tools::programs
