#include "tools/runtime/fact_log.h"

#include <fcntl.h>

#include <utility>

#include "protocols/core/frame.h"
#include "tools/runtime/bytes.h"
#include "tools/runtime/log.h"

namespace tools::runtime {

FactLog::FactLog(const std::filesystem::path& folder, const FactLogHeader& header)
    : block_(core::ToWire(header)), heard_(header.identity.nodes) {
  absl::StatusOr<File> file =
      File::Open(folder / ("facts." + std::to_string(header.start)), O_WRONLY | O_CREAT | O_TRUNC);
  DieUnlessOk(file.status());
  file_ = *std::move(file);
  Flush();
}

void FactLog::Add(const FactLogEntry& entry) {
  core::AppendWire(block_, entry);
  ++entries_;
}

void FactLog::Hear(std::uint32_t from, LogPosition position) {
  if (std::exchange(heard_[from], position) != position) Add(Heard{from, position});
}

void FactLog::Flush() {
  if (block_.empty()) return;
  std::string bytes(size_ == 0 ? kFactLogMagic : "");
  AppendFixed(bytes, static_cast<std::uint32_t>(block_.size()));
  core::AppendChecksum(block_);
  bytes += std::exchange(block_, {});
  DieUnlessOk(file_.Write(size_, bytes));
  size_ += bytes.size();
}

}  // namespace tools::runtime
