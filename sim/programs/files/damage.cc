// Damage to synced files (Ganesan et al., "Redundancy Does Not Imply Fault Tolerance", FAST 2017).
#include <string>
#include <vector>

#include "sim/faults/pattern.h"
#include "sim/programs/files/state.h"

namespace sim::programs {
namespace {

// Zeros are mostly space that a program has reserved, where damage would go unnoticed.
std::vector<files::Range> RangesWithData(const files::Pages& pages) {
  std::vector<files::Range> ranges;
  for (std::uint64_t at = pages.NextData(0); at < pages.size(); at = pages.NextData(at + kPageBytes)) {
    const std::size_t last = pages.PageAt(at / kPageBytes).find_last_not_of('\0');
    if (last != std::string_view::npos) ranges.push_back({at, at + last + 1});
  }
  return ranges;
}

struct NamedFile {
  files::InodeRef folder;
  std::string name;
  files::InodeRef inode;

  [[nodiscard]] std::string Path() const { return files::FromNodeFolder(folder->PathOfEntry(name)); }
};

// A file appears once for each of its names. With Quirks::forgets_hard_links, each has the name that was used last.
std::vector<NamedFile> FilesToDamage(const files::State& state, std::string_view pattern) {
  std::vector<NamedFile> found, waiting;
  for (const auto& [path, volume] : state.volumes) waiting.push_back({volume->parent.lock(), volume->name, volume});
  while (!waiting.empty()) {
    NamedFile file = std::move(waiting.back());
    waiting.pop_back();
    const files::InodeRef inode = file.inode;
    for (const auto& [name, entry] : inode->entries) waiting.push_back({inode, name, entry});
    if (!inode->is_regular() || RangesWithData(inode->cache).empty()) continue;
    if (!inode->tracks_links && !inode->parent.expired()) file = {inode->parent.lock(), inode->name, inode};
    const std::string path = file.Path();
    if (!state.plan.files.contains(path) && MatchesPattern(pattern, path)) found.push_back(file);
  }
  return found;
}

}  // namespace

std::optional<DamagedFile> FileSystem::DamageFile(Damage damage, std::string_view pattern) {
  const auto draw = [this](std::uint64_t bound) { return state_->context.hardware.Draw(Topic::kDisk, bound); };
  state_->cache.KeepMirrors({});
  state_->disk.SyncAll();
  const std::vector<NamedFile> candidates = FilesToDamage(*state_, pattern);
  if (candidates.empty()) return std::nullopt;
  const NamedFile& victim = candidates[draw(candidates.size())];
  files::Inode& file = *victim.inode;
  const std::vector<files::Range> ranges = RangesWithData(file.cache);
  const files::Range range = ranges[draw(ranges.size())];
  DamagedFile damaged{victim.Path(), range.begin + draw(range.size())};
  std::string byte = file.cache.Read({damaged.offset, damaged.offset + 1});
  byte[0] = static_cast<char>(byte[0] ^ 1 << draw(8));
  if (damage == Damage::kRemove) victim.folder->SetEntry(victim.name, nullptr);
  if (damage == Damage::kFlip) file.cache.Apply(files::Change::Write(damaged.offset, byte));
  if (damage == Damage::kTruncate) file.cache.Apply(files::Change::Resize(damaged.offset));
  file.stored.pages = file.cache;
  file.Charge();
  return damaged;
}

}  // namespace sim::programs
