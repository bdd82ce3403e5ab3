#include "tools/runtime/fact_log.h"

#include <fcntl.h>

#include <fstream>
#include <utility>

#include "protocols/core/check.h"
#include "protocols/core/frame.h"
#include "tools/runtime/bytes.h"
#include "tools/runtime/log.h"

namespace tools::runtime {
namespace {

std::string FactBlock(std::string contents) {
  CHECK(contents.size() <= UINT32_MAX);
  std::string length;
  AppendFixed(length, static_cast<std::uint32_t>(contents.size()));
  core::AppendChecksum(length);
  core::AppendChecksum(contents);
  return length + contents;
}

// Neither a reader nor a kill can find the file half written.
File CreateWhole(const std::filesystem::path& path, std::string_view bytes) {
  absl::StatusOr<File> file = File::Open(path.parent_path() / "new_facts", O_WRONLY | O_CREAT | O_TRUNC);
  DieUnlessOk(file.status());
  DieUnlessOk(file->Write(0, bytes));
  DieUnlessOk(file->Sync());
  DieUnlessOk(file->Rename(path));
  return *std::move(file);
}

}  // namespace

FactLog::FactLog(const std::filesystem::path& folder, FactLogHeader header)
    : position_{header.start, 0, static_cast<std::uint32_t>(RandomId()) | 1}, heard_(header.identity.nodes) {
  header.log = position_.log;
  std::ifstream("/proc/sys/kernel/random/boot_id") >> header.boot;
  const std::filesystem::path previous = folder / FactLogName(header.start - 1);
  if (std::filesystem::exists(previous)) header.previous_bytes = std::filesystem::file_size(previous);
  const std::string bytes = std::string(kFactLogMagic) + FactBlock(core::ToWire(header));
  file_ = CreateWhole(folder / FactLogName(header.start), bytes);
  size_ = bytes.size();
}

void FactLog::Add(const FactLogEntry& entry) {
  core::AppendWire(block_, entry);
  ++position_.entries;
}

void FactLog::Hear(std::uint32_t from, LogPosition position) {
  if (std::exchange(heard_[from], position) != position) Add(Heard{from, position});
}

void FactLog::Flush() {
  if (block_.empty()) return;
  const std::string bytes = FactBlock(std::exchange(block_, {}));
  DieUnlessOk(file_.Write(size_, bytes));
  size_ += bytes.size();
}

void FactLog::Close() {
  Add(Stopped{});
  Flush();
}

void NoteStart(const std::filesystem::path& folder, std::uint64_t start) {
  if (std::filesystem::exists(folder / FactLogName(1))) CreateWhole(folder / kLastStartFile, std::to_string(start));
}

}  // namespace tools::runtime
