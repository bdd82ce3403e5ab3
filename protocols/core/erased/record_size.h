// The number of bytes that a record takes in a journal: the length of its wire form (protocols/core/wire.h).
//
// A simulated node may write a record that has no wire form, since only servers need one. A part of such a record
// counts with its size in memory.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>

#include "protocols/core/wire.h"

namespace core {

// `scratch` only keeps its memory between calls.
template <class T>
[[gnu::cold]] std::uint64_t RecordSize(const T& value, std::string& scratch) {
  std::uint64_t size = 0;
  const auto add = [&](const auto&... parts) { ((size += RecordSize(parts, scratch)), ...); };
  if constexpr (std::is_enum_v<T> || std::is_integral_v<T> || SelfCoding<T> || DurationLike<T> || TimePointLike<T>) {
    scratch.clear();
    AppendWire(scratch, value);
    size = scratch.size();
  } else if constexpr (VariantLike<T>) {
    Visit([&](const auto& alternative) { add(value.index(), alternative); }, value);
  } else if constexpr (OptionalLike<T>) {
    add(value.has_value());
    if (value.has_value()) add(*value);
  } else if constexpr (PairLike<T>) {
    add(value.first, value.second);
  } else if constexpr (std::is_convertible_v<const T&, std::string_view>) {
    size = std::string_view(value).size();
    add(std::uint64_t{size});
  } else if constexpr (RangeLike<T>) {
    add(value.size());
    for (const auto& element : value) add(element);
  } else if constexpr (std::is_aggregate_v<T>) {
    WithFields(value, add);
  } else {
    size = sizeof(T);
  }
  return size;
}

}  // namespace core
