// Property campaign: the runs of one property test (rapidcheck.h) go to the judge of `fuzz`.
//
// RapidCheck asks about one run at a time, but some verdicts need all runs: a fault that never has an effect, or too
// many undecided runs. So a run fails the property at once only if it decides the campaign by itself. The others are
// added up, and judged when the test ends.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "scenarios/format/seed_file.h"

namespace tools {
struct Experiment;
}  // namespace tools

namespace tools::property_tests {

// RapidCheck reports an exception as the failure of its property.
template <class T>
T OrThrow(absl::StatusOr<T> value) {
  if (!value.ok()) throw std::invalid_argument(std::string(value.status().message()));
  return *std::move(value);
}

// The arguments of AnyRunOf.
struct Target {
  std::string protocol;
  std::string scenario;
  std::vector<std::string> overrides;
};

// Makes the run of the seed that these random bits give. Like that of `fuzz`, the first one runs an explored scenario
// as typed. Throws std::invalid_argument if the run cannot be made.
scenarios::SeedFile DrawCase(const Target& target, std::uint64_t bits, bool is_first);

// For ViolatedBy: adds the run to the campaign, and returns why it fails alone. None: DrawCase did not make it.
std::optional<std::string> JudgeCase(const scenarios::SeedFile& run);

// A run as DrawCase made it, before any shrinking.
struct Case {
  std::shared_ptr<const Experiment> searched;
  std::uint64_t seed = 0;
  std::uint64_t earlier = 0;        // runs of its target
  std::string failure{};            // why it fails alone; empty: it does not
  std::string invariant{};          // that it violates unexpectedly
  bool needs_its_scenario = false;  // it misses an expected violation, or is not deterministic
  std::string command{};            // that repeats it
};
// None: it was drawn long ago, or in another way.
std::optional<Case> CaseOf(const scenarios::SeedFile& run);
// Whether ViolatedBy has failed some case of this campaign.
bool HasFailedCase();

// Shrinking candidates for a case or its reductions. There are none if the case fails without a violation.
std::vector<scenarios::SeedFile> ShrinksOf(const scenarios::SeedFile& run);
// Shrinking must not trade the case's violation for another one, or for a run that does not finish.
bool KeepsFailure(const scenarios::SeedFile& candidate);

struct CampaignEnd {
  int exit_code = 0;   // of `fuzz`
  std::string text{};  // the reasons; with status 0, the runs that were tolerated
};
// Judges the runs since the last call, and forgets them. Failed runs were the property's to judge, and do not count.
CampaignEnd EndCampaign();
// The property has failed, so its runs so far need no verdict.
void AbandonCampaign();

}  // namespace tools::property_tests
