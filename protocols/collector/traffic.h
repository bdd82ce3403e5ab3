// Traffic: the exports of a run's virtual applications. Recorded exports are replayed at the recorded pace. Generated
// services create spans by calling one another inside the simulation.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "protocols/core/pool.h"
#include "protocols/core/types.h"
#include "protocols/tracing/span.h"

namespace collector::inline shipped {
namespace tiers {
struct Topology;
}

// A batch processor and an OTLP exporter. The batch and queue defaults are an SDK's (OpenTelemetry specification,
// "Batching processor"). The retry defaults are those of the Collector's exporters. docs/reference/fields.md lists
// both sets.
struct ExporterConfig {
  core::Duration schedule_delay = std::chrono::seconds(5);
  std::uint32_t max_batch = 512;   // spans
  std::uint32_t max_queue = 2048;  // spans; more are dropped and counted
  core::Duration timeout = std::chrono::seconds(30);
  core::Duration initial_backoff = std::chrono::seconds(5);  // then times 1.5, jitter of half
  core::Duration max_backoff = std::chrono::seconds(30);
  core::Duration give_up = std::chrono::seconds(300);  // after the first attempt; 0: never
  core::Duration deadline{};                           // for an export with all its retries; 0: none
  bool one_endpoint = false;                           // it stays with one collector of the first tier
  bool regional = false;                               // it uses only the collectors of its region: Traffic::homes
};
// The longest time until an exporter without an answer retries at another collector.
inline core::Duration AskAgain(const ExporterConfig& exporter) {
  const core::Duration pause = exporter.max_backoff * 3 / 2;
  return exporter.timeout + (exporter.deadline.count() > 0 ? std::min(pause, exporter.deadline) : pause);
}

// Virtual services that call one another. With no services, no traffic is generated.
struct GeneratedConfig {
  std::uint32_t services = 0;
  core::Between every{};      // between two requests that enter the system
  std::uint32_t depth = 3;    // of the call tree
  std::uint32_t fan_out = 2;  // maximum number of calls per operation
  core::Between work{};       // duration of an operation
  std::uint32_t slow = 0;     // parts per billion of the called operations that take `slow_work` instead
  core::Between slow_work{};
  bool shared_ids = false;             // a call is reported as two spans with one id, as by Zipkin
  bool early_reports = false;          // a span is also reported when it starts, without an end
  std::uint32_t spans_per_second = 0;  // of all services together; 0: requests enter at the pace of `every`
  std::uint32_t span_size = 0;         // bytes; 0: no padding
  std::uint32_t failed_traces = 0;     // parts per billion of the requests in which one operation fails
  std::uint32_t slow_traces = 0;       // parts per billion of the requests whose root takes `slow_work`
  bool rich = false;                   // see tracing/span_details.h; each caller also writes to the tracestate
};

// Collectors between the applications and the cluster. Their nodes come after the cluster's, before the applications.
struct TiersOnTheWay {
  std::shared_ptr<const tiers::Topology> topology;  // null if there are no tiers
  std::uint32_t nodes = 0;
  std::uint32_t entries = 0;  // how many nodes of the first tier one application exports to
  // if above 1, each region has `entries` nodes, and an application uses only its own region's
  std::uint32_t regions = 1;
  bool has_service = false;  // it leads each new connection to a node of the first tier that is ready
};

// The collectors of one region that applications export to. Their numbers are `step` apart.
struct Home {
  std::uint32_t first = 0;
  std::uint32_t count = 0;
  std::uint32_t step = 1;
};

struct Traffic {
  std::vector<tracing::RecordedExport> recorded;  // sorted by time
  std::uint32_t speed = 1;                        // multiple of the recorded pace
  GeneratedConfig generated;
  ExporterConfig exporter;
  TiersOnTheWay tiers{};
  // Generated load ends at this time, if that is before the end of the storm. An observer may lower it during the run.
  const core::Duration* load_limit = nullptr;
  std::vector<Home> homes{};  // by region; empty unless the exporter is regional
};

// Assigns the recorded exports to applications. There is one application per service.name, in the order of their first
// exports. The generated services follow.
struct Assignment {
  std::vector<core::List<std::uint32_t>> recorded;  // by application: indices into Traffic::recorded
  std::uint32_t replaying = 0;                      // applications that replay
  std::uint32_t applications() const { return static_cast<std::uint32_t>(recorded.size()); }
};
Assignment Assign(const Traffic& traffic);

// The time from the start of the run to the last recorded export.
core::Duration ReplayLength(const Traffic& traffic);

// The timeout of one attempt to export. A sender that is no collector of a tier has that of the applications.
core::Duration ExportTimeout(const Traffic& traffic, core::NodeId sender, core::NodeId receiver);

}  // namespace collector::inline shipped
