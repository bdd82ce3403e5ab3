// The records and timers of a node as text, for a timeline. Its messages and facts are known from the events.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "protocols/core/host.h"
#include "protocols/core/text.h"
#include "protocols/core/types.h"
#include "protocols/core/wire.h"
#include "sim/engine/timers.h"

namespace sim::internal {

struct NodeOutputs {
  std::uint64_t written = 0;                                     // records, in all
  std::vector<std::string> records{};                            // those that were asked for
  std::vector<std::pair<std::string, core::TrueTime>> timers{};  // that are set, each with the time when it is due
};

// Whether core::Text compiles for the type. A record need not print, and a type that contains itself counts as one that
// does not.
template <class T, int kDepth = 16>
constexpr bool Prints() {
  const auto all = []<template <class...> class Types, class... Part>(const Types<Part...>* /*parts*/) {
    return (Prints < std::remove_cvref_t<Part>, kDepth == 0 ? 0 : kDepth - 1 > () && ...);
  };
  if constexpr (std::is_integral_v<T> || std::is_enum_v<T> || core::SelfDescribing<T> || core::DurationLike<T> ||
                core::TimePointLike<T> || std::is_convertible_v<const T&, std::string_view> ||
                std::is_same_v<T, core::Fingerprint>) {
    return true;
  } else if constexpr (kDepth > 0 && core::VariantLike<T>) {
    return all(static_cast<const T*>(nullptr));
  } else if constexpr (kDepth > 0 && core::PairLike<T>) {
    return all(static_cast<const std::pair<decltype(T::first), decltype(T::second)>*>(nullptr));
  } else if constexpr (kDepth > 0 && core::OptionalLike<T>) {
    return Prints<std::remove_cvref_t<decltype(*std::declval<const T&>())>, kDepth - 1>();
  } else if constexpr (kDepth > 0 && core::RangeLike<T>) {
    return Prints<std::remove_cvref_t<decltype(*std::declval<const T&>().begin())>, kDepth - 1>();
  } else if constexpr (kDepth > 0 && std::is_aggregate_v<T> && !core::SelfCoding<T>) {
    return all(static_cast<const core::FieldTuple<T>*>(nullptr));
  } else {
    return false;
  }
}

// Has the records of the journal from number `first` on.
template <class N>
[[gnu::cold]] NodeOutputs OutputsOf(const core::Host<N>& host, const Timers<typename N::Timer>& timers,
                                    std::uint64_t first) {
  NodeOutputs outputs{host.written()};
  for (std::uint64_t number = std::max(first, host.dropped); number < host.written(); ++number) {
    if constexpr (Prints<typename N::Record>()) {
      outputs.records.push_back(core::Text(host.journal[number - host.dropped]));
    } else {
      outputs.records.emplace_back("a record");
    }
  }
  for (const TimerSlot<typename N::Timer>& slot : timers.slots) {
    if (slot.armed) outputs.timers.emplace_back(core::Text(slot.timer), slot.due);
  }
  return outputs;
}

}  // namespace sim::internal
