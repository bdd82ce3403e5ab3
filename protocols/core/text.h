// Text: the printed form of values in recordings, golden conversations and test failures.
//
// Derived from the fields: Vote{t3 granted}. Strong types label themselves: n3, c1, t7, i42. A bool field prints its
// name when it is true, and nothing when it is false. A struct with more than four fields prints name=value.
//
// It is not a wire format: nothing parses it.
#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>

#include "protocols/core/fingerprint.h"
#include "protocols/core/names.h"
#include "protocols/core/types.h"

namespace core {

namespace internal {

// Extracts the name of the template argument T from a function's signature, without scopes or template arguments. Uses
// pointers, because calls of string_view members are slow at compile time.
constexpr std::string_view LastName(const char* signature) {
  const char* at = signature;
  while (at[0] != 'T' || at[1] != ' ' || at[2] != '=') ++at;
  const char* begin = at += 4;
  for (int depth = 0; depth > 0 || (*at != ';' && *at != ']'); ++at) {
    switch (*at) {
      case '<':
      case '(':
      case '{':
        ++depth;
        break;
      case '>':
      case ')':
      case '}':
        --depth;
        break;
      case ':':
        if (depth == 0) begin = at + 1;
        break;
      default:
        break;
    }
  }
  std::size_t size = 0;
  while (begin + size != at && begin[size] != '<') ++size;
  return {begin, size};
}

template <class T>
constexpr auto OfType() {
  return __PRETTY_FUNCTION__;
}
template <class T>
inline constexpr std::string_view kTypeName = LastName(OfType<T>());

}  // namespace internal

// "Append" for raft::NodeOf<KeyValue>::Append; template arguments are left out.
template <class T>
constexpr std::string_view TypeName() {
  return internal::kTypeName<T>;
}

// The names of a variant's alternatives, in order.
template <class Variant>
inline constexpr std::array<std::string_view, 0> kTypeNames{};
template <class... T>
inline constexpr std::array<std::string_view, sizeof...(T)> kTypeNames<std::variant<T...>>{internal::kTypeName<T>...};

namespace internal {

// An enumerator without its k, from the end of a signature; empty if the value has no such name.
constexpr std::string_view EnumeratorIn(const char* end) {
  const char* begin = end;
  while (begin[-1] != ':' && begin[-1] != ' ' && begin[-1] != ')') --begin;
  if (*begin != 'k') return {};
  return {begin + 1, static_cast<std::size_t>(end - begin - 1)};
}
template <class E, E kValue>
constexpr auto EnumeratorName() {
  return EnumeratorIn(&__PRETTY_FUNCTION__[sizeof(__PRETTY_FUNCTION__) - 2]);
}

// The enumerators by value.
inline constexpr std::size_t kNamedValues = 32;
using EnumNames = std::array<std::string_view, kNamedValues>;
template <class E, std::size_t... kValue>
constexpr EnumNames NamesOf(std::index_sequence<kValue...>) {
  // Within a class template, clang knows an enumeration's names only after some name was looked up in it.
  static_cast<void>(requires { E::kAnyName; });
  return {EnumeratorName<E, static_cast<E>(kValue)>()...};
}
template <class E>
inline constexpr EnumNames kNamesOf = NamesOf<E>(std::make_index_sequence<kNamedValues>{});

void AppendEnum(std::string& out, const EnumNames& names, long long value);

// Appends the text of the value at an address. A compound type is a table of these functions, and one shared function
// walks the tables. So a type costs a table and hardly any code.
using Append = void (*)(std::string& out, const void* value);
template <class T>
[[gnu::cold, gnu::noinline]] void AppendAt(std::string& out, const void* value);

struct Struct {
  std::string_view name;
  std::string_view name_in_trails;
  std::size_t fields;
  void (*find)(const void* value, const void** fields);
  const Append* append;
  const std::string_view* names = nullptr;  // the printed field names, empty for unnamed fields; null: all are unnamed
};
void AppendStruct(std::string& out, const Struct& type, const void* value);

}  // namespace internal

template <class T>
[[gnu::cold]] void AppendText(std::string& out, const T& value);

void AppendNumber(std::string& out, std::uint64_t value);
// Invalid UTF-8, and control characters other than line feed and tab, are written as \xNN.
void AppendEscaped(std::string& out, std::string_view bytes);
void AppendText(std::string& out, NodeId id);
void AppendText(std::string& out, ClientId id);
void AppendText(std::string& out, const RequestId& id);
template <char kLabel>
void AppendText(std::string& out, Ordinal<kLabel> ordinal) {
  out += kLabel;
  AppendNumber(out, ordinal.value);
}
// Seconds with six decimals: 4.120000 s is easier to compare than 4120000000.
void AppendDuration(std::string& out, Duration duration);

// While it exists, this thread prints structs in the form of trails in seed files: Vote{t3 yes no}. That form has no
// field names, and prints a renamed type by its `kStoredName`.
class WithoutFieldNames {
 public:
  WithoutFieldNames();
  ~WithoutFieldNames();
  WithoutFieldNames(const WithoutFieldNames&) = delete;
  WithoutFieldNames& operator=(const WithoutFieldNames&) = delete;

  static bool IsOn();

