#include "tools/running/parameter_coverage.h"

#include <algorithm>
#include <optional>
#include <set>

namespace tools {
namespace {

// The class of a value: "2..9" for 7, "lease" for "lease", and none for a duration.
std::optional<std::string> ClassOf(const std::string& value) {
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  if (value.empty() || !is_digit(value.front())) return value;
  if (!std::all_of(value.begin(), value.end(), is_digit)) return std::nullopt;
  if (value.size() > 2) return "100..";
  if (value.size() == 2) return "10..99";
  return value == "0" || value == "1" ? value : "2..9";
}

std::string NameOf(const std::string& value) { return value.substr(0, value.find('=')); }

std::string PairOf(const std::string& a, const std::string& b) { return a < b ? a + " " + b : b + " " + a; }

}  // namespace

void ParameterCoverage::Add(const std::vector<core::Parameter>& drawn) {
  std::vector<std::string> values;
  for (const core::Parameter& parameter : drawn) {
    if (const auto value = ClassOf(parameter.value)) values.push_back(parameter.key + "=" + *value);
  }
  // The pairs that begin with a value follow it closely in the map, so a short walk replaces each search.
  std::ranges::sort(values);
  std::string pair;
  for (std::size_t i = 0; i < values.size(); ++i) {
    auto at = met.try_emplace(values[i]).first;
    ++at->second;
    for (std::size_t j = i + 1; j < values.size(); ++j) {
      pair.assign(values[i]).append(" ").append(values[j]);
      while (at != met.end() && at->first < pair) ++at;
      if (at == met.end() || at->first != pair) at = met.emplace_hint(at, pair, 0);
      ++at->second;
    }
  }
}

void ParameterCoverage::Join(const ParameterCoverage& other) {
  for (const auto& [name, runs] : other.met) met[name] += runs;
}

ParameterGaps GapsOf(const ParameterCoverage& coverage, const std::vector<Parameter>& parameters) {
  std::set<std::string> values;
  for (const auto& [name, runs] : coverage.met) {
    if (name.find(' ') == std::string::npos) values.insert(name);
  }
  for (const Parameter& parameter : parameters) {
    for (const std::string& word : parameter.words) values.insert(parameter.name + "=" + word);
  }
  ParameterGaps gaps;
  gaps.values = values.size();
  for (auto a = values.begin(); a != values.end(); ++a) {
    if (!coverage.met.contains(*a)) gaps.never.push_back(*a);
    for (auto b = std::next(a); b != values.end(); ++b) {
      if (NameOf(*a) == NameOf(*b)) continue;
      ++gaps.pairs;
      if (!coverage.met.contains(PairOf(*a, *b))) gaps.never_together.push_back(PairOf(*a, *b));
    }
  }
  return gaps;
}

}  // namespace tools
