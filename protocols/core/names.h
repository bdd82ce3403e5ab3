// Names: the source names of an aggregate's fields.
//
// A template takes the address of a field of a declared but undefined object as its argument. The compiler then prints
// that address, `&fake<T>.value.term`, in the function's signature. Names are only for display: they are never part of
// a digest or a file's key.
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
extern const Fake<T> fake;  // never defined: only its address is used

// Clang 14 accepts the address of a subobject as a template argument only inside a struct.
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

// Not a variable: without optimisation GCC would emit it for a local type, and the linker would not find `fake`.
template <class T>
consteval Addresses AddressesOf() {
  return WithFields(fake<T>.value, TakeAddresses{});
}
#ifdef __clang__
#pragma clang diagnostic pop
#endif

// g++: "... AddressOf<...>{(& core::internal::fake<T>.Fake<T>::value.T::term)}]"; clang: "... {&fake.value.term}]".
// Uses pointers, because calls of string_view members are slow at compile time.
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

// The name of field I of T: "term" for the first field of Raft's node.
template <Aggregate T, std::size_t I>
inline constexpr std::string_view kFieldName = internal::NameAt<T, internal::AddressesOf<T>().of[I]>();

}  // namespace core
