// Review: a merged campaign, sorted into the causes that need attention and the causes that were expected.
//
// A canary is a planted bug. A campaign that does not find it says little about the bugs that nobody planted. Nothing
// here depends on the clock.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tools/fuzzing/changes.h"
#include "tools/fuzzing/fuzz_results.h"
#include "tools/fuzzing/roll.h"
#include "tools/reports/text/json_fields.h"
#include "tools/reports/text/terminal.h"

namespace tools {

// The results before a change.
struct Baseline {
  std::set<std::string> causes;
  std::uint64_t missed = 0;
  std::map<std::string, CampaignCounters> counters{};  // by campaign
  bool is_partial = false;                             // a shard is missing or unfinished
  std::map<std::string, std::uint64_t> runs{};         // by target
  std::map<FuzzResults::Kind, std::uint64_t> violations{};

  void CountViolations(const FuzzResults& results);
};

struct Review {
  enum class Status : std::uint8_t { kUnexpected, kCanary, kInBaseline };
  struct Cause {
    ShrunkViolation first;
    Status status = Status::kUnexpected;
    std::uint64_t runs = 0;     // that were shrunk to this cause
    std::uint64_t further = 0;  // of the same targets and invariant, whose cause is unknown
  };
  // The failing runs of one target and invariant, beside the target's passing runs.
  struct Contrast {
    FuzzResults::Kind kind;
    std::uint64_t failing = 0, passing = 0;
    std::vector<Suspect> suspects;
  };

  std::string campaign;
  const FuzzResults* results = nullptr;
  Roll roll;
  bool has_baseline = false;
  std::vector<Cause> causes;   // by status, then by first run
  std::uint64_t unsorted = 0;  // violations that were not shrunk, and so have no cause
  std::vector<Contrast> contrasts;
  std::vector<std::string> alarms;  // the canaries that were not found
  bool failed = false;
  std::optional<BuildChanges> changes{};  // only with a baseline
  std::vector<std::string> omissions{};   // why the runs are too few for a pass, although no shard is missing

  [[nodiscard]] std::uint64_t CountOf(Status status) const;
};

// `canaries` has the declared ones, each with whether any campaign of this merge found it.
Review ReviewOf(const std::string& campaign, const FuzzResults& results, Roll roll,
                const std::map<std::string, bool>& canaries, const std::optional<Baseline>& baseline);

// "2.1 to 7.0 %"
std::string IntervalWords(const Proportion& proportion);

// The lines that follow FuzzText, and the fields that follow those of FuzzJson.
std::string ReviewText(const Review& review, const Style& style);
void WriteReview(FieldWriter& out, const Review& review);

}  // namespace tools
