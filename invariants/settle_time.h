// Rulings for work that is still pending at the end of a run. It is a violation only if the run had the time that its
// settings need (sim/liveness/time_bounds.h), and has stopped making progress. Otherwise the invariant is undecided.
//
// Each ruling says whether the work has stalled or shrinks. By that, a run may give itself more time
// (sim/liveness/more_time.h).
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <utility>

#include "invariants/invariant.h"
#include "protocols/core/params.h"

namespace invariants {

inline Ruling AskToSettle(const std::string& problem, core::Duration enough,
                          core::Details::Work work = core::Details::Work::kStalled) {
  constexpr core::Duration kLongest = std::chrono::hours(24);  // that a scenario may give
  const core::Duration asked = std::min<core::Duration>(std::chrono::ceil<std::chrono::seconds>(enough), kLongest);
  const char* const more = enough > kLongest ? ", its limit, or shorten the timeouts" : " or more";
  return Ruling::Undecided(problem + ": set run.settle=" + core::FormatDuration(asked) + more)
      .With({.settle_needed = asked, .work = work});
}

inline Ruling Stalled(Ruling ruling) { return std::move(ruling).WithWork(core::Details::Work::kStalled); }

// Clients, exporters or tiers still wait.
inline Ruling JudgeWaiting(const facts::TimeToSettle& settle, const std::string& who, const std::string& problem,
                           ViolationKind kind = ViolationKind()) {
  if (settle.given >= settle.needed) return Stalled(Ruling::Broken(problem, kind));
  return AskToSettle(problem + ", but the time to settle, " + core::FormatDuration(settle.given) +
                         ", is too short for the timeouts of the " + who,
                     settle.needed);
}

// The nodes of the core do not agree yet.
inline Ruling JudgeUnconverged(const facts::TimeToSettle& settle, const std::string& problem,
                               ViolationKind kind = ViolationKind()) {
  if (settle.given >= settle.to_converge) return Stalled(Ruling::Broken(problem, kind));
  return JudgeWaiting(settle, "nodes", problem, kind);
}

// A backlog shrank by `done` items during the closing phase, and has `left`. That is slow, not stuck.
inline Ruling JudgeSlow(const facts::TimeToSettle& settle, const std::string& problem, std::uint64_t left,
                        std::uint64_t done) {
  constexpr std::uint64_t kMostPhases = 10'000;
  const auto phases = static_cast<std::int64_t>(std::min(left / done + 1, kMostPhases));
  const core::Duration enough = settle.given + settle.given / 5 * phases * 2;  // at half the rate so far
  return AskToSettle(problem + ", but the backlog still shrinks", std::max(enough, settle.needed),
                     core::Details::Work::kShrinking);
}

// For a limit on losses that the spans in flight could still exceed. Another invariant judges whether they are late.
inline Ruling JudgeInFlight(std::uint64_t in_flight, std::uint64_t all) {
  return Ruling::Undecided(
      core::Texts(in_flight, " of ", all, " spans are in flight when run.settle ends, and may yet be lost"));
}

}  // namespace invariants
