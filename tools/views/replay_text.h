// The result of one replay, in words and as JSON.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tools/findings/replay.h"

namespace tools {

// "REPRODUCED"
std::string_view WordOf(Replayed::Outcome outcome);

// The verdict beside the recorded one, and the evidence from other seeds. Semicolons separate its clauses.
// `new_finding` is the file that has a failure which the search found again; empty: none was written.
std::string VerdictText(const scenarios::LoadedSeed& seed, const Replayed& replayed, const std::string& new_finding);
// Further clauses, each after a semicolon: on releases, platforms, replaced files and lost spans.
std::string RemarksOnRelease(const scenarios::LoadedSeed& seed, const Replayed& replayed);
std::string RemarksOnRun(const scenarios::LoadedSeed& seed, const Replayed& replayed);

// `explanation` has all those clauses. The first follows the file's name, and each other gets a line.
std::string ReplayLines(const Replayed& replayed, const std::string& explanation);
std::string ReplayJson(const scenarios::LoadedSeed& seed, const Replayed& replayed, const std::string& explanation,
                       const std::string& new_finding);

// The commands that find the commit with the fix.
std::string SinceWhen(const sim::Plan& plan, const std::string& file, const std::vector<std::string>& replacements);

}  // namespace tools
