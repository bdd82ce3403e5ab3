// Gives a story's lines their causes and effects, and tells the final state of each node.
#pragma once

#include <vector>

#include "tools/reports/explaining/step_index.h"
#include "tools/reports/explaining/story.h"

namespace tools::story {

// Sets Line::causes and Line::fields.
void LinkSteps(const StepIndex& steps, Story& story);
// Sets Line::effects. `notes` come from NoteCollectorStep. A line of several nodes tells of one, if possible a blamed
// one.
void AddEffects(const sim::Timeline& timeline, const StepIndex& steps, const std::vector<Line>& notes,
                const std::vector<Lane>& blamed, Story& story);
// Adds a line for each of the first `nodes` at the violation: its role, its unanswered messages, its timers and its
// fields.
void AddFinalStates(const sim::Timeline& timeline, const StepIndex& steps, const sim::Violation& violation,
                    std::uint32_t nodes, Story& story);

}  // namespace tools::story
