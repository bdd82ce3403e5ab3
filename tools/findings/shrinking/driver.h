// Driver: runs a shrinker's trials in parallel, and charges them to its budget. The passes for protocols and those for
// programs share it.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "protocols/core/check.h"
#include "tools/findings/shrinking/shrinker.h"
#include "tools/support/workers.h"

namespace tools::trials {

std::uint64_t SeedOf(const scenarios::SeedFile& file);
scenarios::SeedFile WithSeed(scenarios::SeedFile file, std::uint64_t seed);

struct SeedCount {
  std::uint64_t runs = 0;
  std::uint64_t failed = 0;
};

// The number of seeds to run in all, given how many have failed so far.
using SeedLimit = std::function<std::uint64_t(std::uint64_t failed)>;
SeedLimit AllOf(std::uint64_t seeds);
// Ends at `wanted` failures, or once they are `slack` behind the share `failing / of`.
SeedLimit UntilFailures(std::uint64_t wanted, std::uint64_t slack, std::uint64_t failing, std::uint64_t of);

class Driver {
 public:
  // `most_per_job`: how many trials a job may run ahead. They are wasted if an earlier one is accepted.
  Driver(const ShrinkOptions& options, ShrinkOutcome& outcome, std::size_t most_per_job)
      : options_(options), outcome_(outcome), workers_(options.jobs), most_per_job_(most_per_job) {}

  [[nodiscard]] std::uint64_t charged() const { return charged_; }
  [[nodiscard]] bool stopped() const { return options_.stop != nullptr && *options_.stop; }
  [[nodiscard]] bool spent() const { return charged_ >= limit_ || stopped(); }
  void set_limit(std::uint64_t limit) { limit_ = limit; }

  void Charge(std::uint64_t events, std::uint64_t cost) {
    CHECK(cost > 0 && cost >= events);  // free trials would never end a search
    ++outcome_.runs;
    outcome_.events += events;
    charged_ += cost;
  }

  // Calls `run(i)` for each index below `count` on any thread, and `consider(i, result)` in order on this one, until
  // that returns true. Later trials leave no trace, so that the result does not depend on the number of threads.
  template <class Run, class Consider>
  void TryInOrder(std::size_t count, Run run, Consider consider) {
    std::size_t at_once = options_.jobs;
    for (std::size_t at = 0; at < count && !spent();) {
      std::vector<decltype(run(at))> results(std::min(at_once, count - at));
      workers_.Do(results.size(), [&](std::size_t i) { results[i] = run(at + i); });
      // Each rejection makes an acceptance less likely.
      if (options_.jobs > 1) at_once = std::min(2 * at_once, most_per_job_ * options_.jobs);
      for (auto& result : results) {
        if (spent() || consider(at++, std::move(result))) return;
      }
    }
  }

  // Calls `run` with `first` and the following seeds, and `fails` with the results, as TryInOrder does.
  template <class Run, class Fails>
  SeedCount CountFailures(std::uint64_t first, const SeedLimit& limit, Run run, Fails fails) {
    SeedCount count;
    const auto consider = [&](std::size_t /*index*/, auto&& result) {
      ++count.runs;
      if (fails(std::forward<decltype(result)>(result))) ++count.failed;
      return count.runs >= limit(count.failed);
    };
    // No job runs ahead of the present limit, since only further failures raise it.
    while (count.runs < limit(count.failed) && !spent()) {
      const auto run_next = [&run, next = first + count.runs](std::size_t index) { return run(next + index); };
      TryInOrder(limit(count.failed) - count.runs, run_next, consider);
    }
    return count;
  }

  // Adds the first `most` windows, requests and exports. `count` gives the violations of a version without one of them.
  void AblateParts(const scenarios::SeedFile& file, std::size_t most,
                   absl::FunctionRef<std::uint32_t(const scenarios::SeedFile&)> count, Counterfactuals& ablation) const;

 private:
  const ShrinkOptions& options_;
  ShrinkOutcome& outcome_;
  Workers workers_;
  std::size_t most_per_job_;
  std::uint64_t limit_ = options_.max_events, charged_ = 0;
};

}  // namespace tools::trials
