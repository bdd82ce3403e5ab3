// An audit of recorded traces: span counts per service, structural defects, and clock offsets.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "protocols/tracing/span_graph.h"
#include "tools/inputs/traces/clock_offsets.h"

namespace tracing::inline shipped {

struct TraceAudit {
  struct Host {
    std::string name;
    ClockOffset clock{};
  };
  struct Service {
    std::string name;  // "unknown_service" if its resource has none, as in the SDKs
    std::uint64_t spans{};
    std::uint64_t traces{};
    std::uint64_t errors{};
    ClockOffset clock{};            // of most of its hosts
    std::vector<Host> odd_hosts{};  // whose clocks certainly differ from that; sorted by name
  };
  struct Finding {
    Defect defect{};
    SpanSummary span;
    std::size_t service{};  // index into `services`
  };

  std::uint64_t spans{};    // including duplicates and invalid spans
  std::uint64_t invalid{};  // without usable ids: they belong to no trace
  std::uint64_t traces{};
  std::vector<Service> services;  // sorted by name
  std::vector<Finding> findings;  // sorted by trace
};

// The result does not depend on the order of exports or of spans. `max_skew`: see SpanGraph::Findings.
TraceAudit Audit(std::span<const RecordedExport> recording, core::Duration max_skew);

}  // namespace tracing::inline shipped
