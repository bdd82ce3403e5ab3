// Parting: the steps in which two builds differ on one seed.
//
// Both runs begin alike. A step's *twin* is the step of the other run with the same time, node and type of input. A
// node is *in step* until it handles something without a twin, and only until then can its steps be compared:
//
//   baseline   n1 hears RequestVote: writes Voted, sends Vote     n1 restarts     n1 hears RequestVote: refuses
//   now        n1 hears RequestVote: sends Vote                   n1 restarts     n1 hears RequestVote: sends Vote
//              ^ same input and state, so the code differs        ^ in step       ^ its state differs: an effect
//
// A harmless edit shows in many steps, and always in the same way. So only the first difference of each kind counts,
// where a kind is a field, a record, a timer, or the parts of a message that differ.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "tools/reports/explaining/step_recording.h"

namespace tools {

struct StepDifference {
  enum class Side : std::uint8_t { kBoth, kBaseline, kNow };
  struct Effect {
    Side side{};
    std::string text;
  };
  // The difference that preceded the step.
  enum class Before : std::uint8_t { kNothing, kState, kInput };

  std::uint64_t event = 0;  // of this build
  core::Duration time{};
  std::string input{}, input_then{};
  std::vector<Effect> effects{};
  std::vector<RecordedStep> behind{};  // of a sync, without their effects
  Before before{};
  bool is_first = false;
  bool is_in_past = false;    // of the violation
  std::uint64_t repeats = 0;  // later steps with a difference of the same kind
};

struct Parting {
  // The first step without a twin.
  struct Unmatched {
    bool is_of_baseline = false;
    std::uint64_t event = 0;
    core::Duration time{};
    std::string input;
  };

  std::vector<StepDifference> differences{};  // a few, in order
  std::uint64_t other_kinds = 0;              // steps with a new kind of difference that are left out
  std::optional<Unmatched> unmatched{};
  // The steps that led to the violation, or all steps if there is none, and how many of them were in step.
  std::uint64_t relevant = 0, compared = 0;
  std::vector<std::string> unshared_fields{};  // that only one build has; they are not compared

  [[nodiscard]] bool is_empty() const { return differences.empty() && !unmatched; }
  // Most of the relevant steps could not be compared.
  [[nodiscard]] bool is_early() const;
  // The first difference in the violation's causal past. Null: there is none.
  [[nodiscard]] const StepDifference* suspect() const;
};

// `past` is the causal past of the violation in the run `now`, sorted. Empty: that run violates nothing.
Parting FindParting(const StepRecording& baseline, const StepRecording& now, std::span<const std::uint64_t> past);

}  // namespace tools
