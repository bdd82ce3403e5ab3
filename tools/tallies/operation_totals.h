// OperationTotals: in how many runs the operations of programs succeeded.
//
// Other faults may keep an operation from succeeding in one run. One that fails in several runs and succeeds in none
// was never tested, even if the runs without it hold.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/programs/report.h"

namespace tools {

struct OperationTotals {
  struct Runs {
    std::uint64_t tried = 0;
    std::uint64_t succeeded = 0;
  };
  std::map<std::string, Runs> runs{};  // by "OPERATION of TARGET"

  void Add(const std::string& target, const sim::Report& report) {
    for (const sim::programs::Evidence& one : sim::programs::ReportOf(report).evidence) {
      if (one.kind != sim::programs::Evidence::Kind::kOperated || one.shown + one.times_of_error == 0) continue;
      Runs& total = runs[one.subject + " of " + target];
      ++total.tried;
      if (one.shown > 0) ++total.succeeded;
    }
  }

  void Join(const OperationTotals& other) {
    for (const auto& [name, total] : other.runs) {
      runs[name].tried += total.tried;
      runs[name].succeeded += total.succeeded;
    }
  }

  [[nodiscard]] std::vector<std::string> NeverSucceeded() const {
    std::vector<std::string> names;
    for (const auto& [name, total] : runs) {
      if (total.tried > 1 && total.succeeded == 0) names.push_back(name);
    }
    return names;
  }
};

}  // namespace tools
