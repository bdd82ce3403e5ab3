// Writes a node's log of facts (fact_log_format.h). A log with a gap would mislead, so a failure ends the process.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "tools/runtime/fact_log_format.h"
#include "tools/runtime/file.h"

namespace tools::runtime {

class FactLog {
 public:
  FactLog(const std::filesystem::path& folder, const FactLogHeader& header);

  void Add(const FactLogEntry& entry);
  void Hear(std::uint32_t from, LogPosition position);
  void Flush();
  [[nodiscard]] std::uint64_t entries() const { return entries_; }

 private:
  File file_;
  std::uint64_t size_ = 0, entries_ = 0;
  std::string block_;
  std::vector<LogPosition> heard_;  // by node
};

}  // namespace tools::runtime
