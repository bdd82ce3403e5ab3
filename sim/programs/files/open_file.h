// OpenFile: an open file description of an inode.
#pragma once

#include <fcntl.h>

#include <string>
#include <vector>

#include "sim/programs/files/state.h"

namespace sim::programs::files {

class OpenFile final : public File {
 public:
  OpenFile(State& of_machine, InodeRef of_inode, int open_flags);
  ~OpenFile() override;

  Result Read(Call& call, const Buffers& buffers) override { return ReadAt(call, buffers, position); }
  Result Write(Call& call, const Buffers& buffers) override { return WriteAt(call, buffers, position, flags); }
  [[nodiscard]] bool CanWait() const override { return inode->device == Device::kRandom; }
  Result Ioctl(Call& call, std::uint32_t request, Address argument) override;
  Result Fcntl(Call& call, int command, std::uint64_t argument) override;
  void Stat(struct stat& status) const override { status = inode->Status(); }
  [[nodiscard]] std::string Name() const override;
  void Closed(int process) override;
  Result Backing(bool written_through) override;

  // Both advance the offset. Of `how`, O_APPEND, O_DSYNC and O_SYNC count.
  Result ReadAt(Call& call, const Buffers& buffers, std::uint64_t& offset);
  Result WriteAt(Call& call, const Buffers& buffers, std::uint64_t& offset, int how);
  // The offset that SEEK_SET, SEEK_CUR or SEEK_END counts from. Throws Errno{EINVAL}.
  [[nodiscard]] std::uint64_t Origin(int whence) const;

  struct Listed {
    std::string name;
    std::uint64_t number;
    mode_t mode;
  };

  State& state;
  const InodeRef inode;
  std::uint64_t position = 0;   // in a folder, an index of `listing`
  std::vector<Listed> listing;  // the entries at the time of the first getdents
  std::uint64_t errors_seen;    // of Stored::errors

 private:
  [[nodiscard]] bool IsMisaligned(std::uint64_t offset, const Buffers& buffers) const;
  std::string BytesAt(Call& call, Range range);
  Result WriteToCache(Call& call, const Buffers& buffers, std::uint64_t offset);
  Result AddSeals(int seals);

  std::string generated_;
  std::shared_ptr<const HardLink> opened_as_ = inode->LinkAt(inode->parent.lock(), inode->name);  // may be null
};

bool Reads(const File& file);
bool Writes(const File& file);
// The file whose descriptor is this argument. Throws EBADF for O_PATH, and `otherwise` if it has no inode.
OpenFile& OpenFileAt(Call& call, std::size_t argument, int otherwise);

// data_calls.cc
// The flags of pwritev2, as those of open.
int OpenFlagsOfTransfer(int flags);
// 0, or the error if the process may not extend the file to that size.
Result CheckGrowth(Call& call, const Inode& file, std::uint64_t size);
Result Truncate(Call& call, Inode& file, std::uint64_t size);

// sync_calls.cc: blocks until the disk has answered, and then returns 0 or -EIO. Call::state is set while it waits.
Result SyncFile(Call& call, OpenFile& file, SyncScope scope, Range range = {});

}  // namespace sim::programs::files
