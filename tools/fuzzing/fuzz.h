// Fuzz: a campaign of generated runs over scenarios and protocols. It runs in batches ("pieces"), so it can be stopped,
// resumed and sharded across machines.
//
// With T targets, run n uses target n mod T and seed first + n / T. Each of N shards takes one run in N. So a run
// depends only on its number, and sharding or resuming a campaign does not change its results. Only the choice of
// the runs may depend on earlier ones: see FuzzCallbacks::rates.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/findings/shrinking/shrinker.h"
#include "tools/fuzzing/corpus.h"
#include "tools/fuzzing/fuzz_results.h"
#include "tools/fuzzing/repeat_rates.h"
#include "tools/running/experiment.h"

namespace tools {

// A scenario on a protocol.
struct FuzzTarget {
  std::string scenario;  // as given
  std::string protocol;
  Experiment experiment;
  // The arguments with which `run` finds it. An empty protocol is the scenario's own.
  std::string typed_scenario{}, typed_protocol{};

  std::string name() const { return scenario + " " + protocol; }
};

struct FuzzPlan {
  std::vector<FuzzTarget> targets;
  std::uint64_t first_seed = 1;
  std::uint64_t shard = 0, shards = 1;
  std::uint32_t repeat_permille = 50;       // share of runs that are repeated to compare digests
  std::uint64_t shrink_events = 5'000'000;  // 0: violations are stored as found, without another run
  bool more_if_large = false;               // see ShrinkOptions

  const FuzzTarget& TargetOf(std::uint64_t run) const { return targets[run % targets.size()]; }
  std::uint64_t SeedOf(std::uint64_t run) const { return first_seed + run / targets.size(); }
  // The inverse of those two. `target` must be an element of `targets`.
  [[nodiscard]] std::uint64_t RunOf(const FuzzTarget& target, std::uint64_t seed) const {
    return (seed - first_seed) * targets.size() + static_cast<std::uint64_t>(&target - targets.data());
  }
  bool IsRepeated(std::uint64_t run) const;
  // "0123456789abcdef-0-of-1": depends only on the campaign and the shard.
  std::string Name() const;
};

// The empty results of a new campaign.
FuzzResults Nothing(const FuzzPlan& plan, std::string_view version, std::string_view program);

// A violation found by this process.
struct Discovery {
  ShrunkViolation finding;
  sim::Report report;  // of the run that found it
  ShrinkOutcome shrunk;
  std::string explanation;
  std::string unshrunk{};            // the path of the seed file, if the plan shrinks nothing
  bool is_written = true;            // false: the cause's folder keeps an earlier run of this campaign
  std::uint64_t event_to_debug = 0;  // of the shrunk run
};

struct FuzzCallbacks {
  std::function<bool()> enough;                    // called before each run, on any thread; true: start no more runs
  std::function<void(std::uint64_t)> progress;     // called ten times a second with this piece's finished runs
  std::function<bool(const Discovery&)> discover;  // gets each shrunk and stored violation; false: stop
  // Gets a violation that was not stored because a signal arrived.
  std::function<void(const FuzzTarget&, const sim::Report&)> leave;
  // Renders the page of a new cause. If it is unset or returns an empty string, the corpus gets no page.
  std::function<std::string(const scenarios::SeedFile&)> draw{};
  std::function<void(const FuzzTarget&, const sim::Report&)> count{};  // gets each run that is counted, in order
  // Gets a violation and the path of its seed file, before it is shrunk.
  std::function<void(const FuzzTarget&, const sim::Report&, const std::string&)> announce{};
  std::function<void(const ShrinkOutcome&)> shrinking{};  // called between the shrinker's runs, before `progress`
  // By the target's name. The piece adds its runs of programs, and skips seeds accordingly. Null: it skips none.
  std::map<std::string, RepeatRates>* rates = nullptr;
  // Gets the seed of a violation by programs, while its run is repeated.
  std::function<void(const FuzzTarget&, std::uint64_t)> confirming{};
};

// Runs the next piece of the campaign, up to run number `until`. On return, `results` holds all work done so far and
// matches the corpus. A kDataLoss error means that a run gave two digests.
absl::Status FuzzPiece(const FuzzPlan& plan, std::uint64_t until, std::uint32_t jobs, const Corpus& corpus,
                       std::string_view version, FuzzResults& results, const FuzzCallbacks& callbacks);

// Runs per piece. The number is small, so that a kill loses little and limits are respected. It is fixed, so that
// results do not depend on the number of threads.
inline constexpr std::uint64_t kRunsOfAPiece = 64;

}  // namespace tools
