// The JSON form of a request or reply, derived from its fields.
//
// A struct is an object, in which a missing field keeps its default. A list, set, map or pair is an array, and an empty
// optional is null. An enumerator is its word, and a variant is an object with the name of its alternative. Times are
// nanoseconds. A type with its own wire form is those bytes in base64.
#pragma once

#include <cstddef>
#include <limits>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "absl/strings/escaping.h"
#include "protocols/core/parameter_fields.h"
#include "protocols/core/support/json.h"
#include "protocols/core/wire.h"

namespace tools::runtime {

template <class T, class F>
void ForEachNamedField(T& value, F&& f) {
  using Struct = std::remove_const_t<T>;
  constexpr auto kNames = []<std::size_t... I>(std::index_sequence<I...>) {
    return std::array<std::string_view, sizeof...(I)>{core::kFieldName<Struct, I>...};
  }
  (std::make_index_sequence<core::kFieldCount<Struct>>());
  auto name = kNames.begin();
  core::ForEachField(value, [&](auto& field) { f(*name++, field); });
}

template <class T>
void WriteJson(tracing::JsonWriter& out, const T& value) {
  [[maybe_unused]] const auto member = [&out](std::string_view name, const auto& content) {
    out.Key(name);
    WriteJson(out, content);
  };
  if constexpr (std::is_same_v<T, bool>) {
    out.Bool(value);
  } else if constexpr (std::is_integral_v<T>) {
    out.Number(value);
  } else if constexpr (std::is_enum_v<T>) {
    const auto& names = core::internal::kNamesOf<T>;
    const auto number = static_cast<std::underlying_type_t<T>>(value);
    const bool is_named = static_cast<std::size_t>(number) < core::parameters::WordsOf(names).size();
    is_named ? out.String(core::parameters::Format(value)) : out.Number(number);
  } else if constexpr (core::SelfCoding<T>) {
    out.String(absl::Base64Escape(core::ToWire(value)));
  } else if constexpr (core::VariantLike<T>) {
    out.BeginObject();
    core::Visit([&](const auto& held) { member(core::kTypeNames<T>[value.index()], held); }, value);
    out.EndObject();
  } else if constexpr (core::OptionalLike<T>) {
    value.has_value() ? WriteJson(out, *value) : out.Null();
  } else if constexpr (core::DurationLike<T>) {
    out.Number(value.count());
  } else if constexpr (core::TimePointLike<T>) {
    WriteJson(out, value.time_since_epoch());
  } else if constexpr (std::is_same_v<T, std::string>) {
    out.String(value);
  } else if constexpr (core::PairLike<T>) {
    out.BeginArray();
    WriteJson(out, value.first);
    WriteJson(out, value.second);
    out.EndArray();
  } else if constexpr (core::RangeLike<T>) {
    out.BeginArray();
    for (const auto& element : value) WriteJson(out, element);
    out.EndArray();
  } else {
    out.BeginObject();
    ForEachNamedField(value, member);
    out.EndObject();
  }
}

template <class T>
void ReadJson(tracing::JsonReader& in, T& value);

namespace internal {

template <class T>
T Read(tracing::JsonReader& in) {
  T value{};
  ReadJson(in, value);
  return value;
}

template <class T, class Wide>
void Narrow(tracing::JsonReader& in, Wide wide, T& value) {
  value = static_cast<T>(wide);
  if (static_cast<Wide>(value) == wide) return;
  using Limits = std::numeric_limits<T>;
  in.Fail("want " + std::to_string(Limits::min()) + " to " + std::to_string(Limits::max()));
}

// An enumeration without words, such as NodeId, takes any number.
template <class T>
void ReadEnumerator(tracing::JsonReader& in, T& value) {
  if (core::internal::kNamesOf<T>[0].empty()) {
    value = static_cast<T>(Read<std::underlying_type_t<T>>(in));
  } else if (const absl::Status parsed = core::parameters::ParseInto(in.ReadString(), value); !parsed.ok()) {
    in.Fail(std::string(parsed.message()));
  }
}

template <class T, std::size_t... I>
void ReadAlternative(tracing::JsonReader& in, T& value, std::index_sequence<I...> /*places*/) {
  in.BeginObject();
  const auto name = in.NextKey();
  const bool known = ((name == core::kTypeNames<T>[I] && (ReadJson(in, value.template emplace<I>()), true)) || ...);
  if (!known || in.NextKey()) in.Fail("want one key of:" + ((" " + std::string(core::kTypeNames<T>[I])) + ...));
}

template <class T>
void ReadPair(tracing::JsonReader& in, T& value) {
  in.BeginArray();
  int count = 0;
  while (in.NextElement()) ++count == 1 ? ReadJson(in, value.first) : ReadJson(in, value.second);
  if (count != 2) in.Fail("want two elements");
}

template <class T>
void ReadElements(tracing::JsonReader& in, T& value) {
  value.clear();
  for (in.BeginArray(); in.NextElement();) {
    if constexpr (requires { typename T::mapped_type; }) {
      const std::size_t before = value.size();
      value.insert(Read<std::pair<typename T::key_type, typename T::mapped_type>>(in));
      if (value.size() == before) in.Fail("this key is listed twice");
    } else {
      value.insert(value.end(), Read<typename T::value_type>(in));
    }
  }
}

template <class T>
void ReadFields(tracing::JsonReader& in, T& value) {
  in.BeginObject();
  while (const auto key = in.NextKey()) {
    bool known = false;
    std::string names;
    ForEachNamedField(value, [&](std::string_view name, auto& field) {
      names.append(" ").append(name);
      known = known || name == *key;
      if (name == *key) ReadJson(in, field);
    });
    if (!known) in.Fail("no such field; the fields are:" + names);
  }
}

}  // namespace internal

template <class T>
void ReadJson(tracing::JsonReader& in, T& value) {
  if constexpr (std::is_same_v<T, bool>) {
    value = in.ReadBool();
  } else if constexpr (std::is_integral_v<T> && std::is_signed_v<T>) {
    internal::Narrow(in, in.ReadInt64(), value);
  } else if constexpr (std::is_integral_v<T>) {
    internal::Narrow(in, in.ReadUint64(), value);
  } else if constexpr (std::is_enum_v<T>) {
    internal::ReadEnumerator(in, value);
  } else if constexpr (core::SelfCoding<T>) {
    std::string bytes;
    if (!absl::Base64Unescape(in.ReadString(), &bytes) || !core::FromWire(bytes, value))
      in.Fail("want its wire form in base64");
  } else if constexpr (core::VariantLike<T>) {
    internal::ReadAlternative(in, value, std::make_index_sequence<std::variant_size_v<T>>());
  } else if constexpr (core::OptionalLike<T>) {
    value.reset();
    in.Peek() == tracing::JsonReader::Kind::kNull ? in.ReadNull() : ReadJson(in, value.emplace());
  } else if constexpr (core::DurationLike<T>) {
    value = T(in.ReadInt64());
  } else if constexpr (core::TimePointLike<T>) {
    value = T(internal::Read<typename T::duration>(in));
  } else if constexpr (std::is_same_v<T, std::string>) {
    value = in.ReadString();
  } else if constexpr (core::PairLike<T>) {
    internal::ReadPair(in, value);
  } else if constexpr (core::RangeLike<T>) {
    internal::ReadElements(in, value);
  } else {
    internal::ReadFields(in, value);
  }
}

}  // namespace tools::runtime
