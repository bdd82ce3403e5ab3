// ByEpoch: one value for each epoch that was looked up. Most facts concern the latest epoch, which needs no search.
#pragma once

#include <span>

#include "protocols/core/likely.h"
#include "protocols/core/pool.h"
#include "protocols/core/types.h"

namespace invariants {

template <class T>
struct ByEpoch {
  struct Entry {
    core::Epoch epoch;
    T value{};
  };
  core::List<Entry> entries;  // in ascending order

  // An epoch that is looked up for the first time has a default value. That invalidates references to other values.
  T& operator[](core::Epoch epoch) {
    if (core::Usually(!entries.empty()) && core::Usually(entries.back().epoch == epoch)) return entries.back().value;
    return Search(epoch);
  }
  // The entries of later epochs.
  [[nodiscard]] std::span<const Entry> After(core::Epoch epoch) const {
    auto first = entries.end();
    while (first != entries.begin() && first[-1].epoch > epoch) --first;
    return {first, entries.end()};
  }

 private:
  [[gnu::noinline]] T& Search(core::Epoch epoch) {
    const auto later = entries.end() - std::ssize(After(epoch));
    if (later != entries.begin() && later[-1].epoch == epoch) return later[-1].value;
    return entries.insert(later, Entry{epoch})->value;
  }
};

}  // namespace invariants
