// The exporters other than OTLP that are built on the Collector's common queue and retries, and wait for their
// backend's answer. Each row follows createDefaultConfig and createTracesExporter in its factory.go
// (opentelemetry-collector-contrib).
//
// An exporter that hands spans to a buffer of its own, as datadog and azuremonitor do, is not among them.
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

namespace tools::importing {

struct Vendor {
  std::string_view type;  // without underscores, which newer releases have added to many names
  const char* version;    // of the source that was read
  const char* defaults;   // where they differ from those of the common queue and retries
  bool has_own_retries = false;
  const char* fixed = "";           // the common keys that it lacks, or does not pass on
  bool has_optional_queue = false;  // it is on only if its block is written
  const char* of_batch = "{}";      // the defaults of the queue's block `batch`, which is optional too
  const char* queue_key = "sending_queue";
};

inline constexpr auto kVendors = std::to_array<Vendor>({
    {"azuredataexplorer", "0.112", "{timeout: 0s, sending_queue: {enabled: false}, retry_on_failure: {enabled: false}}",
     true},
    {"clickhouse", "0.112", "{timeout: 5s}"},
    {"coralogix", "0.112", "{timeout: 5s}"},
    {"doris", "0.112", "{timeout: 60s}"},
    {"googlecloud", "0.112", "{timeout: 12s, retry_on_failure: {enabled: false}}", true, "retry_on_failure"},
    {"influxdb", "0.112", "{timeout: 5s}", false, "timeout"},
    {"jaeger", "0.68", "{timeout: 5s, sending_queue: {queue_size: 5000}}"},
    // This row follows cmd/jaeger/internal/exporters/storageexporter of jaegertracing/jaeger.
    {"jaegerstorageexporter", "2", "{timeout: 0s, retry_on_failure: {enabled: false}}", false, "timeout", true, "{}",
     "queue"},
    {"jaegerthrift", "0.68", "{timeout: 5s, sending_queue: {enabled: false}, retry_on_failure: {enabled: false}}",
     false, "timeout sending_queue retry_on_failure"},
    {"kafka", "0.156", "{timeout: 5s, producer: {max_message_bytes: 1000000}}"},
    {"logzio", "0.156", "{timeout: 30s}"},
    {"sapm", "0.112", "{timeout: 5s}"},
    {"splunkhec", "0.112", "{timeout: 10s}"},
    // This row follows the pull requests 47503 and 48543.
    {"sumologic", "0.156",
     "{timeout: 30s, retry_on_failure: {multiplier: 1.2, max_interval: 5m, max_elapsed_time: 1h}}", false, "", true,
     "{min_size: 1024, max_size: 2048}"},
    {"zipkin", "0.112", "{timeout: 5s}"},
});

// Null for any other type.
inline const Vendor* FindVendor(std::string type) {
  std::erase(type, '_');
  const auto* const found = std::ranges::find(kVendors, type, &Vendor::type);
  return found == kVendors.end() ? nullptr : found;
}

// The name of the block that configures the queue of an exporter of this type.
inline std::string QueueKeyOf(const std::string& type) {
  const Vendor* const vendor = FindVendor(type);
  return vendor == nullptr ? "sending_queue" : vendor->queue_key;
}

}  // namespace tools::importing
