// Field types: tables that describe the fields of a node, for trails and timelines. One function walks them, so a
// protocol's state needs no generated code.
#pragma once

#include <array>
#include <cstddef>
#include <span>
#include <string_view>
#include <tuple>
#include <utility>

#include "protocols/core/fingerprint.h"
#include "protocols/core/names.h"
#include "protocols/core/text.h"

namespace core {

struct StructType;
struct FieldType {
  std::string_view name;
  Fingerprint (*fingerprint)(const void* field);
  internal::Append append;
  bool is_list;
  const StructType* inner;  // null: a single value
};
struct StructType {
  std::span<const FieldType> fields;
  void (*find)(const void* value, const void** fields);
  // The names of a node's types; empty for other structs.
  std::span<const std::string_view> messages{};
  std::span<const std::string_view> facts{};
};

template <class T>
struct StructTypeOf {
  static const StructType kValue;
};

namespace internal {

// A struct with several fields is expanded into them. Any other type, including a one-field struct, is a single value.
template <class T>
concept LooksInto =
    Aggregate<T> && !RangeLike<T> && !SelfFingerprinting<T> && !SelfDescribing<T> && (kFieldCount<T> > 1);

template <class T>
[[gnu::cold]] Fingerprint FingerprintAt(const void* field) {
  return FingerprintOf(*static_cast<const T*>(field));
}

}  // namespace internal

template <class F>
constexpr FieldType FieldTypeOf(std::string_view name) {
  if constexpr (internal::LooksInto<F>) {
    return {name, nullptr, nullptr, false, &StructTypeOf<F>::kValue};
  } else {
    return {name, &internal::FingerprintAt<F>, &internal::AppendAt<F>, RangeLike<F>, nullptr};
  }
}

namespace internal {

template <class T, class Fields, class Places>
inline constexpr bool kFieldTypes = false;
template <class T, class... F, std::size_t... kPlace>
inline constexpr std::array<FieldType, sizeof...(F)> kFieldTypes<T, std::tuple<F...>, std::index_sequence<kPlace...>>{
    FieldTypeOf<F>(kFieldName<T, kPlace>)...};

template <class T>
constexpr StructType DescribeStruct() {
  StructType type{kFieldTypes<T, FieldTuple<T>, std::make_index_sequence<kFieldCount<T>>>, &FindFields<T>};
  if constexpr (requires {
                  typename T::Message;
                  typename T::Fact;
                }) {
    type.messages = kTypeNames<typename T::Message>;
    type.facts = kTypeNames<typename T::Fact>;
  }
  return type;
}

}  // namespace internal

template <class T>
constinit const StructType StructTypeOf<T>::kValue = internal::DescribeStruct<T>();

}  // namespace core
