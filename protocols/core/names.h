// Names: how the fields of an aggregate are called in its source.
//
// The compiler knows: it prints the address of a field of an object that is only
// declared, `&fake<T>.value.term`, where a template takes that address as its
// argument. Only for people: a name is never part of a digest or a file's key.
#pragma once

#include <cstddef>
#include <string_view>

#include "protocols/core/fields.h"

namespace core {
namespace internal {

template <class T>
struct Fake {
  const T value;
};
#ifdef __clang__
#pragma clang diagnostic push
#pragma clang diagnostic ignored "-Wundefined-internal"
#pragma clang diagnostic ignored "-Wundefined-var-template"
#endif
template <class T>
extern const Fake<T> fake;  // never defined: only its address is spoken of

// Clang 14 takes the address of a part of an object only inside a struct.
struct AddressOf {
  const void* address;
};
struct Addresses {
  AddressOf of[kMaxFields];
};
struct TakeAddresses {
  template <class... F>
  constexpr Addresses operator()(const F&... fields) const {
    return {{{&fields}...}};
  }
};

// No variable: without optimisation GCC would emit that of a local type, and the linker would miss `fake`.
template <class T>
consteval Addresses AddressesOf() {
  return WithFields(fake<T>.value, TakeAddresses{});
}
#ifdef __clang__
#pragma clang diagnostic pop
#endif

// g++: "... AddressOf<...>{(& core::internal::fake<T>.Fake<T>::value.T::term)}]"; clang: "... {&fake.value.term}]". By
// pointer, since a compiler evaluates each call of a string_view's member slowly.
constexpr std::string_view FieldNameBefore(const char* end) {
  while (*end != '}') --end;
  while (end[-1] == ')') --end;
  const char* begin = end;
  while (begin[-1] != '.' && begin[-1] != ':') --begin;
  return {begin, static_cast<std::size_t>(end - begin)};
}
template <class T, AddressOf kField>
constexpr auto NameAt() {
  return FieldNameBefore(&__PRETTY_FUNCTION__[sizeof(__PRETTY_FUNCTION__) - 2]);
}

}  // namespace internal

// "term" of raft's node, for its first field.
template <Aggregate T, std::size_t I>
inline constexpr std::string_view kFieldName = internal::NameAt<T, internal::AddressesOf<T>().of[I]>();

}  // namespace core
