#include "sim/programs/kernel/file_owners.h"

#include <fcntl.h>

#include "sim/programs/kernel/kernel.h"
#include "sim/programs/kernel/signals.h"

namespace sim::programs {

int& FileOwners::OwnerOf(File& file) {
  std::erase_if(files_, [](const Owned& owned) { return owned.file.expired(); });
  for (Owned& owned : files_) {
    if (owned.file.lock().get() == &file) return owned.owner;
  }
  return files_.emplace_back(Owned{file.weak_from_this(), 0, file.read_edges, true}).owner;
}

void FileOwners::Signal(Kernel& kernel) {
  for (Owned& owned : files_) {
    const FileRef file = owned.file.lock();
    if (file == nullptr) continue;
    const bool has_input = std::exchange(owned.read_edges, file->read_edges) != file->read_edges;
    const bool has_room = !std::exchange(owned.writable, (file->Poll() & POLLOUT) != 0) && owned.writable;
    if ((file->flags & O_ASYNC) == 0 || !(has_input || has_room)) continue;
    for (const auto& process : kernel.processes) {
      if (owned.owner == process->id || owned.owner == -process->group)
        SendSignal(*process, SignalInfo(SIGIO, SI_KERNEL, 0));
    }
  }
}

}  // namespace sim::programs
