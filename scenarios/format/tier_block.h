// TierBlock: reads the fields of one block in a tier's text.
#pragma once

#include <algorithm>
#include <initializer_list>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "protocols/collector/tiers/topology.h"
#include "scenarios/format/field_reader.h"
#include "scenarios/scenario.pb.h"

namespace scenarios {

// If a field is empty or 0, `to` keeps its default.
struct TierBlock {
  FieldReader& reader;
  std::string path;
  bool like_collector = false;  // every field has the Collector's meaning

  TierBlock In(const std::string& field) const { return {reader, path + "." + field, like_collector}; }
  void Problem(const std::string& problem) const { reader.Problem(path, problem); }

  void Time(const char* field, const std::string& text, core::Duration& to) const {
    reader.Read(In(field).path, text, core::ParseDuration, to);
  }
  // Reads the interval of a periodic action.
  void Period(const char* field, const std::string& text, core::Duration& to) const {
    Time(field, text, to);
    reader.AtLeast(In(field).path, std::chrono::milliseconds(1), to);
  }
  void Count(const char* field, std::uint32_t value, std::uint32_t& to, std::uint32_t most = 100'000'000) const {
    reader.Count(In(field).path, value, most, to);
  }
  // Reads a decimal number of at most 100, such as "1.5", in thousandths.
  void Factor(const char* field, const std::string& text, std::uint32_t most, std::uint32_t& to) const {
    if (text.empty()) return;
    to = core::ParsePartsPerBillion(text + "%").value_or(UINT32_MAX) / 10'000;
    if (to > most * 1000) In(field).Problem(absl::StrCat("want a number from 0 to ", most, ", got \"", text, "\""));
  }
  void OneOf(const char* field, const std::string& text, std::initializer_list<const char*> words) const {
    if (text.empty() || std::find(words.begin(), words.end(), text) != words.end()) return;
    In(field).Problem(absl::StrCat("want \"", absl::StrJoin(words.begin(), words.end() - 1, "\", \""), "\" or \"",
                                   *(words.end() - 1), "\", got \"", text, "\""));
  }
  // Whether `text` is `other` and not the default, `usual`. Any third value is an error.
  bool Is(const char* field, const std::string& text, const char* usual, const char* other) const {
    OneOf(field, text, {usual, other});
    return text == other;
  }
};

// Reads everything but the exporter's endpoint.
collector::tiers::ExporterConfig ReadTierExporter(const faultline::scenarios::Tier::Exporter& from,
                                                  const TierBlock& block);

std::vector<collector::tiers::Policy> ReadPolicyList(const faultline::scenarios::Tier::TailSampling& from,
                                                     const TierBlock& block);

}  // namespace scenarios
