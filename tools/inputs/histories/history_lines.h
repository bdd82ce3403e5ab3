// Our own history format: one record per operation, with its call and its return. docs/guides/histories.md
// lists the fields. An unknown field is an error, since its author may have expected it to affect the verdict.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "tools/inputs/histories/history_builder.h"
#include "tools/inputs/histories/history_records.h"

namespace tools {

class HistoryLines {
 public:
  HistoryLines(std::string name, HistoryBuilder& to) : name_(std::move(name)), to_(to) {}

  absl::Status Read(const Record& record);
  // Call after the last record, once the operations are sorted.
  absl::Status Finish() const;

 private:
  const std::string name_;
  HistoryBuilder& to_;
  std::map<std::uint32_t, std::int64_t> ends_of_unknown_;  // by line: when its client timed out
};

}  // namespace tools
