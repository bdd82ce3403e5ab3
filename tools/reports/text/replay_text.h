// The result of one replay, in words and as JSON.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tools/findings/replay.h"
#include "tools/reports/text/fix_text.h"

namespace tools {

// "REPRODUCED"
std::string_view WordOf(Replayed::Outcome outcome);

// The verdict beside the recorded one, the evidence from other seeds, and remarks on platforms, replaced files and lost
// spans. `new_finding` is the file that has a failure which the search found again; empty: none was written.
// `difference` says how the run differs from the recorded one.
Clauses ExplanationOf(const scenarios::LoadedSeed& seed, const Replayed& replayed, const std::string& new_finding,
                      const Clauses& difference);
// Empty: this release recorded the file.
std::string RemarkOnRelease(const scenarios::LoadedSeed& seed, const Replayed& replayed);

// "12 runs hold, 90 are needed"
std::string ProgressText(const ReplayProgress& so_far);
// A line for the user who waits; see IsTimeForFirstVerdict.
std::string FirstVerdictText(const scenarios::LoadedSeed& seed, const ReplayProgress& so_far);

// The first clause follows the file's name, and each other gets a line.
std::string ReplayLines(const Replayed& replayed, Clauses clauses);
std::string ReplayJson(const scenarios::LoadedSeed& seed, const Replayed& replayed, const std::string& explanation,
                       const std::string& new_finding);

// The commands that find the commit with the fix.
std::string SinceWhen(const sim::Plan& plan, const std::string& file, const std::vector<std::string>& replacements);

}  // namespace tools
