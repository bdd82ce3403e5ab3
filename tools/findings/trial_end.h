// Trial end: lets a run that looks for one known violation end before its final reads.
//
// A rule of safety about a program's facts fails where replicas disagree, and the healed replicas have compared their
// logs once all have caught up. The final reads and the probes after that are mere traffic. Such a run is a prefix of
// the whole run, so each violation that it finds is true.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace tools {

// The value for RunOptions::ends_early_from. `event` is that of the known violation in a similar run, or 0.
std::optional<std::uint64_t> EarlyEndFor(const std::string& invariant, std::uint64_t event);

// Some runs of the check of a fix go on all the same, since the fix may have moved the bug to the final reads.
inline bool IsWhole(std::uint64_t seed) {
  constexpr std::uint64_t kOneIn = 8;
  return seed % kOneIn == 0;
}

}  // namespace tools
