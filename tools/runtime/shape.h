// The shape of a type: a text that changes whenever the meaning of its wire form (protocols/core/wire.h) must change.
// It has no names, so renaming a type or field keeps journals readable. Swapping two fields of one type goes unnoticed.
#pragma once

#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "protocols/core/wire.h"

namespace tools::runtime {

inline constexpr int kShapeDepth = 12;  // ends the shape of a recursive type

template <class T>
std::string ShapeOf(int depth = kShapeDepth);

// For each type of a variant, tuple or pair.
template <template <class...> class List, class... T>
std::vector<std::string> ShapesOf(std::type_identity<List<T...>> /*list*/, [[maybe_unused]] int depth = kShapeDepth) {
  std::vector<std::string> shapes;
  for (const auto shape : std::initializer_list<std::string (*)(int)>{&ShapeOf<std::remove_cv_t<T>>...})
    shapes.push_back(shape(depth - 1));
  return shapes;
}

[[gnu::noinline]] inline std::string Enclosed(char opening, const std::vector<std::string>& shapes, char closing) {
  std::string text(1, opening);
  for (const std::string& shape : shapes) text += shape;
  return text + closing;
}

template <class T>
[[gnu::cold]] std::string ShapeOf(int depth) {
  if (depth == 0) return "*";
  if constexpr (std::is_enum_v<T>) {
    return ShapeOf<std::underlying_type_t<T>>();
  } else if constexpr (std::is_integral_v<T>) {
    return std::is_signed_v<T> ? "i" : "u";
  } else if constexpr (core::SelfCoding<T>) {
    return "*";
  } else if constexpr (core::VariantLike<T>) {
    return Enclosed('<', ShapesOf(std::type_identity<T>(), depth), '>');
  } else if constexpr (core::OptionalLike<T>) {
    return "?" + ShapeOf<typename T::value_type>(depth - 1);
  } else if constexpr (core::DurationLike<T> || core::TimePointLike<T>) {
    return "i";
  } else if constexpr (core::PairLike<T>) {
    return Enclosed('{', ShapesOf(std::type_identity<T>(), depth), '}');
  } else if constexpr (std::is_convertible_v<const T&, std::string_view>) {
    return "s";
  } else if constexpr (core::RangeLike<T>) {
    return "#" + ShapeOf<std::remove_cvref_t<decltype(*std::declval<const T&>().begin())>>(depth - 1);
  } else {
    return Enclosed('{', ShapesOf(std::type_identity<core::FieldTuple<T>>(), depth), '}');
  }
}

}  // namespace tools::runtime
