#include "tools/commands/baseline.h"

#include <unistd.h>

#include <vector>

#include "absl/strings/str_cat.h"
#include "scenarios/format/file.h"
#include "scenarios/format/printable.h"
#include "scenarios/format/programs/program_trust.h"
#include "tools/commands/chosen_run.h"
#include "tools/commands/explain_command.h"
#include "tools/commands/perturbation.h"

namespace tools {
namespace baseline {
namespace {

// An artifact may have lost its permission, and a recording may have gained one. So the contents decide.
bool IsProgram(const std::string& path) {
  const std::string head = scenarios::ReadBeginning(path, 4);
  return head == "\177ELF" || head == "\xCF\xFA\xED\xFE" || head.starts_with("#!");
}

std::vector<std::string> ArgumentsOf(const ExplainOptions& options) {
  const RunChoice& run = options.run;
  std::vector<std::string> words{"explain", "--recording", "-"};
  if (run.seed) words.push_back(absl::StrCat("--seed=", *run.seed));
  if (!run.protocol.empty()) words.push_back("--protocol=" + run.protocol);
  if (!run.traces.empty()) words.push_back("--traces=" + run.traces);
  for (const std::string& set : run.sets) words.push_back("--set=" + set);
  if (scenarios::ProgramsAreAllowed()) words.emplace_back("--allow-programs");
  words.insert(words.end(), {"--", options.file});
  return words;
}

absl::StatusOr<std::string> RecordWith(const ExplainOptions& options, const std::string& name) {
  constexpr std::string_view kBeforeVersion = "faultline ";
  if (::access(options.baseline.c_str(), X_OK) != 0)
    return absl::InvalidArgumentError(name + " may not be executed; `chmod +x` allows that");
  const absl::StatusOr<ChildResult> version = RunChild(options.baseline, {"--version"}, {});
  if (!version.ok()) return version.status();
  if (version->code != 0 || !version->out.starts_with(kBeforeVersion))
    return absl::InvalidArgumentError(name + " is no build of faultline, or of a program that links it");
  if (absl::Status same = CheckSameRelease(name, ReleaseOf(version->out.substr(kBeforeVersion.size()))); !same.ok())
    return same;
  absl::StatusOr<ChildResult> child = RunChild(options.baseline, ArgumentsOf(options), {});
  if (!child.ok()) return child.status();
  if (child->code != 0)
    return absl::InvalidArgumentError(absl::StrCat(name, " could not record this run, and exited with ", child->code));
  return std::move(child->out);
}

}  // namespace
}  // namespace baseline

absl::StatusOr<StepRecording> LoadBaseline(const ExplainOptions& options) {
  const std::string name = scenarios::Printable(options.baseline);
  const absl::StatusOr<std::string> text = baseline::IsProgram(options.baseline)
                                               ? baseline::RecordWith(options, name)
                                               : scenarios::ReadTextFile(options.baseline, kMostBytesOfSteps);
  if (!text.ok()) return text.status();
  return ParseSteps(*text, name);
}

}  // namespace tools
