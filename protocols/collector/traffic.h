// Traffic: what the virtual applications of a run export. Recorded exports are
// replayed at their own pace; generated services make spans by calling one
// another inside the simulation.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "protocols/core/pool.h"
#include "protocols/core/types.h"
#include "protocols/tracing/span.h"

namespace collector {
namespace tiers {
struct Topology;
}

// A batch processor and an OTLP exporter. The defaults for batches and queue are those of an SDK (OpenTelemetry
// specification, "Batching processor"), those for retries the ones of the collector's exporters. scenarios/README.md
// has the defaults of each by name.
struct ExporterConfig {
  core::Duration schedule_delay = std::chrono::seconds(5);
  std::uint32_t max_batch = 512;   // spans
  std::uint32_t max_queue = 2048;  // spans; more are dropped and counted
  core::Duration timeout = std::chrono::seconds(30);
  core::Duration initial_backoff = std::chrono::seconds(5);  // then times 1.5, jitter of half
  core::Duration max_backoff = std::chrono::seconds(30);
  core::Duration give_up = std::chrono::seconds(300);  // after the first attempt; 0: never
  core::Duration deadline{};                           // for an export with all its retries; 0: none
};
// An exporter that is not answered has asked another collector within this.
inline core::Duration AskAgain(const ExporterConfig& exporter) {
  return exporter.timeout + exporter.max_backoff * 3 / 2;
}

// Virtual services that call one another; no services, no generated traffic.
struct GeneratedConfig {
  std::uint32_t services = 0;
  core::Between every{};      // between two requests that enter the system
  std::uint32_t depth = 3;    // of the call tree
  std::uint32_t fan_out = 2;  // calls that one operation makes at most
  core::Between work{};       // time an operation takes by itself
  std::uint32_t slow = 0;     // of a billion called operations take `slow_work` instead
  core::Between slow_work{};
  bool shared_ids = false;     // a call is reported as two spans with one id, as by Zipkin
  bool early_reports = false;  // a span is also reported when it starts, without an end
};

// Collectors between the applications and the cluster. Their nodes come after the cluster's, before the applications.
struct TiersOnTheWay {
  std::shared_ptr<const tiers::Topology> topology;  // null: there are none
  std::uint32_t nodes = 0;
  std::uint32_t entries = 0;  // of the first tier, to which one application exports
  std::uint32_t regions = 1;  // more: each has so many entries, and an application keeps to those of its own
};

struct Traffic {
  std::vector<tracing::RecordedExport> recorded;  // by time
  std::uint32_t speed = 1;                        // times the recorded pace
  GeneratedConfig generated;
  ExporterConfig exporter;
  TiersOnTheWay tiers{};
};

// Which application replays what: one application for each service.name, in the
// order they first export, then the generated services.
struct Assignment {
  std::vector<core::List<std::uint32_t>> recorded;  // by application: places in Traffic::recorded
  std::uint32_t replaying = 0;                      // applications that replay
  std::uint32_t applications() const { return static_cast<std::uint32_t>(recorded.size()); }
};
Assignment Assign(const Traffic& traffic);

// When the last recorded export leaves, from the start of the run.
core::Duration ReplayLength(const Traffic& traffic);

}  // namespace collector
