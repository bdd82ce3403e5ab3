// Statistics of a recording, above all the anomalies that real traces have and ideal ones do not.
//
// A pair is a span and another span of its trace whose id is the first one's parent id, ignoring exact duplicates. If
// several spans share that id, one child forms several pairs. Invalid spans belong to no trace. They count only in
// `spans`, `invalid` and the statistics of single spans.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string_view>
#include <utility>

#include "tools/inputs/traces/trace_files.h"

namespace tracing::inline shipped {

struct TraceStatistics {
  std::uint64_t spans{};  // including duplicates
  std::uint64_t invalid{};
  std::uint64_t traces{};
  std::uint64_t services{};          // distinct nonempty names
  std::uint64_t exact_duplicates{};  // equal in content to a span read before
  std::uint64_t span_id_reuse{};     // (trace, span id) pairs used by several distinct spans
  std::uint64_t roots{};             // distinct (trace, span id) without a parent
  std::uint64_t rootless_traces{};
  std::uint64_t multi_root_traces{};
  std::uint64_t orphans{};  // distinct spans whose parent is not in the trace
  std::uint64_t traces_with_orphans{};
  std::uint64_t disconnected_traces{};  // more than one component
  std::uint64_t parent_cycles{};        // traces in which some span is its own ancestor
  std::uint64_t negative_duration{};
  std::uint64_t zero_duration{};
  std::uint64_t zero_start{};  // spans without a start time
  std::uint64_t parent_child_pairs{};
  std::uint64_t child_starts_before_parent{};
  std::uint64_t child_ends_after_parent{};
  std::uint64_t child_after_parent_ended{};  // asynchronous work
  std::uint64_t cross_service_edges{};       // pairs whose spans are in different services
  std::uint64_t max_depth{};                 // edges on the longest path down from a root or an orphan
  std::uint64_t max_spans_in_trace{};        // without duplicates
  std::uint64_t links{};
  std::uint64_t events{};
  std::uint64_t errors{};  // status code 2
  bool operator==(const TraceStatistics&) const = default;
};

inline constexpr std::array<std::pair<std::string_view, std::uint64_t TraceStatistics::*>, 26> kTraceStatisticsFields =
    {{
        {"spans", &TraceStatistics::spans},
        {"invalid", &TraceStatistics::invalid},
        {"traces", &TraceStatistics::traces},
        {"services", &TraceStatistics::services},
        {"exact_duplicates", &TraceStatistics::exact_duplicates},
        {"span_id_reuse", &TraceStatistics::span_id_reuse},
        {"roots", &TraceStatistics::roots},
        {"rootless_traces", &TraceStatistics::rootless_traces},
        {"multi_root_traces", &TraceStatistics::multi_root_traces},
        {"orphans", &TraceStatistics::orphans},
        {"traces_with_orphans", &TraceStatistics::traces_with_orphans},
        {"disconnected_traces", &TraceStatistics::disconnected_traces},
        {"parent_cycles", &TraceStatistics::parent_cycles},
        {"negative_duration", &TraceStatistics::negative_duration},
        {"zero_duration", &TraceStatistics::zero_duration},
        {"zero_start", &TraceStatistics::zero_start},
        {"parent_child_pairs", &TraceStatistics::parent_child_pairs},
        {"child_starts_before_parent", &TraceStatistics::child_starts_before_parent},
        {"child_ends_after_parent", &TraceStatistics::child_ends_after_parent},
        {"child_after_parent_ended", &TraceStatistics::child_after_parent_ended},
        {"cross_service_edges", &TraceStatistics::cross_service_edges},
        {"max_depth", &TraceStatistics::max_depth},
        {"max_spans_in_trace", &TraceStatistics::max_spans_in_trace},
        {"links", &TraceStatistics::links},
        {"events", &TraceStatistics::events},
        {"errors", &TraceStatistics::errors},
    }};

TraceStatistics ComputeStatistics(std::span<const RecordedExport> recording);

}  // namespace tracing::inline shipped
