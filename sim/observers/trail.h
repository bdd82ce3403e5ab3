// Trail: a record of a run, event by event, that is short enough to keep in a seed file.
//
// Each event has a mark, 16 bits of the digest, which locates the first event that differs between two runs. The
// changed fields of the acting node show how they differ. fields.h finds the fields and names.h names them, so a
// protocol needs no code for this. A trail is recorded only when a run is repeated in order to save it.
//
// A trail is bounded: it has marks for the first 20,000 events, and up to 128 KiB of changes. Beyond that, the digest's
// ladder shows between which two checkpoints two runs diverge. A caller that explains a run and does not store it may
// request an unbounded trail.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "protocols/core/fingerprint.h"
#include "protocols/core/names.h"
#include "protocols/core/text.h"
#include "protocols/core/types.h"
#include "sim/report.h"

namespace sim {

class Engine;

namespace internal {

// A struct with several fields is expanded into them. Any other type, including a one-field struct, is a single value.
template <class T>
concept LooksInto = core::Aggregate<T> && !core::RangeLike<T> && !core::SelfFingerprinting<T> &&
                    !core::SelfDescribing<T> && (core::kFieldCount<T> > 1);

// A field of a node, whatever its type.
struct Field {
  std::string name;  // "term"; "substrate.term" of a node within a node
  core::Fingerprint (*fingerprint)(const void* field);
  core::internal::Append append;
  bool is_list;
};

// Tables that describe a type's fields. One function walks them, so a protocol's state needs no generated code.
struct StructType;
struct FieldType {
  std::string_view name;
  core::Fingerprint (*fingerprint)(const void* field);
  core::internal::Append append;
  bool is_list;
  const StructType* inner;  // null: a single value
};
struct StructType {
  std::size_t fields;
  const FieldType* types;
  void (*find)(const void* value, const void** fields);
  // The names of a node's types; empty for other structs.
  std::span<const std::string_view> messages{};
  std::span<const std::string_view> facts{};
};

template <class T>
constexpr StructType WithNodeTypes(StructType type) {
  if constexpr (requires {
                  typename T::Message;
                  typename T::Fact;
                }) {
    type.messages = core::kTypeNames<typename T::Message>;
    type.facts = core::kTypeNames<typename T::Fact>;
  }
  return type;
}

template <class T>
[[gnu::cold]] core::Fingerprint FingerprintAt(const void* field) {
  return core::FingerprintOf(*static_cast<const T*>(field));
}
template <class T>
Field FieldOf(std::string name) {
  return {std::move(name), &FingerprintAt<T>, &core::internal::AppendAt<T>, core::RangeLike<T>};
}

template <class T>
struct TypeOf {
  static const StructType kValue;
};
template <class T, std::size_t kPlace, class F>
constexpr FieldType FieldTypeOf() {
  if constexpr (LooksInto<F>) {
    return {core::kFieldName<T, kPlace>, nullptr, nullptr, false, &TypeOf<F>::kValue};
  } else {
    return {core::kFieldName<T, kPlace>, &FingerprintAt<F>, &core::internal::AppendAt<F>, core::RangeLike<F>, nullptr};
  }
}
template <class T, class Fields, class Places>
inline constexpr bool kFieldTypes = false;
template <class T, class... F, std::size_t... kPlace>
inline constexpr std::array<FieldType, sizeof...(F)> kFieldTypes<T, std::tuple<F...>, std::index_sequence<kPlace...>>{
    FieldTypeOf<T, kPlace, F>()...};
template <class T>
constinit const StructType TypeOf<T>::kValue = WithNodeTypes<T>(
    {core::kFieldCount<T>, kFieldTypes<T, core::FieldTuple<T>, std::make_index_sequence<core::kFieldCount<T>>>.data(),
     &core::internal::FindFields<T>});

void DescribeFields(const std::string& prefix, const StructType& type, std::vector<Field>& fields);
void FindFields(const StructType& type, const void* value, std::vector<const void*>& places);

// Lists the fields of a value, with nested structs expanded.
template <class T>
void DescribeFields(const std::string& prefix, const T&, std::vector<Field>& fields) {
  DescribeFields(prefix, TypeOf<T>::kValue, fields);
}
// The addresses of those fields in this value, in the same order.
template <class T>
void FindFields(const T& value, std::vector<const void*>& places) {
  FindFields(TypeOf<T>::kValue, &value, places);
}

// A short text for the value at `place`. A value that is too long is cut to its beginning plus a fingerprint. A list
// keeps its end instead, because a log grows there.
std::string Brief(const Field& field, const void* place, std::size_t longest = 40);

}  // namespace internal

// Records the changes to the nodes' fields, which it detects by their fingerprints.
class ChangeRecorder {
 public:
  // `places` are the addresses of the fields in a newly constructed node.
  ChangeRecorder(std::vector<internal::Field> fields, const std::vector<const void*>& places, std::size_t nodes);

  void Note(std::uint64_t event, core::Duration now, std::uint32_t node, const std::vector<const void*>& places);
  // Call after noting all changes of an event. False: the size limit is reached. `whole`: there is no limit.
  bool EndEvent(std::uint64_t event, bool whole = false);

  Trail trail;

 private:
  std::vector<internal::Field> fields_;
  std::vector<std::vector<core::Fingerprint>> known_;  // by node, then by field
  std::size_t bytes_ = 0;
  std::size_t before_ = 0;  // the number of changes before the current event
};

namespace internal {

// Records one run of nodes of any type.
class AnyTrailRecorder {
 public:
  // `fresh` is a newly constructed node.
  AnyTrailRecorder(const StructType& type, const void* fresh, std::size_t nodes, bool whole);

  // After the start of a world, and after each of its events.
  void Note(const Engine& world, absl::FunctionRef<const void*(std::uint32_t)> node);
  Trail Take();

 private:
  const StructType* type_;
  std::size_t nodes_;
  ChangeRecorder changes_;
  std::vector<const void*> places_;
  bool whole_ = false;
  bool full_ = false;
};

}  // namespace internal

// Records one run.
template <class N>
class TrailRecorder : public internal::AnyTrailRecorder {
 public:
  explicit TrailRecorder(std::size_t nodes, bool whole = false, const N& fresh = {})
      : AnyTrailRecorder(internal::TypeOf<N>::kValue, &fresh, nodes, whole) {}

  // After the start of `world`, and after each of its events.
  template <class World>
  void Note(const World& world) {
    AnyTrailRecorder::Note(world, [&world](std::uint32_t node) { return &world.hosts()[node].node; });
  }
};

}  // namespace sim
