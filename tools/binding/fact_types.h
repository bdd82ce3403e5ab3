// Fact types: how `check` reads the facts that real nodes have logged.
//
// The simulator only prints facts, so a protocol may have facts without a wire form, and must still compile. That rules
// out core::ReadWire for compound types. C++ cannot ask whether a struct can be taken apart, so we take apart only
// those that printing does.
#pragma once

#include <array>
#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>

#include "absl/functional/function_ref.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/read_facts.h"
#include "protocols/core/wire.h"
#include "tools/runtime/shape.h"

namespace tools {

struct FactType {
  std::string_view name;
  invariants::FactTag tag = nullptr;
  // Both are null if the type cannot be read.
  std::string (*shape)(int depth) = nullptr;
  // Passes the fact to `take`. False if the bytes are not exactly one such fact.
  bool (*read)(std::string_view bytes, absl::FunctionRef<void(const void*)> take) = nullptr;
};

namespace fact_reading {

// A call prefers only an overload that was written for the type.
template <class T>
void AppendText(std::string& out, const T& value) = delete;
template <class T>
concept PrintsItself = core::SelfDescribing<T> || requires(std::string& out, const T& value) {
  AppendText(out, value);
};

// A struct that prints itself can declare `static constexpr bool kPlainFields = true`.
template <class T>
concept HasPlainFields = !PrintsItself<T> || T::kPlainFields ||
                         core::AlternativeOf<T, std::variant<core::Epoch, core::Index, core::RequestId,
                                                             core::Membership, facts::TraceId, facts::ReadPermitted>>;

template <class T, template <class...> class Template>
inline constexpr bool kIsA = false;
template <template <class...> class Template, class... A>
inline constexpr bool kIsA<Template<A...>, Template> = true;

template <class T>
concept Simple = std::is_integral_v<T> || std::is_enum_v<T> || core::SelfCoding<T> || std::is_same_v<T, std::string> ||
    kIsA<T, std::chrono::duration> || kIsA<T, std::chrono::time_point>;
template <class T>
concept Array = std::is_same_v<T, std::array<typename T::value_type, std::tuple_size<T>::value>>;
template <class T>
concept Container = core::RangeLike<T> && requires(T all, typename T::value_type one) {
  all.insert(all.end(), std::move(one));
};

template <class T, int kDepth = runtime::kShapeDepth>
constexpr bool IsReadable();

template <int kDepth, template <class...> class List, class... T>
constexpr bool AreReadable(std::type_identity<List<T...>> /*list*/) {
  return (IsReadable<std::remove_cv_t<T>, kDepth - 1>() && ...);
}

template <class T, int kDepth>
constexpr bool IsReadable() {
  constexpr bool kIsStruct = core::Aggregate<T> && !core::RangeLike<T> && !core::OptionalLike<T> &&
                             !core::DurationLike<T> && !core::TimePointLike<T> &&
                             !std::is_convertible_v<const T&, std::string_view>;
  if constexpr (Simple<T>) {
    return std::is_default_constructible_v<T>;
  } else if constexpr (kDepth > 0 && std::is_default_constructible_v<T> && HasPlainFields<T>) {
    if constexpr (kIsA<T, std::variant> || kIsA<T, std::pair> || kIsA<T, std::optional>) {
      return AreReadable<kDepth>(std::type_identity<T>());
    } else if constexpr (Array<T> || Container<T>) {
      return IsReadable<typename T::value_type, kDepth - 1>();
    } else if constexpr (kIsStruct) {
      return AreReadable<kDepth>(std::type_identity<core::FieldTuple<T>>());
    }
  }
  return false;
}

template <class T>
[[gnu::cold, gnu::noinline]] T Read(core::WireReader& in);

// Constructs the value, since a bit-field cannot be filled through a reference.
template <class T, template <class...> class List, class... Field>
T ReadFields([[maybe_unused]] core::WireReader& in, std::type_identity<List<Field...>> /*fields*/) {
  return T{Read<std::remove_cv_t<Field>>(in)...};
}

template <class T, std::size_t kIndex = 0>
T ReadAlternative(core::WireReader& in, std::uint64_t index) {
  if constexpr (kIndex + 1 < std::variant_size_v<T>) {
    if (index != kIndex) return ReadAlternative<T, kIndex + 1>(in, index);
  }
  in.ok = in.ok && index == kIndex;
  return T(std::in_place_index<kIndex>, Read<std::variant_alternative_t<kIndex, T>>(in));
}

template <class T>
T Read(core::WireReader& in) {
  if constexpr (Simple<T>) {
    T value{};
    core::ReadWire(in, value);
    return value;
  } else if constexpr (kIsA<T, std::variant>) {
    return ReadAlternative<T>(in, in.Varint());
  } else if constexpr (kIsA<T, std::pair>) {
    return ReadFields<T>(in, std::type_identity<T>());
  } else if constexpr (kIsA<T, std::optional>) {
    return Read<bool>(in) ? T(std::in_place, Read<typename T::value_type>(in)) : T();
  } else if constexpr (Array<T>) {
    T all{};
    if (in.Varint() != all.size()) in.ok = false;
    for (auto& one : all) one = Read<typename T::value_type>(in);
    return all;
  } else if constexpr (Container<T>) {
    T all{};
    for (auto left = in.Length(); left > 0 && in.ok; --left) all.insert(all.end(), Read<typename T::value_type>(in));
    return all;
  } else {
    return ReadFields<T>(in, std::type_identity<core::FieldTuple<T>>());
  }
}

template <class F>
[[gnu::cold]] bool ReadFact(std::string_view bytes, absl::FunctionRef<void(const void*)> take) {
  core::WireReader in{bytes};
  const F fact = Read<F>(in);
  if (!in.ok || !in.rest.empty()) return false;
  take(&fact);
  return true;
}

template <class F>
constexpr FactType TypeOf() {
  if constexpr (IsReadable<F>()) return {core::TypeName<F>(), invariants::TagOf<F>(), runtime::ShapeOf<F>, ReadFact<F>};
  return {core::TypeName<F>(), invariants::TagOf<F>()};
}

}  // namespace fact_reading

template <class Variant>
inline constexpr std::array<FactType, 0> kFactTypes{};
template <class... F>
inline constexpr std::array<FactType, sizeof...(F)> kFactTypes<std::variant<F...>>{fact_reading::TypeOf<F>()...};

}  // namespace tools
