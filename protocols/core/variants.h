// Variants: joining the alternatives of two, for nodes made of nodes; and what is done with the one that is there.
#pragma once

#include <cstddef>
#include <type_traits>
#include <utility>
#include <variant>

namespace core {

namespace internal {
template <class... V>
struct Join;
template <class... A>
struct Join<std::variant<A...>> {
  using type = std::variant<A...>;
};
template <class... A, class... B, class... Rest>
struct Join<std::variant<A...>, std::variant<B...>, Rest...> : Join<std::variant<A..., B...>, Rest...> {};

template <class T, class V>
inline constexpr bool kHolds = false;
template <class T, class... A>
inline constexpr bool kHolds<T, std::variant<A...>> = (std::is_same_v<T, A> || ...);
}  // namespace internal

template <class... V>
using JoinVariants = typename internal::Join<V...>::type;

template <class T, class V>
concept AlternativeOf = internal::kHolds<T, V>;

namespace internal {

// For each alternative, the library compiles some ten functions to copy a variant, as many to move it, to assign it and
// to visit it, and again for each kind of reference. What follows needs only those that are there anyway: those that
// destroy a variant, and those that make it from an rvalue.
template <class Variant, class Places = std::make_index_sequence<std::variant_size_v<Variant>>>
struct Alternatives;
template <class... A, std::size_t... I>
struct Alternatives<std::variant<A...>, std::index_sequence<I...>> {
  using Variant = std::variant<A...>;

  template <class F>
  static constexpr void Visit(F& f, Variant& variant) {
    const std::size_t index = variant.index();
    static_cast<void>(((index == I && (f(static_cast<const A&>(*std::get_if<I>(&variant))), true)) || ...));
  }
  static void* Held(Variant& variant) {
    void* held = nullptr;
    static_cast<void>((((held = std::get_if<I>(&variant)) != nullptr) || ...));
    return held;
  }

  template <class To, std::size_t kPlace>
  static To MoveOne(Variant& from) {
    if (from.index() != kPlace) __builtin_unreachable();
    return To(std::move(*std::get_if<kPlace>(&from)));
  }
  template <class To>
  static constexpr To (*kMove[])(Variant&) = {&MoveOne<To, I>...};

  template <class To, class T>
  static To CopyOne(const void* held) {
    return To(T(*static_cast<const T*>(held)));
  }
  template <class To>
  static constexpr To (*kCopy[])(const void*) = {&CopyOne<To, A>...};
};

template <class... A>
const void* HeldBy(const std::variant<A...>& variant) {
  return Alternatives<std::variant<A...>>::Held(const_cast<std::variant<A...>&>(variant));
}

// A variant whose alternatives are told apart by their types.
template <class T>
inline constexpr bool kDistinct = false;
template <class... A>
inline constexpr bool kDistinct<std::variant<A...>> = (requires(A a) { std::variant<A...>(static_cast<A&&>(a)); } &&
                                                       ...);

}  // namespace internal

// Calls `f(alternative)`, like std::visit. That calls through a table of functions if there are more than eleven
// alternatives, as there are of messages and facts; this is a switch, in which what is done is inlined and what is
// nothing costs nothing.
template <class F, class... A>
constexpr void Visit(F&& f, const std::variant<A...>& variant) {
  internal::Alternatives<std::variant<A...>>::Visit(f, const_cast<std::variant<A...>&>(variant));
}

// The same value in a variant that has all the alternatives and more.
template <class Wide, class Narrow>
Wide Widen(Narrow&& narrow) {
  using Alternatives = internal::Alternatives<std::remove_cvref_t<Narrow>>;
  if constexpr (std::is_same_v<Narrow, std::remove_cvref_t<Narrow>>) {
    return Alternatives::template kMove<Wide>[narrow.index()](narrow);
  } else {
    return Alternatives::template kCopy<Wide>[narrow.index()](internal::HeldBy(narrow));
  }
}

// A copy of `value`, or `value` moved, as by its constructors; of a variant, quicker to compile.
template <class T>
std::remove_cvref_t<T> ValueOf(T&& value) {
  using Value = std::remove_cvref_t<T>;
  if constexpr (!std::is_trivially_copyable_v<Value> && internal::kDistinct<Value>) {
    return Widen<Value>(std::forward<T>(value));
  } else {
    return std::forward<T>(value);
  }
}

}  // namespace core
