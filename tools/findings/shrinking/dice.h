// Dice: the random draws from which the shrinker builds one candidate.
#pragma once

#include <algorithm>
#include <cstdint>
#include <initializer_list>
#include <utility>
#include <vector>

#include "protocols/core/check.h"
#include "protocols/core/chooser.h"
#include "tools/findings/shrinking/reduce.h"

namespace scenarios {

// `number` determines all draws.
class Dice {
 public:
  explicit Dice(std::uint64_t number) : chooser_(number) {}

  std::uint64_t Below(std::uint64_t bound) { return chooser_.Choose({core::Purpose::kSwarm, 0, 0, draws_++}, bound); }
  bool OneIn(std::uint64_t count) { return Below(count) == 0; }
  core::Duration Before(core::Duration end) { return core::Duration(Below(std::max<std::int64_t>(end.count(), 1))); }
  // Short lengths are likelier than long ones.
  core::Duration PartOf(core::Duration whole) {
    constexpr std::uint64_t kScales = 6;
    const std::uint64_t halvings = Below(kScales);
    return Before(whole / (1 << halvings));
  }

  template <class T>
  T OneOf(std::initializer_list<T> values) {
    return values.begin()[Below(values.size())];
  }
  template <class List>
  auto& ElementOf(List& list) {
    CHECK(!list.empty());
    return list[static_cast<int>(Below(list.size()))];
  }

 private:
  core::Seeded chooser_;
  std::uint64_t draws_ = 0;
};

// Replaces `file` with a random one of `versions`, if there are any.
inline void TakeOne(std::vector<SeedFile> versions, SeedFile& file, Dice& dice) {
  if (!versions.empty()) file = std::move(dice.ElementOf(versions));
}

}  // namespace scenarios
