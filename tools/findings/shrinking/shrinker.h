// Shrinker: searches for the smallest cause of a violation.
//
// It removes parts of a seed file, and keeps each version whose run still fails the same check of the same invariant.
// It first tries no faults, no loss and little load (plainest.h). Then it removes
// halves first, then smaller pieces, down to single parts (delta debugging; Zeller & Hildebrandt, "Simplifying and
// isolating failure-inducing input", 2002).
//
// Every random decision has a name, so removing a part leaves the decisions that do not depend on it unchanged.
// Dependent decisions do change, so each smaller version is tried with a few seeds. The result of removal depends on
// the starting point, so the shrinker also tries small storms drawn from the original's parts ("sketches").
//
// The result depends on the seed file and the budget alone, not on the number of threads or on the machine's speed.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "protocols/core/params.h"
#include "sim/report.h"
#include "tools/binding/catalog.h"
#include "tools/findings/failure.h"
#include "tools/findings/shrinking/reduce.h"
#include "tools/running/experiment.h"

namespace tools {

// A seed file with the wanted violation, and the event count and time at which it occurs.
struct Shrunk {
  scenarios::SeedFile file;
  std::uint64_t events = 0;
  core::Duration time{};
};

struct ShrinkOptions {
  std::uint32_t jobs = 1;
  std::uint64_t max_events = 45'000'000;  // budget for all runs together; starting a run costs 350
  const std::atomic<bool>* stop = nullptr;
  bool more_if_large = false;  // a run that is still large or rare gets up to five times the budget; programs twice
};

struct ShrinkOutcome {
  std::string monitor;
  Shrunk first, last;  // as given, and the smallest found
  std::uint64_t runs = 0;
  std::uint64_t events = 0;  // of all runs
  bool finished = false;     // nothing smaller was found; false: out of budget, or stopped
  // Only for programs, whose runs are too slow to repeat: `last` as Recorded would return it.
  std::optional<scenarios::SeedFile> recorded{};
  std::optional<Failure> failure{};  // that every version of a protocol's run must have; unset: any of `monitor`
};

// Converts a run, made with a trail, to a seed file without expectations. Client requests, application exports and
// fault windows become removable parts. With kLoad, clients instead keep generating their own requests.
enum class RequestsAs : std::uint8_t { kParts, kLoad };
scenarios::SeedFile PartsOf(const Experiment& experiment, const sim::Report& report, std::string_view version,
                            RequestsAs requests = RequestsAs::kParts);

// `file` must violate an invariant; otherwise the error gives its actual outcome. `progress` is called between runs, in
// the calling thread.
absl::StatusOr<ShrinkOutcome> Shrink(const scenarios::SeedFile& file, const ShrinkOptions& options,
                                     const std::function<void(const ShrinkOutcome&)>& progress);

// The catalog's entry that runs the file. An unknown protocol gets one with the defaults.
const Protocol& EntryFor(const scenarios::SeedFile& file);

// The configuration with the lowest compatible counts that a swarm can draw: the result if every draw is 0.
std::vector<core::Parameter> LeastConfiguration(const Protocol& protocol);

// Runs the seed file unchanged, and returns it with the outcome recorded.
absl::StatusOr<scenarios::SeedFile> Recorded(const scenarios::SeedFile& file, std::string_view version);
// Likewise for the smallest version. It needs no run for programs.
absl::StatusOr<scenarios::SeedFile> RecordedResult(const ShrinkOutcome& outcome, std::string_view version);

// Ablation of a cause: how many runs have the same violation with all parts, and how many without each part. It uses
// `seeds` consecutive seeds, starting with the file's own.
struct Counterfactual {
  scenarios::Part part{};
  std::size_t place = 0;
  std::uint32_t without = 0;
  bool is_avoidable = false;  // a fault, although a run without any has the violation under another load
  std::uint32_t errors = 0;   // runs without it and without a verdict, such as when a program fails before any fault
};
struct Counterfactuals {
  std::uint32_t seeds = 0;
  std::uint32_t with_all = 0;
  std::vector<Counterfactual> parts;  // windows, requests and exports
  std::size_t more = 0;               // parts that were not tested, because there are too many
};
Counterfactuals Ablate(const Shrunk& cause, const std::string& monitor, const ShrinkOptions& options);

}  // namespace tools
