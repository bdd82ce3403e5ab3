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

#ifdef __clang__
#pragma clang diagnostic push
#pragma clang diagnostic ignored "-Wundefined-var-template"
#endif
template <class T>
inline constexpr Addresses kAddressesOf = WithFields(fake<T>.value, TakeAddresses{});
#ifdef __clang__
#pragma clang diagnostic pop
#endif

template <class T, AddressOf kField>
constexpr auto NameAt() {
  std::string_view name = __PRETTY_FUNCTION__;
  // g++: "... AddressOf<...>{(& core::internal::fake<T>.Fake<T>::value.T::term)}; ..."; clang: "...
  // {&fake.value.term}]"
  name = name.substr(0, name.find_last_of('}'));
  name = name.substr(0, name.find_last_not_of(')') + 1);
  return name.substr(name.find_last_of(".:") + 1);
}

}  // namespace internal

// "term" of raft's node, for its first field.
template <Aggregate T, std::size_t I>
inline constexpr std::string_view kFieldName = internal::NameAt<T, internal::kAddressesOf<T>.of[I]>();

}  // namespace core
