// Attempts: different ways to run one edited script.
//
// An edit shifts all later actions of the programs, so a crash at its old time misses the moment that mattered. The
// first attempts therefore tie each crash to an action. Later ones also change the seed, which decides elections and
// a disk's losses.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "tools/programs/shrinking/script.h"

namespace tools::scripts {

// Attempts count from 0, the most promising one. Some of the first ones may be equal.
Script Attempt(Script script, std::uint32_t number);

// The ways to tie the faults to actions and to the leader, the most promising one first. Some may be equal.
std::vector<Script> WithEachAim(const Script& script);

// Versions in which a fault's trigger has no delay or a round one, the plainest first.
std::vector<Script> WithPlainerTrigger(const Script& script, std::size_t place);

}  // namespace tools::scripts
