// StepRecording: each step of a run with its input and its effects, as text that another build can read.
//
// Two builds share no types, so their runs can be compared only as text (parting.h).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/report.h"
#include "tools/running/experiment.h"

namespace tools {

struct StepEffect {
  enum class Kind : std::uint8_t { kChanges, kWrites, kSends, kTimer, kOther };

  Kind kind{};
  std::string name;  // of the field, the type or the timer
  std::string text;  // "sends Vote{t3 granted} to n0"

  bool operator==(const StepEffect&) const = default;
};

struct RecordedStep {
  std::uint64_t event = 0;
  core::Duration time{};
  std::vector<std::uint32_t> places{};
  std::string input{};  // "n2 hears from n1: RequestVote{t3 i7 t2}"
  std::vector<StepEffect> effects{};
  std::vector<std::uint64_t> behind{};  // of a sync: the steps whose outputs it may release, the likeliest first
};

struct StepRecording {
  std::string release{};   // of faultline
  std::string scenario{};  // its fingerprint
  std::uint64_t seed = 0;
  std::string result{};  // "violates read-index at 2.505511 s"
  std::vector<std::string> fields{};
  std::vector<RecordedStep> steps{};  // by event, from 0
  bool is_cut = false;                // the run has more than kMostRecordedSteps
  bool is_plain = false;              // from `run --recording`: it has only steps, and those have only their lines
};

inline constexpr std::uint64_t kMostRecordedSteps = 300'000;
inline constexpr std::size_t kMostBytesOfSteps = std::size_t{1} << 30;

struct RecordedSteps {
  StepRecording recording;
  std::vector<sim::Cause> causes;
};
// With `is_plain`, it has no more than ParseSteps gets from a plain recording.
absl::StatusOr<RecordedSteps> RecordSteps(const Experiment& experiment, std::uint64_t seed, bool is_plain = false);

// "0.5.0" for "0.5.0+e9ab0c9". The commit differs between any two builds of this tree.
std::string ReleaseOf(std::string_view version);
// FailedPrecondition unless `release` is that of this build. `name` is the other build or its recording.
absl::Status CheckSameRelease(const std::string& name, const std::string& release);

// A line of JSON for the run, and one for each step.
std::string PrintSteps(const StepRecording& recording);
// Also reads the plain recording of `run` and `replay`. `name` is for errors.
absl::StatusOr<StepRecording> ParseSteps(std::string_view text, const std::string& name);

}  // namespace tools
