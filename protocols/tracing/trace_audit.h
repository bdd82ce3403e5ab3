// Audit of recorded traces: what each service exported, what is wrong with the traces, and how far clocks differ.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "protocols/tracing/clock_offsets.h"
#include "protocols/tracing/span_graph.h"

namespace tracing {

struct TraceAudit {
  struct Service {
    std::string name;  // "unknown_service" if its resource has none, as SDKs say
    std::uint64_t spans{};
    std::uint64_t traces{};
    std::uint64_t errors{};
    ClockOffset clock{};
  };
  struct Finding {
    Defect defect{};
    SpanSummary span;
    std::size_t service{};  // in `services`
  };

  std::uint64_t spans{};    // repeats and invalid ones included
  std::uint64_t invalid{};  // without usable ids: they belong to no trace
  std::uint64_t traces{};
  std::vector<Service> services;  // by name
  std::vector<Finding> findings;  // by trace
};

// The result does not depend on the order of exports or of spans. `max_skew`: see SpanGraph::Findings.
TraceAudit Audit(std::span<const RecordedExport> recording, core::Duration max_skew);

}  // namespace tracing
