// The answers as text for an operator, as JSON, and as a scenario that repeats their runs.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tools/inputs/collector_config/import.h"
#include "tools/reports/text/terminal.h"
#include "tools/sizing/answers.h"

namespace tools::sizing {

// The pipeline that the questions were about.
struct Subject {
  scenarios::LoadedScenario scenario{};
  std::optional<Imported> imported{};
  std::vector<std::string> notes{};
  TrialOptions options{};
  std::string saved{};  // the file with SavedRuns; empty: none
};

// A setting in the terms of the user's own files.
struct Spelling {
  std::string file;  // or "SDK"; empty: `key` is an option, or a path for --set
  int line = 0;
  std::string key, value;
  std::string hint{};  // further steps that this value needs
};
Spelling Spell(const Subject& subject, const Setting& setting);

// "the queue of exporters.otlp at gateway"
std::string BacklogName(const Subject& subject, const Growth& growth);

std::vector<std::string> Assumptions(const Subject& subject, bool with_options = true);
std::vector<std::string> NotModelled(const Subject& subject);

// "outage", "kill_gateway". The run of its cure has the ending kChangedRun.
std::string RunName(const Subject& subject, const Stress& stress);
inline constexpr const char* kChangedRun = "_changed";
// A scenario with a variant for the worst run of each answer and of each cure.
std::string SavedRuns(const Subject& subject, const Answers& answers, scenarios::Scenario base);

// "met: backend outage of 5m without loss", without colours.
std::string VerdictText(const Subject& subject, const Requirement& requirement, const Sample& steady);
std::string AnswersText(const Subject& subject, const Answers& answers, const OutputOptions& output);
std::string AnswersJson(const Subject& subject, const Answers& answers);

}  // namespace tools::sizing
