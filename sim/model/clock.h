// One node's two clocks: piecewise linear functions of true time, exact to the nanosecond.
//
// Real oscillators run fast or slow by some parts per million. The wall clock on top of them is set by hand or by a
// daemon, sometimes backwards. So there are two readings. Local time drifts but never goes back while the node is up;
// timers use it. Wall time drifts too, and may also be stepped, slewed and frozen.
//
// Rounding errors do not accumulate: a change of rate (pace) carries over the fraction of a nanosecond. WhenLocal is
// the exact inverse of Local, so a timer fires at the first instant at which it is due by the node's own clock.
//
// Changes add up and each has an exact opposite, so windows may overlap in any order. When a window ends, the time that
// it added to the wall clock is taken back (PaceChange). The monotonic clock cannot go back: it keeps its gain and
// continues at its old rate.
#pragma once

#include <cstdint>

#include "protocols/core/types.h"

namespace sim {

struct PaceChange;

struct Clock {
  static constexpr std::int64_t kBillion = 1'000'000'000;

  // Valid for times since the last change of rate or the last boot; earlier segments are forgotten. Nothing overflows
  // within a hundred years if |drift| <= 1e8.
  core::LocalTime Local(core::TrueTime t) const { return IsPerfect() ? local_since + (t - since) : DriftingLocal(t); }
  core::WallTime Wall(core::TrueTime t) const { return WallIsPerfect() ? wall + (t - wall_since) : BentWall(t); }

  // The earliest time at which Local is at least `local`, or TrueTime::max() if it never is. The result is in the past
  // if the clock has already passed `local`.
  core::TrueTime WhenLocal(core::LocalTime local) const {
    return IsPerfect() ? since + (local - local_since) : DriftingWhenLocal(local);
  }

  // From `now` on, both clocks gain on true time at this rate, which must exceed -1e9.
  void SetDrift(core::TrueTime now, std::int64_t parts_per_billion);

  // Adds to the drift; adding the opposite undoes it. The monotonic clock's rate is never off by more than half. Any
  // excess applies only to the wall clock, which may stand still or run backwards.
  void AddDrift(core::TrueTime now, std::int64_t parts_per_billion);

  // Adds to the rate of the wall clock only, relative to true time; adding the opposite undoes it.
  void AddSlew(core::TrueTime now, std::int64_t parts_per_billion);

  // Moves the wall clock only, in either direction, even while it is frozen.
  void Step(core::Duration by);
  // Removes from the wall clock the time that it gained through `change`.
  void TakeBack(core::TrueTime now, const PaceChange& change);

  // The wall clock stands still until every Freeze has had its Thaw. It then jumps to where it would have been.
  void Freeze(core::TrueTime now);
  void Thaw();

  // Local time stands still until every StopLocal has had its StartLocal. It then continues from where it stopped.
  void StopLocal(core::TrueTime now);
  void StartLocal(core::TrueTime now);

  // Starts a new incarnation of the node. Local time restarts at zero, like a monotonic clock after a reboot, which
  // exposes a node that persisted a local time. The oscillator and the battery-backed wall clock continue.
  void Boot(core::TrueTime now);

  bool operator==(const Clock&) const = default;

  bool IsPerfect() const { return (drift | fraction | stops) == 0; }
  bool WallIsPerfect() const { return (WallGain() | wall_fraction | freezes) == 0; }
  std::int64_t LocalPace() const { return stops > 0 ? 0 : kBillion + drift; }
  std::int64_t WallGain() const { return drift + excess + slew; }
  core::LocalTime DriftingLocal(core::TrueTime t) const;
  core::WallTime BentWall(core::TrueTime t) const;
  core::TrueTime DriftingWhenLocal(core::LocalTime local) const;
  // Start a new segment now, at the same rate. No reading changes.
  void BeginLocal(core::TrueTime now);
  void BeginWall(core::TrueTime now);

  // The current segments. At `since`, local time was `local_since` plus `fraction` billionths of a nanosecond; likewise
  // for wall time.
  core::TrueTime since{};
  core::LocalTime local_since{};
  std::int64_t fraction{};
  core::TrueTime wall_since{};
  core::WallTime wall{};
  std::int64_t wall_fraction{};

  std::int64_t drift{};     // parts per billion
  std::int64_t excess{};    // drift that AddDrift requested beyond the limit of the monotonic clock
  std::int64_t slew{};      // of the wall clock alone
  std::int64_t stops{};     // outstanding StopLocal calls
  std::int64_t freezes{};   // outstanding Freeze calls
  core::WallTime frozen{};  // the wall clock's reading while it is frozen

  // How far true time lies outside the interval of WallBounds (physics.h); 0: inside.
  core::Duration bound_error{};
};

// One window's change to the rate of one clock, and the time that the wall clock has gained from it so far. The gain is
// taken back when the window ends.
struct PaceChange {
  std::int64_t parts_per_billion = 0;  // now
  core::TrueTime since{};
  core::Duration gained{};  // up to `since`
  std::int64_t billionths = 0;

  // Changes the rate from now on.
  void Set(core::TrueTime now, std::int64_t ppb);
};

}  // namespace sim
