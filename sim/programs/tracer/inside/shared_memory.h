// SharedMemory: the code, variables and heap of faultline, as one file that other processes can map.
#pragma once

#include <elf.h>

#include <algorithm>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "sim/programs/kernel/cpu.h"

namespace sim::programs::inside {

struct Span {
  Address begin = 0;
  Address end = 0;

  // A program may claim any size.
  static Span At(Address begin, std::uint64_t size) { return {begin, begin + std::min(size, ~begin)}; }
  [[nodiscard]] std::uint64_t size() const { return end - begin; }
  [[nodiscard]] bool Overlaps(Span other) const { return begin < other.end && other.begin < end; }
  [[nodiscard]] bool Contains(Span other) const { return begin <= other.begin && other.end <= end; }
};

// Joins those that are at most `gap` apart.
std::vector<Span> Joined(std::vector<Span> spans, std::uint64_t gap);

// If the heap ends within the span, malloc will serve all further requests from beyond it.
void SkipInHeap(Span span);

class SharedMemory {
 public:
  // Only looks where faultline lies.
  SharedMemory();

  // Moves the variables and the heap into the file, so no second thread may exist. Returns "", or the obstacle.
  std::string Share();
  // Copies the rest, which never changes. Throws CannotRun.
  void CopyConstants() const;

  [[nodiscard]] int file() const { return file_; }
  // In the order of the file.
  [[nodiscard]] const std::vector<Span>& spans() const { return spans_; }
  // The executable's own code is too large to copy. Other processes map it from there, over a hole in the file.
  [[nodiscard]] int executable() const { return executable_; }
  [[nodiscard]] const std::vector<Mapping>& code() const { return code_; }
  [[nodiscard]] std::uint64_t OffsetOf(Address address) const;
  [[nodiscard]] bool HeapHas(const void* object, std::uint64_t size) const;

 private:
  void AddObject(Address base, std::span<const Elf64_Phdr> segments);
  [[nodiscard]] bool Copy(Span span) const;
  // `used` is the part that may differ from zero.
  void Move(Span span, Span used) const;

  std::vector<Span> constants_;
  std::vector<Span> relocated_;
  std::vector<Mapping> code_;
  std::vector<Span> variables_;
  Span heap_;
  std::vector<Span> spans_;
  int file_ = -1;
  int executable_ = -1;
};

}  // namespace sim::programs::inside
