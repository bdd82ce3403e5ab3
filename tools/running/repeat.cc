#include "tools/running/repeat.h"

#include <algorithm>
#include <thread>
#include <utility>

#include "scenarios/format/seed_file.h"
#include "sim/programs/inside.h"
#include "tools/running/confirmation.h"
#include "tools/running/difference.h"

namespace tools {
namespace {

// Whether two ladders have equal digests at every checkpoint that both have. They need not end at the same event.
bool Agree(const std::vector<sim::Checkpoint>& one, const std::vector<sim::Checkpoint>& other) {
  return std::all_of(one.begin(), one.end(), [&](const sim::Checkpoint& rung) {
    const auto same = std::find_if(other.begin(), other.end(),
                                   [&](const sim::Checkpoint& candidate) { return candidate.event == rung.event; });
    return same == other.end() || same->digest == rung.digest;
  });
}

// Runs on a new thread, whose memory has other addresses than the caller's, and may reuse that of a finished worker.
absl::StatusOr<sim::Report> RunNearby(const Experiment& experiment, const sim::RunOptions& request) {
  absl::StatusOr<sim::Report> report = absl::UnknownError("");
  std::jthread([&] { report = Run(experiment, request); }).join();
  return report;
}

}  // namespace

bool BeginsTheSame(const Experiment& experiment, const sim::Report& report) {
  absl::StatusOr<Experiment> drawn = ForSeed(experiment, report.seed);
  if (!drawn.ok()) return true;
  std::uint64_t& most = drawn->scenario.plan.max_events;
  most = std::min(most, experiment.protocol->efforts.repeated_events);
  const absl::StatusOr<sim::Report> again = RunNearby(*drawn, {.seed = report.seed, .seeks_causes = false});
  if (!again.ok()) return !IsNotDeterministic(again.status());
  const bool whole = again->cut_short == report.cut_short;
  return Agree(report.ladder, again->ladder) && (!whole || again->digest == report.digest);
}

std::string WhyTwoDigests(const Experiment& experiment, const std::string& who, const sim::Report& first,
                          const sim::Report& second) {
  std::string text = "not deterministic: " + who + " gave digest " + core::ToHex(first.digest) + ", then " +
                     core::ToHex(second.digest) + "\n  ";
  const sim::RunOptions request{.seed = first.seed, .confirms = false, .trail = true};
  const sim::programs::UnderPtrace only_the_other;
  const absl::StatusOr<sim::Report> one = RunNearby(experiment, request), other = Run(experiment, request);
  const bool differ = one.ok() && other.ok() && one->digest != other->digest;
  text += differ ? FirstDifference(scenarios::ExpectedOf(*one), scenarios::ExpectedOf(*other))
                 : FirstDifference(scenarios::ExpectedOf(first), scenarios::ExpectedOf(second));
  if (const auto why = experiment.protocol->ways.why_different) return text + why(first, second);
  return text + "\n  a handler of " + experiment.protocol->name +
         " reads something from outside the run: a clock, an address, a random number, uninitialised memory; "
         "every other result is in doubt";
}

}  // namespace tools
