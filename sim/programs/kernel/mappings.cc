// The calls on memory that the seccomp filter stops. The real kernel does the mapping.
#include <fcntl.h>
#include <sys/mman.h>

#include <algorithm>
#include <utility>

#include "sim/programs/kernel/calls.h"
#include "sim/programs/kernel/kernel.h"
#include "sim/programs/kernel/process.h"
#include "sim/programs/kernel/processes.h"

namespace sim::programs {
namespace {

Result MapMemory(Call& call) {
  // The real machine's huge pages and limit on locked memory must make no difference.
  if ((call[3] & MAP_HUGETLB) != 0) return -ENOMEM;
  Arguments arguments = call.arguments;
  arguments[3] &= ~std::uint64_t{MAP_LOCKED};
  const bool is_shared = (call[3] & MAP_SHARED) != 0;
  const bool writes = (call[2] & PROT_WRITE) != 0;
  call.process.has_shared_memory |= is_shared && writes;
  if ((call[3] & MAP_ANONYMOUS) != 0 || call.FileAt(4).Name() == "/dev/zero") {
    arguments[3] |= MAP_ANONYMOUS;
    return call.thread.cpu->Native(SYS_mmap, arguments);
  }
  File& file = call.FileAt(4);
  if ((file.flags & O_PATH) != 0) return -EBADF;
  const int mode = file.flags & O_ACCMODE;
  if (mode == O_WRONLY || (is_shared && writes && mode != O_RDWR)) return -EACCES;
  // Inaccessible mappings are made in order to call mprotect later.
  const bool written_through = is_shared && mode == O_RDWR && (writes || call[2] == PROT_NONE);
  const Result backing = file.Backing(written_through);
  if (backing < 0) return backing;
  // mprotect(2): the file's open mode decides. Looking for stores is costly, so that waits until the program asks.
  const bool may_write_later =
      is_shared && mode == O_RDWR && !written_through && !call.context.settings.quirks.misses_stores_after_mprotect;
  if (may_write_later && !std::exchange(call.process.traps_protection, true)) call.thread.cpu->TrapProtection();
  if ((call[2] & PROT_EXEC) != 0 && file.Name().ends_with("/libjvm.so")) call.thread.cpu->WatchGeneratedCode();
  return call.thread.cpu->Map(arguments, static_cast<int>(backing), written_through || may_write_later);
}

Result ProtectMemory(Call& call) {
  const Result result = call.thread.cpu->Native(SYS_mprotect, call.arguments);
  if (result == 0 && (call[2] & PROT_WRITE) != 0) call.kernel.files.AllowStores(call, call[0], call[0] + call[1]);
  return result;
}

// Copies up to the first bad address, which it finds by halving the step. Returns the number of bytes.
std::size_t CopyUntilFault(const Buffers& from, const Buffers& to, std::string& bytes) {
  std::size_t done = 0;
  for (std::size_t step = bytes.size(); step > 0; step = std::min(step, bytes.size() - done)) {
    try {
      from.Read(done, {bytes.data(), step});
      to.Write(done, {bytes.data(), step});
      done += step;
    } catch (const Errno&) {
      step /= 2;
      if (step == 0 && done == 0) throw;
    }
  }
  return done;
}

// process_vm_readv(2) and process_vm_writev.
Result CopyBetweenProcesses(Call& call) {
  constexpr std::size_t kMostAtOnce = std::size_t{64} << 20;
  const Process& other = ProcessAt(call, 0);
  if (call[5] != 0) return -EINVAL;
  if (call.Int(0) == 0 || other.threads.empty()) return -ESRCH;
  Buffers from = Buffers::FromVector(call.memory(), call[1], call[2]);
  Buffers to = Buffers::FromVector(call.memory(), call[3], call[4]).In(*other.threads.front()->cpu);
  if (call.number == SYS_process_vm_readv) std::swap(from, to);
  std::string bytes(std::min({from.size(), to.size(), kMostAtOnce}), '\0');
  if (!call.context.settings.quirks.copies_all_or_nothing) return static_cast<Result>(CopyUntilFault(from, to, bytes));
  from.Read(0, bytes);
  to.Write(0, bytes);
  return std::ssize(bytes);
}

Result AdviseOnMemory(Call& call) {
  if (call[0] % kPageBytes != 0) return -EINVAL;
  switch (call.Int(2)) {
    case MADV_DONTNEED:
    case MADV_FREE:  // otherwise the contents would depend on the real machine's memory pressure
      return call.thread.cpu->Native(SYS_madvise, {call[0], call[1], MADV_DONTNEED});
    case MADV_DONTFORK:
    case MADV_DOFORK:
    case MADV_WIPEONFORK:
    case MADV_KEEPONFORK:
    case MADV_REMOVE:
      return call.thread.cpu->Native(SYS_madvise, call.arguments);
    default:
      return call.Int(2) >= MADV_NORMAL && call.Int(2) <= MADV_PAGEOUT ? 0 : -EINVAL;  // mere hints
  }
}

// Every mapped page counts as resident.
Result ReportResidence(Call& call) {
  const Result result = call.thread.cpu->Native(SYS_mincore, call.arguments);
  if (result == 0) call.memory().Write(call[2], std::string((call[1] + kPageBytes - 1) / kPageBytes, '\1'));
  return result;
}

}  // namespace

void AddMappingCalls(CallTable& table) {
  table[SYS_mmap] = MapMemory;
  table[SYS_mprotect] = ProtectMemory;
  table[SYS_process_vm_readv] = table[SYS_process_vm_writev] = CopyBetweenProcesses;
  table[SYS_madvise] = AdviseOnMemory;
  table[SYS_mincore] = ReportResidence;
  for (const int lock : {SYS_mlock, SYS_mlock2, SYS_munlock, SYS_mlockall, SYS_munlockall})
    table[lock] = AlwaysReturns<0>;
}

}  // namespace sim::programs
