// Plain fields: reads each scalar field of a scenario's block into the plan's member of the same name.
//
// The member's type selects the parser, so such a field needs no line in load.cc. A field that is absent, empty or 0
// leaves the member's default unchanged.
#pragma once

#include <algorithm>
#include <concepts>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/core/check.h"
#include "protocols/core/params.h"
#include "scenarios/field_lists.h"
#include "scenarios/format/field_reader.h"
#include "scenarios/format/latency.h"
#include "sim/faults/trigger.h"

namespace scenarios {
namespace internal {

// One field of one block, with an overload of `Read` for each pair of field type and member type.
struct PlainField {
  FieldReader& reader;
  const std::string& block;
  std::string_view name;

  template <std::integral T>
  void Read(T value, T* to) const {
    if (value != T{}) *to = value;
  }
  static void Read(const std::string& text, std::string* to) {
    if (!text.empty()) *to = text;
  }
  void Read(const std::string& text, core::Duration* to) const { Parse(text, core::ParseDuration, *to); }
  void Read(const std::string& text, core::Between* to) const { Parse(text, core::ParseBetween, *to); }
  void Read(const std::string& text, sim::Latency* to) const { Parse(text, ParseLatency, *to); }
  void Read(const std::string& text, sim::Ratio* to) const { Parse(text, ParseRatio, *to); }
  void Read(const std::string& text, sim::Trigger* to) const { Parse(text, sim::ParseTrigger, *to); }
  template <class T>
  void Read(const std::string& text, std::optional<T>* to) const {
    if (!text.empty()) Read(text, &to->emplace());
  }

  template <class Parser, class T>
  void Parse(const std::string& text, Parser parser, T& to) const {
    if (!text.empty()) reader.Read(block + "." + std::string(name), text, parser, to);
  }

  // False if `plan` has no member that can take the value.
  template <class Value, class Member, class Plan>
  bool ReadInto(const Value& value, Member member, Plan& plan) const {
    constexpr bool kFits = requires(const PlainField& field) { field.Read(value, member(plan)); };
    if constexpr (kFits) Read(value, member(plan));
    return kFits;
  }
};

}  // namespace internal

// Reads each field into the first of `plans` that has a member for it. The caller reads the fields named in `others`.
template <class Block, class... Plans>
void ReadPlainFields(FieldReader& reader, const std::string& path, const Block& block,
                     std::initializer_list<std::string_view> others, Plans&... plans) {
  ForEachScalarField(block, [&](std::string_view name, const auto& value, auto member) {
    if (std::find(others.begin(), others.end(), name) != others.end()) return;
    const internal::PlainField field{reader, path, name};
    const bool plan_has_a_member_for_the_field = (field.ReadInto(value, member, plans) || ...);
    CHECK(plan_has_a_member_for_the_field);
  });
}

}  // namespace scenarios
