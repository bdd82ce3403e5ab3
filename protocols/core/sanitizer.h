// A user's program may link AddressSanitizer although faultline was compiled without it.
#pragma once

namespace core::internal {

[[gnu::weak]] void StartAddressSanitizer() __asm__("__asan_init");

inline bool HasAddressSanitizer() { return &StartAddressSanitizer != nullptr; }

}  // namespace core::internal
