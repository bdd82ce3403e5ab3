// Margin report: the result of a margin search, as text and as JSON.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tools/reports/comparing/figures.h"
#include "tools/reports/comparing/margin.h"
#include "tools/reports/text/terminal.h"
#include "tools/running/seeds.h"

namespace tools {

struct MarginReport {
  std::string scenario;
  MarginRange range;
  SeedRange seeds;
  std::uint64_t values = 0;  // tried
  std::uint64_t runs = 0;
  std::uint64_t cut_short = 0;  // runs that exhausted their event budget
  bool finished = false;        // false: interrupted, the brackets are wider
  std::vector<Margin> margins;
  std::string replay;                  // the command that shows the first break; empty: there is none
  std::optional<MarginRange> typed{};  // `range` is the part of it that was searched
  std::vector<std::string> notes{};    // how the runs differed from the typed scenario and range
  std::vector<Margin> onsets{};        // `invariant` is the name of a figure; see AddOnsets
  std::map<std::uint64_t, std::vector<Reading>> readings{};  // of all seeds, by the value tried
};

// The smallest break of any invariant; null: nothing broke.
const Margin* SmallestBreak(const std::vector<Margin>& margins);
const Margin* LargestBreak(const std::vector<Margin>& margins);

// "3 of 20 runs violated"
std::string ViolatedRuns(const MarginResult& finding);

// `explain`: a line for every invariant, why each was broken, and every figure.
std::string MarginText(const MarginReport& report, const Style& style, bool explain);
std::string MarginJson(const MarginReport& report);

}  // namespace tools
