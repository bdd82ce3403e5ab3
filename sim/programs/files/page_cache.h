// PageCache: the contents of files as programs see them, through calls and through mappings.
//
// A file that is mapped gets a mirror, which is a real memfd with the same bytes. Every change goes to both. A program
// writes to a shared mapping without a call, so such writes are collected by comparing the two.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "sim/programs/files/disk.h"

namespace sim::programs::files {

class PageCache {
 public:
  PageCache(Context& context, Disk& disk) : context_(context), disk_(disk) {}

  std::string Read(Inode& file, Range range);
  void Apply(Inode& file, const Change& change);
  // Whether the inode's store can give that much more space.
  bool HasSpace(const Inode& inode, std::uint64_t bytes);

  // The real descriptor of the file's mirror.
  int Mirror(Inode& file, bool written_through);
  void Collect(Inode& file, Range range = {});
  void CollectAll();
  void CollectStoresOfTasks();
  [[nodiscard]] InodeRef FileOf(const Mapping& mapping) const;
  [[nodiscard]] bool has_many_mirrors() const;
  // Closes all mirrors but those with these real inodes.
  void KeepMirrors(const std::set<std::uint64_t>& mapped);
  // Writes mapped pages back when that is due, and returns the next time.
  Duration Advance();

 private:
  void CollectPages(Inode& file, Range range);
  void Keep(Inode& file, const Change& change);

  Context& context_;
  Disk& disk_;
  std::vector<std::weak_ptr<Inode>> mirrored_;
  Duration collect_at_ = kNever;
};

}  // namespace sim::programs::files
