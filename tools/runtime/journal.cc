#include "tools/runtime/journal.h"

#include <fcntl.h>
#include <unistd.h>

#include <optional>
#include <string>

#include "absl/strings/str_cat.h"
#include "protocols/core/frame.h"
#include "tools/runtime/bytes.h"
#include "tools/runtime/log.h"

namespace tools::runtime {
namespace {

constexpr std::string_view kMagic = "faultline journal\n";
constexpr std::uint32_t kFormat = 1;
constexpr std::size_t kFileHeaderBytes = kMagic.size() + 16;
constexpr std::size_t kBlockHeaderBytes = 32;

struct BlockHeader {
  std::uint64_t durable, length;
  std::uint32_t checksum;
};

std::optional<BlockHeader> HeaderAt(std::string_view file, std::uint64_t offset, std::uint64_t salt) {
  std::string_view whole = file.substr(offset, kBlockHeaderBytes);
  std::string_view rest = whole;
  if (whole.size() < kBlockHeaderBytes || TakeFixed<std::uint64_t>(rest) != (salt ^ offset)) return std::nullopt;
  if (!core::RemoveChecksum(whole)) return std::nullopt;
  return BlockHeader{TakeFixed<std::uint64_t>(rest), TakeFixed<std::uint64_t>(rest), TakeFixed<std::uint32_t>(rest)};
}

std::optional<std::string_view> BlockAt(std::string_view file, std::uint64_t offset, std::uint64_t salt) {
  const std::optional<BlockHeader> header = HeaderAt(file, offset, salt);
  if (!header) return std::nullopt;
  const std::string_view block = file.substr(offset + kBlockHeaderBytes, header->length);
  if (block.size() != header->length || core::Crc32c(block) != header->checksum) return std::nullopt;
  return block;
}

bool WasDurable(std::string_view file, std::uint64_t offset, std::uint64_t salt) {
  if (offset == kFileHeaderBytes) return true;  // the first block is synced before the file gets its name
  for (std::uint64_t later = offset + 1; later < file.size(); ++later) {
    const std::optional<BlockHeader> header = HeaderAt(file, later, salt);
    if (header && header->durable > offset) return true;
  }
  return false;
}

std::string DraftOf(const std::filesystem::path& path) { return path.string() + ".new"; }

}  // namespace

absl::Status Journal::Recover(const std::function<bool(std::string_view)>& take) {
  absl::StatusOr<File> file = File::Open(path_, O_RDWR);
  if (!file.ok()) return file.status();
  file_ = *std::move(file);
  const absl::StatusOr<std::string> bytes = file_.ReadAll();
  if (!bytes.ok()) return bytes.status();

  std::string_view header = std::string_view(*bytes).substr(0, kFileHeaderBytes);
  if (header.size() < kFileHeaderBytes || !header.starts_with(kMagic) || !core::RemoveChecksum(header))
    return Damaged(0);
  header.remove_prefix(kMagic.size());
  if (const auto format = TakeFixed<std::uint32_t>(header); format != kFormat) {
    return absl::FailedPreconditionError(
        absl::StrCat(path_.string(), " has format ", format, ", and this program reads format ", kFormat));
  }
  salt_ = TakeFixed<std::uint64_t>(header);

  size_ = kFileHeaderBytes;
  while (const std::optional<std::string_view> block = BlockAt(*bytes, size_, salt_)) {
    if (!block->empty() && !take(*block)) return Damaged(size_);
    size_ += kBlockHeaderBytes + block->size();
  }
  if (WasDurable(*bytes, size_, salt_)) return Damaged(size_);
  if (size_ < bytes->size()) {
    if (absl::Status cut = file_.Truncate(size_); !cut.ok()) return cut;
    Log(absl::StrCat("removed a torn tail of ", bytes->size() - size_, " bytes from ", path_.string()));
  }
  ::unlink(DraftOf(path_).c_str());
  // A killed process may have left a block or a new name that is only in the page cache. The node now relies on both.
  const absl::Status named = SyncName(path_);
  return named.ok() ? SyncAndSeal() : named;
}

absl::Status Journal::Append(std::string_view block) {
  const std::uint64_t before = size_;
  absl::Status status = WriteBlock(block);
  if (status.ok()) status = SyncAndSeal();
  // After a failed sync, the next start could read a cached block that never reaches the disk.
  if (!status.ok()) file_.Truncate(absl::IsDataLoss(status) ? durable_ : before).IgnoreError();
  return status;
}

absl::Status Journal::Replace(std::string_view block) {
  absl::StatusOr<File> file = File::Open(DraftOf(path_), O_RDWR | O_CREAT | O_TRUNC);
  if (!file.ok()) return file.status();
  Journal next(path_);
  next.file_ = *std::move(file);
  next.salt_ = RandomId();
  next.size_ = kFileHeaderBytes;

  std::string header(kMagic);
  AppendFixed(header, kFormat);
  AppendFixed(header, next.salt_);
  core::AppendChecksum(header);
  absl::Status status = next.file_.Write(0, header);
  if (status.ok()) status = next.Append(block);
  if (status.ok()) status = next.file_.Rename(path_);
  if (status.ok()) *this = std::move(next);
  if (!status.ok()) ::unlink(DraftOf(path_).c_str());  // it may have taken all the space of the disk
  return status;
}

absl::Status Journal::WriteBlock(std::string_view block) {
  std::string header;
  for (const std::uint64_t number : {salt_ ^ size_, durable_, std::uint64_t{block.size()}}) AppendFixed(header, number);
  AppendFixed(header, core::Crc32c(block));
  core::AppendChecksum(header);
  absl::Status status = file_.Write(size_, header);
  if (status.ok()) status = file_.Write(size_ + header.size(), block);
  if (status.ok()) size_ += header.size() + block.size();
  return status;
}

absl::Status Journal::SyncAndSeal() {
  if (absl::Status synced = file_.Sync(); !synced.ok()) return synced;
  durable_ = size_;
  WriteBlock("").IgnoreError();  // the next block says the same, and overwrites whatever a failure leaves
  return absl::OkStatus();
}

absl::Status Journal::Damaged(std::uint64_t offset) const {
  return absl::DataLossError(absl::StrCat(path_.string(), " is damaged at byte ", offset,
                                          ". The node may have forgotten its promises, so it must not start"));
}

}  // namespace tools::runtime
