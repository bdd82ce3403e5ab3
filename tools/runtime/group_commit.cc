#include "tools/runtime/group_commit.h"

#include "tools/runtime/log.h"

namespace tools::runtime {

GroupCommit::GroupCommit(asio::io_context& io, Journal journal, std::function<void(std::uint64_t)> synced)
    : io_(io), journal_(std::move(journal)), synced_(std::move(synced)), file_bytes_(journal_.size()), retry_(io) {}

std::string& GroupCommit::Add() {
  ++next_.records;
  return next_.bytes;
}

void GroupCommit::DropEarlier() {
  next_.bytes.clear();
  // Growing would copy the store once more. Pages that stay untouched take no memory.
  next_.bytes.reserve(limits::kCheckpointPerJournal * file_bytes_);
  next_.replaces = true;
}

void GroupCommit::Flush() {
  if (writing_.records > 0 || next_.records == 0) return;
  writing_ = std::exchange(next_, {});
  Write();
}

void GroupCommit::Write() {
  asio::post(thread_, [this] {
    const absl::Status status = writing_.replaces ? journal_.Replace(writing_.bytes) : journal_.Append(writing_.bytes);
    asio::post(io_, [this, status] { Written(status); });
  });
}

void GroupCommit::Written(const absl::Status& status) {
  const bool was_full = std::exchange(disk_is_full_, absl::IsResourceExhausted(status));
  if (disk_is_full_) {
    if (!was_full) Log(std::string(status.message()) + "; paused until there is space");
    retry_.expires_after(5 * limits::kTick);
    return retry_.async_wait([this](Error) { Write(); });
  }
  if (!status.ok()) Die(std::string(status.message()) + ". Check the disk before you start the node again");
  if (was_full) Log("the disk has space again");
  file_bytes_ = journal_.size();
  synced_(std::exchange(writing_, {}).records);
}

}  // namespace tools::runtime
