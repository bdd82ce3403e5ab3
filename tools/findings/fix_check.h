// Fix check: decides whether a violation that has vanished from its recorded run is gone.
//
// It runs the following seeds until enough of them have held (recurrence.h). A run counts only if it tested the
// invariant: its faults began, the nodes did useful work, and the invariant was decided. A shrunk file often ends
// before that, because its violation ended it. Such a seed runs again in the extended form, with a longer storm and
// with requests throughout. One run with a failure that the file's rate does not list is enough to deny the fix.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "tools/findings/recurrence.h"

namespace tools {

struct FixCheck {
  enum class Result : std::uint8_t { kFixed, kRecurs, kOutOfBudget, kUntested, kOtherViolations, kUnfinished };
  struct Sighting {
    std::uint64_t seed = 0;
    Failure failure;
    std::optional<core::Duration> extended_storm{};  // set if the run had the extended form
    core::Duration delay{};                          // of the faults, the requests and the storm's end
  };

  Result result = Result::kOutOfBudget;
  std::uint64_t needed = 0;  // runs that hold
  std::uint64_t held = 0;
  std::uint64_t untriggered = 0;  // of those: a fault never began
  std::uint64_t violated = 0;     // known gaps do not count
  std::uint64_t seeds = 0;        // that were tried
  std::uint64_t spent = 0;        // of the budget
  // The recorded violation with kRecurs. Otherwise the first new one, or else the first other one, whose run does not
  // count.
  std::optional<Sighting> violation{};
  std::string doubt{};  // why the first run that did not count fell short
  // With kUntested: the faults now come before the server has acknowledged anything. A server that has begun to wait
  // for its disk does that, but so does one that has only become slower.
  bool misses_promises = false;
};

// Errors of single runs only keep those from counting, unless the programs are not deterministic.
absl::StatusOr<FixCheck> CheckFix(const Experiment& experiment, const scenarios::LoadedSeed& seed,
                                  const RunBudget& budget, const std::function<void(const FixCheck&)>& progress);

}  // namespace tools
