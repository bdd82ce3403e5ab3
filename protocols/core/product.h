// Product: both halves of the product of two 64-bit numbers, for hashes and random draws.
#pragma once

#include <cstdint>
#include <type_traits>

namespace core {

struct Product {
  std::uint64_t high;
  std::uint64_t low;
};

[[gnu::always_inline]] constexpr Product Multiply(std::uint64_t a, std::uint64_t b) {
#if defined(__x86_64__) && !defined(__clang__)
  // In a large function, g++ 12 passes a 128-bit value through the stack.
  if (!std::is_constant_evaluated() && !(__builtin_constant_p(a) && __builtin_constant_p(b))) {
    Product product{};
    asm("mulq %3" : "=d"(product.high), "=a"(product.low) : "1"(a), "r"(b) : "cc");
    return product;
  }
#endif
  const unsigned __int128 product = static_cast<unsigned __int128>(a) * b;
  return {static_cast<std::uint64_t>(product >> 64), static_cast<std::uint64_t>(product)};
}

}  // namespace core
