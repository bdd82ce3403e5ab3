// Pages: the bytes of a sparse file. Copies share their pages until one of them writes.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "sim/programs/kernel/context.h"

namespace sim::programs::files {

inline constexpr std::uint64_t kSectorBytes = 512;
inline constexpr std::uint64_t kMostFileBytes = (std::uint64_t{1} << 44) - kPageBytes;  // ext4's limit

// The bytes from `begin` up to, but without, `end`.
struct Range {
  std::uint64_t begin = 0;
  std::uint64_t end = kMostFileBytes;

  [[nodiscard]] bool empty() const { return begin >= end; }
  [[nodiscard]] std::uint64_t size() const { return empty() ? 0 : end - begin; }
  [[nodiscard]] Range Within(Range other) const { return {std::max(begin, other.begin), std::min(end, other.end)}; }
  [[nodiscard]] std::uint64_t first_page() const { return begin / kPageBytes; }
  [[nodiscard]] std::uint64_t end_page() const { return empty() ? first_page() : (end - 1) / kPageBytes + 1; }
  [[nodiscard]] Range WholePages() const { return {first_page() * kPageBytes, end_page() * kPageBytes}; }
  static Range OfPage(std::uint64_t page) { return {page * kPageBytes, (page + 1) * kPageBytes}; }
};

// One change of a file's contents.
struct Change {
  enum class Kind : std::uint8_t {
    kWrite,    // puts `bytes` at the beginning of the range; the file grows to its end
    kResize,   // to the end of the range
    kReserve,  // keeps the size
    kPunch,    // keeps the size
  };
  static Change Write(std::uint64_t offset, std::string bytes) {
    return {Kind::kWrite, {offset, offset + bytes.size()}, std::move(bytes)};
  }
  static Change Resize(std::uint64_t size) { return {Kind::kResize, {size, size}}; }

  Kind kind;
  Range range;
  std::string bytes{};
  std::uint64_t sequence = 0;           // its place among all changes of the disk
  std::uint64_t sized_at = UINT64_MAX;  // a commit up to there saves the size that this write gives the file
};

class Pages {
 public:
  void Apply(const Change& change);
  // Saves memory where both have the same bytes.
  void ShareEqualPages(const Pages& other, Range range);

  [[nodiscard]] std::string Read(Range range) const;
  [[nodiscard]] std::string_view PageAt(std::uint64_t page) const;
  [[nodiscard]] std::uint64_t size() const { return size_; }
  // For lseek. Both return the size if there is none. Space that is only reserved is a hole.
  [[nodiscard]] std::uint64_t NextData(std::uint64_t offset) const;
  [[nodiscard]] std::uint64_t NextHole(std::uint64_t offset) const;
  // Whether a write there needs neither a new size nor a new block.
  [[nodiscard]] bool Overwrites(Range range) const;

  // The bytes of the pages that are written or reserved.
  [[nodiscard]] std::uint64_t space() const { return space_; }
  [[nodiscard]] std::uint64_t SpaceNeeded(Range range) const;

 private:
  using Page = std::array<char, kPageBytes>;

  char* Writable(std::uint64_t offset);
  void Write(std::uint64_t offset, std::string_view bytes);
  void Punch(Range range);
  void Reserve(Range range);
  void Release(Range range);

  std::map<std::uint64_t, std::shared_ptr<Page>> pages_;
  std::map<std::uint64_t, std::uint64_t> extents_;  // the beginning of each run of space, by its end
  std::uint64_t size_ = 0;
  std::uint64_t space_ = 0;
};

}  // namespace sim::programs::files
