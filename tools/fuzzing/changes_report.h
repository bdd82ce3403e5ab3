// The changes between two builds, as text, as JSON and as the summary of a job on GitHub.
#pragma once

#include <string>
#include <vector>

#include "tools/fuzzing/changes.h"
#include "tools/reports/text/json_fields.h"

namespace tools {

// The runs that were compared, and the result. A warning may follow in a second sentence.
std::vector<std::string> ComparisonSentences(const BuildChanges& found);
// "worse", "better" or "changed"
std::string VerdictWord(const CounterChange& change);
// The label of a figure, or else the name of the counter.
std::string SubjectWords(const CounterChange& change);
// "+18 %"
std::string EffectWords(const CounterChange& change);
// "1.200 s before, 4.000 s now"
std::string ExampleWords(const CounterChange& change);

// Without `verbose`, it lists only the first few.
std::string ChangesText(const BuildChanges& found, bool verbose);
void WriteChanges(FieldWriter& out, const BuildChanges& found);
// Markdown, in which no name can become markup.
std::string ChangesSummary(const BuildChanges& found);

}  // namespace tools
