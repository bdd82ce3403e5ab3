#include "sim/programs/kernel/segments.h"

#include <sys/mman.h>

#include <cstring>

#include "sim/programs/kernel/kernel.h"

namespace sim::programs {
namespace {

constexpr std::size_t kMostSegments = 64;

std::uint64_t CountAttachments(const Kernel& kernel, int id) {
  std::uint64_t count = 0;
  for (const auto& process : kernel.processes) {
    for (const auto& [address, segment] : process->segments) count += segment == id && !process->threads.empty();
  }
  return count;
}

// A segment that IPC_RMID has marked ends with its last attachment.
std::map<int, Segment>& LiveSegments(Kernel& kernel) {
  std::erase_if(kernel.segments.by_id, [&](const auto& entry) {
    return (entry.second.status.shm_perm.mode & SHM_DEST) != 0 && CountAttachments(kernel, entry.first) == 0;
  });
  return kernel.segments.by_id;
}

Segment& SegmentOf(Call& call) {
  if (!LiveSegments(call.kernel).contains(call.Int(0))) throw Errno{EINVAL};
  return call.kernel.segments.by_id[call.Int(0)];
}

Result CreateSegment(Call& call) {
  Segments& segments = call.kernel.segments;
  if (call[1] == 0 || call[1] > kMemoryBytes) return -EINVAL;
  if ((call[2] & SHM_HUGETLB) != 0) return -ENOMEM;
  if (segments.by_id.size() == kMostSegments) return -ENOSPC;
  shmid_ds& status = (segments.by_id[segments.next_id] = {call.kernel.files.OpenMemory(call[1])}).status;
  std::memset(&status, 0, sizeof status);
  status.shm_perm.__key = call.Int(0);
  status.shm_perm.uid = status.shm_perm.gid = status.shm_perm.cuid = status.shm_perm.cgid = kUser;
  status.shm_perm.mode = call[2] & ACCESSPERMS;
  status.shm_segsz = call[1];
  status.shm_cpid = call.process.id;
  return segments.next_id++;
}

Result GetSegment(Call& call) {
  const bool is_private = call.Int(0) == IPC_PRIVATE;
  const bool creates = (call[2] & IPC_CREAT) != 0;
  for (const auto& [id, segment] : LiveSegments(call.kernel)) {
    if (is_private || segment.status.shm_perm.__key != call.Int(0)) continue;
    if (creates && (call[2] & IPC_EXCL) != 0) return -EEXIST;
    return call[1] > segment.status.shm_segsz ? -EINVAL : id;
  }
  return is_private || creates ? CreateSegment(call) : -ENOENT;
}

Result AttachSegment(Call& call) {
  const Segment& segment = SegmentOf(call);
  if (call[1] != 0 || (call.Int(2) & ~(SHM_RDONLY | SHM_RND)) != 0) call.Refuse("an address or SHM_EXEC");
  const bool writes = (call[2] & SHM_RDONLY) == 0;
  const std::uint64_t protection = writes ? PROT_READ | PROT_WRITE : PROT_READ;
  const Result address = call.thread.cpu->Map({0, segment.status.shm_segsz, protection, MAP_SHARED},
                                              static_cast<int>(segment.memory->Backing(writes)), writes);
  if (address > 0) call.process.segments[address] = call.Int(0);
  call.process.has_shared_memory = true;
  return address;
}

Result DetachSegment(Call& call) {
  const auto attachment = call.process.segments.extract(call[0]);
  if (attachment.empty()) return -EINVAL;
  return call.thread.cpu->Native(SYS_munmap,
                                 {call[0], call.kernel.segments.by_id.at(attachment.mapped()).status.shm_segsz});
}

Result ControlSegment(Call& call) {
  if (call.Int(1) != IPC_STAT && call.Int(1) != IPC_RMID) call.Refuse("command " + std::to_string(call.Int(1)));
  shmid_ds& status = SegmentOf(call).status;
  if (call.Int(1) == IPC_STAT) {
    status.shm_nattch = CountAttachments(call.kernel, call.Int(0));
    call.memory().Put(call[2], status);
  } else {
    status.shm_perm.mode |= SHM_DEST;
    status.shm_perm.__key = IPC_PRIVATE;
  }
  return 0;
}

}  // namespace

void AddSegmentCalls(CallTable& table) {
  table[SYS_shmget] = GetSegment;
  table[SYS_shmat] = AttachSegment;
  table[SYS_shmdt] = DetachSegment;
  table[SYS_shmctl] = ControlSegment;
}

}  // namespace sim::programs
