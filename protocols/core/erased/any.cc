#include "protocols/core/erased/any.h"

#include "protocols/core/check.h"

namespace core {

void Any::CopyToNewBlock(const void* from) {
  CHECK(type_->copy != nullptr);
  Adopt(type_->copy(from));
}

}  // namespace core
