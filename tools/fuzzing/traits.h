// Traits: the faults, roles and settings of runs, counted to show how failing runs differ from passing ones.
//
// A suspect is a correlation. Among many traits, some are suspects by chance; `shrink` tests which faults matter.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/report.h"

namespace tools {

// The traits of a set of runs.
struct Traits {
  std::uint64_t runs = 0;
  // Runs per trait, such as "fault crash", "role crash on leader", "effect sync failed" or "setting reads=lease".
  std::map<std::string, std::uint64_t> with;

  void Add(const sim::Report& report);
  void Join(const Traits& other);
};

// `count` of `runs`, and the 99 % score interval of that share in thousandths, rounded outwards. See Wilson, "Probable
// Inference, the Law of Succession, and Statistical Inference", 1927.
struct Proportion {
  std::uint64_t count = 0, runs = 0;
  std::uint64_t low = 0, high = 1000;
};
Proportion ProportionOf(std::uint64_t count, std::uint64_t runs);

struct Suspect {
  std::string trait;
  Proportion failing, passing;
};

// With fewer failing runs, most suspects would be chance.
inline constexpr std::uint64_t kFewestFailingRuns = 3;

// The traits of every failing run whose interval among passing runs lies wholly lower. The rarest come first.
std::vector<Suspect> SuspectsOf(const Traits& failing, const Traits& passing);

}  // namespace tools
