// SameBug: whether a smaller run that fails the same check still has the point of the original's bug.
//
// People commit the smallest run as the test of their fix, so a fix of the original must cure it too. Shrinking could
// make it fail for a reason of its own. One node that crashes loses its data, however many copies a fix waits for.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/findings/shrinking/shrinker.h"
#include "tools/findings/stop_flaws.h"

namespace tools::trials {

// Whether faults have stopped half of the members or more at one time, before the violation.
bool StopsMajority(const sim::Report& report, std::uint32_t members);

class SameBug {
 public:
  // Makes a few runs of `outcome.first`, with a small part of the budget. Without such a file, any run passes.
  SameBug(const ShrinkOutcome& outcome, std::uint64_t budget);

  // `report` is the run of `version`, within `most` events. Adds the events of further runs to `events`.
  bool IsKeptBy(const scenarios::SeedFile& version, const sim::Report& report, std::uint64_t most,
                std::uint64_t& events) const;

 private:
  void FindCures(const Shrunk& original, std::uint64_t budget);

  std::string monitor_;
  StopFlaws allowed_flaws_{true, true, true};
  bool keeps_majority_ = false;
  std::size_t most_stopped_ = SIZE_MAX;  // each further crash may take a further copy
  bool loses_no_span_ = false;
  bool needs_faults_ = false;           // a version must hold without its faults
  std::vector<core::Parameter> cures_;  // and with each of these in its configuration
};

}  // namespace tools::trials
