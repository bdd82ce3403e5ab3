// Replay: compares the run of a seed file with its recording, and decides whether a failure that is gone is fixed.
//
//   REPRODUCED  the same verdict and the same digest
//   DIVERGED    the same verdict by another path: the code changed, but the bug may be the same
//   FIXED       violated when recorded; gone under its own seed, enough others (fix_check.h), and from the search that
//               found it (repeated_search.h)
//   UNDECIDED   gone under its own seed, without enough evidence of a fix
//   CHANGED     anything else, also the failure of another test
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "tools/findings/failure.h"
#include "tools/findings/fix_check.h"
#include "tools/findings/repeated_search.h"
#include "tools/findings/replay_expect.h"

namespace tools {

struct Replayed {
  enum class Outcome : std::uint8_t { kReproduced, kDiverged, kChanged, kFixed, kUndecided };

  Failure recorded;  // its invariant is empty if the file records no violation
  sim::Report report;
  faultline::scenarios::Platform platform{};  // of this run
  Outcome outcome = Outcome::kChanged;
  std::optional<sim::Violation> sooner{};      // today's rules report this before the recorded violation
  std::optional<std::uint64_t> nearby_seed{};  // it has the recorded failure, while the file's own seed fails otherwise
  std::optional<FixCheck> fix{};
  bool has_unchanged_programs = false;  // so nothing can have fixed them
  std::optional<SearchCheck> search{};

  // Under another seed than the file's own.
  [[nodiscard]] bool IsFoundElsewhere() const;
  [[nodiscard]] bool IsViolatedAsRecorded() const;
};

// `report` is the run of the file. If only the rules of an earlier release reproduce it, the experiment gets those.
Replayed CompareWithRecording(const scenarios::LoadedSeed& seed, Experiment& experiment, sim::Report report,
                              std::atomic<bool>* stop);

struct ReplayProgress {
  enum class Stage : std::uint8_t { kNearbySeeds, kOtherSeeds, kSearch };
  Stage stage{};
  std::uint64_t runs = 0, needed = 0;  // with kOtherSeeds, only runs that hold count
};

struct OtherSeeds {
  RunBudget budget;
  bool is_changed = false;  // by --set
  std::function<void(const ReplayProgress&)> progress{};
};

// Looks for a recorded failure that the file's own seed no longer shows. An error: the programs are not deterministic.
absl::Status TryOtherSeeds(const Experiment& experiment, const scenarios::LoadedSeed& seed, const OtherSeeds& how,
                           RepeatedSearches& searches, Replayed& replayed);

// Whether enough other seeds have held for a first verdict on a fix: all that are needed, or a sixth of all the runs
// that the check will make. A file without a search needs none.
bool IsTimeForFirstVerdict(const scenarios::LoadedSeed& seed, const ReplayProgress& so_far);

// The exit code of this one replay.
int CodeOf(sim::Plan plan, const Replayed& replayed, ReplayExpect expect);
// The exit code for `git bisect run`: 0 the old behaviour, 1 the new one, 125 skip this commit. With --expect violated
// the old behaviour is the violation, so that bisection finds the fix.
int BisectCode(const Replayed& replayed, ReplayExpect expect);

}  // namespace tools