 private:
  bool before_;
};

// A type that prints itself, for example to show only the size of a large payload.
template <class T>
concept SelfDescribing = requires(const T& t, std::string& out) {
  t.AppendTo(out);
};

namespace internal {

template <class T>
void FindFields(const void* value, [[maybe_unused]] const void** fields) {
  WithFields(*static_cast<const T*>(value), [&](const auto&... field) { ((*fields++ = &field), ...); });
}
template <class Types>
inline constexpr bool kAppend = false;
template <template <class...> class Types, class... T>
inline constexpr std::array<Append, sizeof...(T)> kAppend<Types<T...>>{&AppendAt<T>...};

// Only printed names are computed, since each costs compile time.
inline constexpr std::size_t kMostUnnamedFields = 4;
template <class T, std::size_t kPlace, class F>
constexpr std::string_view PrintedName() {
  if constexpr (kMostUnnamedFields < kFieldCount<T> || std::is_same_v<F, bool>) {
    return kFieldName<T, kPlace>;
  } else {
    return {};
  }
}
template <class T, class Fields, class Places>
inline constexpr bool kPrintedNames = false;
template <class T, template <class...> class Types, class... F, std::size_t... kPlace>
inline constexpr std::array<std::string_view, sizeof...(F)>
    kPrintedNames<T, Types<F...>, std::index_sequence<kPlace...>>{PrintedName<T, kPlace, F>()...};
template <class T, template <class...> class Types, class... F>
constexpr const std::string_view* PrintedNames(const Types<F...>* /*fields*/) {
  if constexpr (sizeof...(F) > kMostUnnamedFields || (std::is_same_v<F, bool> || ...)) {
    return kPrintedNames<T, Types<F...>, std::index_sequence_for<F...>>.data();
  } else {
    return nullptr;
  }
}

// A renamed type keeps its old name in trails, so that `replay` can compare them with those of older seed files.
template <class T>
constexpr std::string_view NameInTrails() {
  if constexpr (requires { T::kStoredName; }) return T::kStoredName;
  return kTypeName<T>;
}

template <class T>
inline constexpr Struct kStruct{kTypeName<T>,
                                NameInTrails<T>(),
                                kFieldCount<T>,
                                &FindFields<T>,
                                kAppend<FieldTuple<T>>.data(),
                                PrintedNames<T>(static_cast<const FieldTuple<T>*>(nullptr))};

template <class... A>
void AppendVariant(std::string& out, const std::variant<A...>& value) {
  kAppend<std::variant<A...>>[value.index()](out, HeldBy(value));
}

}  // namespace internal

template <class T>
void AppendText(std::string& out, const T& value) {
  if constexpr (std::is_same_v<T, bool>) {
    out += value ? "yes" : "no";
  } else if constexpr (std::is_unsigned_v<T>) {
    AppendNumber(out, value);
  } else if constexpr (std::is_integral_v<T>) {
    out += std::to_string(value);
  } else if constexpr (std::is_enum_v<T>) {
    internal::AppendEnum(out, internal::kNamesOf<T>, static_cast<long long>(value));
  } else if constexpr (std::is_same_v<T, Fingerprint>) {
    out += ToHex(value).substr(0, 8);
  } else if constexpr (SelfDescribing<T>) {
    value.AppendTo(out);
  } else if constexpr (VariantLike<T>) {
    internal::AppendVariant(out, value);
  } else if constexpr (OptionalLike<T>) {
    if (!value.has_value()) return void(out += '-');
    internal::AppendAt<std::remove_cvref_t<decltype(*value)>>(out, &*value);
  } else if constexpr (DurationLike<T>) {
    AppendDuration(out, value);
  } else if constexpr (TimePointLike<T>) {
    AppendDuration(out, value.time_since_epoch());
  } else if constexpr (PairLike<T>) {
    internal::AppendAt<std::remove_cvref_t<decltype(value.first)>>(out, &value.first);
    out += ':';
    internal::AppendAt<std::remove_cvref_t<decltype(value.second)>>(out, &value.second);
  } else if constexpr (std::is_convertible_v<const T&, std::string_view>) {
    AppendEscaped(out, value);
  } else if constexpr (RangeLike<T>) {
    bool first = true;
    for (const auto& element : value) {
      out += first ? '[' : ' ';
      internal::AppendAt<std::remove_cvref_t<decltype(element)>>(out, &element);
      first = false;
    }
    out += first ? "[]" : "]";
  } else {
    internal::AppendStruct(out, internal::kStruct<T>, &value);
  }
}

template <class T>
void internal::AppendAt(std::string& out, const void* value) {
  AppendText(out, *static_cast<const T*>(value));
}
// text.cc instantiates the types that every protocol uses.
namespace internal {
extern template void AppendAt<bool>(std::string&, const void*);
extern template void AppendAt<std::uint32_t>(std::string&, const void*);
extern template void AppendAt<std::uint64_t>(std::string&, const void*);
extern template void AppendAt<NodeId>(std::string&, const void*);
extern template void AppendAt<ClientId>(std::string&, const void*);
extern template void AppendAt<RequestId>(std::string&, const void*);
extern template void AppendAt<Epoch>(std::string&, const void*);
extern template void AppendAt<Index>(std::string&, const void*);
extern template void AppendAt<Fingerprint>(std::string&, const void*);
}  // namespace internal

template <class T>
[[gnu::noinline]] std::string Text(const T& value) {
  std::string text;
  AppendText(text, value);
  return text;
}

// The texts of several values, one after the other.
template <class... T>
[[gnu::cold]] std::string Texts(const T&... values) {
  std::string text;
  (AppendText(text, values), ...);
  return text;
}

}  // namespace core
