// Trials: runs versions of a protocol's seed file, and judges whether they fail alike.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "tools/findings/recurrence.h"
#include "tools/findings/shrinking/driver.h"
#include "tools/findings/shrinking/protocols/same_bug.h"
#include "tools/findings/shrinking/shrinker.h"

namespace tools::trials {

using scenarios::SeedFile;

absl::StatusOr<Experiment> PrepareFile(SeedFile file, std::uint64_t& seed);
// The run ends after `most` events, and has the file's seed.
absl::StatusOr<sim::Report> RunFile(SeedFile file, std::uint64_t most, sim::RunOptions request = {});
// Gives the windows the times and victims of the version's run, and removes those that did not begin.
Shrunk AsItHappened(const Shrunk& version);

// The cost of a cause is the effort to read it, in events.
std::uint64_t Cost(const Shrunk& version);

struct Sample {
  std::uint64_t runs = 0;
  std::vector<Shrunk> violated{};
};

class Runner : public Driver {
 public:
  using Make = std::function<SeedFile(std::size_t)>;  // gives the same version for the same index
  using Accept = std::function<bool(const Shrunk&)>;

  Runner(const ShrinkOptions& options, ShrinkOutcome& outcome);

  // The first of `count` versions that has the outcome's violation and is accepted, with its index.
  std::optional<std::pair<std::size_t, Shrunk>> First(std::size_t count, const Make& make, std::uint64_t most,
                                                      const Accept& accept);
  // Runs the file under `first` and the following seeds, and returns the runs that have the violation.
  Sample SampleSeeds(const SeedFile& file, std::uint64_t first, const SeedLimit& limit, std::uint64_t most);

 private:
  struct Trial {
    std::uint64_t events = 0;
    std::optional<Shrunk> violating{};  // the version, if it has the violation
  };
  [[nodiscard]] Trial Try(const Make& make, std::size_t index, std::uint64_t most) const;

  const ShrinkOutcome& wanted_;
  const SameBug same_bug_;
};

}  // namespace tools::trials
