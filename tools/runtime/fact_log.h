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
  // Fills in the header from `log` on.
  FactLog(const std::filesystem::path& folder, FactLogHeader header);

  void Add(const FactLogEntry& entry);
  void Hear(std::uint32_t from, LogPosition position);
  void Flush();
  void Close();
  [[nodiscard]] LogPosition position() const { return position_; }

 private:
  File file_;
  std::uint64_t size_ = 0;
  LogPosition position_;
  std::string block_;
  std::vector<LogPosition> heard_;  // by node
};

// For every start, so that `check` notices one without a log.
void NoteStart(const std::filesystem::path& folder, std::uint64_t start);

}  // namespace tools::runtime
