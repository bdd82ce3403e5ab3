#include "protocols/core/erased/any.h"

#include "protocols/core/blocks.h"
#include "protocols/core/check.h"

namespace core {

void* Any::NewBlock(std::size_t size) {
  void* const block = PoolAllocator<std::byte>().allocate(size);
  std::memcpy(bytes_, static_cast<const void*>(&block), sizeof(block));
  return block;
}

void Any::CopyToNewBlock(const void* from) {
  CHECK(type_->copy != nullptr);
  type_->copy(NewBlock(type_->size), from);
  has_block_ = true;
}

void Any::FreeBlock() noexcept {
  void* const held = block();
  type_->destroy(held);
  PoolAllocator<std::byte>().deallocate(static_cast<std::byte*>(held), type_->size);
}

}  // namespace core
