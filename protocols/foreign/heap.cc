#include "protocols/foreign/heap.h"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <cstring>
#include <new>
#include <string>
#include <utility>

#include "protocols/core/check.h"
#include "protocols/foreign/guard.h"

namespace foreign {

// The header that precedes a block's bytes.
struct alignas(16) Heap::Block {
  std::uint32_t state;
  std::uint32_t size;  // as requested
  Block* next;         // in its free list

  unsigned char* bytes() { return reinterpret_cast<unsigned char*>(this + 1); }
};

namespace {

constexpr std::uint32_t kBlockInUse = 0x05ed'b10c, kBlockFreed = 0xf4ee'b10c;
// These bytes form invalid pointers and absurdly large counts.
constexpr unsigned char kNewByte = 0xa5, kFreedByte = 0xdd, kFenceByte = 0xfe;
constexpr std::size_t kFenceBytes = 8;      // after each block
constexpr std::size_t kRestingBlocks = 16;  // quarantined, for each capacity
constexpr std::size_t kChunkBytes = std::size_t{32} << 10;
constexpr std::size_t kLargestBlock = std::size_t{1} << 30;

thread_local Heap* heap_in_use = nullptr;

Heap& HeapInUse() {
  CHECK(heap_in_use != nullptr);
  return *heap_in_use;
}

std::size_t CapacityClass(std::size_t size) { return std::bit_width((size + kFenceBytes - 1) | 15U); }

bool IsFilled(const unsigned char* bytes, std::size_t size, unsigned char with) {
  return size == 0 || (bytes[0] == with && std::memcmp(bytes, bytes + 1, size - 1) == 0);
}

}  // namespace

Heap::Use::Use(Heap& heap) : before_(std::exchange(heap_in_use, &heap)) {}
Heap::Use::~Use() { heap_in_use = before_; }

Heap::Block* Heap::Carve(std::size_t bytes) {
  if (bytes > left_) {
    left_ = std::max(bytes, kChunkBytes);
    next_ = chunks_.emplace_back(new std::byte[left_]).get();
    begins_.emplace(std::bit_cast<std::uintptr_t>(next_) + left_, std::bit_cast<std::uintptr_t>(next_));
  }
  left_ -= bytes;
  return ::new (std::exchange(next_, next_ + bytes)) Block{};
}

void* Heap::Allocate(std::size_t size) {
  if (size > kLargestBlock) Fail("asks for " + std::to_string(size) + " bytes");
  const std::size_t capacity = CapacityClass(size);
  FreeList& list = free_[capacity];
  Block* block = nullptr;
  if (list.size > kRestingBlocks) {
    block = std::exchange(list.first, list.first->next);
    --list.size;
    if (!IsFilled(block->bytes(), block->size, kFreedByte)) Fail("has written to a freed block, noticed");
  } else {
    block = Carve(sizeof(Block) + (std::size_t{1} << capacity));
  }
  *block = {kBlockInUse, static_cast<std::uint32_t>(size), nullptr};
  std::memset(block->bytes(), kNewByte, size);
  std::memset(block->bytes() + size, kFenceByte, kFenceBytes);
  return block->bytes();
}

// Nothing is read through a pointer that lies outside the heap.
Heap::Block* Heap::BlockInUse(void* memory) const {
  const auto address = std::bit_cast<std::uintptr_t>(memory);
  const auto chunk = begins_.upper_bound(address);
  const bool inside =
      chunk != begins_.end() && address >= chunk->second + sizeof(Block) && address % alignof(Block) == 0;
  Block* block = inside ? static_cast<Block*>(memory) - 1 : nullptr;
  if (inside && block->state == kBlockFreed) Fail("frees a block twice");
  if (!inside || block->state != kBlockInUse) Fail("frees memory that it did not allocate");
  return block;
}

void Heap::Free(void* memory) {
  if (memory == nullptr) return;
  Block* block = BlockInUse(memory);
  if (!IsFilled(block->bytes() + block->size, kFenceBytes, kFenceByte)) Fail("has written past a block that it frees");
  block->state = kBlockFreed;
  std::memset(block->bytes(), kFreedByte, block->size);
  FreeList& list = free_[CapacityClass(block->size)];
  (list.size++ == 0 ? list.first : list.last->next) = block;
  list.last = block;
}

void* Malloc(std::size_t size) { return HeapInUse().Allocate(size); }
void Free(void* memory) { HeapInUse().Free(memory); }

void* Calloc(std::size_t count, std::size_t size) {
  std::size_t bytes = 0;
  if (__builtin_mul_overflow(count, size, &bytes)) return nullptr;
  return std::memset(Malloc(bytes), 0, bytes);
}

void* Realloc(void* memory, std::size_t size) {
  void* moved = Malloc(size);
  if (memory != nullptr) std::memcpy(moved, memory, std::min<std::size_t>(size, HeapInUse().BlockInUse(memory)->size));
  Free(memory);
  return moved;
}

void* Copy(std::string_view bytes) {
  void* copy = Malloc(bytes.size());
  std::ranges::copy(bytes, static_cast<char*>(copy));
  return copy;
}

}  // namespace foreign
