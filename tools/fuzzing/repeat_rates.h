// Repeat rates: how often the runs with some fault have only shown a known symptom again.
//
// One frequent defect could use up a campaign of programs, whose runs take seconds. So the campaign skips many of the
// seeds that draw the faults of that defect. It never edits a run, so a seed still identifies one.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "sim/plan.h"

namespace tools {

class RepeatRates {
 public:
  // `plan` is a drawn one, whether or not its faults have begun in the run.
  void Add(const sim::Plan& plan, bool repeats);
  [[nodiscard]] bool Skips(const sim::Plan& plan, std::uint64_t seed) const;

 private:
  struct Count {
    std::uint64_t runs = 0, repeats = 0;
  };
  static std::set<std::string> FaultsOf(const sim::Plan& plan);

  std::map<std::string, Count> by_fault_;
};

}  // namespace tools
