// Reads one log of facts (tools/runtime/fact_log_format.h) block by block. Its node may still be writing.
#pragma once

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <string>

#include "absl/status/statusor.h"
#include "tools/runtime/fact_log_format.h"

namespace tools::fact_logs {

class LogFile {
 public:
  absl::Status Open(const std::filesystem::path& path);
  // Empty: no whole block follows, at least not yet.
  absl::StatusOr<std::string> ReadBlock();
  [[nodiscard]] absl::Status Error(const std::string& what) const;

  [[nodiscard]] const runtime::FactLogHeader& header() const { return header_; }
  [[nodiscard]] std::uint64_t offset() const { return offset_; }
  [[nodiscard]] std::uint64_t size() const { return size_; }  // when it was last measured

 private:
  bool Has(std::uint64_t bytes);
  std::string Take(std::uint64_t bytes);

  std::filesystem::path path_;
  std::ifstream in_;
  runtime::FactLogHeader header_;
  std::uint64_t offset_ = 0, size_ = 0;
};

}  // namespace tools::fact_logs
