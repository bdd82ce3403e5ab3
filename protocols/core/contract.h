// Contract: compile-time checks of a node's types. Each error is one sentence, next to the names of the type and field.
//
// A node, its messages and its records must hold no value that differs between machines, libraries or copies. Otherwise
// the same seed would not give the same run. The derived code would reject most such types too, but with pages of
// errors.
#pragma once

#include <cstddef>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>

#include "protocols/core/fields.h"
#include "protocols/core/fingerprint.h"
#include "protocols/core/names.h"

namespace core::internal {

// A string that can be a template argument, so that it appears in compiler messages.
template <std::size_t kSize>
struct Word {
  char letters[kSize + 1]{};
};
template <class T, std::size_t kPlace>
constexpr auto FieldWord() {
  Word<kFieldName<T, kPlace>.size()> word;
  for (std::size_t i = 0; i < kFieldName<T, kPlace>.size(); ++i) word.letters[i] = kFieldName<T, kPlace>[i];
  return word;
}

template <class T>
concept Unordered = requires {
  typename T::hasher;
};

// Instantiated only for a forbidden field.
template <class Struct, Word kField, class Type>
struct Field {
  static_assert(!std::is_floating_point_v<Type>,
                "no floating point in a node, its messages or records: it differs between machines. Count in integers");
  static_assert(!std::is_pointer_v<Type>,
                "no pointer in a node, its messages or records: copies would share its target. Take an index");
  static_assert(!Unordered<Type>,
                "no unordered container in a node, its messages or records: its order differs between libraries. Take "
                "std::map, std::set or core::FingerprintMap");
  static constexpr bool kPlain = false;
};

// `Struct` and `kPlace` identify the field that is or contains T. `depth` bounds the recursion for recursive types.
template <class Struct, std::size_t kPlace, class T>
constexpr bool IsPlain(int depth);

template <class T, class Fields, class Places>
struct FieldsOf;
template <class T, class... F, std::size_t... kPlace>
struct FieldsOf<T, std::tuple<F...>, std::index_sequence<kPlace...>> {
  static constexpr bool ArePlain([[maybe_unused]] int depth) { return (IsPlain<T, kPlace, F>(depth) && ...); }
};
template <class T>
constexpr bool HasPlainFields(int depth = 6) {
  if constexpr (Aggregate<T> && !SelfFingerprinting<T> && !RangeLike<T>) {
    return depth == 0 || FieldsOf<T, FieldTuple<T>, std::make_index_sequence<kFieldCount<T>>>::ArePlain(depth - 1);
  } else {
    return true;
  }
}

template <class Variant>
struct AlternativesOf;
template <class... A>
struct AlternativesOf<std::variant<A...>> {
  template <class Struct, std::size_t kPlace>
  static constexpr bool ArePlain([[maybe_unused]] int depth) {
    return (IsPlain<Struct, kPlace, A>(depth) && ...);
  }
};

template <class Struct, std::size_t kPlace, class T>
constexpr bool IsPlain(int depth) {
  if constexpr (std::is_floating_point_v<T> || std::is_pointer_v<T> || Unordered<T>) {
    return Field<Struct, FieldWord<Struct, kPlace>(), T>::kPlain;
  } else if constexpr (SelfFingerprinting<T> || std::is_convertible_v<const T&, std::string_view>) {
    return true;
  } else if constexpr (VariantLike<T>) {
    return AlternativesOf<T>::template ArePlain<Struct, kPlace>(depth);
  } else if constexpr (PairLike<T>) {
    return IsPlain<Struct, kPlace, std::remove_cvref_t<decltype(std::declval<const T&>().first)>>(depth) &&
           IsPlain<Struct, kPlace, std::remove_cvref_t<decltype(std::declval<const T&>().second)>>(depth);
  } else if constexpr (OptionalLike<T>) {
    return IsPlain<Struct, kPlace, std::remove_cvref_t<decltype(*std::declval<const T&>())>>(depth);
  } else if constexpr (RangeLike<T>) {
    return IsPlain<Struct, kPlace, std::remove_cvref_t<decltype(*std::declval<const T&>().begin())>>(depth);
  } else {
    return HasPlainFields<T>(depth);
  }
}

template <class T>
inline constexpr bool kPlain = HasPlainFields<T>();
// Checks each alternative of a variant.
template <class Variant>
inline constexpr bool kHoldsPlain = true;
template <class... T>
inline constexpr bool kHoldsPlain<std::variant<T...>> = (kPlain<T> && ...);

}  // namespace core::internal
