// Column: an unsigned value for each of many consecutive numbers, zero at first.
//
// Each page of 4096 values uses as many bits for a value as its largest has needed, rounded up to a power of two. A
// page of zeros is freed. So a flag costs one bit, and a value that returns to zero costs nothing in the end.
#pragma once

#include <cstddef>
#include <cstdint>

#include "protocols/core/fingerprint.h"
#include "protocols/core/likely.h"
#include "protocols/core/list.h"

namespace invariants {

class Column {
 public:
  static constexpr std::uint32_t kPage = 4096;

  std::uint64_t operator[](std::uint32_t number) const {
    return number / kPage < pages_.size() ? pages_[number / kPage].Get(number % kPage) : 0;
  }
  bool Has(std::uint32_t number) const { return (*this)[number] != 0; }

  // Returns the previous value.
  std::uint64_t Set(std::uint32_t number, std::uint64_t value) {
    if (core::Rarely(number / kPage >= pages_.size() || !pages_[number / kPage].Fits(number % kPage, value)))
      MakeRoom(number, value);
    Page& page = pages_[number / kPage];
    const std::uint64_t old = page.Exchange(number % kPage, value);
    if (core::Rarely(page.used == 0)) Free(page);
    return old;
  }
  // Sets a flag. Returns false if it was already set.
  bool Mark(std::uint32_t number) { return Set(number, 1) == 0; }
  void Increment(std::uint32_t number) { Set(number, (*this)[number] + 1); }

  // Calls `f(number, value)` for each value but zero, in order. `f` may change that value.
  template <class F>
  void ForEach(F f) const {
    for (std::uint32_t page = 0; page < pages_.size(); ++page) {
      for (std::uint32_t at = 0; at < pages_[page].size(); ++at) {
        if (const std::uint64_t value = pages_[page].Get(at); value != 0) f(page * kPage + at, value);
      }
    }
  }

  std::uint64_t Count() const;  // of the values that are not zero
  core::Fingerprint fingerprint() const;

 private:
  struct Page {
    core::List<std::uint64_t> words;
    std::uint64_t mask = 1;  // the largest value that fits
    std::uint32_t width = 1;
    std::uint32_t used{};  // values that are not zero

    std::uint32_t size() const { return static_cast<std::uint32_t>(words.size()) * 64 / width; }
    bool Fits(std::uint32_t at, std::uint64_t value) const { return value <= mask && at * width / 64 < words.size(); }
    std::uint64_t Get(std::uint32_t at) const {
      return Fits(at, 0) ? words[at * width / 64] >> at * width % 64 & mask : 0;
    }
    std::uint64_t Exchange(std::uint32_t at, std::uint64_t value) {
      std::uint64_t& word = words[at * width / 64];
      const std::uint32_t shift = at * width % 64;
      const std::uint64_t old = word >> shift & mask;
      word ^= (old ^ value) << shift;
      used = used + (value != 0) - (old != 0);
      return old;
    }
  };

  void MakeRoom(std::uint32_t number, std::uint64_t value);
  void Free(Page& page);

  core::List<Page> pages_;
};

}  // namespace invariants
