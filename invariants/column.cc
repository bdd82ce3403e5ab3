#include "invariants/column.h"

#include <algorithm>
#include <bit>
#include <utility>

namespace invariants {

std::uint64_t Column::Count() const {
  std::uint64_t count = 0;
  for (const Page& page : pages_) count += page.used;
  return count;
}

core::Fingerprint Column::fingerprint() const {
  core::Fingerprint all;
  ForEach([&](std::uint32_t number, std::uint64_t value) { core::Absorb(all, std::pair(number, value)); });
  return all;
}

void Column::MakeRoom(std::uint32_t number, std::uint64_t value) {
  if (number / kPage >= pages_.size()) {
    if (!pages_.empty() && pages_.back().used == 0) pages_.back() = {};
    pages_.resize(number / kPage + 1);
  }
  Page& page = pages_[number / kPage];
  const std::uint32_t known = page.size();
  const std::size_t size = std::max({64U, known, std::bit_ceil(number % kPage + 1)});
  if (value <= page.mask) return page.words.resize(size * page.width / 64);
  const std::uint32_t width = std::bit_ceil(static_cast<std::uint32_t>(std::bit_width(value)));
  Page wider{core::List<std::uint64_t>(size * width / 64), UINT64_MAX >> (64 - width), width};
  for (std::uint32_t at = 0; at < known; ++at) wider.Exchange(at, page.Get(at));
  page = std::move(wider);
}

// The last page is about to be used again.
void Column::Free(Page& page) {
  if (&page != &pages_.back()) page = {};
}

}  // namespace invariants
