// Reads recorded traces from files, for replay.
//
// A file's content determines its format, not its name. It may be text (trace_text.h), one binary
// ExportTraceServiceRequest, or length-prefixed requests (trace_content.h), each optionally compressed with gzip or
// zstd. A folder is read recursively, in path order. Files without traces are skipped and reported.
//
// Each object or request is one export. A folder's index.json may give the arrival times:
// {"requests":[{"no":0,"t_ms":306},...]}. `no` numbers the exports of the files directly in that folder, from 0.
// Exports without spans count in that numbering and are then dropped.
//
// Without an index, an export arrives at its latest span end, measured from the earliest span start of the whole input.
// Timestamps of 0 count as absent. That is the earliest time at which the export could have been complete. It also
// preserves the order that real batching produces, in which children often precede their parents.
//
// Two files are not read as traces: index.json, and decoded.jsonl next to .bin files. The latter is their readable
// copy, and would duplicate every span.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "protocols/tracing/span.h"
#include "tools/inputs/traces/trace_content.h"

namespace tracing::inline shipped {

// Limits for one whole input. Each file is also limited by kMaxTraceFileBytes.
inline constexpr std::size_t kMaxExports = 1'000'000;
inline constexpr std::size_t kMaxSpans = 16'000'000;  // about 4 GB in memory

// Returns the exports sorted by `at`; ties keep the input order. The result has at least one span. An error names the
// file, the line, the field and the remedy. `left_out` receives a sentence for each file in a folder that holds no
// traces, and for the incomplete end of a file that is still being written.
absl::StatusOr<std::vector<RecordedExport>> ReadTraces(const std::string& path,
                                                       std::vector<std::string>* left_out = nullptr);

// The same in the order of the input, with `at` 0. Broken timestamps are no error here, so an audit can report them.
absl::StatusOr<std::vector<RecordedExport>> ReadUntimedTraces(const std::string& path,
                                                              std::vector<std::string>* left_out = nullptr);

// ReadTraces for the content of one file.
absl::StatusOr<std::vector<RecordedExport>> ParseTraces(std::string_view name, std::string_view content);

// The same for a folder whose files are in memory, such as those built into the program.
struct TraceFile {
  std::string_view path;
  std::string_view content;
};
absl::StatusOr<std::vector<RecordedExport>> ParseTraces(std::string_view name, const std::vector<TraceFile>& files);

}  // namespace tracing::inline shipped
