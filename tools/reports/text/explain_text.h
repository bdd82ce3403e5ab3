// Explain text: formats a cause and its explanation.
#pragma once

#include <cstddef>
#include <functional>
#include <string>

#include "tools/findings/shrinking/shrinker.h"
#include "tools/reports/explaining/explanation.h"
#include "tools/reports/text/json_fields.h"
#include "tools/reports/text/terminal.h"

namespace tools {

// It stands above a CauseText.
inline constexpr const char* kHeadingOfCause = "cause         the faults, requests and settings of this file\n";

inline constexpr std::size_t kMostSteps = 40;  // of `explain --steps`

// "9 -> 2 faults, 214 -> 1 requests, 7 -> 3 nodes, 31 -> 4 settings, 18 226 -> 143 events".
std::string Steps(const ShrinkOutcome& outcome);

// The lines "load" and "tier": the clients or applications of a seed file, and each tier with its settings.
std::string LoadText(const scenarios::SeedFile& file, const std::string& indent = "");

// The parts of a shrunk cause, one per line with its effect on the outcome, and the remaining settings.
std::string CauseText(const scenarios::SeedFile& file, const Counterfactuals& ablation);

// The result of shrinking, with the name of the file that was written.
std::string ShrinkJson(const ShrinkOutcome& outcome, const std::string& file, const Counterfactuals& ablation);

// The steps in order, then the violation, the client operations that show it, the nodes' final state, and the odds.
// Shows the last `most` steps, plus earlier faults and those client operations. SIZE_MAX shows all steps and cuts no
// line.
std::string ExplanationText(const Explanation& explanation, std::size_t most, const Style& style);
// The story, then the violation or the answer to the question, and the odds.
std::string ExplainedStory(const Explanation& explanation, bool verbose, const Style& style);
// `more` writes further keys.
std::string ExplanationJson(const Explanation& explanation, const std::function<void(FieldWriter&)>& more = {});

// The end of the texts above; empty without odds.
std::string OddsText(const Explanation& explanation);

}  // namespace tools
