#include "sim/programs/files/overlay.h"

namespace sim::programs::files {

InodeRef FindRealFile(State& state, Inode& folder, const std::string& name) {
  if (folder.copied_names.contains(name)) return nullptr;
  InodeRef real = state.host.Find(folder, name);
  if (!real || !state.plan.is_test || real->installed) return real;
  InodeRef own = state.MakeInode(Store::kMemory, real->mode);
  own->accessed = own->modified = own->changed = kInstalledAt;
  own->text = real->text;
  own->host_path = real->host_path;
  own->host_contents = real->host_contents;
  own->host_size = real->host_size;
  if (!state.context.settings.quirks.checkout_lacks_blocks) {
    own->is_of_checkout = true;
    own->number = real->number;  // as a listing has shown it
    ++own->usage->of_checkout;
  }
  folder.SetEntry(name, own);
  folder.copied_names.insert(name);
  return own;
}

void CopyUp(State& state, Inode& inode) {
  if (inode.host_path.empty() || !inode.writable()) return;
  if (inode.is_folder()) {
    for (const auto& [name, mode] : state.host.List(inode)) {
      if (!inode.entries.contains(name)) FindRealFile(state, inode, name);
    }
    return;
  }
  if (!inode.is_regular()) return;
  if (inode.host_size > state.context.settings.disk_bytes / 4) throw Errno{ENOSPC};
  state.host.NoteOpened(inode);
  if (inode.host_size > 0) inode.cache.Apply(Change::Write(0, state.host.Read(inode, {0, inode.host_size})));
  inode.host_path.clear();
  inode.Charge();
}

}  // namespace sim::programs::files
