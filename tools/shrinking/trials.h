// Trials: runs versions of a protocol's seed file in parallel, and charges them to the shrinker's budget.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <utility>

#include "tools/shrinking/shrinker.h"
#include "tools/shrinking/signature.h"
#include "tools/support/workers.h"

namespace tools::trials {

using scenarios::SeedFile;

// The charge for loading a version and setting up its cluster.
inline constexpr std::uint64_t kEventsToBegin = 350;

absl::StatusOr<Experiment> PrepareFile(SeedFile file, std::uint64_t& seed);
// The run ends after `most` events.
absl::StatusOr<sim::Report> RunFile(SeedFile file, std::uint64_t most);

std::uint64_t SeedOf(const SeedFile& file);
SeedFile WithSeed(SeedFile file, std::uint64_t seed);

class Runner {
 public:
  using Make = std::function<SeedFile(std::size_t)>;  // gives the same version for the same index
  using Accept = std::function<bool(const Shrunk&)>;

  Runner(const ShrinkOptions& options, ShrinkOutcome& outcome);

  [[nodiscard]] std::uint64_t charged() const { return charged_; }
  [[nodiscard]] bool spent() const { return charged_ >= limit_ || (options_.stop != nullptr && *options_.stop); }
  void set_limit(std::uint64_t limit) { limit_ = limit; }

  // The first of `count` versions that has the outcome's violation and is accepted, with its index. Later versions
  // that ran in parallel with it are not charged, so that the result does not depend on the number of threads.
  std::optional<std::pair<std::size_t, Shrunk>> First(std::size_t count, const Make& make, std::uint64_t most,
                                                      const Accept& accept);

 private:
  struct Trial {
    std::uint64_t events = 0;
    std::optional<Shrunk> violating{};  // the version, if it has the violation
  };
  [[nodiscard]] Trial Try(const Make& make, std::size_t index, std::uint64_t most) const;

  const ShrinkOptions& options_;
  ShrinkOutcome& outcome_;
  Workers workers_;
  std::uint64_t limit_, charged_ = 0;
  const bool needs_faults_;  // a version must hold without its faults
  const StopFlaws allowed_flaws_;
};

}  // namespace tools::trials
