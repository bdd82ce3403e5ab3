// Answers: the losses of a Collector pipeline without a fault, in an outage, at a peak, and when its nodes change.
//
// The requirements are decided first. The searches for limits, cures and margins follow, each within a budget.
//
// A loss without a fault would hide every other answer. The other questions are then asked with its cure in place, and
// no requirement is met.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "tools/sizing/cure_search.h"
#include "tools/sizing/limit_search.h"
#include "tools/sizing/requirements.h"

namespace tools::sizing {

// By Question.
inline constexpr std::array<const char*, 7> kQuestionNames{"steady", "outage", "peak",     "restart",
                                                           "kill",   "power",  "scale-out"};
inline std::string NameOf(Question question) { return kQuestionNames.at(static_cast<std::size_t>(question)); }

inline constexpr std::uint64_t kHighestRate = 1'000'000;  // spans a second

struct Questionnaire {
  std::vector<std::string> asked{};  // names; none: all. A requirement adds its question
  // The requirements. 0: none.
  std::uint64_t survives = 0;  // seconds
  std::uint64_t peak = 0;      // spans a second
  std::vector<std::string> lossless{};
  std::uint64_t budget = kUsualBudget;  // of each search

  bool operator==(const Questionnaire&) const = default;
};

struct Answer {
  Stress stress{};  // with a limit, the amount is the one that fails, or else the one that holds
  Sample sample{};  // under that stress; empty: see `skipped`
  std::optional<Limit> limit{};
  Diagnosis diagnosis{};
  std::string skipped{};  // why the question was not simulated
  core::Duration load{};  // of a peak
};

struct Answers {
  std::uint64_t rate = 0;                   // spans a second
  std::vector<Answer> answers{};            // the first is the one without a fault
  Settings presumed{};                      // by all later answers
  std::size_t questions = 0;                // more than the answers after an interruption
  std::vector<Requirement> requirements{};  // none if the interruption came before all were decided
  bool is_interrupted = false;
};

// Both are called in the thread that asks.
struct Listener {
  std::function<void(const std::string&)> show;  // gets a line of progress several times a second
  // Gets a requirement without its margins, and the runs without a fault.
  std::function<void(const Requirement&, const Sample&)> decided = [](const auto&...) {};
};
// Errors are in Trials::status.
Answers Ask(Trials& trials, const Questionnaire& questionnaire, const Listener& listener);

int ExitCodeOf(const Answers& answers);

}  // namespace tools::sizing
