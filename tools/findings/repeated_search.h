// Repeated search: looks for a seed file's failure again, in the scenario whose search found it.
//
// A shrunk file is a narrow witness. A sleep or a smaller batch may fix that one run, and leave the bug. So once the
// file holds (fix_check.h), its search must stay clean for 20 times as many runs as it took. A bug that is as common
// as before passes that with a chance of at most 1 in 21.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tools/findings/failure.h"
#include "tools/findings/recurrence.h"

namespace tools {

// The search as a seed file keeps it. It began with `first_seed`, and found a failure under `seed`.
scenarios::Search SearchOf(const Experiment& searched, std::uint64_t first_seed, std::uint64_t seed);

// The runs that must stay clean after a search of so many: 200 after 4, and 600 after 30.
std::uint64_t RunsToRepeat(std::uint64_t runs_of_search);

struct SearchCheck {
  enum class Result : std::uint8_t {
    kAbsent,  // the file has no search
    kEdited,  // the file's scenario was edited by hand, and that of its search was not
    kUnusable,
    kOutOfBudget,
    kClean,
    kFoundAgain
  };

  Result result = Result::kAbsent;
  std::uint64_t needed = 0, runs = 0;
  std::uint64_t others = 0;         // of those runs: they ended at another failure
  std::uint64_t errors = 0;         // they could not run, or met a limit of the simulation
  std::uint64_t kept_promises = 0;  // they held, with a change that was acknowledged before a fault
  // With kFoundAgain, the seed and the failure that returned. Otherwise those of the first other failure.
  std::uint64_t seed = 0;
  std::optional<Failure> failure{};
  std::string error{};                           // the first; with kUnusable, why the scenario cannot be loaded
  std::optional<scenarios::SeedFile> finding{};  // with kFoundAgain
};

// Remembers the results of its runs, so that the files from one search share them.
class RepeatedSearches {
 public:
  // An error means that the programs are not deterministic. The result does not depend on earlier calls.
  absl::StatusOr<SearchCheck> Check(const scenarios::LoadedSeed& seed, const RunBudget& budget,
                                    const std::function<void(const SearchCheck&)>& progress);

  // Of all calls, without the runs that were shared.
  [[nodiscard]] std::uint64_t runs_made() const;

 private:
  struct Trial {
    std::uint64_t cost = 0;
    std::optional<Failure> failure{};
    std::string error{};
    bool keeps_promise = false;
    std::vector<std::string> also_violated{};  // rules of facts, besides that of the failure
    bool ended_at_failure = false;
  };
  static Trial TrialOf(const absl::StatusOr<sim::Report>& report);

  using Name = std::pair<std::uint64_t, bool>;           // the seed, and whether its run may end early
  std::map<std::string, std::map<Name, Trial>> trials_;  // by search
};

}  // namespace tools
