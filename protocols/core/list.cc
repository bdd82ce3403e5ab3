#include "protocols/core/list.h"

namespace core::internal {

namespace {

// Not inline: most lists that grow are empty, and their path then need not save registers.
[[gnu::noinline]] Storage MoveToLarger(Storage old, std::size_t size, std::size_t count, const ElementType& type) {
  const std::size_t room = std::max(count, 2 * old.room);
  void* first = PoolAllocator<char>().allocate(room * type.size);
  if (type.move == nullptr) {
    std::memcpy(first, old.first, size * type.size);
  } else {
    type.move(old.first, size, first);
  }
  FreeStorage(old.first, old.room * type.size);
  return {first, room};
}

[[noreturn, gnu::noinline]] void ThrowTooLong() { throw std::length_error("core::List"); }

}  // namespace

Storage GrowStorage(Storage old, std::size_t size, std::size_t count, const ElementType& type) {
  if (count > type.most) ThrowTooLong();
  if (old.first != nullptr) return MoveToLarger(old, size, count, type);
  const std::size_t room = std::max(count, type.least);
  return {PoolAllocator<char>().allocate(room * type.size), room};
}

void* NewStorage(std::size_t bytes) { return PoolAllocator<char>().allocate(bytes); }

void FreeStorage(void* first, std::size_t bytes) noexcept {
  PoolAllocator<char>().deallocate(static_cast<char*>(first), bytes);
}

}  // namespace core::internal
