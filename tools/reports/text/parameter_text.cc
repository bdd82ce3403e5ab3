#include "tools/reports/text/parameter_text.h"

#include <algorithm>

#include "tools/reports/text/report_text.h"

namespace tools {
namespace {

// "41 of 42 values, never a, b and 7 more"
std::string Part(std::uint64_t all, const std::vector<std::string>& never, const std::string& what, std::size_t most) {
  std::string text = Grouped(all - never.size()) + " of " + Grouped(all) + " " + what;
  for (std::size_t i = 0; i < std::min(most, never.size()); ++i) text += (i == 0 ? ", never " : ", ") + never[i];
  if (never.size() > most) text += " and " + Grouped(never.size() - most) + " more";
  return text;
}

}  // namespace

std::string ParameterText(const ParameterGaps& gaps, std::size_t most) {
  return Part(gaps.values, gaps.never, "values", most) + "; " +
         Part(gaps.pairs, gaps.never_together, "pairs of them", most);
}

}  // namespace tools
