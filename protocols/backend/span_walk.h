// Span walk: visits the spans in a backend's node, message or record. It is derived from their types.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

#include "protocols/backend/backend.h"
#include "protocols/core/fields.h"
#include "protocols/core/fingerprint.h"
#include "protocols/core/names.h"
#include "protocols/core/variants.h"

namespace backend::inline shipped::internal {

// A struct that is neither a span nor a container.
template <class T>
concept HasFields =
    core::Aggregate<T> && !core::RangeLike<T> && !core::SelfFingerprinting<T> && !std::is_same_v<T, Span>;

// Calls `f` with each span anywhere in the value.
template <class T, class F>
void ForEachSpanIn([[maybe_unused]] const T& value, [[maybe_unused]] F& f) {
  if constexpr (std::is_same_v<T, Span>) {
    f(value);
  } else if constexpr (std::is_convertible_v<const T&, std::string_view>) {
    return;
  } else if constexpr (core::VariantLike<T>) {
    core::Visit([&f](const auto& held) { ForEachSpanIn(held, f); }, value);
  } else if constexpr (core::PairLike<T>) {
    ForEachSpanIn(value.first, f);
    ForEachSpanIn(value.second, f);
  } else if constexpr (core::OptionalLike<T>) {
    if (value.has_value()) ForEachSpanIn(*value, f);
  } else if constexpr (core::RangeLike<T>) {
    for (const auto& element : value) ForEachSpanIn(element, f);
  } else if constexpr (HasFields<T>) {
    core::ForEachField(value, [&f](const auto& field) { ForEachSpanIn(field, f); });
  }
}

// Whether a value of type T may contain a Wanted. The depth ends the search in a type that contains itself.
template <class Wanted, class T, int kDepth = 8>
constexpr bool Contains() {
  [[maybe_unused]] const auto any =
      []<template <class...> class Types, class... Part>(const Types<Part...>* /*parts*/) {
        return (Contains < Wanted, std::remove_cvref_t<Part>, kDepth == 0 ? 0 : kDepth - 1 > () || ...);
      };
  if constexpr (std::is_same_v<T, Wanted> || kDepth == 0) {
    return std::is_same_v<T, Wanted>;
  } else if constexpr (core::VariantLike<T>) {
    return any(static_cast<const T*>(nullptr));
  } else if constexpr (core::PairLike<T>) {
    return any(static_cast<const std::pair<decltype(T::first), decltype(T::second)>*>(nullptr));
  } else if constexpr (core::OptionalLike<T>) {
    return any(static_cast<const std::tuple<decltype(*std::declval<const T&>())>*>(nullptr));
  } else if constexpr (core::RangeLike<T>) {
    return any(static_cast<const std::tuple<decltype(*std::declval<const T&>().begin())>*>(nullptr));
  } else if constexpr (HasFields<T>) {
    return any(static_cast<const core::FieldTuple<T>*>(nullptr));
  } else {
    return false;
  }
}

// Invariants forget the low half of an old span's fingerprint.
inline bool IsSpan(const Span& span, const core::Fingerprint& content) { return span.content.high == content.high; }

// Adds the fields that have the span to a core::SpanFields. A struct counts as its fields.
template <class T, class Places>
void FindSpanIn(const T& value, const std::string& prefix, const core::Fingerprint& content, Places& places) {
  const auto look_at = [&]<class F>(const F& field, std::string_view name) {
    if constexpr (HasFields<F>) {
      if constexpr (Contains<Span, F>()) FindSpanIn(field, prefix + std::string(name) + ".", content, places);
    } else {
      bool has_span = false;
      const auto compare = [&](const Span& span) {
        ++places.visited;
        has_span |= IsSpan(span, content);
      };
      ForEachSpanIn(field, compare);
      if (has_span)
        places.fields.push_back({prefix + std::string(name), Contains<ExportId, F>(), Contains<QueryId, F>()});
    }
  };
  core::WithFields(value, [&](const auto&... fields) {
    [&]<std::size_t... kPlace>(std::index_sequence<kPlace...> /*places*/) {
      (look_at(fields, core::kFieldName<T, kPlace>), ...);
    }
    (std::index_sequence_for<decltype(fields)...>{});
  });
}

}  // namespace backend::inline shipped::internal
