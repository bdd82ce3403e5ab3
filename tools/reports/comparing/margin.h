// Margin: how far one quantity of a scenario may go before each invariant breaks.
//
// The search is a bisection that runs nothing itself: it proposes the next value, and the caller supplies the result.
// It assumes monotonicity: an invariant that breaks at one value breaks at every larger one (downward: smaller). A
// coarse grid, tried first, is a cheap check of that assumption. An invariant that holds beyond a value where it broke
// is reported as not monotone. All invariants share the values tried, so each further invariant costs little.
//
// Values are integers: nanoseconds, parts per billion or counts. The search prefers round values, so that its output is
// short and exact.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/report.h"

namespace tools {

// PATH=LO..HI. The unit of HI determines the kind of quantity and how it is printed.
struct MarginRange {
  std::string path;
  std::uint64_t low = 0;
  std::uint64_t high = 0;
  std::string unit;       // "%", "ppm" or "ppb": a share; "s": a duration; empty: a count
  bool downward = false;  // smaller values are more likely to break

  std::uint64_t start() const { return downward ? high : low; }
  std::uint64_t end() const { return downward ? low : high; }
  std::string Text(std::uint64_t value) const;  // as --set takes it
};
absl::StatusOr<MarginRange> ParseMarginRange(std::string_view text);

// The ends of a range and a few round values between them, in order. low < high.
std::vector<std::uint64_t> CoarseGrid(std::uint64_t low, std::uint64_t high);

// The result of one invariant at one value, over all seeds.
struct MarginResult {
  enum class Kind : std::uint8_t { kNotJudged, kHolds, kBroken };
  Kind kind = Kind::kNotJudged;
  std::uint64_t seed = 0;   // the first that broke it
  std::string explanation;  // of that seed's violation
  // Numbers of runs. A run in which the invariant had nothing to check is in none of them.
  std::uint64_t held = 0;
  std::uint64_t violated = 0;
  std::uint64_t inconclusive = 0;
  std::string doubt{};  // about the first inconclusive run

  [[nodiscard]] std::uint64_t runs() const { return held + violated + inconclusive; }
};
using Findings = std::map<std::string, MarginResult>;  // by invariant

// Counts one run. Unless `doubt` is empty, the run counts as inconclusive for each invariant that it did not violate.
void AddRun(const sim::Report& report, const std::string& doubt, Findings& findings);

// Counts one run for each figure that has an onset. The run "violates" it if any of its readings shows harm, and the
// explanation names the scope of the worst.
void AddOnsets(const sim::Report& report, const std::string& doubt, Findings& onsets);

// In a downward search, smallest and largest change places, as do above and below.
struct Margin {
  std::string invariant;
  std::optional<std::uint64_t> breaks_at;       // the smallest value tried that breaks it
  MarginResult broken;                          // the result at `breaks_at`
  std::optional<std::uint64_t> holds_at;        // the largest value tried below at which it held
  std::optional<std::uint64_t> holds_again_at;  // the smallest value tried above at which it held: not monotone
  MarginResult held{};                          // the result at `holds_at`
  // A value below the break with inconclusive runs: the next above `holds_at`, or else one below it.
  std::optional<std::uint64_t> inconclusive_at{};
  MarginResult doubted{};  // the result at `inconclusive_at`
};

inline constexpr std::uint64_t kFinenessShare = 100;  // a bracket may be one hundredth of its value

class MarginSearch {
 public:
  // low < high
  MarginSearch(std::uint64_t low, std::uint64_t high, bool downward = false);

  // The value to try next; nothing when every bracket is within 1 % of its value, or one unit.
  std::optional<std::uint64_t> Next() const;
  // Like Next without the grid, for a caller that finds the brackets. One may be as wide as its value over `share`.
  [[nodiscard]] std::optional<std::uint64_t> Narrow(std::uint64_t share) const;
  void Tell(std::uint64_t value, Findings findings);

  std::vector<Margin> Margins() const;  // by invariant
  std::vector<std::pair<std::uint64_t, Findings>> Tried() const { return {tried_.begin(), tried_.end()}; }
  std::size_t tried() const { return tried_.size(); }

 private:
  struct Order {
    bool downward = false;
    bool operator()(std::uint64_t a, std::uint64_t b) const { return downward ? b < a : a < b; }
  };

  std::optional<std::uint64_t> Refine(const std::string& invariant, std::uint64_t share) const;

  std::vector<std::uint64_t> first_;  // the ends, then the grid
  std::map<std::uint64_t, Findings, Order> tried_;
  std::vector<std::string> invariants_;  // sorted
};

}  // namespace tools
