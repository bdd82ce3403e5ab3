// Finds the events in Jepsen's history.txt and jepsen.log, and skips all other lines.
//
//   2026-05-04 09:00:03,000{GMT}  INFO  [jepsen worker 0] jepsen.util: 0  :invoke  :write  1
//
// Other lines are free text, so their brackets and quotes mean nothing. The first event shows where events stand: at
// the start of a line, after the name of Jepsen's logger, or after some other prefix. A line that begins like an event
// in the first two places is never skipped, so that a damaged event is an error.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "tools/inputs/histories/history_records.h"

namespace tools {

class HistoryLog {
 public:
  HistoryLog(std::string name, std::uint64_t most_bytes) : name_(std::move(name)), most_bytes_(most_bytes) {}

  // As for Records. A record begins at its process, and includes the following lines up to the next event.
  absl::Status Add(std::string_view piece, Records::Take take);
  absl::Status Finish(Records::Take take);

  bool has_events() const { return prefix_.has_value(); }
  std::uint64_t lines() const { return lines_; }

 private:
  enum class Prefix : std::uint8_t { kNone, kLogger, kOther };

  std::size_t FindEvent(std::string_view line);
  absl::Status EndLine(Records::Take take);
  absl::Status Give(Records::Take take);

  const std::string name_;
  const std::uint64_t most_bytes_;
  std::optional<Prefix> prefix_;  // of the first event
  std::uint64_t lines_ = 0;       // complete lines
  std::string line_;              // at most one byte more than the limit
  std::string event_;
  std::uint64_t event_line_ = 0;
};

}  // namespace tools
