// Fingerprint: 128 bits that depend on every field of a value and their order.
//
// It is equal for every compiler, option and machine, because it uses only integers and reads bytes in little-endian
// order. Each step folds in one 64-bit word with one 64x64->128 multiplication. The step is a bijection of the state
// for a fixed word, and of the word for a fixed state. So two sequences that differ in one word never collide. Not
// cryptographic.
#pragma once

#include <array>
#include <bit>
#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>

#include "protocols/core/fields.h"
#include "protocols/core/product.h"
#include "protocols/core/variants.h"

namespace core {

struct Fingerprint {
  std::uint64_t high = 0x9E3779B97F4A7C15;
  std::uint64_t low = 0xC2B2AE3D27D4EB4F;

  auto operator<=>(const Fingerprint&) const = default;

  constexpr void Mix(std::uint64_t word) {
    const Product product = Multiply(high ^ word, 0xD6E8FEB86659FD93);
    high = product.high ^ low;
    low = std::rotl(product.low, 32) + 0x9E3779B97F4A7C15;
  }

  // Mixes in the bytes, then their count.
  void MixBytes(std::string_view bytes);

  // Spreads the last words over all bits. Call once, at the end.
  constexpr Fingerprint Finished() const {
    Fingerprint out = *this;
    for (const std::uint64_t word : {0x8EBC6AF09C88C6E3u, 0x589965CC75374CC3u, 0x9D8E4E27C47D124Fu}) {
      out.Mix(word);
    }
    return out;
  }
};

// 32 hexadecimal digits, high half first.
std::string ToHex(const Fingerprint& fingerprint);

// The concepts by which derived code distinguishes kinds of fields.
template <class T>
concept VariantLike = requires(const T& t) {
  t.index();
  t.valueless_by_exception();
};
template <class T>
concept OptionalLike = requires(const T& t) {
  t.has_value();
  *t;
};
template <class T>
concept RangeLike = requires(const T& t) {
  t.begin();
  t.end();
  t.size();
};
template <class T>
concept PairLike = !Aggregate<T> && requires(const T& t) {
  t.first;
  t.second;
};
template <class T>
concept DurationLike = requires(const T& t) {
  t.count();
  typename T::period;
};
template <class T>
concept TimePointLike = requires(const T& t) {
  t.time_since_epoch();
};
// A type that supplies its own fingerprint, for example a cached one.
template <class T>
concept SelfFingerprinting = requires(const T& t) {
  { t.fingerprint() } -> std::convertible_to<Fingerprint>;
};

template <class T>
constexpr void Absorb(Fingerprint& into, const T& value) {
  if constexpr (std::is_integral_v<T> || std::is_enum_v<T>) {
    into.Mix(static_cast<std::uint64_t>(value));
  } else if constexpr (std::is_same_v<T, Fingerprint>) {
    into.Mix(value.high);
    into.Mix(value.low);
  } else if constexpr (SelfFingerprinting<T>) {
    Absorb(into, value.fingerprint());
  } else if constexpr (VariantLike<T>) {
    into.Mix(value.index());
    Visit([&into](const auto& alternative) { Absorb(into, alternative); }, value);
  } else if constexpr (OptionalLike<T>) {
    into.Mix(value.has_value());
    if (value.has_value()) Absorb(into, *value);
  } else if constexpr (DurationLike<T>) {
    into.Mix(static_cast<std::uint64_t>(value.count()));
  } else if constexpr (TimePointLike<T>) {
    Absorb(into, value.time_since_epoch());
  } else if constexpr (PairLike<T>) {
    Absorb(into, value.first);
    Absorb(into, value.second);
  } else if constexpr (std::is_convertible_v<const T&, std::string_view>) {
    into.MixBytes(value);
  } else if constexpr (RangeLike<T>) {
    // The size of a std::array is part of its type.
    if constexpr (requires { std::tuple_size<T>::value; }) {
#pragma GCC unroll 8
      for (std::size_t place = 0; place < value.size(); ++place) Absorb(into, value[place]);
    } else {
      into.Mix(value.size());
      for (const auto& element : value) Absorb(into, element);
    }
  } else {
    static_assert(!std::is_floating_point_v<T>, "no floating point in a value");
    WithFields(value, [&](const auto&... field) { (Absorb(into, field), ...); });
  }
}

template <class T>
constexpr Fingerprint FingerprintOf(const T& value) {
  Fingerprint fingerprint;
  Absorb(fingerprint, value);
  return fingerprint.Finished();
}

}  // namespace core
