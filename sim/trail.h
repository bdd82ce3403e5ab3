// Trail: what a run did, event by event, short enough to keep in a seed file.
//
// A mark per event, 16 bits of the digest, finds the first event that differs
// between two runs; the changed fields of the node that acted say in what. The
// fields are found by fields.h and named by names.h, so that a protocol owes this
// nothing. It is recorded only for a run that is to be kept: that run is made a
// second time.
//
// Bounded: marks for the first 20,000 events, changes until their text has 128 KiB.
// Beyond, the digest's ladder says between which two rungs two runs part. Who tells a story, and keeps
// nothing, may ask for all of it.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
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

// A struct with several fields is looked into; one with a single field is a unit, and so is what is not a struct.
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

// What a type says of its fields: tables, which one function walks, so that a protocol's state costs no code.
struct StructType;
struct FieldType {
  std::string_view name;
  core::Fingerprint (*fingerprint)(const void* field);
  core::internal::Append append;
  bool is_list;
  const StructType* inner;  // null: a unit
};
struct StructType {
  std::size_t fields;
  const FieldType* types;
  void (*find)(const void* value, const void** fields);
};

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
constinit const StructType TypeOf<T>::kValue{
    core::kFieldCount<T>, kFieldTypes<T, core::FieldTuple<T>, std::make_index_sequence<core::kFieldCount<T>>>.data(),
    &core::internal::FindFields<T>};

void DescribeFields(const std::string& prefix, const StructType& type, std::vector<Field>& fields);
void FindFields(const StructType& type, const void* value, std::vector<const void*>& places);

// The fields of a value, those of the structs in it one by one.
template <class T>
void DescribeFields(const std::string& prefix, const T&, std::vector<Field>& fields) {
  DescribeFields(prefix, TypeOf<T>::kValue, fields);
}
// Where they are in this value, in the same order.
template <class T>
void FindFields(const T& value, std::vector<const void*>& places) {
  FindFields(TypeOf<T>::kValue, &value, places);
}

// The value there in a few letters. One that is too long keeps a fingerprint and its beginning, or, if it is a list,
// its end, where a log grows.
std::string Brief(const Field& field, const void* place, std::size_t longest = 40);

}  // namespace internal

// Records what changes in nodes. Knows the state of each by the fingerprints of its fields.
class ChangeRecorder {
 public:
  // `places` are those of the fields in a node that has just been made.
  ChangeRecorder(std::vector<internal::Field> fields, const std::vector<const void*>& places, std::size_t nodes);

  void Note(std::uint64_t event, core::Duration now, std::uint32_t node, const std::vector<const void*>& places);
  // All changes of an event have been noted. False: there is no room for more. `whole`: there always is.
  bool EndEvent(std::uint64_t event, bool whole = false);

  Trail trail;

 private:
  std::vector<internal::Field> fields_;
  std::vector<std::vector<core::Fingerprint>> known_;  // by node, then by field
  std::size_t bytes_ = 0;
  std::size_t before_ = 0;  // changes of the events before
};

namespace internal {

// Records one run of nodes of any type.
class AnyTrailRecorder {
 public:
  // `fresh` is a node that has just been made.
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
