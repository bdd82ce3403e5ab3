// Variants: joins the alternatives of variants, for composed nodes. Also visits and copies variants cheaply.
#pragma once

#include <array>
#include <cstddef>
#include <new>
#include <optional>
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

// The address of kTypeTag<T> identifies the type T.
template <class T>
inline constexpr char kTypeTag = 0;
template <class Variant>
inline constexpr std::array<const char*, 0> kTagsOf{};
template <class... A>
inline constexpr std::array<const char*, sizeof...(A)> kTagsOf<std::variant<A...>>{&kTypeTag<A>...};
}  // namespace internal

template <class... V>
using JoinVariants = typename internal::Join<V...>::type;

template <class T, class V>
concept AlternativeOf = internal::kHolds<T, V>;

namespace internal {

template <class T>
concept PlainValue = std::is_trivially_copyable_v<T> && std::is_nothrow_default_constructible_v<T>;

// For each alternative, the standard library instantiates about ten functions each to copy, move, assign and visit a
// variant. It repeats them for each kind of reference. The code below uses only functions that are instantiated anyway:
// the destructor and the constructors from an rvalue.
template <class Variant, class Places = std::make_index_sequence<std::variant_size_v<Variant>>>
struct Alternatives;
template <class... A, std::size_t... I>
struct Alternatives<std::variant<A...>, std::index_sequence<I...>> {
  using Variant = std::variant<A...>;

  template <class F>
  [[gnu::always_inline]] static constexpr void Visit(F& f, Variant& variant) {
    const std::size_t index = variant.index();
    static_cast<void>(((index == I && (f(static_cast<const A&>(*std::get_if<I>(&variant))), true)) || ...));
  }
  static void* Held(Variant& variant) {
    void* held = nullptr;
    static_cast<void>((((held = std::get_if<I>(&variant)) != nullptr) || ...));
    return held;
  }

  // The smallest alternative that needs no destructor, or the number of alternatives if there is none.
  static constexpr std::size_t Plainest() {
    std::size_t place = sizeof...(A);
    std::size_t size = sizeof(Variant);
    ((PlainValue<A> && sizeof(A) < size ? void((place = I, size = sizeof(A))) : void()), ...);
    return place;
  }

  template <class To, std::size_t kPlace>
  static To MoveOne(Variant& from) {
    if (from.index() != kPlace) __builtin_unreachable();
    using T = std::variant_alternative_t<kPlace, Variant>;
    T& held = *std::get_if<kPlace>(&from);
    if constexpr (std::is_same_v<To, Variant> && !std::is_trivially_destructible_v<T> && Plainest() < sizeof...(A)) {
      // Here the compiler sees that the moved-from value owns nothing. Destroying it later would take an indirect call.
      T value(std::move(held));
      held.~T();  // NOLINT(bugprone-use-after-move): a moved-from value may be destroyed
      ::new (static_cast<void*>(&from)) Variant(std::variant_alternative_t<Plainest(), Variant>());
      return To(std::move(value));
    } else {
      return To(std::move(held));
    }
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

// By index plus one, so that a valueless variant comes first.
template <class... A>
inline constexpr bool kDestructors[] = {false, !std::is_trivially_destructible_v<A>...};

// Whether the alternatives of a variant have distinct types.
template <class T>
inline constexpr bool kDistinct = false;
template <class... A>
inline constexpr bool kDistinct<std::variant<A...>> = (requires(A a) { std::variant<A...>(static_cast<A&&>(a)); } &&
                                                       ...);

}  // namespace internal

// Calls `f(alternative)`, like std::visit. With more than eleven alternatives, as messages and facts have, std::visit
// calls through a table of functions. This compiles to a switch, so handlers are inlined and empty ones cost nothing.
template <class F, class... A>
constexpr void Visit(F&& f, const std::variant<A...>& variant) {
  internal::Alternatives<std::variant<A...>>::Visit(f, const_cast<std::variant<A...>&>(variant));
}

// The same for the step loop, where a call that is not inlined would pass the captures of `f` through memory.
template <class F, class... A>
[[gnu::always_inline]] constexpr void VisitInline(F&& f, const std::variant<A...>& variant) {
  internal::Alternatives<std::variant<A...>>::Visit(f, const_cast<std::variant<A...>&>(variant));
}

// False if the value's destructor would do nothing. A variant's destructor calls through a table, even for the plain
// alternatives that most messages, records and facts are. A struct that wraps a variant may define `NeedsDestructor()`.
template <class T>
constexpr bool NeedsDestructor([[maybe_unused]] const T& value) {
  if constexpr (requires { value.NeedsDestructor(); }) {
    return value.NeedsDestructor();
  } else {
    return !std::is_trivially_destructible_v<T>;
  }
}
template <class... A>
constexpr bool NeedsDestructor(const std::variant<A...>& variant) {
  return internal::kDestructors<A...>[variant.index() + 1];
}
template <class T>
constexpr bool NeedsDestructor(const std::optional<T>& value) {
  return value.has_value() && NeedsDestructor(*value);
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

// Copies or moves `value` as its constructors would. For a variant it compiles faster than they do. A
// moved-from variant may hold another alternative afterwards.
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
