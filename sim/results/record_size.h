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

namespace sim {

// `scratch` only keeps its memory between calls.
template <class T>
[[gnu::cold]] std::uint64_t RecordSize(const T& value, std::string& scratch) {
  std::uint64_t size = 0;
  const auto add = [&](const auto&... parts) { ((size += RecordSize(parts, scratch)), ...); };
  if constexpr (std::is_enum_v<T> || std::is_integral_v<T> || core::SelfCoding<T> || core::DurationLike<T> ||
                core::TimePointLike<T>) {
    scratch.clear();
    core::AppendWire(scratch, value);
    size = scratch.size();
  } else if constexpr (core::VariantLike<T>) {
    core::Visit([&](const auto& alternative) { add(value.index(), alternative); }, value);
  } else if constexpr (core::OptionalLike<T>) {
    add(value.has_value());
    if (value.has_value()) add(*value);
  } else if constexpr (core::PairLike<T>) {
    add(value.first, value.second);
  } else if constexpr (std::is_convertible_v<const T&, std::string_view>) {
    size = std::string_view(value).size();
    add(std::uint64_t{size});
  } else if constexpr (core::RangeLike<T>) {
    add(value.size());
    for (const auto& element : value) add(element);
  } else if constexpr (std::is_aggregate_v<T>) {
    core::WithFields(value, add);
  } else {
    size = sizeof(T);
  }
  return size;
}

}  // namespace sim
