// Log: a replicated log whose prefix may have been replaced by a snapshot.
//
// Entries are numbered from 1, and those up to `base` have been dropped. The epoch of entry `base` is kept, since an
// append names the entry that it follows.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>

#include "protocols/core/check.h"
#include "protocols/core/pool.h"
#include "protocols/core/types.h"

namespace replication::inline shipped {

using core::Index;

template <class Entry>
struct Log {
  Index base;                 // the last dropped entry
  core::Epoch base_epoch;     // of that entry
  core::List<Entry> entries;  // entry i is entries[i - base - 1]

  Index last() const { return base + entries.size(); }
  // For an index up to `base`, the difference wraps around.
  bool Holds(Index index) const { return index.value - base.value - 1 < entries.size(); }
  const Entry& operator[](Index index) const { return entries[Place(index)]; }
  Entry& operator[](Index index) { return entries[Place(index)]; }

  void Append(const Entry& entry) {
    entries.push_back(entry);
    core::PrefetchRoom(entries);
  }
  void Append(Entry&& entry) {
    entries.push_back(std::move(entry));
    core::PrefetchRoom(entries);
  }
  // Appends default entries until the log holds `index`.
  void ExtendTo(Index index) {
    while (last() < index) {
      entries.emplace_back();
      core::PrefetchRoom(entries);
    }
  }
  // Drops the entries from `index` on.
  void CutFrom(Index index) {
    CHECK(index > base);
    if (index <= last()) entries.resize(Place(index));
  }
  // Drops the entries up to `index`, which has the epoch `epoch` and may lie beyond the end.
  void DropUpTo(Index index, core::Epoch epoch) {
    if (index <= base) return;
    entries.erase(entries.begin(), index >= last() ? entries.end() : entries.begin() + Offset(index + 1));
    base = index;
    base_epoch = epoch;
  }
  // The log that DropUpTo would leave, without copying the dropped entries.
  Log After(Index index, core::Epoch epoch) const {
    if (index <= base) return *this;
    const auto first = index >= last() ? entries.end() : entries.begin() + Offset(index + 1);
    return {index, epoch, {first, entries.end()}};
  }

 private:
  std::ptrdiff_t Offset(Index index) const { return static_cast<std::ptrdiff_t>(Place(index)); }
  std::size_t Place(Index index) const {
    CHECK(Holds(index));
    return static_cast<std::size_t>(index.value - base.value - 1);
  }
};

}  // namespace replication::inline shipped
