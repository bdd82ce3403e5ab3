#include "tools/findings/input_changes.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "scenarios/format/programs/input_lines.h"
#include "sim/programs/plan.h"
#include "sim/programs/report.h"
#include "tools/running/difference.h"
#include "tools/support/number_text.h"

namespace tools {
namespace input_changes {
namespace {

using scenarios::InputLine;
using Answers = std::map<std::pair<std::string, std::string>, InputLine>;  // by question and path

struct Suspect {
  enum class Weight : std::uint8_t { kMetadata, kContents, kResult };

  Weight weight{};
  std::string change{}, path{};
  sim::programs::InputUse use{};
};

Answers AnswersOf(const faultline::scenarios::Platform& platform) {
  Answers answers;
  for (const std::string& text : platform.inputs()) {
    const InputLine line = InputLine::Parse(text);
    answers[{line.question, line.path}] = line;
  }
  return answers;
}

Suspect ChangeOf(const std::string& question, const std::string& then, const std::string& now) {
  using Weight = Suspect::Weight;
  const auto kind = [](const std::string& answer) { return answer.substr(0, answer.find(',')); };
  const auto without_time = [](const std::string& answer) { return answer.substr(0, answer.rfind(',')); };
  if (now == InputLine::kAbsent) return {Weight::kResult, "is missing"};
  if (then == InputLine::kAbsent) return {Weight::kResult, "did not exist"};
  if (now == "unreadable") return {Weight::kResult, "is unreadable"};
  if (then == "unreadable") return {Weight::kResult, "was unreadable"};
  if (question == InputLine::kRead) return {Weight::kContents, "has other contents"};
  if (question == InputLine::kList) return {Weight::kMetadata, "lists other names"};
  if (kind(then) != kind(now)) return {Weight::kContents, "has changed from " + kind(then) + " to " + kind(now)};
  if (kind(now) == "link") return {Weight::kContents, "leads elsewhere"};
  if (without_time(then) != without_time(now)) return {Weight::kContents, "has another size"};
  return {Weight::kMetadata, "has another modification time"};
}

std::vector<Suspect> SuspectsOf(const scenarios::LoadedSeed& seed, const sim::Report& report) {
  const Answers recorded = AnswersOf(seed.platform);
  const std::uint64_t differs_by = EventOfDifference(seed.expected, scenarios::ExpectedOf(report));
  std::vector<Suspect> suspects;
  for (const InputLine& now : scenarios::InputLinesOf(report.programs->inputs)) {
    const auto then = recorded.find({now.question, InputLine::Parse(now.Text()).path});
    if (now.use.event > differs_by) break;
    if (then == recorded.end() || then->second.use.mark != now.use.mark || then->second.answer == now.answer) continue;
    Suspect& suspect = suspects.emplace_back(ChangeOf(now.question, then->second.answer, now.answer));
    suspect.path = then->second.path;
    suspect.use = now.use;
    // A new folder may still lack the file that the call asks for. And a start looks at more than its program sees.
    const bool may_be_harmless = now.use.call == 0 || now.use.event < differs_by;
    if (suspect.weight == Suspect::Weight::kResult && may_be_harmless) suspect.weight = Suspect::Weight::kContents;
  }
  return suspects;
}

std::string CallText(const sim::programs::InputUse& use, const sim::Plan& plan) {
  const std::uint32_t clients = sim::programs::FirstClientOf(plan);
  const std::string node = use.node < clients ? absl::StrCat("n", use.node) : absl::StrCat("c", use.node - clients);
  return use.call == 0 ? "the execve that starts " + node
                       : absl::StrCat("call ", Grouped(use.call), " of ", node, ", ", use.call_name);
}

}  // namespace
}  // namespace input_changes

std::string InputBehindDifference(const scenarios::LoadedSeed& seed, const faultline::scenarios::Platform& now,
                                  const sim::Report& report) {
  using input_changes::Suspect;
  constexpr std::size_t kMostOthers = 3;
  if (seed.platform.inputs().empty() || !report.programs) return "";
  std::vector<Suspect> suspects = input_changes::SuspectsOf(seed, report);
  const bool has_other_cause =
      seed.platform.configuration() != now.configuration() || !report.programs->unsupported.empty();
  if (suspects.empty()) return has_other_cause ? "" : "up to there, the programs found all real files as recorded";
  std::ranges::stable_sort(suspects, {}, &Suspect::weight);
  const Suspect cause = suspects.back();
  std::vector<std::string> others;
  for (; !suspects.empty(); suspects.pop_back()) {
    const std::string& path = suspects.back().path;
    if (path != cause.path && std::ranges::count(others, path) == 0) others.push_back(path);
  }
  std::string text =
      absl::StrCat("the first differing call is ", others.empty() ? "" : "probably ",
                   input_changes::CallText(cause.use, seed.scenario.plan), ": ", cause.path, " ", cause.change);
  if (const std::size_t all = others.size(); all > kMostOthers) {
    others.resize(kMostOthers);
    others.push_back("and " + Grouped(all - kMostOthers) + " more");
  }
  return others.empty() ? text : text + " (also changed by then: " + absl::StrJoin(others, ", ") + ")";
}

bool FindsAnAbsentFile(const faultline::scenarios::Platform& recorded, const faultline::scenarios::Platform& now) {
  const input_changes::Answers before = input_changes::AnswersOf(recorded);
  return std::ranges::any_of(input_changes::AnswersOf(now), [&](const auto& answer) {
    const auto then = before.find(answer.first);
    return then != before.end() && then->second.answer == scenarios::InputLine::kAbsent &&
           answer.second.answer != then->second.answer &&
           answer.second.path.starts_with(std::string(sim::programs::kScenarioFolder) + "/");
  });
}

bool ReadsOtherContents(const faultline::scenarios::Platform& recorded, const faultline::scenarios::Platform& now) {
  const input_changes::Answers before = input_changes::AnswersOf(recorded);
  return std::ranges::any_of(input_changes::AnswersOf(now), [&](const auto& answer) {
    const auto then = before.find(answer.first);
    return answer.second.question == scenarios::InputLine::kRead &&
           (then == before.end() || then->second.answer != answer.second.answer);
  });
}

}  // namespace tools
