// Likely edits: random changes that may let a seed file fail under more seeds.
//
// A small file needs luck: an early election, the right leader, a crash in the right millisecond. These edits replace
// luck with a trigger, a role, more time, or more attempts.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/findings/shrinking/dice.h"
#include "tools/findings/shrinking/protocols/cues.h"

namespace tools::trials {

// No edit adds a fault beyond this number.
inline constexpr int kFewFaults = 3;

struct LikelyEdits {
  const scenarios::SeedFile& original;  // it bounds the storm, and has the settings that may come back
  const std::string& monitor;
  std::vector<Cue> cues;

  // Makes one edit, which may not apply. The result may be an invalid seed file.
  void Edit(scenarios::SeedFile& file, scenarios::Dice& dice) const;
  // Ties one of the faults to a cue.
  void Tie(scenarios::SeedFile& file, scenarios::Dice& dice) const;
  // One bug often violates several invariants, and under most seeds another one may end the run first.
  void PassOtherViolations(scenarios::SeedFile& file) const;
};

// Gives the file somewhat slower links, as a stand-in for any change that moves the times of a run.
scenarios::SeedFile WithOtherTiming(scenarios::SeedFile file);

}  // namespace tools::trials
