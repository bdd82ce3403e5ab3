// A process's descriptors, and the calls that apply to every kind of file.
#include <fcntl.h>
#include <linux/close_range.h>
#include <sys/ioctl.h>

#include <cstdlib>
#include <utility>

#include "sim/programs/kernel/calls.h"
#include "sim/programs/kernel/kernel.h"

namespace sim::programs {

File* Process::Find(int fd) const {
  return fd >= 0 && fd < std::ssize(descriptors) ? descriptors[fd].file.get() : nullptr;
}

Result Process::Install(FileRef file, int flags, int least) {
  int fd = least;
  while (Find(fd) != nullptr) ++fd;
  if (static_cast<rlim_t>(fd) >= limits[RLIMIT_NOFILE].rlim_cur) return -EMFILE;
  if (fd >= std::ssize(descriptors)) descriptors.resize(fd + 1);
  descriptors[fd] = {std::move(file), (flags & O_CLOEXEC) != 0};
  return fd;
}

Result Process::Close(int fd) {
  if (Find(fd) == nullptr) return -EBADF;
  std::exchange(descriptors[fd], {}).file->Closed(id);
  return 0;
}

namespace descriptor_calls {
namespace {

File& OpenFor(Call& call, int access) {
  File& file = call.FileAt(0);
  const int mode = file.flags & (O_ACCMODE | O_PATH);
  if (mode != access && mode != O_RDWR) throw Errno{EBADF};
  return file;
}

bool IsInRange(const Call& call, std::size_t argument) {
  return static_cast<std::uint32_t>(call[argument]) < call.process.limits[RLIMIT_NOFILE].rlim_cur;
}

Result Duplicate(Call& call, int flags, int least) {
  return call.process.Install(call.FileAt(0).shared_from_this(), flags, least);
}

Result DuplicateOnto(Call& call, int flags) {
  if (call.process.Find(call.Int(0)) == nullptr || !IsInRange(call, 1)) return -EBADF;
  if (call.Int(0) == call.Int(1)) return call.Int(1);
  call.process.Close(call.Int(1));
  return Duplicate(call, flags, call.Int(1));
}

Result CloseRange(Call& call) {
  const auto first = static_cast<std::uint32_t>(call[0]);
  const auto last = static_cast<std::uint32_t>(call[1]);
  if (first > last || (call.Int(2) & ~(CLOSE_RANGE_CLOEXEC | CLOSE_RANGE_UNSHARE)) != 0) return -EINVAL;
  if ((call[2] & CLOSE_RANGE_UNSHARE) != 0 && call.process.threads.size() > 1) call.Refuse("CLOSE_RANGE_UNSHARE");
  for (std::uint32_t fd = first; fd <= last && fd < call.process.descriptors.size(); ++fd) {
    call.process.descriptors[fd].close_on_exec = true;
    if ((call[2] & CLOSE_RANGE_CLOEXEC) == 0) call.process.Close(static_cast<int>(fd));
  }
  return 0;
}

Result SetCloseOnExec(Call& call, bool value) {
  call.process.descriptors[call.Int(0)].close_on_exec = value;
  return 0;
}

Result SetFlags(Call& call, int which, int values) {
  File& file = call.FileAt(0);
  file.flags = (file.flags & ~which) | (values & which);
  return 0;
}

Result Control(Call& call) {
  File& file = call.FileAt(0);
  switch (const int command = call.Int(1)) {
    case F_DUPFD:
    case F_DUPFD_CLOEXEC:
      return IsInRange(call, 2) ? Duplicate(call, command == F_DUPFD ? 0 : O_CLOEXEC, call.Int(2)) : -EINVAL;
    case F_GETFD:
      return call.process.descriptors[call.Int(0)].close_on_exec ? FD_CLOEXEC : 0;
    case F_SETFD:
      return SetCloseOnExec(call, (call[2] & FD_CLOEXEC) != 0);
    case F_GETFL:
      return file.flags;
    case F_SETFL:
      return SetFlags(call, O_APPEND | O_ASYNC | O_DIRECT | O_NOATIME | O_NONBLOCK, call.Int(2));
    case F_SETOWN:
      call.kernel.file_owners.OwnerOf(file) = call.Int(2);
      return 0;
    case F_GETOWN:
      return call.kernel.file_owners.OwnerOf(file);
    case F_GETOWN_EX: {
      const int owner = call.kernel.file_owners.OwnerOf(file);
      call.memory().Put(call[2], f_owner_ex{owner < 0 ? F_OWNER_PGRP : F_OWNER_PID, std::abs(owner)});
      return 0;
    }
    case F_SETOWN_EX:
    case F_SETSIG:
      call.Refuse("command " + std::to_string(command));
    default:
      return file.Fcntl(call, command, call[2]);
  }
}

Result ControlDevice(Call& call) {
  File& file = call.FileAt(0);
  switch (const auto request = static_cast<std::uint32_t>(call[1])) {
    case FIOCLEX:
    case FIONCLEX:
      return SetCloseOnExec(call, request == FIOCLEX);
    case FIONBIO:
    case FIOASYNC:
      return SetFlags(call, request == FIONBIO ? O_NONBLOCK : O_ASYNC, call.memory().Get<int>(call[2]) != 0 ? ~0 : 0);
    default:
      return file.Ioctl(call, request, call[2]);
  }
}

}  // namespace
}  // namespace descriptor_calls

void AddDescriptorCalls(CallTable& table) {
  using namespace descriptor_calls;
  table[SYS_read] = [](Call& c) { return OpenFor(c, O_RDONLY).Read(c, {c.memory(), c[1], c[2]}); };
  table[SYS_write] = [](Call& c) { return OpenFor(c, O_WRONLY).Write(c, {c.memory(), c[1], c[2]}); };
  table[SYS_readv] = [](Call& c) { return OpenFor(c, O_RDONLY).Read(c, Buffers::FromVector(c.memory(), c[1], c[2])); };
  table[SYS_writev] = [](Call& c) {
    return OpenFor(c, O_WRONLY).Write(c, Buffers::FromVector(c.memory(), c[1], c[2]));
  };
  table[SYS_close] = [](Call& c) { return c.process.Close(c.Int(0)); };
  table[SYS_close_range] = CloseRange;
  table[SYS_dup] = [](Call& c) { return Duplicate(c, 0, 0); };
  table[SYS_dup2] = [](Call& c) { return DuplicateOnto(c, 0); };
  table[SYS_dup3] = [](Call& c) {
    return c.Int(0) == c.Int(1) || (c.Int(2) & ~O_CLOEXEC) != 0 ? -EINVAL : DuplicateOnto(c, c.Int(2));
  };
  table[SYS_fcntl] = Control;
  table[SYS_ioctl] = ControlDevice;
}

}  // namespace sim::programs
