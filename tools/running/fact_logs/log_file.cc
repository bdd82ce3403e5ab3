#include "tools/running/fact_logs/log_file.h"

#include <algorithm>

#include "protocols/core/frame.h"
#include "tools/runtime/bytes.h"

namespace tools::fact_logs {

constexpr std::uint64_t kChecksumBytes = 4, kHeadBytes = sizeof(std::uint32_t) + kChecksumBytes;
constexpr std::uint32_t kMostNodes = 1024;  // more than a server allows

absl::Status LogFile::Open(const std::filesystem::path& path) {
  path_ = path;
  if (std::error_code error; std::filesystem::is_regular_file(path, error)) in_.open(path, std::ios::binary);
  if (!in_.is_open()) return Error("cannot be read");
  if (Take(runtime::kFactLogMagic.size()) != runtime::kFactLogMagic)
    return Error("is not a log of facts in this version's format");
  offset_ = runtime::kFactLogMagic.size();
  const absl::StatusOr<std::string> block = ReadBlock();
  if (!block.ok()) return block.status();
  const runtime::Identity& identity = header_.identity;
  if (!core::FromWire(*block, header_) || identity.self >= identity.nodes || identity.nodes > kMostNodes ||
      header_.names.size() != header_.shapes.size()) {
    return Error("has a damaged header");
  }
  if (path.filename() != runtime::FactLogName(header_.start))
    return Error("is the log of start " + std::to_string(header_.start));
  return absl::OkStatus();
}

absl::StatusOr<std::string> LogFile::ReadBlock() {
  const auto damaged = [this] { return Error("is damaged in the block at byte " + std::to_string(offset_)); };
  if (!Has(kHeadBytes)) return "";
  std::string bytes = Take(kHeadBytes);
  std::string_view rest = bytes;
  if (!core::RemoveChecksum(rest)) return damaged();
  const std::uint64_t length = runtime::TakeFixed<std::uint32_t>(rest) + kChecksumBytes;
  if (!Has(kHeadBytes + length)) {
    in_.seekg(static_cast<std::streamoff>(offset_));
    return "";
  }
  rest = bytes = Take(length);
  if (!core::RemoveChecksum(rest) || rest.empty()) return damaged();
  offset_ += kHeadBytes + length;
  bytes.resize(rest.size());
  return bytes;
}

absl::Status LogFile::Error(const std::string& what) const {
  return absl::InvalidArgumentError(path_.string() + " " + what);
}

bool LogFile::Has(std::uint64_t bytes) {
  if (offset_ + bytes <= size_) return true;
  const std::streampos at = in_.tellg();
  size_ = static_cast<std::uint64_t>(std::max<std::streamoff>(in_.seekg(0, std::ios::end).tellg(), 0));
  in_.seekg(at);
  return offset_ + bytes <= size_;
}

// Empty if the read fails.
std::string LogFile::Take(std::uint64_t bytes) {
  std::string taken(bytes, '\0');
  if (!in_.read(taken.data(), static_cast<std::streamsize>(bytes))) taken.clear();
  return taken;
}

}  // namespace tools::fact_logs
